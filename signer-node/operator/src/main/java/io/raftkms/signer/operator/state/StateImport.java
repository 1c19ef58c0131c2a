package io.raftkms.signer.operator.state;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.DurationText;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalProposal;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.GoTime;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.PlanReport;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.api.SignerFile;
import io.raftkms.signer.admin.report.NextStep;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.connection.TmkmsStateFiles;
import io.raftkms.signer.operator.host.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Reads the state files of another signer for a {@link MarkChange}, and describes the one that the gate has chosen. */
public final class StateImport {
    /** The condition under which a state file is evidence. Only the operator can know that it holds. */
    public static final String ONLY_THE_LAST =
            "The state file must have the key's last signature, so never use an earlier copy or a backup.";

    /** A move takes less than an hour. */
    private static final Duration OLD = Duration.ofDays(1);

    private final Environment environment;
    private final String chainId;
    private final BiConsumer<String, ConsensusPublicKey> watch;
    private final List<GivenStateFile> files;
    private final GivenStateFile highest;

    private boolean described;
    private Optional<String> description = Optional.empty();

    /** @throws CommandException if a file cannot be read, or tmkms has left a newer file beside the configuration */
    public StateImport(
            Environment environment,
            ConfigurationReading.Valid read,
            String chainId,
            List<Path> given,
            BiConsumer<String, ConsensusPublicKey> watch) {
        this.environment = environment;
        this.chainId = chainId;
        this.watch = watch;
        this.files = given.stream()
                .distinct()
                .map(path -> GivenStateFile.read(path, chainId))
                .toList();
        // A single file is not parsed here: the member does that.
        this.highest = Collections.max(files, Comparator.comparing(GivenStateFile::at));
        new TmkmsStateFiles(read, environment.directory()).requireNewest(chainId, highest.path(), highest.content());
    }

    /**
     * Imports the files.
     *
     * @param nodes for the leader to confirm the mark with; empty if it is not to be confirmed now
     */
    public EnrolmentReport run(
            MemberConnection connection,
            PlanRequest request,
            RpcAddresses nodes,
            Remedy command,
            Consumer<String> say) {
        requireNoGrowth(connection);
        MarkChange.requireChain(connection.configuration(), chainId);
        MarkChange change = new MarkChange(environment, connection, command, say).from(this);
        EnrolmentReport imported = change.run(request);
        if (!request.dryRun() && !nodes.isEmpty()) {
            change.offerNodes(imported, nodes);
        }
        return imported;
    }

    /** The import used to finish a growth and to define its chains. A missing chain would be the wrong cause to name. */
    private void requireNoGrowth(MemberConnection connection) {
        boolean grown = FirstMarks.of(connection.configuration().home()).grown().stream()
                .anyMatch(key -> key.chainId().equals(chainId));
        if (grown
                && connection.ledger().keys().stream()
                        .noneMatch(key -> key.chainId().equals(chainId))) {
            throw new CommandException(
                    MessageCode.ENROLMENT_ELSEWHERE,
                    "the growth that brings chain " + chainId + " to this cluster is unfinished",
                    NextStep.finishGrowth());
        }
    }

    /** @param mayRaise whether the files may raise the mark of a key that already signs here */
    public Claim.FromFiles claim(boolean mayRaise) {
        return new Claim.FromFiles(
                files.stream()
                        .map(file -> new SignerFile(file.path().toString(), file.content()))
                        .toList(),
                mayRaise);
    }

    /** Learns which file counts. Returns a warning if its last signature is old: a copy looks new, but a signature does not. */
    Optional<String> chosen(PlanReport plan) {
        GivenStateFile file = files.stream()
                .filter(one -> one.path().toString().equals(plan.file()))
                .findFirst()
                .orElseThrow();
        Optional<Duration> age = age(file.content());
        description = Optional.of(described(file));
        return age.filter(time -> time.compareTo(OLD) > 0)
                .map(time -> "warning: the last signature in the file is " + DurationText.of(time)
                        + " old. If the key has signed since then, do not import the file. Instead, "
                        + TmkmsStateFiles.withoutStateFile(chainId));
    }

    /** The description of the file that counts, unless the operator has already seen it. */
    public Optional<String> takeDescription() {
        Optional<String> unseen = described ? Optional.empty() : description.or(() -> Optional.of(described(highest)));
        described = true;
        return unseen;
    }

    /** The operator may have stopped the old signer, or copied its file, only when the command asked. */
    void requireUnchanged() {
        changed().ifPresent(path -> {
            throw new CommandException(
                    MessageCode.IMPORT_REFUSED,
                    path + " has changed since this command read it",
                    "Make sure that the old signer is stopped, and run the command again.");
        });
    }

    /** A file that is no longer as it was read. */
    public Optional<Path> changed() {
        return files.stream()
                .filter(file -> Files.isRegularFile(file.path())
                        && !Arrays.equals(
                                file.content(),
                                GivenStateFile.read(file.path(), chainId).content()))
                .map(GivenStateFile::path)
                .findFirst();
    }

    void watch(EnrolmentReport planned) {
        watch.accept(chainId, ConsensusPublicKey.ofHex(planned.publicKey()));
    }

    /** Describes the file's content, so that nobody imports yesterday's copy without noticing. */
    private String described(GivenStateFile file) {
        return file.path() + ": " + file.parse().kind() + ", "
                + age(file.content())
                        .map(time -> "last signature " + DurationText.of(time) + " ago")
                        .orElseGet(() -> changed(file.path()))
                + ", says " + file.at();
    }

    /** For a file that does not say when its signer signed last. A copy can be younger than that. */
    private String changed(Path file) {
        String without = " (the time of its last signature is unknown)";
        try {
            Instant changed = Files.getLastModifiedTime(file).toInstant();
            return "last changed "
                    + DurationText.of(
                            Duration.between(changed, environment.clock().instant())) + " ago" + without;
        } catch (IOException _) {
            return "last changed at an unknown time" + without;
        }
    }

    /** The time since the last signature in the file; empty if the file does not contain it, or the vote has no time. */
    private Optional<Duration> age(byte[] content) {
        try {
            return StateFile.parse(content)
                    .last()
                    .flatMap(signed -> CanonicalMessage.parse(signed.signBytes()))
                    .flatMap(StateImport::time)
                    .map(at -> Duration.between(at, environment.clock().instant()));
        } catch (FileFormatException _) {
            return Optional.empty(); // refused by the member, with the reason
        }
    }

    private static Optional<Instant> time(CanonicalMessage message) {
        return switch (message) {
            case CanonicalVote vote -> Optional.of(vote.timestamp()).filter(time -> !time.equals(GoTime.ZERO));
            case CanonicalProposal proposal -> Optional.of(proposal.timestamp());
            case CanonicalMessage.CanonicalExtension _ -> Optional.empty();
        };
    }
}
