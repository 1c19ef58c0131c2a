package io.raftkms.signer.cli.state;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.LowerRequest;
import io.raftkms.signer.admin.api.MarkReport;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.api.Wanted;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.PublicKeyArgument;
import io.raftkms.signer.cli.options.MemberCommand;
import io.raftkms.signer.cli.options.OldSignerOverrides;
import io.raftkms.signer.cli.options.OverrideOptions;
import io.raftkms.signer.cli.options.PositionOption;
import io.raftkms.signer.cli.state.StateCommand.StateInitCommand;
import io.raftkms.signer.cli.state.StateCommand.StateLowerCommand;
import io.raftkms.signer.cli.state.StateCommand.StateShowCommand;
import io.raftkms.signer.cli.state.StateExportCommand.StateVerifyCommand;
import io.raftkms.signer.config.AddressPrefix;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.state.MarkChange;
import io.raftkms.signer.operator.text.Text;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code raftkms state …}. */
@Command(
        name = "state",
        description = "Enroll keys, hand them over to another signer, and show what was signed.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            StateInitCommand.class,
            StateImportCommand.class,
            StateExportCommand.class,
            StateVerifyCommand.class,
            StateConfirmCommand.class,
            StateRaiseCommand.class,
            StateLowerCommand.class,
            StateFreeCommand.class,
            StateShowCommand.class,
            StateInspectCommand.class,
            StateRecoverCommand.class
        })
public final class StateCommand extends CommandGroup {
    /** Prints what {@code state init} and {@code state import} did. */
    static void print(EnrolmentReport report, PrintWriter out) {
        out.println(verb(report) + " key " + ConsensusPublicKey.brief(report.publicKey()) + " on chain "
                + report.chainId());
        out.println("nothing is signed at or below " + Text.mark(report.mark()));
        if (report.note() != null) {
            out.println("note: " + report.note());
        }
    }

    private static String verb(EnrolmentReport report) {
        return switch (report.action()) {
            case EnrolmentReport.RAISE ->
                report.already()
                        ? "no change was needed to the high-water mark of"
                        : report.done() ? "raised the high-water mark of" : "would raise the high-water mark of";
            case EnrolmentReport.UNSEAL -> report.done() ? "unsealed" : "would unseal";
            default ->
                report.already()
                        ? "already enrolled with the same values:"
                        : report.done() ? "enrolled" : "would enroll";
        };
    }

    /** {@code raftkms state init}. */
    @Command(
            name = "init",
            description = {
                "Enroll a chain's key without a state file. You specify the high-water mark, and the"
                        + " key signs only above that mark.",
                "Repeating the command with the same values changes nothing."
            },
            exitCodeList = {
                ExitHelp.OK + "the key is enrolled",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION_OR_CHAIN,
                ExitHelp.NOT_RUNNING_OR_OLD_LEADER,
                ExitHelp.REFUSED + "the key is enrolled with different values",
                ExitHelp.NO_LEADER_IN_TIME
            })
    static final class StateInitCommand extends MemberCommand<EnrolmentReport> {
        @Mixin
        private KeyOption key;

        @Mixin
        private OverrideOptions overrides;

        @Mixin
        private OldSignerOverrides oldSigner;

        /** Not marked as required, since picocli's own message for a missing choice does not help. */
        @ArgGroup
        private Start start;

        /** The options, one of which must be given. */
        static final class Start {
            @ArgGroup(exclusive = false)
            private NewChain newChain;

            @ArgGroup(exclusive = false)
            private Floor floor;
        }

        /** A chain on which the key has never signed. */
        static final class NewChain {
            @Option(
                    names = "--new-chain",
                    required = true,
                    description = "Confirm that the key has never signed under this chain id, not even before a reset.")
            private boolean newChain;

            @Option(
                    names = "--initial-height",
                    paramLabel = "H",
                    description = "With --new-chain: give the height of the chain's first block. Default: 1.")
            private long initialHeight = 1;
        }

        /** A floor: the key signs only above it. */
        static final class Floor {
            @Option(
                    names = "--height",
                    required = true,
                    paramLabel = "H",
                    description = "Never sign at or below this height, in any round. If you add --round and --step,"
                            + " the key can still sign later positions within this height.")
            private long height;

