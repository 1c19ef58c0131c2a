package io.raftkms.signer.program;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.spi.FilterReply;
import io.raftkms.signer.config.LogFormat;
import io.raftkms.signer.config.LogSettings;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.LoggerFactory;

/** Sends the log to standard error, in the form and at the level of the configuration. */
public final class LogSetup {
    private static final String PATTERN = "%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z',UTC} %-5level %logger{0} %msg%n";
    /** The exception and its causes, without stack frames. */
    private static final String SHORT = "%ex{0}";

    private static final String WHOLE = "%ex";
    private static final String OWN = "io.raftkms";
    /** Lines beyond this number are dropped: if nobody reads the log, that must not delay a signature. */
    private static final int QUEUED_LINES = 8192;

    /** These log only errors. */
    private static final String[] LIBRARIES = {"org.apache.ratis", "io.netty", "io.vertx", "software.amazon.awssdk"};

    /**
     * gRPC logs through the JDK's own logging. This reference keeps the logger, and with it its level, from being
     * garbage collected.
     */
    private static final java.util.logging.Logger JDK_ROOT = java.util.logging.Logger.getLogger("");

    private LogSetup() {}

    /** For the process of a member. */
    public static void apply(LogSettings settings, boolean verbose) {
        Level level = verbose ? Level.DEBUG : Level.toLevel(settings.level().toString());
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        boolean json = settings.format() == LogFormat.JSON;
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.addAppender(unblocked(context, json ? new WholeTextEncoder() : pattern(verbose ? WHOLE : SHORT)));
        // The program's own defects are logged with a stack trace. For failures of libraries, operators need only the
        // cause.
        Logger own = context.getLogger(OWN);
        own.addAppender(unblocked(context, json ? new WholeTextEncoder() : pattern(WHOLE)));
        own.setAdditive(false);
        level(context, level);
        quietLibraries(context, verbose);
    }

    /** Changes the level from now on; the form of the lines stays. */
    static void level(LogSettings settings, boolean verbose) {
        level(
                (LoggerContext) LoggerFactory.getILoggerFactory(),
                verbose ? Level.DEBUG : Level.toLevel(settings.level().toString()));
    }

    /**
     * No library logs its details: clients of HTTP write requests with all headers there, and with them tokens of key
     * devices.
     */
    private static void level(LoggerContext context, Level level) {
        context.getLogger(OWN).setLevel(level);
        context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME)
                .setLevel(level.isGreaterOrEqual(Level.INFO) ? level : Level.INFO);
    }

    /** Writes out the queued lines; nothing is logged afterwards. */
    static void flush() {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).stop();
    }

    /** For commands: they print their own output and nothing else. */
    public static void silence() {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).setLevel(Level.OFF);
        JDK_ROOT.setLevel(java.util.logging.Level.OFF);
    }

    private static void quietLibraries(LoggerContext context, boolean verbose) {
        JDK_ROOT.setLevel(verbose ? java.util.logging.Level.INFO : java.util.logging.Level.SEVERE);
        for (String library : LIBRARIES) {
            context.getLogger(library).setLevel(verbose ? Level.INFO : Level.ERROR);
        }
    }

    private static PatternLayoutEncoder pattern(String exception) {
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setPattern(PATTERN + exception);
        return encoder;
    }

    private static AsyncAppender unblocked(LoggerContext context, Encoder<ILoggingEvent> encoder) {
        encoder.setContext(context);
        encoder.start();
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(context);
        console.setTarget("System.err");
        console.setEncoder(encoder);
        console.start();
        AsyncAppender unblocked = new AsyncAppender();
        unblocked.setContext(context);
        unblocked.setQueueSize(QUEUED_LINES);
        unblocked.setNeverBlock(true);
        unblocked.addFilter(new NotReadyRaft());
        unblocked.addFilter(new RepeatedRaftError());
        unblocked.addAppender(console);
        unblocked.start();
        return unblocked;
    }

    /** Ratis logs an error for each entry that arrives while it starts or stops. The leader simply sends the entry again. */
    static final class NotReadyRaft extends Filter<ILoggingEvent> {
        @Override
        public FilterReply decide(ILoggingEvent event) {
            boolean ordinary = event.getLoggerName().startsWith("org.apache.ratis")
                    && event.getThrowableProxy() != null
                    && event.getThrowableProxy().getClassName().endsWith(".ServerNotReadyException");
            return ordinary ? FilterReply.DENY : FilterReply.NEUTRAL;
        }
    }

    /**
     * Ratis logs an error for each entry or snapshot that it cannot accept, and the leader tries again twice a second.
     * Ratis does not log when that ends, so the error is repeated at long intervals.
     */
    static final class RepeatedRaftError extends Filter<ILoggingEvent> {
        static final Duration INTERVAL = Duration.ofMinutes(10);

        private final Set<String> logged = new HashSet<>();
        private Instant since = Instant.EPOCH;

        @Override
        public FilterReply decide(ILoggingEvent event) {
            boolean isRaftError =
                    event.getLevel() == Level.ERROR && event.getLoggerName().startsWith("org.apache.ratis");
            return !isRaftError || isNew(event) ? FilterReply.NEUTRAL : FilterReply.DENY;
        }

        private synchronized boolean isNew(ILoggingEvent event) {
            if (Duration.between(since, event.getInstant()).abs().compareTo(INTERVAL) >= 0) {
                logged.clear();
                since = event.getInstant();
            }
            // The pattern of the message lacks the ids of the calls.
            IThrowableProxy cause = event.getThrowableProxy();
            return logged.add(event.getMessage() + (cause == null ? "" : cause.getClassName()));
        }
    }

    /**
     * Writes log events as JSON, with the whole text in the field {@code message}. Logback has it in a field of its own, and
     * in {@code message} only the pattern with its braces.
     */
    static final class WholeTextEncoder extends JsonEncoder {
        private static final String WHOLE_TEXT = '"' + FORMATTED_MESSAGE_ATTR_NAME + "\":";
        private static final String MESSAGE = '"' + MESSAGE_ATTR_NAME + "\":";

        WholeTextEncoder() {
            setWithFormattedMessage(true);
            setWithMessage(false);
        }

        @Override
        public byte[] encode(ILoggingEvent event) {
            // In the values, quotes are escaped, so this can only be the name of the field.
            return new String(super.encode(event), StandardCharsets.UTF_8)
                    .replace(WHOLE_TEXT, MESSAGE)
                    .getBytes(StandardCharsets.UTF_8);
        }
    }

    /**
     * The initial state of the log. {@link LogSetup} configures it later. So no configuration file is searched for, and no
     * XML parser is loaded. Tests have such a file.
     */
    public static final class SilentLog extends ContextAwareBase implements Configurator {
        private static final String OF_TESTS = "/logback-test.xml";

        @Override
        public ExecutionStatus configure(LoggerContext context) {
            if (SilentLog.class.getResource(OF_TESTS) != null) {
                return ExecutionStatus.INVOKE_NEXT_IF_ANY;
            }
            context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).setLevel(Level.OFF);
            return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
        }
    }
}
