package io.raftkms.signer.member.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.FakeMember;
import io.raftkms.signer.ManualScheduler;
import io.raftkms.signer.member.admin.AdminApi.AdminJson;
import io.raftkms.signer.member.admin.ClusterReport.MemberFacts;
import io.raftkms.signer.member.admin.Successors;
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
        new PeerPortWatch(
                member,
                reported::add,
                new Successors(member, List::of),
                new LeadershipTransfer(member, () -> now),
                () -> now,
                scheduler);
        member.othersAreBehind(0);
        member.answerStatus(FakeMember.B, AdminJson.bytes(new MemberFacts("1", List.of(), List.of())));
    }

    @Test
    void aLeaderThatAnotherVoterCannotCallHandsOver() {
        member.lead(1);
        scheduler.tick();
        assertThat(member.transfers).isEmpty();

        member.notCalledBy = Set.of(FakeMember.C);
        scheduler.tick();

        assertThat(reported).endsWith(true);
        assertThat(member.transfers).extracting(FakeMember.Transfer::to).containsExactly(Optional.of(FakeMember.B));
    }

    @Test
    void itDoesNotHandOverAllTheTime() {
        member.lead(1);
        member.notCalledBy = Set.of(FakeMember.C);
        scheduler.tick();
        member.transfers.get(0).moved().complete(FakeMember.B);

        scheduler.tick();
        assertThat(member.transfers).hasSize(1);
        now += PeerPortWatch.BETWEEN_HANDOVERS.toNanos();
        scheduler.tick();

        assertThat(member.transfers).hasSize(2);
    }

    @Test
    void theReasonEndsWhenTheOthersReachIt() {
        member.notCalledBy = Set.of(FakeMember.C);
        scheduler.tick();
        member.notCalledBy = Set.of();
        scheduler.tick();

        assertThat(reported).containsExactly(true, false);
    }
}
