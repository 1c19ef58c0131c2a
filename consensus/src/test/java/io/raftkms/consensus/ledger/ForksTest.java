package io.raftkms.consensus.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.RefusalReason;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.Secp256k1;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalProposal;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What version 4 adds for forks: two more forms of sign bytes, and a key that has two forms. */
class ForksTest {
    private static final String CHAIN = "chain-a";
    private static final KeyId KEY = TestKeys.key(CHAIN, 1);
    private static final KeyId COMPRESSED = ofOneSecret(CHAIN, KeyType.SECP256K1_ETH);
    private static final KeyId UNCOMPRESSED = ofOneSecret(CHAIN, KeyType.SECP256K1_ETH_UNCOMPRESSED);
    private static final ByteString HASH = ByteString.copyFrom(new byte[32]);
    private static final BlockId BLOCK = new BlockId(HASH, 1, HASH);
    private static final CanonicalVote DATED = new CanonicalVote(1, 1, 0, BLOCK, Instant.EPOCH, CHAIN);

    private LedgerState state = LedgerState.EMPTY;
    private long index;

    static List<Reservation> ofForks() {
        return List.of(reservation(DATED.undated()), reservation(proposal(BLOCK)));
    }

    @ParameterizedTest
    @MethodSource("ofForks")
    void olderEntryStillFindsTheBytesMalformed(Reservation request) {
        apply(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        apply(new Command.Reserve(KEY, reservation(new CanonicalVote(2, 1, 0, BLOCK, Instant.EPOCH, CHAIN))));
        apply(new Command.FinalizeUpgrade(4));

        for (int version = 1; version < 4; version++) {
            Transition replayed = state.apply(new Entry(version, new Command.Reserve(KEY, request)), ++index);

            assertThat(replayed.answer())
                    .isInstanceOfSatisfying(
                            Answer.Decided.class,
                            decided -> assertRefused(decided.decision(), RefusalReason.MALFORMED));
            assertThat(replayed.next()).isSameAs(state);
        }
    }

    @ParameterizedTest
    @MethodSource("ofForks")
    void stateFileIsImportedOnlyAfterTheUpgrade(Reservation signed) {
        Enrolment.Floor floor = new Enrolment.Floor(signed.at(), Optional.of(signed.signBytes()));
        apply(new Command.FinalizeUpgrade(3));
        assertThat(apply(new Command.Enrol(KEY, floor)))
                .isInstanceOfSatisfying(
                        Answer.EnrolmentRefused.class,
                        refused -> assertThat(refused.reason()).contains("finalize-upgrade"));

        apply(new Command.FinalizeUpgrade(4));

        assertThat(apply(new Command.Enrol(KEY, floor))).isEqualTo(new Answer.Enrolled(signed.at(), false));
        assertThat(ask(signed)).isEqualTo(new Decision.Reuse(signed.at(), signed.signBytes()));
        assertThat(LedgerState.decode(state.encoded())).isEqualTo(state);
    }

    @Test
    void positionHasOneSignatureWhateverItsForm() {
        apply(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        apply(new Command.Reserve(KEY, reservation(new CanonicalProposal(1, 0, -1, BLOCK, Instant.EPOCH, CHAIN))));
        apply(new Command.FinalizeUpgrade(4));

        assertRefused(ask(reservation(proposal(BLOCK))), RefusalReason.CONFLICT);
        assertThat(ask(reservation(DATED.undated()))).isInstanceOf(Decision.Reserve.class);
        assertThat(ask(reservation(DATED.undated()))).isInstanceOf(Decision.Reuse.class);
        assertRefused(ask(reservation(DATED)), RefusalReason.CONFLICT);
    }

    @Test
    void otherFormOfASecretSignsOnlyAboveTheSealOfTheFirst() {
        apply(new Command.FinalizeUpgrade(4));
        apply(new Command.Enrol(COMPRESSED, floor(20)));
        assertTwinRefused(new Command.Enrol(UNCOMPRESSED, floor(30)));

        apply(new Command.Seal(COMPRESSED));
        assertTwinRefused(new Command.Enrol(UNCOMPRESSED, floor(19)));
        assertThat(apply(new Command.Enrol(UNCOMPRESSED, floor(20)))).isInstanceOf(Answer.Enrolled.class);
        assertTwinRefused(new Command.Unseal(COMPRESSED, floor(30), false));

        apply(new Command.Raise(UNCOMPRESSED, floor(40), false));
        apply(new Command.Seal(UNCOMPRESSED));
        assertTwinRefused(new Command.Unseal(COMPRESSED, floor(30), false));
        assertThat(apply(new Command.Unseal(COMPRESSED, floor(41), false))).isInstanceOf(Answer.Unsealed.class);
    }

    @Test
    void rotationDoesNotBringInTheOtherFormOfAKeyThatSigns() {
        apply(new Command.FinalizeUpgrade(4));
        apply(new Command.Enrol(COMPRESSED, floor(20)));
        apply(new Command.Enrol(KEY, floor(30)));

        assertTwinRefused(new Command.Rotate(KEY, UNCOMPRESSED.publicKey(), false));
    }

    @Test
    void sameSecretIsAnotherValidatorOnAnotherChainOrWithAnotherDigest() {
        apply(new Command.FinalizeUpgrade(4));
        apply(new Command.Enrol(COMPRESSED, floor(20)));

        for (KeyId other : List.of(
                ofOneSecret("chain-b", KeyType.SECP256K1_ETH_UNCOMPRESSED), ofOneSecret(CHAIN, KeyType.SECP256K1))) {
            assertThat(apply(new Command.Enrol(other, floor(1)))).isInstanceOf(Answer.Enrolled.class);
        }
    }

    @Test
    void enrollingAnUnchangedKeyGivesItsOwnAnswerDespiteItsOtherForm() {
        apply(new Command.FinalizeUpgrade(4));
        apply(new Command.Enrol(COMPRESSED, floor(20)));
        apply(new Command.Seal(COMPRESSED));
        Answer alone = apply(new Command.Enrol(COMPRESSED, floor(20)));
        apply(new Command.Enrol(UNCOMPRESSED, floor(20)));

        assertThat(apply(new Command.Enrol(COMPRESSED, floor(20)))).isEqualTo(alone);
    }

    @Test
    void advisesAnExportOnlyIfTheOtherFormIsNotSealed() {
        Command tooLow = new Command.Enrol(UNCOMPRESSED, floor(19));
        apply(new Command.FinalizeUpgrade(4));
        apply(new Command.Enrol(COMPRESSED, floor(20)));

        assertThat(((Answer.EnrolmentRefused) apply(tooLow)).reason()).contains("state export");
        apply(new Command.Seal(COMPRESSED));
        assertThat(((Answer.EnrolmentRefused) apply(tooLow)).reason()).doesNotContain("state export");
    }

    private void assertTwinRefused(Command command) {
        LedgerState before = state;
        assertThat(apply(command).toString()).contains("Refused", "secp256k1eth");
        assertThat(state).isSameAs(before);
    }

    private static void assertRefused(Decision decision, RefusalReason reason) {
        assertThat(decision)
                .isInstanceOfSatisfying(
                        Decision.Refuse.class,
                        refuse -> assertThat(refuse.reason()).isEqualTo(reason));
    }

    private Decision ask(Reservation request) {
        return ((Answer.Decided) apply(new Command.Reserve(KEY, request))).decision();
    }

    private Answer apply(Command command) {
        Transition transition = state.apply(new Entry(state.version(), command), ++index);
        state = transition.next();
        return transition.answer();
    }

    private static CanonicalProposal proposal(BlockId blob) {
        return new CanonicalProposal(1, 0, -1, BLOCK, Instant.EPOCH, CHAIN, blob);
    }

    private static Reservation reservation(CanonicalMessage message) {
        return new Reservation(message.at().orElseThrow(), message.signBytes());
    }

    private static Enrolment.Floor floor(long height) {
        return new Enrolment.Floor(HeightRoundStep.endOf(height), Optional.empty());
    }

    private static KeyId ofOneSecret(String chainId, KeyType type) {
        byte[] secret = new byte[Secp256k1.SECRET_BYTES];
        secret[0] = 1;
        return new KeyId(chainId, Secp256k1.publicKey(type, secret).orElseThrow());
    }
}
