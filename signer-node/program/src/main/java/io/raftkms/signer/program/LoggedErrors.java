package io.raftkms.signer.program;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.raftkms.consensus.PlainCause;
import java.util.concurrent.RejectedExecutionException;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/// Treats some failures as uncaught although a library has caught them. Ratis, gRPC, Netty and Vert.x catch every
/// throwable, log it, and continue without the part that failed. Their log calls are the only place where this shows.
/// The configured log level makes no difference.
///
/// Fatal failures:
///
/// | failure                                   | why it is fatal                                  |
/// |-------------------------------------------|--------------------------------------------------|
/// | an error that a [Shortage] has caused     | any work may be left half done                   |
/// | the "panic" of a gRPC channel             | the channel fails every later call               |
/// | an error that ends an event loop of Netty | its ports and connections are never served again |
@NullMarked
final class LoggedErrors extends TurboFilter {
    private static final String CHANNEL = "io.grpc.internal.ManagedChannelImpl";
    private static final String EVENT_LOOP = "io.netty.util.concurrent.SingleThreadEventExecutor";

    private final Thread.UncaughtExceptionHandler fatal;

    private LoggedErrors(Thread.UncaughtExceptionHandler fatal) {
        this.fatal = fatal;
    }

    /** Call this after {@link LogSetup#apply}, which removes all filters. */
    static void passTo(Thread.UncaughtExceptionHandler fatal) {
        LoggedErrors errors = new LoggedErrors(fatal);
        ((LoggerContext) LoggerFactory.getILoggerFactory()).addTurboFilter(errors);

        java.util.logging.Logger root = java.util.logging.Logger.getLogger("");
        Handler[] printers = root.getHandlers();
        root.addHandler(errors.new JdkLog());
        // Printing can block or fail, so it comes last.
        for (Handler printer : printers) {
            printer.setLevel(root.getLevel());
            root.removeHandler(printer);
            root.addHandler(printer);
        }
        root.setLevel(java.util.logging.Level.INFO);
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        if (thrown != null) {
            judge(logger.getName(), thrown);
        } else if (arguments != null) {
            for (Object argument : arguments) {
                if (argument instanceof Throwable failure) {
                    judge(logger.getName(), failure);
                }
            }
        } else if (format == null && level.isGreaterOrEqual(Level.WARN)) {
            // This is isWarnEnabled(). The warning that follows is still printed only if the level allows it.
            return FilterReply.ACCEPT;
        }
        return FilterReply.NEUTRAL;
    }

    private void judge(String logger, Throwable failure) {
        if (!logger.equals(ProcessFailStop.class.getName())
                && (Shortage.causedError(failure) || (failure instanceof Error && logger.endsWith(EVENT_LOOP)))) {
            fatal.uncaughtException(Thread.currentThread(), failure);
        }
    }

    /** gRPC logs through the JDK. */
    private final class JdkLog extends Handler {
        @Override
        public void publish(LogRecord line) {
            Throwable failure = line.getThrown();
            if (failure == null) {
                return;
            }
            String logger = String.valueOf(line.getLoggerName());
            boolean panic = logger.endsWith(CHANNEL) && line.getLevel().equals(java.util.logging.Level.SEVERE);
            // A channel that is being closed can outlive its executor.
            if (panic && !PlainCause.hasCause(failure, RejectedExecutionException.class)) {
                fatal.uncaughtException(Thread.currentThread(), failure);
            } else {
                judge(logger, failure);
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
