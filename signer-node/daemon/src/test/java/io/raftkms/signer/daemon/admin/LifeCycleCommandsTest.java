package io.raftkms.signer.daemon.admin;

import static io.raftkms.signer.daemon.admin.TestPlans.raise;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.LowerRequest;
import io.raftkms.signer.admin.api.MarkReport;
import io.raftkms.signer.admin.api.PauseReport;
import io.raftkms.signer.admin.api.PauseRequest;
import io.raftkms.signer.admin.api.ResumeRequest;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.api.SubmitRequest;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.marks.export.SealedFile;
import io.raftkms.signer.marks.origin.FirstMarks;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LifeCycleCommandsTest {
    private static final KeyId KEY = new KeyId("chain-1", new RecordedKey(1).publicKey());

    private final FakeMember member = new FakeMember();
    private final LedgerCommands ledger = TestLedger.commands(member, () -> List.of(KEY));

    private TestPlans plans;

    @BeforeEach
    void leadAKeyEnrolledFromHeightOne(@TempDir Path directory) {
        plans = TestPlans.of(member, ledger, directory);
        member.lead(1);
        member.commitAtOnce();
        member.commit(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
    }

    @Test
    void pausedKeysAreReportedAsTheyAreNow() {
        PauseReport planned =
                ledger.pause(new PauseRequest("chain-1", null, 9L)).join();
        PauseReport now = ledger.pause(new PauseRequest(null, null, null)).join();
        PauseReport resumed = ledger.resume(new ResumeRequest(null, null)).join();

        assertThat(planned.keys()).singleElement().satisfies(key -> {
            assertThat(key.state()).isEqualTo("paused");
            assertThat(key.pausedFrom()).isEqualTo(9L);
        });
        assertThat(now.keys().get(0).pausedFrom()).isNull();
        assertThat(resumed.keys().get(0).state()).isEqualTo("enrolled");
    }

    @Test
    void pauseOfNothingIsRefused() {
        assertThatThrownBy(ledger.pause(new PauseRequest("chain-9", null, null))::join)
                .satisfies(failed -> assertCode(failed, MessageCode.PAUSE_REFUSED))
                .hasMessageContaining("no such key is enrolled");
        assertThatThrownBy(() -> ledger.pause(new PauseRequest(null, "00", null)))
                .satisfies(failed -> assertCode(failed, MessageCode.USAGE));
        assertThatThrownBy(() -> ledger.pause(new PauseRequest(null, null, 0L)))
                .satisfies(failed -> assertCode(failed, MessageCode.USAGE));
    }

    @Test
    void raisedMarkIsReportedAndNeverGoesDown() {
        EnrolmentReport report = plans.submit(raise(50, Statement.IGNORE_RPC));

        assertThat(report.mark().height()).isEqualTo(50);
        assertThat(report.already()).isFalse();
        assertThatThrownBy(() -> plans.submit(raise(49, Statement.IGNORE_RPC)))
                .satisfies(failed -> assertCode(failed, MessageCode.RAISE_REFUSED))
                .hasMessageContaining("the high-water mark is already at ");
    }

    @Test
    void markIsLoweredOnlyWhilePausedAndTheReasonIsShown() {
        plans.submit(raise(50, Statement.IGNORE_RPC));
        LowerRequest request = new LowerRequest("chain-1", null, 20L, null, null, true, "restarted at 21");

        LowerRequest unexplained = new LowerRequest("chain-1", null, 20L, null, null, true, null);

        assertThatThrownBy(() -> ledger.checkLower(unexplained))
                .satisfies(failed -> assertCode(failed, MessageCode.LOWER_REFUSED))
                .hasMessageContaining("only while the key is paused at every height");
        assertThatThrownBy(ledger.lower(request)::join)
                .satisfies(failed -> assertCode(failed, MessageCode.LOWER_REFUSED))
                .hasMessageContaining("the high-water mark can be lowered only while the key is paused at every height;"
                        + " run: raftkms pause ");
        ledger.pause(new PauseRequest(null, null, null)).join();
        assertThat(ledger.checkLower(unexplained).join().mark().height()).isEqualTo(20);
        assertThat(member.ledger().keys().get(0).mark().height()).isEqualTo(50);
        MarkReport report = ledger.lower(request).join();

        assertThat(report.mark().height()).isEqualTo(20);
        assertThat(LedgerReport.keys(member.ledger()).get(0).lowering().reason())
                .isEqualTo("restarted at 21");
        assertThatThrownBy(() -> ledger.lower(new LowerRequest("chain-1", null, 2L, null, null, false, null)))
                .satisfies(failed -> assertCode(failed, MessageCode.USAGE));
    }

    @Test
    void sealedKeyIsImportedFromAboveItsSealOnly() {
        member.commit(new Command.Raise(KEY, new Enrolment.Floor(at(12), Optional.empty())));
        member.commit(new Command.Seal(KEY));

        assertThatThrownBy(() -> plans.submit(file(12, false)))
                .satisfies(failed -> assertCode(failed, MessageCode.IMPORT_REFUSED))
                .hasMessageContaining("the key is sealed at ")
                .hasMessageContaining("another signer may be using it")
                .hasMessageContaining("newest state file");
        assertThat(plans.submit(file(13, false)).mark().height()).isEqualTo(13);
    }

    @Test
    void ownExportForTmkmsDoesNotOpenTheSeal() {
        member.commit(new Command.Raise(KEY, new Enrolment.Floor(HeightRoundStep.endOf(100), Optional.empty())));
        member.commit(new Command.Seal(KEY));
        byte[] exported = SealedFile.of(member.ledger().key(KEY).orElseThrow()).tmkms();

        assertThatThrownBy(() -> plans.submit(TestPlans.importing(exported, false)))
                .hasMessageContaining("the key is sealed at ");
        assertThat(member.ledger().key(KEY)).get().matches(KeyState::sealed);
    }

    @Test
    void pauseOfAllChainsKeepsThePauseOfARecovery() {
        KeyId recovered = new KeyId("chain-2", KEY.publicKey());
        member.commit(new Command.FinalizeUpgrade(KnownVersions.newest()));
        member.commit(new Command.Enrol(recovered, new Enrolment.Floor(at(5), Optional.empty()), true, true));

        ledger.pause(new PauseRequest(null, null, null)).join();

        assertThat(member.ledger().keys()).allMatch(KeyState::paused);
        assertThat(member.ledger().key(recovered)).get().matches(KeyState::pausedForRecovery);
    }

    @Test
    void pauseOfOneChainKeepsThePauseOfARecoveryThatMayStillSealTheKey(@TempDir Path home) {
        KeyId recovered = new KeyId("chain-2", KEY.publicKey());
        member.commit(new Command.FinalizeUpgrade(KnownVersions.newest()));
        member.commit(new Command.Enrol(recovered, new Enrolment.Floor(at(5), Optional.empty()), true, true));
        LedgerCommands withoutRecoveryFile = new LedgerCommands(
                member,
                TestLedger.view(member, List::of),
                List::of,
                TestParts.planningWithoutRpc(member, () -> FirstMarks.of(home)),
                (id, word) -> {});

        withoutRecoveryFile.pause(new PauseRequest("chain-2", null, null)).join();
        assertThat(member.ledger().key(recovered)).get().matches(KeyState::pausedForRecovery);

        ledger.pause(new PauseRequest("chain-2", null, null)).join();
        assertThat(member.ledger().key(recovered)).get().matches(key -> key.paused() && !key.pausedForRecovery());
    }

    @Test
    void enrolledKeyIsImportedAgainOnlyToRaiseIt() {
        assertThatThrownBy(() -> plans.submit(file(12, false)))
                .satisfies(failed -> assertCode(failed, MessageCode.ENROLMENT_REFUSED))
                .hasMessageContaining("the key is already enrolled on chain chain-1 as ")
                .hasMessageContaining("--raise");
        assertThat(plans.submit(file(12, true)).mark().height()).isEqualTo(12);
    }

    @Test
    void dryRunSaysWhatWouldBeCommittedAndCommitsNothing() {
        EnrolmentReport plan = plans.dryRun(file(12, true));
        assertThat(plan.action()).isEqualTo(EnrolmentReport.RAISE);

        assertThat(plan.file()).isEqualTo("priv_validator_state.json");
        assertThatThrownBy(() -> plans.dryRun(file(12, false)))
                .satisfies(failed -> assertCode(failed, MessageCode.ENROLMENT_REFUSED));

        member.commit(new Command.Raise(KEY, new Enrolment.Floor(at(12), Optional.empty())));
        member.commit(new Command.Seal(KEY));
        assertThatThrownBy(() -> plans.dryRun(file(12, false)))
                .satisfies(failed -> assertCode(failed, MessageCode.IMPORT_REFUSED))
                .hasMessageContaining("sealed at");
        assertThat(plans.dryRun(file(13, false)).action()).isEqualTo(EnrolmentReport.UNSEAL);
        assertThat(member.submitted).isEmpty();
        assertThat(member.ledger().key(KEY).orElseThrow().sealed()).isTrue();
    }

    private static HeightRoundStep at(long height) {
        return HeightRoundStep.endOf(height);
    }

    private static SubmitRequest file(long height, boolean raise) {
        return TestPlans.importing(TestPlans.stateFile(height), raise);
    }

    private static void assertCode(Throwable failed, MessageCode code) {
        Throwable cause = failed instanceof CompletionException ? failed.getCause() : failed;
        assertThat(cause).isInstanceOf(CommandException.class);
        assertThat(((CommandException) cause).failures().get(0).code()).isEqualTo(code);
    }
}
