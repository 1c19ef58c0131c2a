package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

class VoteGracePeriodTest {
    private static final RaftPeerId A = RaftPeerId.valueOf("a#1");
    private static final RaftPeerId B = RaftPeerId.valueOf("b#1");
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 5);
    private final VoteGracePeriod patience = new VoteGracePeriod(PATIENCE, now::get);

    @Test
    void allowsEverybodyBeforeTheFirstVote() {
        assertThat(patience.allows(A)).isTrue();
        assertThat(patience.allows(B)).isTrue();
    }

    @Test
    void onlyTheCandidateWithTheVoteMayGetPreVotes() {
        patience.voted(A, 1);

        now.addAndGet(PATIENCE.toNanos());
        assertThat(patience.allows(A)).as("A may try again").isTrue();
        assertThat(patience.allows(B)).isFalse();

        now.incrementAndGet();
        assertThat(patience.allows(B)).as("A did not make it").isTrue();
    }

    @Test
    void theFirstCandidateOfTheNewestTermCounts() {
        patience.voted(A, 2);

        patience.voted(B, 2);
        patience.voted(B, 1);
        assertThat(patience.allows(B)).isFalse();

        patience.voted(B, 3);
        assertThat(patience.allows(B)).isTrue();
        assertThat(patience.allows(A)).isFalse();
    }

    @Test
    void allowsEverybodyAfterTheFirstCommit() {
        patience.voted(A, 1);

        patience.end();

        assertThat(patience.allows(B)).isTrue();
        patience.voted(A, 2);
        assertThat(patience.allows(B)).isTrue();
    }

    @Test
    void memberThatStopsGivesItsSuccessorTime() {
        patience.end();
        patience.resume();
        patience.voted(A, 2);
        assertThat(patience.allows(B)).isFalse();

        now.addAndGet(PATIENCE.toNanos() + 1);
        assertThat(patience.allows(B)).isTrue();
    }
}
