package io.raftkms.signer.service.admin;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.cluster.Submission;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.Entry;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.ImportedState;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.service.admin.UpgradeCommands.LedgerUpgrade;
import io.raftkms.signer.service.api.EnrolRequest;
import io.raftkms.signer.service.api.EnrolmentReport;
import io.raftkms.signer.service.api.ImportRequest;
import io.raftkms.signer.service.api.KeyReport;
import io.raftkms.signer.service.api.LowerRequest;
import io.raftkms.signer.service.api.MarkReport;
import io.raftkms.signer.service.api.PauseReport;
import io.raftkms.signer.service.api.PauseRequest;
import io.raftkms.signer.service.api.RaiseRequest;
import io.raftkms.signer.service.api.ResumeRequest;
import io.raftkms.signer.service.calls.AdminRoute;
import io.raftkms.signer.service.chain.MarkCheck;
import io.raftkms.signer.service.export.SealedFile;
import io.raftkms.signer.service.origin.FirstMarks;
import io.raftkms.signer.service.report.DefinedChain;
import io.raftkms.signer.service.status.ClusterView;
import io.vertx.ext.web.Router;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * The commands that enrol keys and change how they sign.
 *
 * They run on the leader; on another member they fail and name the leader. Most calls never get there, because
 * {@link CommandForwarding} passes them on first. Every command fails with {@link CommandException}.
 */
public final class LedgerCommands implements RouteGroup {
    private final ClusterMember member;
    private final ClusterView view;
    private final Supplier<List<KeyId>> configuredKeys;
    private final Supplier<FirstMarks> firstMarks;
    private final LedgerUpgrade upgrade;
    private final MarkCheck marks;

    public LedgerCommands(ClusterMember member, ClusterView view, Supplier<List<KeyId>> configuredKeys) {
        this(member, view, configuredKeys, () -> FirstMarks.ANY, MarkCheck.none(member));
    }

