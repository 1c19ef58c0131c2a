package io.raftkms.signer.signing.leader;

import static io.raftkms.signer.signing.leader.Requests.precommit;
import static io.raftkms.signer.signing.leader.Requests.prevote;
import static io.raftkms.signer.signing.leader.Requests.request;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.FailoverBudget;
import io.raftkms.consensus.MemberSettings.Timeouts;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.signer.ManualScheduler;
import io.raftkms.signer.signing.leader.ClusterSignatureService.HoldLimits;
import io.raftkms.signer.signing.leader.SignatureResult.Refused;
import io.raftkms.signer.signing.leader.SignatureResult.Signed;
import io.raftkms.signer.signing.leader.SignatureResult.Unanswered;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.Test;

/** Which members a relay asks, and which of their answers the node gets. */
class RelaySignatureServiceTest {
    private static final long CONNECTION = 77;

    private final Ed25519PrivateKeyParameters secret = new Ed25519PrivateKeyParameters(new SecureRandom());
    private final ConsensusPublicKey key = new ConsensusPublicKey(
            KeyType.ED25519, ByteString.copyFrom(secret.generatePublicKey().getEncoded()));
    private final AskedMember leader = new AskedMember();
    private final AskedMember second = new AskedMember();
    private final AskedMember third = new AskedMember();
    private final List<RelayTarget> overtaken = new ArrayList<>();
    private final ManualScheduler timer = new ManualScheduler();
    private final AtomicLong now = new AtomicLong();
    private final AtomicInteger askedAnother = new AtomicInteger();
    private final RelaySignatureService service = new RelaySignatureService(
            new ThreeMembers(), timer, now::get, askedAnother::incrementAndGet, () -> "val-1:26679");

    @Test
    void asksOnlyTheLeaderAndTellsItTheConnection() throws Exception {
        CompletableFuture<SignatureResult> result = ask();
        leader.answer(signed(5));
        timer.tick();

        assertThat(result).isCompletedWithValue(signed(5));
        assertThat(((LeaderRequest.SigningRequest) ForwardCodec.decodeRequest(leader.request)).connection())
                .isEqualTo(CONNECTION);
        assertThat(second.calls).isEmpty();
        assertThat(askedAnother).hasValue(0);
    }

    @Test
    void asksOneMoreMemberEachTimeTheAnswerIsLate() {
        CompletableFuture<SignatureResult> result = ask();
        timer.tick();
        assertThat(second.calls).hasSize(1);
        assertThat(third.calls).isEmpty();
        timer.tick();
        third.answer(signed(5));

        assertThat(result).isCompletedWithValue(signed(5));
        assertThat(second.request).isEqualTo(leader.request);
        assertThat(leader.calls.get(0)).isCancelled();
        assertThat(overtaken).containsExactly(leader);
        assertThat(askedAnother).hasValue(1);
    }

    @Test
    void copiesFewRequestsWhileTheLeaderIsOnlySlow() {
        exhaustCopies();
        assertThat(copies()).isEqualTo(CopyBudget.MOST_COPIES);

        for (int i = 0; i < 2 * CopyBudget.SIGNATURES_PER_COPY; i++) {
            now.addAndGet(Duration.ofMillis(50).toNanos());
            signOnLeader();
            timer.tick();
        }
        assertThat(copies()).isEqualTo(CopyBudget.MOST_COPIES + 2);
    }

    @Test
    void passesAFrozenLeaderWithAllRequestsBeforeAnElectionCanEnd() {
        List<CompletableFuture<SignatureResult>> results = exhaustCopies();
        now.addAndGet(Timeouts.LAN.min().toNanos());
        timer.tick();
        second.answerAll(signed(5));

        assertThat(results).allMatch(result -> signed(5).equals(result.getNow(null)));
    }

    @Test
    void passesADeadLeaderWithAllRequestsAtOnce() {
        List<CompletableFuture<SignatureResult>> results = exhaustCopies();
        leader.calls.forEach(call -> call.completeExceptionally(new IOException("connection reset")));
        second.answerAll(signed(5));

        assertThat(results).allMatch(result -> signed(5).equals(result.getNow(null)));
    }

    @Test
    void reportsAnOvertakenMemberOnceForAllRequestsThatWaitedTogether() {
        for (int failovers = 1; failovers <= 2; failovers++) {
            assertThat(List.of(ask(), ask(), ask())).noneMatch(CompletableFuture::isDone);
            timer.tick();
            second.answerAll(signed(5));

            assertThat(overtaken).hasSize(failovers).containsOnly(leader);
        }
    }

