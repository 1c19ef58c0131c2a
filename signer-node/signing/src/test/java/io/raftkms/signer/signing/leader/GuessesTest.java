package io.raftkms.signer.signing.leader;

import static io.raftkms.signer.signing.leader.Requests.precommit;
import static io.raftkms.signer.signing.leader.Requests.prevote;
import static io.raftkms.signer.signing.leader.Requests.request;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.FakeMember.Submitted;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

/** The leader reserves a precommit together with the prevote before it. */
class GuessesTest {
    private static final Vote NIL =
            new Vote(Step.PRECOMMIT.messageType(), 5, 0, BlockId.NIL, Requests.TIME, ByteString.EMPTY);

    private final SigningMember member = new SigningMember();

    @BeforeEach
    void enrolledKeyHasSigned() {
        member.guessing.add(Requests.CHAIN);
        member.cluster.lead(1);
        member.cluster.commit(new Command.Reserve(
                member.keyId,
                member.signing(request(precommit(4, ByteString.EMPTY))).reservation()));
        member.cluster.commit(new Command.FinalizeUpgrade(3));
    }

    @Test
    void aGuessedPrecommitNeedsNoFurtherCommit() {
        signPrevote();

        CompletableFuture<SignatureResult> reply = member.answer(request(precommit(5, ByteString.EMPTY)));

        assertThat(reply.join()).isInstanceOf(SignatureResult.Signed.class);
        assertThat(member.guessed).containsExactly(GuessResult.RIGHT);
        member.scheduler.tick();
        assertThat(member.cluster.lastSubmitted().command())
                .as("the signed vote becomes the mark")
                .isInstanceOf(Command.Reserve.class);
        member.cluster.commit(member.cluster.lastSubmitted());
        assertThat(key().guesses()).isEmpty();
        assertThat(key().mark())
                .isEqualTo(member.signing(request(NIL)).reservation().at());
    }

    /** Promise S2 holds for the computation too, not only for the release. */
    @Test
    void theKeySignsAGuessWhenItIsCommittedAndNotAgain() {
        ByteString precommit = SignBytes.vote(Requests.CHAIN, precommit(5, ByteString.EMPTY));
        member.answer(request(prevote(5)));
        member.cluster.commit(member.cluster.submitted.get(0));
        assertThat(member.key.asked).doesNotContain(precommit);

        member.cluster.commit(member.cluster.lastSubmitted());
        assertThat(member.key.asked).contains(precommit);

        SignatureResult reply =
                member.answer(request(precommit(5, ByteString.EMPTY))).join();
        assertThat(member.verifier().verifies(precommit, ((SignatureResult.Signed) reply).signature()))
                .isTrue();
        assertThat(member.key.asked).containsOnlyOnce(precommit);
    }

    @Test
    void theKeyDoesNotSignAGuessThatWasReturnedBeforeItsCommit() {
        member.answer(request(prevote(5)));
        member.answer(request(NIL));

        List.copyOf(member.cluster.submitted).forEach(member.cluster::commit);

        assertThat(member.key.asked)
                .hasSize(2)
                .doesNotContain(SignBytes.vote(Requests.CHAIN, precommit(5, ByteString.EMPTY)));
    }

