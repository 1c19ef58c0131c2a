package io.raftkms.signer.signing.threshold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.threshold.FrostNonces;
import io.raftkms.protocol.threshold.PossessionProof;
import io.raftkms.signer.signing.keys.KeyCondition;
import io.raftkms.signer.signing.keys.VerifiedKey;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.threshold.ShareHolders.Holder;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Call;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reply;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Sign;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Signature shares that are asked for together with the log entry, of a reservation or of a guess. */
@Timeout(120)
class EarlySharesTest {
    private static final Vote BLOCK = Requests.precommit(2, ByteString.EMPTY);
    private static final Vote NIL = new Vote(BLOCK.messageType(), 2, 0, BlockId.NIL, Requests.TIME, ByteString.EMPTY);
    private static final ByteString EXTENSION =
            SignBytes.extension(Requests.CHAIN, 2, 0, ByteString.copyFromUtf8("prices"));

    @TempDir
    private Path directory;

    private ShareHolders members;
    private Holder a;
    private Holder b;

    private void start(int threshold, int count) throws Exception {
        members = new ShareHolders(directory, threshold, count);
        a = members.get("a");
        b = members.get("b");
        members.reserved(1);
        members.commit(new Command.FinalizeUpgrade(KnownVersions.newest()));
        members.elect("a");
        members.introduce();
    }

    @AfterEach
    void stop() throws IOException {
        members.close();
    }

    private static ByteString bytes(Vote vote) {
        return SignBytes.vote(Requests.CHAIN, vote);
    }

    private Command.Guess guess() {
        return new Command.Guess(
                members.key, new Guess(members.reserve(BLOCK).reservation().at(), a.id.toString(), 1, 1), bytes(BLOCK));
    }

    /** Member a asks ahead, and has the shares when this returns. */
    private void collectAhead(ByteString bytes) {
        List<Reply> replies = new CopyOnWriteArrayList<>();
        members.network = (from, to, call, deliver) -> deliver.get().whenComplete((reply, failure) -> {
            if (call.hasSign()) {
                replies.add(reply);
            }
        });
        a.own.askAhead(bytes);
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .atMost(ShareHolders.LIMIT)
                .until(() -> replies.size() == members.dealt.get(0).threshold() - 1);
        assertThat(replies).extracting(Reply::getRefusal).containsOnly("");
    }

    private void cutOff() {
        members.network = (from, to, call, deliver) -> new CompletableFuture<>();
    }

    private void assertSigns(Holder leader, ByteString bytes) {
        assertThat(members.verifies(bytes, leader.sign(bytes))).isTrue();
    }

    /** Member a asks b early, for a signature of b and the shares with these indices. */
    private CompletableFuture<String> refusalOfB(Vote vote, int... signers) {
        Sign.Builder sign = Sign.newBuilder()
                .setEarly(true)
                .setGeneration(1)
                .setSubject(ShareRule.subjectOf(bytes(vote)))
                .putCommitments(2, members.commitmentOfB());
        for (int index : signers) {
            sign.putCommitments(
                    index,
                    FrostNonces.draw(members.dealt.get(0), new SecureRandom(), 0, ByteString.EMPTY)
                            .commitment()
                            .bytes());
        }
        return members.call("a", "b", Call.newBuilder().setSign(sign)).thenApply(Reply::getRefusal);
    }

    @ParameterizedTest
    @CsvSource({"2,3", "3,5"})
    void precommitAndExtensionNeedNoCallAfterTheCommit(int threshold, int count) throws Exception {
        start(threshold, count);
        members.append(members.reserve(BLOCK));
        collectAhead(bytes(BLOCK));
        collectAhead(EXTENSION);

        cutOff();
        a.apply(members.reserve(BLOCK));

        assertSigns(a, bytes(BLOCK));
        assertSigns(a, EXTENSION);
    }

    @Test
    void asksAnotherPartnerIfTheEarlyCallHangs() throws Exception {
        start(2, 3);
        CompletableFuture<Void> sent = new CompletableFuture<>();
        members.network = (from, to, call, deliver) ->
                call.getSign().getEarly() && sent.complete(null) ? new CompletableFuture<>() : deliver.get();
        a.own.askAhead(bytes(BLOCK));
        assertThat(sent).succeedsWithin(ShareHolders.LIMIT);

        members.commit(members.reserve(BLOCK));

        assertSigns(a, bytes(BLOCK));
    }

