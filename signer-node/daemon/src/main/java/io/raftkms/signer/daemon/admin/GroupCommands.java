package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.cluster.GroupChange;
import io.raftkms.consensus.cluster.GroupChangeException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.AddMemberRequest;
import io.raftkms.signer.admin.api.GroupReport;
import io.raftkms.signer.admin.api.RemoveMemberRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Nothing;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.SpareShares;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.status.ClusterView;
import io.raftkms.signer.signing.peer.UnreadableException;
import io.vertx.ext.web.Router;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Membership changes, on the leader: {@link AdminRoute#ADD_MEMBER} of {@link AddMemberRequest} and {@link AdminRoute#REMOVE_MEMBER} of
 * {@link RemoveMemberRequest}, both to {@link GroupReport}. Both may be repeated: a change that is already made has no
 * effect. Only the leader decides whether enough shares remain, and {@link AdminRoute#CHECK_REMOVAL} asks it in advance.
 */
public final class GroupCommands implements RouteGroup {

    private static final Duration ANSWER = Duration.ofSeconds(2);
    private static final int FEWEST_VOTERS = 3;

    private final ClusterMember member;
    private final ClusterView view;
    private final Supplier<CompletableFuture<?>> survey;

    /** @param survey asks the other members which shares they hold */
    public GroupCommands(ClusterMember member, ClusterView view, Supplier<CompletableFuture<?>> survey) {
        this.survey = survey;
        this.member = member;
        this.view = view;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.ADD_MEMBER, this::add);
        AdminRoutes.post(router, AdminRoute.REMOVE_MEMBER, this::remove);
        AdminRoutes.post(router, AdminRoute.CHECK_REMOVAL, this::checkRemoval);
    }

    /** Fails with {@link CommandException}. */
    public CompletableFuture<GroupReport> add(AddMemberRequest request) {
        view.requireLeader();
        return change(
                new GroupChange.Add(
                        settings(request),
                        answer -> tooOld(request, answer, member.ledger().version())),
                member.group());
    }

    /**
     * A member that cannot read this cluster's entries would end at the first of them, and by then it would have a
     * vote.
     */
    private static Optional<String> tooOld(AddMemberRequest joiner, byte[] answer, int version) {
        MemberFacts facts;
        try {
            facts = PeerCalls.FACTS.reply().reader().apply(answer);
        } catch (IllegalArgumentException refused) {
            return Optional.of(joiner.id() + ": " + refused.getMessage());
        }
        int known = facts.place().entryVersion();
        return known >= version
                ? Optional.empty()
                : Optional.of("log entries have version " + version + ", but " + joiner.id()
                        + " supports only versions up to " + known);
    }

    /** Fails with {@link CommandException}. */
    public CompletableFuture<GroupReport> remove(RemoveMemberRequest request) {
        view.requireLeader();
        GroupConfiguration group = member.group();
        Optional<MemberId> successor = Optional.ofNullable(request.successor()).map(name -> voter(name, group));
        Optional<MemberId> leaving = group.named(String.valueOf(request.name())).map(MemberSettings.Member::id);
        if (leaving.isEmpty()) {
            return CompletableFuture.completedFuture(alreadyWithout(request.name(), group));
        }
        GroupChange change = new GroupChange.Remove(leaving.get());
        return successor
                .map(this::requireKeys)
                .orElseGet(() -> CompletableFuture.completedFuture(null))
                .thenCompose(_ -> requireShares(request, group))
                .thenCompose(_ -> change(change, group));
    }

    /** Answers with the unchanged membership, or fails with {@link CommandException}. */
    CompletableFuture<GroupReport> checkRemoval(RemoveMemberRequest request) {
        view.requireLeader();
        return view.surveyedReport(survey.get()).thenApply(report -> {
            SpareShares.requireInAdvance(report, request);
            return GroupReport.of(member.group(), 0, true);
        });
    }

    private CompletableFuture<Void> requireShares(RemoveMemberRequest request, GroupConfiguration group) {
        // No voter can leave such a cluster, so the advice to allow it would mislead.
        return group.voters().size() <= FEWEST_VOTERS
                ? CompletableFuture.completedFuture(null)
                : view.surveyedReport(survey.get()).thenAccept(report -> SpareShares.require(report, request));
    }

    private static MemberId voter(String name, GroupConfiguration group) {
        return group.named(name)
                .filter(one -> !one.listener())
                .map(MemberSettings.Member::id)
                .orElseThrow(() -> new CommandException(MessageCode.GROUP_CHANGE_FAILED, "no voter is named " + name));
    }

    /** No member remembers whom the cluster has removed, so a name that never was a member looks the same. */
    private static GroupReport alreadyWithout(String name, GroupConfiguration group) {
        if (!group.settled()) {
            throw new CommandException(
                    MessageCode.GROUP_CONFLICT,
                    name + " is not in the newest membership, but that membership is not committed yet");
        }
        return GroupReport.of(group, 0, true);
    }

    private CompletableFuture<Void> requireKeys(MemberId successor) {
        if (successor.equals(member.self())) {
            return CompletableFuture.completedFuture(null);
        }
        return PeerCalls.FACTS.ask(member, successor, Nothing.NOTHING, ANSWER).handle((facts, failure) -> {
            if (UnreadableException.caused(failure)) {
                throw new CompletionException(failure.getCause());
            }
            if (failure != null) {
                throw new CommandException(MessageCode.GROUP_NO_ANSWER, successor.name() + " does not answer");
            }
            if (!view.hasAsManyKeys(facts)) {
                String share = facts.shares().stream()
                        .filter(key -> key.index() == 0)
                        .map(key -> "; it has no share yet. On " + key.threshold()
                                + " other members run: "
                                + Remedy.local("cluster shares repair").with(successor.name())
                                + ". Then repeat this command")
                        .findFirst()
                        .orElse("");
                throw new CommandException(
                        MessageCode.SUCCESSOR_LACKS_KEYS,
                        successor.name() + " cannot sign with every enrolled key" + share);
            }
            return null;
        });
    }

    private CompletableFuture<GroupReport> change(GroupChange change, GroupConfiguration from) {
        long began = System.nanoTime();
        return member.changeGroup(change, from, AdminRoute.GROUP_CHANGE_LIMIT).handle((group, failure) -> {
            if (failure != null) {
                throw explained(failure);
            }
            return GroupReport.of(
                    group, Duration.ofNanos(System.nanoTime() - began).toMillis(), group.index() == from.index());
        });
    }

    private static MemberSettings.Member settings(AddMemberRequest request) {
        try {
            return new MemberSettings.Member(
                    MemberId.parse(String.valueOf(request.id())),
                    request.host(),
                    request.raftPort(),
                    request.peerPort(),
                    request.listener());
        } catch (IllegalArgumentException e) {
            throw new CommandException(MessageCode.USAGE, e.getMessage());
        }
    }

    private static RuntimeException explained(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (!(cause instanceof GroupChangeException why)) {
            return new CompletionException(cause);
        }
        MessageCode code = switch (why.reason()) {
            case NOT_LEADER -> MessageCode.NO_LEADER;
            case CONFLICT -> MessageCode.GROUP_CONFLICT;
            case NO_SUCH_CHANGE -> MessageCode.GROUP_CHANGE_FAILED;
            case QUORUM -> MessageCode.GROUP_QUORUM;
            case TOO_FEW -> MessageCode.GROUP_TOO_SMALL;
            case UNFIT -> MessageCode.JOINER_TOO_OLD;
            case LEADS -> MessageCode.GROUP_LEADER_STAYS;
            case NO_ANSWER -> MessageCode.GROUP_NO_ANSWER;
            case UNKNOWN -> MessageCode.OUTCOME_UNKNOWN;
        };
        return new CommandException(code, why.getMessage());
    }
}
