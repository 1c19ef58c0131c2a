package io.raftkms.signer.daemon.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.RaftRole;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.LinkSettings.RelayCopy;
import io.raftkms.signer.signing.link.RequestOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RecentAnswersTest {
    private static final LinkId LINK = new LinkId("chain", "tcp://127.0.0.1:1");
    private static final PrivvalRequest PROPOSAL =
            new PrivvalRequest.SignProposal("chain", new Proposal(1, 0, -1, BlockId.NIL, Instant.EPOCH));

    private final AtomicLong now = new AtomicLong(100);
    private final RecentAnswers recent = new RecentAnswers(now::get);

    @Test
    void keepsSignaturesAndSilenceAndNothingElse() {
        answered(PROPOSAL, RequestOutcome.SIGNED);
        answered(PROPOSAL, RequestOutcome.REFUSED);
        answered(PROPOSAL, RequestOutcome.SILENT);
        answered(PROPOSAL, RequestOutcome.DROPPED);
        answered(new PrivvalRequest.Ping(), RequestOutcome.PONG);
        answered(new PrivvalRequest.PubKey("chain"), RequestOutcome.PUBLIC_KEY);

        assertThat(recent.latest()).extracting(RecentAnswers.Answer::signed).containsExactly(true, false, false);
        assertThat(recent.latest()).extracting(RecentAnswers.Answer::number).containsExactly(1L, 2L, 3L);
        assertThat(recent.latest()).extracting(RecentAnswers.Answer::endNanos).containsOnly(100L);
    }

    @Test
    void ignoresAnAnswerThatARelayDidNotNeedButCountsALostVote() {
        LinkId relay = new LinkId("chain", "relay:val-1", Optional.of(new RelayCopy("10.0.0.5", "val-1", "node")));

        recent.answered(relay, PROPOSAL, RequestOutcome.DROPPED, Optional.empty(), Duration.ofMillis(300));
        recent.answered(relay, PROPOSAL, RequestOutcome.SILENT, Optional.empty(), Duration.ofMillis(1500));
        assertThat(recent.latest()).isEmpty();
        assertThat(recent.history().chains()).isEmpty();

        recent.answered(relay, PROPOSAL, RequestOutcome.DROPPED, Optional.empty(), Duration.ofMillis(3900));
        recent.answered(relay, PROPOSAL, RequestOutcome.SILENT, Optional.empty(), Duration.ofMillis(3950));
        assertThat(recent.latest()).extracting(RecentAnswers.Answer::signed).containsExactly(false, false);
    }

    @Test
    void forgetsTheOldestFirst() {
        for (int i = 0; i < RecentAnswers.KEPT + 3; i++) {
            answered(PROPOSAL, RequestOutcome.SIGNED);
        }

        assertThat(recent.latest()).hasSize(RecentAnswers.KEPT);
        assertThat(recent.latest().get(0).number()).isEqualTo(4);
    }

    @Test
    void keepsTheChangeOfTheLeaderAndTheAnswersAroundIt() {
        for (int i = 1; i <= 2000; i++) {
            now.set(i);
            answered(PROPOSAL, RequestOutcome.SIGNED);
            recent.observe(new Leadership(
                    RaftRole.FOLLOWER, i < 700 ? Optional.empty() : Optional.of(FakeMember.B), 5, false));
        }

        assertThat(recent.terms()).isEqualTo(Map.of(5L, 700L));
        assertThat(recent.latest())
                .extracting(RecentAnswers.Answer::number)
                .hasSize(RecentAnswers.KEPT + 2 * RecentAnswers.AROUND_CHANGE + 1)
                .contains(699L, 701L, 2000L);
    }

    private void answered(PrivvalRequest request, RequestOutcome outcome) {
        recent.answered(LINK, request, outcome, Optional.empty(), Duration.ofMillis(3));
    }
}