    @Test
    void leaderAddsNoShareBeforeItHasAppliedTheEntry() throws Exception {
        start(2, 3);
        members.append(members.reserve(BLOCK));
        collectAhead(bytes(BLOCK));

        assertThatThrownBy(a.sign(bytes(BLOCK))::join).hasMessageContaining("this member refuses");
    }

    @Test
    void partnerWaitsForTheEntryAndAnswersOnlyItsLeader() throws Exception {
        start(2, 3);
        CompletableFuture<String> refusal = refusalOfB(BLOCK, 1);
        assertThat(refusal).isNotDone();

        b.append(members.reserve(BLOCK));

        assertThat(refusal.join()).isEmpty();
        assertThat(refusalOfB(NIL, 1).join()).contains("has not reserved");
        members.elect("c");
        assertThat(refusalOfB(BLOCK, 1).join()).contains("as the leader");
    }

    @Test
    void overwrittenEntryCostsNoVoteWithTwoOfThree() throws Exception {
        start(2, 3);
        members.append(members.reserve(BLOCK));
        assertThat(refusalOfB(BLOCK, 1).join()).isEmpty();

        members.kill("a");
        members.elect("c");
        members.commit(members.reserve(NIL));

        assertSigns(members.get("c"), bytes(NIL));
    }

    @Test
    void lostEntryCostsNoVoteWithThreeOfFour() throws Exception {
        start(3, 4);
        b.append(members.reserve(BLOCK));
        assertThat(refusalOfB(BLOCK, 1, 3).join()).isNotEmpty();

        b.restart();
        members.kill("d");
        members.commit(members.reserve(NIL));

        assertSigns(a, bytes(NIL));
    }

    @Test
    void noEarlyShareIfTheCallersOwnShareIsNotNeeded() throws Exception {
        start(2, 3);
        b.append(members.reserve(BLOCK));

        assertThat(refusalOfB(BLOCK, 3).join()).isNotEmpty();

        members.commit(members.reserve(NIL));
        assertThat(refusalOfB(NIL, 3).join()).isEmpty();
    }

    @Test
    void noEarlyShareAtAPositionThatWasPassed() throws Exception {
        start(2, 3);
        assertSigns(b, members.reserved(5));
        members.reservedAgain(2);

        b.append(members.reserve(BLOCK));

        assertThat(refusalOfB(BLOCK, 1).join()).contains("recorded different bytes");
    }

    @ParameterizedTest
    @CsvSource({"2,3", "3,5"})
    void guessedVoteNeedsNoCallAndItsExtensionNoEntry(int threshold, int count) throws Exception {
        start(threshold, count);
        assertThat(a.own.allowsGuesses()).isTrue();
        members.append(guess());
        collectAhead(bytes(BLOCK));
        a.apply(guess());

        assertSigns(a, EXTENSION);
        cutOff();
        assertSigns(a, bytes(BLOCK));
    }

    @Test
    void returnedGuessIsNotSignedAndCostsNoVote() throws Exception {
        start(2, 3);
        members.commit(guess());
        assertThat(refusalOfB(BLOCK, 1).join()).isEmpty();
        collectAhead(bytes(BLOCK));

        members.commit(new Command.Return(members.key, guess().guess()));
        members.commit(members.reserve(NIL));
        members.kill("c");

        assertThatThrownBy(a.sign(bytes(BLOCK))::join).hasMessageContaining("has not reserved");
        assertSigns(a, bytes(NIL));
    }

    @Test
    void guessThatAPartnerRefusesIsSignedOnceItIsTheMark() throws Exception {
        start(2, 3);
        members.commit(guess());
        CompletableFuture<Void> refused = new CompletableFuture<>();
        members.network = (from, to, call, deliver) -> deliver.get().thenApply(reply -> {
            if (!call.getSign().getEarly()) {
                return reply;
            }
            refused.complete(null);
            return reply.toBuilder().clearValue().setRefusal("refused").build();
        });

        CompletableFuture<ByteString> signature = a.sign(bytes(BLOCK));
        assertThat(refused).succeedsWithin(ShareHolders.LIMIT);
        members.commit(members.reserve(BLOCK));

        assertThat(members.verifies(bytes(BLOCK), signature)).isTrue();
    }

