package io.raftkms.signer.daemon.chain;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.RelayPort;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.marks.evidence.RpcProbe;
import io.raftkms.signer.marks.evidence.RpcSources;
import io.raftkms.signer.marks.plan.ChainProbe;
import io.raftkms.signer.marks.plan.LinkedNodes;
import io.raftkms.signer.marks.plan.OpenVotes;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.marks.rpc.LoopbackRpc;
import io.raftkms.signer.marks.rpc.NodeStatus;
import io.raftkms.signer.marks.rpc.RelayedRpc;
import io.raftkms.signer.marks.rpc.RpcReply;
import io.raftkms.signer.signing.leader.Requests;
import java.io.IOException;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A probe of nodes that disagree: two behind the relays val-1 and val-2, and an independent one. All are at block 100. */
@Timeout(60)
class DisagreeingNodesTest {
    private static final String CHAIN = "chain-1";
    private static final HeightRoundStep PREVOTE = new HeightRoundStep(101, 0, Step.PREVOTE);
    private static final HeightRoundStep MARK = HeightRoundStep.endOf(50);
    private static final HeightRoundStep FLOOR = HeightRoundStep.endOf(100);
    private static final LinkedNodes LINKED = LinkedNodes.of(List.of("val-1", "val-2"));

    private final RecordedKey key = new RecordedKey(1);
    private final String address = ConsensusAddress.of(key.publicKey()).hex();
    private RelayedRpc relays = (node, chainId, question, limit) -> LoopbackRpc.read(chainId, node.port(), question);

    @AutoClose
    private FakeNode first;

    @AutoClose
    private FakeNode second;

    @AutoClose
    private FakeNode independent;

    @BeforeEach
    void serve() throws IOException {
        first = new FakeNode(CHAIN, address);
        second = new FakeNode(CHAIN, address);
        independent = new FakeNode(CHAIN, address);
        List.of(first, second, independent).forEach(node -> node.haltsAfter(100));
        List.of(first, second).forEach(FakeNode::usesTheKey);
    }

    @Test
    void voteThatOnlyTheSecondNodeHasCounts() {
        second.hasVote(address, 101, 0, Step.PREVOTE);

        OpenVotes votes = relaysOnly().openVotes();

        assertThat(votes.highestFor(MARK))
                .contains(new OpenVotes.Vote(PREVOTE, secondPort().toString(), true));
        assertThat(votes.trouble()).isEmpty();
        assertThat(votes.doubts(FLOOR, LINKED)).isEmpty();
    }

    @Test
    void highestVoteOfAllKindsOfNodesCounts() {
        independent.hasVote(address, 101, 0, Step.PREVOTE);
        first.hasVote(address, 101, 1, Step.PRECOMMIT);
        second.hasVote(address, 101, 1, Step.PREVOTE);

        for (ChainProbe probe : List.of(withRpc(), probe(List.of(), RpcAddresses.of(independent.uri())))) {
            assertThat(probe.openVotes().highestFor(MARK)).hasValueSatisfying(vote -> {
                assertThat(vote.at()).isEqualTo(new HeightRoundStep(101, 1, Step.PRECOMMIT));
                assertThat(vote.node()).contains("val-1");
                assertThat(vote.trusted()).isFalse();
            });
        }
    }

    @Test
    void untrustedNodeSuppliesNeitherTheHeightNorAVoteAboveTheOpenHeight() {
        second.haltsAfter(9000);
        second.hasVote(address, 9001, 0, Step.PREVOTE);
        ChainProbe probe = withRpc();

        assertThat(probe.status().found().map(NodeStatus::height)).contains(100L);
        assertThat(probe.openVotes().highestFor(MARK)).isEmpty();
        assertThat(probe.openVotes().doubts(FLOOR, LINKED))
                .singleElement()
                .asString()
                .contains("val-2");
    }

    @Test
    void silenceOfTheRelaysDoesNotHideADeadIndependentNode() {
        independent.fail();
        ChainProbe probe = withRpc();

        assertThat(probe.status().trouble()).isPresent();
        assertThat(probe.openVotes().trouble()).isPresent();
        assertThat(probe.signatureAbove(MARK).trouble()).isPresent();
    }

    @Test
    void nodeThatIsBehindDoesNotShowThatThereIsNoVote() {
        first.haltsAfter(92);
        second.fail("/consensus_state");

        OpenVotes votes = relaysOnly().openVotes();

        assertThat(votes.trouble()).hasValueSatisfying(why -> assertThat(why).contains("val-2"));
    }

    @Test
    void nodeThatIsCatchingUpMayHoldAVote() {
        second.catchingUp(true);

        OpenVotes votes = relaysOnly().openVotes();

        assertThat(votes.trouble()).isEmpty();
        assertThat(votes.doubts(FLOOR, LINKED)).hasSize(2).allMatch(why -> why.contains("val-2"));
    }