    @Test
    void fewRequestsRetryWithoutALeaderAndAllFollowTheFirstSignature() {
        List<CompletableFuture<SignatureResult>> results =
                Stream.generate(this::ask).limit(80).toList();
        List<AskedMember> all = List.of(leader, second, third);
        all.forEach(member -> member.answerAll(new Unanswered(ReasonCode.NO_LEADER.because("is heard"))));
        now.addAndGet(FailoverBudget.RELAY_RETRY.toNanos());
        timer.tick();
        assertThat(all).allSatisfy(member -> assertThat(member.calls).hasSize(80 + RetryBudget.PER_INTERVAL));

        all.forEach(member -> member.answerAll(signed(5)));
        timer.tick();
        leader.answerAll(signed(5));
        assertThat(results).allMatch(result -> signed(5).equals(result.getNow(null)));
    }

    /** Returns eighty requests that are late on a leader that has just signed. */
    private List<CompletableFuture<SignatureResult>> exhaustCopies() {
        signOnLeader();
        List<CompletableFuture<SignatureResult>> results =
                Stream.generate(this::ask).limit(80).toList();
        timer.tick();
        return results;
    }

    private void signOnLeader() {
        CompletableFuture<SignatureResult> result = ask();
        leader.answer(signed(5));
        assertThat(result).isDone();
    }

    private int copies() {
        return second.calls.size() + third.calls.size();
    }

    @Test
    void asksTheNextMemberAtOnceWhenACallFails() {
        CompletableFuture<SignatureResult> result = ask();
        leader.calls.get(0).completeExceptionally(new IOException("connection refused"));
        second.answer(signed(5));

        assertThat(result).isCompletedWithValue(signed(5));
    }

    @Test
    void asksAMemberWithoutALeaderAgainAfterAPause() {
        CompletableFuture<SignatureResult> result = ask();
        List.of(leader, second, third)
                .forEach(member -> member.answer(new Unanswered(ReasonCode.NO_LEADER.because("is heard"))));
        assertThat(leader.calls).hasSize(1);
        now.addAndGet(Duration.ofSeconds(1).toNanos());
        timer.tick();
        leader.answer(signed(5));

        assertThat(result).isCompletedWithValue(signed(5));
    }

    @Test
    void refusalByTheLedgerIsFinal() {
        CompletableFuture<SignatureResult> result = ask();
        leader.answer(new Refused(ReasonCode.CONFLICT.because()));

        assertThat(result).isCompletedWithValue(new Refused(ReasonCode.CONFLICT.because()));
        assertThat(second.calls).isEmpty();
    }

    @Test
    void signatureOnItsWayBeatsARefusal() {
        CompletableFuture<SignatureResult> result = ask();
        timer.tick();
        second.answer(new Refused(ReasonCode.PAUSED.because("chain-1")));
        leader.answer(signed(5));

        assertThat(result).isCompletedWithValue(signed(5));
    }

    @Test
    void refusalDoesNotWaitLongForASilentMember() {
        CompletableFuture<SignatureResult> result = ask();
        timer.tick();
        second.answer(new Refused(ReasonCode.PAUSED.because("chain-1")));
        timer.tick();

        assertThat(result).isCompletedWithValue(new Refused(ReasonCode.PAUSED.because("chain-1")));
        assertThat(third.calls).isEmpty();
    }

    @Test
    void refusalsByAMajorityOfMembersAreNotFinalWhileAnotherAnswers() {
        CompletableFuture<SignatureResult> result = ask();
        leader.answer(Refused.byMember(ReasonCode.KEY_NOT_CONFIGURED.because("this key", "chain-1")));
        second.answer(Refused.byMember(ReasonCode.KEY_NOT_CONFIGURED.because("this key", "chain-1")));
        third.answer(signed(5));

        assertThat(result).isCompletedWithValue(signed(5));
    }

    @Test
    void refusalOfOneMemberIsNotFinalWhileTheOthersAreAway() {
        second.answers = false;
        third.answers = false;
        CompletableFuture<SignatureResult> result = ask();
        leader.answer(Refused.byMember(ReasonCode.KEY_NOT_CONFIGURED.because("this key", "chain-1")));
        now.addAndGet(HoldLimits.HOLD.toNanos());
        timer.tick();

        assertThat(result)
                .isCompletedWithValue(new Unanswered(ReasonCode.KEY_NOT_CONFIGURED
                        .because("this key", "chain-1")
                        .heldFor(HoldLimits.HOLD)));
    }

