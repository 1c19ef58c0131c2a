package io.raftkms.signer.daemon.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.UpgradeReport;
import io.raftkms.signer.admin.api.UpgradeRequest;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.admin.report.MemberPlace;
import io.raftkms.signer.admin.report.MemberPlaceBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Simulates a build that knows one more version by another constant. */
class UpgradeCommandsTest {
    private static final int OLD = 1;
    private static final int NEW = 2;

    private final FakeMember member = new FakeMember();
    private final LedgerCommands ledger = TestLedger.commands(member, List::of);
    private final List<Integer> asked = new ArrayList<>();

    @BeforeEach
    void lead() {
        member.lead(1);
        member.commitAtOnce();
    }

    @Test
    void refusedWhileAMemberRunsAnOlderProgram() {
        knows(NEW, OLD);

        assertThatThrownBy(commands(NEW).finalizeUpgrade(new UpgradeRequest())::join)
                .satisfies(failed -> assertRefused(failed))
                .hasMessageContaining("log entry version 2: member c supports only versions up to 1")
                .hasMessageContaining("member c supports only versions up to 1");
        assertThat(asked).isEmpty();
    }

    @Test
    void refusedWhileAMemberDoesNotAnswerOrDoesNotTell() {
        member.answerStatus(FakeMember.B, AdminJson.bytes(new MemberFactsBuilder("1").build()));
        member.answerStatus(FakeMember.C, new byte[] {'?'});

        assertThatThrownBy(commands(NEW).finalizeUpgrade(new UpgradeRequest())::join)
                .satisfies(failed -> assertRefused(failed))
                .hasMessageContaining("member b supports only versions up to 0")
                .hasMessageContaining("member c does not report");
        assertThat(asked).isEmpty();
    }

    @Test
    void committedOnceEveryMemberKnowsTheNextVersion() {
        knows(NEW, NEW + 1);

        UpgradeReport report =
                commands(NEW).finalizeUpgrade(new UpgradeRequest()).join();

        assertThat(asked).containsExactly(NEW);
        assertThat(report).isEqualTo(new UpgradeReport(OLD, true));
    }

    @Test
    void nothingIsLeftToDoIfNoProgramKnowsANewerVersion() {
        knows(OLD, OLD);

        assertThat(commands(OLD).finalizeUpgrade(new UpgradeRequest()).join()).isEqualTo(new UpgradeReport(OLD, true));
        assertThat(member.submitted).isEmpty();
    }

    @Test
    void leaderOfTheOldBuildIsNamed() {
        knows(NEW, NEW);

        assertThatThrownBy(commands(OLD).finalizeUpgrade(new UpgradeRequest())::join)
                .satisfies(failed -> assertRefused(failed))
                .hasMessageContaining("upgrade member " + member.self().name());
    }

    @Test
    void onlyTheLeaderFinalizes() {
        member.follow(FakeMember.B, 2);

        assertThatThrownBy(() -> commands(NEW).finalizeUpgrade(new UpgradeRequest()))
                .isInstanceOfSatisfying(
                        CommandException.class,
                        failed -> assertThat(failed.failures().get(0).code()).isEqualTo(MessageCode.NOT_THE_LEADER));
    }

    /** The ledger of this build knows only one version, so the command that it commits stands for the next version. */
    private UpgradeCommands commands(int newest) {
        return new UpgradeCommands(member, ledger, newest, version -> {
            asked.add(version);
            return new Command.FinalizeUpgrade(OLD);
        });
    }

    private void knows(int b, int c) {
        member.answerStatus(FakeMember.B, facts(b));
        member.answerStatus(FakeMember.C, facts(c));
    }

    private static byte[] facts(int entryVersion) {
        MemberPlace place = new MemberPlaceBuilder()
                .appliedIndex(1)
                .entryVersion(entryVersion)
                .build();
        return AdminJson.bytes(new MemberFactsBuilder("1").place(place).build());
    }

    private static void assertRefused(Throwable failed) {
        Throwable cause = failed instanceof CompletionException ? failed.getCause() : failed;
        assertThat(((CommandException) cause).failures().get(0).code()).isEqualTo(MessageCode.UPGRADE_REFUSED);
    }
}
