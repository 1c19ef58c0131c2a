package io.raftkms.signer.cli.state;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.KeyFloor;
import io.raftkms.signer.admin.api.RecoverReport;
import io.raftkms.signer.admin.api.RecoveryFile;
import io.raftkms.signer.admin.api.RecoveryRecord;
import io.raftkms.signer.admin.api.RemedyReport;
import io.raftkms.signer.admin.api.ReturnReport;
import io.raftkms.signer.admin.api.ReturnRequest;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.cli.options.RpcCaOption;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.state.StateRecovery;
import io.raftkms.signer.operator.text.Table;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms state recover}. */
@Command(
        name = "recover",
        description = {
            "After `raftkms cluster recover`, bring the lost cluster's chains back. Run this command on any new member with keys.",
            "The command shows each chain's height, and asks you to confirm the heights and the fencing of the old members."
                    + " Each key then signs above its chain's height. Sealed keys stay sealed, and paused keys stay"
                    + " paused. A chain that cannot return is listed as down. You can repeat the command.",
            "If you gave `cluster recover` a margin, run this command on the leader. It then enrolls the keys as paused,"
                    + " and you resume them yourself."
        },
        exitCodeList = {
            ExitHelp.OK + "every chain has returned, or is listed with its next step",
            ExitHelp.WRONG_USAGE,
            ExitHelp.CONFIGURATION
                    + "the configuration has errors, or a key is missing (only with a margin or --chain-id)",
            ExitHelp.FILE + "the file is missing or cannot be read",
            ExitHelp.WRONG_PLACE + "the member is not running, or must be the leader",
            ExitHelp.FOREIGN + "the file belongs to a different cluster",
            ExitHelp.REFUSED + "you did not confirm, the file was changed, or the selected chain cannot return",
            ExitHelp.NO_LEADER_IN_TIME
        })
final class StateRecoverCommand extends BaseCommand {
    @Mixin
    private ConfigurationOption config;

    @Parameters(
            paramLabel = "FILE",
            arity = "0..1",
            description = "The recovery.json file that `cluster recover` wrote. Default: the one in the member's home.")
    private Path given;

    @Option(names = "--chain-id", paramLabel = "ID", description = "Bring back only this chain.")
    private String chainId;

    @Option(
            names = "--height",
            paramLabel = "ID=HEIGHT",
            description = "For a chain without RPC, give its newest block. Read the height in a block explorer after"
                    + " you have fenced the old members. Repeat for several chains. With --chain-waits, you also"
                    + " confirm that no node that cannot be read has a later vote of the key.")
    private List<String> heights = List.of();

    @Option(
            names = "--chain-waits",
            description = "Confirm that the selected chain is halted and waits for this validator. Use this option only"
                    + " if the old data, a node behind a relay or an RPC node has the validator's last vote.")
    private boolean chainWaits;

    @Option(
            names = "--rpc",
            paramLabel = "URL",
            description = "Let the leader read the selected chain from this RPC address. Repeat for several nodes.")
    private List<URI> rpc = List.of();

    @Mixin
    private RpcCaOption rpcCa;

    @Option(names = "--yes", description = "Confirm the chains' heights and the fencing without a question.")
    private boolean yes;

    @Mixin
    private ResultOption result;

    /** What {@code --json} prints. */
    record Result(List<RecoverReport.Key> keys, List<ReturnReport.Chain> chains) {}

    StateRecoverCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        require(chainId != null || (!chainWaits && rpc.isEmpty()), "--chain-waits and --rpc need --chain-id");
        require(
                !chainWaits || !yes || !heights.isEmpty(),
                "--chain-waits --yes needs --height, because a node may be stuck at an earlier height than the chain."
                        + " --height overrides the check of the nodes' votes, so prefer a terminal, without --yes");
        rpcCa.readFor(this, rpc);
        Configuration configuration = config.configuration();
        Path file = given != null ? environment.path(given) : RecoveryFile.inOrBeside(configuration.home());
        RecoveryRecord record = read(file);
        List<KeyFloor> selected = record.keys().stream()
                .filter(key -> chainId == null || chainId.equals(key.chainId()))
                .toList();
        require(chainId == null || !selected.isEmpty(), file + " has no key of chain " + chainId);
        ReturnRequest request = request(selected);

