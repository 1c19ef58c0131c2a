package io.raftkms.signer.cli.state;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalProposal;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.cli.connection.ConfigurationOption;
import io.raftkms.signer.cli.connection.MemberConnection;
import io.raftkms.signer.cli.connection.TmkmsStateFiles;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.Environment;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.console.TerminalQuestion;
import io.raftkms.signer.cli.console.Text;
import io.raftkms.signer.cli.growth.Handover;
import io.raftkms.signer.cli.growth.HandoverKeys;
import io.raftkms.signer.cli.rpc.ChainReading;
import io.raftkms.signer.cli.rpc.WatchOption;
import io.raftkms.signer.cli.state.GivenStateFiles.Given;
import io.raftkms.signer.cli.state.StateCommand.KeyOption;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.service.api.ConfirmReport;
import io.raftkms.signer.service.api.ConfirmRequest;
import io.raftkms.signer.service.api.EnrolmentReport;
import io.raftkms.signer.service.api.ImportRequest;
import io.raftkms.signer.service.calls.AdminRoute;
import io.raftkms.signer.service.origin.FirstMarks;
import java.io.Console;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms state import}. */
@Command(
        name = "import",
        description = {
            "Enrol the chain's key from the state file of the signer that had it: CometBFT's priv_validator_state.json,"
                    + " tmkms' or Horcrux'.",
            "If the file proves the last signature, it can be repeated; otherwise only its position is kept."
        },
        exitCodeList = {
            ExitHelp.OK + "the key is enrolled, or --dry-run showed what would be",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION_OR_CHAIN,
            ExitHelp.FILE + "the file is missing or unreadable",
            ExitHelp.WRONG_PLACE + "the member is not running, or the key is sealed and another member leads",
            ExitHelp.REFUSED
                    + "the file or the enrolment is refused, nobody confirmed that the old signer is stopped, or it still"
                    + " signs",
            ExitHelp.NO_LEADER_IN_TIME
        })
final class StateImportCommand extends BaseCommand {
    /** A move takes less than an hour. */
    private static final Duration OLD = Duration.ofDays(1);

    @Mixin
    private ConfigurationOption config;

    @Mixin
    private KeyOption key;

    @Option(
            names = "--old-signer-stopped",
            description = "Confirms that the previous signer of this key is stopped for good.")
    private boolean oldSignerStopped;

    @Option(
            names = "--raise",
            description = "Raise the high-water mark of a key that is already enrolled to the file's position.")
    private boolean raise;

    @Option(
            names = "--never-used-elsewhere",
            description = "Unseal a key from its own exported file; confirms that no other signer ever had it.")
    private boolean neverUsedElsewhere;

    @Option(names = "--dry-run", description = "Only show what would be done; works on any member.")
    private boolean dryRun;

    @Mixin
    private WaitingChain.Options chainWaits;

    @Mixin
    private WatchOption watch;

    @Parameters(
            paramLabel = "STATE.json",
            arity = "1..*",
            description =
                    "The old signer's state file, copied after it was stopped. Of Horcrux, give both files of every"
                            + " cosigner: the highest is imported.")
    private List<Path> given;

    @Mixin
    private ResultOption result;

    StateImportCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        require(
                !watch.watches() || !raise,
                "--raise cannot be combined with a watch: a key that already signs here appears in every block");
        ConfigurationReading.Valid read = config.load();
        key.requireConfigured(read.configuration());
        GivenStateFiles files =
                new GivenStateFiles(given.stream().map(environment::path).toList());
        Given highest = files.highest();
        new TmkmsStateFiles(read, environment.directory())
                .requireNewest(key.chainId(), highest.path(), highest.content());
        try (MemberConnection connection = new MemberConnection(read.configuration(), err())) {
            Given chosen = files.needsKey() ? files.highest(key.chainId(), publicKey(connection, highest)) : highest;
            files.positions().forEach(this::say);
            files.incomplete().ifPresent(text -> say("warning: " + text));
            Path file = chosen.path();
            byte[] content = chosen.content();
            Optional<HandoverKeys> handedOver = Handover.containing(file, content);
            String to = handedOver.map(HandoverKeys::clusterId).orElse(null);
            Optional<Duration> age = age(content);
            EnrolmentReport plan = connection.call(AdminRoute.IMPORT, request(content, to, true));
            files.unproven(key.chainId(), ConsensusPublicKey.ofHex(plan.publicKey()))
                    .ifPresent(text -> say("warning: " + text));
            if (!plan.already()) {
                handedOver.ifPresent(
                        keys -> keys.requireFresh(environment.clock().instant()));
            }
            if (dryRun) {
                result.print(plan, out -> {
                    out.println(described(plan, file, age));
                    StateCommand.print(plan, out);
                });
                return ExitCode.OK.code();
            }
            UnaryOperator<String> there = other -> line(other, file);
            if (EnrolmentReport.UNSEAL.equals(plan.action())) {
                connection.requireLeader(there);
            } else {
                connection.awaitLeader();
            }
            // A copy of a file looks new, but the signature in it does not.
            age.filter(time -> time.compareTo(OLD) > 0)
                    .ifPresent(time -> say("warning: the last signature in the file is " + text(time)
                            + " old. If the key has signed since, do not import the file, but run "
                            + FirstMarks.WITHOUT_STATE_FILE));
            boolean shown = confirm(plan, file, age);
            watch.watch(key.chainId(), ConsensusPublicKey.ofHex(plan.publicKey()));
            watch.requireAbove(plan);
            EnrolmentReport report = enrol(connection, plan, request(content, to, false), there);
            result.print(report, out -> {
                if (!shown) {
                    out.println(described(report, file, age));
                }
                StateCommand.print(report, out);
                if (chainWaits.given()) {
                    out.println(WaitingChain.RESTART);
                }
            });
        }
        return ExitCode.OK.code();
    }

    private EnrolmentReport enrol(
            MemberConnection connection, EnrolmentReport plan, ImportRequest request, UnaryOperator<String> there) {
        ChainReading chain = ChainReading.of(
                connection.configuration(), key.chainId(), watch.addresses(), environment.clock(), this::say);
        HeightRoundStep mark = plan.mark().position();
        String address =
                ConsensusAddress.of(ConsensusPublicKey.ofHex(plan.publicKey())).hex();
        if (!chainWaits.given()) {
            // Right above a first mark the key signs at once.
            if (plan.action().equals(EnrolmentReport.ENROL) && !plan.already()) {
                chain.requireNoVoteAbove(
                        mark, address, false, vote -> "copy the state file that the last one wrote, and import that");
            }
            return confirmed(connection, connection.onLeader(AdminRoute.IMPORT, request, there));
        }
        WaitingChain waiting = new WaitingChain(connection, key, chainWaits, chain, this::say);
        Optional<Long> found = waiting.height();
        HeightRoundStep floor =
                found.map(height -> HeightRoundStep.endOf(height - 1)).orElse(mark);
        waiting.check(floor, mark, address);
        // Without another source, the chain waits right after the file's last vote.
        waiting.ask(found.orElse(mark.step() == Step.PRECOMMIT ? mark.height() + 1 : mark.height()));
        EnrolmentReport report = connection.onLeader(AdminRoute.IMPORT, request, there);
        say("The file is imported.");
        return report.at(waiting.raise(floor).mark());
    }

    /** Gives the addresses of {@code --rpc} to the leader. The import is done, whatever becomes of that. */
    private EnrolmentReport confirmed(MemberConnection connection, EnrolmentReport report) {
        if (watch.addresses().isEmpty()) {
            return report;
        }
        List<String> addresses = watch.addresses().stream().map(URI::toString).toList();
        try {
            ConfirmReport answer = connection.call(
                    AdminRoute.CONFIRM, new ConfirmRequest(report.chainId(), report.publicKey(), addresses));
            say(
                    answer.confirmed()
                            ? "The chain has confirmed the mark."
                            : "The leader confirms the mark next: " + answer.waiting());
        } catch (CommandException refused) {
            say("note: --rpc does not confirm the mark: "
                    + refused.failures().get(0).detail());
        }
        return report;
    }

    /** The key that the member would enrol from this file. */
    private ConsensusPublicKey publicKey(MemberConnection connection, Given file) {
        return ConsensusPublicKey.ofHex(connection
                .call(AdminRoute.IMPORT, request(file.content(), null, true))
                .publicKey());
    }

    /** Contains the whole path: with the name alone, the operator could import an older copy from another directory. */
    private String line(String configuration, Path file) {
        return "raftkms state import -c " + configuration + key.arguments()
                + (raise ? " --raise" : "")
                + (neverUsedElsewhere ? " --never-used-elsewhere" : "")
                + chainWaits.arguments()
                + " --old-signer-stopped" + watch.arguments() + " " + Text.shellWord(file);
    }

    private ImportRequest request(byte[] content, String handedOverTo, boolean dry) {
        return new ImportRequest(key.chainId(), key.publicKey(), content, dry, raise, neverUsedElsewhere, handedOverTo);
    }

    /** Describes the file's content, so that nobody imports yesterday's copy without noticing. */
    private String described(EnrolmentReport report, Path file, Optional<Duration> age) {
        return file + ": " + report.file() + ", "
                + age.map(time -> "last signature " + text(time) + " ago").orElseGet(() -> changed(file));
    }

    /** For a file that does not say when its signer signed last. A copy can be younger than that. */
    private String changed(Path file) {
        String without = ", without the time of its last signature";
        try {
            Instant changed = Files.getLastModifiedTime(file).toInstant();
            return "last changed "
                    + text(Duration.between(changed, environment.clock().instant())) + " ago" + without;
        } catch (IOException e) {
            return "last changed at an unknown time" + without;
        }
    }

    /**
     * Asks whether the old signer is stopped, unless an option says so.
     *
     * @return whether the operator has seen the file's description
     */
    private boolean confirm(EnrolmentReport plan, Path file, Optional<Duration> age) {
        if (oldSignerStopped) {
            return false;
        }
        TerminalQuestion question = new TerminalQuestion(MessageCode.NOT_CONFIRMED, "--old-signer-stopped");
        Console console = question.console();
        console.printf("%s, says %s.%n", described(plan, file, age), Text.mark(plan.mark()));
        console.printf("If two signers use one key, they can sign twice, and the validator is slashed.%n");
        question.require("stopped", "Type \"stopped\" if the old signer is stopped for good: ", "\"stopped\"");
        return true;
    }

    /** The time since the last signature in the file; empty if the file does not contain it. */
    private Optional<Duration> age(byte[] content) {
        try {
            return StateFile.parse(content)
                    .last()
                    .flatMap(signed -> CanonicalMessage.parse(signed.signBytes()))
                    .flatMap(StateImportCommand::time)
                    .map(at -> Duration.between(at, environment.clock().instant()));
        } catch (FileFormatException e) {
            return Optional.empty(); // refused by the member, with the reason
        }
    }

    private static Optional<Instant> time(CanonicalMessage message) {
        if (message instanceof CanonicalVote vote) {
            return Optional.of(vote.timestamp());
        }
        return message instanceof CanonicalProposal proposal ? Optional.of(proposal.timestamp()) : Optional.empty();
    }

    private static String text(Duration age) {
        if (age.toMinutes() < 60) {
            return Math.max(0, age.toMinutes()) + " minutes";
        }
        return age.toHours() < 48 ? age.toHours() + " hours" : age.toDays() + " days";
    }
}
