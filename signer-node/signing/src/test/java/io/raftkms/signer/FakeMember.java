package io.raftkms.signer;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.GroupStatus;
import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.cluster.GroupChange;
import io.raftkms.consensus.cluster.Submission;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.Entry;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.ledger.Transition;
import io.raftkms.consensus.rule.KeyId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Member "a" of a cluster of three. A test controls its leadership, commits and calls. The ledger is the real one: the
 * real rule decides about whatever is committed here.
 */
public final class FakeMember implements ClusterMember {
    public static final MemberId SELF = new MemberId("a", "0a0a0a0a0a0a0a0a");
    public static final MemberId B = new MemberId("b", "0b0b0b0b0b0b0b0b");
    public static final MemberId C = new MemberId("c", "0c0c0c0c0c0c0c0c");
    public static final MemberId WITNESS = new MemberId("w", MemberId.WITNESS_PREFIX + "0e0e0e0e");

    /** A command that was submitted to the log and has no outcome yet. */
    public record Submitted(Command command, CompletableFuture<Submission> outcome) {
        /** The log or the leader is lost; whether the command was committed is unknown. */
        public void lose(String reason) {
            outcome.complete(new Submission.NoOutcome(reason, Optional.empty(), false));
        }
    }

    /** A call to another member. */
    public record Call(MemberId to, byte[] request, Duration deadline, CompletableFuture<byte[]> reply) {}

    /** A request to transfer leadership. */
    public record Transfer(Optional<MemberId> to, CompletableFuture<MemberId> moved) {}

    /** A request to change the membership. */
    public record Change(GroupChange change, CompletableFuture<GroupConfiguration> changed) {}

    public final List<Change> changes = new CopyOnWriteArrayList<>();
    public final List<Submitted> submitted = new CopyOnWriteArrayList<>();
    /** Questions whether the ledger is current; empty as an answer means yes. */
    public final List<CompletableFuture<Optional<String>>> reads = new CopyOnWriteArrayList<>();

    public final List<Call> calls = new CopyOnWriteArrayList<>();
    public final List<Call> statusCalls = new CopyOnWriteArrayList<>();
    public final List<Transfer> transfers = new CopyOnWriteArrayList<>();
    /** Members whose messages are accepted although the log does not name them. */
    public final Set<MemberId> admitted = ConcurrentHashMap.newKeySet();

    /** Members that answer this one, but do not reach it themselves. */
    public volatile Set<MemberId> notCalledBy = Set.of();

    public final List<Boolean> candidacies = new CopyOnWriteArrayList<>();
    public final CompletableFuture<Void> firstLeaderAtWork = new CompletableFuture<>();
    private final List<Consumer<Leadership>> listeners = new CopyOnWriteArrayList<>();

    private volatile Leadership leadership = new Leadership(RaftRole.FOLLOWER, Optional.empty(), 0, false);
    private volatile Duration sinceLeaderHeard = Duration.ZERO;
    private volatile LedgerState ledger = LedgerState.EMPTY;
    private final List<MemberId> ids = new CopyOnWriteArrayList<>(List.of(SELF, B, C));
    private final Set<MemberId> listening = ConcurrentHashMap.newKeySet();
    private final Map<MemberId, byte[]> statusReplies = new ConcurrentHashMap<>();
    private final Set<KeyId> recorded = ConcurrentHashMap.newKeySet();
    private volatile boolean caughtUp = true;
    private volatile boolean callsThrow;
    private volatile boolean committing;
    private volatile long membershipIndex;
    private long index;
    private Optional<Long> behind = Optional.empty();

    /** Makes this member the leader of a term; it accepts commands. */
    public void lead(long term) {
        change(new Leadership(RaftRole.LEADER, Optional.of(SELF), term, true));
    }

    /** Makes this member the leader, but it does not accept commands yet, or no longer does. */
    public void leadUnready(long term) {
        change(new Leadership(RaftRole.LEADER, Optional.of(SELF), term, false));
    }

    /** Makes another member the leader. */
    public void follow(MemberId leader, long term) {
        change(new Leadership(RaftRole.FOLLOWER, Optional.of(leader), term, false));
    }

    /** Leaves the cluster without a leader. */
    public void loseLeader(long term) {
        change(new Leadership(RaftRole.CANDIDATE, Optional.empty(), term, false));
    }

    private void change(Leadership next) {
        leadership = next;
        listeners.forEach(listener -> listener.accept(next));
    }

    /**
     * From now on, commits every submitted command at once. The other members say that they run the first release, so
     * that the ledger stays as it is.
     */
    public void commitAtOnce() {
        committing = true;
        answerFirstRelease();
    }

    /** The other members run the first release, unless they have a reply already. */
    public void answerFirstRelease() {
        byte[] facts = "{\"version\":\"1\",\"place\":{\"entryVersion\":1}}".getBytes(StandardCharsets.UTF_8);
        List.of(B, C).forEach(other -> statusReplies.putIfAbsent(other, facts));
    }

    /** From now on, a member answers status calls with this reply. Members without a reply do not answer. */
    public void answerStatus(MemberId of, byte[] reply) {
        statusReplies.put(of, reply);
    }

    /** From now on, calls to other members throw an exception instead of failing later. */
    public void callsThrow(boolean now) {
        callsThrow = now;
    }

    /** Adds a voter. */
    public void joins(MemberId other) {
        ids.add(other);
    }

    /** Makes another member a listener. */
    public void listens(MemberId other) {
        listening.add(other);
    }

