package io.raftkms.signer.command.cli;

import io.raftkms.signer.command.cli.StateCommand.KeyOption;
import io.raftkms.signer.command.cli.Terminal.Question;
import io.raftkms.signer.common.config.Configuration;
import io.raftkms.signer.common.message.MessageCode;
import io.raftkms.signer.member.admin.AdminApi.FreeReport;
import io.raftkms.signer.member.admin.AdminApi.FreeRequest;
import io.raftkms.signer.member.admin.AdminApi.LedgerReport;
import io.raftkms.signer.member.admin.AdminRoute;
import java.io.Console;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code raftkms state free}. */
@Command(
        name = "free",
        description = {
            "Let the key sign another vote where a member had guessed one and then died. Needed only if the whole chain"
                    + " waits for this vote: otherwise the validator just misses it.",
            "The member usually returns the guess by itself when it runs again. If it does not, run this command on that"
                    + " member while it leads. Then restart the validator node, so that it asks again."
        },
        exitCodeList = {
            ExitHelp.OK + "no guessed vote is left",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION_OR_CHAIN,
            ExitHelp.NOT_RUNNING,
            ExitHelp.REFUSED
                    + "it is not certain that the vote was not signed, or not confirmed, or another member leads",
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
            Question question = new Question(MessageCode.FREE_REFUSED, null);
            Console console = question.console();
            console.printf(
                    "If this member's disk was ever restored from a backup, or copied, the key can sign twice.%n");
            question.require("never", "Type \"never\" if neither was done since the member died: ", "\"never\"");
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
                        "any vote can be signed again at " + Text.mark(at) + "; now restart the validator node"));
    }
}
