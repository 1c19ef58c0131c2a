package io.raftkms.signer.config;

import io.raftkms.signer.config.Section.Place;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Finds text that was copied from a guide, or written for a shell or a template. A value that is otherwise valid is never
 * refused for it: a host or a directory can have such a name.
 */
final class Placeholder {
    private static final String UNEXPANDED =
            "<[A-Za-z][\\w -]{0,40}>|\\$\\{\\w{1,40}}|\\$[A-Z_]{2,40}|\\{\\{[\\w .]{1,40}}}";
    private static final String WORD = "(?:IP|HOST|HOSTNAME|ADDR|ADDRESS|PORT|URL|NODE|VALIDATOR|CHAIN|YOUR|CHANGEME)";

    /** Such as VALIDATOR_IP, sentry_ip, your-node or x.x.x.x, if it is a whole name. */
    private static final Pattern IN_NAME = Pattern.compile(UNEXPANDED + "|(?<![\\w.-])(?:(?:[A-Z0-9]{1,20}[_-]){0,3}"
            + WORD + "(?:_[A-Z0-9]{1,20}){0,3}|(?i:\\w{1,30}_ip|your[_-][\\w-]{1,30}|x\\.x\\.x\\.x))(?![\\w.-])");

    private static final Pattern IN_PATH = Pattern.compile(UNEXPANDED + "|^/path/to(?=/)");

    private Placeholder() {}

    /** A sentence about the first placeholder in an address or a name. */
    static Optional<String> inName(String text) {
        return first(IN_NAME, text);
    }

    /** Reports a placeholder in an address or a name that is accepted. */
    static void reportInName(String text, Place place) {
        inName(text).ifPresent(place::probableMistake);
    }

    /** Reports a placeholder in a path that is accepted, or a tilde that was meant for a shell. */
    static void reportInPath(String text, Place place) {
        if (text.startsWith("~")) {
            place.probableMistake(ValueTypes.quoted(text)
                    + " begins with ~, which is not expanded to a home directory; write the absolute path");
        } else {
            first(IN_PATH, text).ifPresent(place::probableMistake);
        }
    }

    private static Optional<String> first(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .findFirst()
                .map(MatchResult::group)
                .map(found -> found + " looks like a placeholder; replace it with the real value");
    }
}
