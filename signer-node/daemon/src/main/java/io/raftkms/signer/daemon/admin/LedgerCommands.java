package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.cluster.Submission;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.ChainSelection;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.EnrolRequest;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.ImportRequest;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.LowerRequest;
import io.raftkms.signer.admin.api.MarkReport;
import io.raftkms.signer.admin.api.PauseReport;
import io.raftkms.signer.admin.api.PauseRequest;
import io.raftkms.signer.admin.api.RaiseRequest;
import io.raftkms.signer.admin.api.ResumeRequest;
import io.raftkms.signer.admin.api.SignerFile;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.AskedHeight;
import io.raftkms.signer.admin.report.DefinedChain;
import io.raftkms.signer.daemon.status.ClusterView;
import io.raftkms.signer.marks.origin.LostLinks;
import io.raftkms.signer.marks.plan.Intent;
import io.raftkms.signer.marks.plan.LinkedNodes;
import io.raftkms.signer.marks.plan.LoweringRisk;
import io.raftkms.signer.marks.plan.Plan;
import io.raftkms.signer.marks.plan.Planned;
import io.raftkms.signer.marks.plan.Planner;
import io.raftkms.signer.marks.plan.RecoveryRule;
import io.raftkms.signer.marks.plan.Rehearsal;
import io.vertx.ext.web.Router;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The commands that enrol keys and change how they sign. The {@link Planner} decides whether a mark is safe.
 *
 * They run on the leader; on another member they fail and name the leader. Most calls never get there, because
 * {@link CommandForwarding} passes them on first. Every command fails with {@link CommandException}.
 */
public final class LedgerCommands implements RouteGroup {
    private final ClusterMember member;
    private final ClusterView view;
    private final Supplier<List<KeyId>> configuredKeys;
    private final Planning planning;
    private final BiConsumer<KeyId, String> wordAudit;

    /** @param wordAudit records what was not checked before a key signs on an override */
    public LedgerCommands(
            ClusterMember member,
            ClusterView view,
            Supplier<List<KeyId>> configuredKeys,
            Planning planning,
            BiConsumer<KeyId, String> wordAudit) {
        this.wordAudit = wordAudit;
        this.planning = planning;
        this.member = member;
        this.view = view;
        this.configuredKeys = configuredKeys;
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
        Enrolment enrolment = Arguments.usage(() -> enrolmentOf(request));
        return carryOut(
                Intent.of(key, new Claim.FirstMark(enrolment)), false, MessageCode.ENROLMENT_REFUSED, Optional.empty());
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
        if (request.file() == null && request.chainHeight() == null) {
            throw new CommandException(MessageCode.USAGE, "no state file was given");
        }
        Claim claim = request.file() == null
                ? new Claim.ChainHeight(Optional.of(request.chainHeight()))
                : new Claim.FromFiles(List.of(new SignerFile("", request.file())), request.raise());
        Intent intent = Intent.of(key, claim)
                .statingIf(request.neverUsedElsewhere(), Statement.NEVER_USED_ELSEWHERE)
                .statingIf(request.nodeConfirms(), Statement.NO_STATE_FILE);
        return request.dryRun()
                ? submission(intent, false)
                        .thenApply(planned -> planned.result()
                                .orElseThrow()
                                .with(planned.unchecked())
                                .notDone())
                : carryOut(intent, !mayUnseal, MessageCode.IMPORT_REFUSED, Optional.empty());
    }

    public CompletableFuture<MarkReport> raise(RaiseRequest request) {
        KeyId key = key(request.chainId(), request.publicKey());
        Claim claim = new Claim.HigherMark(Optional.of(
                Arguments.usage(() -> Arguments.position(request.height(), request.round(), request.step()))));
        Intent intent = request.chainWaits() ? Intent.of(key, claim, Statement.CHAIN_WAITS) : Intent.of(key, claim);
        return carryOut(intent, false, MessageCode.RAISE_REFUSED, Optional.ofNullable(request.operatorsWord()))
                .thenApply(EnrolmentReport::asRaise);
    }