            @Option(
                    names = "--round",
                    paramLabel = "R",
                    description = "Give the round of the new mark. Requires --step.")
            private Integer round;

            @Option(
                    names = "--step",
                    paramLabel = "STEP",
                    description = "Give the step of the new mark: proposal, prevote or precommit. Requires --round.")
            private String step;
        }

        StateInitCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() {
            require(
                    start != null,
                    "specify where the key starts to sign. Use --new-chain if it has never signed"
                            + " on this chain. Otherwise use --height H, with a height that the key cannot"
                            + " have reached. If you have the old signer's latest state file, run this instead: "
                            + commandLine(Remedy.run("state import")) + key.arguments() + " STATE-FILE");
            return super.call();
        }

        @Override
        protected void check(Configuration configuration) {
            key.requireConfigured(configuration);
        }

        @Override
        protected EnrolmentReport ask(MemberConnection connection) {
            Set<Statement> stated = overrides.statements();
            stated.addAll(oldSigner.statements());
            Wanted wanted = Wanted.of(new Claim.FirstMark(Arguments.usage(this::enrolment)));
            Remedy same = Remedy.run("state init").with(key.words(), words(), Statement.overrideOptions(stated));
            return new MarkChange(environment, connection, same, this::say)
                    .besideTmkms()
                    .runOrSend(PlanRequest.of(key.chainId(), key.publicKey(), wanted, RpcAddresses.NONE)
                            .stating(stated));
        }

        @Override
        protected void print(EnrolmentReport report, PrintWriter out) {
            StateCommand.print(report, out);
        }

        private Enrolment enrolment() {
            Floor floor = start.floor;
            return start.newChain != null
                    ? new Enrolment.NewChain(start.newChain.initialHeight)
                    : new Enrolment.Floor(Arguments.position(floor.height, floor.round, floor.step), Optional.empty());
        }

        private List<Object> words() {
            Floor floor = start.floor;
            if (start.newChain != null) {
                return List.of("--new-chain", "--initial-height", start.newChain.initialHeight);
            }
            return floor.round == null
                    ? List.of("--height", floor.height)
                    : List.of("--height", floor.height, "--round", floor.round, "--step", floor.step);
        }
    }

    /** {@code raftkms state lower}. */
    @Command(
            name = "lower",
            description = {
                "Lower the high-water mark of a paused key, to undo a mistyped raise, or if the chain was restarted at a"
                        + " lower height and you cannot wait until it has passed the mark. The command asks you to"
                        + " confirm and to type a reason. The reason is kept in the Raft log.",
                "The cluster remembers the key's signatures above the new mark, and refuses requests that conflict with"
                        + " those signatures. To forget the signatures, add --forget-recent."
            },
            exitCodeList = {
                ExitHelp.OK + "the high-water mark is set",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION_OR_CHAIN,
                ExitHelp.WRONG_PLACE + "the member is not running, or another member is the leader",
                ExitHelp.REFUSED + "the change was refused or not confirmed",
                ExitHelp.NO_LEADER_IN_TIME
            })
    static final class StateLowerCommand extends MemberCommand<MarkReport> {
        @Mixin
        private KeyOption key;

        @Mixin
        private PositionOption position;

        @Option(
                names = "--forget-recent",
                description = "Also make the cluster forget what the key has signed above the new mark. The key can"
                        + " then sign those heights twice, for which the validator can be slashed.")
        private boolean forgetRecent;

        StateLowerCommand(Environment environment) {
            super(environment);
        }

        @Override
        protected void check(Configuration configuration) {
            key.requireConfigured(configuration);
            position.round();
        }

        @Override
        protected MarkReport ask(MemberConnection connection) {
            Remedy same = Remedy.run("state lower")
                    .with(key.words(), position.words())
                    .withIf(forgetRecent, "--forget-recent");
            return new MarkChange(environment, connection, same, this::say).lower(this::request);
        }

        private LowerRequest request(String reason) {
            return new LowerRequest(
                    key.chainId(),
                    key.publicKey(),
                    position.height(),
                    position.round(),
                    position.step(),
                    forgetRecent,
                    reason);
        }

