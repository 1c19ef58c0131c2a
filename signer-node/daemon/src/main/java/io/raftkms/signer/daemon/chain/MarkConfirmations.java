package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.DoubleSignRule;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.daemon.chain.MarkConfirmation.Progress;
import io.raftkms.signer.marks.evidence.RpcSources;
import io.raftkms.signer.marks.rpc.ChainRpc;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Runs a {@link MarkConfirmation} for each key that awaits one, while this member leads, and decides when the validator
 * node's own requests may confirm a mark instead. No request ever waits for a read of the chain.
 */
public final class MarkConfirmations {
    /**
     * For {@link #check}. The evidence begins with the first read after an enrolment or an election, so a block that comes
     * before that read is one more missed block.
     */
    public static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    /** Short beside the block time of most chains, because each block without a confirmation is a missed one. */
    private static final Duration BETWEEN_READS = Duration.ofMillis(200);
    /** A chain may be halted for days. */
    private static final Duration BETWEEN_IDLE_READS = Duration.ofSeconds(1);

    /** For all keys together, so that the recovery of many chains leaves room for the votes of the first ones. */
    private static final Duration BETWEEN_ANY_READS = Duration.ofMillis(20);

    private static final int READS_UNTIL_IDLE = 100;
    private static final Duration CALL = Duration.ofSeconds(3);
    /** The longest time without a signature for which a key counts as in use. */
    private static final Duration MOST_IN_USE = Duration.ofMinutes(10);
    /** The same if votes have no time: ten blocks of two seconds. */
    static final Duration UNDATED_IN_USE = Duration.ofSeconds(20);

    /** How long the statement that a chain was not rolled back holds. */
    private static final Duration STATEMENT_HOLDS = Duration.ofHours(1);

    private final ClusterMember member;
    private final ChainReaders configured;
    private final Executor readers;
    private final ChainTasks tasks;
    private final Clock clock;
    private final LongSupplier nanoTime;
    private final LedgerCalls ledger;
    private final Map<KeyId, Reading> readings = new ConcurrentSkipListMap<>();
    private final Map<KeyId, Problem> alarms = new ConcurrentSkipListMap<>();
    /** When an operator has stated that a key's chain was not rolled back. */
    private final Map<KeyId, Long> notRolledBack = new ConcurrentSkipListMap<>();

    private final Map<KeyId, SeenMark> marks = new ConcurrentSkipListMap<>();

    /** A mark, and when a request for a jump first met it. */
    private record SeenMark(HeightRoundStep mark, long sinceNanos) {}

    /**
     * @param given the addresses that an operator gave
     * @param sources these, and those of the configuration
     * @param term the Raft term in which this member leads
     */
    private record Reading(
            MarkConfirmation confirmation,
            RpcAddresses given,
            RpcSources sources,
            long term,
            CompletableFuture<Void> ended) {}

    /**
     * @param configured where this member's chains are read; a reload changes that
     * @param readers runs the calls to nodes, which wait for no other watch
     */
    public MarkConfirmations(
            ClusterMember member, ChainReaders configured, Executor readers, Clock clock, LongSupplier nanoTime) {
        this.member = member;
        this.configured = configured;
        this.readers = readers;
        this.tasks = new ChainTasks("the confirmation of the mark", readers);
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.ledger = new LedgerCalls(member);
    }

    /** Begins to read the chains of the keys that await a confirmation. Called every {@link #CHECK_INTERVAL}; returns at once. */
    public void check() {
        for (KeyState state : member.ledger().keys()) {
            if (state.pause().isEmpty()) {
                alarms.remove(state.key());
            }
            if (state.awaitsConfirmation().isPresent()) {
                reading(state.key(), RpcAddresses.NONE);
            }
        }
    }

    /**
     * As {@link #check} for one key, also from addresses that an operator gave. They are used until the mark is confirmed,
     * the key is paused, or this member stops leading.
     *
     * @return completes when the reading ends for one of these reasons; empty if nothing can be read
     */
    public Optional<CompletableFuture<Void>> confirm(KeyId key, RpcAddresses given) {
        return reading(key, given).map(reading -> reading.ended().copy());
    }

