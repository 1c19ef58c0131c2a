package io.raftkms.consensus.cluster;

import static io.raftkms.consensus.cluster.GroupChangeFailure.CONFLICT;
import static io.raftkms.consensus.cluster.GroupChangeFailure.LEADS;
import static io.raftkms.consensus.cluster.GroupChangeFailure.NOT_LEADER;
import static io.raftkms.consensus.cluster.GroupChangeFailure.NO_ANSWER;
import static io.raftkms.consensus.cluster.GroupChangeFailure.NO_SUCH_CHANGE;
import static io.raftkms.consensus.cluster.GroupChangeFailure.QUORUM;
import static io.raftkms.consensus.cluster.GroupChangeFailure.TOO_FEW;
import static io.raftkms.consensus.cluster.GroupChangeFailure.UNFIT;
import static io.raftkms.consensus.cluster.GroupChangeFailure.UNKNOWN;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.peer.PeerClients;
import io.raftkms.consensus.ratis.DivisionView;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.server.RaftServer;

/// Changes the membership on the leader, one member at a time, and only if the membership has not changed since the
/// caller read it. A new voter must catch up before it gets a Raft vote: Ratis first sends it the log (or a snapshot),
/// as it does for a listener, and only then writes the configuration entry. A new voter is not added as a listener
/// first, because Ratis 3.3 never marks a listener as caught up, and every later change would wait for it.
///
/// Refused changes:
///
/// | #  | condition                                                                         | refusal        |
/// |----|-----------------------------------------------------------------------------------|----------------|
/// | 1  | another change is in progress, or the newest one is not committed                 | CONFLICT       |
/// | 2  | a member with that name or id already exists; the member to remove does not exist | NO_SUCH_CHANGE |
/// | 3  | the new member was removed before                                                 | NO_SUCH_CHANGE |
/// | 4  | another member has the address, unless it is silent and the new member answers in | NO_SUCH_CHANGE |
/// |    | its place                                                                         |                |
/// | 5  | a voter is added to a single-member cluster, or removed from a cluster of three   | TOO_FEW        |
/// |    | or two (decision 0057)                                                            |                |
/// | 6  | only witnesses would be left as voters                                            | TOO_FEW        |
/// | 7  | a witness would be added as a listener                                            | NO_SUCH_CHANGE |
/// | 8  | fewer than a majority of the new voters answer and are up to date                 | QUORUM         |
/// | 9  | the member to remove is the leader                                                | LEADS          |
/// | 10 | the new member, or a listener, does not answer                                    | NO_ANSWER      |
/// | 11 | the answer of the new member shows that it must not be added                      | UNFIT          |
final class GroupChanges {
    /** With fewer voters, the cluster cannot lose any of them. */
    private static final int FEWEST_VOTERS = 3;

    /**
     * The maximum lag of an up-to-date voter, in log entries. A voter that is further behind would delay the commits
     * that depend on it.
     */
    private static final long MOST_BEHIND = 1000;

    private static final Duration ANSWER = Duration.ofSeconds(2);

    private final RaftServer server;
    private final RaftGroupId groupId;
    private final MemberId self;
    private final DivisionView view;
    private final Supplier<Leadership> leadership;
    private final PeerClients clients;
    private final Duration silent;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong nextCallId = new AtomicLong(1);
    private final AtomicBoolean underWay = new AtomicBoolean();

    /** @param silent a follower that has not answered for longer than this is considered down */
    GroupChanges(
            RaftServer server,
            RaftGroupId groupId,
            MemberId self,
            DivisionView view,
            Supplier<Leadership> leadership,
            PeerClients clients,
            Duration silent) {
        this.server = server;
        this.groupId = groupId;
        this.self = self;
        this.view = view;
        this.leadership = leadership;
        this.clients = clients;
        this.silent = silent;
    }

    /** See {@link ClusterMember#changeGroup}. */
    CompletableFuture<GroupConfiguration> start(GroupChange change, GroupConfiguration from, Duration timeout) {
        if (!underWay.compareAndSet(false, true)) {
            return failed(CONFLICT, "another membership change is in progress");
        }
        // An exception in the checks fails only this future and does not block the next change.
        return CompletableFuture.completedFuture(change)
                .thenCompose(asked -> checked(asked, from))
                .thenCompose(to -> to.equals(from.members())
                        ? CompletableFuture.completedFuture(view.group())
                        : commit(from, to).thenApply(_ -> view.group()))
                .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                .handle(GroupChanges::outcome)
                .thenCompose(outcome -> outcome)
                .whenComplete((_, _) -> {
                    if (change instanceof GroupChange.Add add) {
                        clients.forgetJoiner(add.member().id());
                    }
                    underWay.set(false);
                });
    }

