package io.raftkms.consensus.hello;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RepeatedFailures;
import io.raftkms.consensus.hello.HelloMessages.HelloCall;
import io.raftkms.consensus.hello.HelloMessages.HelloFacts;
import io.raftkms.consensus.hello.HelloMessages.HelloFormatException;
import io.raftkms.consensus.hello.HelloMessages.HelloReply;
import io.raftkms.consensus.hello.HelloRule.HelloVerdict;
import io.raftkms.consensus.storage.PeersFile;
import io.raftkms.consensus.storage.PeersStore;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Greets every other member: several times a second until Raft may start, then once a second for as long as this member
 * runs. The repetition has three purposes: unreachable members are retried, every member learns what is durable on the
 * other members' disks, and an old process of a member learns that a newer start was seen.
 */
public final class HelloExchange implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HelloExchange.class);
    private static final long PERIOD_MILLIS = 1000;
    private static final long WAITING_PERIOD_MILLIS = 100;
    private static final long TOLD_EVERY_MILLIS = 3000;

    private final RepeatedFailures defects = new RepeatedFailures();
    private final Supplier<HelloFacts> self;
    private final PeersStore peers;
    private final PeerEvidence evidence;
    private final MissedGroup missedGroup;
    private final HelloCalls calls;
    private final HelloOutcome outcome;
    private final ScheduledExecutorService timer;
    private final LongSupplier nanoTime;
    private final Duration patience;
    private final MemberId own;
    private final Set<MemberId> greeted = ConcurrentHashMap.newKeySet();
    private volatile GroupConfiguration group;

    /** Further members to greet. Their refusals count, but this member never waits for them. */
    private final Set<MemberId> acquaintances;

    private final Set<MemberId> oldVoters;

    /**
     * The members to ask until Raft may start. The next fields hold the voters, which may include this member, and the
     * answers so far.
     */
    private volatile Set<MemberId> others;

    private Set<MemberId> voters;
    private final Map<MemberId, HelloReply> answers = new HashMap<>();
    private final Map<MemberId, HelloVerdict.Refuse> refusals = new HashMap<>();
    private final Map<MemberId, Long> refusedSince = new HashMap<>();
    private final Map<MemberId, String> doubts = new HashMap<>();

    private long round;
    private boolean accepted;
    private boolean ended;
    private String lastLogged = "";

    /**
     * @param group the membership that Raft will start with
     * @param oldVoters the voters before a change that is in progress, whose majority suffices too; otherwise empty
     * @param configured the configured members, which are greeted even if they are not in the membership
     * @param timer schedules the greetings; the caller shuts it down
     * @param patience how long a temporary refusal may last
     */
    public HelloExchange(
            Supplier<HelloFacts> self,
            PeersStore peers,
            PeerEvidence evidence,
            MissedGroup missedGroup,
            GroupConfiguration group,
            Set<MemberId> oldVoters,
            Set<MemberId> configured,
            HelloCalls calls,
            HelloOutcome outcome,
            ScheduledExecutorService timer,
            LongSupplier nanoTime,
            Duration patience) {
        this.self = self;
        this.peers = peers;
        this.evidence = evidence;
        this.missedGroup = missedGroup;
        this.calls = calls;
        this.outcome = outcome;
        this.timer = timer;
        this.nanoTime = nanoTime;
        this.patience = patience;
        this.own = peers.current().member();
        this.group = group;
        this.others = withoutOwn(group.ids());
        this.voters = group.voters();
        this.oldVoters = Set.copyOf(oldVoters);
        this.acquaintances =
                Stream.concat(oldVoters.stream(), configured.stream()).collect(Collectors.toUnmodifiableSet());
    }

    private Set<MemberId> withoutOwn(Set<MemberId> members) {
        return members.stream().filter(id -> !id.equals(own)).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Starts greeting. In a single-member cluster there is no other member to ask, so this method itself calls
     * {@link HelloOutcome#accepted}.
     */
    public void start() {
        checkProgress();
        others.forEach(this::greetFromNowOn);
        acquaintances.forEach(this::greetFromNowOn);
        timer.schedule(this::logMissing, TOLD_EVERY_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Starts greeting members that are missing from this member's configuration because they were added while it was
     * running. Also reports the given membership to members that missed it.
     *
     * @param newest the newest membership in this member's log
     */
    public void membershipChanged(GroupConfiguration newest) {
        group = newest;
        newest.ids().forEach(this::greetFromNowOn);
    }

    /**
     * Switches from the stored membership to the given membership, both for greetings and for counting the majority.
     * Has no effect once Raft may start. Earlier answers and refusals are kept.
     *
     * @param missed a newer membership than the one in this member's files, from {@link MissedGroup}
     */
    public void useMembership(GroupConfiguration missed) {
        Set<MemberId> now = withoutOwn(missed.ids());
        synchronized (this) {
            if (accepted || ended || now.equals(others)) {
                return;
            }
            LOG.info(
                    "the membership changed while this member was unreachable; the voters are now {}", missed.voters());
            others = now;
            voters = missed.voters();
        }
        now.forEach(this::greetFromNowOn);
        checkProgress();
    }

    private void greetFromNowOn(MemberId other) {
        if (!other.equals(own) && greeted.add(other)) {
            greet(other);
        }
    }

    private void greet(MemberId other) {
        long asked;
        synchronized (this) {
            if (ended) {
                return;
            }
            asked = round;
        }

        calls.hello(other, HelloMessages.encode(new HelloCall.Greeting(self.get())))
                .whenComplete((bytes, failure) -> {
                    try {
                        handleAnswer(other, asked, bytes, failure);
                        defects.end(other);
                    } catch (RuntimeException e) {
                        // Keep greeting after any failure. If the disk failed, the process exits anyway.
                        if (defects.isNew(other, e.toString())) {
                            LOG.error("cannot process the hello reply from {}", other, e);
                        }
                    } finally {
                        scheduleNext(other);
                    }
                });
    }

    private void handleAnswer(MemberId other, long asked, byte[] bytes, Throwable failure) {
        Optional<HelloVerdict.Refuse> end;
        synchronized (this) {
            if (ended || asked != round) {
                return;
            }
            end = evaluate(other, bytes, failure);
            ended = end.isPresent();
        }
        if (end.isPresent()) {
            outcome.refused(end.get().reason().fault(), end.get().text(other));
        } else {
            checkProgress();
        }
    }

    /**
     * Processes an answer. Returns a refusal only if this member must exit because of it. A refusal remains in effect
     * until the refusing member gives a different answer.
     */
    private Optional<HelloVerdict.Refuse> evaluate(MemberId other, byte[] bytes, Throwable failure) {
        if (failure != null) {
            return missing(other, "no answer");
        }
        HelloReply reply;
        try {
            reply = HelloMessages.reply(bytes);
        } catch (HelloFormatException e) {
            return missing(other, "cannot read its answer: " + e.getMessage());
        }
        if (reply.verdict() instanceof HelloVerdict.Refuse refusal) {
            answers.remove(other);
            refusals.put(other, refusal);
            long since = refusedSince.computeIfAbsent(other, _ -> nanoTime.getAsLong());
            boolean over = nanoTime.getAsLong() - since >= patience.toNanos();
            return refusal.reason().isTemporary() && !over ? Optional.empty() : Optional.of(refusal);
        }
        refusedSince.remove(other);
        HelloFacts facts = reply.facts();
        if (!facts.member().equals(other)) {
            return missing(other, "it identifies itself as " + facts.member());
        }
        // If the local records show that the other member must not run, it cannot vouch for this member. It will be
        // refused when it sends its own greeting.
        if (HelloRule.judge(self.get().clusterId(), peers.current(), MembershipRole.UNKNOWN, facts)
                instanceof HelloVerdict.Refuse refuse) {
            return missing(other, "it is not allowed to run: " + refuse.evidence());
        }
        evidence.answered(facts);
        refusals.remove(other);
        doubts.remove(other);
        answers.put(other, reply);
        GroupConfiguration newest = group;
        if (missedGroup.isReported(newest, facts)) {
            calls.hello(other, HelloMessages.encode(new HelloCall.MissedMembership(newest)));
        }
        return Optional.empty();
    }

    private Optional<HelloVerdict.Refuse> missing(MemberId other, String why) {
        answers.remove(other);
        doubts.put(other, why);
        return Optional.empty();
    }

    private void checkProgress() {
        synchronized (this) {
            if (ended || accepted) {
                return;
            }
            form();
            accepted = peers.current().formed() && suffices(peers.current());
            if (!accepted) {
                return;
            }
        }
        outcome.accepted();
    }

    private void form() {
        PeersFile file = peers.current();
        if (file.formed() || !refusals.isEmpty()) {
            return;
        }
        switch (FormationStep.of(file, self.get().joins(), others, voters, answers)) {
            case FormationStep.Wait _ -> {}
            case FormationStep.Count(Map<MemberId, String> count) -> {
                peers.updateDurably(now -> now.counting(count));
                answers.clear();
                round++;
                if (others.isEmpty()) {
                    form();
                }
            }
            case FormationStep.Form(Map<MemberId, String> count) -> {
                peers.updateDurably(now -> now.formedWith(count));
                LOG.info(
                        "cluster formation complete{}",
                        count.isEmpty() ? ": this member joins an existing cluster" : ": members " + count.keySet());
            }
        }
    }

    /**
     * True if no member refuses and a majority of the voters allows this member to run. This member counts toward the
     * majority if it is a voter. An unformed voter counts only if it reports the same count and is therefore about to
     * form the cluster with this member. Any other unformed voter is not part of the cluster.
     */
    private boolean suffices(PeersFile file) {
        return refusals.isEmpty() && (majorityAllows(voters, file) || majorityAllows(oldVoters, file));
    }

    private boolean majorityAllows(Set<MemberId> asked, PeersFile file) {
        long yes = asked.stream()
                .filter(id -> id.equals(own) || (answers.containsKey(id) && counts(answers.get(id), file)))
                .count();
        return 2 * yes > asked.size();
    }

    private static boolean counts(HelloReply reply, PeersFile file) {
        HelloFacts facts = reply.facts();
        boolean partOfIt =
                facts.formed() || (!file.counted().isEmpty() && facts.counted().equals(file.counted()));
        return reply.verdict() instanceof HelloVerdict.Accept && partOfIt;
    }

    private void scheduleNext(MemberId other) {
        long pause;
        synchronized (this) {
            if (ended) {
                return;
            }
            if (!others.contains(other)
                    && !acquaintances.contains(other)
                    && !group.ids().contains(other)) {
                greeted.remove(other);
                return;
            }
            pause = accepted ? PERIOD_MILLIS : WAITING_PERIOD_MILLIS;
        }
        try {
            timer.schedule(() -> greet(other), pause, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException _) {
            LOG.debug("this member is shutting down");
        }
    }

    /**
     * The members that still have to accept this member before Raft may start, with reasons, for example
     * {@code b (no answer), c (no answer yet)}; empty once Raft may start.
     */
    public synchronized Optional<String> waitingFor() {
        if (accepted || ended) {
            return Optional.empty();
        }
        Map<String, String> waiting = new TreeMap<>();
        for (MemberId other : others) {
            if (!answers.containsKey(other)) {
                waiting.put(other.name(), doubts.getOrDefault(other, "no answer yet"));
            } else if (!counts(answers.get(other), peers.current())) {
                waiting.put(other.name(), "has not formed a cluster with this member yet");
            }
        }
        refusals.forEach(
                (other, refusal) -> waiting.put(other.name(), refusal.reason().sentence()));
        return Optional.of(waiting.entrySet().stream()
                .map(one -> one.getKey() + " (" + one.getValue() + ")")
                .collect(Collectors.joining(", ")));
    }

    private void logMissing() {
        Optional<String> waiting = waitingFor();
        if (waiting.isEmpty()) {
            return;
        }
        if (!waiting.get().equals(lastLogged)) {
            lastLogged = waiting.get();
            LOG.warn("not signing yet: waiting for hello from {}", lastLogged);
        }
        timer.schedule(this::logMissing, TOLD_EVERY_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Stops greeting. */
    @Override
    public synchronized void close() {
        ended = true;
    }

    /// The next step of an unformed member, computed as a pure function of one round of answers. A _count_ lists
    /// the founding members with the first start id of each member's data directory. Decision 0035 explains why
    /// formation takes two steps.
    ///
    /// Local state and answers:
    ///
    /// | # | answers                                                 | step                                     |
    /// |---|---------------------------------------------------------|------------------------------------------|
    /// | 1 | a formed member has counted this data directory         | form with that member's count            |
    /// | 2 | more than half of the other voters accept this member   | form without a count                     |
    /// |   | as joining                                              |                                          |
    /// | 3 | this member was created to join                         | wait: it takes no part in the formation  |
    /// | 4 | not all others have answered                            | wait                                     |
    /// | 5 | one of them is formed (and did not count this member)   | wait: it will refuse this member, or the |
    /// |   |                                                         | membership will show whether this member |
    /// |   |                                                         | joins                                    |
    /// | 6 | all are unformed; this member's count does not match    | count again, ask again                   |
    /// |   | exactly these data directories                          |                                          |
    /// | 7 | all are unformed and report the same count              | form with that count                     |
    /// | 8 | all are unformed; some do not report the same count yet | wait                                     |
    ///
    /// "All" excludes members that were created to join. It includes listeners, because they too start with an
    /// empty disk only once.
    sealed interface FormationStep {
        /** Keep asking. */
        record Wait() implements FormationStep {}

        /** Make this count durable, forget the answers and ask again. Only later answers can confirm the count. */
        record Count(Map<MemberId, String> count) implements FormationStep {}

        /** Record durably that this member is formed. After that Raft may run. */
        record Form(Map<MemberId, String> count) implements FormationStep {}

        /**
         * @param own the records of this member, which is unformed
         * @param joins whether this member was created to join a running cluster
         * @param others all other members
         * @param voters all members that have a Raft vote, which may include this one
         * @param answers the answers of this round, all given after this member's count became durable; none of them is
         *     a refusal
         */
        static FormationStep of(
                PeersFile own,
                boolean joins,
                Set<MemberId> others,
                Set<MemberId> voters,
                Map<MemberId, HelloReply> answers) {
            for (HelloReply answer : answers.values()) {
                HelloFacts facts = answer.facts();
                if (facts.formed() && own.firstStartId().equals(facts.counted().get(own.member()))) {
                    return new Form(facts.counted());
                }
            }
            long asked = others.stream().filter(voters::contains).count();
            long yes = answers.entrySet().stream()
                    .filter(answer -> others.contains(answer.getKey()) && voters.contains(answer.getKey()))
                    .filter(answer ->
                            answer.getValue().verdict() instanceof HelloVerdict.Accept accept && accept.joins())
                    .count();
            if (2 * yes > asked) {
                return new Form(Map.of());
            }
            boolean allUnformed = answers.keySet().containsAll(others)
                    && answers.values().stream()
                            .noneMatch(answer -> answer.facts().formed());
            return allUnformed && !joins ? countOrForm(own, answers) : new Wait();
        }

        private static FormationStep countOrForm(PeersFile own, Map<MemberId, HelloReply> answers) {
            List<HelloFacts> forming = answers.values().stream()
                    .map(HelloReply::facts)
                    .filter(facts -> !facts.joins())
                    .toList();
            Map<MemberId, String> present = new TreeMap<>(Comparator.comparing(MemberId::toString));
            present.put(own.member(), own.firstStartId());
            forming.forEach(facts -> present.put(facts.member(), facts.firstStartId()));
            if (!own.counted().equals(present)) {
                return new Count(present);
            }
            boolean confirmed =
                    forming.stream().allMatch(facts -> facts.counted().equals(present));
            return confirmed ? new Form(present) : new Wait();
        }
    }
}
