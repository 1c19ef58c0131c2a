package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.message.RemedyPlace;
import io.raftkms.consensus.message.ShellWord;
import java.util.Optional;

/**
 * Puts real paths into printed commands. Code that does not know the configuration file writes {@code -c FILE}, and the
 * status replaces that with the file of the member on which the command must run.
 */
public final class ConfigurationPaths {
    private static final String UNKNOWN = "FILE";

    private ConfigurationPaths() {}

    /** @param file null if it is not known; the text stays as it is then */
    public static String fill(String text, String file) {
        return text == null || file == null ? text : text.replace("-c " + UNKNOWN, "-c " + ShellWord.of(file));
    }

    /** Gives each command the file of the member on which it must run. */
    public static Advice complete(ClusterReport report, Advice advice) {
        return advice.map(remedy -> {
            if (!remedy.lacksConfiguration()) {
                return remedy;
            }
            RemedyPlace place = remedy.host().place();
            Optional<String> member = place == RemedyPlace.LEADER
                    ? Optional.ofNullable(report.leader())
                    : remedy.host().name();
            return remedy.on(new Remedy.Host(place, member, of(report, member.orElse(report.self()))));
        });
    }

    /** The file of the member that was asked, for a sentence. */
    static String ofSelf(ClusterReport report) {
        return of(report, report.self()).orElse(UNKNOWN);
    }

    /**
     * The file of a member. A member that does not answer is taken to have its home where
     * {@code cluster init} puts it: at the same path on its own host, or beside this member's home on a shared host.
     */
    private static Optional<String> of(ClusterReport report, String member) {
        return reported(report, member)
                .or(() -> reported(report, report.self()).map(own -> {
                    int slash = own.lastIndexOf('/');
                    String home = own.substring(0, Math.max(0, slash));
                    return home.endsWith("/" + report.self())
                            ? home.substring(0, home.length() - report.self().length()) + member + own.substring(slash)
                            : own;
                }));
    }

    private static Optional<String> reported(ClusterReport report, String member) {
        return report.answering(member).map(one -> one.facts().configuration());
    }
}
