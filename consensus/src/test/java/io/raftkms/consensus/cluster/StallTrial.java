package io.raftkms.consensus.cluster;

import static io.raftkms.consensus.cluster.SweptCluster.PARTNER;
import static io.raftkms.consensus.cluster.SweptCluster.THIRD;
import static io.raftkms.consensus.cluster.SweptCluster.VICTIM;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.DurabilityRules.Rule;
import io.raftkms.consensus.cluster.SweptCluster.Run;
import io.raftkms.consensus.cluster.SweptCluster.State;
import io.raftkms.consensus.ratis.BrokenStreams;
import io.raftkms.consensus.ratis.GroupLayout;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Stalls one fsync of the victim, in a cluster of three complete members. Meanwhile it signs, resets the connections,
 * forces an election, and signs again. The {@link DurabilityRules} must hold all the time. The victim must pass its start
 * checks after a kill or a power loss in the stall, and the cluster must commit again after the stall.
 *
 * <p>The steps are the same for every fsync. A stall may rightly prevent a step, so each step is only tried for a
 * limited time. On a slow machine a trial therefore reaches less, but it does not fail.
 */
@NullMarked
final class StallTrial {
    /** The outcome that is counted when the call has occurred. */
    static final String STALLED = "stalls";

    private static final List<String> MEMBERS = List.of(VICTIM, PARTNER, THIRD);
    /** Shorter than the time after which a member with a hanging log exits. */
    private static final Duration LONGEST_STALL = Duration.ofSeconds(20);

    private static final Duration ELECTION = Duration.ofSeconds(3);
    private static final Duration ANSWER = Duration.ofMillis(500);
    private static final Duration POLL = Duration.ofMillis(10);
    /** More than any event needs to reach its last call. */
    private static final int COMMITS = 30;

    /** The election during the stall. The partner is cut off, so every majority needs the victim. */
    enum Election {
        VICTIM_STANDS,
        /** The third member stands first, and fails because the victim's Raft vote is lost. */
        VICTIM_STANDS_SECOND,
        RIVAL_STANDS
    }

    private final SweptCluster cluster;
    private final Run run;
    private final DurabilityRules rules;
    private final Predicate<DiskSteps.Call> isStalled;
    private final Consumer<String> count;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<CompletableFuture<?>> tasks = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final AtomicBoolean losesVote = new AtomicBoolean();
    private final List<State> crashes = new ArrayList<>();
    private final List<State> powerLosses;
    private volatile boolean reached;
    private volatile boolean over;

    private StallTrial(
            SweptCluster cluster,
            Run run,
            DurabilityRules rules,
            Predicate<DiskSteps.Call> isStalled,
            Consumer<String> count,
            List<State> powerLosses) {
        this.powerLosses = powerLosses;
        this.cluster = cluster;
        this.run = run;
        this.rules = rules;
        this.isStalled = isStalled;
        this.count = count;
    }

    /**
     * @param run has all three members, and has not started them
     * @param candidate the first leader
     * @param isStalled sees every file call, and is true for one
     * @param count is told what the trial has reached
     * @param powerLosses receives what a power loss of all members in the stall would leave
     * @return whether the call occurred
     */
    static boolean run(
            SweptCluster cluster,
            Run run,
            String candidate,
            Predicate<DiskSteps.Call> isStalled,
            Election election,
            Consumer<String> count,
            List<State> powerLosses)
            throws IOException, MemberFaultException {
        try (DurabilityRules rules = new DurabilityRules(run, MEMBERS)) {
            StallTrial trial = new StallTrial(cluster, run, rules, isStalled, count, powerLosses);
            try {
                trial.run(candidate, election);
                return trial.reached;
            } catch (RuntimeException e) {
                throw new AssertionError(e + "; broken rules: " + rules.broken(), e);
            } finally {
                synchronized (run) {
                    trial.over = true;
                }
                trial.released.complete(true);
                trial.threads.shutdown();
            }
        }
    }

    private void run(String candidate, Election election) throws IOException, MemberFaultException {
        run.disk = this::step;
        run.startOnOwnPorts(candidate, rules::observer);
        MEMBERS.stream().map(this::member).forEach(member -> inBackground(() -> watch(member)));
        signUntilStalled();
        if (reached) {
            count.accept(STALLED);
            signAcrossReset();
            elect(election);
            signAcrossReset();
        }
        released.complete(true);
        MEMBERS.stream().map(this::member).forEach(Cables::plug);
        run.letAllStand();
        if (rules.broken().isEmpty()) {
            run.await("a commit after the stall", () -> sign().join());
            run.await("equal ledgers", run::hasEqualLedgers);
        }
        tasks.stream().filter(CompletableFuture::isCompletedExceptionally).forEach(CompletableFuture::join);

        assertThat(rules.broken()).as("broken rules").isEmpty();
        assertThat(rules.checked()).as("checked rules").contains(Rule.ANSWERED, Rule.APPLIED, Rule.ANNOUNCED);
        for (State crash : crashes) {
            cluster.check(crash);
            count.accept("crashes in a stall");
        }
    }

