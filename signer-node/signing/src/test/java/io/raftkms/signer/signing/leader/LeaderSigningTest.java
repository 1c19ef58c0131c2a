package io.raftkms.signer.signing.leader;

import static io.raftkms.signer.signing.leader.Requests.BLOCK;
import static io.raftkms.signer.signing.leader.Requests.TIME;
import static io.raftkms.signer.signing.leader.Requests.precommit;
import static io.raftkms.signer.signing.leader.Requests.prevote;
import static io.raftkms.signer.signing.leader.Requests.proposal;
import static io.raftkms.signer.signing.leader.Requests.request;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.RefusalReason;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.signing.keys.ConsensusKey.KeyTraits;
import io.raftkms.signer.signing.keys.KeyCondition;
import io.raftkms.signer.signing.leader.LeaderRequest.SigningRequest;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The leader's part of a signature, and what it releases. */
class LeaderSigningTest {
    private static final ByteString EXTENSION = ByteString.copyFromUtf8("price 42");

    private final SigningMember member = new SigningMember();

    @Test
    void nothingIsSignedBeforeTheReservationIsCommitted() {
        CompletableFuture<SignatureResult> reply = member.lead(request(prevote(5)));
        assertThat(member.key.asked).isEmpty();

        member.cluster.commit(member.cluster.lastSubmitted());

        assertThat(reply.join()).isInstanceOf(SignatureResult.Signed.class);
        assertThat(member.key.asked).containsExactly(bytes(prevote(5)));
    }

    @Test
    void requestThatTheLogRefusesIsNotSigned() {
        CompletableFuture<SignatureResult> reply = member.lead(request(prevote(5)));
        member.cluster.commit(reserve(prevote(6)));

        member.cluster.commit(member.cluster.lastSubmitted());

        assertThat(reply.join()).isInstanceOf(SignatureResult.Refused.class);
        assertThat(member.key.asked).isEmpty();
    }

    @Test
    void eachRefusalIsReportedWithItsReason() {
        List<RefusalReason> reported = new ArrayList<>();
        Release release = new Release(key -> Optional.empty(), SignedHeightsRecord.NONE, reported::add);
        Decision refusal = new Decision.Refuse(RefusalReason.CONFLICT, HeightRoundStep.ZERO);

        SignatureResult reply = release.resultOf(member.signing(request(prevote(5))), refusal, SigningMember.HOLD)
                .join();

        assertThat(reply).isInstanceOf(SignatureResult.Refused.class);
        assertThat(reported).containsExactly(RefusalReason.CONFLICT);
    }

    @Test
    void unknownOutcomeIsNotSigned() {
        CompletableFuture<SignatureResult> reply = member.lead(request(prevote(5)));

        member.cluster.lastSubmitted().lose("stepped down");

        assertThat(reply.join())
                .isEqualTo(new SignatureResult.Unanswered(ReasonCode.NOT_COMMITTED.because("stepped down")));
        assertThat(member.key.asked).isEmpty();
    }

    @Test
    void signsTheReservedBytesNotThoseOfTheRequest() {
        member.cluster.commit(reserve(prevote(5)));
        Vote later = new Vote(Step.PREVOTE.messageType(), 5, 0, BLOCK, TIME.plusSeconds(1), ByteString.EMPTY);

        SignatureResult.Signed signed =
                (SignatureResult.Signed) member.lead(request(later)).join();

        assertThat(signed.timestamp()).isEqualTo(TIME);
        assertThat(member.key.asked).containsExactly(bytes(prevote(5)));
        assertThat(member.cluster.submitted).as("the applied state answers").isEmpty();
    }

    @Test
    void signsTheReservedBytesWhenTheLogFindsOutThatTheyWereReservedBefore() {
        Vote later = new Vote(Step.PREVOTE.messageType(), 5, 0, BLOCK, TIME.plusSeconds(1), ByteString.EMPTY);
        CompletableFuture<SignatureResult> reply = member.lead(request(later));
        member.cluster.commit(reserve(prevote(5)));

        member.cluster.commit(member.cluster.lastSubmitted());

        assertThat(((SignatureResult.Signed) reply.join()).timestamp()).isEqualTo(TIME);
        assertThat(member.key.asked).containsExactly(bytes(prevote(5)));
    }

    @Test
    void conflictIsAnsweredFromTheAppliedState() {
        member.cluster.commit(reserve(prevote(5)));
        Vote nil = new Vote(Step.PREVOTE.messageType(), 5, 0, BlockId.NIL, TIME, ByteString.EMPTY);

        assertThat(member.lead(request(nil)).join()).isInstanceOf(SignatureResult.Refused.class);
        assertThat(member.cluster.submitted).isEmpty();
        assertThat(member.key.asked).isEmpty();
    }

