package io.raftkms.signer.signing.leader;

import static io.raftkms.signer.signing.leader.Requests.compactBlock;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.signing.PhaseTimes;
import io.raftkms.signer.signing.keys.ConsensusKey.KeyTraits;
import io.raftkms.signer.signing.leader.LeaderRequest.RawBytesRequest;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Promise S8: when and by whom Celestia's raw bytes are signed. */
class RawBytesSigningTest {
    private static final KeyId KEY = new KeyId(Requests.CHAIN, new RecordedKey(1).publicKey());

    private final SigningMember member = new SigningMember();

    @BeforeEach
    void allow() {
        member.rawBytes.add(Requests.CHAIN);
    }

    @Test
    void leaderSignsThePrefixedBytesOnceItsLedgerIsCurrentAndWritesNoEntry() {
        member.cluster.lead(1);
        CompletableFuture<SignatureResult> result = member.ask(compactBlock());
        assertThat(member.key.asked).isEmpty();

        member.cluster.reads.get(0).complete(Optional.empty());

        assertThat(member.cluster.submitted).isEmpty();
        assertThat(member.key.asked).containsExactly(signBytes());
        assertSigned(result);
    }

    @Test
    void pauseAtALaterHeightStopsNothingYet() {
        member.cluster.lead(1);
        member.cluster.commit(pause(OptionalLong.of(1_000)));

        CompletableFuture<SignatureResult> result = member.ask(compactBlock());
        member.cluster.reads.get(0).complete(Optional.empty());

        assertSigned(result);
    }

    static Stream<Arguments> stops() {
        return Stream.of(
                Arguments.of(new Command.Seal(KEY), ReasonCode.SEALED),
                Arguments.of(pause(OptionalLong.empty()), ReasonCode.PAUSED),
                Arguments.of(pause(OptionalLong.of(1)), ReasonCode.PAUSED));
    }

    /** The leader did not know of the command yet when the request came. */
    @ParameterizedTest
    @MethodSource("stops")
    void keyThatWasStoppedBeforeTheLedgerWasCurrentSignsNothing(Command stop, ReasonCode reason) {
        member.cluster.lead(1);
        CompletableFuture<SignatureResult> result = member.ask(compactBlock());
        member.cluster.commit(stop);

        member.cluster.reads.get(0).complete(Optional.empty());

        assertRefused(result, reason);
    }

    @Test
    void keyThatIsNotEnrolledSignsNothing() {
        member.cluster.commitAtOnce();
        LeaderSigning signing = leading(
                new Release(key -> Optional.of(member.health), SignedHeightsRecord.NONE, reason -> {}),
                DecisionListener.NONE);
        PrivvalRequest request =
                new PrivvalRequest.SignRawBytes("other", compactBlock().rawBytes(), "compactBlock");

        SignatureResult reply = signing.sign(
                        FakeMember.SELF,
                        LeaderRequest.of(member.key.publicKey(), "node", 1, request),
                        SigningMember.HOLD)
                .join();

        assertThat(reply)
                .isInstanceOfSatisfying(
                        SignatureResult.Refused.class,
                        refused -> assertThat(refused.reason().code()).isEqualTo(ReasonCode.NOT_ENROLLED));
        assertThat(member.key.asked).isEmpty();
    }

    @Test
    void memberThatLostLeadershipSignsNothing() {
        member.cluster.lead(1);
        CompletableFuture<SignatureResult> result = member.ask(compactBlock());

        member.cluster.reads.get(0).complete(Optional.of("stepped down"));
        member.cluster.loseLeader(2);
        member.pass(SigningMember.HOLD);

        assertThat(result.join()).isInstanceOf(SignatureResult.Unanswered.class);
        assertThat(member.key.asked).isEmpty();
    }

    @Test
    void leaderWithoutTheSettingRefusesWithoutACommit() {
        member.rawBytes.clear();
        member.cluster.lead(1);

        assertRefused(member.ask(compactBlock()), ReasonCode.RAW_BYTES_OFF);
        assertThat(member.cluster.submitted).isEmpty();
    }

    /** The link checks this, too; but the leader does not rely on the other member. */
    @Test
    void leaderChecksThePayloadOfAForwardedRequest() throws Exception {
        PrivvalRequest.SignRawBytes unknown =
                Requests.rawBytes("unknown", compactBlock().rawBytes());

        byte[] reply = member.leaderSigning
                .signForwarded(FakeMember.B, forwarded(unknown), SigningMember.HOLD)
                .join();

        assertThat(ForwardCodec.decodeResult(reply)).isInstanceOf(SignatureResult.Refused.class);
        assertThat(member.cluster.submitted).isEmpty();
        assertThat(member.key.asked).isEmpty();
    }

