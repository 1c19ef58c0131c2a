package io.raftkms.signer.daemon.chain;

import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.ChainObservation.KeyObservation;
import io.raftkms.signer.admin.api.JailDistance;
import io.raftkms.signer.admin.api.Standing;
import io.raftkms.signer.marks.evidence.RetryPause;
import io.raftkms.signer.marks.evidence.RpcSources;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.NodeRpc;
import io.raftkms.signer.marks.rpc.SlashingRecord;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/// Reads each validator's record in x/slashing, on the leader and apart from the commit check. It only serves the
/// status, and a chain whose record cannot be read raises no warning.
///
/// When a record is due again:
///
/// | if                                                        | due               |
/// |-----------------------------------------------------------|-------------------|
/// | the validator has entered or left the set                 | at once           |
/// | it has missed a block since the last read                 | after [#MISSING]  |
/// | it is outside the set or jailed, or the window has a miss | after [#CHANGING] |
/// | otherwise, also without x/slashing                        | after [#CALM]     |
///
/// A record that has been due for [#PATIENCE] is no longer shown. While RPC fails, the last record stays, and the
/// status continues it by the clock.
@NullMarked
public final class JailWatch {
    static final Duration MISSING = Duration.ofSeconds(10);
    static final Duration CHANGING = Duration.ofMinutes(1);
    static final Duration CALM = Duration.ofMinutes(5);
    static final Duration PATIENCE = Duration.ofSeconds(20);

    /** In each round, so that a new leader spreads the reads of many chains. */
    private static final int MOST_READS = 8;

    private final ChainReaders readers;
    private final LongSupplier nanoTime;
    private final Clock clock;
    private final ChainTasks tasks;
    private final Map<Watched, Validator> validators = new ConcurrentHashMap<>();

    private record Watched(String chainId, String address) {}

    /** @param record empty if the chain has none */
    private record Reading(Optional<SlashingRecord> record, boolean outside, long nanos) {}

    /** @param threads runs the calls to nodes, which may take seconds */
    public JailWatch(ChainReaders readers, LongSupplier nanoTime, Clock clock, Executor threads) {
        this.readers = readers;
        this.nanoTime = nanoTime;
        this.clock = clock;
        this.tasks = new ChainTasks("the check of the distance to jail", threads);
    }

    /**
     * Starts the reads that are due. Called every second by one thread.
     *
     * @param votesWait if so, one record is read at most
     */
    public void check(List<ChainObservation> chains, boolean votesWait) {
        Set<Watched> watched = new HashSet<>();
        List<Runnable> due = new ArrayList<>();
        for (ChainObservation chain : chains) {
            for (KeyObservation key : chain.keys()) {
                Watched id = new Watched(chain.chainId(), key.address());
                watched.add(id);
                Validator validator = validators.computeIfAbsent(id, Validator::new);
                if (isKnown(chain, key) && validator.isDue(chain.height(), key) && !tasks.isRunning(id.toString())) {
                    due.add(() -> tasks.start(id.toString(), () -> validator.read(chain.height(), isOutside(key))));
                }
            }
        }
        validators.keySet().retainAll(watched);
        Collections.shuffle(due);
        due.stream().limit(votesWait ? 1 : MOST_READS).forEach(Runnable::run);
    }

    /** Adds the current distances. Calls no node, and any thread may ask. */
    public ChainObservation complete(ChainObservation chain) {
        return chain.with(chain.keys().stream()
                .flatMap(key -> Optional.ofNullable(validators.get(new Watched(chain.chainId(), key.address())))
                        .flatMap(validator -> validator.current(chain, key))
                        .flatMap(read -> distance(chain, key, read))
                        .stream())
                .toList());
    }

    private static boolean isKnown(ChainObservation chain, KeyObservation key) {
        return chain.trouble() == null && chain.height() != null && key.inValidatorSet() != null;
    }

    private static boolean isOutside(KeyObservation key) {
        return !key.inValidatorSet();
    }

    private Optional<JailDistance> distance(ChainObservation chain, KeyObservation key, Reading read) {
        return read.record()
                .flatMap(record ->
                        standing(key, record, read.outside()).map(standing -> distance(chain, key, record, standing)));
    }

