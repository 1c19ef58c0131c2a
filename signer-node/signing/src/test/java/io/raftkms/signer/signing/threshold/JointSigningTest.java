package io.raftkms.signer.signing.threshold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.signing.keys.VerifiedKey;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.threshold.ShareHolders.Holder;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Call;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Holding;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Offer;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class JointSigningTest {
    @TempDir
    private Path directory;

    private ShareHolders members;

    private Holder start(int threshold, int count) throws Exception {
        members = new ShareHolders(directory, threshold, count);
        Holder leader = members.get("a");
        assertThat(members.verifies(VerifiedKey.SELF_TEST, leader.sign(VerifiedKey.SELF_TEST)))
                .isTrue();
        return leader;
    }

    @AfterEach
    void stop() throws IOException {
        members.close();
    }

    private void assertSigns(Holder leader, long height) {
        ByteString vote = members.reserved(height);
        assertThat(members.verifies(vote, leader.sign(vote))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"2,3", "3,4", "4,5"})
    void signsWhicheverPartnerDiesOrHangs(int threshold, int count) throws Exception {
        Holder leader = start(threshold, count);
        long height = 1;

        for (String lost : List.of("b", "c", "d", "e").subList(0, count - 1)) {
            members.kill(lost);
            assertSigns(leader, height++);
            CompletableFuture<Void> thawed = new CompletableFuture<>();
            members.network = (from, to, call, deliver) ->
                    to.equals(lost) ? thawed.thenCompose(now -> deliver.get()) : deliver.get();
            assertSigns(leader, height++);
            thawed.complete(null);
        }
    }

    @Test
    void signsWithTheOnlyPartnerAfterItsRestart() throws Exception {
        Holder leader = start(2, 2);

        members.get("b").restart();

        assertSigns(leader, 1);
    }

    @Test
    void signsMoreAtOnceThanItHasCommitments() throws Exception {
        Holder leader = start(2, 3);
        List<ByteString> votes =
                LongStream.rangeClosed(1, 30).mapToObj(members::reserved).toList();

        Map<ByteString, CompletableFuture<ByteString>> signatures =
                votes.stream().collect(Collectors.toMap(vote -> vote, leader::sign));

        assertThat(signatures)
                .allSatisfy((vote, signature) ->
                        assertThat(members.verifies(vote, signature)).isTrue());
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "c"})
    void asksAnotherPartnerAfterAWrongShare(String liar) throws Exception {
        Holder leader = start(2, 3);
        members.network = (from, to, call, deliver) -> deliver.get()
                .thenApply(reply -> to.equals(liar) && call.hasSign()
                        ? reply.toBuilder()
                                .setValue(ByteString.copyFrom(new byte[32]))
                                .build()
                        : reply);

        assertSigns(leader, 1);

        assertThat(leader.own.report().badSignatures()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void partnerChecksTheLeadersCommitmentAheadOrWhenItIsUsed(boolean ahead) throws Exception {
        members = new ShareHolders(directory, 2, 2);
        ByteString smallOrder = ByteString.copyFrom(new byte[64]);
        members.network = (from, to, call, deliver) -> {
            Call.Builder changed = call.toBuilder();
            if (ahead && call.getOffer().getCount() > 0) {
                changed.getOfferBuilder().setCommitments(0, smallOrder);
            } else if (!ahead && call.hasSign()) {
                changed.getSignBuilder().putCommitments(1, smallOrder);
            }
            return members.call(from, to, changed);
        };

        assertThatThrownBy(members.get("a").sign(members.reserved(1))::join)
                .hasMessageContaining("b: not a point of prime order");
    }

    @Test
    void partnerSignsItsLedgersBytesWhateverTheLeaderExpects() throws Exception {
        Holder leader = start(2, 2);
        ByteString other = members.reserve(Requests.prevote(2)).reservation().signBytes();
        members.network = (from, to, call, deliver) -> call.hasSign()
                ? members.call(
                        from,
                        to,
                        call.toBuilder().setSign(call.getSign().toBuilder().setExpected(other)))
                : deliver.get();

        assertSigns(leader, 1);
    }

    @Test
    void returnsTheFirstSignatureAgain() throws Exception {
        Holder leader = start(2, 3);
        ByteString vote = members.reserved(1);

        CompletableFuture<ByteString> first = leader.sign(vote);
        CompletableFuture<ByteString> meanwhile = leader.sign(vote);

        assertThat(meanwhile.join()).isEqualTo(first.join());
        assertThat(leader.sign(vote).join()).isEqualTo(first.join());
    }

    @Test
    void partnerAnswersOnlyAfterItHasAppliedTheReservation() throws Exception {
        Holder leader = start(2, 2);
        Command.Reserve reserve = members.reserve(Requests.prevote(1));
        CompletableFuture<CompletableFuture<Reply>> asked = new CompletableFuture<>();
        members.network = (from, to, call, deliver) -> {
            CompletableFuture<Reply> reply = deliver.get();
            if (call.hasSign()) {
                asked.complete(reply);
            }
            return reply;
        };
        leader.apply(reserve);

        CompletableFuture<ByteString> signature =
                leader.sign(reserve.reservation().signBytes());

        assertThat(asked.join().getNow(Reply.getDefaultInstance()).getValue()).isEmpty();
        members.get("b").apply(reserve);
        assertThat(members.verifies(reserve.reservation().signBytes(), signature))
                .isTrue();
    }

    @Test
    void saysWhoIsMissing() throws Exception {
        members = new ShareHolders(directory, 2, 3);
        members.kill("b");
        members.get("c").restartWith(List.of());

        assertThatThrownBy(members.get("a").sign(members.reserved(1))::join)
                .hasMessageContaining("needs 2 members")
                .hasMessageContaining("b: it is unreachable")
                .hasMessageContaining("c: it has no key share");
    }

    @Test
    void leavesOutAShareOfAnotherSplitAndNamesIt() throws Exception {
        members = new ShareHolders(directory, 2, 3);
        members.get("b")
                .restartWith(
                        Shares.split(members.seed, 2, 3, new SecureRandom()).subList(1, 2));
        Holder leader = members.get("a");

        assertSigns(leader, 1);

        Awaitility.await()
                .atMost(ShareHolders.LIMIT)
                .untilAsserted(() -> assertThat(leader.keys.status().warnings())
                        .singleElement()
                        .asString()
                        .contains("RK-1222", "shares repair b"));
        assertThat(leader.keys.status().facts().get(0).fitting()).containsExactly("a", "c");
    }

    @Test
    void wholeKeyIsRefusedOnceTheSharesSign() throws Exception {
        members = new ShareHolders(directory, 2, 3);
        Holder whole = members.get("c");
        whole.useWholeKey();
        ByteString vote = members.reserved(1);
        assertThat(members.verifies(vote, whole.sign(vote))).isTrue();

        Awaitility.await().atMost(ShareHolders.LIMIT).untilAsserted(() -> {
            members.get("a").keys.check();
            members.get("b").keys.check();
            assertThatThrownBy(whole.sign(vote)::join).hasMessageContaining("whole key");
        });

        assertThat(members.get("a").keys.status().warnings())
                .singleElement()
                .asString()
                .contains("RK-1221", "c has the whole key");
        assertSigns(members.get("a"), 2);
    }

    @Test
    void wordOfOneMemberDoesNotDisableAWholeKey() throws Exception {
        members = new ShareHolders(directory, 2, 3);
        members.get("c").useWholeKey();
        Holding.Builder claim = Holding.newBuilder()
                .setThreshold(1)
                .setIndex(1)
                .putPublicShares(1, members.key.publicKey().bytes());

        members.call("a", "c", Call.newBuilder().setOffer(Offer.newBuilder().setHolding(claim)))
                .join();

        assertSigns(members.get("c"), 1);
    }

    @Test
    void copyOfAShareDoesNotHideTheOriginal() throws Exception {
        members = new ShareHolders(directory, 2, 3);
        members.get("b").restartWith(members.dealt.subList(2, 3));
        assertSigns(members.get("a"), 1);

        members.kill("b");

        assertSigns(members.get("a"), 2);
    }
}