    @Test
    void payloadThatIsTooLargeForTheKeyIsRefusedByName() {
        KeyTraits small = new KeyTraits("a YubiHSM 2", 50, true, Duration.ofSeconds(1), Duration.ZERO);
        LeaderSigning signing = leading(member.releaseWith(small), DecisionListener.NONE);

        SignatureResult reply = signing.sign(
                        FakeMember.SELF,
                        LeaderRequest.of(member.key.publicKey(), "node", 1, compactBlock()),
                        SigningMember.HOLD)
                .join();

        assertThat(reply)
                .isEqualTo(SignatureResult.Refused.byMember(ReasonCode.KEY_CANNOT_SIGN.because(
                        "the request compactBlock has " + signBytes().size()
                                + " bytes to sign, and the key is in a YubiHSM 2, which signs at most 50")));
        assertThat(member.key.asked).isEmpty();
    }

    @Test
    void followerForwardsToTheLeaderAndChecksItsSignature() {
        SigningMember leader = new SigningMember();
        leader.rawBytes.add(Requests.CHAIN);
        leader.cluster.commitAtOnce();
        member.cluster.follow(FakeMember.B, 1);

        CompletableFuture<SignatureResult> result = member.ask(compactBlock());
        FakeMember.Call call = member.cluster.lastCall();
        byte[] reply = leader.leaderSigning
                .signForwarded(FakeMember.SELF, call.request(), call.deadline())
                .join();
        call.reply().complete(reply);

        assertSigned(result);
        assertThat(member.key.asked).isEmpty();
    }

    @Test
    void signatureOverOtherBytesDoesNotReachTheNode() {
        member.cluster.follow(FakeMember.B, 1);
        CompletableFuture<SignatureResult> result = member.ask(compactBlock());
        ByteString other =
                member.key.sign(compactBlock().rawBytes(), SigningMember.HOLD).join();

        member.cluster
                .lastCall()
                .reply()
                .complete(ForwardCodec.encode(
                        new SignatureResult.Signed(other, RawBytesRequest.NO_TIME, Optional.empty())));
        assertThat(result).isNotDone();
        member.pass(SigningMember.HOLD);

        assertThat(result.join()).isInstanceOf(SignatureResult.Unanswered.class);
    }

    @Test
    void everyDecisionOfTheLeaderIsWitnessed() {
        List<Optional<Reason>> decisions = new ArrayList<>();
        DecisionListener observer = new DecisionListener() {
            @Override
            public void answered(
                    KeyId key, String validator, Reservation asked, Decision decision, LedgerState ledger) {}

            @Override
            public void decidedRawBytes(
                    KeyId key, String validator, PrivvalRequest.SignRawBytes asked, Optional<Reason> refusal) {
                decisions.add(refusal);
            }
        };
        member.cluster.commitAtOnce();
        LeaderSigning signing = leading(member.release, observer);
        LeaderRequest request = LeaderRequest.of(member.key.publicKey(), "node", 1, compactBlock());

        signing.sign(FakeMember.SELF, request, SigningMember.HOLD).join();
        member.cluster.commit(new Command.Seal(KEY));
        signing.sign(FakeMember.SELF, request, SigningMember.HOLD).join();

        assertThat(decisions).hasSize(2);
        assertThat(decisions.get(0)).isEmpty();
        assertThat(decisions.get(1)).isPresent();
    }

    private LeaderSigning leading(Release release, DecisionListener observer) {
        member.rawBytes.addAll(List.of(Requests.CHAIN, "other"));
        return new LeaderSigning(
                member.cluster,
                release,
                member.nanos::get,
                observer,
                PhaseTimes.NONE,
                new RequestOrigins(member.nanos::get),
                member.conditions,
                member.guesses,
                member.turns,
                member.contradictions,
                member.scheduler);
    }

    private static Command pause(OptionalLong from) {
        return new Command.Pause(new KeySelection.Every(), new Pause(from));
    }

    private byte[] forwarded(PrivvalRequest.SignRawBytes request) {
        return ForwardCodec.encode(LeaderRequest.of(member.key.publicKey(), "node", 1, request));
    }

    private static ByteString signBytes() {
        return SignBytes.celestiaRawBytes(Requests.CHAIN, compactBlock().rawBytes(), "compactBlock");
    }

    private void assertSigned(CompletableFuture<SignatureResult> result) {
        assertThat(result).isCompleted();
        assertThat(result.join())
                .isInstanceOfSatisfying(
                        SignatureResult.Signed.class,
                        signed -> assertThat(member.verifier().verifies(signBytes(), signed.signature()))
                                .isTrue());
    }

    private void assertRefused(CompletableFuture<SignatureResult> result, ReasonCode reason) {
        assertThat(result).isCompleted();
        assertThat(result.join())
                .isInstanceOfSatisfying(
                        SignatureResult.Refused.class,
                        refused -> assertThat(refused.reason().code()).isEqualTo(reason));
        assertThat(member.key.asked).isEmpty();
    }
}
