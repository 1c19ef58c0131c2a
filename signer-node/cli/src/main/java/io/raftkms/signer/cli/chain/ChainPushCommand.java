package io.raftkms.signer.cli.chain;

import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.ChangingCommand;
import io.raftkms.signer.cli.options.ConfirmedReceivers;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.KeyPush;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms chain push}. */
@Command(
        name = "push",
        description = {
            "Send this member's whole keys to the members that do not have them, such as a new member. This"
                    + " includes stored keys that no chain uses.",
            "The command never sends key shares. A member that lacks a share needs a repair instead. The command"
                    + " prepares that member, and prints the repair commands for you to run."
        },
        exitCodeList = {
            ExitHelp.OK + "every reachable member has the whole keys; unreachable members are listed",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION,
            ExitHelp.KEY + "you did not confirm, or a key could not be stored: repeat the command",
            ExitHelp.NOT_RUNNING,
            ExitHelp.REFUSED + "the cluster does not define a chain"
        })
final class ChainPushCommand extends ChangingCommand<KeyPush.Result> {
    @Parameters(paramLabel = "ID", arity = "0..*", description = "Send only the keys of these chains (default: all).")
    private List<String> chains;

    @Option(names = "--yes", description = "Do not ask for confirmation. A new receiver of keys also needs --to.")
    private boolean yes;

    @Mixin
    private ConfirmedReceivers receivers = new ConfirmedReceivers();

    ChainPushCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected KeyPush.Result run(ChainClient cluster) {
        return new KeyPush(cluster.connection(), err(), yes, receivers.to(), environment.random())
                .complete(chains, dryRun(), partly -> {
                    partly.print(err());
                    err().flush();
                });
    }

    @Override
    protected void print(KeyPush.Result result, PrintWriter out) {
        if (result.repairs().isEmpty()
                && result.members().stream().allMatch(one -> one.keys().isEmpty())) {
            out.println("No reachable member needs a key from this member.");
        }
        result.print(out);
    }
}
