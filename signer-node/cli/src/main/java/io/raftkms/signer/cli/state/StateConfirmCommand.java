package io.raftkms.signer.cli.state;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ConfirmReport;
import io.raftkms.signer.admin.api.ConfirmRequest;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.MemberCommand;
import io.raftkms.signer.cli.options.RpcCaOption;
import io.raftkms.signer.cli.state.StateCommand.KeyOption;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.state.MarkChange;
import io.raftkms.signer.operator.text.Text;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raftkms state confirm}. */
@Command(
        name = "confirm",
        description = {
            "Confirm the high-water mark of a key by reading the chain. The command takes about two blocks. It also"
                    + " works if the validator is jailed, or if the node requests only nil votes.",
            "If the chain has an `rpc` setting, you do not need this command. The leader confirms"
                    + " the mark automatically."
        },
        exitCodeList = {
            ExitHelp.OK + "the mark is confirmed",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION_OR_CHAIN,
            ExitHelp.WRONG_PLACE + "the member is not running",
            ExitHelp.REFUSED + "the mark was not confirmed in time, or the key is paused, sealed or not enrolled",
            ExitHelp.NO_LEADER_IN_TIME
        })
final class StateConfirmCommand extends MemberCommand<ConfirmReport> {
    @Mixin
    private KeyOption key;

    @Option(
            names = "--rpc",
            paramLabel = "URL",
            description = "Read the chain from this RPC address, such as http://HOST:26657. The leader must be able to"
                    + " reach the address. Use a node that you trust. May be repeated.")
    private List<String> rpc = List.of();

    @Mixin
    private RpcCaOption rpcCa;

    @Option(names = "--wait", paramLabel = "SECONDS", description = "Wait up to about this many seconds. Default: 60.")
    private int seconds = 60;

    @Option(
            names = "--not-rolled-back",
            description =
                    "Confirm the mark although the chain stood still right after the key's last vote. The validator"
                            + " can double-sign if the chain was rolled back or restarted since that vote.")
    private boolean notRolledBack;

    StateConfirmCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected void check(Configuration configuration) {
        require(seconds >= 0, "--wait must be 0 or more, not " + seconds);
        rpcCa.readFor(this, rpc);
        key.requireConfigured(configuration);
    }

    @Override
    protected ConfirmReport ask(MemberConnection connection) {
        ConfirmRequest request = new ConfirmRequest(
                key.chainId(), key.publicKey(), rpc, rpcCa.authorities().pem(), notRolledBack);
        Remedy same = Remedy.run("state confirm")
                .with(
                        key.words(),
                        rpc.stream().flatMap(url -> Stream.of("--rpc", url)).toList(),
                        rpcCa.words())
                .withIf(notRolledBack, "--not-rolled-back");
        return new MarkChange(environment, connection, same, this::say)
                .awaitConfirmation(request, Duration.ofSeconds(seconds));
    }

    @Override
    protected void print(ConfirmReport report, PrintWriter out) {
        out.println("the high-water mark on chain " + report.chainId() + " is confirmed: the key signs above "
                + Text.mark(report.mark()));
    }
}
