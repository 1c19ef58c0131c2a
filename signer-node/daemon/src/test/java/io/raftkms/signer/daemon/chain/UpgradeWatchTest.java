package io.raftkms.signer.daemon.chain;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.privval.Fields;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.ChainUpgrade;
import io.raftkms.signer.admin.api.NodeFacts;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.marks.rpc.RpcMethod;
import io.raftkms.signer.marks.rpc.RpcQuestion;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class UpgradeWatchTest {
    private static final String CHAIN = "chain-1";

    private final AtomicLong nanos = new AtomicLong();
    private final FakeNode node = new FakeNode(CHAIN, "AB".repeat(20));
    private final UpgradeWatch watch;

    UpgradeWatchTest() throws IOException {
        ChainSettings settings = new ChainSettings(
                CHAIN,
                new KeyFormat.Hex(),
                false,
                Optional.of(TestParts.commits(List.of(node.uri()), false)),
                false,
                false);
        watch = new UpgradeWatch(TestParts.readers(() -> List.of(settings)), nanos::get, Runnable::run);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void countsDownToThePlanWithoutReadingItAgain() {
        plans(500);

        assertThat(at(100, Duration.ZERO, false)).isEqualTo(new ChainUpgrade("v2", 500, 400 * 6000L));
        assertThat(at(110, Duration.ofMinutes(1), false)).isEqualTo(new ChainUpgrade("v2", 500, 390 * 6000L));
        assertThat(node.queried).hasSize(1);
    }

    @Test
    void canceledPlanEndsButOneThatWasCarriedOutStays() {
        plans(500);
        at(100, Duration.ZERO, false);
        plansNothing();
        assertThat(at(200, UpgradeWatch.INTERVAL, false)).isNull();

        plans(500);
        at(300, UpgradeWatch.INTERVAL, false);
        plansNothing();
        assertThat(at(600, UpgradeWatch.INTERVAL, false)).isEqualTo(new ChainUpgrade("v2", 500, 0L));
    }

    @Test
    void planStaysWhileItCannotBeRead() {
        plans(500);
        at(100, Duration.ZERO, false);
        node.fail();

        assertThat(at(100, UpgradeWatch.INTERVAL, false).height()).isEqualTo(500);
    }

    @Test
    void haltCausesOneReadAtOnce() {
        assertThat(at(100, Duration.ZERO, false)).isNull();
        plans(120);

        assertThat(at(120, Duration.ofSeconds(1), true).height()).isEqualTo(120);
        at(120, Duration.ofSeconds(1), true);
        assertThat(node.queried).hasSize(2);
    }

    private void plans(long height) {
        node.stores(
                new RpcQuestion(RpcMethod.UPGRADE_PLAN, 0, 0),
                Fields.of(1, Fields.of(1, ByteString.copyFromUtf8("v2")).concat(Fields.of(3, height))));
    }

    private void plansNothing() {
        node.stores(new RpcQuestion(RpcMethod.UPGRADE_PLAN, 0, 0), ByteString.EMPTY);
    }

    private ChainUpgrade at(long height, Duration later, boolean halted) {
        nanos.addAndGet(later.toNanos());
        node.isAt(height);
        NodeFacts nodes = new NodeFacts(null, null, false, false, false, false, 6000, true);
        ChainObservation chain =
                new ChainObservation(CHAIN, height, 100L, halted, null, false, null, List.of(), null, nodes);
        watch.check(List.of(chain), false);
        return watch.complete(chain).upgrade();
    }
}
