package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.cli.connection.ConfigurationOption;
import io.raftkms.signer.cli.connection.MemberConnection;
import io.raftkms.signer.cli.console.Environment;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.TerminalQuestion;
import io.raftkms.signer.cli.console.Text;
import io.raftkms.signer.cli.home.NoiseIdentities;
import io.raftkms.signer.cli.rpc.ChainReading;
import io.raftkms.signer.cli.rpc.HaltedChain;
import io.raftkms.signer.cli.rpc.OtherValidators;
import io.raftkms.signer.cli.rpc.WatchOption;
import io.raftkms.signer.cli.state.ChainWaitsOptions;
import io.raftkms.signer.cli.state.StateImport;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.service.api.ChainDefinition;
import io.raftkms.signer.service.api.EnrolmentReport;
import io.raftkms.signer.service.api.ImportRequest;
import io.raftkms.signer.service.api.KeyReport;
import io.raftkms.signer.service.api.LedgerReport;
import io.raftkms.signer.service.calls.AdminRoute;
import io.raftkms.signer.service.definitions.DefinedChains;
import io.raftkms.signer.service.rpc.RpcAddresses;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code raftkms chain take-over}: gives a prepared chain its first mark, and follows it to its first vote.
 *
 * <table>
 * <caption>Where the mark comes from; the first row that matches decides</caption>
 * <tr><td>{@code --state}<td>the file, as in {@code state import}; it never lowers a mark
 * <tr><td>the key is enrolled and not sealed<td>it stays: an earlier run was interrupted
 * <tr><td>{@code --new-chain}<td>the height before the first one; refused for a sealed key
 * <tr><td>RPC shows that the chain goes on without this key<td>the chain's height; nothing is signed until RPC has
 *     confirmed the mark
 * <tr><td>otherwise<td>refused
 * </table>
 */
