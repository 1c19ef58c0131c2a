package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.api.ShownPosition;
import io.raftkms.signer.admin.api.Stage;
import io.raftkms.signer.admin.report.Holders;
import io.raftkms.signer.daemon.chain.ChainReaders;
import io.raftkms.signer.marks.evidence.RpcProbe;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.marks.origin.LostLinks;
import io.raftkms.signer.marks.plan.ChainProbe;
import io.raftkms.signer.marks.plan.Facts;
import io.raftkms.signer.marks.plan.Intent;
import io.raftkms.signer.marks.plan.LinkedNodes;
import io.raftkms.signer.marks.plan.Plan;
import io.raftkms.signer.marks.plan.Planned;
import io.raftkms.signer.marks.plan.Planner;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Gathers this member's facts about an intent, and asks the {@link Planner}. It changes nothing. */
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

    /**
     * Plans for an operator's command.
     *
     * @param remoteLeader see {@link Facts#remoteLeader}
     */
    CompletableFuture<Planned> prepare(
            Intent intent,
            RpcAddresses given,
            Supplier<Holders> holders,
            Supplier<LinkedNodes> nodes,
            Optional<String> remoteLeader,
            Optional<ShownPosition> shown,
            Optional<String> oldKey) {
        Facts facts = facts(intent, given, holders, nodes, remoteLeader).showing(shown, oldKey);
        return CompletableFuture.supplyAsync(() -> planOnCurrentLedger(intent, facts), blocking);
    }

    /**
     * Plans the submission of a command. A refusal is a {@link CommandException}, thrown or in the future.
     *
     * @param forwarded whether the command has come from another member
     * @param nodes may block; it is asked only for a chain with RPC
     */
    CompletableFuture<Planned> submission(Intent wanted, boolean forwarded, Supplier<LinkedNodes> nodes) {
        Intent intent = wanted.at(Stage.SUBMISSION);
        Facts facts = facts(
                intent,
                RpcAddresses.NONE,
                () -> Holders.READY,
                nodes,
                Optional.of(member.self().name()).filter(self -> forwarded));
        return facts.chain().hasRpc()
                ? CompletableFuture.supplyAsync(() -> accepted(planOnCurrentLedger(intent, facts)), blocking)
                : CompletableFuture.completedFuture(accepted(Planner.plan(intent, facts)));
    }

    /** Whether a key's mark is confirmed, or can be. This plan reads no chain. */
    Planned confirmation(KeyId key) {
        Intent intent = Intent.of(key, new Claim.Confirmation());
        return Planner.plan(
                intent, Facts.of(member.ledger(), RpcProbe.of(key, RpcAddresses.NONE, clock), clock.instant()));
    }

    private static Planned accepted(Planned planned) {
        if (planned.plan() instanceof Plan.Refuse refuse) {
            throw refuse.toException();
        }
        return planned;
    }

    private Facts facts(
            Intent intent,
            RpcAddresses given,
            Supplier<Holders> holders,
            Supplier<LinkedNodes> nodes,
            Optional<String> remoteLeader) {
        ChainProbe chain = Arguments.usage(() -> readers.probe(intent.key(), given, clock));
        return new Facts(
                member.ledger(),
                home,
                holders,
                nodes,
                chain,
                remoteLeader,
                clock.instant(),
                Optional.empty(),
                Optional.empty());
    }

    /**
     * The key may have signed here while the chain was read, and a follower applies entries late. So a refusal stands only
     * if the same evidence also refuses with a ledger that is newer than the evidence.
     */
    private Planned planOnCurrentLedger(Intent intent, Facts facts) {
        Planned planned = Planner.plan(intent, facts);
        if (!(planned.plan() instanceof Plan.Refuse)) {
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
        return same ? planned : Planner.plan(intent, facts.with(now));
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
