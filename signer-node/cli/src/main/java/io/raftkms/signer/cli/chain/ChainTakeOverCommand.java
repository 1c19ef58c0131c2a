package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.PublicKeyArgument;
import io.raftkms.signer.cli.options.ChainWaitsOptions;
import io.raftkms.signer.cli.options.ChangingCommand;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.cli.options.WatchOption;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.home.definitions.ResolvedChain;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.NodeSteps;
import io.raftkms.signer.operator.chain.TakeOverProgress;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.rpc.ChainReading;
import io.raftkms.signer.operator.state.MarkChange;
import io.raftkms.signer.operator.state.StateImport;
import io.raftkms.signer.operator.text.Text;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code raftkms chain take-over}: gives a prepared chain its first mark, and follows it to its first vote.
 * The member's planner finds out which case applies.
 */
@Command(
        name = "take-over",
        description = {
            "Start signing for a chain that you have prepared with `chain add`"
                    + " or in raftkms.toml. The command shows"
                    + " its progress until your validator's vote appears in a block.",
            "If the cluster can read the chain through RPC, you do not need your old signer's state file. A relay"
                    + " provides RPC by default. To take over without a state file, start the command while the old"
                    + " signer is still running. Stop that signer when the command tells you to. If the command is"
                    + " interrupted, run it again. If RPC cannot be read then, the command takes the height from you."
        },
        exitCodeList = {
            ExitHelp.OK
                    + "the validator's vote is in a block. Without RPC, 0 means that the cluster signed a"
                    + " precommit. With --no-wait, 0 means that the key is enrolled",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION_OR_CHAIN,
            ExitHelp.FILE + "the state file is missing or unreadable",
            ExitHelp.WRONG_PLACE + "the member is not running, or the key is sealed and another member is the leader",
            ExitHelp.REFUSED + "the takeover is refused or not confirmed, or no vote was seen in time",
            ExitHelp.NO_LEADER_IN_TIME
        })
final class ChainTakeOverCommand extends ChangingCommand<ChainTakeOverCommand.Result> {

    @Parameters(paramLabel = "ID", description = "The chain id.")
    private String id;

    @Option(
            names = "--state",
            paramLabel = "FILE",
            arity = "1..*",
            description = "Import your old signer's state file. The old signer can be tmkms, Horcrux or the node"
                    + " itself. Copy the file after you stop that signer. Horcrux keeps two state files on each"
                    + " cosigner: give the files of all cosigners.")
    private List<Path> stateFiles = List.of();

    @Option(
            names = "--public-key",
            paramLabel = "KEY",
            description = "If raftkms.toml has several keys for the chain, select one. Give its public key "
                    + PublicKeyArgument.FORMS + ".")
    private String publicKey;

    @Spec
    private CommandSpec command;

    @Mixin
    private NewChainOption newChain;

    @Option(
            names = "--old-signer-stopped",
            description = "Confirm that the previous signer of this key is permanently stopped.")
    private boolean oldSignerStopped;

    @Option(
            names = "--height",
            paramLabel = "H",
            description = "Give the chain's current height from a block explorer. The command then does not ask for the"
                    + " height. Do not combine this option with --state or --new-chain.")
    private Long height;

    @Mixin
    private ChainWaitsOptions chainWaits;