    /** Lets this member confirm a key's mark although the chain has stood still after the key's last vote. */
    public void ruleOutRollback(KeyId key) {
        notRolledBack.put(key, nanoTime.getAsLong());
    }

    /** What the confirmation of a key waits for, or its alarm; empty if its chain is not being read. */
    public Optional<String> progress(KeyId key) {
        return Optional.ofNullable(alarms.get(key))
                .map(Problem::cause)
                .or(() -> Optional.ofNullable(readings.get(key))
                        .map(reading -> reading.confirmation().progress())
                        .map(progress -> progress.kind() == Progress.Kind.ROLLBACK
                                ? progress.sentence() + ". "
                                        + afterStandstill(key.chainId()).sentence()
                                : progress.sentence()));
    }

    /** Problems for the status; none if nothing is wrong. */
    public List<Problem> warnings() {
        Stream<Problem> blocked = readings.entrySet().stream()
                .filter(entry -> !entry.getValue().confirmation().isWithoutRpc() || needsRpc(entry.getKey()))
                .flatMap(entry -> blocked(entry.getKey().chainId(), entry.getValue()).stream());
        return Stream.concat(alarms.values().stream(), blocked).toList();
    }

    private static Optional<Problem> blocked(String chainId, Reading reading) {
        Progress progress = reading.confirmation().progress();
        String cause = "chain " + chainId + ": RPC cannot confirm the high-water mark: " + progress.sentence();
        boolean rollback = progress.kind() == Progress.Kind.ROLLBACK;
        Advice repair = progress.readFailed() ? RpcRepair.of(reading.sources()) : Advice.NONE;
        Advice advice = rollback ? afterStandstill(chainId) : repair;
        return rollback || progress.kind() == Progress.Kind.BLOCKED
                ? Optional.of(
                        ProblemKind.CONFIRMATION_BLOCKED.seen(cause, advice).ofChain(chainId))
                : Optional.empty();
    }

    private static Advice afterStandstill(String chainId) {
        return Advice.of(
                "Give the state file that the old signer wrote last: ",
                Remedy.run("chain take-over").with(chainId, "--state", Placeholder.STATE_FILE),
                ". A script must add --ignore-rpc if that file is more than ten blocks above the chain."
                        + " If the chain was not rolled back or restarted since the key's last vote, use this override instead: ",
                Remedy.run("state confirm")
                        .chain(chainId)
                        .with("--not-rolled-back")
                        .asOptional());
    }

    private boolean needsRpc(KeyId key) {
        return member.ledger().key(key).filter(KeyState::lacksStateFile).isPresent();
    }

    /**
     * Whether a request of a validator node counts as evidence of where its chain is. Returns at once.
     *
     * <p>Only a prevote completes the evidence, so only prevotes are held back: until the chain was read, and for a jump
     * while the key is in use. The ledger ends a jump at every signature, but a stray node on a fork may make three blocks
     * between two votes of the real one.
     */
    public boolean counts(KeyState state, Reservation request) {
        long height = request.at().height();
        boolean jump = state.doubt().isEmpty();
        if (jump && !DoubleSignRule.beyondJumpLimit(state, height)) {
            return false;
        }
        Optional<Reading> reading = reading(state.key(), RpcAddresses.NONE);
        if (request.at().step() != Step.PREVOTE) {
            return true;
        }
        return !(jump && isInUse(state))
                && reading.map(one -> one.confirmation().admitsNode(state, height))
                        .orElse(true);
    }

    /** The kept reservations cover some ten blocks, so their times show what a short while is on this chain. */
    private boolean isInUse(KeyState state) {
        List<CanonicalVote> votes = state.reservations().stream()
                .flatMap(reserved -> CanonicalMessage.parse(reserved.signBytes()).stream())
                .flatMap(message -> message instanceof CanonicalVote vote ? Stream.of(vote) : Stream.empty())
                .toList();
        if (votes.isEmpty()) {
            return false;
        }
        if (!votes.stream().allMatch(CanonicalVote::dated)) {
            return markMayMove(state);
        }
        List<Instant> times = votes.stream().map(CanonicalVote::timestamp).toList();
        Instant last = times.getLast();
        Duration unused = Duration.between(last, clock.instant());
        return unused.compareTo(Duration.between(times.getFirst(), last)) < 0 && unused.compareTo(MOST_IN_USE) < 0;
    }

