package io.raftkms.signer.daemon.status;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftkms.signer.ManualScheduler;
import io.raftkms.signer.admin.report.ClusterHealth;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.SampleStatus;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ReadinessLogTest {
    private static final ClusterReport SIGNING = SampleStatus.withChains(List.of("c"), List.of());
    private static final ClusterReport PAUSED = SampleStatus.withChains(List.of("c"), List.of("c"));

    private final Logger logger = (Logger) LoggerFactory.getLogger(ReadinessLog.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final ManualScheduler scheduler = new ManualScheduler();
    private ClusterReport now = SIGNING;

    @BeforeEach
    void listen() {
        logger.setLevel(Level.INFO);
        lines.start();
        logger.addAppender(lines);
        new ReadinessLog(() -> now).start(scheduler);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(lines);
        logger.setLevel(null);
    }

    @Test
    void eachChangeIsOneLine() {
        looks(3);
        now = PAUSED;
        looks(3);
        now = SIGNING;
        looks(3);

        assertThat(lines.list)
                .extracting(line -> line.getLevel() + " " + line.getFormattedMessage())
                .containsExactly(
                        "WARN NOT READY: key of chain c is paused: raftkms resume -c FILE --chain-id c", "INFO READY");
    }

    @Test
    void newDetailsOfACauseAreNoNewLine() {
        for (int count = 1; count < 4; count++) {
            now = new ClusterReport(
                    false,
                    null,
                    null,
                    "cluster",
                    "a",
                    null,
                    1,
                    1,
                    1,
                    List.of(),
                    List.of(),
                    List.of(),
                    new ClusterHealth(
                            false, "waiting", "waiting for " + count + " members", "start them", List.of(), null),
                    null);
            looks(2);
        }

        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly("NOT READY: waiting for 1 members: start them");
    }

    @Test
    void oneChainOfSeveralHasLinesOfItsOwn() {
        now = SampleStatus.withChains(List.of("c", "d"), List.of("d"));
        looks(3);
        now = SampleStatus.withChains(List.of("c", "d"), List.of());
        looks(3);

        assertThat(lines.list)
                .extracting(line -> line.getLevel() + " " + line.getFormattedMessage())
                .containsExactly(
                        "WARN NOT SIGNING: key of chain d is paused: raftkms resume -c FILE --chain-id d",
                        "INFO SIGNING: d at 7/0/precommit");
    }

    @Test
    void whatIsOverAtTheNextLookIsNotLogged() {
        looks(1);
        now = PAUSED;
        looks(1);
        now = SIGNING;
        looks(3);

        assertThat(lines.list).isEmpty();
    }

    private void looks(int count) {
        for (int i = 0; i < count; i++) {
            scheduler.tick();
        }
    }
}
