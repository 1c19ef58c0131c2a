package io.raftkms.signer.daemon.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.admin.report.LinkFactsBuilder;
import io.raftkms.signer.admin.report.MemberFacts;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ResolvedFailuresTest {
    private static final KeyId KEY = new KeyId("chain-1", new RecordedKey(1).publicKey());

    private final FakeMember member = new FakeMember();
    private long now = Duration.ofHours(1).toNanos();

    @Test
    void refusalsEndWithTheNextChangeOfTheKey() {
        member.commit(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        member.commit(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty())));
        ResolvedFailures ended = new ResolvedFailures(member, () -> now);
        pass(Duration.ofSeconds(1));

        assertThat(left(ended, failed(true, 500)).failures()).isEqualTo(3);

        member.commit(new Command.Resume(new KeySelection.Every()));
        pass(Duration.ofSeconds(1));
        assertThat(left(ended, failed(true, 1500)).failures()).as("paused").isZero();

        pass(Duration.ofSeconds(5));
        assertThat(left(ended, failed(true, 100)).failures()).as("refused anew").isEqualTo(3);
    }

    @Test
    void refusalRightAfterAChangeStays() {
        ResolvedFailures ended = new ResolvedFailures(member, () -> now);
        pass(Duration.ofSeconds(1));
        left(ended, failed(true, 500));

        member.commit(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        pass(Duration.ofSeconds(2));

        assertThat(left(ended, failed(true, 300)).failures()).isEqualTo(3);
    }

    @Test
    void silenceEndsWithTheNextLeader() {
        member.loseLeader(1);
        ResolvedFailures ended = new ResolvedFailures(member, () -> now);
        assertThat(left(ended, failed(false, 500)).failures()).isEqualTo(3);

        pass(Duration.ofSeconds(1));
        member.follow(FakeMember.B, 2);

        assertThat(left(ended, failed(false, 1500)).failures()).isZero();
        pass(Duration.ofSeconds(1));
        assertThat(left(ended, failed(false, 100)).failures()).isEqualTo(3);
    }

    private void pass(Duration time) {
        now += time.toNanos();
    }

    private MemberFacts.Answers left(ResolvedFailures ended, LinkFacts link) {
        return ended.withoutResolved(List.of(link), member.ledger()).get(0).answers();
    }

    private static LinkFacts failed(boolean refused, long agoMs) {
        return new LinkFactsBuilder("chain-1", "tcp://127.0.0.1:26658", "admitted")
                .sinceSeconds(9)
                .requests(3)
                .lastAsked("7/0/prevote")
                .answers(new MemberFacts.Answers(null, 0, 3, agoMs, refused, "why"))
                .build();
    }
}