    /** If a lowering of the mark is in the log but not applied here yet, the log may accept the request. */
    @Test
    void regressionIsRefusedByTheLogOnly() {
        member.cluster.commit(reserve(prevote(5)));

        CompletableFuture<SignatureResult> reply = member.lead(request(proposal(5)));

        assertThat(reply).isNotDone();
        member.cluster.commit(member.cluster.lastSubmitted());
        assertThat(reply.join()).isInstanceOf(SignatureResult.Refused.class);
        assertThat(member.key.asked).isEmpty();
    }

    @Test
    void memberThatDoesNotLeadAnswersNothingFromItsAppliedState() {
        member.cluster.commit(reserve(prevote(5)));
        Vote nil = new Vote(Step.PREVOTE.messageType(), 5, 0, BlockId.NIL, TIME, ByteString.EMPTY);
        List<Runnable> roles = List.of(
                () -> member.cluster.follow(FakeMember.B, 2),
                () -> member.cluster.loseLeader(3),
                () -> member.cluster.leadUnready(4));

        for (Runnable role : roles) {
            role.run();
            for (Vote asked : List.of(nil, prevote(5))) {
                CompletableFuture<SignatureResult> reply = member.answer(request(asked));
                assertThat(reply).isNotDone();
                member.cluster.lastSubmitted().lose("does not lead");
                assertThat(reply.join())
                        .isEqualTo(new SignatureResult.Unanswered(ReasonCode.NOT_COMMITTED.because("does not lead")));
            }
        }
        assertThat(member.key.asked).isEmpty();
    }

    @Test
    void jumpIsRefusedByTheLogOnly() {
        CompletableFuture<SignatureResult> reply = member.lead(request(prevote(5000)));
        assertThat(member.cluster.submitted).hasSize(1);

        member.cluster.commit(member.cluster.lastSubmitted());

        assertThat(reply.join())
                .isEqualTo(new SignatureResult.Refused(new Reason(
                        ReasonCode.BEYOND_JUMP_LIMIT,
                        ReasonCode.BEYOND_JUMP_LIMIT.because().sentence() + ": asked 5000/0/prevote, last height 0",
                        Optional.of(HeightRoundStep.endOf(0)))));
    }

    @Test
    void extensionIsSignedBesideAPrecommitForABlockOnly() {
        assertThat(extensionSignature(prevote(5))).isFalse();
        assertThat(extensionSignature(precommit(5, EXTENSION))).isTrue();
        assertThat(extensionSignature(
                        new Vote(Step.PRECOMMIT.messageType(), 6, 0, BlockId.NIL, TIME, ByteString.EMPTY)))
                .isFalse();
        assertThat(member.key.asked).hasSize(4);
    }

    @Test
    void extensionIsNotSignedWhenTheNodeSkipsIt() {
        PrivvalRequest.Sign request = new PrivvalRequest.SignVote(Requests.CHAIN, precommit(5, EXTENSION), true);

        SignatureResult.Signed signed = (SignatureResult.Signed) committed(request);

        assertThat(signed.extensionSignature()).isEmpty();
        assertThat(member.key.asked).containsExactly(bytes(precommit(5, EXTENSION)));
    }

    @Test
    void keyThatSignsOnlyVotesSignsPrecommitsWithoutAnExtension() {
        KeyTraits traits = new KeyTraits("a Ledger", 128, true, SigningMember.HOLD, Duration.ZERO, false);
        Release release = member.releaseWith(traits);
        SigningRequest bare = member.signing(request(precommit(5, ByteString.EMPTY)));

        SignatureResult reply = release.resultOf(bare, new Decision.Reserve(bare.reservation()), SigningMember.HOLD)
                .join();

        assertThat(release.whyUnsignable(bare)).isEmpty();
        assertThat(((SignatureResult.Signed) reply).extensionSignature()).isEmpty();
        assertThat(member.key.asked).containsExactly(bytes(precommit(5, ByteString.EMPTY)));
        assertThat(release.whyUnsignable(member.signing(request(precommit(5, EXTENSION)))))
                .hasValueSatisfying(reason -> {
                    assertThat(reason.code()).isEqualTo(ReasonCode.KEY_CANNOT_SIGN);
                    assertThat(reason.sentence()).contains("a Ledger", "vote extensions");
                });
    }

    @Test
    void changedExtensionOfAReusedPrecommitIsSignedAnew() {
        committed(request(precommit(5, EXTENSION)));

        SignatureResult reply = member.lead(request(precommit(5, ByteString.copyFromUtf8("price 43"))))
                .join();

        assertThat(reply).isInstanceOf(SignatureResult.Signed.class);
        assertThat(member.key.asked.subList(2, 4))
                .containsExactly(
                        bytes(precommit(5, EXTENSION)),
                        SignBytes.extension(Requests.CHAIN, 5, 0, ByteString.copyFromUtf8("price 43")));
    }

