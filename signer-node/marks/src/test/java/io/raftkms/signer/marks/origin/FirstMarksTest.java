package io.raftkms.signer.marks.origin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.ChainKey;
import io.raftkms.signer.admin.api.RecoveryFile;
import io.raftkms.signer.admin.api.RecoveryRecord;
import io.raftkms.signer.marks.export.ExportFormat;
import io.raftkms.signer.marks.export.SealedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FirstMarksTest {
    private static final KeyId KEY = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private static final KeyId NEW_CHAIN = new KeyId("chain-2", KEY.publicKey());
    private static final HeightRoundStep AT = new HeightRoundStep(20, 0, Step.PRECOMMIT);

    @TempDir
    private Path home;

    @Test
    void homeWithoutFilesTakesAnyMark() {
        FirstMarks marks = FirstMarks.of(home);

        marks.requireFile(KEY, AT);
        marks.requireInit(KEY, new Enrolment.NewChain(1));
        assertThat(marks.advice(KEY).sentence()).endsWith("raftkms chain take-over chain-1 -c FILE");
        assertThat(marks.acceptsStateFilesOf("chain-1")).isTrue();
    }

    @Test
    void recoveredHomeTakesOnlyTheRecoveryForTheKeysInIt() throws Exception {
        made(HomeOrigin.RECOVER);
        FirstMarks marks = FirstMarks.of(home);

        assertRefused(() -> marks.requireFile(KEY, AT), "earlier cluster", "raftkms state recover");
        assertRefused(() -> marks.requireInit(KEY, new Enrolment.NewChain(1)), "raftkms state recover");
        assertRefused(() -> marks.requireInit(KEY, floor(1_000_000)), "raftkms state recover");
        assertThat(marks.advice(KEY).sentence()).contains("state recover").doesNotContain("state import", "state init");
        marks.requireInit(NEW_CHAIN, new Enrolment.NewChain(1));
    }

    @Test
    void linksOfTheLostClusterCountUntilTheMarkIsConfirmed() throws Exception {
        made(HomeOrigin.RECOVER);
        FirstMarks marks = FirstMarks.of(home);
        KeyState state = KeyState.enrolled(KEY, floor(20)).doubted(MarkTrust.WITHOUT_FILE, 1);
        assertThat(marks.lostLinks(KEY, Optional.of(state))).isEqualTo(LostLinks.UNKNOWN);

        List<RecoveryRecord.Fenced> old =
                List.of(new RecoveryRecord.Fenced("a", "wiped", List.of("10.0.0.1:1: refused")));
        RecoveryRecord record = new RecoveryRecord(
                "", "old-1", "new-1", "", "", 0, false, List.of(), old, List.of(), List.of(), null, null);
        Files.write(home.resolve(RecoveryFile.NAME), RecoveryFile.encode(record));

        assertThat(marks.lostLinks(KEY, Optional.of(state)).hosts()).containsExactly("10.0.0.1");
        assertThat(marks.lostLinks(KEY, Optional.of(state.confirmed(22)))).isEqualTo(LostLinks.NONE);
        assertThat(marks.lostLinks(NEW_CHAIN, Optional.empty())).isEqualTo(LostLinks.NONE);
    }

    @Test
    void unfinishedGrowthTakesNoMark() throws Exception {
        made(HomeOrigin.GROW);
        FirstMarks marks = FirstMarks.of(home);

        assertRefused(() -> marks.requireFile(KEY, AT), "raftkms 0.3.1");
        assertRefused(() -> marks.requireInit(KEY, new Enrolment.NewChain(1)), "raftkms 0.3.1");
        marks.requireInit(NEW_CHAIN, new Enrolment.NewChain(1));
    }

    @Test
    void memberThatHasSignedAndLostItsDataStartsOnlyAboveThat() throws Exception {
        FakeMember member = new FakeMember();
        member.commit(new Command.Enrol(KEY, new Enrolment.Floor(AT, Optional.empty())));
        assertThat(SignedHeights.in(home).with(member.ledger().keys()))
                .as("nothing was signed here")
                .isEmpty();
        member.commit(new Command.Raise(KEY, floor(60)));
        SignedHeights.in(home).with(member.ledger().keys()).orElseThrow().write(home);

        FirstMarks marks = FirstMarks.of(home);

        assertRefused(
                () -> marks.requireFile(KEY, AT),
                "this member may have signed on chain ",
                " up to height 160",
                "state init",
                "--height H");
        assertRefused(() -> marks.requireInit(KEY, new Enrolment.NewChain(1)), "state init", "--height H");
        assertRefused(() -> marks.requireInit(KEY, floor(159)), "--height H", "--height 160");
        marks.requireInit(KEY, floor(160));
        marks.requireInit(NEW_CHAIN, new Enrolment.NewChain(1));
        assertThat(marks.acceptsStateFilesOf("chain-1")).isFalse();
    }

    @Test
    void memberThatSealedAKeyAndLostItsDataTakesNoneOfItsOwnExports() throws Exception {
        FakeMember member = new FakeMember();
        member.commit(new Command.Enrol(KEY, floor(100)));
        then(SignedHeights.in(home), member, new Command.Seal(KEY)).write(home);
        SealedFile sealed = SealedFile.of(member.ledger().key(KEY).orElseThrow());
        FirstMarks marks = FirstMarks.of(home);

        for (byte[] export : List.of(sealed.nodeFile(ExportFormat.FILEPV, Optional.empty()), sealed.tmkms())) {
            HeightRoundStep at = StateFile.parse(export).at();
            assertRefused(() -> marks.requireFile(KEY, at), "was handed to another signer");
        }
        assertRefused(() -> marks.requireInit(KEY, floor(5000)), "was handed to another signer");
        marks.requireFile(KEY, new HeightRoundStep(101, 0, Step.PREVOTE));
    }

    @Test
    void recordOfSignedHeightsChangesSeldomAndFollowsALoweringAndASeal() throws Exception {
        FakeMember member = new FakeMember();
        member.commit(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        SignedHeights now = then(SignedHeights.in(home), member, new Command.Raise(KEY, floor(60)));
        assertThat(now.of(KEY)).hasValue(160);

        member.commit(new Command.Raise(KEY, floor(110)));
        assertThat(now.with(member.ledger().keys())).isEmpty();
        now = then(now, member, new Command.Raise(KEY, floor(111)));
        assertThat(now.of(KEY)).hasValue(211);

        member.commit(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty())));
        now = then(now, member, new Command.Lower(KEY, HeightRoundStep.endOf(5), true, "restarted"));
        assertThat(now.of(KEY)).hasValue(105);
        assertThat(then(now, member, new Command.Seal(KEY)).of(KEY)).hasValue(5);
    }

    @Test
    void damagedFileStopsEveryEnrolment() throws Exception {
        for (String file : List.of(SignedHeights.FILE, HomeOrigin.FILE)) {
            Files.writeString(home.resolve(file), "{\"format\": 1, \"ke");

            assertRefused(() -> FirstMarks.of(home).requireInit(KEY, floor(99)), file + " cannot be read");
            assertThat(FirstMarks.of(home).advice(KEY).sentence()).contains(file);
        }
    }

    private static SignedHeights then(SignedHeights before, FakeMember member, Command command) {
        member.commit(command);
        return before.with(member.ledger().keys()).orElseThrow();
    }

    private void made(String by) throws IOException {
        ChainKey key = new ChainKey(KEY.chainId(), KEY.publicKey().hex());
        Files.writeString(
                home.resolve(HomeOrigin.FILE),
                HomeOrigin.of(by, "new-1", List.of(key)).text());
    }

    private static Enrolment.Floor floor(long height) {
        return new Enrolment.Floor(HeightRoundStep.endOf(height), Optional.empty());
    }

    private static void assertRefused(ThrowingCallable enrolment, String... texts) {
        assertThatThrownBy(enrolment).isInstanceOfSatisfying(CommandException.class, refused -> {
            assertThat(refused.failures().get(0).code()).isEqualTo(MessageCode.ENROLMENT_ELSEWHERE);
            assertThat(refused.failures().get(0).detail()
                            + refused.failures().get(0).toDo().orElseThrow())
                    .contains(texts);
        });
    }
}