    @Test
    void voterThatOnlyClaimsAFifthShareDoesNotAllowGuesses() throws Exception {
        start(3, 5);
        members.commit(guess());
        assertThat(refusalOfB(BLOCK, 1, 3).join()).isEmpty();

        ByteString ofAnother =
                PossessionProof.of(members.dealt.get(0), members.get("e").id.toString());
        members.network = (from, to, call, deliver) -> deliver.get()
                .thenApply(reply -> to.equals("e")
                        ? reply.toBuilder()
                                .setHolding(reply.getHolding().toBuilder().putProofs(1, ofAnother))
                                .build()
                        : reply);
        members.introduce();

        assertThat(refusalOfB(BLOCK, 1, 3).join()).contains("for guesses");
    }

    @Test
    void guessingStopsWhileAHolderIsUnreachable() throws Exception {
        start(2, 3);
        members.kill("c");
        members.introduce();
        assertThat(a.own.allowsGuesses()).isFalse();

        members.network = ShareHolders.SOUND;
        members.introduce();
        assertThat(a.own.allowsGuesses()).isTrue();
    }

    @Test
    void partnersOfAnOlderReleaseAreAskedAfterTheCommit() throws Exception {
        start(2, 3);
        List<Call> calls = new CopyOnWriteArrayList<>();
        members.network = (from, to, call, deliver) -> {
            calls.add(call);
            return deliver.get()
                    .thenApply(reply -> reply.toBuilder()
                            .setHolding(reply.getHolding().toBuilder().clearProofs())
                            .build());
        };
        members.introduce();

        a.own.askAhead(bytes(BLOCK));
        members.commit(members.reserve(BLOCK));

        assertSigns(a, bytes(BLOCK));
        assertThat(calls).noneMatch(call -> call.getSign().getEarly());
        assertThat(a.own.allowsGuesses()).isFalse();
    }

    @Test
    void partnerThatAppliesTheEntryWithoutAnAppendAnswers() throws Exception {
        start(2, 3);
        CompletableFuture<String> refusal = refusalOfB(BLOCK, 1);

        b.apply(members.reserve(BLOCK));

        assertThat(refusal.join()).isEmpty();
    }

    @Test
    void refusedBytesLeaveTheKeyUsable() throws Exception {
        start(2, 3);
        assertSigns(a, VerifiedKey.SELF_TEST);

        assertThatThrownBy(a.sign(EXTENSION)::join).hasMessageContaining("needs a precommit");

        assertThat(a.own.report().condition()).isEqualTo(KeyCondition.USABLE);
    }

    @Test
    void partnersAreNotAskedEarlyWithThreeOfFour() throws Exception {
        start(3, 4);
        assertThat(a.own.allowsGuesses()).isFalse();
        List<Call> calls = new CopyOnWriteArrayList<>();
        members.network = (from, to, call, deliver) -> {
            calls.add(call);
            return deliver.get();
        };
        members.commit(guess());

        assertThatThrownBy(a.own.sign(bytes(BLOCK), Duration.ofMillis(300))::join)
                .isInstanceOf(CompletionException.class);
        members.commit(members.reserve(BLOCK));

        assertSigns(a, bytes(BLOCK));
        assertThat(calls).noneMatch(call -> call.getSign().getEarly());
    }

    @Test
    void certificateWithoutAShareGetsNoOtherBytesAfterAnUnrecordedShare() throws Exception {
        start(2, 3);
        b.append(members.reserve(BLOCK));
        assertThat(refusalOfB(BLOCK, 1).join()).isEmpty();

        members.commit(members.reserve(NIL));
        assertThat(refusalOfB(NIL, 3).join()).contains("own share");
        assertThat(refusalOfB(NIL, 1).join()).isEmpty();
        members.reserved(3);
        assertThat(refusalOfB(Requests.prevote(3), 3).join()).isEmpty();
    }
}
