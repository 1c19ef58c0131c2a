package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.privval.Fields;
import io.raftkms.signer.daemon.member.ScrapedCluster.Vote;
import io.raftkms.signer.marks.rpc.RpcMethod;
import io.raftkms.signer.marks.rpc.RpcQuestion;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Follows the count of x/slashing from the node's RPC to the metrics that the alert and the dashboard read. */
@NullMarked
class JailMetricsTest {
    private static final String SLASHING = "raftkms_slashing_";
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @AutoClose
    private final ScrapedCluster cluster = new ScrapedCluster();

    JailMetricsTest() throws IOException {
        cluster.enrol();
    }

    @Test
    void metricsShowTheChainsCount() {
        hasMissedThirtyOneOfFifty();

        cluster.run(MINUTE);

        // The 20th further miss jails the validator, and a block takes 5 s.
        assertThat(cluster.samples(SLASHING))
                .containsExactlyInAnyOrder(
                        "raftkms_slashing_missed_blocks{chain=\"chain-1\"} 31",
                        "raftkms_slashing_estimated{chain=\"chain-1\"} 0",
                        "raftkms_slashing_allowed_blocks{chain=\"chain-1\"} 50",
                        "raftkms_slashing_jail_seconds{chain=\"chain-1\"} 100",
                        "raftkms_slashing_standing{chain=\"chain-1\",standing=\"active\"} 1");
    }

    @Test
    void countThatCannotBeRenewedHasNoSeries() {
        hasMissedThirtyOneOfFifty();
        cluster.run(MINUTE);
        assertThat(cluster.samples(SLASHING)).isNotEmpty();

        cluster.node.fail("/abci_query");
        cluster.votes = height -> Vote.LATE;
        cluster.run(MINUTE.multipliedBy(3));

        assertThat(cluster.samples(SLASHING)).isEmpty();
    }

    @Test
    void chainWithoutSlashingHasNoSeries() {
        cluster.run(MINUTE);

        assertThat(cluster.node.queried).isNotEmpty();
        assertThat(cluster.samples(SLASHING)).isEmpty();
    }

    /** The window has 100 blocks, of which the validator must sign half. */
    private void hasMissedThirtyOneOfFifty() {
        ByteString half = ByteString.copyFromUtf8("500000000000000000");
        cluster.node.stores(
                new RpcQuestion(RpcMethod.SLASHING_PARAMS, 0, 0),
                Fields.of(1, Fields.of(1, 100).concat(Fields.of(2, half))));
        cluster.node.stores(new RpcQuestion(RpcMethod.SIGNING_INFO, 0, 0, cluster.address), Fields.of(6, 31));
    }
}
