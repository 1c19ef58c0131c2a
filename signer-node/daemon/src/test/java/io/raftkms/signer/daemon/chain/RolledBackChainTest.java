package io.raftkms.signer.daemon.chain;

import static io.raftkms.signer.daemon.chain.WatchedChain.CHAIN;
import static io.raftkms.signer.daemon.chain.WatchedChain.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.BlockMark;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.signing.leader.Requests;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cluster has signed up to height 119, and the chain then goes on from block 105 with later times. */
@Timeout(120)
class RolledBackChainTest {
    private static final long TOP = FIRST + 20;
    private static final long RESTORED = FIRST + 5;

    @AutoClose
    private final WatchedChain chain = new WatchedChain();

    private FakeNode node;
    private volatile long oldVotesUpTo;
    private Instant now = WatchedChain.CLOCK.instant();

    @BeforeEach
    void signUpToTheTop() throws IOException {
        node = chain.node();
        node.signedIn(
                height -> height >= FIRST && height <= oldVotesUpTo,
                height -> WatchedChain.precommit(height, 0),
                bytes -> chain.key.sign(bytes, Duration.ZERO).join());
        InstantSource time = () -> now;
        chain.clock = time.withZone(ZoneOffset.UTC);
        chain.watch(List.of(node.uri()), List.of());
        for (long height = FIRST; height < TOP; height++) {
            chain.sign(height);
            oldVotesUpTo = height;
            lookAt(height + 1);
        }
        chain.takeBlocks();
        now = FakeNode.GENESIS.plusSeconds(TOP + 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void afterALoweringTheWatchReadsTheNewBlocksAndFindsASecondSigner(boolean lowersFirst) {
        if (lowersFirst) {
            lower(RESTORED + 1);
            lookAt(TOP);
            rollBack();
        } else {
            rollBack();
            lower(RESTORED + 1);
        }
        for (long height = RESTORED + 2; height <= RESTORED + 6; height++) {
            CanonicalVote vote = newVote(height);
            chain.member.commit(
                    new Command.Reserve(chain.keyId, new Reservation(vote.at().orElseThrow(), vote.signBytes())));
            chain.show(vote, node);
            lookAt(height + 1);
        }
        lookAt(RESTORED + 8);

        assertThat(chain.state().pause()).isEmpty();
        assertThat(chain.blocks().get(0).marks()).endsWith("....X");
        assertThat(chain.blocks().get(0).height()).isEqualTo(RESTORED + 7);

        chain.show(newVote(RESTORED + 8), node);
        lookAt(RESTORED + 9);

        assertThat(chain.state().pausedForSecondSigner()).isTrue();
    }

    @Test
    void aNodeThatStillHasTheOldVotesRaisesNoAlarmAfterALowering() {
        lower(RESTORED);

        LongStream.rangeClosed(RESTORED, TOP).forEach(this::lookAt);

        assertThat(chain.takeBlocks()).hasSize((int) (TOP - RESTORED));
        assertThat(chain.state().pause()).isEmpty();
        assertThat(chain.state().mark()).isEqualTo(HeightRoundStep.endOf(RESTORED));
    }

    @Test
    void theBlocksAreMissedWhileTheOperatorWaitsForTheMark() {
        rollBack();

        LongStream.rangeClosed(RESTORED + 2, TOP).forEach(this::lookAt);

        assertThat(chain.takeBlocks())
                .hasSize((int) (TOP - RESTORED - 1))
                .allMatch(block -> block.mark() == BlockMark.MISSED);
        assertThat(chain.blocks().get(0).marks()).doesNotContain(".");
        assertThat(chain.commits("missing")).isEqualTo(TOP - RESTORED - 1);
        assertThat(chain.commits("late")).isZero();
        assertThat(chain.state().pause()).isEmpty();
    }

    @Test
    void aChainThatHaltsBelowTheMarkIsNotOnlyBlamedOnTheNode() {
        rollBack();

        LongStream.range(0, 70).forEach(second -> lookAt(RESTORED + 1));

        assertThat(chain.seen().trouble()).contains("after " + (RESTORED + 1), "behind", "rolled back");
    }

    @Test
    void aNodeThatFallsBehindIsNoRollback() {
        LongStream.rangeClosed(RESTORED, TOP).forEach(this::lookAt);

        assertThat(chain.takeBlocks()).isEmpty();
        assertThat(chain.commits("in_time")).isEqualTo(TOP - FIRST);
    }

    @Test
    void undoingAMistypedRaiseCountsNoBlockTwice() {
        chain.member.commit(
                new Command.Raise(chain.keyId, new Enrolment.Floor(HeightRoundStep.endOf(9999), Optional.empty())));
        lookAt(TOP + 2);
        assertThat(chain.takeBlocks()).extracting(ReadBlock::height).containsExactly(TOP, TOP + 1);
        lower(TOP + 1);
        lookAt(TOP + 2);
        lookAt(TOP + 3);

        assertThat(chain.takeBlocks()).extracting(ReadBlock::height).containsExactly(TOP + 2);
        assertThat(chain.commits("in_time")).isEqualTo(TOP - FIRST);
    }

    private void rollBack() {
        oldVotesUpTo = RESTORED;
        node.times(height -> height > RESTORED ? newTime(height) : FakeNode.GENESIS.plusSeconds(height));
        lookAt(RESTORED);
        lookAt(RESTORED + 1);
    }

    private void lower(long height) {
        chain.member.commit(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty())));
        chain.member.commit(new Command.Lower(chain.keyId, HeightRoundStep.endOf(height), true, "a test"));
        chain.member.commit(new Command.Resume(new KeySelection.Every()));
        assertThat(chain.state().lowering()).isPresent();
    }

    private static CanonicalVote newVote(long height) {
        return new CanonicalVote(Step.PRECOMMIT.messageType(), height, 0, Requests.BLOCK, newTime(height + 1), CHAIN);
    }

    private static Instant newTime(long height) {
        return FakeNode.GENESIS.plusSeconds(height + 600);
    }

    private void lookAt(long newest) {
        WatchedChain.reach(newest, node);
        chain.checkAfterASecond();
    }
}