    /** Votes without a time do not show when the key was last used, so this member watches the mark itself. */
    private boolean markMayMove(KeyState state) {
        long now = nanoTime.getAsLong();
        SeenMark seen = marks.merge(
                state.key(),
                new SeenMark(state.mark(), now),
                (before, present) -> before.mark().equals(present.mark()) ? before : present);
        return now - seen.sinceNanos() < UNDATED_IN_USE.toNanos();
    }

    /** The reading of a key's chain, begun now if it is due and there is an address. */
    private synchronized Optional<Reading> reading(KeyId key, RpcAddresses more) {
        Optional<Long> since = awaited(key);
        if (since.isEmpty()) {
            return Optional.empty();
        }
        long term = member.leadership().term();
        Optional<Reading> running = Optional.ofNullable(readings.get(key)).filter(one -> one.term() == term);
        RpcAddresses given = more.isEmpty() ? running.map(Reading::given).orElse(more) : more;
        RpcSources sources = configured.sourcesBeside(key.chainId(), given).with(given);
        if (running.filter(one -> one.sources().equals(sources)).isPresent()) {
            return running;
        }
        if (sources.isEmpty()) {
            readings.remove(key);
            return Optional.empty();
        }
        ChainRpc chain;
        Witnesses witnesses;
        try {
            chain = configured.reader(sources, CALL);
            chain.hurry();
            witnesses = Witnesses.of(sources, configured, readers, nanoTime);
        } catch (IllegalArgumentException unusable) {
            if (!more.isEmpty()) {
                throw unusable;
            }
            // The other chains are still read, and CommitWatch warns of the address.
            readings.remove(key);
            return Optional.empty();
        }
        MarkConfirmation confirmation = new MarkConfirmation(
                key, since.get(), chain, witnesses, sources.triesUsualPort(), ledger, clock, nanoTime);
        Reading reading = new Reading(confirmation, given, sources, term, new CompletableFuture<>());
        readings.put(key, reading);
        read(key, reading, 0);
        return Optional.of(reading);
    }

    /** What awaits a confirmation; empty also if this member may not confirm it now. */
    private Optional<Long> awaited(KeyId key) {
        if (!member.leadership().ready()) {
            return Optional.empty();
        }
        return member.ledger()
                .key(key)
                .filter(state -> !state.sealed() && !state.paused())
                .flatMap(KeyState::awaitsConfirmation);
    }

    /** @param idle how many reads in a row have found no new block */
    private void read(KeyId key, Reading reading, int idle) {
        tasks.queue(key.chainId(), () -> {
            boolean goesOn = false;
            try {
                Optional<Long> since = awaited(key);
                if (since.isPresent()
                        && reading.equals(readings.get(key))
                        && member.leadership().term() == reading.term()) {
                    Long stated = notRolledBack.get(key);
                    if (stated != null && nanoTime.getAsLong() - stated < STATEMENT_HOLDS.toNanos()) {
                        reading.confirmation().ruleOutRollback();
                    }
                    boolean isNew = reading.confirmation().step(since.get());
                    reading.confirmation().progress().alarm().ifPresent(alarm -> alarms.put(key, alarm));
                    goesOn = awaited(key).isPresent();
                    if (goesOn) {
                        readLater(key, reading, isNew ? 0 : Math.min(idle + 1, READS_UNTIL_IDLE));
                    }
                }
            } finally {
                if (!goesOn) {
                    readings.remove(key, reading);
                    reading.ended().complete(null);
                }
            }
        });
    }

    private void readLater(KeyId key, Reading reading, int idle) {
        Duration own = idle < READS_UNTIL_IDLE ? BETWEEN_READS : BETWEEN_IDLE_READS;
        long pause = Math.max(own.toNanos(), BETWEEN_ANY_READS.toNanos() * readings.size());
        CompletableFuture.delayedExecutor(pause, TimeUnit.NANOSECONDS, Runnable::run)
                .execute(() -> read(key, reading, idle));
    }
}
