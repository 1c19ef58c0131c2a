package io.raftkms.signer.program;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.cli.console.FailureText;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Halts the virtual machine at once: no shutdown hooks, no last message to the cluster, nothing that could still sign.
 * The process that reads the log may be stuck, so the halt does not wait for the log line.
 */
public final class ProcessFailStop implements FailStop {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessFailStop.class);
    private static final long LAST_WORDS_MILLIS = 500;

    private final PrintWriter err;

    public ProcessFailStop(PrintWriter err) {
        this.err = err;
    }

    /** Handler for the JVM: any thread that dies of an error takes the whole process with it. */
    public void uncaught(Thread thread, Throwable failure) {
        MessageCode code = failure instanceof OutOfMemoryError ? MessageCode.OUT_OF_MEMORY : MessageCode.THREAD_DIED;
        halt(code, "thread " + thread.getName() + " failed with " + failure, failure);
    }

    @Override
    public void halt(MessageCode code, String detail, Throwable cause) {
        haltSoon(code.exitCode().code());
        try {
            LOG.error("{} {}: {}", code, code.title(), detail, isDefect(code) ? cause : null);
            FailureText.print(new CommandException(code, detail), err, false);
            LogSetup.flush();
        } finally {
            Runtime.getRuntime().halt(code.exitCode().code());
        }
    }

    /** Failures caused by files, disk or settings are explained by their message; a stack trace would only bury it. */
    private static boolean isDefect(MessageCode code) {
        return code.exitCode() == ExitCode.FAIL_STOP || code.exitCode() == ExitCode.OUT_OF_MEMORY;
    }

    private static void haltSoon(int exitCode) {
        DaemonThreads.start("fail-stop", () -> {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LAST_WORDS_MILLIS));
            Runtime.getRuntime().halt(exitCode);
        });
    }
}
