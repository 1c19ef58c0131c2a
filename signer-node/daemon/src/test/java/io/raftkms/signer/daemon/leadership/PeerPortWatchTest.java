package io.raftkms.signer.daemon.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberSettings.Timeouts;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.ManualScheduler;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.daemon.status.Successors;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerPortWatchTest {
    private final FakeMember member = new FakeMember();
    private final ManualScheduler scheduler = new ManualScheduler();
    private final List<Boolean> reported = new ArrayList<>();
    private long now = TimeUnit.HOURS.toNanos(1);

    @BeforeEach
    void watch() {
        Successors successors = new Successors(member, List::of);
        Candidacy candidacy = new Candidacy(member, successors, Timeouts.LAN.budget(), () -> now);
        PeerPortWatch watch = new PeerPortWatch(member, notCalled -> {
            reported.add(notCalled);
            candidacy.setReason(LeaderObstacle.NOT_CALLED, notCalled);
        });
        LeadershipParts.loop(member, candidacy, watch, successors, () -> now).start(scheduler);
        member.othersAreBehind(0);
        member.answerStatus(FakeMember.B, AdminJson.bytes(new MemberFactsBuilder("1").build()));
    }

    @Test
    void aLeaderThatAnotherVoterCannotCallHandsOver() {
        member.lead(1);
        check();
        assertThat(member.transfers).isEmpty();

        member.notCalledBy = Set.of(FakeMember.C);
        check();

        assertThat(reported).endsWith(true);
        assertThat(member.transfers).extracting(FakeMember.Transfer::to).containsExactly(Optional.of(FakeMember.B));
    }

    @Test
    void itDoesNotHandOverAllTheTime() {
        member.lead(1);
        member.notCalledBy = Set.of(FakeMember.C);
        check();
        member.transfers.get(0).moved().complete(FakeMember.B);

        check();
        assertThat(member.transfers).hasSize(1);
        now += LeadershipPolicy.NOT_CALLED_INTERVAL.toNanos();
        check();

        assertThat(member.transfers).hasSize(2);
    }

    @Test
    void theReasonEndsWhenTheOthersReachIt() {
        member.notCalledBy = Set.of(FakeMember.C);
        check();
        member.notCalledBy = Set.of();
        check();

        assertThat(reported).containsExactly(true, false);
    }

    /** Runs the loop until it has looked at the peer port once. */
    private void check() {
        for (int i = 0; i < LeadershipLoop.TICKS_PER_SECOND; i++) {
            scheduler.tick();
        }
    }
}
