package io.raftkms.signer.program;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import ch.qos.logback.core.spi.FilterReply;
import io.raftkms.signer.config.LogFormat;
import io.raftkms.signer.config.LogLevel;
import io.raftkms.signer.config.LogSettings;
import io.raftkms.signer.program.LogSetup.WholeTextEncoder;
import java.io.IOException;
import java.time.Instant;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The form of the lines, and their level: a new one from a reload applies from the next line on. */
class LogSetupTest {
    private final Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    private final Logger product = (Logger) LoggerFactory.getLogger("io.raftkms");
    /** A logger of the product; no other test sets its level. */
    private final Logger own = (Logger) LoggerFactory.getLogger("io.raftkms.signer.reloaded");

    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final Level before = root.getLevel();
    private final Level ofProduct = product.getLevel();

    @BeforeEach
    void listen() {
        lines.start();
        own.setAdditive(false);
        own.addAppender(lines);
    }

    @AfterEach
    void restore() {
        own.detachAppender(lines);
        own.setAdditive(true);
        root.setLevel(before);
        product.setLevel(ofProduct);
    }

    @Test
    void onlyWhatIsSevereEnoughIsLoggedAfterAChange() {
        LogSetup.level(settings(LogLevel.INFO), false);
        speak();
        LogSetup.level(settings(LogLevel.ERROR), false);
        speak();
        LogSetup.level(settings(LogLevel.DEBUG), false);
        speak();

        assertThat(lines.list)
                .extracting(ILoggingEvent::getLevel)
                .containsExactly(Level.INFO, Level.ERROR, Level.ERROR, Level.DEBUG, Level.INFO, Level.ERROR);
    }

    @Test
    void verboseOptionOverridesTheLevelOfTheFile() {
        LogSetup.level(settings(LogLevel.ERROR), true);
        speak();

        assertThat(lines.list).hasSize(3);
    }

    @Test
    void lineForProgramsHasTheWholeText() throws IOException {
        own.error("{} {}", "RK-1701", "the certificate is refused");
        WholeTextEncoder encoder = new WholeTextEncoder();
        encoder.start();

        JsonNode line = new ObjectMapper().readTree(encoder.encode(lines.list.get(0)));

        assertThat(line.get("message").asString()).isEqualTo("RK-1701 the certificate is refused");
        assertThat(line.get("level").asString()).isEqualTo("ERROR");
    }

    @Test
    void entryThatArrivesDuringAStopIsNoErrorButOtherFailuresOfRaftAre() {
        assertThat(judge(new ServerNotReadyException("closing"))).isEqualTo(FilterReply.DENY);
        assertThat(judge(new IOException("disk"))).isEqualTo(FilterReply.NEUTRAL);
    }

    @Test
    void errorThatRaftRepeatsIsLoggedOnceInAnInterval() {
        LogSetup.RepeatedRaftError filter = new LogSetup.RepeatedRaftError();
        Instant first = Instant.parse("2027-01-01T00:00:00Z");
        Instant soon = first.plusSeconds(1);
        Instant later = first.plus(LogSetup.RepeatedRaftError.INTERVAL);
        Logger ratis = (Logger) LoggerFactory.getLogger("org.apache.ratis.server.RaftServer");
        Logger ours = (Logger) LoggerFactory.getLogger(LogSetup.class);

        assertThat(filter.decide(error(ratis, new IOException("call 1"), first)))
                .isEqualTo(FilterReply.NEUTRAL);
        assertThat(filter.decide(error(ratis, new IOException("call 2"), soon))).isEqualTo(FilterReply.DENY);
        assertThat(filter.decide(error(ratis, new IllegalStateException(), soon)))
                .isEqualTo(FilterReply.NEUTRAL);
        assertThat(filter.decide(error(ours, new IOException("call 2"), soon))).isEqualTo(FilterReply.NEUTRAL);
        assertThat(filter.decide(error(ratis, new IOException("call 3"), later)))
                .isEqualTo(FilterReply.NEUTRAL);
    }

    private static LoggingEvent error(Logger logger, Exception failure, Instant at) {
        LoggingEvent event = new LoggingEvent("", logger, Level.ERROR, "failed", failure, null);
        event.setInstant(at);
        return event;
    }

    private static FilterReply judge(Exception failure) {
        Logger ratis = (Logger) LoggerFactory.getLogger("org.apache.ratis.server.RaftServer");
        return new LogSetup.NotReadyRaft().decide(new LoggingEvent("", ratis, Level.ERROR, "failed", failure, null));
    }

    private void speak() {
        own.debug("of interest to few");
        own.info("signed");
        own.error("broken");
    }

    private static LogSettings settings(LogLevel level) {
        return new LogSettings(LogFormat.TEXT, level);
    }
}
