package io.raftkms.signer.daemon.chain;

import static io.raftkms.signer.daemon.chain.WatchedChain.CHAIN;
import static io.raftkms.signer.daemon.chain.WatchedChain.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalProposal;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.BlockStrip;
import io.raftkms.signer.marks.rpc.Commit;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.signing.leader.Requests;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The blocks that a leader reads, from block 100 on. */
@Timeout(120)
class BlockHistoryTest {
    @AutoClose
    private final WatchedChain chain = new WatchedChain();

    private FakeNode node;

    @BeforeEach
    void begin() throws IOException {
        node = chain.node();
        chain.watch(List.of(node.uri()), List.of());
    }

    @Test
    void marksEachBlockFromTheCommitThatIsReadAnyway() {
        assertThat(chain.blocks()).isEmpty();
        chain.sign(100, node);
        propose(101, Requests.BLOCK);
        chain.sign(101, node);
        voteNil(chain, node, 102);
        // Signed too late, and not signed at all.
        chain.sign(103);
        node.read.clear();
        lookAt(105);

        assertThat(strip().marks()).isEqualTo("?".repeat(95) + ".PnXX");
        assertThat(strip().height()).isEqualTo(104);
        assertThat(node.read).containsExactlyInAnyOrder(100L, 101L, 102L, 103L, 104L);
    }

    @Test
    void aProposalCountsOnlyIfItsOwnBlockWasCommittedWithTheVote() {
        propose(100, new BlockId(Requests.BLOCK.partsHash(), 1, Requests.BLOCK.hash()));
        chain.sign(100, node);
        propose(101, Requests.BLOCK);
        chain.sign(101);
        // It repeats the block of round 0, which another validator made.
        reserve(chain, new CanonicalProposal(102, 1, 0, Requests.BLOCK, Requests.TIME, CHAIN));
        CanonicalVote vote =
                new CanonicalVote(Step.PRECOMMIT.messageType(), 102, 1, Requests.BLOCK, Requests.TIME, CHAIN);
        reserve(chain, vote);
        chain.show(vote, node);
        lookAt(103);

        assertThat(strip().marks()).endsWith("?.X.");
    }

    @Test
    void aValidatorOutsideTheSetMissesNothing() {
        chain.sign(100, node);
        node.jailedFrom(102);
        lookAt(104);

        assertThat(strip().marks()).endsWith("?.X--");
    }

    @Test
    void anUnfinishedCommitWithoutTheVoteIsNoMissedBlock() {
        node.isAt(107);
        chain.checkAfterASecond();

        assertThat(strip().marks()).isEqualTo("?".repeat(100));
    }

    @Test
    void aFormerLeaderKeepsItsBlocksAndClaimsNoneOfTheTimeBetween() {
        chain.sign(100, node);
        lookAt(101);
        chain.member.follow(FakeMember.B, 2);
        chain.sign(101, node);
        chain.sign(102, node);
        lookAt(103);
        assertThat(strip().height()).isEqualTo(100);
        assertThat(strip().ageMs()).isEqualTo(1000);

        chain.member.lead(3);
        lookAt(103);
        chain.sign(103, node);
        lookAt(104);

        assertThat(strip().marks()).endsWith("?.??.");
    }

    @Test
    void theLastBlocksOfTheOldKeyCountAfterARotation() {
        ConsensusPublicKey next = new RecordedKey(2).publicKey();
        chain.sign(100, node);
        chain.sign(101, node);
        node.validatorsFrom(102, Map.of(ConsensusAddress.of(next).hex(), 1L, FakeNode.OTHER, 9L));
        chain.member.commit(new Command.Rotate(chain.keyId, next, false));
        assertThat(chain.state().sealed()).isTrue();
        lookAt(101);
        lookAt(102);

        assertThat(strip().marks()).endsWith("?..");
    }

    @Test
    void aFollowerForgetsTheBlocksWhenTheMarkIsLowered() {
        chain.sign(100, node);
        lookAt(101);
        chain.member.follow(FakeMember.B, 2);
        chain.member.commit(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty())));
        chain.member.commit(new Command.Lower(chain.keyId, HeightRoundStep.ZERO, true, "the chain starts again"));
        chain.checkAfterASecond();

        assertThat(chain.state().lowering()).isPresent();
        assertThat(chain.blocks()).isEmpty();
    }

    @Test
    void keepsAHundredBlocksAndBeginsAnewFarBelowThem() {
        BlockHistory history = new BlockHistory(CHAIN, () -> 0);
        List<WatchedKey> keys = List.of(new WatchedKey(chain.keyId, WatchedChain.CLOCK));
        for (long height = 1; height <= 250; height++) {
            history.add(withoutVotes(height), keys);
        }
        assertThat(history.strip()).contains(new BlockStrip(CHAIN, 250, "X".repeat(100), 0));

        history.add(withoutVotes(3), keys);

        assertThat(history.strip()).contains(new BlockStrip(CHAIN, 3, "??X", 0));
    }

    @Test
    void membersExchangeNothingAboutBlocksWhileNobodyLooks() throws IOException {
        try (WatchedChain other = new WatchedChain()) {
            FakeNode otherNode = other.node();
            other.watch(List.of(otherNode.uri()), List.of());
            voteNil(other, otherNode, FIRST);
            WatchedChain.reach(FIRST + 1, otherNode);
            other.checkAfterASecond();
            chain.sign(FIRST, node);
            lookAt(FIRST + 1);

            assertThat(chain.blocks()).isNotEqualTo(other.blocks());
            // The observation is what the commit watch adds to a member's facts.
            assertThat(AdminJson.text(chain.seen())).isEqualTo(AdminJson.text(other.seen()));
            assertThat(chain.member.statusCalls).isEmpty();
            assertThat(chain.member.submitted).isEmpty();
        }
    }

    private BlockStrip strip() {
        return chain.blocks().get(0);
    }

    private void lookAt(long newest) {
        WatchedChain.reach(newest, node);
        chain.checkAfterASecond();
    }

    private void propose(long height, BlockId block) {
        reserve(chain, new CanonicalProposal(height, 0, -1, block, Requests.TIME, CHAIN));
    }

    private static void voteNil(WatchedChain on, FakeNode showing, long height) {
        CanonicalVote vote =
                new CanonicalVote(Step.PRECOMMIT.messageType(), height, 0, BlockId.NIL, Requests.TIME, CHAIN);
        reserve(on, vote);
        on.show(vote, showing);
    }

    private static void reserve(WatchedChain on, CanonicalMessage message) {
        on.member.commit(
                new Command.Reserve(on.keyId, new Reservation(message.at().orElseThrow(), message.signBytes())));
    }

    private static Commit withoutVotes(long height) {
        return new Commit(height, 0, Requests.BLOCK, Requests.TIME, Map.of(), true, 1, "", "");
    }
}