    @Test
    void refusalByAllMembersThatAnswerReachesTheNode() {
        third.answers = false;
        CompletableFuture<SignatureResult> result = ask();
        leader.answer(Refused.byMember(ReasonCode.RAW_BYTES_OFF.because("chain-1", "the leader", "it")));
        second.answer(Refused.byMember(ReasonCode.KEY_NOT_CONFIGURED.because("this key", "chain-1")));

        assertThat(result)
                .isCompletedWithValue(
                        Refused.byMember(ReasonCode.RAW_BYTES_OFF.because("chain-1", "the leader", "it")));
    }

    @Test
    void signatureOverOtherBytesNeverReachesTheNode() {
        CompletableFuture<SignatureResult> result = ask();
        leader.answer(signed(6));
        second.calls.get(0).complete(new byte[] {(byte) 0xff});
        assertThat(result).isNotDone();
        third.answer(signed(5));

        assertThat(result).isCompletedWithValue(signed(5));
    }

    @Test
    void largeRequestWaitsOnlyForTheLargeRequestOfItsKey() {
        ConsensusPublicKey other = new ConsensusPublicKey(
                KeyType.ED25519,
                ByteString.copyFrom(new Ed25519PrivateKeyParameters(new SecureRandom())
                        .generatePublicKey()
                        .getEncoded()));
        CompletableFuture<SignatureResult> first = askLarge(key);
        CompletableFuture<SignatureResult> waiting = askLarge(key);
        assertThat(leader.calls).hasSize(1);

        assertThat(ask()).isNotDone();
        assertThat(askLarge(other)).isNotDone();
        assertThat(leader.calls).hasSize(3);

        leader.calls.get(0).complete(ForwardCodec.encode(new Refused(ReasonCode.CONFLICT.because())));
        assertThat(first).isDone();
        assertThat(waiting).isNotDone();
        assertThat(leader.calls).hasSize(4);
    }

    @Test
    void chainOverItsBudgetIsServedAgainAfterTheHoldTime() {
        List<CompletableFuture<SignatureResult>> held = List.of(askLarge(key), askLarge(key), askLarge(key));
        assertThat(askLarge(key)).isCompletedWithValue(new Unanswered(ReasonCode.OVER_BUDGET.because(Requests.CHAIN)));

        now.addAndGet(HoldLimits.HOLD.toNanos());
        timer.tick();

        assertThat(held).allMatch(CompletableFuture::isDone);
        assertThat(leader.calls).hasSize(1);
        assertThat(askLarge(key)).isNotDone();
        assertThat(leader.calls).hasSize(2);
    }

    private CompletableFuture<SignatureResult> askLarge(ConsensusPublicKey signer) {
        PrivvalRequest large = request(precommit(5, ByteString.copyFrom(new byte[1 << 20])));
        return service.sign("node", CONNECTION, signer, large, now.get());
    }

    private CompletableFuture<SignatureResult> ask() {
        return service.sign("node", CONNECTION, key, request(prevote(5)), now.get());
    }

    private Signed signed(long height) {
        byte[] bytes = SignBytes.vote(Requests.CHAIN, prevote(height)).toByteArray();
        byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
        secret.sign(Ed25519.Algorithm.Ed25519, null, bytes, 0, bytes.length, signature, 0);
        return new Signed(ByteString.copyFrom(signature), Requests.TIME, Optional.empty());
    }

    private static final class AskedMember implements RelayTarget {
        private final List<CompletableFuture<byte[]>> calls = new ArrayList<>();
        private byte[] request;
        private boolean answers = true;

        @Override
        public boolean answers() {
            return answers;
        }

        @Override
        public CompletableFuture<byte[]> sign(byte[] bytes, Duration deadline) {
            request = bytes;
            calls.add(new CompletableFuture<>());
            return calls.get(calls.size() - 1);
        }

        void answerAll(SignatureResult result) {
            calls.forEach(call -> call.complete(ForwardCodec.encode(result)));
        }

        void answer(SignatureResult result) {
            calls.get(calls.size() - 1).complete(ForwardCodec.encode(result));
        }
    }

    private final class ThreeMembers implements RelayTargets {
        @Override
        public List<RelayTarget> inOrder(KeyId asked) {
            return List.of(leader, second, third);
        }

        @Override
        public int majority() {
            return 2;
        }

        @Override
        public Optional<ConsensusPublicKey> publicKey(String chainId, String validator) {
            return Optional.of(key);
        }

        @Override
        public void overtaken(RelayTarget first) {
            overtaken.add(first);
        }
    }
}