    private void step(DiskSteps.Call call, IntConsumer perform) throws IOException {
        if (isStalled.test(call)) {
            reached = true;
            released.completeOnTimeout(true, LONGEST_STALL.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
        boolean victimVotes =
                call.file().startsWith(run.home(VICTIM)) && call.file().endsWith("raft-meta.tmp");
        if (victimVotes && losesVote.getAndSet(false)) {
            member(THIRD).standForElection(false);
            Cables.unplug(member(THIRD));
        }
        synchronized (run) {
            perform.accept(0);
            if (call.name().equals("fsync") && !over) {
                rules.synced(call.file());
            }
        }
    }

    private void watch(RatisClusterMember member) {
        while (!over) {
            rules.checkBeliefs(member);
            LockSupport.parkNanos(2 * POLL.toNanos());
        }
    }

    /** Each vote waits for all members, so that the others do not leave the victim's event behind. */
    private void signUntilStalled() {
        AtomicInteger commits = new AtomicInteger();
        run.await("the stalled call", () -> {
            if (!reached && run.hasEqualLedgers()) {
                CompletableFuture<Boolean> signed = sign();
                run.await("an answer", () -> reached || signed.isDone());
                commits.addAndGet(signed.getNow(false) ? 1 : 0);
            }
            return reached || commits.get() >= COMMITS;
        });
    }

    /** After the reset, the leader sends its unacknowledged entries again. */
    private void signAcrossReset() throws IOException {
        tryFor(ANSWER, sign()::isDone);
        MEMBERS.forEach(name -> member(name)
                .raft()
                .ifPresent(raft -> inBackground(() -> {
                    raft.appenders.keySet().forEach(other -> raft.connections.reconnect(GroupLayout.memberId(other)));
                    raft.appenders.values().forEach(BrokenStreams::breakStreams);
                })));
        tryFor(ANSWER, () -> false);
        tryFor(ANSWER, sign()::isDone);
        addCrashes();
    }

    private void elect(Election election) {
        MEMBERS.forEach(name -> member(name).standForElection(false));
        Cables.unplug(member(PARTNER));
        if (leads(VICTIM)) {
            Cables.unplug(member(VICTIM));
            tryFor(ELECTION, () -> !leads(VICTIM));
            Cables.plug(member(VICTIM));
        }
        if (election == Election.VICTIM_STANDS_SECOND) {
            loseAnElection();
        }
        String candidate = election == Election.RIVAL_STANDS ? THIRD : VICTIM;
        if (standUntil(candidate, () -> leads(candidate))) {
            count.accept(candidate.equals(VICTIM) ? "stalled victim elected" : "rival elected in a stall");
            tryFor(ANSWER, () -> member(candidate).leadership().ready());
        }
    }

    private void loseAnElection() {
        losesVote.set(true);
        standUntil(THIRD, () -> !losesVote.get());
        member(THIRD).standForElection(false);
        if (!losesVote.getAndSet(false)) {
            count.accept("failed elections in a stall");
            tryFor(ELECTION, () -> member(THIRD).leadership().role() == RaftRole.FOLLOWER);
        }
        Cables.plug(member(THIRD));
    }

    private boolean standUntil(String candidate, BooleanSupplier condition) {
        RatisClusterMember member = member(candidate);
        member.standForElection(true);
        for (int attempt = 0; attempt < ELECTION.dividedBy(ANSWER); attempt++) {
            if (member.raft().isPresent()) {
                inBackground(() -> ElectionTimer.expire(member));
            }
            if (tryFor(ANSWER, condition)) {
                return true;
            }
        }
        return false;
    }

    /** Submits a reservation to a leader that is not cut off. Completes with true if it is answered. */
    private CompletableFuture<Boolean> sign() {
        Optional<String> leader = MEMBERS.stream()
                .filter(name ->
                        run.member(name).leads() && !member(name).silence().isOn())
                .findAny();
        if (leader.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        RatisClusterMember member = member(leader.get());
        CompletableFuture<Boolean> signed = CompletableFuture.supplyAsync(() -> member.submit(run.nextVote()), threads)
                .thenCompose(outcome -> outcome)
                .thenApply(outcome -> {
                    if (!(outcome instanceof Submission.Applied answer)) {
                        return false;
                    }
                    rules.answered(leader.get(), answer);
                    if (reached && !released.isDone()) {
                        count.accept("answers in a stall");
                    }
                    return true;
                });
        tasks.add(signed);
        return signed;
    }

    /** The victim must keep every entry that it has applied. */
    private void addCrashes() throws IOException {
        synchronized (run) {
            State killed = run.state().withCommitted(rules.lastApplied(VICTIM));
            State lost = killed;
            for (String name : MEMBERS) {
                lost = lost.with(name, rules.of(name).disk.fsynced());
            }
            powerLosses.add(lost);
            crashes.add(killed);
            for (DiskImage image : rules.of(VICTIM).disk.afterPowerLoss()) {
                crashes.add(killed.with(VICTIM, image));
            }
        }
    }

    /** Waits until the condition holds, the time is up, or the stall has ended. */
    private boolean tryFor(Duration limit, BooleanSupplier condition) {
        long begun = System.nanoTime();
        while (!released.isDone() && System.nanoTime() - begun < limit.toNanos()) {
            if (condition.getAsBoolean()) {
                return true;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        return false;
    }

    /** For calls that may wait for the stalled fsync. A failure fails the trial at its end. */
    private void inBackground(Runnable task) {
        tasks.add(CompletableFuture.runAsync(task, threads));
    }

    private boolean leads(String name) {
        return member(name).leadership().role() == RaftRole.LEADER;
    }

    private RatisClusterMember member(String name) {
        return ((SweptMember.Complete) run.member(name)).member();
    }
}
