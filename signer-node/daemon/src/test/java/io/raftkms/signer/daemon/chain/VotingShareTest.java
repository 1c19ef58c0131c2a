package io.raftkms.signer.daemon.chain;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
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

    private final FakeMember member = new FakeMember();
    private CommitWatch watch;

    @Test
    void aThirdOfTheVotingPowerIsRecognisedAndForgottenAgain() throws Exception {
        try (FakeNode node =
                new FakeNode(CHAIN, ConsensusAddress.of(key.publicKey()).hex())) {
            VotingShare share = watching(node);
            assertThat(share.allowsGuesses(CHAIN)).as("not known yet").isFalse();
            node.hasOnePartOf(3);
            check(share);

            assertThat(share.allowsGuesses(CHAIN)).isFalse();
            assertThat(share.warnings()).singleElement().asString().contains(CHAIN, "33 %");

            node.hasOnePartOf(4);
            node.fail();
            check(share);
            nanos.addAndGet(Duration.ofSeconds(2).toNanos());
            check(share);
            assertThat(share.allowsGuesses(CHAIN)).isFalse();
            nanos.addAndGet(Duration.ofMinutes(10).toNanos());
            node.recover();
            check(share);
            assertThat(share.allowsGuesses(CHAIN)).isTrue();
            assertThat(share.warnings()).isEmpty();
        }
    }

    @Test
    void whileTheNodeDoesNotAnswerNothingIsGuessed() throws Exception {
        try (FakeNode node = new FakeNode(CHAIN, "00")) {
            node.fail();
            VotingShare share = watching(node);

            check(share);

            assertThat(share.allowsGuesses(CHAIN)).isFalse();
        }
    }

    @Test
    void aNodeThatDoesNotAnswerIsAskedLessAndLessOften() throws Exception {
        try (FakeNode node =
                new FakeNode(CHAIN, ConsensusAddress.of(key.publicKey()).hex())) {
            VotingShare share = watching(node);
            node.fail();
            check(share);
            nanos.addAndGet(Duration.ofSeconds(2).toNanos());
            check(share);
            node.recover();

            nanos.addAndGet(Duration.ofSeconds(3).toNanos());
            check(share);
            assertThat(share.allowsGuesses(CHAIN)).as("within the second pause").isFalse();

            nanos.addAndGet(Duration.ofSeconds(1).toNanos());
            check(share);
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
            VotingShare share = watching(TestParts.readers(() -> chainOf(configured.get())));
            check(share);

            configured.set(good);
            check(share);

            assertThat(share.allowsGuesses(CHAIN)).isTrue();
        }
    }

    @Test
    void votingPowerOnAnotherChainAllowsNoGuesses() throws Exception {
        try (FakeNode node =
                new FakeNode("chain-2", ConsensusAddress.of(key.publicKey()).hex())) {
            VotingShare share = watching(node);

            check(share);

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

        assertThat(watching(TestParts.readers(() -> chains)).allowsGuesses(CHAIN))
                .isTrue();
    }

    @Test
    void aRelaysAbsentRpcStopsGuessesOnlyIfAnOperatorAskedForIt() {
        for (int port : List.of(RelayNode.USUAL_RPC, 36_657)) {
            VotingShare share = watching(new AbsentRpc().readers(key, port));

            for (int second = 0; second < VotingShare.TRIES; second++) {
                check(share);
                assertThat(share.allowsGuesses(CHAIN)).isFalse();
            }
            check(share);

            assertThat(share.allowsGuesses(CHAIN)).isEqualTo(port == RelayNode.USUAL_RPC);
            assertThat(share.warnings()).hasSize(port == RelayNode.USUAL_RPC ? 0 : 1);
        }
    }

    private void check(VotingShare share) {
        watch.check();
        share.follow(watch);
    }

    private VotingShare watching(ChainReaders readers) {
        member.commit(new Command.Enrol(key, new Enrolment.NewChain(FakeNode.FIRST)));
        member.lead(1);
        watch = InlineWatch.of(member, readers, new SignerMetrics(), nanos::get, WatchedChain.CLOCK);
        return new VotingShare(readers);
    }

    private VotingShare watching(FakeNode node) {
        return watching(TestParts.readers(() -> chainOf(node)));
    }

    private static List<ChainSettings> chainOf(FakeNode node) {
        return List.of(new ChainSettings(
                CHAIN, new KeyFormat.Hex(), false, Optional.of(TestParts.commits(node.uri(), false)), false, true));
    }
}
