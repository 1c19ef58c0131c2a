package io.raftkms.signer.operator.cluster;

import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.Remedy;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * How a member ended that {@code cluster run} had started.
 *
 * @param configuration its configuration file
 * @param code exit code as a shell shows it: 128 plus the signal's number if a signal killed the process
 */
@NullMarked
record MemberEnd(String name, Path configuration, int code) {
    private static final int SIGNAL = 128;
    private static final int FIX_FIRST = 10;
    private static final int REFUSED = 20;
    private static final int RESTART = 30;

    private static final Map<Integer, String> SIGNALS = Map.of(
            1, "SIGHUP",
            2, "SIGINT",
            6, "SIGABRT: the JVM crashed",
            9, "SIGKILL: kill -9, or the kernel's out-of-memory killer",
            11, "SIGSEGV: the JVM crashed",
            15, "SIGTERM");

    /** Whether it stopped in the regular way. */
    boolean inOrder() {
        return code == ExitCode.OK.code();
    }

    /** How it ended, in a few words. */
    String what() {
        if (inOrder()) {
            return "shut down normally (exit code 0)";
        }
        if (code > SIGNAL) {
            int signal = code - SIGNAL;
            String name = SIGNALS.get(signal);
            return "killed by signal " + signal + (name == null ? "" : " (" + name + ")");
        }
        return "stopped with exit code " + code
                + ExitCode.of(code).map(known -> ": " + known.meaning()).orElse("");
    }

    /** What the operator should do, by the class of the exit code. */
    String toDo() {
        String start = Remedy.run("start").at(configuration).toString();
        if (code >= REFUSED && code < RESTART) {
            return "do not start it again. Look up the RK code of the member's last error in"
                    + " docs/reference/messages.md. In most"
                    + " cases, the member must be replaced";
        }
        boolean needsFix = code == ExitCode.USAGE.code() || (code >= FIX_FIRST && code < REFUSED);
        return (needsFix
                        ? "fix the error that it reported, then run in another terminal: "
                        : "run in another terminal: ")
                + start;
    }
}