    public CompletableFuture<MarkReport> lower(LowerRequest request) {
        KeyId key = key(request.chainId(), request.publicKey());
        if (request.reason() == null) {
            throw new CommandException(MessageCode.USAGE, "the reason is missing");
        }
        Command.Lower command = lowering(key, request, request.reason());
        requireLeader();
        return checkNodes(command).thenCompose(checked -> submit(command)).thenApply(answer -> lowered(key, answer));
    }

    /**
     * Reports what {@link #lower} would do now, or fails as it would, but changes nothing. The request needs no reason:
     * nobody should be asked for one in vain.
     */
    public CompletableFuture<MarkReport> checkLower(LowerRequest request) {
        KeyId key = key(request.chainId(), request.publicKey());
        requireLeader();
        Command.Lower command = lowering(key, request, "check");
        MarkReport report = lowered(key, rehearse(command));
        return checkNodes(command)
                .thenApply(checked -> report.repeatingUpTo(
                        LoweringRisk.lastRepeatedHeight(member.ledger().key(key).orElseThrow(), command)));
    }

    /** Asks the members for the nodes' heights, if the chain has several nodes and the mark would move. */
    private CompletableFuture<Void> checkNodes(Command.Lower command) {
        String chainId = command.key().chainId();
        if (!planning.readers().sharesKey(chainId)
                || !(rehearse(command) instanceof Answer.Lowered done)
                || done.already()) {
            return CompletableFuture.completedFuture(null);
        }
        return view.members(new ChainSelection(Set.of(chainId)))
                .thenAccept(members ->
                        LoweringRisk.requireNoNodeAt(done.from(), command.to(), AskedHeight.of(chainId, members)));
    }

    private static Command.Lower lowering(KeyId key, LowerRequest request, String reason) {
        return Arguments.usage(() -> new Command.Lower(
                key,
                Arguments.position(request.height(), request.round(), request.step()),
                request.forgetRecent(),
                reason));
    }

    private static MarkReport lowered(KeyId key, Answer answer) {
        Answer.Lowered lowered = (Answer.Lowered) accepted(answer, MessageCode.LOWER_REFUSED);
        return MarkReport.of(key, lowered.mark(), lowered.binding(), lowered.already());
    }

    public CompletableFuture<PauseReport> pause(PauseRequest request) {
        KeySelection keys = selection(request.chainId(), request.publicKey());
        OptionalLong from = request.atHeight() == null ? OptionalLong.empty() : OptionalLong.of(request.atHeight());
        Pause pause = Arguments.usage(() -> new Pause(from));
        requireLeader();
        List<KeyState> selected = member.ledger().keys().stream()
                .filter(state -> keys.includes(state.key()))
                .toList();
        List<KeyState> others = selected.stream()
                .filter(state ->
                        !RecoveryRule.keepsItsPause(state, request.chainId() != null, planning::mayHaveMovedOut))
                .toList();
        return (others.size() < selected.size()
                        ? submitForEach(others, one -> new Command.Pause(one, pause))
                        : submit(new Command.Pause(keys, pause)))
                .thenApply(answer -> pauses(answer, Optional.empty()));
    }

    /** Ends pauses, unless the planner refuses one of the keys. A resumption of all chains leaves a recovery's pauses alone. */
    public CompletableFuture<PauseReport> resume(ResumeRequest request) {
        KeySelection selection = selection(request.chainId(), request.publicKey());
        requireLeader();
        List<KeyState> selected = member.ledger().keys().stream()
                .filter(state -> selection.includes(state.key()))
                .toList();
        List<KeyState> others =
                selected.stream().filter(state -> !state.pausedForRecovery()).toList();
        boolean partly = request.chainId() == null && !others.isEmpty() && others.size() < selected.size();
        CompletableFuture<Optional<String>> unchecked = CompletableFuture.completedFuture(Optional.empty());
        for (KeyState state : partly ? others : selected) {
            unchecked = unchecked.thenCombine(
                    submission(Intent.of(state.key(), new Claim.Resumption()), false),
                    (note, planned) -> note.or(planned::unchecked));
        }
        return unchecked.thenCompose(
                note -> (partly ? submitForEach(others, Command.Resume::new) : submit(new Command.Resume(selection)))
                        .thenApply(answer -> pauses(answer, note)));
    }

