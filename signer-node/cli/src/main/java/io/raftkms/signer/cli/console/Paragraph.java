package io.raftkms.signer.cli.console;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Wraps text for people, but never inside a command. Commands are found by their form, because most advice arrives from
 * members as finished sentences.
 */
@NullMarked
public final class Paragraph {
    /** The program's name begins a command only before one of these words. Otherwise it is part of a sentence. */
    private static final String FIRST_WORDS = "audit|bench|chain|cluster|config|conformance|demo|doctor|drill|init|join"
            + "|key|ledger|log|notify|pause|relay|reload|resume|softsign|start|state|status|top|version|yubihsm";
    /** A command ends with its backquote, with its unit, or with the first word that ends a clause. */
    private static final Pattern COMMAND = Pattern.compile("`[^`]+`|(?<![\\w/-])(?:sudo )?(?:"
            + "(?:systemctl [a-z]+|journalctl -u) raftkms[\\w-]*"
            + "|(?:raftkms (?:" + FIRST_WORDS + ")|chmod [0-7]+)\\b(?:(?<![^ ][.,;:)]) (?:'[^']*'|\\S)++)*+)");
    /** Stands for a space at which no line may end. */
    private static final char GLUE = '\u00a0';
    /** The {@link AdviceWriter} may put this before a command after the text is wrapped. */
    private static final String SUDO = "sudo ";

    private Paragraph() {}

    /** A line is longer than the width only if it consists of one word or command. */
    public static List<String> wrap(String text, int width, String firstIndent, String indent) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder(firstIndent);
        String separator = "";
        int reserved = 0;
        for (String word : glued(text).split(" ", -1)) {
            int prefix = word.indexOf(GLUE) < 0 ? 0 : SUDO.length();
            if (!separator.isEmpty() && line.length() + reserved + 1 + prefix + word.length() > width) {
                lines.add(line.toString());
                line = new StringBuilder(indent);
                separator = "";
                reserved = 0;
            }
            line.append(separator).append(word.replace(GLUE, ' '));
            separator = " ";
            reserved += prefix;
        }
        lines.add(line.toString());
        return lines;
    }

    static boolean hasCommand(String line) {
        return COMMAND.matcher(line).find();
    }

    private static String glued(String text) {
        return COMMAND.matcher(text)
                .replaceAll(command -> Matcher.quoteReplacement(command.group().replace(' ', GLUE)));
    }
}
