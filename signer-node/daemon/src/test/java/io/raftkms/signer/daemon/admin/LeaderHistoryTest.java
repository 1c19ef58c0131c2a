package io.raftkms.signer.daemon.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.FakeMember;
import io.raftkms.signer.admin.api.LiveReport;
import io.raftkms.signer.daemon.admin.PageRoutes.LeaderHistory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LeaderHistoryTest {
    private final AtomicLong now = new AtomicLong();
    private final FakeMember member = new FakeMember();

    @Test
    void tellsWhoLedAndHowLongAgoThatBegan() {
        LeaderHistory history = LeaderHistory.of(member, now::get);
        assertThat(history.latest()).isEmpty();

        member.follow(FakeMember.B, 3);
        now.addAndGet(TimeUnit.MILLISECONDS.toNanos(500));
        member.loseLeader(4);
        member.loseLeader(5);
        now.addAndGet(TimeUnit.MILLISECONDS.toNanos(200));
        member.leadUnready(6);
        member.lead(6);

        assertThat(history.latest())
                .containsExactly(
                        new LiveReport.LeaderChange(700, 3, "b"),
                        new LiveReport.LeaderChange(200, 4, null),
                        new LiveReport.LeaderChange(0, 6, "a"));
    }

    @Test
    void knowsTheLeaderOfItsStartAndForgetsTheOldestFirst() {
        member.follow(FakeMember.C, 1);
        LeaderHistory history = LeaderHistory.of(member, now::get);
        assertThat(history.latest()).hasSize(1);

        for (int term = 2; term <= LeaderHistory.KEPT + 1; term++) {
            member.follow(FakeMember.B, term);
        }

        assertThat(history.latest()).hasSize(LeaderHistory.KEPT);
        assertThat(history.latest().get(0).term()).isEqualTo(2);
    }
}