    @Test
    void extensionOfARefusedPrecommitIsNotSigned() {
        member.cluster.commit(reserve(precommit(6, EXTENSION)));

        assertThat(committed(request(precommit(5, EXTENSION)))).isInstanceOf(SignatureResult.Refused.class);
        assertThat(member.key.asked).isEmpty();
    }

    @Test
    void extensionIsNotSignedWithADecisionThatIsNoPrecommitForABlock() {
        SigningRequest asked = member.signing(request(precommit(5, EXTENSION)));
        Vote nil = new Vote(Step.PRECOMMIT.messageType(), 5, 0, BlockId.NIL, TIME, ByteString.EMPTY);

        SignatureResult reply = member.release
                .resultOf(asked, new Decision.Reuse(asked.reservation().at(), bytes(nil)), SigningMember.HOLD)
                .join();

        assertThat(reply).isInstanceOf(SignatureResult.Unanswered.class);
        assertThat(member.key.asked).isEmpty();
    }

    @Test
    void decisionAboutAnotherPositionOrNoVoteIsNotSigned() {
        SigningRequest asked = member.signing(request(prevote(5)));
        Reservation other = member.signing(request(prevote(6))).reservation();
        Reservation garbage = new Reservation(asked.reservation().at(), ByteString.copyFromUtf8("no vote"));

        for (Reservation wrong : List.of(other, garbage)) {
            SignatureResult reply = member.release
                    .resultOf(asked, new Decision.Reserve(wrong), SigningMember.HOLD)
                    .join();
            assertThat(reply).isInstanceOf(SignatureResult.Unanswered.class);
        }
        assertThat(member.key.asked).isEmpty();
    }

    @Test
    void signatureThatDoesNotVerifyNeverLeaves() {
        member.key.signWrongly();

        SignatureResult reply = committed(request(prevote(5)));

        assertThat(reply).isInstanceOf(SignatureResult.Unanswered.class);
        assertThat(member.health.report().badSignatures()).isEqualTo(1);
        assertThat(((SignatureResult.Unanswered) reply).reason().sentence()).contains("failed verification");
    }

    @Test
    void keyThatFailsIsNotAskedAgainBeforeItsSelfTest() {
        member.key.fail(new IllegalStateException("store gone"));
        assertThat(committed(request(prevote(5)))).isInstanceOf(SignatureResult.Unanswered.class);
        member.key.repair();
        int asked = member.key.asked.size();

        assertThat(member.lead(request(prevote(5))).join()).isInstanceOf(SignatureResult.Unanswered.class);
        assertThat(member.key.asked).hasSize(asked);
        member.health.selfTest(SigningMember.HOLD).join();
        assertThat(member.lead(request(prevote(5))).join()).isInstanceOf(SignatureResult.Signed.class);
    }

    @Test
    void lateCommitDoesNotCountAgainstTheKey() {
        CompletableFuture<SignatureResult> reply = member.lead(request(prevote(5)));

        member.nanos.addAndGet(
                SigningMember.HOLD.minus(Release.SHORTEST).plusNanos(1).toNanos());
        member.cluster.commit(member.cluster.lastSubmitted());

        assertThat(reply.join()).isEqualTo(new SignatureResult.Unanswered(ReasonCode.TOO_LATE.because()));
        assertThat(member.health.report().condition()).isEqualTo(KeyCondition.UNTESTED);
    }

    @Test
    void memberWithoutTheKeyReservesNothing() {
        SigningRequest foreign = SigningRequest.of(
                new KeyId(Requests.CHAIN, new RecordedKey(2).publicKey()), "node", 1, request(prevote(5)));

        SignatureResult reply = member.leaderSigning
                .sign(FakeMember.SELF, foreign, Duration.ofSeconds(4))
                .join();

        assertThat(reply).isInstanceOf(SignatureResult.Unanswered.class);
        assertThat(member.cluster.submitted).isEmpty();
    }

    private boolean extensionSignature(Vote vote) {
        return ((SignatureResult.Signed) committed(request(vote)))
                .extensionSignature()
                .isPresent();
    }

    private SignatureResult committed(PrivvalRequest.Sign request) {
        CompletableFuture<SignatureResult> reply = member.lead(request);
        member.cluster.commit(member.cluster.lastSubmitted());
        return reply.join();
    }

    private Command reserve(Vote vote) {
        return new Command.Reserve(member.keyId, member.signing(request(vote)).reservation());
    }

    private static ByteString bytes(Vote vote) {
        return SignBytes.vote(Requests.CHAIN, vote);
    }
}
