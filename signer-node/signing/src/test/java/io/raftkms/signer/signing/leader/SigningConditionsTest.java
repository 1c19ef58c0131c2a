package io.raftkms.signer.signing.leader;

import static io.raftkms.signer.signing.leader.Requests.CHAIN;
import static io.raftkms.signer.signing.leader.Requests.precommit;
import static io.raftkms.signer.signing.leader.Requests.prevote;
import static io.raftkms.signer.signing.leader.Requests.request;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.signing.PhaseTimes;
import io.raftkms.signer.signing.leader.SignatureResult.Refused;
import io.raftkms.signer.signing.leader.SignatureResult.Signed;
import io.raftkms.signer.signing.leader.SignatureResult.Unanswered;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The conditions for a signature that are not in the ledger, and which requests reach the guesses. */
class SigningConditionsTest {
    private static final Vote PRECOMMIT = precommit(5, ByteString.EMPTY);
    private static final Vote NIL =
            new Vote(Step.PRECOMMIT.messageType(), 5, 0, BlockId.NIL, Requests.TIME, ByteString.EMPTY);
    private static final SignatureResult NO_KEY = new Unanswered(ReasonCode.KEY_UNUSABLE.because(CHAIN));

    private final SigningMember member = new SigningMember();

    @BeforeEach
    void enrolledKeyHasSigned() {
        member.cluster.lead(1);
        member.cluster.commit(new Command.Reserve(member.keyId, reservation(precommit(4, ByteString.EMPTY))));
        member.cluster.commit(new Command.FinalizeUpgrade(3));
    }

    @Test
    void outdatedLedgerReservesAndRepeatsNothingUntilItHasCaughtUp() {
        member.outdated.add(member.keyId);

        assertThat(member.answer(request(prevote(5)))).isCompletedWithValue(NO_KEY);
        assertThat(member.answer(request(precommit(4, ByteString.EMPTY)))).isCompletedWithValue(NO_KEY);
        assertThat(member.cluster.submitted).isEmpty();
        assertThat(member.key.asked).isEmpty();

        member.outdated.clear();
        assertThat(answerWithCommits(prevote(5))).isInstanceOf(Signed.class);
    }

    @Test
    void ledgerThatTurnsOutToBeOutdatedDuringTheCommitReleasesNothing() {
        member.guessing.add(CHAIN);
        CompletableFuture<SignatureResult> reply = member.answer(request(prevote(5)));

        member.outdated.add(member.keyId);
        commitAll();

        assertThat(reply).isCompletedWithValue(NO_KEY);
        assertThat(member.answer(request(PRECOMMIT))).as("the guessed vote").isCompletedWithValue(NO_KEY);
        assertThat(member.key.asked).as("nor is the guess signed ahead").isEmpty();
    }

    @Test
    void outdatedLedgerSignsNoRawBytes() {
        member.rawBytes.add(CHAIN);
        member.outdated.add(member.keyId);
        PrivvalRequest raw = Requests.compactBlock();

        assertThat(member.leaderSigning.sign(
                        FakeMember.SELF, LeaderRequest.of(member.key.publicKey(), "node", 1, raw), SigningMember.HOLD))
                .isCompletedWithValue(NO_KEY);
    }

    @Test
    void recordInAnOutdatedDirectoryReturnsNoGuess() {
        Guess earlier = new Guess(reservation(PRECOMMIT).at(), FakeMember.SELF.toString(), 6, 1);
        Guesses withProof = new Guesses(
                member.cluster,
                member.conditions,
                7,
                (chain, result) -> {},
                new NothingSigned(),
                member.release,
                Clock.systemUTC(),
                member.nanos::get);
        assertThat(member.guesses.mayReturnOfEarlierRun(member.keyId, earlier))
                .as("no record")
                .isFalse();
        assertThat(withProof.mayReturnOfEarlierRun(member.keyId, earlier)).isTrue();

        member.outdated.add(member.keyId);

        assertThat(withProof.mayReturnOfEarlierRun(member.keyId, earlier)).isFalse();
    }

