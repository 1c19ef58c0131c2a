package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.ManualScheduler;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ClockWatchTest {
    private static final long NOW = Instant.parse("2026-11-22T12:00:00Z").toEpochMilli();

    private final FakeMember member = new FakeMember();
    private final ManualScheduler scheduler = new ManualScheduler();
    private final AtomicLong nanos = new AtomicLong();
    private final Clock clock = Clock.fixed(Instant.ofEpochMilli(NOW), ZoneOffset.UTC);
    private final ClockWatch watch = new ClockWatch(member, clock, nanos::get, scheduler);

    @Test
    void clockThatAllOthersContradictIsAWarningUntilItIsRight() {
        tells(FakeMember.B, NOW + 5000L);
        tells(FakeMember.C, NOW + 5100L);
        compare();
        assertThat(watch.warning().orElseThrow().cause())
                .containsPattern("5\\.0 s behind.* b\\b.*5\\.1 s behind.* c\\b");

        tells(FakeMember.B, NOW);
        tells(FakeMember.C, NOW + 100L);
        compare();
        assertThat(watch.warning()).isEmpty();
    }

    @Test
    void clockOfOneOtherMemberIsItsOwnTrouble() {
        tells(FakeMember.B, NOW - 5000L);
        tells(FakeMember.C, NOW);
        compare();

        assertThat(watch.warning()).isEmpty();
    }

    @Test
    void memberThatTellsNoTimeDoesNotCount() {
        tells(FakeMember.B, null);
        tells(FakeMember.C, NOW - 5000L);
        compare();
        assertThat(watch.warning().orElseThrow().cause())
                .containsPattern("5\\.0 s ahead.* c\\b")
                .doesNotContainPattern("\\bb\\b");

        tells(FakeMember.C, null);
        compare();
        assertThat(watch.warning()).isEmpty();
    }

    @Test
    void halfOfTheRoundTripIsSubtracted() {
        answerRepeatedly(Duration.ofMillis(900), NOW + 2400L);
        assertThat(watch.warning()).isEmpty();
    }

    @Test
    void singleComparisonIsNoWarning() {
        tells(FakeMember.B, NOW + 5000L);
        tells(FakeMember.C, NOW + 5000L);
        scheduler.tick();
        scheduler.tick();
        assertThat(watch.warning()).isEmpty();
    }

    @Test
    void answersThatAStalledProcessReadsLateDoNotCount() {
        answerRepeatedly(Duration.ofSeconds(9), NOW);
        assertThat(watch.warning()).isEmpty();
    }

    private void answerRepeatedly(Duration roundTrip, long timeMs) {
        for (int look = 0; look < 3; look++) {
            scheduler.tick();
            nanos.addAndGet(roundTrip.toNanos());
            member.statusCalls.forEach(call -> call.reply().complete(facts(timeMs)));
        }
    }

    /** The first look asks, and the next two judge by the answers. */
    private void compare() {
        scheduler.tick();
        scheduler.tick();
        scheduler.tick();
    }

    private void tells(MemberId other, Long timeMs) {
        member.answerStatus(other, facts(timeMs));
    }

    private static byte[] facts(Long timeMs) {
        return AdminJson.bytes(new MemberFactsBuilder("1")
                .commits(List.of())
                .timeMs(timeMs)
                .warnings(List.of())
                .build());
    }
}
