package io.raftkms.signer.daemon.rotation;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.RepeatedFailures;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.report.DefinedChain;
import io.raftkms.signer.daemon.chain.ChainTask;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.signing.leader.RotationState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Completes the pending rotations of this member's chains. Thread-safe.
///
/// When the chain is read:
///
/// | occasion                          | by                       | the rotation is written                           |
/// |-----------------------------------|--------------------------|---------------------------------------------------|
/// | the node asks for its public key, | the member that is asked | at once, and the node waits for it                |
/// |   which it does after every block |                          |                                                   |
/// | every two seconds                 | the leader, and members  | if two reads in a row find it due: the RPC node   |
/// |                                   |   whose last read was    |   may be ahead of the validator node, which still |
/// |                                   |   slow or had a warning  |   needs the old key                               |
///
/// The node cannot go on while it waits. So after one slow read it no longer waits, until a periodic read is fast
/// again. After the log entry, the chain's definition is replaced by one that names only the new key.
///
/// The newest cancelled rotation is watched like a pending one, but without warnings. If the validator set shows the
/// key of an earlier cancelled rotation, the definition is changed to expect that key, which costs a few blocks.
public final class RotationWatch {
    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    private static final Duration READ = Duration.ofSeconds(1);
    /** Together with {@link #READ}, less than a relay waits for the answer. */
    private static final Duration COMMIT = Duration.ofMillis(1500);
    /** For each chain. A relay must not be able to start threads without a limit. */
    private static final int MOST_READS = 8;

    private static final Logger LOG = LoggerFactory.getLogger(RotationWatch.class);

    private final RepeatedFailures failures = new RepeatedFailures();
    private final ClusterMember member;
    private final Supplier<Map<String, ChainDefinition>> rotating;
    private final Function<String, Optional<ChainRpc>> readers;
    private final RotationEntries entries;
    private final BiConsumer<String, UnaryOperator<ChainDefinition>> redefine;
    private final Executor threads;
    private final LongSupplier nanoTime;
    private final Map<String, Watched> watched = new ConcurrentHashMap<>();

    /** One pending rotation on this member. */
    private static final class Watched {
        final PendingRotation rotation;
        final Semaphore reads = new Semaphore(MOST_READS);
        final AtomicBoolean checking = new AtomicBoolean();
        volatile boolean slow;
        volatile boolean wasDue;

        Watched(PendingRotation rotation) {
            this.rotation = rotation;
        }

        Optional<Problem> warning() {
            return rotation.warning()
                    .or(() -> slow
                            ? rotation.problem(
                                    "RPC is slow, so the validator would miss a few blocks at the key change",
                                    "Give the chain a faster RPC node")
                            : Optional.empty());
        }
    }

    /**
     * @param rotating by chain id, the definitions that have an {@link ChainDefinition#expected} key
     * @param readers by chain id; empty if the chain has no RPC
     * @param redefine applies a change to the newest definition of a chain; blocks, and may throw
     * @param threads must not make one task wait for another
     */
    public RotationWatch(
            ClusterMember member,
            Supplier<Map<String, ChainDefinition>> rotating,
            Function<String, Optional<ChainRpc>> readers,
            RotationEntries entries,
            BiConsumer<String, UnaryOperator<ChainDefinition>> redefine,
            Executor threads,
            LongSupplier nanoTime) {
        this.member = member;
        this.rotating = rotating;
        this.readers = readers;
        this.entries = entries;
        this.redefine = redefine;
        this.threads = threads;
        this.nanoTime = nanoTime;
    }

    /** See {@link LinkKeys#nextKey}. */
    public Optional<ConsensusPublicKey> nextKey(String chainId) {
        return find(chainId).map(one -> one.rotation.next().publicKey());
    }

    /** See {@link LinkKeys#followRotation}. */
    public CompletableFuture<RotationState> follow(KeyId next) {
        Optional<Watched> found =
                find(next.chainId()).filter(one -> one.rotation.next().equals(next));
        if (found.map(this::isDone).orElseGet(() -> DefinedChain.isTakenOver(member.ledger(), next))) {
            return CompletableFuture.completedFuture(RotationState.DONE);
        }
        Watched one = found.orElse(null);
        if (one == null || one.slow || !signs(one) || !one.reads.tryAcquire()) {
            return CompletableFuture.completedFuture(RotationState.NOT_DUE);
        }
        CompletableFuture<Boolean> readInTime = new CompletableFuture<>();
        CompletableFuture<RotationState> state = new CompletableFuture<>();
        run(
                one,
                () -> {
                    Optional<PendingRotation.Due> due = one.rotation.due(reached(one), true);
                    readInTime.complete(true);
                    state.complete(due.isPresent() ? rotate(one, due.get()) : RotationState.NOT_DUE);
                    updateDefinition(one);
                },
                () -> {
                    one.reads.release();
                    readInTime.complete(true);
                    state.complete(RotationState.NOT_DUE);
                });
        return readInTime
                .completeOnTimeout(false, READ.toNanos(), TimeUnit.NANOSECONDS)
                .thenCompose(inTime -> {
                    if (inTime) {
                        return state;
                    }
                    one.slow = true;
                    return CompletableFuture.completedFuture(RotationState.NOT_DUE);
                });
    }