    private JailDistance distance(
            ChainObservation chain, KeyObservation key, SlashingRecord record, Standing standing) {
        Optional<Long> block =
                record.jailBlock().filter(_ -> standing == Standing.ACTIVE || standing == Standing.MISSING);
        boolean spared = block.isPresent() && record.isSpared();
        // Otherwise, blocks that the validator has signed since the read have not brought the jail nearer.
        long from =
                spared || standing == Standing.MISSING ? Math.max(chain.height(), record.height()) : record.height();
        long blockMillis = chain.nodes() == null ? 0 : chain.nodes().blockMillis();
        return new JailDistance(
                key.address(),
                standing.word(),
                record.height(),
                record.window(),
                record.allowed(),
                record.missed(),
                block.orElse(null),
                block.filter(_ -> blockMillis > 0)
                        .map(height -> Math.max(0, height - from) * blockMillis)
                        .orElse(null),
                standing == Standing.JAILED && isServing(record)
                        ? record.jailedUntil().toString()
                        : null,
                spared,
                spared && record.isJailCertain(),
                false,
                record.consumer()
                        || (standing == Standing.JAILED && record.jailed().isEmpty()));
    }

    /** Empty if nothing shows why the validator is outside the set. */
    private Optional<Standing> standing(KeyObservation key, SlashingRecord record, boolean outside) {
        if (record.tombstoned()) {
            return Optional.of(Standing.TOMBSTONED);
        }
        if (isJailed(record)) {
            return Optional.of(Standing.JAILED);
        }
        if (!outside) {
            return Optional.of(key.missedInARow() >= Attendance.IN_A_ROW ? Standing.MISSING : Standing.ACTIVE);
        }
        return Optional.of(Standing.INACTIVE).filter(_ -> record.jailed().isPresent() || record.consumer());
    }

    /**
     * A jailed validator can stay in the set: on Babylon until the epoch ends, and on a consumer chain until the provider
     * answers. A consumer chain has no flag, but stops counting the validator's blocks.
     */
    private boolean isJailed(SlashingRecord record) {
        return isServing(record)
                || record.jailed().orElse(record.consumer() && record.wasJailed() && record.counted() == 0);
    }

    private boolean isServing(SlashingRecord record) {
        return record.jailedUntil().isAfter(clock.instant());
    }

    /** Only one task at a time reads for it. */
    private final class Validator {
        private final Watched id;
        private final RetryPause retry = new RetryPause(nanoTime);
        private Optional<RpcSources> sources = Optional.empty();
        private Optional<ChainRpc> rpc = Optional.empty();
        private Optional<Reading> last = Optional.empty();
        /** When the last reading was last known to be current. */
        private long currentNanos;

        Validator(Watched id) {
            this.id = id;
        }

        synchronized boolean isDue(long newest, KeyObservation key) {
            long now = nanoTime.getAsLong();
            if (last.filter(read ->
                            now - read.nanos() < interval(read, newest, key).toNanos())
                    .isPresent()) {
                currentNanos = now;
                return false;
            }
            return retry.isOver();
        }

        private Duration interval(Reading read, long newest, KeyObservation key) {
            if (read.outside() != isOutside(key)) {
                return Duration.ZERO;
            }
            return read.record()
                    .map(record -> {
                        // The chain counts a block's votes in the next block.
                        boolean missedSince = key.missed() > 0 && newest - key.presentInARow() > record.height();
                        if (missedSince && !read.outside()) {
                            return MISSING;
                        }
                        return read.outside() || isJailed(record) || record.missed() > 0 ? CHANGING : CALM;
                    })
                    .orElse(CALM);
        }

        synchronized Optional<Reading> current(ChainObservation chain, KeyObservation key) {
            Duration overdue = Duration.ofNanos(nanoTime.getAsLong() - currentNanos);
            if (isKnown(chain, key)) {
                return last.filter(read -> read.outside() == isOutside(key) && overdue.compareTo(PATIENCE) < 0);
            }
            boolean rpcFails = chain.trouble() != null && chain.height() != null && chain.blockAgeMillis() != null;
            return last.filter(_ -> rpcFails && overdue.compareTo(PATIENCE.plusMillis(chain.blockAgeMillis())) < 0);
        }

        void read(long newest, boolean outside) throws InterruptedException {
            Optional<RpcSources> now = Optional.of(readers.sources(id.chainId()));
            if (!now.equals(sources)) {
                sources = now;
                rpc = readers.ownNodeFirst(id.chainId(), NodeRpc.CALL);
            }
            if (rpc.isEmpty()) {
                return;
            }
            try {
                keep(new Reading(
                        SlashingRecord.read(rpc.get(), id.address(), newest, outside), outside, nanoTime.getAsLong()));
            } catch (IOException _) {
                failed();
            }
        }

        private synchronized void keep(Reading read) {
            last = Optional.of(read);
            currentNanos = read.nanos();
            retry.reset();
        }

        private synchronized void failed() {
            retry.failed();
        }
    }
}
