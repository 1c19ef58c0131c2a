package io.raftkms.signer.daemon.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings.Member;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.reach.MemberPort;
import io.raftkms.signer.admin.report.ProbedPort;
import io.raftkms.signer.admin.report.ReachFacts.Trouble;
import io.raftkms.signer.daemon.status.ReachWatch.Symptom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ReachWatchTest {
    private static final Member C = new Member(new MemberId("c", "0c".repeat(8)), "10.0.0.13", 26670, 26671);

    private final List<MemberPort> probed = new ArrayList<>();
    private CompletableFuture<ConnectionStage> result = CompletableFuture.completedFuture(ConnectionStage.CONNECTED);
    private long nanos;
    private final ReachWatch watch = new ReachWatch(
            port -> {
                probed.add(port);
                return result.thenApply(stage -> new ConnectionDiagnosis("a", port, stage, ""));
            },
            () -> nanos);

    private void shows(Symptom symptom, long seconds) {
        for (long i = 0; i < seconds; i++) {
            watch.observe(Map.of(C, symptom));
            nanos += Duration.ofSeconds(1).toNanos();
        }
    }

    private List<Trouble> troubles() {
        return watch.facts(true, List.of(C)).troubles();
    }

    @Test
    void failedRaftCallsAreDiagnosedAtOnce() {
        result = CompletableFuture.completedFuture(ConnectionStage.REFUSED);
        shows(Symptom.NO_RAFT_CALL, ReachWatch.PAUSE.toSeconds() + 1);

        assertThat(troubles()).singleElement().matches(Trouble::repeated);
    }

    @Test
    void stoppedMemberIsShownWithItsLastDiskWarning() {
        result = CompletableFuture.completedFuture(ConnectionStage.REFUSED);
        watch.reported(C.id(), Optional.of("only 3 MB"));
        shows(Symptom.NO_ANSWER, 1);
        assertThat(troubles().get(0).ports())
                .allMatch(port -> String.valueOf(port.detail()).endsWith("only 3 MB"));

        watch.reported(C.id(), Optional.empty());
        shows(Symptom.NO_ANSWER, ReachWatch.PAUSE.toSeconds() + 1);
        assertThat(troubles().get(0).ports()).allMatch(port -> "".equals(port.detail()));
    }

    @Test
    void workingPortDoesNotProveThatRaftCanCallIt() {
        shows(Symptom.NO_RAFT_CALL, 1);

        assertThat(probed).containsExactly(MemberPort.raftOf(C));
        assertThat(watch.facts(true, List.of(C)).unreached()).containsExactly("c");
    }

    @Test
    void portIsNotProbedRightAfterAnElection() {
        shows(Symptom.NONE, 20);
        shows(Symptom.NO_RAFT, 1);
        shows(Symptom.NONE, 5);

        assertThat(probed).hasSize(1);
    }

    @Test
    void portThatItsMemberHasNotOpenedIsAFaultOnlyIfItDoesNotLookClosed() {
        result = CompletableFuture.completedFuture(ConnectionStage.REFUSED);
        shows(Symptom.RAFT_CLOSED, 20);
        assertThat(troubles()).isEmpty();

        result = CompletableFuture.completedFuture(ConnectionStage.SILENT);
        shows(Symptom.RAFT_CLOSED, 20);
        assertThat(troubles()).singleElement().matches(Trouble::repeated);
    }

    @Test
    void healthyMemberIsProbedOnceOnItsRaftPort() {
        shows(Symptom.NONE, 3600);

        assertThat(probed).containsExactly(MemberPort.raftOf(C));
        assertThat(troubles()).isEmpty();
    }

    @Test
    void blockedRaftPortIsReportedUntilItOpens() {
        result = CompletableFuture.completedFuture(ConnectionStage.SILENT);
        shows(Symptom.NONE, 20);
        assertThat(troubles()).singleElement().matches(Trouble::repeated);

        result = CompletableFuture.completedFuture(ConnectionStage.CONNECTED);
        shows(Symptom.NONE, ReachWatch.PAUSE.toSeconds() + 1);
        assertThat(troubles()).isEmpty();
    }

    @Test
    void ordinaryElectionCausesNoProbe() {
        shows(Symptom.NO_RAFT, 2);

        assertThat(probed).isEmpty();
    }

    @Test
    void failedCallOverAWorkingConnectionIsNotReady() {
        watch.callFailed(C.id(), "no answer in time");
        shows(Symptom.NO_ANSWER, 1);

        assertThat(troubles().get(0).repeated()).isFalse();
        assertThat(troubles().get(0).ports()).extracting(ProbedPort::stage).containsExactly("not_ready", "connected");
    }

    @Test
    void slowProbeIsNotRepeatedAndIsDiscardedOnceTheMemberAnswers() {
        result = new CompletableFuture<>();
        shows(Symptom.NO_ANSWER, 60);
        assertThat(probed).containsExactly(MemberPort.peerOf(C), MemberPort.raftOf(C));

        CompletableFuture<ConnectionStage> slow = result;
        result = new CompletableFuture<>();
        shows(Symptom.NONE, 1);
        slow.complete(ConnectionStage.SILENT);
        assertThat(troubles()).isEmpty();
    }

    @Test
    void lossOfLargePacketsIsNamedOnlyOnceItRepeats() {
        result = CompletableFuture.completedFuture(ConnectionStage.LARGE_PACKETS_LOST);
        shows(Symptom.NO_ANSWER, 1);
        assertThat(troubles().get(0).ports()).extracting(ProbedPort::stage).containsOnly("stalled");

        shows(Symptom.NO_ANSWER, ReachWatch.PAUSE.toSeconds());
        assertThat(troubles().get(0).ports()).extracting(ProbedPort::stage).containsOnly("large_packets_lost");
    }

    @Test
    void hostIsStarvedOnlyWhileItStaysSaturated() {
        AtomicBoolean saturated = new AtomicBoolean(true);
        ReachWatch loaded = new ReachWatch(_ -> new CompletableFuture<>(), () -> nanos, saturated::get);
        assertThat(loaded.facts(true, List.of()).starved()).isFalse();

        nanos += ReachWatch.STARVED.toNanos();
        assertThat(loaded.facts(true, List.of()).starved()).isTrue();

        saturated.set(false);
        assertThat(loaded.facts(true, List.of()).starved()).isFalse();
    }
}
