package io.raftkms.signer.cli.sudo;

import io.raftkms.signer.cli.console.AdviceWriter;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.regex.Pattern;

/** Puts {@code sudo} before the commands in text for people. */
final class SudoAdvice {
    /** A command begins a line, a quotation or a pipe, or follows a colon, a step's number, a gap or the word "run". */
    private static final String BEFORE = "(^ *|`|(?<!Usage): +|\\| |&& |  |\\b\\d\\. |\\b[Rr]un )";

    private SudoAdvice() {}

    /** @param commands the first words of the program's commands */
    static PrintWriter before(Collection<String> commands, PrintWriter terminal) {
        Pattern command = Pattern.compile(BEFORE + "(?=raftkms (?:" + String.join("|", commands) + ")(?![\\w-])"
                + "|systemctl (?:start|stop|restart|reload|enable|disable) )");
        return AdviceWriter.before(terminal, line -> command.matcher(line).replaceAll("$1sudo "));
    }
}
