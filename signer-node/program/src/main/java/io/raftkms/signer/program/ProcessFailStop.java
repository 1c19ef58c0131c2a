package io.raftkms.signer.program;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DiskFault;
import io.raftkms.signer.cli.console.FailureText;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Halts the virtual machine at once: no shutdown hooks, no last message to the cluster, nothing that could still sign.
 * The process that reads the log may be stuck, so the halt does not wait for the log line. The halt needs no new
 * thread or file descriptor, and happens even if there is no memory for the message.
 */
@NullMarked
public final class ProcessFailStop implements FailStop {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessFailStop.class);
    private static final long LAST_WORDS_MILLIS = 500;

    private final PrintWriter err;
    private final Thread deadline;

    /** Zero until a halt begins. */
    private volatile int exitCode;

    private ProcessFailStop(PrintWriter err) {
        this.err = err;
        // Load the classes that choose the exit code while that is certain to work.
        codeOf(MessageCode.THREAD_DIED, null);
        this.deadline = DaemonThreads.start("fail-stop", this::haltAfterLastWords);
    }

    /**
     * From now on, a thread that dies takes the whole process with it, and so do {@link LoggedErrors}. Call this after
     * {@link LogSetup#apply}.
     */
    static ProcessFailStop install(PrintWriter err) {
        ProcessFailStop failStop = new ProcessFailStop(err);
        Thread.setDefaultUncaughtExceptionHandler(failStop::uncaught);
        LoggedErrors.passTo(failStop::uncaught);
        return failStop;
    }

    /** Runs a member or relay. If a {@link Shortage} or a full disk makes its start fail, the exit code allows a restart. */
    static int restartable(Callable<Integer> process) throws Exception {
        try {
            OpenJars.requireAll(ProcessFailStop.class.getClassLoader(), System.getProperty("java.class.path"));
            return process.call();
        } catch (Exception | Error failure) {
            Optional<MessageCode> shortage = Shortage.behind(failure)
                    .or(() -> Optional.of(DiskFault.kind(failure)).filter(MessageCode.DISK_FULL::equals));
            if (shortage.isPresent()) {
                throw new CommandException(
                        shortage.get(), "the start failed: " + DiskFault.rootReason(failure), failure);
            }
            throw failure;
        }
    }

    private void uncaught(Thread thread, Throwable failure) {
        try {
            halt(MessageCode.THREAD_DIED, "thread " + thread.getName() + " failed with " + failure, failure);
        } finally {
            // Reached only if the text could not be built.
            Runtime.getRuntime().halt(settle(ExitCode.OUT_OF_MEMORY));
        }
    }

    @Override
    public void halt(MessageCode fault, String detail, @Nullable Throwable cause) {
        MessageCode code = fault;
        try {
            code = codeOf(fault, cause);
            settle(code.exitCode());
            LockSupport.unpark(deadline);
            // The caller's text may advise a repair that a shortage does not need.
            String text = code == fault || isDefect(fault) ? detail : DiskFault.rootReason(cause);
            if (code == MessageCode.MEMBER_REMOVED) {
                // The planned end of every replacement.
                LOG.warn("{} {}: {}", code, code.title(), text);
            } else {
                LOG.error("{} {}: {}", code, code.title(), text, isDefect(code) ? cause : null);
            }
            FailureText.print(new CommandException(code, text), err, false);
            LogSetup.flush();
        } finally {
            Runtime.getRuntime().halt(settle(code.exitCode()));
        }
    }

    /** Several threads can fail together. An exit code that forbids a restart is never replaced. */
    private synchronized int settle(ExitCode wanted) {
        if (exitCode < ExitCode.STATE.code() || exitCode >= ExitCode.FAIL_STOP.code()) {
            exitCode = wanted.code();
        }
        return exitCode;
    }

    private static MessageCode codeOf(MessageCode fault, @Nullable Throwable cause) {
        return Shortage.behind(cause).orElse(fault);
    }

    /** Failures caused by files, disk or settings are explained by their message; a stack trace would only bury it. */
    private static boolean isDefect(MessageCode code) {
        return code.exitCode() == ExitCode.FAIL_STOP || code.exitCode() == ExitCode.OUT_OF_MEMORY;
    }

    private void haltAfterLastWords() {
        while (exitCode == 0) {
            LockSupport.park();
        }
        try {
            Thread.sleep(LAST_WORDS_MILLIS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            Runtime.getRuntime().halt(exitCode);
        }
    }
}
