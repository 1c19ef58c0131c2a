package io.raftkms.signer.daemon.chain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VoteLoadTest {
    private long nanos;
    private final VoteLoad load = new VoteLoad(() -> nanos);

    @Test
    void manyChainsHoldTheWatchesBackOnlyInTheFirstSeconds() {
        commit(10, 900);
        assertThat(load.isColdAndBusy()).as("with one chain").isFalse();
        IntStream.range(0, 40).forEach(chain -> load.committed("chain-" + chain, 0));
        assertThat(load.isColdAndBusy()).isTrue();
        nanos = TimeUnit.SECONDS.toNanos(2);
        assertThat(load.isColdAndBusy()).as("after a calm second").isFalse();
        nanos = TimeUnit.SECONDS.toNanos(8);
        commit(10, 900);
        assertThat(load.isColdAndBusy()).as("under lasting overload").isFalse();
    }

    @Test
    void oneSlowVoteIsNoOverloadButManyAre() {
        commit(10, 5);
        commit(1, 900);
        assertThat(load.votesWait()).isFalse();
        commit(10, 900);
        assertThat(load.votesWait()).isTrue();
        assertThat(load.votesWait()).as("without further votes").isFalse();
    }

    @Test
    void majorityThatIsAlwaysFarAwayIsNoOverload() {
        commit(300, 300);
        load.votesWait();
        commit(10, 320);
        assertThat(load.votesWait()).isFalse();
    }

    private void commit(int votes, long millis) {
        for (int i = 0; i < votes; i++) {
            load.committed("chain-1", TimeUnit.MILLISECONDS.toNanos(millis));
        }
    }
}