    @Test
    void theKeyDoesNotSignAGuessThatTheLedgerRefused() {
        member.guesses.expectPrevote(member.keyId, 5, 0, Requests.BLOCK);
        member.cluster.commit(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty())));

        member.cluster.commit(member.cluster.lastSubmitted());

        assertThat(member.key.asked).isEmpty();
    }

    /** Its reservation has the time of the prevote. */
    @Test
    void aPrecommitGetsTheGuessedTime() {
        signPrevote();
        Vote later = new Vote(
                Step.PRECOMMIT.messageType(), 5, 0, Requests.BLOCK, Requests.TIME.plusMillis(70), ByteString.EMPTY);

        SignatureResult reply = member.answer(request(later)).join();

        SignatureResult.Signed signed = (SignatureResult.Signed) reply;
        assertThat(signed.timestamp()).isEqualTo(Requests.TIME);
        assertThat(member.verifier()
                        .verifies(SignBytes.vote(Requests.CHAIN, precommit(5, ByteString.EMPTY)), signed.signature()))
                .isTrue();
    }

    @Test
    void aRequestWaitsForAGuessThatIsUnderWay() {
        CompletableFuture<SignatureResult> prevote = member.answer(request(prevote(5)));
        List<Submitted> both = List.copyOf(member.cluster.submitted);
        CompletableFuture<SignatureResult> precommit = member.answer(request(precommit(5, ByteString.EMPTY)));
        assertThat(precommit).isNotDone();

        both.forEach(member.cluster::commit);

        assertThat(prevote.join()).isInstanceOf(SignatureResult.Signed.class);
        assertThat(precommit.join()).isInstanceOf(SignatureResult.Signed.class);
        assertThat(member.guessed).containsExactly(GuessResult.LATE);
    }

    @Test
    void anotherVoteIsReservedRightBehindTheReturnOfTheGuess() {
        signPrevote();

        CompletableFuture<SignatureResult> nil = member.answer(request(NIL));

        List<Submitted> all = member.cluster.submitted;
        Submitted returned = all.get(all.size() - 2);
        assertThat(returned.command()).isInstanceOf(Command.Return.class);
        member.cluster.commit(returned);
        member.cluster.commit(member.cluster.lastSubmitted());
        assertThat(nil.join()).isInstanceOf(SignatureResult.Signed.class);
        assertThat(member.guessed).containsExactly(GuessResult.WRONG);
    }

    /** The ledger here may not know yet that the guess was returned. */
    @Test
    void nothingIsSignedFromAReturnedGuess() {
        signPrevote();
        member.answer(request(NIL));
        int before = member.key.asked.size();

        CompletableFuture<SignatureResult> block = member.answer(request(precommit(5, ByteString.EMPTY)));

        assertThat(block).isNotDone();
        assertThat(member.key.asked).hasSize(before);
        assertThat(member.cluster.lastSubmitted().command()).isInstanceOf(Command.Reserve.class);
    }

    /** The first return may have been lost with the leadership. */
    @Test
    void aReturnIsRepeatedWhileTheGuessIsStillOpen() {
        signPrevote();
        member.answer(request(NIL));
        member.cluster.submitted.get(member.cluster.submitted.size() - 2).lose("stepped down");
        member.cluster.lastSubmitted().lose("stepped down");

        CompletableFuture<SignatureResult> nil = member.answer(request(NIL));

        member.cluster.commit(member.cluster.submitted.get(member.cluster.submitted.size() - 2));
        member.cluster.commit(member.cluster.lastSubmitted());
        assertThat(nil.join()).isInstanceOf(SignatureResult.Signed.class);
    }

    /** Another node of the same key is slower. */
    @Test
    void aGuessAboveTheRequestIsReturned() {
        member.guesses.expectPrevote(member.keyId, 5, 0, Requests.BLOCK);
        member.cluster.commit(member.cluster.lastSubmitted());
        assertThat(key().guesses()).hasSize(1);
        Vote slower = new Vote(Step.PRECOMMIT.messageType(), 4, 1, BlockId.NIL, Requests.TIME, ByteString.EMPTY);

        CompletableFuture<SignatureResult> nil = member.answer(request(slower));

        List<Submitted> all = member.cluster.submitted;
        all.subList(all.size() - 2, all.size()).forEach(member.cluster::commit);
        assertThat(nil.join()).isInstanceOf(SignatureResult.Signed.class);
        assertThat(key().guesses()).isEmpty();
    }

    /** Its record proves what was not signed, and a new guess would overwrite it. */
    @Test
    void nothingIsGuessedWhileAGuessOfAnEarlierRunIsOpen() {
        Guess old = new Guess(
                member.signing(request(precommit(5, ByteString.EMPTY)))
                        .reservation()
                        .at(),
                FakeMember.SELF.toString(),
                6,
                1);
        member.cluster.commit(
                new Command.Guess(member.keyId, old, SignBytes.vote(Requests.CHAIN, precommit(5, ByteString.EMPTY))));

        member.guesses.expectPrevote(member.keyId, 5, 0, Requests.BLOCK);

        assertThat(key().guesses()).hasSize(1);
        assertThat(member.cluster.submitted).isEmpty();
    }

    @Test
    void aSignedGuessIsNotReturnedAndAnotherVoteIsAConflict() {
        signPrevote();
        member.answer(request(precommit(5, ByteString.EMPTY)));
        int before = member.cluster.submitted.size();

        CompletableFuture<SignatureResult> nil = member.answer(request(NIL));
        member.cluster.submitted.stream().skip(before).toList().forEach(member.cluster::commit);

        assertThat(((SignatureResult.Refused) nil.join()).reason().sentence()).startsWith("conflicting data");
        assertThat(member.cluster.submitted).noneMatch(one -> one.command() instanceof Command.Return);
    }

    @Test
    void aPausedKeySignsNoGuess() {
        signPrevote();
        member.cluster.commit(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty())));

        CompletableFuture<SignatureResult> reply = member.answer(request(precommit(5, ByteString.EMPTY)));

        assertThat(reply).as("the log decides").isNotDone();
        member.cluster.commit(member.cluster.lastSubmitted());
        assertThat(reply.join()).isInstanceOf(SignatureResult.Refused.class);
        assertThat(member.guesses.unused())
                .as("it was asked for, but is unused")
                .hasSize(1);
    }

    @Test
    void aMemberThatNoLongerLeadsSignsNoGuess() {
        signPrevote();
        member.cluster.leadUnready(1);

        CompletableFuture<SignatureResult> reply = member.answer(request(precommit(5, ByteString.EMPTY)));

        assertThat(reply).as("the log decides").isNotDone();
        member.cluster.lastSubmitted().lose("not ready");
        assertThat(reply.join()).isInstanceOf(SignatureResult.Unanswered.class);
        assertThat(member.guesses.unused()).hasSize(1);
    }

    @Test
    void aGuessIsGivenUpAfterItsLifetimeAndListedUntilTheLedgerHasReturnedIt() {
        signPrevote();
        member.pass(Guesses.LIFETIME.minusMillis(1));
        assertThat(member.guesses.unused()).isEmpty();
        member.pass(Duration.ofMillis(1));

        Command.Return unused = new Command.Return(member.keyId, key().guesses().get(0));
        assertThat(member.guesses.unused()).containsExactly(unused);
        assertThat(member.guesses.unused()).containsExactly(unused);
        member.cluster.commit(unused);

        assertThat(member.guesses.unused()).isEmpty();
        member.cluster.commitAtOnce();
        assertThat(member.answer(request(NIL)).join()).isInstanceOf(SignatureResult.Signed.class);
    }

    /** The return is on its way to the log while the node asks for the guessed vote after all. */
    @Test
    void aLateReturnDoesNotFreeAVoteThatWasSignedThroughTheLog() {
        signPrevote();
        member.pass(Guesses.LIFETIME);
        List<Command.Return> late = member.guesses.unused();

        CompletableFuture<SignatureResult> block = member.answer(request(precommit(5, ByteString.EMPTY)));
        assertThat(block).as("not signed from the guess").isNotDone();
        member.cluster.commit(member.cluster.lastSubmitted());
        late.forEach(member.cluster::commit);

        assertThat(block.join()).isInstanceOf(SignatureResult.Signed.class);
        member.cluster.commitAtOnce();
        assertThat(member.answer(request(NIL)).join()).isInstanceOf(SignatureResult.Refused.class);
    }

    /** The process stood still, so no check has given the guess up. */
    @Test
    void anOldGuessIsSignedOnlyThroughTheLog() {
        signPrevote();
        member.pass(Guesses.LIFETIME);

        assertThat(member.answer(request(precommit(5, ByteString.EMPTY)))).isNotDone();
    }

    @Test
    void aGuessThatWasReturnedIsNotReturnedAgain() {
        signPrevote();
        member.pass(Guesses.LIFETIME);
        member.guesses.unused().forEach(member.cluster::commit);
        member.cluster.commitAtOnce();

        assertThat(member.answer(request(NIL)).join()).isInstanceOf(SignatureResult.Signed.class);

        assertThat(member.cluster.submitted).noneMatch(one -> one.command() instanceof Command.Return);
    }

    /** The entry that would make the signed vote the mark is never committed. */
    @Test
    void aSignedGuessIsNeverGivenUp() {
        signPrevote();
        assertThat(member.answer(request(precommit(5, ByteString.EMPTY))).join())
                .isInstanceOf(SignatureResult.Signed.class);

        member.pass(Guesses.LIFETIME);
        member.cluster.commit(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty())));
        member.cluster.follow(FakeMember.B, 2);
        member.guesses.stop();

        assertThat(key().guesses()).hasSize(1);
        assertThat(member.guesses.unused()).isEmpty();
    }

    @Test
    void aGuessThatARequestWaitsForIsNotGivenUp() {
        member.answer(request(prevote(5)));
        member.answer(request(precommit(5, ByteString.EMPTY)));

        member.pass(Guesses.LIFETIME);

        assertThat(member.guesses.unused()).isEmpty();
    }

    @RepeatedTest(200)
    void aGuessIsSignedOrGivenUpButNeverBoth() {
        signPrevote();
        member.guesses.stop();
        CyclicBarrier start = new CyclicBarrier(2);

        CompletableFuture<List<Command.Return>> unused = CompletableFuture.supplyAsync(() -> {
            meet(start);
            return member.guesses.unused();
        });
        meet(start);
        CompletableFuture<SignatureResult> reply = member.answer(request(precommit(5, ByteString.EMPTY)));

        assertThat(unused.join()).hasSize(reply.isDone() ? 0 : 1);
    }

    private static void meet(CyclicBarrier barrier) {
        try {
            barrier.await();
        } catch (InterruptedException | BrokenBarrierException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void aMemberThatStopsGivesUpEvenAGuessThatIsUnderWayAndMakesNoMore() {
        member.answer(request(prevote(5)));
        assertThat(member.guesses.unused()).isEmpty();

        member.guesses.stop();

        assertThat(member.guesses.unused()).hasSize(1);
        assertThat(guessesAfterPrevote(6)).isZero();
    }

    @Test
    void aHandoverReturnsOpenGuessesAndNoneIsMadeForAWhile() {
        signPrevote();

        CompletableFuture<Void> ready = member.guesses.beforeHandover();

        assertThat(ready).isNotDone();
        member.cluster.commit(member.cluster.lastSubmitted());
        assertThat(ready).isDone();
        assertThat(key().guesses()).isEmpty();
        assertThat(guessesAfterPrevote(6)).isZero();
        member.pass(Duration.ofSeconds(3));
        assertThat(guessesAfterPrevote(7)).isEqualTo(1);
    }

    @Test
    void nothingIsGuessedWithoutTheSettingForNilOrForAMarkInDoubt() {
        Vote nil = new Vote(Step.PREVOTE.messageType(), 5, 0, BlockId.NIL, Requests.TIME, ByteString.EMPTY);
        member.answer(request(nil));
        member.guessing.clear();
        member.answer(request(prevote(6)));
        member.guessing.add(Requests.CHAIN);
        member.cluster.commit(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty(), true)));
        member.cluster.commit(new Command.Resume(new KeySelection.Every()));
        assertThat(key().doubt()).isPresent();
        member.answer(request(prevote(7)));

        assertThat(member.cluster.submitted).noneMatch(one -> one.command() instanceof Command.Guess);
    }

    @Test
    void aProposalLeadsToAPrevoteThatIsReadyAndToAPrecommit() {
        member.guesses.expectPrevote(member.keyId, 5, 0, Requests.BLOCK);
        member.cluster.commit(member.cluster.lastSubmitted());

        assertThat(member.answer(request(prevote(5))).join()).isInstanceOf(SignatureResult.Signed.class);
        assertThat(member.cluster.lastSubmitted().command()).isInstanceOf(Command.Guess.class);
        member.cluster.commit(member.cluster.lastSubmitted());
        assertThat(member.answer(request(precommit(5, ByteString.EMPTY))).join())
                .isInstanceOf(SignatureResult.Signed.class);
    }

    @Test
    void aPrecommitIsGuessedWhileTheGuessOfItsPrevoteIsUnderWay() {
        member.guesses.expectPrevote(member.keyId, 5, 0, Requests.BLOCK);

        CompletableFuture<SignatureResult> prevote = member.answer(request(prevote(5)));

        List<Submitted> both = List.copyOf(member.cluster.submitted);
        assertThat(both).hasSize(2).allMatch(one -> one.command() instanceof Command.Guess);
        both.forEach(member.cluster::commit);
        assertThat(prevote.join()).isInstanceOf(SignatureResult.Signed.class);
        member.cluster.commit(member.cluster.lastSubmitted());
        assertThat(key().mark().step()).isEqualTo(Step.PREVOTE);
        assertThat(member.answer(request(precommit(5, ByteString.EMPTY))))
                .isCompletedWithValueMatching(SignatureResult.Signed.class::isInstance);
        assertThat(member.guessed).containsExactly(GuessResult.LATE, GuessResult.RIGHT);
    }

    @Test
    void aVoteForNilFollowsALatePrevote() {
        member.guesses.expectPrevote(member.keyId, 5, 0, Requests.BLOCK);
        member.answer(request(prevote(5)));
        List.copyOf(member.cluster.submitted).forEach(member.cluster::commit);

        CompletableFuture<SignatureResult> nil = member.answer(request(NIL));
        member.cluster.submitted.stream().skip(2).toList().forEach(member.cluster::commit);

        assertThat(nil).isCompletedWithValueMatching(SignatureResult.Signed.class::isInstance);
        assertThat(key().guesses()).isEmpty();
    }

    @Test
    void aProposalFarAheadIsNotBelieved() {
        member.guesses.expectPrevote(member.keyId, 6, 0, Requests.BLOCK);
        member.guesses.expectPrevote(member.keyId, 3, 0, Requests.BLOCK);
        member.guesses.expectPrevote(member.keyId, 5, 1, Requests.BLOCK);
        member.guesses.expectPrevote(member.keyId, 4, 2, Requests.BLOCK);

        assertThat(member.cluster.submitted).isEmpty();
    }

    private void signPrevote() {
        CompletableFuture<SignatureResult> reply = member.answer(request(prevote(5)));
        member.cluster.submitted.forEach(member.cluster::commit);
        assertThat(reply.join()).isInstanceOf(SignatureResult.Signed.class);
        assertThat(key().guesses()).hasSize(1);
    }

    private long guessesAfterPrevote(long height) {
        int before = member.cluster.submitted.size();
        member.answer(request(prevote(height)));
        return member.cluster.submitted.stream()
                .skip(before)
                .filter(one -> one.command() instanceof Command.Guess)
                .count();
    }

    private KeyState key() {
        return member.cluster.ledger().key(member.keyId).orElseThrow();
    }
}
