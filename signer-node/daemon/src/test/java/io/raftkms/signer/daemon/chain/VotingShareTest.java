package io.raftkms.signer.daemon.chain;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.marks.rpc.FakeNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class VotingShareTest {
    private static final String CHAIN = "chain-1";

    private final AtomicLong nanos = new AtomicLong();
    private final KeyId key = new KeyId(CHAIN, new RecordedKey(1).publicKey());

    @Test
    void aThirdOfTheVotingPowerIsRecognisedAndForgottenAgain() throws Exception {
        try (FakeNode node =
                new FakeNode(CHAIN, ConsensusAddress.of(key.publicKey()).hex())) {
            VotingShare share = watching(node);
            assertThat(share.allowsGuesses(CHAIN)).as("not known yet").isFalse();
            node.hasOnePartOf(3);
            share.check();

            assertThat(share.allowsGuesses(CHAIN)).isFalse();
            assertThat(share.warnings()).singleElement().asString().contains(CHAIN, "33 %");

            node.hasOnePartOf(4);
            share.check();
            assertThat(share.allowsGuesses(CHAIN)).isFalse();
            nanos.addAndGet(Duration.ofMinutes(10).toNanos());
            share.check();
            assertThat(share.allowsGuesses(CHAIN)).isTrue();
            assertThat(share.warnings()).isEmpty();
        }
    }

    @Test
    void whileTheNodeDoesNotAnswerNothingIsGuessed() throws Exception {
        try (FakeNode node = new FakeNode(CHAIN, "00")) {
            node.fail();
            VotingShare share = watching(node);

            share.check();

            assertThat(share.allowsGuesses(CHAIN)).isFalse();
        }
    }

    @Test
    void aNodeThatDoesNotAnswerIsAskedLessAndLessOften() throws Exception {
        try (FakeNode node =
                new FakeNode(CHAIN, ConsensusAddress.of(key.publicKey()).hex())) {
            VotingShare share = watching(node);
            node.fail();
            share.check();
            nanos.addAndGet(Duration.ofSeconds(2).toNanos());
            share.check();
            node.recover();

            nanos.addAndGet(Duration.ofSeconds(3).toNanos());
            share.check();
            assertThat(share.allowsGuesses(CHAIN)).as("within the second pause").isFalse();

            nanos.addAndGet(Duration.ofSeconds(1).toNanos());
            share.check();
            assertThat(share.allowsGuesses(CHAIN)).isTrue();
            assertThat(share.warnings()).isEmpty();
        }
    }

    @Test
    void aCorrectedRpcIsAskedAtOnce() throws Exception {
        String address = ConsensusAddress.of(key.publicKey()).hex();
        try (FakeNode silent = new FakeNode(CHAIN, address);
                FakeNode good = new FakeNode(CHAIN, address)) {
            silent.fail();
            AtomicReference<FakeNode> configured = new AtomicReference<>(silent);
            VotingShare share = new VotingShare(
                    TestParts.readers(() -> chainOf(configured.get())), () -> List.of(key), nanos::get, Runnable::run);
            share.check();

            configured.set(good);
            share.check();

            assertThat(share.allowsGuesses(CHAIN)).isTrue();
        }
    }

    @Test
    void votingPowerOnAnotherChainAllowsNoGuesses() throws Exception {
        try (FakeNode node =
                new FakeNode("chain-2", ConsensusAddress.of(key.publicKey()).hex())) {
            VotingShare share = watching(node);

            share.check();

            assertThat(share.allowsGuesses(CHAIN)).isFalse();
            assertThat(share.warnings())
                    .singleElement()
                    .asString()
                    .endsWith("on chain \"chain-2\", not chain-1. " + RpcRepair.CHECK_NODE);
        }
    }

    @Test
    void aChainWithoutRpcIsLeftToTheOperator() {
        List<ChainSettings> chains =
                List.of(new ChainSettings(CHAIN, new KeyFormat.Hex(), false, Optional.empty(), false, true));

        assertThat(new VotingShare(TestParts.readers(() -> chains), () -> List.of(key), nanos::get, Runnable::run)
                        .allowsGuesses(CHAIN))
                .isTrue();
    }

    @Test
    void aRelaysAbsentRpcStopsGuessesOnlyIfAnOperatorAskedForIt() {
        for (int port : List.of(RelayNode.USUAL_RPC, 36_657)) {
            VotingShare share =
                    new VotingShare(new AbsentRpc().readers(key, port), () -> List.of(key), nanos::get, Runnable::run);

            share.check();

            assertThat(share.allowsGuesses(CHAIN)).isEqualTo(port == RelayNode.USUAL_RPC);
            assertThat(share.warnings()).hasSize(port == RelayNode.USUAL_RPC ? 0 : 1);
        }
    }

    private VotingShare watching(FakeNode node) {
        return new VotingShare(TestParts.readers(() -> chainOf(node)), () -> List.of(key), nanos::get, Runnable::run);
    }

    private static List<ChainSettings> chainOf(FakeNode node) {
        return List.of(new ChainSettings(
                CHAIN, new KeyFormat.Hex(), false, Optional.of(TestParts.commits(node.uri(), false)), false, true));
    }
}
