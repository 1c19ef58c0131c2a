package io.raftkms.consensus.ratis;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.GroupStatus;
import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.hello.MembershipRole;
import io.raftkms.consensus.names.SocketAddressText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/**
 * Converts Ratis's view of the cluster to our types. Reads only fields that Ratis allows to be read without its locks.
 */
public final class DivisionView {
    private final RaftServer.Division division;
    private final MemberId self;
    private final List<MemberSettings.Member> configured;
    private final BooleanSupplier caughtUp;
    private volatile Members members = new Members(null, List.of());

    /**
     * @param configured the members that were configured at startup. The log keeps the address with which a member was
     *     added, so a configured address that differs is the newer address
     * @param caughtUp true once this member has replayed every entry that it had applied before it restarted
     */
    public DivisionView(
            RaftServer.Division division, List<MemberSettings.Member> configured, BooleanSupplier caughtUp) {
        this.division = division;
        this.self = GroupLayout.memberId(division.getId());
        this.configured = List.copyOf(configured);
        this.caughtUp = caughtUp;
    }

    /** @param steppingDown whether this member is handing leadership over; Ratis does not expose this */
    public Leadership leadership(boolean steppingDown) {
        DivisionInfo info = division.getInfo();
        long term = info.getCurrentTerm();
        if (info.getLifeCycleState() != LifeCycle.State.RUNNING) {
            return new Leadership(RaftRole.STARTING, Optional.empty(), term, false);
        }
        return switch (info.getCurrentRole()) {
            case LEADER ->
                new Leadership(
                        RaftRole.LEADER,
                        Optional.of(self),
                        term,
                        info.isLeaderReady() && !steppingDown && caughtUp.getAsBoolean());
            case CANDIDATE -> new Leadership(RaftRole.CANDIDATE, Optional.empty(), term, false);
            case LISTENER -> new Leadership(RaftRole.LISTENER, leader(info), term, false);
            case FOLLOWER, UNRECOGNIZED -> new Leadership(RaftRole.FOLLOWER, leader(info), term, false);
        };
    }

    /** The newest membership in this member's log, committed or not. */
    public GroupConfiguration group() {
        RaftConfiguration now = division.getRaftConf();
        Members read = members;
        if (read.of() != now) {
            read = members(now);
            members = read;
        }
        boolean committed = now.getLogEntryIndex() <= division.getRaftLog().getLastCommittedIndex();
        boolean changing = !now.getPreviousPeers(RaftPeerRole.FOLLOWER).isEmpty();
        return new GroupConfiguration(now.getLogEntryIndex(), committed, changing, read.members());
    }

    /**
     * True if the newest membership proves that no leader can discard this member's addition. A change has two entries.
     * The first entry lists the old and the new members, and proves nothing about a member that is only among the new
     * ones. A leader writes the second entry, or begins another change, only after the previous entry is committed.
     */
    public boolean provesAddition() {
        RaftConfiguration now = division.getRaftConf();
        boolean changing = !now.getPreviousPeers(RaftPeerRole.FOLLOWER).isEmpty();
        return now.getLogEntryIndex() >= 0 && has(changing ? now::getPreviousPeers : now::getCurrentPeers, self);
    }

    /**
     * The role of a member in the newest membership of this member's log, committed or not. During a change, a voter of
     * the old or the new membership counts as a voter. The answer is UNKNOWN if this member is not itself a voter in
     * that membership. If the other member is missing from a membership that is not yet committed, the answer is
     * UNKNOWN too.
     */
    private MembershipRole place(MemberId member) {
        RaftConfiguration now = division.getRaftConf();
        boolean knows = division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING
                && now.getLogEntryIndex() >= 0
                && voters().contains(self);
        if (!knows) {
            return MembershipRole.UNKNOWN;
        }
        if (voters().contains(member)) {
            return MembershipRole.VOTER;
        }
        if (has(now::getAllPeers, member)) {
            return MembershipRole.LISTENER;
        }
        return group().settled() ? MembershipRole.ABSENT : MembershipRole.UNKNOWN;
    }

    /**
     * The role of a member, and whether the membership that assigns the role is committed. Reads the committed state
     * first, because the membership may change in between.
     */
    public MembershipRole.Found found(MemberId member) {
        GroupConfiguration before = group();
        MembershipRole place = place(member);
        return new MembershipRole.Found(place, before.committed() && before.index() == group().index());
    }

    private static boolean has(Function<RaftPeerRole, Collection<RaftPeer>> peers, MemberId member) {
        return Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                .flatMap(role -> peers.apply(role).stream())
                .anyMatch(peer -> GroupLayout.memberId(peer.getId()).equals(member));
    }

    public Set<MemberId> voters() {
        Set<MemberId> voters = new HashSet<>();
        division.getRaftConf()
                .getAllPeers(RaftPeerRole.FOLLOWER)
                .forEach(peer -> voters.add(GroupLayout.memberId(peer.getId())));
        return voters;
    }

    /** A Ratis configuration converted to our types. It is immutable, so it is converted only once. */
    private record Members(RaftConfiguration of, List<MemberSettings.Member> members) {}