    /** The answer lists all keys, so that it shows which are still paused. */
    private CompletableFuture<Answer> submitForEach(List<KeyState> keys, Function<KeySelection, Command> command) {
        return CompletableFuture.allOf(keys.stream()
                        .map(state -> submit(command.apply(new KeySelection.One(state.key()))))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> new Answer.Pauses(member.ledger().keys()));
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
                ? Arguments.usage(() -> new KeySelection.Chain(chainId))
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

    private Answer rehearse(Command command) {
        return Rehearsal.of(member.ledger(), command).answer();
    }

    /**
     * Submits the planner's command for an intent, and reports the ledger's answer.
     *
     * @param operatorsWord of the asked member's plan
     */
    private CompletableFuture<EnrolmentReport> carryOut(
            Intent intent, boolean forwarded, MessageCode refusal, Optional<String> operatorsWord) {
        requireLeader();
        return submission(intent, forwarded).thenCompose(planned -> {
            EnrolmentReport expected = planned.result().orElseThrow();
            Plan.Submit plan = (Plan.Submit) planned.plan();
            operatorsWord.or(plan::operatorsWord).ifPresent(word -> auditWord(intent.key(), word));
            return submitAll(plan.commands())
                    .thenApply(
                            answer -> Rehearsal.report(intent.key(), answer, expected.file(), expected.note(), refusal)
                                    .with(planned.unchecked()));
        });
    }

    private CompletableFuture<Planned> submission(Intent intent, boolean forwarded) {
        return planning.submission(intent, forwarded, () -> nodes(intent.key()));
    }

    /** Gives the first answer. Further commands complete an enrollment, so they follow only if it has taken effect. */
    private CompletableFuture<Answer> submitAll(List<Command> commands) {
        return submit(commands.get(0))
                .thenCompose(
                        first -> commands.size() > 1 && first instanceof Answer.Enrolled enrolled && !enrolled.already()
                                ? submitAll(commands.subList(1, commands.size()))
                                        .thenApply(rest -> first)
                                : CompletableFuture.completedFuture(first));
    }

    /** Call this before the submission, whose outcome may stay unknown. */
    void auditWord(KeyId key, String word) {
        wordAudit.accept(key, word);
    }

    Planning planning() {
        return planning;
    }

    /** Asks the members for their links, and blocks meanwhile. See {@link LinkedNodes}. */
    LinkedNodes nodes(KeyId key) {
        return nodes(key.chainId(), planning.lostLinks(key));
    }

    LinkedNodes nodes(String chainId, LostLinks lost) {
        return planning.readers()
                .nodes(
                        chainId,
                        lost,
                        view.members(new ChainSelection(Set.of(chainId))).join());
    }

    /** Submits a command and gives the ledger's answer; fails with {@code OUTCOME_UNKNOWN}. */
    CompletableFuture<Answer> submit(Command command) {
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
        return new Enrolment.Floor(Arguments.position(height, round, step), Optional.empty());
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
        if (fitting.isEmpty() && DefinedChain.isIn(member.ledger(), chainId)) {
            throw new CommandException(
                    MessageCode.CHAIN_NOT_CONFIGURED,
                    "member " + member.self().name() + " has no key for chain " + chainId,
                    Advice.of(
                            "The chain was removed, or its key has not reached this member. See: ",
                            Remedy.run("cluster status")));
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
