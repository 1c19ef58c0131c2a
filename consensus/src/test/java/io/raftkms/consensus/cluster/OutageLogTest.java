package io.raftkms.consensus.cluster;

import static io.raftkms.consensus.cluster.RaftCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings.Timeouts;
import io.raftkms.consensus.ratis.FollowerAppender;
import io.raftkms.consensus.ratis.GroupLayout;
import io.raftkms.consensus.rule.Ask;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@NullMarked
@Tag("slow")
class OutageLogTest extends OwnCluster {
    /** A new leadership would log the outage again. */
    private static final Timeouts LEADS = new Timeouts(Duration.ofMillis(200), Duration.ofSeconds(4));

    private static final Timeouts NEVER_STANDS = new Timeouts(Duration.ofMinutes(5), Duration.ofMinutes(10));

    private final Logger logger = (Logger) LoggerFactory.getLogger(FollowerAppender.class);
    private final List<ILoggingEvent> events = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> recorder = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            events.add(event);
        }
    };

    @AfterEach
    void stopRecording() {
        logger.detachAppender(recorder);
        logger.setLevel(null);
    }

    @Test
    void memberThatNeedsASnapshotIsLoggedOnceWhileItIsUnreachable() {
        cluster = new RaftCluster(directory, HASTY, 3);
        MemberId away = cluster.ids().get(2);
        cluster.ids().subList(1, 3).forEach(id -> cluster.start(id, HASTY, NEVER_STANDS));
        cluster.start(cluster.ids().get(0), HASTY, LEADS);
        cluster.enrol();
        cluster.awaitEqualLedgers();
        RunningRaft leader = cluster.leader().running();
        FollowerInfo follower = Objects.requireNonNull(leader.appenders.get(GroupLayout.peerId(away)))
                .getFollower();
        RaftLog log = leader.division.getRaftLog();
        cluster.kill(away);
        recorder.start();
        logger.addAppender(recorder);
        logger.setLevel(Level.INFO);

        for (int height = 1; log.getStartIndex() <= follower.getNextIndex(); height++) {
            cluster.reserve(Ask.prevote(height, 0, 'A'));
        }
        patiently().until(() -> !lines("did not install").isEmpty());
        int failures = follower.getErrorState().getErrorCountToDelay();
        patiently().until(() -> follower.getErrorState().getErrorCountToDelay() > failures + 8);
        cluster.start(away, HASTY, NEVER_STANDS);
        cluster.awaitEqualLedgers();
        patiently()
                .until(() -> !lines("replication to " + away + " works again").isEmpty());

        assertThat(lines("sending the snapshot")).hasSize(1);
        assertThat(lines("did not install"))
                .doesNotHaveDuplicates()
                .noneMatch(line -> line.contains("\n") || line.contains("Exception"));
        assertThat(lines("has installed the snapshot")).hasSize(1);
        assertThat(events).allMatch(event -> event.getThrowableProxy() == null);
    }

    private List<String> lines(String part) {
        return events.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.contains(part))
                .toList();
    }
}