        StateRecovery.Outcome done;
        try (MemberConnection connection = new MemberConnection(configuration, environment.poller(), err())) {
            done = new StateRecovery(connection, record, request, yes, err()).run(selected, file);
            connection.bundleNote(environment.clock().instant()).ifPresent(result::note);
        }
        List<RecoverReport.Key> keys = done.keys();
        List<ReturnReport.Chain> chains = done.chains();
        chains.stream().filter(chain -> chainId != null && chain.code() != null).forEach(StateRecoverCommand::fail);
        result.print(new Result(keys, chains), out -> {
            if (!chains.isEmpty()) {
                print(chains, out);
            }
            if (!keys.isEmpty()) {
                print(keys, configuration, out);
            }
        });
        List<RecoverReport.Key> leftOut =
                keys.stream().filter(key -> key.leftOut() != null).toList();
        leftOut.forEach(key -> sayLeftOut(key, record, configuration));
        return (leftOut.isEmpty() && (done.defined() || keys.isEmpty()) ? ExitCode.OK : ExitCode.CONFIGURATION).code();
    }

    private ReturnRequest request(List<KeyFloor> selected) {
        List<String> chains = selected.stream()
                .filter(key -> key.takeOver() != null)
                .map(KeyFloor::chainId)
                .distinct()
                .toList();
        require(
                !chains.isEmpty() || (!chainWaits && rpc.isEmpty()),
                "--chain-waits and --rpc are only for a recovery without a margin");
        Map<String, Long> byChain = new HashMap<>();
        for (String text : heights) {
            int equals = text.lastIndexOf('=');
            String id = equals < 0 ? chainId : text.substring(0, equals);
            String height = text.substring(equals + 1);
            require(
                    id != null
                            && chains.contains(id)
                            && height.matches("[0-9]{1,18}")
                            && byChain.put(id, Long.valueOf(height)) == null,
                    "--height must be ID=HEIGHT, once for a chain that is recovered without a margin, not " + text);
        }
        return new ReturnRequest(
                chains,
                byChain,
                Map.of(),
                chainWaits,
                rpc.stream().map(URI::toString).toList(),
                rpcCa.authorities().pem());
    }

    private static RecoveryRecord read(Path file) {
        try {
            return RecoveryFile.read(file);
        } catch (IOException e) {
            throw Text.notRead(file, e);
        }
    }

    private static void fail(ReturnReport.Chain chain) {
        MessageCode code = Arrays.stream(MessageCode.values())
                .filter(known -> known.code().equals(chain.code()))
                .findFirst()
                .orElse(MessageCode.RECOVERY_REFUSED);
        throw new CommandException(code, chain.reason(), RemedyReport.advice(chain.next(), chain.remedies()));
    }

    private void sayLeftOut(RecoverReport.Key key, RecoveryRecord record, Configuration configuration) {
        say(MessageCode.CONFIGURATION_NO_KEY.code() + " key " + ConsensusPublicKey.brief(key.publicKey()) + " of chain "
                + key.chainId() + " is not enrolled: " + key.leftOut());
        for (ChainDefinition chain : record.definitions()) {
            if (chain.id().equals(key.chainId())) {
                boolean shared = chain.threshold() != null;
                say(chain.id() + " is defined, but its key " + chain.publicKey() + " is missing"
                        + (shared
                                ? ". If the key was reshared, use the threshold that `softsign show` prints for a share"
                                : "")
                        + ". Run the following command with --key and the key's backup file, then repeat `state recover`: "
                        + Remedy.run("chain add")
                                .with(chain.id())
                                .withIf(shared, "--threshold", chain.threshold())
                                .at(configuration.file()));
            }
        }
    }

    private static void print(List<RecoverReport.Key> keys, Configuration configuration, PrintWriter out) {
        for (RecoverReport.Key key : keys) {
            out.println("chain " + key.chainId() + ", key " + ConsensusPublicKey.brief(key.publicKey()) + ": "
                    + (key.leftOut() != null
                            ? "left out"
                            : key.state() + (key.already() ? " already" : "") + ", nothing at or below "
                                    + Text.mark(key.mark()) + " is signed"));
        }
        out.println(RecoveryRecord.WARNING);
        out.println("After every old member is permanently unable to sign, run:");
        keys.stream()
                .filter(key -> "paused".equals(key.state()))
                .map(RecoverReport.Key::chainId)
                .distinct()
                .forEach(chain ->
                        out.println("  " + Remedy.run("resume").chain(chain).at(configuration.file())));
    }

    private static void print(List<ReturnReport.Chain> chains, PrintWriter out) {
        Table table = new Table("%-5s  %8s  %5s  %s", "chain", "old data", "floor", "key");
        chains.forEach(chain -> table.row(chain.chainId(), chain.oldHeight(), chain.height(), chain.outcome()));
        table.print(out);
        chains.stream()
                .filter(chain -> chain.reason() != null)
                .forEach(chain -> out.println((chain.code() == null ? "" : chain.code() + " ") + chain.chainId() + ": "
                        + chain.reason() + "." + (chain.next() == null ? "" : " " + chain.next())));
        if (chains.stream().anyMatch(chain -> chain.outcome().equals(ReturnReport.RESUMED))) {
            out.println("A resumed key signs after about three new blocks.");
        }
        if (chains.stream()
                .anyMatch(
                        chain -> List.of(ReturnReport.DOWN, ReturnReport.ASKED).contains(chain.outcome()))) {
            out.println("Not every chain has returned. You can repeat this command at any time.");
        }
    }
}