    private Members members(RaftConfiguration configuration) {
        List<MemberSettings.Member> members = new ArrayList<>();
        for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
            configuration.getCurrentPeers(role).forEach(peer -> members.add(member(peer, role)));
        }
        return new Members(configuration, List.copyOf(members));
    }

    private MemberSettings.Member member(RaftPeer peer, RaftPeerRole role) {
        MemberSettings.Member logged = GroupLayout.member(peer, role == RaftPeerRole.LISTENER);
        return GroupConfiguration.withAddressFrom(configured, logged);
    }

    /**
     * Lists the members whose address has changed since they were added, for example
     * {@code c: kms-c:26670, previously kms-x:26670}.
     */
    public List<String> changedAddresses() {
        return division.getRaftConf().getCurrentPeers(RaftPeerRole.FOLLOWER).stream()
                .filter(peer -> !GroupLayout.member(peer, false).equals(member(peer, RaftPeerRole.FOLLOWER)))
                .map(peer -> GroupLayout.memberId(peer.getId()).name() + ": " + address(peer, RaftPeerRole.FOLLOWER)
                        + ", previously " + peer.getAddress())
                .toList();
    }

    private String address(RaftPeer peer, RaftPeerRole role) {
        MemberSettings.Member now = member(peer, role);
        return SocketAddressText.join(now.host(), now.raftPort());
    }

    /** Returns the member as recorded in the log, or as configured if the log does not contain it. */
    public RaftPeer peer(MemberSettings.Member member) {
        RaftPeer logged = division.getRaftConf()
                .getPeer(GroupLayout.peerId(member.id()), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER);
        return logged == null ? GroupLayout.peer(member) : logged;
    }

    public long commitIndex() {
        return division.getRaftLog().getLastCommittedIndex();
    }

    public void observe(LeaderContact contact) {
        if (division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING) {
            contact.observe(division.getInfo().getRoleInfoProto(), voters());
        }
    }

    public GroupStatus status(Leadership leadership) {
        Map<MemberId, Duration> heard = lastHeard();
        Map<MemberId, Long> matched = matchIndexes();
        List<GroupStatus.Member> members = new ArrayList<>();
        for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
            for (RaftPeer peer : division.getRaftConf().getAllPeers(role)) {
                MemberId id = GroupLayout.memberId(peer.getId());
                members.add(new GroupStatus.Member(
                        id,
                        address(peer, role),
                        roleOf(id, role, leadership),
                        Optional.ofNullable(heard.get(id)),
                        Optional.ofNullable(matched.get(id))));
            }
        }
        return new GroupStatus(
                leadership,
                division.getRaftLog().getLastCommittedIndex(),
                division.getInfo().getLastAppliedIndex(),
                List.copyOf(members));
    }

    /** On the leader, the highest index that each follower holds. */
    public Map<MemberId, Long> matchIndexes() {
        Map<MemberId, Long> matched = new HashMap<>();
        List<MemberId> followers = followers();
        long[] indexes = division.getInfo().getFollowerMatchIndices();
        // Ratis returns both lists in the order of its appenders, which changes when an appender restarts. If that
        // happens in between, the result is discarded.
        if (indexes != null && indexes.length == followers.size() && followers.equals(followers())) {
            for (int i = 0; i < indexes.length; i++) {
                matched.put(followers.get(i), indexes[i]);
            }
        }
        return matched;
    }

    /**
     * True on the leader if only its own disk is delaying a commit: followers that form a majority of the voters hold
     * entries that the leader has not fsynced yet.
     */
    public boolean othersAreAhead(DurableLog durable) {
        long forced = durable.index();
        Set<MemberId> voters = voters();
        long ahead = matchIndexes().entrySet().stream()
                .filter(other -> voters.contains(other.getKey()) && other.getValue() > forced)
                .count();
        return 2 * ahead > voters.size();
    }

    private List<MemberId> followers() {
        return division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .map(GroupLayout::memberId)
                .toList();
    }

    /**
     * The time since each member was last heard from: on the leader for every follower, on a follower only for the
     * leader.
     */
    public Map<MemberId, Duration> lastHeard() {
        Map<MemberId, Duration> heard = new HashMap<>();
        RoleInfoProto role = division.getInfo().getRoleInfoProto();
        role.getLeaderInfo()
                .getFollowerInfoList()
                .forEach(other ->
                        heard.put(GroupLayout.memberId(other), Duration.ofMillis(other.getLastRpcElapsedTimeMs())));
        ServerRpcProto leader = role.getFollowerInfo().getLeaderInfo();
        if (leader.hasId() && !leader.getId().getId().isEmpty()) {
            heard.put(GroupLayout.memberId(leader), Duration.ofMillis(leader.getLastRpcElapsedTimeMs()));
        }
        return heard;
    }

    private RaftRole roleOf(MemberId id, RaftPeerRole configured, Leadership leadership) {
        if (id.equals(self)) {
            return leadership.role();
        }
        if (leadership.leader().equals(Optional.of(id))) {
            return RaftRole.LEADER;
        }
        return configured == RaftPeerRole.LISTENER ? RaftRole.LISTENER : RaftRole.FOLLOWER;
    }

    /**
     * The leader as known to a follower. Excludes this member, because Ratis still reports it as the leader right after
     * it steps down.
     */
    private Optional<MemberId> leader(DivisionInfo info) {
        return Optional.ofNullable(info.getLeaderId())
                .map(GroupLayout::memberId)
                .filter(leader -> !leader.equals(self));
    }
}
