package io.raftkms.signer.cli.state;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.FreeReport;
import io.raftkms.signer.admin.api.FreeRequest;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.MemberCommand;
import io.raftkms.signer.cli.state.StateCommand.KeyOption;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.host.TerminalQuestion;
import io.raftkms.signer.operator.text.Text;
import java.io.Console;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code raftkms state free}. */
@Command(
        name = "free",
        description = {
            "Cancel a guessed vote that a member reserved before it failed. The key can then sign a different vote"
                    + " at the same position. You need this command only if the chain is halted and waiting for your"
                    + " validator. If the chain keeps running, your validator only misses that one vote.",
            "A failed member usually cancels its guessed vote when it restarts. If the guess remains, transfer"
                    + " leadership to the restarted member, and run this command on that member. Then restart the"
                    + " validator node, so that it repeats its request."
        },
        exitCodeList = {
            ExitHelp.OK + "no guessed vote is left",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION_OR_CHAIN,
            ExitHelp.NOT_RUNNING,
            ExitHelp.REFUSED + "the vote may have been signed, you did not confirm, or another member is the leader",
            ExitHelp.NO_LEADER_IN_TIME
        })
final class StateFreeCommand extends MemberCommand<FreeReport> {
    @Mixin
    private KeyOption key;

    StateFreeCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected void check(Configuration configuration) {
        key.requireConfigured(configuration);
    }

    @Override
    protected FreeReport ask(MemberConnection connection) {
        LedgerReport ledger = connection.ledger();
        boolean open = ledger.keys().stream()
                .filter(one -> one.chainId().equals(key.chainId()) && one.guesses() != null)
                .flatMap(one -> one.guesses().stream())
                .anyMatch(guess -> guess.member().equals(ledger.self()));
        if (open) {
            TerminalQuestion question = new TerminalQuestion(MessageCode.FREE_REFUSED, null);
            Console console = question.console();
            console.printf("If this member's disk was ever restored from a backup, or copied, the key can"
                    + " double-sign.%n");
            question.require(
                    "never",
                    "Type \"never\" if the disk was neither restored nor copied since the member failed: ",
                    "\"never\"");
        }
        return connection.call(AdminRoute.FREE, new FreeRequest(key.chainId(), key.publicKey()));
    }

    @Override
    protected void print(FreeReport report, PrintWriter out) {
        if (report.freed().isEmpty()) {
            out.println("no guessed vote was left on chain " + report.chainId());
        }
        report.freed()
                .forEach(at -> out.println(
                        "canceled the guessed vote at " + Text.mark(at) + "; now restart the validator node"));
    }
}
