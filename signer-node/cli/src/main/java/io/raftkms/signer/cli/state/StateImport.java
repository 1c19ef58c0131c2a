package io.raftkms.signer.cli.state;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalProposal;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.GoTime;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.cli.connection.MemberConnection;
import io.raftkms.signer.cli.connection.TmkmsStateFiles;
import io.raftkms.signer.cli.console.Environment;
import io.raftkms.signer.cli.console.TerminalQuestion;
import io.raftkms.signer.cli.console.Text;
import io.raftkms.signer.cli.growth.Handover;
import io.raftkms.signer.cli.growth.HandoverKeys;
import io.raftkms.signer.cli.rpc.ChainReading;
import io.raftkms.signer.cli.rpc.WatchOption;
import io.raftkms.signer.cli.state.GivenStateFiles.Given;
import io.raftkms.signer.cli.state.StateCommand.KeyOption;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.service.api.EnrolmentReport;
import io.raftkms.signer.service.api.ImportRequest;
import io.raftkms.signer.service.api.KeyReport;
import io.raftkms.signer.service.api.LedgerReport;
import io.raftkms.signer.service.calls.AdminRoute;
import io.raftkms.signer.service.origin.FirstMarks;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Imports the state files of another signer, for {@code state import} and {@code chain take-over}. Every method fails
 * with {@link CommandException}.
 */
public final class StateImport {
    /** A move takes less than an hour. */
    private static final Duration OLD = Duration.ofDays(1);

    private final Environment environment;
    private final MemberConnection connection;
    private final KeyOption key;
    private final ChainWaitsOptions chainWaits;
    private final WatchOption watch;
    private final Consumer<String> say;

    /** What the operator has stated; {@code state import} has an option for each. */
    public record Choices(boolean oldSignerStopped, boolean raise, boolean neverUsedElsewhere, boolean dryRun) {}

    /** @param description of the imported file, unless the operator has already seen it */
    public record Imported(EnrolmentReport report, Optional<String> description) {}

    /** @param say prints a line for the operator */
    public StateImport(
            Environment environment,
            MemberConnection connection,
            KeyId key,
            ChainWaitsOptions chainWaits,
            WatchOption watch,
            Consumer<String> say) {
        this(environment, connection, KeyOption.of(key), chainWaits, watch, say);
    }

    StateImport(
            Environment environment,
            MemberConnection connection,
            KeyOption key,
            ChainWaitsOptions chainWaits,
            WatchOption watch,
            Consumer<String> say) {
        this.environment = environment;
        this.connection = connection;
        this.key = key;
        this.chainWaits = chainWaits;
        this.watch = watch;
        this.say = say;
    }

    /** The highest position in the files. */
    public static HeightRoundStep position(List<Path> given) {
        return new GivenStateFiles(given).highest().at();
    }

    /**
     * Checks the files, asks the operator, and imports the highest one.
     *
     * @param line the command line for another member's configuration file, and for the chosen state file
     */
    public Imported run(
            ConfigurationReading.Valid read, List<Path> given, Choices choices, BiFunction<String, Path, String> line) {
        GivenStateFiles files = new GivenStateFiles(given);
        Given highest = files.highest();
        new TmkmsStateFiles(read, environment.directory())
                .requireNewest(key.chainId(), highest.path(), highest.content());
        Given chosen = files.needsKey() ? files.highest(key.chainId(), publicKey(highest, choices)) : highest;
        files.positions().forEach(say);
        files.incomplete().ifPresent(text -> say.accept("warning: " + text));
        Path file = chosen.path();
        byte[] content = chosen.content();
        Optional<HandoverKeys> handedOver = Handover.containing(file, content);
        String to = handedOver.map(HandoverKeys::clusterId).orElse(null);
        Optional<Duration> age = age(content);
        EnrolmentReport plan = connection.call(AdminRoute.IMPORT, request(content, to, choices, true));
        files.unproven(key.chainId(), ConsensusPublicKey.ofHex(plan.publicKey()))
                .ifPresent(text -> say.accept("warning: " + text));
        if (!plan.already()) {
            handedOver.ifPresent(keys -> keys.requireFresh(environment.clock().instant()));
        }
        if (choices.dryRun()) {
            return new Imported(plan, Optional.of(described(plan, file, age)));
        }
        UnaryOperator<String> there = other -> line.apply(other, file);
        if (EnrolmentReport.UNSEAL.equals(plan.action())) {
            connection.requireLeader(there);
        } else {
            connection.awaitLeader();
        }
        // A copy of a file looks new, but the signature in it does not.
        age.filter(time -> time.compareTo(OLD) > 0)
                .ifPresent(time -> say.accept("warning: the last signature in the file is " + text(time)
                        + " old. If the key has signed since then, do not import the file. Instead, run "
                        + FirstMarks.WITHOUT_STATE_FILE));
        boolean shown = confirm(plan, file, age, choices);
        watch.watch(key.chainId(), ConsensusPublicKey.ofHex(plan.publicKey()));
        watch.requireAbove(plan);
        EnrolmentReport report = enrol(plan, request(content, to, choices, false), there);
        return new Imported(report, shown ? Optional.empty() : Optional.of(described(report, file, age)));
    }

