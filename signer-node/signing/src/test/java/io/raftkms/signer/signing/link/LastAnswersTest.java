package io.raftkms.signer.signing.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.link.LastAnswers.Failure;
import io.raftkms.signer.signing.link.LinkReasons.RequestKind;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LastAnswersTest {
    private static final LinkId LINK = new LinkId(Requests.CHAIN, "node");
    private static final Reason WHY = ReasonCode.UNCONFIRMED.because();
    private static final BlockId NIL = new BlockId(ByteString.EMPTY, 0, ByteString.EMPTY);

    private LastAnswers answers = LastAnswers.NONE;

    @Test
    void refusedProposalAndRawBytesStayKnownWhileVotesAreSigned() {
        answer(Requests.request(Requests.proposal(5)), RequestOutcome.REFUSED);
        answer(Requests.compactBlock(), RequestOutcome.REFUSED);
        answer(Requests.compactBlock(), RequestOutcome.REFUSED);
        assertThat(answers.failures()).isEqualTo(1);

        answer(Requests.request(Requests.prevote(5)), RequestOutcome.SIGNED);

        assertThat(answers.last()).isEmpty();
        assertThat(answers.proposal().flatMap(Failure::asked).orElseThrow()).hasToString("5/0/proposal");
        assertThat(answers.rawBytes().map(Failure::inRow)).contains(2L);

        answer(Requests.request(Requests.proposal(9)), RequestOutcome.SIGNED);
        answer(Requests.compactBlock(), RequestOutcome.SIGNED);

        assertThat(answers.proposal()).isEmpty();
        assertThat(answers.rawBytes()).isEmpty();
    }

    /** Each letter is a refused precommit, for a block or for nil. */
    @ParameterizedTest
    @CsvSource({"n, false", "nn, true", "nbnb, true", "nnnnbb, false", "bbb, false"})
    void knowsWhetherTheNodesPrecommitsCanConfirmAMark(String precommits, boolean onlyNil) {
        for (int i = 0; i < precommits.length(); i++) {
            BlockId block = precommits.charAt(i) == 'n' ? NIL : Requests.BLOCK;
            answer(Requests.request(Requests.prevote(i + 1)), RequestOutcome.REFUSED);
            answer(
                    Requests.request(
                            new Vote(Step.PRECOMMIT.messageType(), i + 1, 0, block, Requests.TIME, ByteString.EMPTY)),
                    RequestOutcome.REFUSED);
        }

        assertThat(answers.precommits().onlyNil()).isEqualTo(onlyNil);
    }

    @Test
    void otherChainIsKnownUntilANodeOfTheRightChainAsks() {
        answer(new PrivvalRequest.PubKey("other"), RequestOutcome.REFUSED);
        assertThat(answers.last().map(Failure::kind)).contains(RequestKind.PUBLIC_KEY);
        assertThat(answers.last().flatMap(Failure::otherChain)).contains("other");

        answer(new PrivvalRequest.PubKey(Requests.CHAIN), RequestOutcome.PUBLIC_KEY);

        assertThat(answers.last()).isEmpty();
    }

    @Test
    void restartOfTheNodeDoesNotHideARefusedVote() {
        answer(Requests.request(Requests.prevote(5)), RequestOutcome.REFUSED);
        answer(new PrivvalRequest.PubKey(Requests.CHAIN), RequestOutcome.PUBLIC_KEY);

        assertThat(answers.last().map(Failure::why)).contains(WHY);
    }

    private void answer(PrivvalRequest request, RequestOutcome outcome) {
        Optional<Reason> why = Optional.of(WHY).filter(any -> outcome == RequestOutcome.REFUSED);
        answers = answers.withAnswer(LINK, request, outcome, why, Duration.ZERO, Instant.EPOCH);
    }
}