    /** Takes the membership out of the log, so that only the configuration names the members. */
    public void logIsEmpty() {
        membershipIndex = -1;
    }

    /** Puts the member into the state after a start with these keys in its records. */
    public void startWith(KeyId... keys) {
        recorded.addAll(List.of(keys));
        caughtUp = keys.length == 0;
    }

    /** Applies everything again that the member had applied before its start. */
    public void catchUp() {
        caughtUp = true;
    }

    /** Sets how many entries the other members have not acknowledged; without this call it is unknown. */
    public void othersAreBehind(long entries) {
        behind = Optional.of(entries);
    }

    public void heardLeader(Duration ago) {
        sinceLeaderHeard = ago;
    }

    /** Applies a command as committed, no matter who submitted it. */
    public synchronized Submission.Applied commit(Command command) {
        Transition transition = ledger.apply(new Entry(version(command), command), index + 1);
        ledger = transition.next();
        index++;
        return new Submission.Applied(transition.answer(), leadership.term(), index);
    }

    private int version(Command command) {
        return Math.max(ledger.version(), command.firstVersion());
    }

    /** Commits a submitted command and completes its outcome. */
    public void commit(Submitted one) {
        one.outcome().complete(commit(one.command()));
    }

    /** The last submitted command. */
    public Submitted lastSubmitted() {
        return submitted.get(submitted.size() - 1);
    }

    /** The last {@code Sign} call to another member. */
    public Call lastCall() {
        return calls.get(calls.size() - 1);
    }

    @Override
    public MemberId self() {
        return SELF;
    }

    @Override
    public Leadership leadership() {
        return leadership;
    }

    @Override
    public Duration sinceLeaderHeard() {
        return sinceLeaderHeard;
    }

    @Override
    public CompletableFuture<Void> firstLeaderCommit() {
        return firstLeaderAtWork;
    }

    @Override
    public void onLeadership(Consumer<Leadership> listener) {
        listeners.add(listener);
    }

    @Override
    public LedgerState ledger() {
        return ledger;
    }

    @Override
    public CompletableFuture<Submission> submit(Command command) {
        Submitted one = new Submitted(command, new CompletableFuture<>());
        submitted.add(one);
        if (committing) {
            commit(one);
        }
        return one.outcome();
    }

    @Override
    public CompletableFuture<Optional<String>> ledgerIsCurrent() {
        CompletableFuture<Optional<String>> read = new CompletableFuture<>();
        reads.add(read);
        if (committing) {
            read.complete(Optional.empty());
        }
        return read;
    }

    @Override
    public CompletableFuture<byte[]> callSign(MemberId to, byte[] request, Duration deadline) {
        if (callsThrow) {
            throw new IllegalStateException("defect of the transport");
        }
        Call call = new Call(to, request, deadline, new CompletableFuture<>());
        calls.add(call);
        return call.reply();
    }

    @Override
    public CompletableFuture<byte[]> callStatus(MemberId to, byte[] request, Duration deadline) {
        Call call = new Call(to, request, deadline, new CompletableFuture<>());
        statusCalls.add(call);
        if (statusReplies.containsKey(to)) {
            call.reply().complete(statusReplies.get(to));
        }
        return call.reply();
    }

    @Override
    public void acceptMessagesFrom(Set<MemberId> members) {
        admitted.addAll(members);
    }

    private int steppedDown;

    @Override
    public CompletableFuture<MemberId> transferLeadership(Optional<MemberId> to, Duration timeout) {
        Transfer transfer = new Transfer(to, new CompletableFuture<>());
        transfers.add(transfer);
        return transfer.moved();
    }

    @Override
    public CompletableFuture<Void> stepDown(Duration timeout) {
        steppedDown++;
        return CompletableFuture.completedFuture(null);
    }

    /** How often this member was told to give up leadership. */
    public int steppedDown() {
        return steppedDown;
    }

    @Override
    public boolean caughtUp() {
        return caughtUp;
    }

    @Override
    public boolean hasRecorded(KeyId key) {
        return recorded.contains(key);
    }

    @Override
    public int recordedKeyCount() {
        return recorded.size();
    }

    @Override
    public Optional<MemberId> handOverLeadership(Duration timeout) {
        return Optional.empty();
    }

    @Override
    public boolean canCallOverRaft(MemberId other) {
        return true;
    }

    @Override
    public Set<MemberId> membersUnableToCall() {
        return notCalledBy;
    }

    @Override
    public GroupConfiguration group() {
        List<MemberSettings.Member> members = ids.stream()
                .map(id -> new MemberSettings.Member(id, id.name(), 26670, 26671, listening.contains(id)))
                .toList();
        return new GroupConfiguration(membershipIndex, membershipIndex >= 0, false, members);
    }

    @Override
    public CompletableFuture<GroupConfiguration> changeGroup(
            GroupChange change, GroupConfiguration from, Duration timeout) {
        Change one = new Change(change, new CompletableFuture<>());
        changes.add(one);
        return one.changed();
    }

    @Override
    public void standForElection(boolean stands) {
        candidacies.add(stands);
    }

    @Override
    public GroupStatus status() {
        List<GroupStatus.Member> members = new ArrayList<>();
        for (MemberId id : ids) {
            RaftRole role = leadership.leader().equals(Optional.of(id)) ? RaftRole.LEADER : RaftRole.FOLLOWER;
            members.add(new GroupStatus.Member(
                    id, id.name() + ":26670", role, Optional.empty(), behind.map(entries -> index - entries)));
        }
        return new GroupStatus(leadership, index, index, members);
    }

    @Override
    public void close() {}
}
