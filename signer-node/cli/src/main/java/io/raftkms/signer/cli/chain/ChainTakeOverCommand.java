package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.PublicKeyArgument;
import io.raftkms.signer.cli.options.ChainWaitsOptions;
import io.raftkms.signer.cli.options.ChangingCommand;
import io.raftkms.signer.cli.options.OldSignerOverrides;
import io.raftkms.signer.cli.options.WatchOption;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.TakeOver;
import io.raftkms.signer.operator.chain.TakeOverOptions;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code raftkms chain take-over}. */
@Command(
        name = "take-over",
        description = {
            "Start signing for a chain that you have prepared with `chain add`"
                    + " or in raftkms.toml. The command shows"
                    + " its progress until your validator's vote appears in a block.",
            "On a terminal, the command needs no options. It uses the state file of tmkms if the member's configuration"
                    + " names one. Otherwise it asks for the chain's height, which RPC or the node's requests confirm."
                    + " Stop the old signer when the command tells you to. If the chain then waits for this validator,"
                    + " the command asks you to confirm that. If the command is interrupted, run it again."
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
final class ChainTakeOverCommand extends ChangingCommand<TakeOver.Result> {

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
    private OldSignerOverrides overrides;

    @Mixin
    private WatchOption watch;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "Wait up to about this many seconds for a vote. Default: 600.")
    private int seconds = 600;

    @Option(names = "--no-wait", description = "Do not wait for a vote after the key is enrolled.")
    private boolean noWait;

    ChainTakeOverCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected void check(Configuration configuration) {
        newChain.check(this);
        boolean withoutFile = stateFiles.isEmpty() && !newChain.given();
        require(stateFiles.isEmpty() || !newChain.given(), "give --state or --new-chain, not both");
        require(
                !stateFiles.isEmpty() || height != null || !chainWaits.given(),
                "--chain-waits needs --state, because the old signer's state file shows what the key has signed at the"
                        + " halted height. If that file is lost, give the chain's newest block with --height");
        require(height == null || withoutFile, "--height cannot be combined with --state or --new-chain");
        require(
                height == null || height >= 1,
                "--height must be 1 or more, not " + height + "; before the first block, use --new-chain or --state."
                        + " If the state file is lost, run the command on a terminal, without --height");
        require(seconds >= 0, "--wait must be 0 or more, not " + seconds);
        watch.check(this);
        require(!watch.watches() || !stateFiles.isEmpty(), "--watch-blocks needs --state");
    }

    @Override
    protected TakeOver.Result run(ChainClient cluster) {
        Optional<Duration> limit = noWait ? Optional.empty() : Optional.of(Duration.ofSeconds(seconds));
        return new TakeOver(with(cluster), id, options(), limit).carryOut();
    }

    private TakeOverOptions options() {
        Set<Statement> stated = chainWaits.statements();
        stated.addAll(overrides.statements());
        Set<Statement> kept = EnumSet.complementOf(EnumSet.of(Statement.IGNORE_RPC));
        kept.retainAll(stated);
        if (oldSignerStopped) {
            stated.add(Statement.OLD_SIGNER_STOPPED);
        }
        if (watch.watches()) {
            stated.add(Statement.WATCH_FIRST);
        }
        return new TakeOverOptions(
                PublicKeyArgument.toChoose(command, publicKey),
                stateFiles.stream().map(environment::path).toList(),
                Optional.of(newChain.first()).filter(_ -> newChain.given()),
                Optional.ofNullable(height),
                stated,
                watch.addresses(),
                Remedy.run("chain take-over")
                        .with(id)
                        .withIf(publicKey != null, "--public-key", publicKey)
                        .withIf(noWait, "--no-wait")
                        .with(Statement.overrideOptions(kept))
                        .with(watch.words()),
                watch::watch);
    }

    @Override
    protected void print(TakeOver.Result result, PrintWriter out) {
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