    /** Must be called every {@link #CHECK_INTERVAL}. Does not wait. */
    public void check() {
        Set<String> pending = rotating.get().keySet();
        watched.keySet().retainAll(pending);
        for (String chainId : pending) {
            find(chainId)
                    .filter(one -> member.leadership().ready() || one.warning().isPresent())
                    .filter(one -> one.checking.compareAndSet(false, true))
                    .ifPresent(one -> run(one, () -> check(one), () -> one.checking.set(false)));
        }
    }

    private void check(Watched one) throws InterruptedException {
        if (signs(one)) {
            long began = nanoTime.getAsLong();
            Optional<PendingRotation.Due> due = one.rotation.due(reached(one), false);
            one.slow = nanoTime.getAsLong() - began > READ.toNanos() / 2;
            if (due.isPresent() && one.wasDue) {
                rotate(one, due.get());
            }
            one.wasDue = due.isPresent();
        }
        updateDefinition(one);
    }

    /** One problem for each pending rotation that has something in its way. */
    public List<Problem> warnings() {
        return rotating.get().values().stream()
                .filter(chain -> chain.next() != null)
                .map(ChainDefinition::id)
                .sorted()
                .flatMap(chainId -> find(chainId).stream())
                .filter(this::signs)
                .flatMap(one -> one.warning().stream())
                .toList();
    }

    private RotationState rotate(Watched one, PendingRotation.Due due) throws InterruptedException {
        KeyId old = one.rotation.old();
        KeyId next = one.rotation.next();
        try {
            if (!entries.commit(old, next, due.usedElsewhere(), COMMIT)) {
                return RotationState.DUE;
            }
        } catch (RotationEntries.RefusedException e) {
            one.rotation.refused(e.getMessage());
            return RotationState.NOT_DUE;
        }
        LOG.info(
                "chain {}: the chain has changed keys; {} is sealed, and {} now signs",
                old.chainId(),
                PendingRotation.address(old),
                PendingRotation.address(next));
        return RotationState.DONE;
    }

    private void updateDefinition(Watched one) {
        String chainId = one.rotation.old().chainId();
        UnaryOperator<ChainDefinition> update = chain -> one.rotation.adjust(chain.inEffect(member.ledger()));
        ChainDefinition known = rotating.get().get(chainId);
        if (known != null && !update.apply(known).equals(known)) {
            redefine.accept(chainId, update);
        }
    }

    private boolean isDone(Watched one) {
        return member.ledger()
                .hasRotated(one.rotation.old(), one.rotation.next().publicKey());
    }

    private long reached(Watched one) {
        return member.ledger().key(one.rotation.old()).orElseThrow().mark().height();
    }

    /** Whether the old key signs here. */
    private boolean signs(Watched one) {
        return member.caughtUp() && DefinedChain.isTakenOver(member.ledger(), one.rotation.old());
    }

    private Optional<Watched> find(String chainId) {
        return Optional.ofNullable(rotating.get().get(chainId)).map(chain -> {
            KeyId old = chain.key();
            KeyId next = chain.rotated().orElseThrow().key();
            return watched.compute(
                    chainId,
                    (id, known) -> known != null
                                    && known.rotation.old().equals(old)
                                    && known.rotation.next().equals(next)
                            ? known
                            : new Watched(new PendingRotation(old, next, () -> readers.apply(id), nanoTime)));
        });
    }

    /** @param always runs afterwards, also if the task fails or cannot start */
    private void run(Watched one, ChainTask task, Runnable always) {
        String chainId = one.rotation.old().chainId();
        // Each step of a rotation is another lambda.
        Object step = List.of(chainId, task.getClass());
        try {
            threads.execute(() -> {
                try {
                    task.run();
                    failures.end(step);
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                } catch (RuntimeException e) {
                    if (failures.isNew(step, PlainCause.of(e))) {
                        LOG.warn(
                                "chain {}: a step of the key rotation failed, and will run again: {}",
                                chainId,
                                PlainCause.of(e));
                    }
                } finally {
                    always.run();
                }
            });
        } catch (RejectedExecutionException _) {
            always.run();
        }
    }
}
