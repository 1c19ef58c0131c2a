package io.raftkms.signer.daemon.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.CommandCodec;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.ServedCall;
import io.raftkms.signer.daemon.calls.PeerCalls;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

public class GuessReturnsTest {
    public static final KeyId KEY = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private static final Guess OWN = guessOf(FakeMember.SELF);

    private final List<Command.Return> givenUp = new ArrayList<>();
    private final Set<Guess> proven = new HashSet<>();

    @Test
    void aLeaderReturnsWhatThisRunHasGivenUp() {
        FakeMember leader = leaderWith(OWN);
        GuessReturns returns = returnsOf(leader);
        returns.check();
        assertThat(open(leader)).containsExactly(OWN);

        givenUp.add(new Command.Return(KEY, OWN));
        returns.check();

        assertThat(open(leader)).isEmpty();
    }

    @Test
    void aFollowerAsksTheLeaderUntilItsLedgerHasLostTheGuess() {
        FakeMember follower = leaderWith(OWN);
        follower.follow(FakeMember.B, 2);
        proven.add(OWN);
        GuessReturns returns = returnsOf(follower);

        returns.check();
        follower.statusCalls.get(0).reply().completeExceptionally(new IllegalStateException("lost"));
        returns.check();

        FakeMember.Call again = follower.statusCalls.get(1);
        assertThat(again.to()).isEqualTo(FakeMember.B);
        FakeMember leader = leaderWith(OWN);
        again.reply().complete(answer(leader, FakeMember.SELF, again.request()).join());
        assertThat(open(leader)).isEmpty();
        follower.commit(new Command.Return(KEY, OWN));
        returns.check();
        assertThat(follower.statusCalls).hasSize(2);
    }

    @Test
    void aMemberVouchesOnlyForItsOwnGuesses() {
        Guess other = guessOf(FakeMember.B);
        FakeMember leader = leaderWith(other);
        proven.add(other);

        returnsOf(leader).check();
        answer(leader, FakeMember.C, request(new Command.Return(KEY, other))).join();

        assertThat(leader.submitted).isEmpty();
        assertThat(open(leader)).containsExactly(other);
    }

    @Test
    void theLeaderTakesNothingButReturns() {
        FakeMember leader = leaderWith(OWN);

        answer(leader, FakeMember.B, request(new Command.Seal(KEY))).join();
        answer(leader, FakeMember.B, ByteString.copyFromUtf8("return nonsense").toByteArray())
                .join();

        assertThat(leader.submitted).isEmpty();
    }

    @Test
    void aGuessOfAnEarlierRunStaysWhileTheMarkIsUnconfirmed() {
        FakeMember leader = leaderWith(OWN);
        leader.commit(new Command.Distrust(KEY));
        proven.add(OWN);

        returnsOf(leader).check();

        assertThat(open(leader)).containsExactly(OWN);
    }

    private CompletableFuture<byte[]> answer(FakeMember leader, MemberId caller, byte[] request) {
        return ServedCall.answer(leader, PeerCalls.RETURN_GUESS, returnsOf(leader), caller, request);
    }

    private GuessReturns returnsOf(FakeMember member) {
        return new GuessReturns(member, () -> givenUp, (key, guess) -> proven.contains(guess));
    }

    private static byte[] request(Command command) {
        return ByteString.copyFromUtf8("return ")
                .concat(ByteString.copyFrom(CommandCodec.encode(command)))
                .toByteArray();
    }

    private static FakeMember leaderWith(Guess guess) {
        FakeMember member = new FakeMember();
        member.lead(1);
        member.commitAtOnce();
        member.commit(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        member.commit(
                new Command.Reserve(KEY, new Reservation(new HeightRoundStep(5, 0, Step.PREVOTE), vote(Step.PREVOTE))));
        member.commit(new Command.FinalizeUpgrade(KnownVersions.firstWithConfirmations()));
        member.commit(new Command.Guess(KEY, guess, vote(Step.PRECOMMIT)));
        return member;
    }

    private static List<Guess> open(FakeMember member) {
        return member.ledger().key(KEY).orElseThrow().guesses();
    }

    public static Guess guessOf(MemberId maker) {
        return new Guess(new HeightRoundStep(5, 0, Step.PRECOMMIT), maker.toString(), 7, 3);
    }

    private static ByteString vote(Step step) {
        ByteString hash = ByteString.copyFrom(new byte[32]);
        return SignBytes.vote(
                KEY.chainId(),
                new Vote(step.messageType(), 5, 0, new BlockId(hash, 1, hash), Instant.EPOCH, ByteString.EMPTY));
    }
}