    @Test
    void highestVerifiedSignatureCountsFromAnyNodeButItsHeightDoesNot() {
        signsUpTo(independent, 98);
        signsUpTo(second, 104);
        second.haltsAfter(106);

        assertThat(withRpc().signatureAbove(MARK).found())
                .contains(new ChainProbe.Signature(
                        new HeightRoundStep(104, 0, Step.PRECOMMIT),
                        false,
                        104,
                        secondPort().toString()));

        independent.fail();
        assertThat(withRpc().signatureAbove(MARK).found()).isPresent();
    }

    @Test
    void nodeWhoseRpcIsTurnedOffMayHoldAVote() {
        RpcSources sources = new RpcSources(CHAIN, List.of(), ExtraAuthorities.NONE, List.of(secondPort()), false);

        OpenVotes votes = probe(sources, RpcAddresses.NONE).openVotes();

        assertThat(votes.trouble()).isEmpty();
        assertThat(votes.doubts(FLOOR, LINKED)).singleElement().asString().contains("val-1");
    }

    /** Each node fails only when both have been asked, so a probe that asked them in turn would never end. */
    @Test
    void deadNodesAreAskedAtTheSameTimeAndOnlyForTheirStatus() {
        Set<String> asked = ConcurrentHashMap.newKeySet();
        CompletableFuture<RpcReply> timeout = new CompletableFuture<>();
        relays = (node, chainId, question, limit) -> {
            asked.add(node.relay() + " " + question.method());
            if (asked.size() == 2) {
                timeout.completeExceptionally(new IOException("no answer"));
            }
            return timeout;
        };
        ChainProbe probe = withRpc();

        assertThat(probe.signatureAbove(MARK).trouble()).isEmpty();
        assertThat(probe.openVotes().doubts(FLOOR, LINKED))
                .filteredOn(why -> why.contains("no answer"))
                .hasSize(2);
        assertThat(asked).containsExactlyInAnyOrder("val-1 STATUS", "val-2 STATUS");
    }

    @Test
    void onlyAnAnswerOfEachOwnNodeLeavesNoDoubt() {
        URI firstAgain = URI.create("http://127.0.0.1:" + first.uri().getPort());
        List<RelayPort> relay = List.of(secondPort());

        assertThat(doubts(List.of(), first.uri())).hasSize(1);
        assertThat(doubts(List.of(), first.uri(), firstAgain)).hasSize(1);
        assertThat(doubts(List.of(), first.uri(), independent.uri())).hasSize(1);
        assertThat(doubts(relay, second.uri())).hasSize(1);
        assertThat(doubts(List.of(new RelayPort("val-2", independent.uri().getPort())), first.uri()))
                .hasSize(1);
        assertThat(doubts(List.of(
                        secondPort(), new RelayPort("val-1", second.uri().getPort()))))
                .hasSize(1);

        assertThat(doubts(List.of(), first.uri(), second.uri())).isEmpty();
        assertThat(doubts(relay, first.uri())).isEmpty();

        independent.fail();
        assertThat(doubts(List.of(), first.uri(), independent.uri())).anyMatch(why -> why.contains("val-2"));
    }

    @Test
    void nodesWithoutABlockAreAskedLikeAllOthers() {
        List.of(first, second).forEach(node -> node.beginsAt(101));
        assertThat(relaysOnly().openVotes().doubts(FLOOR, LINKED)).isEmpty();

        second.hasVote(address, 101, 0, Step.PREVOTE);
        assertThat(relaysOnly().openVotes().highestFor(FLOOR).map(OpenVotes.Vote::at))
                .contains(PREVOTE);

        first.catchingUp(true);
        second.fail("/consensus_state");
        assertThat(relaysOnly().openVotes().doubts(FLOOR, LINKED)).hasSize(3);
        assertThat(relaysOnly().halt().trouble()).isPresent();
    }

    private List<String> doubts(List<RelayPort> ports, URI... rpc) {
        return probe(new RpcSources(CHAIN, List.of(rpc), ExtraAuthorities.NONE, ports, false), RpcAddresses.NONE)
                .openVotes()
                .doubts(FLOOR, LINKED);
    }

    private void signsUpTo(FakeNode node, long last) {
        node.signedIn(
                height -> height <= last,
                height -> new CanonicalVote(
                        Step.PRECOMMIT.messageType(), height, 0, Requests.BLOCK, Requests.TIME, CHAIN),
                bytes -> key.sign(bytes, Duration.ZERO).join());
    }

    private ChainProbe relaysOnly() {
        return probe(List.of(), RpcAddresses.NONE);
    }

    private ChainProbe withRpc() {
        return probe(List.of(independent.uri()), RpcAddresses.NONE);
    }

    private ChainProbe probe(List<URI> rpc, RpcAddresses given) {
        List<RelayPort> ports = List.of(new RelayPort("val-1", first.uri().getPort()), secondPort());
        return probe(new RpcSources(CHAIN, rpc, ExtraAuthorities.NONE, ports, false), given);
    }

    private ChainProbe probe(RpcSources sources, RpcAddresses given) {
        return RpcProbe.onMember(
                new KeyId(CHAIN, key.publicKey()), sources, given, relays, Clock.systemUTC(), id -> false);
    }

    private RelayPort secondPort() {
        return new RelayPort("val-2", second.uri().getPort());
    }
}
