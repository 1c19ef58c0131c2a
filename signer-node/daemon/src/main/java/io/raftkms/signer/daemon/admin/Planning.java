package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.report.Holders;
import io.raftkms.signer.daemon.chain.ChainReaders;
import io.raftkms.signer.marks.evidence.RpcProbe;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.marks.origin.LostLinks;
import io.raftkms.signer.marks.plan.ChainProbe;
import io.raftkms.signer.marks.plan.Facts;
import io.raftkms.signer.marks.plan.Gate;
import io.raftkms.signer.marks.plan.Intent;
import io.raftkms.signer.marks.plan.LinkedNodes;
import io.raftkms.signer.marks.plan.Plan;
import io.raftkms.signer.marks.plan.Planned;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Gathers this member's facts about an intent, and asks the {@link Gate}. It changes nothing. */
public final class Planning {
    /** Many heartbeats. A follower that hears none decides by the ledger that it has. */
    private static final Duration CATCH_UP = Duration.ofSeconds(2);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(5);
    private static final long CURRENT_SECONDS = 5;

    private final ClusterMember member;
    private final Supplier<FirstMarks> home;
    private final ChainReaders readers;
    private final Executor blocking;
    private final Clock clock;

    /**
     * @param home what the home says now about the first marks of its keys
     * @param blocking runs the plans that wait for nodes or members, which may take half a minute
     */
    public Planning(
            ClusterMember member, Supplier<FirstMarks> home, ChainReaders readers, Executor blocking, Clock clock) {
        this.member = member;
        this.home = home;
        this.readers = readers;
        this.blocking = blocking;
        this.clock = clock;
    }

    boolean mayHaveMovedOut(KeyId key) {
        return home.get().mayHaveMovedOut(key);
    }

    /** The links of the lost cluster, as long as that cluster may have signed the key's last vote. */
    LostLinks lostLinks(KeyId key) {
        return home.get().lostLinks(key, member.ledger().key(key));
    }

    ChainReaders readers() {
        return readers;
    }

    CompletableFuture<Planned> plan(Intent intent, Facts facts) {
        return CompletableFuture.supplyAsync(() -> planOnCurrentLedger(intent, facts), blocking);
    }

    /** For a decision that must not wait for a node. */
    ChainProbe noChain(KeyId key) {
        return RpcProbe.of(key, RpcAddresses.NONE, clock);
    }

    /**
     * @param holders may block, and so may {@code nodes}. Each is asked once at most
     * @param remoteLeader see {@link Facts#remoteLeader}
     */
    Facts facts(
            KeyId key,
            RpcAddresses given,
            Supplier<Holders> holders,
            Supplier<LinkedNodes> nodes,
            Optional<String> remoteLeader) {
        ChainProbe chain = Arguments.usage(() -> readers.probe(key, given, clock));
        return new Facts(
                member.ledger(),
                once(home),
                once(holders),
                once(nodes),
                chain,
                remoteLeader,
                clock.instant(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private static <T> Supplier<T> once(Supplier<T> source) {
        AtomicReference<T> known = new AtomicReference<>();
        return () -> known.updateAndGet(value -> value == null ? source.get() : value);
    }

    /**
     * The key may have signed here while the chain was read, and a follower applies entries late. So a refusal stands only
     * if the same evidence also refuses with a ledger that is newer than the evidence.
     */
    private Planned planOnCurrentLedger(Intent intent, Facts facts) {
        Planned planned = Gate.plan(intent, facts);
        if (!(planned.plan() instanceof Plan.Refuse)
                || (!facts.chain().hasRpc() && member.leadership().role() == RaftRole.LEADER)) {
            return planned;
        }
        try {
            if (member.leadership().role() == RaftRole.LEADER) {
                requireMajority();
            } else {
                awaitLeadersCommit();
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new CommandException(MessageCode.OUTCOME_UNKNOWN, "the member is stopping", closing);
        }
        LedgerState now = member.ledger();
        boolean same = now.version() == facts.ledger().version()
                && now.key(intent.key()).equals(facts.ledger().key(intent.key()));
        return same ? planned : Gate.plan(intent, facts.with(now));
    }

    private void requireMajority() throws InterruptedException {
        try {
            member.ledgerIsCurrent().get(CURRENT_SECONDS, TimeUnit.SECONDS).ifPresent(why -> {
                throw new CommandException(MessageCode.NO_LEADER, why);
            });
        } catch (ExecutionException | TimeoutException e) {
            throw new CommandException(MessageCode.NO_LEADER, "a majority did not answer in time", e);
        }
    }

    /** Every message of the leader carries its commit index. The first one may have been sent before this call. */
    private void awaitLeadersCommit() throws InterruptedException {
        long deadline = System.nanoTime() + CATCH_UP.toNanos();
        for (int messages = 0; messages < 2; messages++) {
            long since = System.nanoTime();
            await(() -> member.sinceLeaderHeard().toNanos() < System.nanoTime() - since, deadline);
        }
        long committed = member.status().commitIndex();
        await(() -> member.status().appliedIndex() >= committed, deadline);
    }

    private static void await(BooleanSupplier condition, long deadline) throws InterruptedException {
        while (!condition.getAsBoolean() && System.nanoTime() - deadline < 0) {
            TimeUnit.NANOSECONDS.sleep(CHECK_INTERVAL.toNanos());
        }
    }
}
