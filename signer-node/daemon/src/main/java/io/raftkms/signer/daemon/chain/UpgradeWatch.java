package io.raftkms.signer.daemon.chain;

import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.ChainUpgrade;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.NodeRpc;
import io.raftkms.signer.marks.rpc.UpgradePlan;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Reads each chain's plan in x/upgrade, on the leader. It only serves the status, and a plan that cannot be read raises no
 * warning. A plan is kept while RPC fails, and after its height, because it then explains why a node has stopped.
 */
@NullMarked
public final class UpgradeWatch {
    /** Governance schedules an upgrade hours or days ahead. */
    static final Duration INTERVAL = Duration.ofMinutes(5);

    static final Duration AFTER_FAILURE = Duration.ofMinutes(1);

    /** In each round, so that a new leader spreads the reads of many chains. */
    private static final int MOST_READS = 2;

    private final ChainReaders readers;
    private final LongSupplier nanoTime;
    private final ChainTasks tasks;
    private final Map<String, Reading> readings = new ConcurrentHashMap<>();

    /** @param halted whether the chain seemed halted at the time of the read */
    private record Reading(Optional<UpgradePlan> plan, long dueNanos, boolean halted) {}

    /** @param threads runs the calls to nodes, which may take seconds */
    public UpgradeWatch(ChainReaders readers, LongSupplier nanoTime, Executor threads) {
        this.readers = readers;
        this.nanoTime = nanoTime;
        this.tasks = new ChainTasks("the check for upgrades", threads);
    }

    /**
     * Starts the reads that are due. Called every second by one thread.
     *
     * @param overloaded if so, nothing is read
     */
    public void check(List<ChainObservation> chains, boolean overloaded) {
        readings.keySet()
                .retainAll(chains.stream().map(ChainObservation::chainId).collect(Collectors.toSet()));
        chains.stream()
                .filter(chain -> isDue(chain) && !tasks.isRunning(chain.chainId()))
                .limit(overloaded ? 0 : MOST_READS)
                .forEach(chain -> tasks.start(chain.chainId(), () -> read(chain)));
    }

    /** Adds the plan. Calls no node, and any thread may ask. */
    public ChainObservation complete(ChainObservation chain) {
        long blockMillis = chain.nodes() == null ? 0 : chain.nodes().blockMillis();
        return known(chain)
                .filter(_ -> chain.height() != null)
                .map(plan -> chain.with(new ChainUpgrade(
                        plan.name(),
                        plan.height(),
                        blockMillis == 0 ? null : Math.max(0, plan.height() - chain.height()) * blockMillis)))
                .orElse(chain);
    }

    private Optional<UpgradePlan> known(ChainObservation chain) {
        return Optional.ofNullable(readings.get(chain.chainId())).flatMap(Reading::plan);
    }

    /** A halt is the moment at which the plan matters most. */
    private boolean isDue(ChainObservation chain) {
        Reading last = readings.get(chain.chainId());
        return chain.trouble() == null
                && chain.height() != null
                && (last == null || nanoTime.getAsLong() - last.dueNanos() >= 0 || (isHalted(chain) && !last.halted()));
    }

    private static boolean isHalted(ChainObservation chain) {
        return Boolean.TRUE.equals(chain.halted());
    }

    private void read(ChainObservation chain) throws InterruptedException {
        Optional<UpgradePlan> plan = known(chain);
        Duration pause = INTERVAL;
        Optional<ChainRpc> rpc = readers.ownNodeFirst(chain.chainId(), NodeRpc.CALL);
        try {
            if (rpc.isPresent()) {
                // A chain deletes its plan when it upgrades. A plan that vanishes before its height was canceled.
                Optional<UpgradePlan> reached = plan.filter(old -> old.height() <= chain.height() + 1);
                plan = UpgradePlan.read(rpc.get(), chain.height()).or(() -> reached);
            }
        } catch (IOException _) {
            pause = AFTER_FAILURE;
        }
        readings.put(chain.chainId(), new Reading(plan, nanoTime.getAsLong() + pause.toNanos(), isHalted(chain)));
    }
}
