package io.raftkms.signer.admin.report;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LackingKeyTest {
    private static final KeyId ENROLLED = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private static final KeyId STRANGE = new KeyId("chain-1", new RecordedKey(2).publicKey());
    private static final KeyId ON_ANOTHER_CHAIN = new KeyId("chain-2", new RecordedKey(3).publicKey());

    private final FakeMember member = new FakeMember();

    @Test
    void nothingIsLackingBeforeAnEnrolmentAndWithTheEnrolledKey() {
        assertThat(LackingKey.first(member.ledger(), List.of(STRANGE))).isEmpty();

        enrol(ENROLLED);

        assertThat(LackingKey.first(member.ledger(), List.of(STRANGE, ENROLLED)))
                .isEmpty();
    }

    @Test
    void keyInThePlaceOfTheEnrolledOneIsNamedToo() {
        enrol(ENROLLED);

        Failure failure = LackingKey.first(member.ledger(), List.of(STRANGE)).orElseThrow();

        assertThat(failure.code()).isEqualTo(MessageCode.KEY_NOT_ENROLLED);
        assertThat(failure.detail())
                .containsSubsequence(
                        "chain-1 is " + STRANGE.publicKey().hex(),
                        "enrolled key is " + ENROLLED.publicKey().hex());
        assertThat(failure.toDo()).hasValueSatisfying(text -> assertThat(text).contains("--retire", "raftkms reload"));
    }

    @Test
    void keyWhoseSignatureIsKnownIsNeverToBeRetired() {
        HeightRoundStep at = new HeightRoundStep(7, 0, Step.PREVOTE);
        ByteString vote =
                new CanonicalVote(Step.PREVOTE.messageType(), 7, 0, BlockId.NIL, Instant.EPOCH, "chain-1").signBytes();
        member.commit(new Command.Enrol(ENROLLED, new Enrolment.Floor(at, Optional.of(vote))));

        assertThat(LackingKey.first(member.ledger(), List.of(STRANGE))
                        .orElseThrow()
                        .toDo())
                .hasValueSatisfying(text -> assertThat(text)
                        .contains("softsign show", "raftkms reload")
                        .doesNotContain("--retire"));
    }

    @Test
    void aMemberThatHasNoKeyInItsPlaceLacksConfiguration() {
        enrol(ENROLLED);
        enrol(ON_ANOTHER_CHAIN);

        Optional<Failure> failure = LackingKey.first(member.ledger(), List.of(ENROLLED));

        assertThat(failure.orElseThrow().code()).isEqualTo(MessageCode.CONFIGURATION_NO_KEY);
        assertThat(failure.get().detail())
                .contains(
                        ON_ANOTHER_CHAIN.publicKey().hex(),
                        " is enrolled on chain chain-2, but this member does not have it");
    }

    @Test
    void keyOfAnotherEnrolledValidatorIsNotTakenForAReplacement() {
        enrol(ENROLLED);
        enrol(STRANGE);

        assertThat(LackingKey.first(member.ledger(), List.of(STRANGE))
                        .orElseThrow()
                        .code())
                .isEqualTo(MessageCode.CONFIGURATION_NO_KEY);
    }

    private void enrol(KeyId key) {
        member.commit(new Command.Enrol(key, new Enrolment.NewChain(1)));
    }
}
