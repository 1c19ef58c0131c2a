package io.raftkms.signer.daemon.chain;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoteLoadTest {
    private long nanos;
    private boolean saturated = true;
    private final VoteLoad load = new VoteLoad(() -> nanos, () -> saturated);

    @Test
    void overloadNeedsManyChainsThatWaitOnASaturatedHost() {
        commit(10, 900);
        assertThat(load.isOverloaded()).as("with one chain").isFalse();

        IntStream.range(0, 40).forEach(chain -> load.committed("chain-" + chain, 0));
        assertThat(load.isOverloaded()).isTrue();

        saturated = false;
        assertThat(load.isOverloaded()).as("with a slow disk").isFalse();

        saturated = true;
        nanos = TimeUnit.SECONDS.toNanos(2);
        assertThat(load.isOverloaded()).as("when no vote has waited").isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "cpu  180 0 15 1005 0 0 0 0 0 0, true",
        "cpu  150 0 0 1000 0 0 0 50, true",
        "cpu  150 50 0 1000 0 0 0 0, false",
        "cpu  150 0 0 1000 50 0 0 0, false",
        "cpu  100 0 0 1000 0 0 0 0, false",
        "cpu  1 2, false",
        "'', false"
    })
    void hostIsJudgedByTheTimeSinceTheLastSample(String line, boolean expected, @TempDir Path directory)
            throws IOException {
        Path counters = Files.writeString(directory.resolve("stat"), "cpu  100 0 0 1000 0 0 0 0");
        HostLoad host = new HostLoad(counters, () -> nanos += TimeUnit.SECONDS.toNanos(1));
        assertThat(host.isSaturated()).isFalse();

        Files.writeString(counters, line);
        assertThat(host.isSaturated()).isEqualTo(expected);

        Files.delete(counters);
        assertThat(host.isSaturated()).isFalse();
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
