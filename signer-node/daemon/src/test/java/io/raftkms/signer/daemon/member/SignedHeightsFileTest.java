package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.marks.origin.SignedHeights;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SignedHeightsFileTest {
    private static final KeyId KEY = new KeyId("chain-1", new RecordedKey(1).publicKey());

    @TempDir
    private Path home;

    @Test
    void isWrittenOnceTheMemberHasAppliedItsPast() throws Exception {
        FakeMember member = new FakeMember();
        member.startWith(KEY);
        member.commit(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        member.commit(new Command.Raise(KEY, new Enrolment.Floor(HeightRoundStep.endOf(40), Optional.empty())));
        SignedHeightsFile record = new SignedHeightsFile(member, home);

        record.check();
        assertThat(home.resolve(SignedHeights.FILE)).doesNotExist();
        member.catchUp();
        record.check();

        assertThat(Files.readString(home.resolve(SignedHeights.FILE))).contains("\"height\" : 140", "Never edit");
    }

    /** An old copy of data/ was put in its place. */
    @Test
    void keySignsNothingBelowTheRecordIfItsDataIsOlder() throws Exception {
        FakeMember member = signedUpTo(1000);
        new SignedHeightsFile(member, home).check();

        FakeMember older = signedUpTo(800);
        older.lead(1);
        older.commitAtOnce();
        SignedHeightsFile record = new SignedHeightsFile(older, home);
        assertThat(record.isAheadOfLedger(KEY)).isTrue();
        record.check();

        assertThat(record.isAheadOfLedger(KEY)).isFalse();
        assertThat(older.ledger().key(KEY).orElseThrow().mark()).isEqualTo(HeightRoundStep.endOf(1100));
    }

    @Test
    void markOfARestoredHomeIsInDoubtButNotThatOfARestartedOne() throws Exception {
        Path identity =
                Files.writeString(Files.createDirectory(home.resolve("data")).resolve("identity.json"), "{}");
        FakeMember member = signedUpTo(1000);
        member.lead(1);
        member.commitAtOnce();
        // The ledger believes the marks of keys that have signed when it gets the rule.
        member.commit(new Command.FinalizeUpgrade(KnownVersions.oldestWritten()));
        assertThat(member.ledger().key(KEY).orElseThrow().doubt()).isEmpty();
        new SignedHeightsFile(member, home).check();
        Files.setPosixFilePermissions(identity, PosixFilePermissions.fromString("r--------"));
        assertThat(new SignedHeightsFile(member, home).isAheadOfLedger(KEY)).isFalse();

        Path copy = Files.copy(identity, home.resolve("copy"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.move(copy, identity, StandardCopyOption.REPLACE_EXISTING);
        SignedHeightsFile restored = new SignedHeightsFile(member, home);
        assertThat(restored.isAheadOfLedger(KEY)).isTrue();
        restored.check();

        assertThat(member.ledger().key(KEY).orElseThrow().doubt().orElseThrow().trust())
                .isEqualTo(MarkTrust.NONE);
        assertThat(restored.isAheadOfLedger(KEY)).isFalse();
        assertThat(restored.isRestored(KEY)).isTrue();

        restored.check();
        SignedHeightsFile restarted = new SignedHeightsFile(member, home);
        assertThat(restarted.isRestored(KEY)).isTrue();
        long since =
                member.ledger().key(KEY).flatMap(KeyState::awaitsConfirmation).orElseThrow();
        member.commit(new Command.Confirm(KEY, since, 1010));
        assertThat(restarted.isRestored(KEY)).isFalse();
        restarted.check();
        assertThat(SignedHeights.in(home).restored()).isEmpty();
    }

    @Test
    void aRestoreInPlaceMakesTheMarkUnconfirmedWithoutMovingItEvenAfterACrash() throws Exception {
        DataDirectory data = new DataDirectory(Files.createDirectory(home.resolve("data")));
        FakeMember member = signedUpTo(1000);
        member.commitAtOnce();
        member.commit(new Command.FinalizeUpgrade(KnownVersions.firstWithConfirmations()));
        Files.createFile(data.restored());

        new SignedHeightsFile(member, home).check();
        SignedHeightsFile afterCrash = new SignedHeightsFile(member, home);
        assertThat(afterCrash.isAheadOfLedger(KEY)).as("it has not led yet").isTrue();
        member.lead(1);
        afterCrash.check();

        KeyState state = member.ledger().key(KEY).orElseThrow();
        assertThat(state.doubt().orElseThrow().trust()).isEqualTo(MarkTrust.NONE);
        assertThat(state.mark()).isEqualTo(HeightRoundStep.endOf(1000));
        assertThat(afterCrash.isAheadOfLedger(KEY)).isFalse();
        assertThat(data.restored()).doesNotExist();
    }

    @Test
    void aMarkThatIsConfirmedBetweenTwoChecksIsNotDistrustedAgain() throws Exception {
        DataDirectory data = new DataDirectory(Files.createDirectory(home.resolve("data")));
        Files.createFile(data.restored());
        FakeMember member = signedUpTo(1000);
        member.lead(1);
        member.commit(new Command.FinalizeUpgrade(KnownVersions.firstWithConfirmations()));
        SignedHeightsFile record = new SignedHeightsFile(member, home);
        record.check();
        member.commit(member.lastSubmitted());
        long since =
                member.ledger().key(KEY).orElseThrow().doubt().orElseThrow().since();
        member.commit(new Command.Confirm(KEY, since, 1002));
        assertThat(member.ledger().key(KEY).orElseThrow().doubt()).isEmpty();

        assertThat(record.isAheadOfLedger(KEY)).isFalse();
        record.check();

        assertThat(member.submitted).hasSize(1);
        assertThat(data.restored()).doesNotExist();
    }

    /** The key may have signed the first blocks since the backup. */
    @Test
    void aCopyFromBeforeTheFirstSignatureIsNotTrustedAsANewChain() throws Exception {
        Path identity =
                Files.writeString(Files.createDirectory(home.resolve("data")).resolve("identity.json"), "{}");
        FakeMember member = new FakeMember();
        member.lead(1);
        member.commitAtOnce();
        member.commit(new Command.FinalizeUpgrade(KnownVersions.oldestWritten()));
        member.commit(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        new SignedHeightsFile(member, home).check();
        assertThat(member.ledger().key(KEY).orElseThrow().doubt().orElseThrow().trust())
                .isEqualTo(MarkTrust.WAITING_CHAIN);

        Files.move(Files.copy(identity, home.resolve("copy")), identity, StandardCopyOption.REPLACE_EXISTING);
        new SignedHeightsFile(member, home).check();

        assertThat(member.ledger().key(KEY).orElseThrow().doubt().orElseThrow().trust())
                .isEqualTo(MarkTrust.NONE);
    }

    @Test
    void handedOverKeyIsNotEnrolledAgainWhenTheDataIsLost() throws Exception {
        FakeMember member = signedUpTo(1000);
        new SignedHeightsFile(member, home).check();
        member.commit(new Command.Seal(KEY));
        new SignedHeightsFile(member, home).check();

        assertThatThrownBy(() -> FirstMarks.of(home)
                        .requireInit(KEY, new Enrolment.Floor(HeightRoundStep.endOf(9000), Optional.empty())))
                .hasMessageContaining("was handed to another signer or cluster");
    }

    private static FakeMember signedUpTo(long height) {
        FakeMember member = new FakeMember();
        member.commit(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        member.commit(new Command.Raise(KEY, new Enrolment.Floor(HeightRoundStep.endOf(height), Optional.empty())));
        return member;
    }

    @Test
    void memberSignsOnWhereItCannotBeWritten() throws Exception {
        FakeMember member = new FakeMember();
        member.commit(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        member.commit(new Command.Raise(KEY, new Enrolment.Floor(HeightRoundStep.endOf(40), Optional.empty())));
        Path missing = home.resolve("missing");

        SignedHeightsFile record = new SignedHeightsFile(member, missing);
        record.check();

        assertThat(missing).doesNotExist();
        assertThat(record.warning().orElseThrow().cause()).contains("cannot update signed.json");
    }
}
