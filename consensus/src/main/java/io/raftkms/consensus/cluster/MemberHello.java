package io.raftkms.consensus.cluster;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberStart;
import io.raftkms.consensus.hello.HelloAnswers;
import io.raftkms.consensus.hello.HelloExchange;
import io.raftkms.consensus.hello.HelloMessages.DurableState;
import io.raftkms.consensus.hello.HelloOutcome;
import io.raftkms.consensus.hello.MembershipLookup;
import io.raftkms.consensus.hello.MissedGroup;
import io.raftkms.consensus.hello.OwnFacts;
import io.raftkms.consensus.hello.PeerEvidence;
import io.raftkms.consensus.peer.PeerClients;
import io.raftkms.consensus.ratis.DiskFacts;
import io.raftkms.consensus.ratis.GroupLayout;
import io.raftkms.consensus.ratis.StoredGroup;
import io.raftkms.consensus.storage.LogPosition;
import io.raftkms.consensus.storage.MemberStore;
import io.raftkms.consensus.storage.PeersStore;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Connects the hello protocol to this member's peer port and to its channels to the other members. */
final class MemberHello implements DiskFacts {
    private static final Duration GREETING = Duration.ofSeconds(1);
    /**
     * The timeout for asking which start (process) of a member answers at its address. It is short because the newer
     * start's greeting waits for the result.
     */
    private static final Duration WHO_IS_THERE = Duration.ofMillis(400);

    private final GroupLayout layout;
    private final PeersStore peers;
    private final PeerClients clients;
    private final Executor thread;
    private final OwnFacts self;
    private final PeerEvidence evidence;
    private final MissedGroup missedGroup;
    private final HelloAnswers answers;
    private volatile HelloExchange exchange;
    private volatile StoredGroup stored;

    /**
     * @param missed receives a membership that this member has missed: see {@link MissedGroup}
     * @param thread evaluates greetings and answers. This may wait for the disk, so it must not run on the threads that
     *     handle calls
     * @param nanoTime measures how long ago another member was heard from
     */
    MemberHello(
            GroupLayout layout,
            MemberStore store,
            PeersStore peers,
            MembershipLookup group,
            PeerClients clients,
            Consumer<GroupConfiguration> missed,
            Executor thread,
            LongSupplier nanoTime) {
        this.layout = layout;
        this.peers = peers;
        this.clients = clients;
        this.thread = thread;
        DurableState begun =
                new DurableState(store.raftData().voteTerm(), store.raftData().end());
        this.self = new OwnFacts(store.identity(), store.run(), peers, begun);
        this.evidence = new PeerEvidence(peers, nanoTime);
        this.missedGroup = new MissedGroup(store.run().member(), self::logEnd, evidence, newest -> {
            missed.accept(newest);
            countBy(newest);
        });
        this.answers = new HelloAnswers(
                self, peers, evidence, group, (to, request) -> call(to, request, WHO_IS_THERE), missedGroup);
    }

    /** The members that answer this member's calls but cannot call it themselves. */
    Set<MemberId> membersUnableToCall() {
        return evidence.membersUnableToCall();
    }

    CompletableFuture<byte[]> answer(MemberId caller, byte[] request) {
        return CompletableFuture.supplyAsync(() -> answers.answer(caller, request), thread)
                .thenCompose(Function.identity());
    }

    private CompletableFuture<byte[]> call(MemberId to, byte[] request, Duration deadline) {
        return clients.hello(to, request, deadline).whenCompleteAsync((_, _) -> {}, thread);
    }

    /** Creates the exchange in which this process greets the other members. Call it once. */
    HelloExchange exchange(
            StoredGroup stored, HelloOutcome outcome, ScheduledExecutorService timer, Duration patience) {
        this.stored = stored;
        exchange = new HelloExchange(
                self,
                peers,
                evidence,
                missedGroup,
                stored.group(),
                stored.oldVoterIds(),
                layout.configured().ids(),
                (to, request) -> call(to, request, GREETING),
                outcome,
                timer,
                System::nanoTime,
                patience);
        return exchange;
    }

    /** Starts greeting members that the log shows were added while this member was running. */
    void membershipChanged(GroupConfiguration group) {
        HelloExchange asking = exchange;
        if (asking != null) {
            asking.membershipChanged(group);
        }
    }

    /** Uses the membership that the other members reported to determine the majority, until Raft may start. */
    private void countBy(GroupConfiguration missed) {
        HelloExchange asking = exchange;
        if (asking != null && stored.yieldsTo(missed)) {
            asking.useMembership(missed);
        }
    }

    /** @param take records what the followers have acknowledged; runs before any greeting is evaluated */
    void acknowledgements(Runnable take) {
        evidence.setAcknowledgementSource(take);
    }

    /** Records the acknowledgements; does nothing before Raft is running. Does not wait for the disk. */
    void recordAcknowledgements() {
        evidence.take();
    }

    @Override
    public void forced(DurableState now) {
        self.forced(now);
    }

    @Override
    public void acknowledged(MemberStart by, LogPosition entry) {
        evidence.acknowledged(by, entry);
    }

    @Override
    public void voted(MemberStart by, long term) {
        evidence.voted(by, term);
    }

    @Override
    public void saveRecords() {
        evidence.saveEvidence();
        peers.force();
    }
}
