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
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.ChainSelection;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.LowerRequest;
import io.raftkms.signer.admin.api.MarkReport;
import io.raftkms.signer.admin.api.PauseReport;
import io.raftkms.signer.admin.api.PauseRequest;
import io.raftkms.signer.admin.api.ResumeRequest;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.AskedHeight;
import io.raftkms.signer.admin.report.DefinedChain;
import io.raftkms.signer.admin.report.Holders;
import io.raftkms.signer.daemon.status.ClusterView;
import io.raftkms.signer.marks.origin.LostLinks;
import io.raftkms.signer.marks.plan.Facts;
import io.raftkms.signer.marks.plan.Gate;
import io.raftkms.signer.marks.plan.Intent;
import io.raftkms.signer.marks.plan.LinkedNodes;
import io.raftkms.signer.marks.plan.LoweringRisk;
import io.raftkms.signer.marks.plan.Planned;
import io.raftkms.signer.marks.plan.RecoveryRule;
import io.raftkms.signer.marks.plan.Rehearsal;
import io.vertx.ext.web.Router;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The commands that lower marks and pause keys, and the way of all admin commands into the log. Whatever lets a key sign
 * must have passed the {@link Gate}; only a lowering has its own dialog and checks.
 *
 * They run on the leader; on another member they fail and name the leader. Most calls never get there, because
 * {@link CommandForwarding} passes them on first. Every command fails with {@link CommandException}.
 */
public final class LedgerCommands implements RouteGroup {
    private final ClusterMember member;
    private final ClusterView view;
    private final Supplier<List<KeyId>> configuredKeys;
    private final Planning planning;
    private final BiConsumer<KeyId, Gate.Cleared> audit;

    /** @param audit records the operator's statements, before the commands that rest on them */
    public LedgerCommands(
            ClusterMember member,
            ClusterView view,
            Supplier<List<KeyId>> configuredKeys,
            Planning planning,
            BiConsumer<KeyId, Gate.Cleared> audit) {
        this.audit = audit;
        this.planning = planning;
        this.member = member;
        this.view = view;
        this.configuredKeys = configuredKeys;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.LOWER, this::lower);
        AdminRoutes.post(router, AdminRoute.CHECK_LOWER, this::checkLower);
        AdminRoutes.post(router, AdminRoute.PAUSE, this::pause);
        AdminRoutes.post(router, AdminRoute.RESUME, this::resume);
    }

    public CompletableFuture<MarkReport> lower(LowerRequest request) {
        KeyId key = key(request.chainId(), request.publicKey());
        if (request.reason() == null) {
            throw new CommandException(MessageCode.USAGE, "the reason is missing");
        }
        Command.Lower command = lowering(key, request, request.reason());
        requireLeader();
        return checkNodes(command).thenCompose(_ -> append(command)).thenApply(answer -> lowered(key, answer));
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
                .thenApply(_ -> report.repeatingUpTo(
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

    /** Ends pauses, unless the gate refuses one of the keys. A resumption of all chains leaves a recovery's pauses alone. */
    public CompletableFuture<PauseReport> resume(ResumeRequest request) {
        KeySelection selection = selection(request.chainId(), request.publicKey());
        requireLeader();
        List<KeyState> selected = member.ledger().keys().stream()
                .filter(state -> selection.includes(state.key()))
                .toList();
        List<KeyState> others =
                selected.stream().filter(state -> !state.pausedForRecovery()).toList();
        boolean partly = request.chainId() == null && !others.isEmpty() && others.size() < selected.size();
        if (selected.isEmpty()) {
            throw new CommandException(
                    MessageCode.PAUSE_REFUSED,
                    Rehearsal.refusal(rehearse(new Command.Pause(selection, new Pause(OptionalLong.empty()))))
                            .orElseThrow());
        }
        Map<KeyId, CompletableFuture<Planned>> plans = new LinkedHashMap<>();
        (partly ? others : selected)
                .forEach(state -> plans.put(
                        state.key(),
                        planning.plan(
                                Intent.of(state.key(), new Claim.Resumption()), facts(state.key(), Optional.empty()))));
        return CompletableFuture.allOf(plans.values().toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> {
                    Map<KeyId, Gate.Cleared> cleared = new LinkedHashMap<>();
                    plans.forEach((key, plan) -> cleared.put(
                            key, plan.join().unattended().requireCleared().orElseThrow()));
                    Optional<String> unread = plans.values().stream()
                            .flatMap(plan -> plan.join().unchecked().stream())
                            .findFirst();
                    return CompletableFuture.allOf(cleared.entrySet().stream()
                                    .map(each -> submit(each.getKey(), each.getValue()))
                                    .toArray(CompletableFuture<?>[]::new))
                            .thenApply(_ -> pauses(
                                    new Answer.Pauses(member.ledger().keys().stream()
                                            .filter(state -> selection.includes(state.key()))
                                            .toList()),
                                    unread));
                });
    }

    /** The answer lists all keys, so that it shows which are still paused. */
    private CompletableFuture<Answer> submitForEach(
            List<KeyState> keys, Function<KeySelection, Command.Ungated> command) {
        return CompletableFuture.allOf(keys.stream()
                        .map(state -> submit(command.apply(new KeySelection.One(state.key()))))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> new Answer.Pauses(member.ledger().keys()));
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

    /** The facts for a plan of the leader, which asks the other members only for their links. */
    Facts facts(KeyId key, Optional<String> remoteLeader) {
        return planning.facts(key, RpcAddresses.NONE, () -> Holders.READY, () -> nodes(key), remoteLeader);
    }

    /** Fails with {@code OUTCOME_UNKNOWN}, also if the key has changed since the plan, so that the caller plans again. */
    CompletableFuture<Void> submit(KeyId key, Gate.Cleared cleared) {
        return submitUnlessOvertaken(key, cleared)
                .thenAccept(stopped -> stopped.ifPresent(why -> {
                    throw new CommandException(MessageCode.OUTCOME_UNKNOWN, why);
                }));
    }

    /** Appends each command once the one before it is applied. Gives the reason if the ledger decides otherwise than planned. */
    CompletableFuture<Optional<String>> submitUnlessOvertaken(KeyId key, Gate.Cleared cleared) {
        // The outcome may stay unknown, so the statements are recorded first.
        audit.accept(key, cleared);
        CompletableFuture<Optional<String>> done = CompletableFuture.completedFuture(Optional.empty());
        for (Rehearsal step : cleared.steps()) {
            done = done.thenCompose(stopped -> stopped.isPresent()
                    ? CompletableFuture.completedFuture(stopped)
                    : append(step.command()).thenApply(step::whyOvertaken));
        }
        return done;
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
    CompletableFuture<Answer> submit(Command.Ungated command) {
        return append(command);
    }

    private CompletableFuture<Answer> append(Command command) {
        return member.submit(command).thenApply(outcome -> switch (outcome) {
            case Submission.Applied applied -> applied.answer();
            case Submission.NoOutcome none -> {
                if (none.neverAppended()) {
                    requireLeader(); // a handover may have begun since the command was checked
                }
                throw new CommandException(MessageCode.OUTCOME_UNKNOWN, none.reason());
            }
        });
    }

    /** Fails unless this member leads; the exception names the leader. */
    void requireLeader() {
        view.requireLeader();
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

    boolean hasKey(String chainId, String publicKey) {
        return configuredKeys.get().stream().anyMatch(key -> isMeant(key, chainId, publicKey));
    }

    KeyId key(String chainId, String publicKey) {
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
            return inUse.getFirst();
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