    @Test
    void guessNeedsBothTheOptionAndLessThanAThirdOfTheVotingPower() {
        member.guesses.expectPrevote(member.keyId, 5, 0, Requests.BLOCK);
        assertThat(commands()).as("without the option").isEmpty();

        member.guessing.add(CHAIN);
        member.indispensable.add(CHAIN);
        member.guesses.expectPrevote(member.keyId, 5, 0, Requests.BLOCK);
        assertThat(answerWithCommits(prevote(5))).isInstanceOf(Signed.class);
        assertThat(commands()).as("with a third").hasExactlyElementsOfTypes(Command.Reserve.class);

        member.indispensable.clear();
        assertThat(answerWithCommits(prevote(6))).isInstanceOf(Signed.class);
        assertThat(commands()).last().isInstanceOf(Command.Guess.class);
    }

    /** Any call of the missing guesses would throw. */
    @Test
    void defaultWayDoesNotTouchTheGuesses() {
        member.cluster.commitAtOnce();
        LeaderSigning signing = new LeaderSigning(
                member.cluster,
                member.release,
                member.nanos::get,
                DecisionListener.NONE,
                PhaseTimes.NONE,
                new RequestOrigins(member.nanos::get),
                member.conditions,
                null,
                member.turns,
                member.contradictions,
                member.scheduler);

        assertThat(List.of(prevote(5), PRECOMMIT, PRECOMMIT, NIL))
                .map(vote -> signing.sign(FakeMember.SELF, member.signing(request(vote)), SigningMember.HOLD)
                        .join())
                .hasExactlyElementsOfTypes(Signed.class, Signed.class, Signed.class, Refused.class);
        assertThat(commands()).hasExactlyElementsOfTypes(Command.Reserve.class, Command.Reserve.class);
    }

    @Test
    void guessOfAFormerLeaderBindsTheDefaultWay() {
        Reservation guessed = reservation(PRECOMMIT);
        member.cluster.commit(new Command.Guess(
                member.keyId, new Guess(guessed.at(), FakeMember.B.toString(), 1, 1), guessed.signBytes()));

        assertThat(answerWithCommits(NIL)).isInstanceOf(Refused.class);
        assertThat(answerWithCommits(PRECOMMIT)).isInstanceOf(Signed.class);
        assertThat(member.conditions.mayHaveGuessed(member.keyId)).isFalse();
    }

    @Test
    void guessOnItsWayToTheLogIsStillReturnedAfterAReloadTurnedGuessingOff() {
        member.guessing.add(CHAIN);
        CompletableFuture<SignatureResult> prevote = member.answer(request(prevote(5)));

        member.guessing.clear();

        assertThat(answerWithCommits(NIL)).isInstanceOf(Signed.class);
        assertThat(prevote.join()).isInstanceOf(Signed.class);
        assertThat(commands())
                .hasExactlyElementsOfTypes(
                        Command.Reserve.class, Command.Guess.class, Command.Return.class, Command.Reserve.class);
    }

    @Test
    void committedGuessIsStillReturnedAfterAReloadTurnedGuessingOff() {
        member.guessing.add(CHAIN);
        answerWithCommits(prevote(5));

        member.guessing.clear();

        assertThat(answerWithCommits(NIL)).isInstanceOf(Signed.class);
    }

    @Test
    void committedGuessIsStillSignedAndBindingAfterAReloadTurnedGuessingOff() {
        member.guessing.add(CHAIN);
        answerWithCommits(prevote(5));

        member.guessing.clear();

        assertThat(answerWithCommits(PRECOMMIT)).isInstanceOf(Signed.class);
        assertThat(member.guessed).containsExactly(GuessResult.RIGHT);
        assertThat(answerWithCommits(NIL)).isInstanceOf(Refused.class);
    }

    private SignatureResult answerWithCommits(Vote vote) {
        CompletableFuture<SignatureResult> reply = member.answer(request(vote));
        commitAll();
        assertThat(reply).isDone();
        return reply.join();
    }

    private void commitAll() {
        member.cluster.submitted.stream().filter(one -> !one.outcome().isDone()).forEach(member.cluster::commit);
    }

    private List<Command> commands() {
        return member.cluster.submitted.stream()
                .map(FakeMember.Submitted::command)
                .toList();
    }

    private Reservation reservation(Vote vote) {
        return member.signing(request(vote)).reservation();
    }

    /** The record of a run that has signed none of its guesses. */
    private static final class NothingSigned implements GuessRecord {
        @Override
        public void making(KeyId key, Guess guess) {}

        @Override
        public CompletableFuture<Void> signing(KeyId key, Guess guess) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public boolean provesUnused(KeyId key, Guess guess) {
            return true;
        }
    }
}
