package io.raftkms.signer.marks.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.marks.plan.ChainGuards;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.signing.leader.Requests;
import java.io.IOException;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two nodes at block 100; the second contains a signature from the key in every block up to 90. */
@Timeout(60)
class RpcProbeTest {
    private final RecordedKey key = new RecordedKey(1);
    private final String address = ConsensusAddress.of(key.publicKey()).hex();
    private final List<String> notes = new ArrayList<>();

    @AutoClose
    private FakeNode silent;

    @AutoClose
    private FakeNode node;

    @BeforeEach
    void serve() throws IOException {
        silent = new FakeNode("chain-1", address);
        node = new FakeNode("chain-1", address);
        node.makes(0);
        node.signedIn(
                height -> height <= 90,
                RpcProbeTest::precommit,
                bytes -> key.sign(bytes, Duration.ZERO).join());
    }

    @Test
    void prunedNodeDoesNotStandInForAnArchiveNodeWhoseSearchFails() throws IOException {
        KeyId searched = new KeyId("chain-1", key.publicKey());
        String address = ConsensusAddress.of(key.publicKey()).hex();
        HeightRoundStep mark = HeightRoundStep.endOf(50);
        try (FakeNode archive = new FakeNode("chain-1", address);
                FakeNode pruned = new FakeNode("chain-1", address)) {
            archive.haltsAfter(100);
            pruned.haltsAfter(100);
            pruned.keepsFrom(90);
            RpcAddresses both = RpcAddresses.parse(
                    List.of(archive.uri().toString(), pruned.uri().toString()), null);
            assertThat(RpcProbe.of(searched, both, Clock.systemUTC()).hasSearchedFrom(51, mark))
                    .isTrue();

            archive.fail("/commit");
            assertThat(RpcProbe.of(searched, both, Clock.systemUTC()).hasSearchedFrom(51, mark))
                    .isFalse();
        }
    }

    @Test
    void signatureThatOneOfSeveralNodesHasRefuses() {
        silent.fail();

        assertThatThrownBy(() -> refuse(50, silent, node))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining(
                        "RK-2516 the commit of block 90 on chain chain-1 contains a signature from " + address)
                .hasMessageContaining("above height 50");
        assertThat(notes).isEmpty();
    }

    @Test
    void markAboveEverySignaturePasses() {
        refuse(90, silent, node);
        refuse(1);

        assertThat(notes).isEmpty();
    }

    @Test
    void nodesThatCannotBeReadAreNamedAndRefuseNothing() {
        silent.fail();
        node.network("chain-2");

        refuse(50, silent, node);

        assertThat(notes)
                .singleElement()
                .asString()
                .startsWith("could not check for signatures from " + address)
                .contains("Internal error", "on chain \"chain-2\"");
    }

    @Test
    void chainWithoutNewBlocksMayBeHaltedIfItsVotesCannotBeRead() {
        node.haltsAfter(100);
        node.times(100, FakeNode.GENESIS, Duration.ofMillis(1));
        node.fail("/consensus_state");

        assertThat(guards(node).haltBelow(HeightRoundStep.endOf(110)).map(ChainGuards.HaltWarning::halted))
                .contains(true);
    }

    @Test
    void unreadableVoteOfTheKeyIsNotAMissingVote() {
        node.signedIn(99L);

        refuse(90, node);

        assertThat(notes).singleElement().asString().contains("block 99");
    }

    @Test
    void chainWithoutABlockIsHaltedAtItsFirstHeight() {
        node.beginsAt(1001);

        assertThat(guards(node).haltBelow(HeightRoundStep.endOf(1000))).isEmpty();
        assertThat(guards(node).haltBelow(HeightRoundStep.endOf(1001))).isPresent();
    }

    private void refuse(long mark, FakeNode... nodes) {
        guards(nodes)
                .requireNoSignatureAbove(HeightRoundStep.endOf(mark), found -> Advice.NONE)
                .ifPresent(notes::add);
    }

    private ChainGuards guards(FakeNode... nodes) {
        KeyId id = new KeyId("chain-1", key.publicKey());
        RpcAddresses given = RpcAddresses.of(Stream.of(nodes).map(FakeNode::uri).toArray(URI[]::new));
        return new ChainGuards(id, RpcProbe.of(id, given, Clock.systemUTC()), Instant.EPOCH);
    }

    private static CanonicalVote precommit(long height) {
        return new CanonicalVote(Step.PRECOMMIT.messageType(), height, 0, Requests.BLOCK, Requests.TIME, "chain-1");
    }
}