@Command(
        name = "take-over",
        description = {
            "Start signing for a chain that you have prepared with `chain add`. The command shows"
                    + " its progress until your validator's vote appears in a block.",
            "If the cluster can read the chain through RPC, you do not need your old signer's state file. A relay"
                    + " provides RPC by default. To take over without a state file, start the command while the old"
                    + " signer is still running. Stop that signer when the command tells you to. If the command is"
                    + " interrupted, run it again."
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
    /** A block explorer can be a few blocks ahead of a node that follows the chain. */
    private static final long AHEAD = 10;

    /** A block explorer is usually behind the node, because it indexes a block before it shows the block. */
    private static final long BEHIND = 10;

    /** Longer than an election. */
    private static final Duration NEXT_LEADER = Duration.ofSeconds(5);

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
        ChainDefinition defined = cluster.inUse(id);
        KeyId key = defined.key();
        ChainReading chain = ChainReading.of(connection, id, watch.addresses(), environment.clock(), this::say);
        connection.awaitLeader();
        Optional<KeyReport> known = KeyHolders.find(connection.ledger().keys(), key);
        Optional<KeyReport> enrolled = known.filter(one -> !KeyHolders.isSealed(one));
        List<String> nodeSetup = nodeSetup(defined, connection.configuration());
        if (enrolled.isEmpty()) {
            if (known.isPresent()) {
                requireUnsealable(connection);
            }
            if (nodeSetup.isEmpty()) {
                // A relay with its own list of chains needs no node in the definition.
                say("warning: the definition of " + id + " names no validator node; add one with `raftkms chain set`");
            }
            KeyHolders.requireVerified(connection, defined, this::say);
        }
        LedgerReport.Mark mark;
        if (!stateFiles.isEmpty()) {
            mark = fromFile(connection, key, enrolled, chain);
        } else if (enrolled.isPresent()) {
            mark = continued(enrolled.get(), chain);
        } else if (newChain.given()) {
            mark = newChain.enrol(connection, key, dryRun(), this::line, this::say);
        } else {
            mark = fromChain(connection, key, chain, nodeSetup);
        }
        if (dryRun()) {
            return new Result(id, defined.publicKey(), mark, true, null);
        }
        say("enrolled: nothing is signed at or below " + Text.mark(mark));
        if (chainWaits.given()) {
            say("Restart the validator node if it has already requested a signature. A node never repeats a request"
                    + " that was refused.");
        }
        TakeOverProgress progress =
                new TakeOverProgress(connection, key, chain, watch.addresses(), nodeSetup, this::say);
        TakeOverProgress.Seen seen = noWait ? progress.glance() : progress.await(Duration.ofSeconds(seconds));
        return new Result(id, defined.publicKey(), mark, false, seen);
    }

    private void requireUnsealable(MemberConnection connection) {
        if (newChain.given()) {
            throw refused(
                    "the key of " + id + " is sealed, so another signer may have signed with it",
                    "Omit --new-chain. Give --rpc, or give the other signer's newest state file with --state.");
        }
        if (!dryRun()) {
            connection.requireLeader(this::line);
        }
    }

    private LedgerReport.Mark continued(KeyReport enrolled, ChainReading chain) {
        if (enrolled.withoutStateFile() != null && !chain.hasRpc()) {
            throw new CommandException(
                    MessageCode.TAKE_OVER_UNFINISHED,
                    id + " was taken over without a state file, so only RPC can confirm its mark",
                    "Add --rpc with the address of a node of the chain, or give the old signer's state file with --state.");
        }
        // Someone may have started the old signer again after an earlier run had failed.
        if (enrolled.withoutStateFile() != null && !oldSignerStopped && !dryRun()) {
            StateImport.askWhetherStopped(id + " is enrolled, and signs as soon as RPC has confirmed its mark.");
        }
        return enrolled.mark();
    }

    private LedgerReport.Mark fromFile(
            MemberConnection connection, KeyId key, Optional<KeyReport> enrolled, ChainReading chain) {
        List<Path> files = stateFiles.stream().map(environment::path).toList();
        StateImport importing = new StateImport(environment, connection, key, chainWaits, watch, this::say);
        if (enrolled.isPresent()
                && enrolled.get().withoutStateFile() == null
                && StateImport.position(files).compareTo(enrolled.get().mark().position()) <= 0) {
            boolean waits = chainWaits.given() && enrolled.get().unconfirmed() != null && !dryRun();
            return waits
                    ? unlessSignedAbove(
                            StateImport.position(files),
                            () -> importing.finishWaiting(enrolled.get()),
                            () -> KeyHolders.find(connection.ledger().keys(), key)
                                    .map(KeyReport::mark))
                    : enrolled.get().mark();
        }
        if (!chainWaits.given()) {
            chain.read(rpc -> OtherValidators.whyNotEnough(rpc, address(key)))
                    .ifPresent(why -> say("warning: " + id + " may need this validator: " + why
                            + ". If the chain halts, repeat this command with --chain-waits."));
        }
        Path own = connection.configuration().file();
        StateImport.Imported imported = importing.run(
                ConfigurationOption.valid(own, ConfigurationFile.read(own)),
                files,
                new StateImport.Choices(oldSignerStopped, enrolled.isPresent(), false, dryRun()),
                (other, chosen) -> line(other));
        imported.description().ifPresent(this::say);
        Optional.ofNullable(imported.report().note()).ifPresent(note -> say("note: " + note));
        return imported.report().mark();
    }

    /**
     * A chain that has gone on with this key's votes no longer waits, and the takeover is done. The mark is read after the
     * refusal, because a node that has just started votes while the command runs.
     */
    static LedgerReport.Mark unlessSignedAbove(
            HeightRoundStep file, Supplier<LedgerReport.Mark> finish, Supplier<Optional<LedgerReport.Mark>> present) {
        try {
            return finish.get();
        } catch (CommandException refused) {
            if (refused.failures().get(0).code() != MessageCode.CHAIN_NOT_WAITING) {
                throw refused;
            }
            // A mark at the end of a height comes from a raise, not from a signature.
            return present.get()
                    .filter(mark -> mark.position().compareTo(file) > 0
                            && !mark.position().equals(HeightRoundStep.endOf(mark.height())))
                    .orElseThrow(() -> refused);
        }
    }

    /** Everything that can refuse comes before the question, so that nobody stops a signer in vain. */
    private LedgerReport.Mark fromChain(
            MemberConnection connection, KeyId key, ChainReading chain, List<String> nodeSetup) {
        requireNoRelayBesideGivenNodes(connection);
        long shown = checkedHeight(chain, key);
        String publicKey = key.publicKey().hex();
        long floor = Math.max(shown, height == null ? 0 : height);
        EnrolmentReport plan =
                connection.call(AdminRoute.IMPORT, ImportRequest.withoutFile(id, publicKey, floor, true));
        say(id + " is at height " + shown
                + ", and its recent commits have more than two thirds of the voting power without this key");
        if (dryRun()) {
            return plan.mark();
        }
        if (height == null && !chainWaits.yes()) {
            String typed = new TerminalQuestion(MessageCode.NOT_CONFIRMED, "--height or --yes")
                    .console()
                    .readLine("Look up the chain's height in a block explorer, and type it: ");
            // The chain has gone on while the operator looked.
            long now = chain.read(rpc -> Optional.of(rpc.current().height())).orElse(shown);
            floor = typedHeight(typed, shown, now);
        }
        if (!oldSignerStopped) {
            StateImport.askWhetherStopped(
                    "Stop the old signer now. If the node signs with its own key file, stop the node and move that file away."
                            + " Skip the move only if your network needs the file (see docs/reference/networks.md).\n"
                            + String.join("\n", nodeSetup) + "\nStart the node after you have answered this question.");
        }
        // The old signer has signed on while the operator answered.
        floor = Math.max(
                floor, chain.read(rpc -> Optional.of(rpc.current().height())).orElse(floor));
        ImportRequest request = ImportRequest.withoutFile(id, publicKey, floor, false);
        return despiteLostLeader(
                () -> connection
                        .onLeader(AdminRoute.IMPORT, request, this::line)
                        .mark(),
                () -> KeyHolders.find(connection.ledger().keys(), key)
                        .filter(one -> !KeyHolders.isSealed(one))
                        .map(KeyReport::mark),
                NEXT_LEADER);
    }

    /**
     * Repeats an enrolment whose outcome is unknown. The old signer is stopped by now, so the validator would miss blocks
     * until the operator has started the command again. A refusal of the repetition is not final: the first attempt may
     * have had an effect that this member does not show yet.
     *
     * @param enrolled the mark, if an earlier attempt has had its effect
     * @param limit counts from the first failure
     */
    static LedgerReport.Mark despiteLostLeader(
            Supplier<LedgerReport.Mark> enrol, Supplier<Optional<LedgerReport.Mark>> enrolled, Duration limit) {
        OptionalLong firstFailure = OptionalLong.empty();
        while (true) {
            try {
                return firstFailure.isEmpty() ? enrol.get() : enrolled.get().orElseGet(enrol);
            } catch (CommandException failed) {
                if (firstFailure.isEmpty() && failed.failures().get(0).code() != MessageCode.OUTCOME_UNKNOWN) {
                    throw failed;
                }
                firstFailure = OptionalLong.of(firstFailure.orElseGet(System::nanoTime));
                if (System.nanoTime() - firstFailure.getAsLong() >= limit.toNanos()) {
                    throw failed;
                }
            }
            TakeOverProgress.pause();
        }
    }

    /** The leader reads a chain's own sources at once, so a relay could confirm the mark before the given node is asked. */
    private void requireNoRelayBesideGivenNodes(MemberConnection connection) {
        if (!watch.addresses().isEmpty()
                && ChainReading.of(connection, id, RpcAddresses.NONE, environment.clock(), this::say)
                        .sources()
                        .usesRelays()) {
            throw refused(
                    id + " is read through its relay, so the relay could confirm the mark instead of"
                            + " the node in --rpc",
                    "To trust only that node, set it as the chain's RPC address, and then repeat the takeover without"
                            + " --rpc. To set the address, run: " + commandLine("chain set " + id)
                            + " --rpc URL");
        }
    }

    /**
     * Checks the typed height against RPC, and returns the floor. The answer can raise the floor above {@code before},
     * but never lower it.
     *
     * @param typed null at the end of the input
     * @param before the height that RPC showed before the question
     * @param after the height that it showed after the answer
     */
    static long typedHeight(String typed, long before, long after) {
        String digits = String.valueOf(typed).strip();
        long height = digits.matches("[0-9]{1,18}") ? Long.parseLong(digits) : -1;
        if (height < 0 || before - height > BEHIND || height - Math.max(before, after) > AHEAD) {
            throw new CommandException(
                    MessageCode.NOT_CONFIRMED,
                    "RPC showed height " + before + ", but your answer was not a number close to that height",
                    "Run the command again, and type the height with digits only. If the explorer is far behind,"
                            + " reload its page or use a different explorer. If the explorer is far ahead, wait"
                            + " until the RPC node is in sync, or use a different RPC node.");
        }
        return Math.max(height, before);
    }

    /** The newest block of a chain that goes on without the key. */
    private long checkedHeight(ChainReading chain, KeyId key) {
        String withFile = "stop the old signer, and give its state file with --state";
        if (!chain.hasRpc()) {
            throw refused(
                    id + " has no RPC address, so the cluster cannot find the chain's height",
                    "Add --rpc with the address of a node of the chain, or " + withFile
                            + ". If the key has never signed on this chain, add --new-chain.");
        }
        try {
            Optional<String> needed = chain.require(rpc -> OtherValidators.whyNotEnough(rpc, address(key)));
            if (needed.isEmpty()) {
                // Once the old signer is stopped, a block that this command waits for is a missed one.
                long floor = height == null ? 0 : height;
                needed = chain.require(rpc -> oldSignerStopped && HaltedChain.isOnTime(rpc, floor, environment.clock())
                                ? Optional.<HaltedChain>empty()
                                : HaltedChain.find(rpc, environment.clock()))
                        .map(halted -> "it is halted at height " + halted.waitsAt());
            }
            if (needed.isPresent()) {
                throw refused(
                        id + " may halt because it needs this validator: " + needed.get()
                                + ". Without new blocks, RPC cannot confirm a mark",
                        "Instead, " + withFile + ". If the chain is halted by then, add --chain-waits.");
            }
            long newest =
                    chain.require(rpc -> Optional.of(rpc.current().height())).orElseThrow();
            if (height != null && height - newest > AHEAD) {
                throw refused(
                        "--height is " + height + ", but RPC shows " + id + " at height " + newest,
                        "Check the height. If the height is right, the RPC node is behind. In that case, give a"
                                + " different node with --rpc.");
            }
            return newest;
        } catch (IOException e) {
            String port = chain.sources().usesRelays()
                    ? " If the node's RPC listens on another port of 127.0.0.1, set that port first: "
                            + commandLine("chain set " + id) + " --relay-rpc PORT"
                    : "";
            throw refused(
                    id + " cannot be read: " + e.getMessage(),
                    "Give another node with " + (port.isEmpty() ? "--rpc" : "`raftkms chain set " + id + " --rpc`")
                            + ", or " + withFile + "." + port);
        }
    }

    /** One sentence for each validator node. */
    private static List<String> nodeSetup(ChainDefinition defined, Configuration configuration) {
        Stream<String> direct = DefinedChains.addTo(configuration, Map.of(defined.id(), defined)).validators().stream()
                .filter(node -> node.chainId().equals(defined.id()))
                .map(node -> setup("the node", listenLine(node)));
        Stream<String> relayed = defined.relays().stream()
                .map(node -> setup(
                        "the node on the host of relay " + node.relay(), listenLine("tcp://127.0.0.1:" + node.port())));
        return Stream.concat(direct, relayed).toList();
    }

    private static String setup(String node, String line) {
        return "Set " + line + " in the config.toml of " + node + ". The node reads this setting only when it starts.";
    }

    /** The address of a noise link names the node's peer id here, and that of the members in the node's file. */
    private static String listenLine(ValidatorSettings node) {
        if (node.address() instanceof ValidatorAddress.Tcp tcp && tcp.isNoise()) {
            return NoiseIdentities.peerId(node.secretKey())
                    .map(tcp::listenLine)
                    .orElse("a priv_validator_laddr with the peer id of " + node.secretKey());
        }
        // A node's file has no pinned node id.
        return listenLine(node.address().toString().replaceFirst("^tcp://[^@]*@", "tcp://"));
    }

    private static String listenLine(String address) {
        return "priv_validator_laddr = \"" + address + "\"";
    }

    private static String address(KeyId key) {
        return ConsensusAddress.of(key.publicKey()).hex();
    }

    /** The same command for another member's configuration file. */
    private String line(String configuration) {
        return "raftkms chain take-over " + id + " -c " + configuration + newChain.arguments()
                + (height == null ? "" : " --height " + height)
                + (oldSignerStopped ? " --old-signer-stopped" : "")
                + (chainWaits.yes() ? " --yes" : "")
                + chainWaits.arguments()
                + watch.arguments()
                + (noWait ? " --no-wait" : "")
                + stateFiles.stream()
                        .map(file -> " --state " + Text.shellWord(environment.path(file)))
                        .collect(Collectors.joining());
    }

    private static CommandException refused(String why, String next) {
        return new CommandException(MessageCode.TAKE_OVER_REFUSED, why, next);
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