    private CompletableFuture<List<MemberSettings.Member>> checked(GroupChange change, GroupConfiguration from) {
        Leadership now = leadership.get();
        if (now.role() != RaftRole.LEADER || !now.ready()) {
            return failed(NOT_LEADER, "this member is not the leader, or is not ready yet");
        }
        GroupConfiguration current = view.group();
        if (!current.settled()) {
            return failed(CONFLICT, "the latest membership change is not committed yet");
        }
        if (!current.ids().equals(from.ids()) || !current.voters().equals(from.voters())) {
            return failed(
                    CONFLICT,
                    "the membership has changed in the meantime; the current membership is from log " + "entry "
                            + current.index());
        }
        return switch (change) {
            case GroupChange.Add add -> added(add, current);
            case GroupChange.Remove(MemberId member) -> removed(member, current);
        };
    }

    private CompletableFuture<List<MemberSettings.Member>> added(GroupChange.Add add, GroupConfiguration current) {
        MemberSettings.Member joiner = add.member();
        if (joiner.listener() && joiner.id().isWitness()) {
            return failed(
                    NO_SUCH_CHANGE, joiner.id() + " is a witness, so it must be a voter and cannot be a listener");
        }
        Optional<MemberSettings.Member> there = current.find(joiner.id());
        if (there.isPresent()) {
            return there.get().listener() == joiner.listener()
                    ? CompletableFuture.completedFuture(current.members())
                    : failed(
                            NO_SUCH_CHANGE,
                            joiner.id() + " is already a member, as a " + (joiner.listener() ? "voter" : "listener"));
        }
        if (clients.wasRemoved(joiner.id())) {
            return failed(NO_SUCH_CHANGE, joiner.id() + " was removed from this cluster, and cannot be added again");
        }
        Optional<String> taken = taken(joiner, current);
        if (taken.isPresent()) {
            return failed(NO_SUCH_CHANGE, taken.get());
        }
        Set<MemberId> voters = new HashSet<>(current.voters());
        if (!joiner.listener() && voters.size() < FEWEST_VOTERS - 1) {
            return failed(
                    TOO_FEW,
                    "cannot add just one voter to a single-member cluster, because a cluster of two voters stops"
                            + " signing if either voter fails");
        }
        Set<MemberId> upToDate = upToDate();
        if (!joiner.listener()) {
            voters.add(joiner.id());
            upToDate.add(joiner.id());
        }
        if (!isMajority(upToDate, voters)) {
            return failed(QUORUM, quorumText(voters, upToDate));
        }
        Map<MemberId, Duration> heard = view.lastHeard();
        // In Ratis, an unreachable listener fails every change that requires a member to catch up.
        for (MemberId listener : current.listeners()) {
            if (!answers(listener, heard)) {
                return failed(NO_ANSWER, "listener " + listener + " does not answer: start it, or remove it first");
            }
        }
        List<MemberSettings.Member> next = new ArrayList<>(current.members());
        next.add(joiner);
        return askStatus(add).thenApply(_ -> next);
    }

    private CompletableFuture<Void> askStatus(GroupChange.Add add) {
        MemberSettings.Member joiner = add.member();
        clients.connectJoiner(joiner);
        return clients.status(joiner.id(), new byte[0], ANSWER)
                .handle((answer, failure) -> {
                    if (failure != null) {
                        return GroupChanges.<Void>failed(
                                NO_ANSWER,
                                joiner.id() + " does not answer on its peer port, " + joiner.host() + ":"
                                        + joiner.peerPort() + ": "
                                        + PlainCause.of(failure));
                    }
                    return add.whyUnfit()
                            .apply(answer)
                            .map(why -> GroupChanges.<Void>failed(UNFIT, why))
                            .orElseGet(() -> CompletableFuture.completedFuture(null));
                })
                .thenCompose(outcome -> outcome);
    }

    /**
     * A reinstalled host keeps its address. Two members then have one address until the old one is removed. That is safe,
     * because a member refuses every Raft message for another id, so its disk cannot count twice.
     */
    private Optional<String> taken(MemberSettings.Member joiner, GroupConfiguration current) {
        Map<MemberId, Duration> heard = view.lastHeard();
        for (MemberSettings.Member other : current.members()) {
            if (other.id().name().equals(joiner.id().name())) {
                return Optional.of("a member named " + joiner.id().name() + " already exists: " + other.id());
            }
            boolean samePort = other.raftPort() == joiner.raftPort() || other.peerPort() == joiner.peerPort();
            boolean vacated =
                    other.peerPort() == joiner.peerPort() && !other.id().equals(self) && !answers(other.id(), heard);
            if (other.host().equals(joiner.host()) && samePort && !vacated) {
                return Optional.of(other.id() + " already uses the ports of " + joiner.id() + " on " + other.host());
            }
        }
        return Optional.empty();
    }

