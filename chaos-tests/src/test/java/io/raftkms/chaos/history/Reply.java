package io.raftkms.chaos.history;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * How a command ended.
 *
 * @param command its name, such as {@code chain add}
 * @param text its output and its errors
 */
record Reply(String command, int exitCode, String text) {
    private static final int WRONG_PLACE = 15;
    private static final int NO_LEADER = 32;

    boolean ok() {
        return exitCode == 0;
    }

    /** Whether the exit code tells the operator to try again, or to go to the leader. */
    boolean asksToRepeat() {
        return exitCode == WRONG_PLACE || exitCode == NO_LEADER;
    }

    /** The command and its message code, for a {@link Finding}. */
    String kind() {
        return command + " "
                + (ok() ? "ok" : all("(?m)^RK-\\d{4}").stream().findFirst().orElse("exit " + exitCode));
    }

    List<String> all(String pattern) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
    }

    String first(String pattern) {
        return all(pattern).stream()
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(command + " did not print " + pattern + ":\n" + text));
    }

    /** For a step of a procedure that leaves the operator stranded if it fails. */
    Reply required() {
        if (!ok()) {
            throw new Finding.Fatal(Check.LIVENESS, "stuck at " + kind(), text);
        }
        return this;
    }
}
