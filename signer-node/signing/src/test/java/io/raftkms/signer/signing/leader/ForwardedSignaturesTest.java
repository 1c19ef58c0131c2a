package io.raftkms.signer.signing.leader;

import static io.raftkms.signer.signing.leader.Requests.TIME;
import static io.raftkms.signer.signing.leader.Requests.precommit;
import static io.raftkms.signer.signing.leader.Requests.prevote;
import static io.raftkms.signer.signing.leader.Requests.proposal;
import static io.raftkms.signer.signing.leader.Requests.request;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which replies of the leader a member accepts. */
class ForwardedSignaturesTest {
    private static final Vote PREVOTE = prevote(5);
    private static final Vote PRECOMMIT = precommit(5, ByteString.copyFromUtf8("price 42"));
    private static final Instant EARLIER = TIME.minusSeconds(1);

    private final SigningMember member = new SigningMember();

    @Test
    void signatureOfWhatWasAskedPasses() {
        assertPasses(request(PREVOTE), signed(bytes(PREVOTE), TIME));
        assertPasses(request(proposal(5)), signed(bytes(proposal(5)), TIME));
        assertPasses(request(PRECOMMIT), signed(bytes(PRECOMMIT), TIME, extension(PRECOMMIT.extension())));
    }

    @Test
    void voteWithTheTimeThatWasReservedBeforePasses() {
        assertPasses(request(PREVOTE), signed(bytes(at(PREVOTE, EARLIER)), EARLIER));
    }

    @Test
    void refusalsAndNotNowPassAsTheyAre() {
        assertPasses(request(PREVOTE), new SignatureResult.Refused(ReasonCode.HEIGHT_REGRESSION.because()));
        assertPasses(
                request(PREVOTE), new SignatureResult.Unanswered(ReasonCode.NOT_COMMITTED.because("not the leader")));
    }

    @Test
    void signatureWithAWrongBitIsNotReleased() {
        member.key.signWrongly();

        assertStays(request(PREVOTE), signed(bytes(PREVOTE), TIME));
    }

    @Test
    void signatureOfAnotherVoteIsNotReleased() {
        assertStays(request(PREVOTE), signed(bytes(prevote(6)), TIME));
        assertStays(request(PREVOTE), signed(bytes(PRECOMMIT), TIME));
    }

    @Test
    void signatureWithAnotherTimeThanItsOwnIsNotReleased() {
        assertStays(request(PREVOTE), signed(bytes(PREVOTE), EARLIER));
        assertStays(request(PREVOTE), signed(bytes(PREVOTE), Instant.MAX));
    }

    @Test
    void proposalWithAnotherTimeIsNotReleased() {
        Proposal asked = proposal(5);
        Proposal earlier = new Proposal(asked.height(), asked.round(), asked.polRound(), asked.blockId(), EARLIER);

        assertStays(request(asked), signed(bytes(earlier), EARLIER));
    }

    @Test
    void signatureOfNoBytesOrOfTheWrongLengthIsNotReleased() {
        assertStays(request(PREVOTE), new SignatureResult.Signed(ByteString.EMPTY, TIME, Optional.empty()));
        assertStays(
                request(PREVOTE),
                new SignatureResult.Signed(ByteString.copyFrom(new byte[65]), TIME, Optional.empty()));
    }

    @Test
    void missingWrongOrSuperfluousExtensionSignatureIsNotReleased() {
        assertStays(request(PRECOMMIT), signed(bytes(PRECOMMIT), TIME));
        assertStays(request(PRECOMMIT), signed(bytes(PRECOMMIT), TIME, extension(ByteString.copyFromUtf8("price 43"))));
        assertStays(request(PREVOTE), signed(bytes(PREVOTE), TIME, extension(ByteString.EMPTY)));
    }

    @Test
    void precommitPassesWithoutASignatureOverNothing() {
        Vote bare = precommit(5, ByteString.EMPTY);

        assertPasses(request(bare), signed(bytes(bare), TIME));
    }

    private void assertPasses(PrivvalRequest.Sign asked, SignatureResult reply) {
        assertThat(new ReceivedSignatures().verified(member.signing(asked), reply))
                .isSameAs(reply);
    }

    private void assertStays(PrivvalRequest.Sign asked, SignatureResult reply) {
        assertThat(new ReceivedSignatures().verified(member.signing(asked), reply))
                .isInstanceOf(SignatureResult.Unanswered.class);
    }

    private SignatureResult.Signed signed(ByteString bytes, Instant time) {
        return new SignatureResult.Signed(sign(bytes), time, Optional.empty());
    }

    private SignatureResult.Signed signed(ByteString bytes, Instant time, ByteString extensionBytes) {
        return new SignatureResult.Signed(sign(bytes), time, Optional.of(sign(extensionBytes)));
    }

    private ByteString sign(ByteString bytes) {
        return member.key.sign(bytes, SigningMember.HOLD).join();
    }

    private static ByteString bytes(Vote vote) {
        return SignBytes.vote(Requests.CHAIN, vote);
    }

    private static ByteString bytes(Proposal proposal) {
        return SignBytes.proposal(Requests.CHAIN, proposal);
    }

    private static ByteString extension(ByteString extension) {
        return SignBytes.extension(Requests.CHAIN, 5, 0, extension);
    }

    private static Vote at(Vote vote, Instant time) {
        return new Vote(vote.messageType(), vote.height(), vote.round(), vote.blockId(), time, vote.extension());
    }
}