    /** The rest of an import with {@code --chain-waits} that was interrupted after the file was imported. */
    public LedgerReport.Mark finishWaiting(KeyReport enrolled) {
        WaitingChain waiting = new WaitingChain(connection, key, chainWaits, chain(), say);
        return waiting.raise(checkedFloor(waiting, enrolled.mark().position(), enrolled.address()))
                .mark();
    }

    private EnrolmentReport enrol(EnrolmentReport plan, ImportRequest request, UnaryOperator<String> there) {
        HeightRoundStep mark = plan.mark().position();
        String address =
                ConsensusAddress.of(ConsensusPublicKey.ofHex(plan.publicKey())).hex();
        ChainReading chain = chain();
        if (!chainWaits.given()) {
            // Right above a first mark the key signs at once.
            if (plan.action().equals(EnrolmentReport.ENROL) && !plan.already()) {
                chain.requireNoVoteAbove(
                        mark, address, false, vote -> "import the state file of the signer that signed last");
            }
            return connection.onLeader(AdminRoute.IMPORT, request, there);
        }
        WaitingChain waiting = new WaitingChain(connection, key, chainWaits, chain, say);
        HeightRoundStep floor = checkedFloor(waiting, mark, address);
        EnrolmentReport report = connection.onLeader(AdminRoute.IMPORT, request, there);
        say.accept("The file is imported.");
        return report.at(waiting.raise(floor).mark());
    }

    /** The floor right below the height at which the chain waits, once RPC and the operator agree with it. */
    private static HeightRoundStep checkedFloor(WaitingChain waiting, HeightRoundStep mark, String address) {
        Optional<Long> found = waiting.height();
        HeightRoundStep floor =
                found.map(height -> HeightRoundStep.endOf(height - 1)).orElse(mark);
        waiting.check(floor, mark, address);
        // Without another source, the chain waits right after the file's last vote.
        waiting.ask(found.orElse(mark.step() == Step.PRECOMMIT ? mark.height() + 1 : mark.height()));
        return floor;
    }

    private ChainReading chain() {
        return ChainReading.of(connection, key.chainId(), watch.addresses(), environment.clock(), say);
    }

    /** The key that the member would enrol from this file. */
    private ConsensusPublicKey publicKey(Given file, Choices choices) {
        return ConsensusPublicKey.ofHex(connection
                .call(AdminRoute.IMPORT, request(file.content(), null, choices, true))
                .publicKey());
    }

    private ImportRequest request(byte[] content, String handedOverTo, Choices choices, boolean dry) {
        return new ImportRequest(
                key.chainId(),
                key.publicKey(),
                content,
                dry,
                choices.raise(),
                choices.neverUsedElsewhere(),
                handedOverTo);
    }

    /** Describes the file's content, so that nobody imports yesterday's copy without noticing. */
    private String described(EnrolmentReport report, Path file, Optional<Duration> age) {
        return file + ": " + report.file() + ", "
                + age.map(time -> "last signature " + text(time) + " ago").orElseGet(() -> changed(file));
    }

    /** For a file that does not say when its signer signed last. A copy can be younger than that. */
    private String changed(Path file) {
        String without = " (the time of its last signature is unknown)";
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
    private boolean confirm(EnrolmentReport plan, Path file, Optional<Duration> age, Choices choices) {
        if (!choices.oldSignerStopped()) {
            askWhetherStopped(described(plan, file, age) + ", says " + Text.mark(plan.mark()) + ".");
        }
        return !choices.oldSignerStopped();
    }

    /** Ends the command unless the operator, after reading a sentence, types that the old signer is stopped. */
    public static void askWhetherStopped(String sentence) {
        TerminalQuestion question = new TerminalQuestion(MessageCode.NOT_CONFIRMED, "--old-signer-stopped");
        Console console = question.console();
        console.printf("%s%n", sentence);
        console.printf("If two signers use one key, they can double-sign, and the validator is slashed.%n");
        question.require("stopped", "Type \"stopped\" if the old signer is permanently stopped: ", "\"stopped\"");
    }

    /** The time since the last signature in the file; empty if the file does not contain it, or the vote has no time. */
    private Optional<Duration> age(byte[] content) {
        try {
            return StateFile.parse(content)
                    .last()
                    .flatMap(signed -> CanonicalMessage.parse(signed.signBytes()))
                    .flatMap(StateImport::time)
                    .map(at -> Duration.between(at, environment.clock().instant()));
        } catch (FileFormatException e) {
            return Optional.empty(); // refused by the member, with the reason
        }
    }

    private static Optional<Instant> time(CanonicalMessage message) {
        if (message instanceof CanonicalVote vote) {
            return Optional.of(vote.timestamp()).filter(time -> !time.equals(GoTime.ZERO));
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
