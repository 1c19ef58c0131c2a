package io.raftkms.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.Optional;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Holds back what a test class prints or logs, and shows it only with a failure. Tests provoke many warnings on purpose, and
 * a real one would get lost among them.
 *
 * <p>It is active if the property {@code raftkms.test.quiet} is true, and expects one class at a time in each process.
 */
public final class QuietRun implements TestExecutionListener {
    private static final int MOST_HELD_BYTES = 1 << 20;

    private final boolean active;
    private Optional<RunningClass> running = Optional.empty();

    public QuietRun() {
        this(Boolean.getBoolean("raftkms.test.quiet"));
    }

    QuietRun(boolean active) {
        this.active = active;
    }

    @Override
    public synchronized void executionStarted(TestIdentifier test) {
        if (active && running.isEmpty() && test.getSource().orElse(null) instanceof ClassSource source) {
            running = Optional.of(new RunningClass(test, source.getClassName()));
        }
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        running.ifPresent(current -> {
            current.record(test, result);
            if (current.identifier.equals(test)) {
                running = Optional.empty();
                current.end();
            }
        });
    }

    /** Has the standard streams from its creation until {@link #end}. */
    private static final class RunningClass {
        final TestIdentifier identifier;

        private final String name;
        private final PrintStream out = System.out;
        private final PrintStream err = System.err;
        private final HeldOutput held = new HeldOutput();

        RunningClass(TestIdentifier identifier, String name) {
            this.identifier = identifier;
            this.name = name;
            PrintStream holding = new PrintStream(held, true, UTF_8);
            System.setOut(holding);
            System.setErr(holding);
        }

        void record(TestIdentifier test, TestExecutionResult result) {
            if (result.getStatus() == TestExecutionResult.Status.FAILED) {
                out.println("FAILED " + name + ": " + test.getLegacyReportingName());
                out.print(held.take());
                result.getThrowable().ifPresent(failure -> failure.printStackTrace(out));
            }
        }

        void end() {
            System.setOut(out);
            System.setErr(err);
        }
    }

    /** Drops the older half when it is full, because the last lines before a failure say the most. */
    private static final class HeldOutput extends ByteArrayOutputStream {
        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            if (count > MOST_HELD_BYTES) {
                System.arraycopy(buf, count / 2, buf, 0, count - count / 2);
                count -= count / 2;
            }
            super.write(bytes, offset, length);
        }

        synchronized String take() {
            String text = toString(UTF_8);
            reset();
            return text;
        }
    }
}
