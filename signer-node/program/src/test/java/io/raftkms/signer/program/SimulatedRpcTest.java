package io.raftkms.signer.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.marks.rpc.Commit;
import io.raftkms.signer.marks.rpc.NodeRpc;
import io.raftkms.signer.simulator.Observation;
import io.raftkms.signer.simulator.ObservedEvent;
import io.raftkms.signer.simulator.SimulatedRpc;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** The training run profiles the commit check only if a member can read the simulated node's answers. */
class SimulatedRpcTest {
    private static final String CHAIN = "training-0";
    private static final ByteString HASH = ByteString.copyFromUtf8("h".repeat(32));
    private static final ByteString SIGNATURE = ByteString.copyFromUtf8("s".repeat(64));

    /** From the first test vector of RFC 8032. */
    private static final ConsensusPublicKey KEY =
            ConsensusPublicKey.ofHex("d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a");

    @Test
    void aMemberReadsEachObservedPrecommitFromItsCommit() throws IOException, InterruptedException {
        try (SimulatedRpc simulated = new SimulatedRpc(CHAIN)) {
            NodeRpc node = new NodeRpc(
                    URI.create("http://127.0.0.1:" + simulated.port()), ExtraAuthorities.NONE, NodeRpc.CALL);
            CanonicalVote first = sign(simulated, 1, Step.PRECOMMIT);
            sign(simulated, 2, Step.PRECOMMIT);
            sign(simulated, 3, Step.PREVOTE);

            Commit commit = node.commit(CHAIN, 1);

            assertThat(node.status(CHAIN).height()).isEqualTo(2);
            assertThat(commit.isFinal()).isTrue();
            assertThat(commit.signers()).hasSize(100);
            assertThat(commit.precommitOf(ConsensusAddress.of(KEY).hex())).hasValueSatisfying(precommit -> {
                assertThat(precommit.vote(CHAIN)).isEqualTo(first);
                assertThat(precommit.signature()).isEqualTo(SIGNATURE);
            });
            assertThatThrownBy(() -> node.commit(CHAIN, 3)).isInstanceOf(IOException.class);
        }
    }

    private static CanonicalVote sign(SimulatedRpc rpc, long height, Step step) {
        CanonicalVote vote = new CanonicalVote(
                step.messageType(),
                height,
                0,
                new BlockId(HASH, 1, HASH),
                Instant.ofEpochSecond(1_800_000_000 + height),
                CHAIN);
        rpc.observe(new Observation(
                ObservedEvent.SIGNATURE,
                "node",
                "link",
                Observation.Kind.VOTE,
                CHAIN,
                vote.at().orElseThrow(),
                vote.signBytes(),
                SIGNATURE,
                KEY,
                0,
                0));
        return vote;
    }
}
