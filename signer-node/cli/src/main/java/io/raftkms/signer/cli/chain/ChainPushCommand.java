package io.raftkms.signer.cli.chain;

import io.raftkms.signer.cli.console.Environment;
import io.raftkms.signer.cli.console.ExitHelp;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms chain push}. */
@Command(
        name = "push",
        description = {
            "Send this member's whole keys to the members that do not have them, such as a new member.",
            "Key shares are never sent. If a member lacks a key share, the command prepares that member for a repair,"
                    + " and prints the repair commands."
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

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Option(
            names = "--to",
            paramLabel = "FINGERPRINT",
            description = "Allow the member with this certificate fingerprint to receive keys. Repeat for several"
                    + " members. With --yes alone, keys go only to members that the sender already knows. The sender"
                    + " knows the voters that were in its raftkms.toml at its first push, but not voters added to"
                    + " that file later. It also knows each member that you confirmed during one of its pushes.")
    private List<String> to = List.of();

    ChainPushCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected KeyPush.Result run(ChainClient cluster) {
        return new KeyPush(cluster.connection(), err(), yes, to, environment.random())
                .complete(chains, dryRun(), partly -> {
                    partly.print(err());
                    err().flush();
                });
    }

    @Override
    protected void print(KeyPush.Result result, PrintWriter out) {
        if (result.repairs().isEmpty()
                && result.members().stream().allMatch(one -> one.keys().isEmpty())) {
            out.println("There is no key to send.");
        }
        result.print(out);
    }
}
