package io.raftkms.signer.member.signing;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.SignBytes.BlockId;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.common.message.Reason;
import io.raftkms.signer.common.message.ReasonCode;
import io.raftkms.signer.member.signing.LinkEvents.Outcome;
import io.raftkms.signer.member.signing.LinkReasons.RequestKind;
import io.raftkms.signer.member.signing.LinkSettings.LinkId;
import io.raftkms.signer.member.signing.LinkStatus.LastAnswers;
import io.raftkms.signer.member.signing.LinkStatus.LastAnswers.Failure;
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
        answer(Requests.request(Requests.proposal(5)), Outcome.REFUSED);
        answer(Requests.compactBlock(), Outcome.REFUSED);
        answer(Requests.compactBlock(), Outcome.REFUSED);
        assertThat(answers.failures()).isEqualTo(1);

        answer(Requests.request(Requests.prevote(5)), Outcome.SIGNED);

        assertThat(answers.last()).isEmpty();
        assertThat(answers.proposal().flatMap(Failure::asked).orElseThrow()).hasToString("5/0/proposal");
        assertThat(answers.rawBytes().map(Failure::inRow)).contains(2L);

        answer(Requests.request(Requests.proposal(9)), Outcome.SIGNED);
        answer(Requests.compactBlock(), Outcome.SIGNED);

        assertThat(answers.proposal()).isEmpty();
        assertThat(answers.rawBytes()).isEmpty();
    }

    /** Each letter is a refused precommit, for a block or for nil. */
    @ParameterizedTest
    @CsvSource({"n, false", "nn, true", "nbnb, true", "nnnnbb, false", "bbb, false"})
    void knowsWhetherTheNodesPrecommitsCanConfirmAMark(String precommits, boolean onlyNil) {
        for (int i = 0; i < precommits.length(); i++) {
            BlockId block = precommits.charAt(i) == 'n' ? NIL : Requests.BLOCK;
            answer(Requests.request(Requests.prevote(i + 1)), Outcome.REFUSED);
            answer(
                    Requests.request(
                            new Vote(Step.PRECOMMIT.messageType(), i + 1, 0, block, Requests.TIME, ByteString.EMPTY)),
                    Outcome.REFUSED);
        }

        assertThat(answers.precommits().onlyNil()).isEqualTo(onlyNil);
    }

    @Test
    void otherChainIsKnownUntilANodeOfTheRightChainAsks() {
        answer(new PrivvalRequest.PubKey("other"), Outcome.REFUSED);
        assertThat(answers.last().map(Failure::kind)).contains(RequestKind.PUBLIC_KEY);
        assertThat(answers.last().flatMap(Failure::otherChain)).contains("other");

        answer(new PrivvalRequest.PubKey(Requests.CHAIN), Outcome.PUBLIC_KEY);

        assertThat(answers.last()).isEmpty();
    }

    @Test
    void restartOfTheNodeDoesNotHideARefusedVote() {
        answer(Requests.request(Requests.prevote(5)), Outcome.REFUSED);
        answer(new PrivvalRequest.PubKey(Requests.CHAIN), Outcome.PUBLIC_KEY);

        assertThat(answers.last().map(Failure::why)).contains(WHY);
    }

    private void answer(PrivvalRequest request, Outcome outcome) {
        Optional<Reason> why = Optional.of(WHY).filter(any -> outcome == Outcome.REFUSED);
        answers = answers.withAnswer(LINK, request, outcome, why, Duration.ZERO, Instant.EPOCH);
    }
}
