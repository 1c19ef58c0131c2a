package io.raftkms.signer.cli.state;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.MarkReport;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.api.Wanted;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.ChainWaitsOptions;
import io.raftkms.signer.cli.options.MemberCommand;
import io.raftkms.signer.cli.options.RpcCaOption;
import io.raftkms.signer.cli.state.StateCommand.KeyOption;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.state.MarkChange;
import io.raftkms.signer.operator.text.Text;
import java.io.PrintWriter;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raftkms state raise}. */
@Command(
        name = "raise",
        description = {
            "Raise the high-water mark of an enrolled key. The key then signs nothing new at or below the mark."
                    + " Raising the mark does not erase the cluster's record of earlier signatures.",
            "If you give --chain-waits without --height, the command detects the height at which the chain is halted."
                    + " It then asks you to confirm that height."
        },
        exitCodeList = {
            ExitHelp.OK + "the high-water mark is set",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION_OR_CHAIN,
            ExitHelp.NOT_RUNNING_OR_OLD_LEADER,
            ExitHelp.REFUSED + "the high-water mark is already higher, the key is sealed or not enrolled, the"
                    + " height is far above the chain, or the chain is not halted at that height",
            ExitHelp.NO_LEADER_IN_TIME
        })
final class StateRaiseCommand extends MemberCommand<MarkReport> {
    @Mixin
    private KeyOption key;

    @Option(
            names = "--height",
            paramLabel = "H",
            description = "Raise the high-water mark so that it covers every round of this height. For a position"
                    + " within the height, add --round and --step.")
    private Long height;

    @Option(names = "--round", paramLabel = "R", description = "Give the round of the new mark. Requires --step.")
    private Integer round;

    @Option(
            names = "--step",
            paramLabel = "STEP",
            description = "Give the step of the new mark: proposal, prevote or precommit. Requires --round.")
    private String step;

    @Mixin
    private ChainWaitsOptions chainWaits;

    @Option(
            names = "--rpc",
            paramLabel = "URL",
            description = "Use this RPC address, such as http://HOST:26657, to check whether the chain is"
                    + " halted. The command also uses the RPC addresses in the chain's settings. Repeat for"
                    + " several addresses.")
    private List<URI> rpc = List.of();

    @Mixin
    private RpcCaOption rpcCa;

    StateRaiseCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected void check(Configuration configuration) {
        require(height != null || chainWaits.given(), "give --height, or --chain-waits if the chain is halted");
        require((round == null) == (step == null), "--round and --step must be used together");
        require(round == null || height != null, "--round and --step need --height");
        rpcCa.readFor(this, rpc);
        key.requireConfigured(configuration);
    }

    @Override
    protected MarkReport ask(MemberConnection connection) {
        Optional<HeightRoundStep> at = height == null ? Optional.empty() : Optional.of(position());
        PlanRequest request = chainWaits.addTo(PlanRequest.of(
                key.chainId(),
                key.publicKey(),
                Wanted.of(new Claim.HigherMark(at)),
                new RpcAddresses(rpc, rpcCa.authorities())));
        Remedy same = Remedy.run("state raise")
                .with(key.words())
                .withIf(height != null, "--height", height)
                .withIf(round != null, "--round", round, "--step", step)
                .with(
                        rpc.stream()
                                .flatMap(url -> Stream.of("--rpc", url.toString()))
                                .toList(),
                        rpcCa.words());
        MarkChange change = new MarkChange(environment, connection, chainWaits.addTo(same), this::say).besideTmkms();
        if (chainWaits.given() || !rpc.isEmpty()) {
            return change.run(request).asRaise();
        }
        return change.runOrSend(request).asRaise();
    }

    private HeightRoundStep position() {
        return Arguments.usage(() -> Arguments.position(height, round, step));
    }

    @Override
    protected void print(MarkReport report, PrintWriter out) {
        out.println("nothing is signed at or below " + Text.mark(report.mark()) + " on chain " + report.chainId());
        if (report.note() != null) {
            out.println("note: " + report.note());
        }
        if (chainWaits.given()) {
            out.println(ChainWaitsOptions.RESTART);
        }
    }
}