    /**
     * @param firstMarks what the home says now about the first marks of its keys
     * @param marks refuses what would let a key sign twice, as the chain shows
     */
    public LedgerCommands(
            ClusterMember member,
            ClusterView view,
            Supplier<List<KeyId>> configuredKeys,
            Supplier<FirstMarks> firstMarks,
            MarkCheck marks) {
        this.firstMarks = firstMarks;
        this.marks = marks;
        this.member = member;
        this.view = view;
        this.configuredKeys = configuredKeys;
        this.upgrade = new LedgerUpgrade(member);
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.INIT, this::enrol);
        AdminRoutes.post(router, AdminRoute.IMPORT, this::importState);
        AdminRoutes.post(router, AdminRoute.RAISE, this::raise);
        AdminRoutes.post(router, AdminRoute.LOWER, this::lower);
        AdminRoutes.post(router, AdminRoute.CHECK_LOWER, this::checkLower);
        AdminRoutes.post(router, AdminRoute.PAUSE, this::pause);
        AdminRoutes.post(router, AdminRoute.RESUME, this::resume);
    }

    public CompletableFuture<EnrolmentReport> enrol(EnrolRequest request) {
        KeyId key = key(request.chainId(), request.publicKey());
        Enrolment enrolment = usage(() -> enrolmentOf(request));
        requireLeader();
        firstMark(key).ifPresent(first -> first.requireInit(key, enrolment));
        Command command = new Command.Enrol(key, enrolment);
        String note = upgrade.isNeededFor(command) ? LedgerUpgrade.NOTE : null;
        return submit(command, (answer, unread) -> {
            if (answer instanceof Answer.Enrolled enrolled) {
                return EnrolmentReport.done(key, enrolled.mark(), EnrolmentReport.ENROL, enrolled.already(), null, note)
                        .with(unread);
            }
            throw new CommandException(MessageCode.ENROLMENT_REFUSED, ((Answer.EnrolmentRefused) answer).reason());
        });
    }

    private static Enrolment enrolmentOf(EnrolRequest request) {
        if (request.initialHeight() != null) {
            if (request.height() != null || request.round() != null || request.step() != null) {
                throw new IllegalArgumentException(
                        "a new chain has no signed height: use either --new-chain or --height, not both");
            }
            return new Enrolment.NewChain(request.initialHeight());
        }
        if (request.height() == null) {
            throw new IllegalArgumentException("either --new-chain or --height is required");
        }
        return floor(request.height(), request.round(), request.step());
    }

    /** Where the key's first mark must come from; empty if it has one. */
    private Optional<FirstMarks> firstMark(KeyId key) {
        return member.ledger().key(key).isPresent() ? Optional.empty() : Optional.of(firstMarks.get());
    }

    /**
     * Imports another signer's state file. A new key is enrolled; an enrolled key is raised, if the request asks for that;
     * a sealed key is unsealed. Without a file, the chain's height takes its place, and only RPC can confirm the mark.
     */
    public CompletableFuture<EnrolmentReport> importState(ImportRequest request) {
        return importState(request, true);
    }

    /** As {@link #importState}, but {@code NOT_THE_LEADER} if the key is sealed: only this member's socket opens it. */
    CompletableFuture<EnrolmentReport> importUnlessSealed(ImportRequest request) {
        return importState(request, false);
    }

    private CompletableFuture<EnrolmentReport> importState(ImportRequest request, boolean mayUnseal) {
        KeyId key = key(request.chainId(), request.publicKey());
        if (request.file() == null && request.chainHeight() != null) {
            return importOrRehearse(
                    key, withoutFile(key, request.chainHeight()), CheckedStateFile.NONE, request, mayUnseal);
        }
        if (request.file() == null) {
            throw new CommandException(MessageCode.USAGE, "no state file was given");
        }
        CheckedStateFile judged = judge(request, key);
        firstMark(key)
                .ifPresent(first ->
                        first.requireFile(key, judged.enrolment().mark(), Optional.ofNullable(request.handedOverTo())));
        // By the state on this member; the ledger decides again when it applies the command.
        Optional<KeyState> state = member.ledger().key(key);
        Command command;
        if (state.isPresent() && state.get().sealed()) {
            // An export can be read as a position above the seal, at which nobody has signed.
            Enrolment.Floor floor = SealedFile.of(state.get()).isUnusedExport(request.file())
                    ? new Enrolment.Floor(state.get().mark(), Optional.empty())
                    : judged.floor();
            command = new Command.Unseal(key, floor, request.neverUsedElsewhere());
        } else if (state.filter(KeyState::lacksStateFile).isPresent()) {
            command = new Command.Raise(key, judged.floor(), false, true);
        } else if (state.isPresent() && request.raise()) {
            command = new Command.Raise(key, judged.floor());
        } else {
            command = new Command.Enrol(key, judged.enrolment());
        }
        return importOrRehearse(key, command, judged, request, mayUnseal);
    }

    /** The command for a take-over at the chain's height. */
    private Command withoutFile(KeyId key, long chainHeight) {
        Enrolment.Floor floor = usage(() -> floor(chainHeight, null, null));
        LedgerState now = member.ledger();
        if (!now.hasConfirmations() && !now.keys().isEmpty()) {
            throw new CommandException(
                    MessageCode.ENROLMENT_REFUSED,
                    "this cluster still writes log entries of version " + now.version()
                            + ", so RPC cannot confirm a mark",
                    "Give the state file, or run `raftkms cluster finalize-upgrade` and then repeat this command.");
        }
        firstMark(key).ifPresent(first -> first.requireInit(key, floor));
        return now.key(key).filter(KeyState::sealed).isPresent()
                ? new Command.Unseal(key, floor, false, true)
                : new Command.Enrol(key, floor, false, true);
    }

    private CompletableFuture<EnrolmentReport> importOrRehearse(
            KeyId key, Command command, CheckedStateFile judged, ImportRequest request, boolean mayUnseal) {
        if (request.dryRun()) {
            return CompletableFuture.completedFuture(
                    imported(key, command, rehearse(command), judged).notDone());
        }
        requireLeader();
        if (command instanceof Command.Unseal && !mayUnseal) {
            throw new CommandException(MessageCode.NOT_THE_LEADER, member.self().name());
        }
        return submit(
                command,
                (answer, unread) -> imported(key, command, answer, judged).with(unread));
    }

    /** What a state file says, and which program wrote it. */
    private record CheckedStateFile(Enrolment enrolment, String file, String note) {
        private static final CheckedStateFile NONE = new CheckedStateFile(null, null, null);

        private Enrolment.Floor floor() {
            if (enrolment instanceof Enrolment.Floor floor) {
                return floor;
            }
            throw nothingSigned();
        }
    }

    private static CheckedStateFile judge(ImportRequest request, KeyId key) {
        StateFile file;
        try {
            file = StateFile.parse(request.file());
        } catch (FileFormatException e) {
            throw new CommandException(MessageCode.STATE_FILE_DAMAGED, e.getMessage());
        }
        ImportedState found = ImportedState.of(file, key.chainId(), key.publicKey());
        String kind = file.kind().toString();
        if (found instanceof ImportedState.NothingSigned) {
            if (request.handedOverTo() == null) {
                throw nothingSigned();
            }
            return new CheckedStateFile(new Enrolment.NewChain(1), kind, null);
        }
        if (found instanceof ImportedState.Foreign foreign) {
            throw new CommandException(
                    MessageCode.IMPORT_FOREIGN, "the " + kind + " does not belong to this key: " + foreign.why());
        }
        if (found instanceof ImportedState.Reusable reusable) {
            return new CheckedStateFile(
                    new Enrolment.Floor(reusable.at(), Optional.of(reusable.signBytes())), kind, null);
        }
        ImportedState.FloorOnly only = (ImportedState.FloorOnly) found;
        return new CheckedStateFile(
                new Enrolment.Floor(only.at(), Optional.empty()),
                kind,
                "imported only the position, without the last signature, because " + only.why());
    }

    private static CommandException nothingSigned() {
        return new CommandException(MessageCode.IMPORT_HEIGHT_ZERO, "the file's height is 0");
    }

    private static EnrolmentReport imported(KeyId key, Command command, Answer answer, CheckedStateFile judged) {
        if (answer instanceof Answer.Enrolled enrolled) {
            return EnrolmentReport.done(
                    key, enrolled.mark(), EnrolmentReport.ENROL, enrolled.already(), judged.file(), judged.note());
        }
        if (answer instanceof Answer.Raised raised) {
            return EnrolmentReport.done(
                    key, raised.mark(), EnrolmentReport.RAISE, raised.already(), judged.file(), judged.note());
        }
        if (answer instanceof Answer.Unsealed unsealed) {
            return EnrolmentReport.done(
                    key, unsealed.mark(), EnrolmentReport.UNSEAL, false, judged.file(), judged.note());
        }
        if (answer instanceof Answer.EnrolmentRefused refused) {
            throw new CommandException(MessageCode.ENROLMENT_REFUSED, refused.reason());
        }
        if (answer instanceof Answer.Refused refused) {
            throw new CommandException(MessageCode.IMPORT_REFUSED, refused.reason());
        }
        throw new IllegalStateException("the ledger answered " + command.getClass() + " with " + answer);
    }

    public CompletableFuture<MarkReport> raise(RaiseRequest request) {
        KeyId key = key(request.chainId(), request.publicKey());
        HeightRoundStep asked = usage(() -> position(request.height(), request.round(), request.step()));
        Enrolment.Floor floor = usage(
                () -> new Enrolment.Floor(request.chainWaits() ? waitingMark(key, asked) : asked, Optional.empty()));
        // Before an upgrade is final, a mark cannot be in doubt until the chain confirms it.
        boolean doubt = request.chainWaits() && member.ledger().version() >= KnownVersions.firstWithUnconfirmedMarks();
        requireLeader();
        return submit(new Command.Raise(key, floor, doubt), (answer, unread) -> {
            Answer.Raised raised = (Answer.Raised) accepted(answer, MessageCode.RAISE_REFUSED);
            return MarkReport.of(key, raised.mark(), 0, raised.already()).with(unread);
        });
    }

    /** The key may have signed already at the height at which the chain waits; then its mark stays where it is. */
    private HeightRoundStep waitingMark(KeyId key, HeightRoundStep asked) {
        return member.ledger()
                .key(key)
                .map(KeyState::mark)
                .filter(mark -> mark.compareTo(asked) > 0 && mark.nextHeight() == asked.nextHeight())
                .orElse(asked);
    }

    public CompletableFuture<MarkReport> lower(LowerRequest request) {
        KeyId key = key(request.chainId(), request.publicKey());
        if (request.reason() == null) {
            throw new CommandException(MessageCode.USAGE, "the reason is missing");
        }
        Command command = lowering(key, request, request.reason());
        requireLeader();
        return submit(command, (answer, unread) -> lowered(key, answer));
    }

    /**
     * Reports what {@link #lower} would do now, or fails as it would, but changes nothing. The request needs no reason:
     * nobody should be asked for one in vain.
     */
    public CompletableFuture<MarkReport> checkLower(LowerRequest request) {
        KeyId key = key(request.chainId(), request.publicKey());
        requireLeader();
        return CompletableFuture.completedFuture(lowered(key, rehearse(lowering(key, request, "check"))));
    }

    private static Command lowering(KeyId key, LowerRequest request, String reason) {
        return usage(() -> new Command.Lower(
                key, position(request.height(), request.round(), request.step()), request.forgetRecent(), reason));
    }

    private static MarkReport lowered(KeyId key, Answer answer) {
        Answer.Lowered lowered = (Answer.Lowered) accepted(answer, MessageCode.LOWER_REFUSED);
        return MarkReport.of(key, lowered.mark(), lowered.binding(), lowered.already());
    }

    public CompletableFuture<PauseReport> pause(PauseRequest request) {
        KeySelection keys = selection(request.chainId(), request.publicKey());
        OptionalLong from = request.atHeight() == null ? OptionalLong.empty() : OptionalLong.of(request.atHeight());
        Pause pause = usage(() -> new Pause(from));
        requireLeader();
        return submit(new Command.Pause(keys, pause), LedgerCommands::pauses);
    }

    /** Ends pauses. */
    public CompletableFuture<PauseReport> resume(ResumeRequest request) {
        KeySelection keys = selection(request.chainId(), request.publicKey());
        requireLeader();
        return submit(new Command.Resume(keys), LedgerCommands::pauses);
    }

    /** Accepts any chain, not only those in this member's configuration: a pause must never fail because of that. */
    private KeySelection selection(String chainId, String publicKey) {
        if (chainId == null) {
            if (publicKey != null) {
                throw new CommandException(MessageCode.USAGE, "--public-key needs --chain-id");
            }
            return new KeySelection.Every();
        }
        return publicKey == null
                ? usage(() -> new KeySelection.Chain(chainId))
                : new KeySelection.One(key(chainId, publicKey));
    }

    private static PauseReport pauses(Answer answer, Optional<String> unread) {
        Answer.Pauses pauses = (Answer.Pauses) accepted(answer, MessageCode.PAUSE_REFUSED);
        return new PauseReport(pauses.keys().stream().map(KeyReport::of).toList(), unread.orElse(null));
    }

    private static Answer accepted(Answer answer, MessageCode refusal) {
        if (answer instanceof Answer.Refused refused) {
            throw new CommandException(refusal, refused.reason());
        }
        return answer;
    }

    /** What the ledger would answer to the command, as this member has applied it; the ledger does not change. */
    private Answer rehearse(Command command) {
        if (command instanceof Command.Enrol enrolment) {
            upgrade.requireAllowed(enrolment);
        }
        LedgerState now = member.ledger();
        long next = member.status().appliedIndex() + 1;
        if (upgrade.isDue(command)) {
            // The first enrolment follows an upgrade, and only the newest version reads the sign bytes of forks.
            now = now.apply(new Entry(now.version(), new Command.FinalizeUpgrade(KnownVersions.newest())), next++)
                    .next();
        }
        Entry entry = new Entry(Math.max(now.version(), command.firstVersion()), command);
        return now.apply(entry, next).answer();
    }

    /**
     * Compares the marks of a command with the chain, submits it, and makes a report of the ledger's answer.
     *
     * @param report also gets the note that the chain could not be read, if it could not
     */
    private <T> CompletableFuture<T> submit(Command command, BiFunction<Answer, Optional<String>, T> report) {
        if (upgrade.isNeededFor(command)) {
            rehearse(command); // fails if the operator has to upgrade the ledger first
        }
        return marks.require(command)
                .thenCompose(unread -> submit(command).thenApply(answer -> report.apply(answer, unread)));
    }

    /**
     * Submits a command and gives the ledger's answer; fails with {@code OUTCOME_UNKNOWN}. The first enrolment upgrades
     * the ledger; a later one may fail because it must not.
     */
    CompletableFuture<Answer> submit(Command command) {
        if (!upgrade.isNeededFor(command) && !upgrade.isDue(command)) {
            return commit(command);
        }
        Answer answer = rehearse(command);
        if (!(answer instanceof Answer.Enrolled)) {
            return CompletableFuture.completedFuture(answer);
        }
        return upgrade.commandBefore((Command.Enrol) command)
                .thenCompose(first -> first.isPresent()
                        ? commit(first.get()).thenCompose(upgraded -> commit(command))
                        : commit(command));
    }

    private CompletableFuture<Answer> commit(Command command) {
        return member.submit(command).thenApply(outcome -> {
            if (outcome instanceof Submission.NoOutcome none) {
                if (none.neverAppended()) {
                    requireLeader(); // a handover may have begun since the command was checked
                }
                throw new CommandException(MessageCode.OUTCOME_UNKNOWN, none.reason());
            }
            return ((Submission.Applied) outcome).answer();
        });
    }

    /** Fails unless this member leads; the exception names the leader. */
    void requireLeader() {
        view.requireLeader();
    }

    private static Enrolment.Floor floor(Long height, Integer round, String step) {
        return new Enrolment.Floor(position(height, round, step), Optional.empty());
    }

    /**
     * The position with this height, round and step; without round and step, the end of the height.
     *
     * @throws IllegalArgumentException saying which option is wrong
     */
    public static HeightRoundStep position(Long height, Integer round, String step) {
        if (height == null) {
            throw new IllegalArgumentException("--height is required");
        }
        if (height < 0 || (round != null && round < 0)) {
            throw new IllegalArgumentException("--height and --round must not be negative");
        }
        if (round == null && step == null) {
            return HeightRoundStep.endOf(height);
        }
        if (round == null || step == null) {
            throw new IllegalArgumentException("--round and --step must be used together");
        }
        return List.of(Step.PROPOSAL, Step.PREVOTE, Step.PRECOMMIT).stream()
                .filter(one -> one.toString().equals(step))
                .findFirst()
                .map(one -> new HeightRoundStep(height, round, one))
                .orElseThrow(() ->
                        new IllegalArgumentException("--step must be proposal, prevote or precommit, not " + step));
    }

    /** The value, or {@code USAGE} with the message of its {@link IllegalArgumentException}. */
    public static <T> T usage(Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw new CommandException(MessageCode.USAGE, e.getMessage());
        }
    }

    /**
     * A key that this member has, or else one that is enrolled: what a key has signed can be exported without the key.
     */
    KeyId configuredOrEnrolled(String chainId, String publicKey) {
        List<KeyId> configured = configuredKeys.get();
        List<KeyId> enrolled =
                member.ledger().keys().stream().map(KeyState::key).toList();
        return key(
                configured.stream().anyMatch(key -> isMeant(key, chainId, publicKey)) ? configured : enrolled,
                chainId,
                publicKey);
    }

    private KeyId key(String chainId, String publicKey) {
        return key(configuredKeys.get(), chainId, publicKey);
    }

    private KeyId key(List<KeyId> keys, String chainId, String publicKey) {
        List<KeyId> fitting =
                keys.stream().filter(key -> isMeant(key, chainId, publicKey)).toList();
        // A defined chain also has the next key of a pending rotation, or the sealed key of a finished one.
        List<KeyId> inUse = fitting.stream()
                .filter(key -> fitting.size() == 1 || !DefinedChain.isPrepared(member.ledger(), key))
                .toList();
        if (inUse.size() == 1) {
            return inUse.get(0);
        }
        if (fitting.isEmpty() && publicKey != null) {
            throw new CommandException(
                    MessageCode.CONFIGURATION_NO_KEY,
                    "member " + member.self().name() + " has no key " + publicKey + " on chain " + chainId);
        }
        if (fitting.isEmpty()) {
            throw new CommandException(
                    MessageCode.CHAIN_NOT_CONFIGURED,
                    "member " + member.self().name() + " has no key for chain " + chainId);
        }
        throw new CommandException(
                MessageCode.USAGE,
                "chain " + chainId + " has " + fitting.size() + " keys: select one with --public-key");
    }

    private static boolean isMeant(KeyId key, String chainId, String publicKey) {
        return key.chainId().equals(chainId)
                && (publicKey == null
                        || publicKey.equalsIgnoreCase(key.publicKey().hex()));
    }
}