    private CompletableFuture<List<MemberSettings.Member>> removed(MemberId leaving, GroupConfiguration current) {
        Optional<MemberSettings.Member> there = current.find(leaving);
        if (there.isEmpty()) {
            return failed(NO_SUCH_CHANGE, leaving + " is not a member");
        }
        if (leaving.equals(self)) {
            return failed(LEADS, leaving + " is the leader");
        }
        Set<MemberId> voters = new HashSet<>(current.voters());
        voters.remove(leaving);
        if (voters.stream().allMatch(MemberId::isWitness)) {
            return failed(TOO_FEW, "without " + leaving + ", all voters would be witnesses and no member could sign");
        }
        Set<MemberId> upToDate = upToDate();
        if (!there.get().listener() && !isMajority(upToDate, voters)) {
            return failed(QUORUM, quorumText(voters, upToDate));
        }
        if (!there.get().listener() && current.voters().size() <= FEWEST_VOTERS) {
            return failed(
                    TOO_FEW,
                    "without " + leaving + ", the cluster would have "
                            + (current.voters().size() - 1) + " voters; it needs at least " + FEWEST_VOTERS);
        }
        return CompletableFuture.completedFuture(current.members().stream()
                .filter(member -> !member.id().equals(leaving))
                .toList());
    }

    /** This leader, and the followers that answer and are almost up to date. */
    private Set<MemberId> upToDate() {
        Set<MemberId> upToDate = new HashSet<>();
        upToDate.add(self);
        Map<MemberId, Duration> heard = view.lastHeard();
        long needed = view.commitIndex() - MOST_BEHIND;
        view.matchIndexes().forEach((member, index) -> {
            if (index >= needed && answers(member, heard)) {
                upToDate.add(member);
            }
        });
        return upToDate;
    }

    private boolean answers(MemberId member, Map<MemberId, Duration> heard) {
        return heard.containsKey(member) && heard.get(member).compareTo(silent) <= 0;
    }

    private static boolean isMajority(Set<MemberId> some, Set<MemberId> voters) {
        return voters.stream().filter(some::contains).count() > voters.size() / 2;
    }

    private static String quorumText(Set<MemberId> voters, Set<MemberId> upToDate) {
        List<String> missing = voters.stream()
                .filter(voter -> !upToDate.contains(voter))
                .map(MemberId::name)
                .sorted()
                .toList();
        return "the cluster would have " + voters.size() + " voters, and too few of them are up to date: "
                + String.join(", ", missing)
                + (missing.size() == 1 ? " is behind or unreachable" : " are behind or unreachable");
    }

    private CompletableFuture<RaftClientReply> commit(GroupConfiguration from, List<MemberSettings.Member> to) {
        SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(peers(from.members(), false))
                .setListenersInCurrentConf(peers(from.members(), true))
                .setServersInNewConf(peers(to, false))
                .setListenersInNewConf(peers(to, true))
                .build();
        SetConfigurationRequest request =
                new SetConfigurationRequest(client, server.getId(), groupId, nextCallId.getAndIncrement(), arguments);
        try {
            return server.setConfigurationAsync(request).thenApply(reply -> {
                if (!reply.isSuccess()) {
                    throw new CompletionException(reply.getException());
                }
                return reply;
            });
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Keeps the addresses that are already in the log. A member whose raftkms.toml has a different address uses the
     * configured address. If a change updated the log, that member could not tell which address is newer.
     */
    private List<RaftPeer> peers(List<MemberSettings.Member> members, boolean listeners) {
        return members.stream()
                .filter(member -> member.listener() == listeners)
                .map(view::peer)
                .toList();
    }

    private static CompletableFuture<GroupConfiguration> outcome(GroupConfiguration group, Throwable failure) {
        if (failure == null) {
            return CompletableFuture.completedFuture(group);
        }
        Throwable cause = cause(failure);
        return CompletableFuture.failedFuture(
                cause instanceof GroupChangeException known
                        ? known
                        : new GroupChangeException(reasonOf(cause), PlainCause.of(cause), cause));
    }

    private static GroupChangeFailure reasonOf(Throwable cause) {
        if (cause instanceof ReconfigurationInProgressException || cause instanceof SetConfigurationException) {
            return CONFLICT;
        }
        if (cause instanceof ReconfigurationTimeoutException) {
            return NO_ANSWER;
        }
        if (cause instanceof LeaderNotReadyException || cause instanceof LeaderSteppingDownException) {
            return NOT_LEADER;
        }
        return UNKNOWN;
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    private static <T> CompletableFuture<T> failed(GroupChangeFailure reason, String why) {
        return CompletableFuture.failedFuture(new GroupChangeException(reason, why, null));
    }
}