    @Mixin
    private WatchOption watch;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "Wait up to about this many seconds for a vote. Default: 600.")
    private int seconds = 600;

    @Option(names = "--no-wait", description = "Do not wait for a vote after the key is enrolled.")
    private boolean noWait;

    /**
     * @param mark the key signs only above it
     * @param seen null in a dry run
     */
    record Result(
            String chainId, String publicKey, LedgerReport.Mark mark, boolean dryRun, TakeOverProgress.Seen seen) {}

    ChainTakeOverCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected void check(Configuration configuration) {
        newChain.check(this);
        boolean withoutFile = stateFiles.isEmpty() && !newChain.given();
        require(stateFiles.isEmpty() || !newChain.given(), "give --state or --new-chain, not both");
        require(
                !stateFiles.isEmpty() || !chainWaits.given(),
                "--chain-waits needs --state: only the old signer's state file shows what the key"
                        + " has signed at the halted height");
        require(height == null || withoutFile, "--height cannot be combined with --state or --new-chain");
        require(height == null || height >= 1, "--height must be 1 or more, not " + height);
        require(seconds >= 0, "--wait must be 0 or more, not " + seconds);
        watch.check(this);
        require(!watch.watches() || !stateFiles.isEmpty(), "--watch-blocks needs --state");
    }

    @Override
    protected Result run(ChainClient cluster) {
        MemberConnection connection = cluster.connection();
        Optional<ChainDefinition> defined = definition(cluster);
        NodeSteps steps = new NodeSteps(ResolvedChain.of(connection.configuration(), id, defined));
        ChainReading chain = ChainReading.of(connection, id, watch.addresses(), environment.clock(), this::say);
        steps.warnings().forEach(warning -> say("warning: " + warning));
        if (defined.isPresent() && steps.settings().isEmpty()) {
            // A relay with its own list of chains needs no node in the definition.
            say("warning: the definition of " + id + " names no validator node; add one with `chain set`");
        }
        EnrolmentReport enrolled = enrol(connection, defined, steps);
        if (dryRun()) {
            if (!enrolled.already()) {
                say("Do nothing yet. The takeover will need these steps:\n" + steps.switchOver());
            }
            return new Result(id, enrolled.publicKey(), enrolled.mark(), true, null);
        }
        say("enrolled: nothing is signed at or below " + Text.mark(enrolled.mark()));
        if (oldSignerStopped && !enrolled.already()) {
            say("Make sure that you have taken these steps, and then start the node:\n" + steps.switchOver());
        }
        if (chainWaits.given()) {
            say("Restart the validator node if it has already requested a signature. A node never repeats a request"
                    + " that was refused.");
        }
        KeyId key = new KeyId(id, ConsensusPublicKey.ofHex(enrolled.publicKey()));
        TakeOverProgress progress =
                new TakeOverProgress(connection, key, chain, watch.addresses(), steps.settings(), this::say);
        TakeOverProgress.Seen seen = noWait ? progress.glance() : progress.await(Duration.ofSeconds(seconds));
        return new Result(id, enrolled.publicKey(), enrolled.mark(), false, seen);
    }

    /** Empty for a chain in the member's file. */
    private Optional<ChainDefinition> definition(ChainClient cluster) {
        boolean inFile = cluster.connection().configuration().chain(id).isPresent()
                && cluster.definitions()
                        .chain(id)
                        .filter(chain -> !chain.removed())
                        .isEmpty();
        return inFile ? Optional.empty() : Optional.of(cluster.inUse(id));
    }

    private EnrolmentReport enrol(MemberConnection connection, Optional<ChainDefinition> defined, NodeSteps steps) {
        List<Path> paths = stateFiles.stream().map(environment::path).toList();
        Path own = connection.configuration().file();
        Optional<StateImport> files = paths.isEmpty()
                ? Optional.empty()
                : Optional.of(new StateImport(
                        environment,
                        ConfigurationOption.valid(own, ConfigurationFile.read(own)),
                        id,
                        paths,
                        watch::watch));
        PlanRequest.Wanted wanted = files.map(given -> given.wanted(true))
                .orElseGet(() -> newChain.given()
                        ? PlanRequest.Wanted.newChain(newChain.first())
                        : PlanRequest.Wanted.fromChain(height));
        String key = publicKey == null
                ? defined.map(ChainDefinition::publicKey).orElse(null)
                : PublicKeyArgument.toChoose(command, publicKey);
        PlanRequest request = PlanRequest.of(id, key, wanted.asTakeOver(), watch.addresses())
                .statingIf(oldSignerStopped, Statement.OLD_SIGNER_STOPPED)
                .statingIf(watch.watches(), Statement.WATCH_BLOCKS)
                .dryRunIf(dryRun());
        MarkChange change = new MarkChange(connection, sameCommand(paths), this::say).showing(steps.switchOver());
        EnrolmentReport report = files.map(change::from).orElse(change).run(chainWaits.addTo(request));
        files.flatMap(StateImport::takeDescription).ifPresent(this::say);
        Optional.ofNullable(report.note()).ifPresent(note -> say("note: " + note));
        return report;
    }

    private Remedy sameCommand(List<Path> files) {
        Remedy same = Remedy.run("chain take-over")
                .with(id)
                .withIf(publicKey != null, "--public-key", publicKey)
                .withIf(newChain.given(), "--new-chain", "--initial-height", newChain.first())
                .withIf(height != null, "--height", height)
                .withIf(oldSignerStopped, "--old-signer-stopped")
                .withIf(noWait, "--no-wait")
                .with(watch.words());
        return chainWaits.addTo(same).withIf(!files.isEmpty(), "--state", files);
    }

    @Override
    protected void print(Result result, PrintWriter out) {
        if (result.dryRun()) {
            out.println("would take over " + id + ", and sign only above " + Text.mark(result.mark()));
        } else if (result.seen().block() != null) {
            out.println("vote in block " + result.seen().block() + ": the cluster signs for " + id);
        } else if (noWait) {
            out.println(id + " is enrolled. To wait for its first vote, repeat the command without --no-wait.");
        } else {
            out.println("precommit signed: the cluster signs for " + id
                    + ". The chain has no RPC address, so check in a block explorer that the votes arrive.");
        }
    }
}