        @Override
        protected void print(MarkReport report, PrintWriter out) {
            out.println("the high-water mark on chain " + report.chainId() + " is " + Text.mark(report.mark()) + "; "
                    + report.binding() + " reservations above the mark still apply");
        }
    }

    /** {@code raftkms state show}. */
    @Command(
            name = "show",
            description = "Show every enrolled key and its high-water mark, as seen by this running member.",
            exitCodeList = {
                ExitHelp.OK + "shown",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.NOT_RUNNING
            })
    static final class StateShowCommand extends MemberCommand<LedgerReport> {
        private Configuration settings;

        StateShowCommand(Environment environment) {
            super(environment);
        }

        @Override
        protected LedgerReport ask(MemberConnection connection) {
            settings = connection.configuration();
            return connection.ledger();
        }

        /** The address as explorers show it, if the configuration or the chain id tells the prefix. */
        private Optional<String> bech32(KeyReport key) {
            return settings.chain(key.chainId())
                    .flatMap(ChainSettings::addressPrefix)
                    .or(() -> AddressPrefix.ofChainId(key.chainId()))
                    .map(prefix -> new ConsensusAddress(ByteString.fromHex(key.address())).bech32(prefix));
        }

        @Override
        protected void print(LedgerReport report, PrintWriter out) {
            out.println("ledger of member " + report.self() + " at index " + report.appliedIndex() + ", hash "
                    + report.hash());
            if (report.keys().isEmpty()) {
                out.println("no key is enrolled");
            }
            for (KeyReport key : report.keys()) {
                out.println();
                out.println("chain        " + key.chainId());
                out.println("key          " + key.keyType() + " " + key.publicKey());
                out.println("address      " + key.address());
                bech32(key).ifPresent(address -> out.println("             " + address));
                String from = key.pausedFrom() == null ? "" : " from height " + key.pausedFrom() + " on";
                out.println("state        " + key.state() + from + ", " + key.enrolment());
                out.println("mark         " + Text.mark(key.mark())
                        + (key.unconfirmed() == null ? "" : "; the chain has not confirmed it yet"));
                if (key.withoutStateFile() != null) {
                    out.println("taken over   without a state file: only RPC can confirm the mark");
                }
                out.println("reservations " + key.reservations() + " kept with their sign bytes");
                if (key.guesses() != null) {
                    key.guesses()
                            .forEach(guess -> out.println("guessed      " + Text.mark(guess.at()) + " by member "
                                    + guess.member() + ": may have been signed"));
                }
                if (key.lowering() != null) {
                    out.println("lowered      from " + Text.mark(key.lowering().from()) + " to "
                            + Text.mark(key.lowering().to()) + ": "
                            + key.lowering().reason());
                }
            }
        }
    }

    /** {@code --chain-id} and {@code --public-key}, for commands that work on one key. */
    static final class KeyOption {
        @Spec(Spec.Target.MIXEE)
        private CommandSpec spec;

        @Option(names = "--chain-id", required = true, paramLabel = "ID", description = "Select the chain.")
        private String chainId;

        @Option(
                names = "--public-key",
                paramLabel = "KEY",
                description = "If the chain has several keys, select one. Give its public key "
                        + PublicKeyArgument.FORMS + ". `raftkms softsign show` prints the public key.")
        private String publicKey;

        String chainId() {
            return chainId;
        }

        void requireConfigured(Configuration configuration) {
            MarkChange.requireChain(configuration, chainId);
        }

        /** Null if the option was not given, which is enough for a chain with one key. */
        String publicKey() {
            return PublicKeyArgument.toChoose(spec, publicKey);
        }

        /** The same options as the words of a command. */
        List<String> words() {
            return publicKey == null
                    ? List.of("--chain-id", chainId)
                    : List.of("--chain-id", chainId, "--public-key", publicKey());
        }

        /** The same options as command line arguments, to run the command on another member. */
        String arguments() {
            return " --chain-id " + Text.shellWord(chainId)
                    + (publicKey == null ? "" : " --public-key " + Text.shellWord(publicKey()));
        }
    }
}
