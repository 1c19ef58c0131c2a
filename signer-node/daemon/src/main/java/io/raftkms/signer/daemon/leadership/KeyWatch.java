package io.raftkms.signer.daemon.leadership;

import io.raftkms.consensus.FailoverBudget;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.signer.admin.report.LackingKey;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.daemon.status.Successors;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tests this member's keys, and reports whether another member signs with more of them.
///
/// What a member does that cannot sign with every enrolled key:
///
/// | if                     | then                                                                                    |
/// |------------------------|-----------------------------------------------------------------------------------------|
/// | another member signs   | [Candidacy] decides when it stands for election; as leader, it follows row 1 of         |
/// |   with more of them    |   [LeadershipPolicy]                                                                    |
/// | no member that answers | leads like any other member, and signs with the keys that it has; if other members have |
/// |   signs with more      |   the rest, nothing is signed with those, and an alarm names their chains               |
///
/// A key counts as unusable when it has not signed for a second. After one signature that did not verify, it counts as
/// unusable for good. Only keys count that are enrolled and not sealed, so the key of a prepared chain or of a pending
/// rotation moves nothing. [JointTests] limits the self-tests of threshold keys.
public final class KeyWatch {
    private static final Logger LOG = LoggerFactory.getLogger(KeyWatch.class);
    private static final Duration PATIENCE = FailoverBudget.KEY_FAILURE;
    private static final Duration SELF_TEST = FailoverBudget.KEY_SELF_TEST;
    private static final Duration CHECK_INTERVAL = FailoverBudget.KEY_CHECK;
    /** A validator misses votes while its leader cannot sign. */
    private static final Duration FAILURE_CHECK_INTERVAL = Duration.ofMillis(100);
    /** Operators reload members one after another. Until then, the others still have a key that this one has lost. */
    static final Duration RELOAD_OF_OTHERS = Duration.ofSeconds(2);
    /** How long members may wait for each other, in a start, a stop or a takeover, before that is an alarm. */
    private static final Duration FOR_OTHERS = Duration.ofSeconds(30);
    /** The same while another member signs. A new member's keys wait for the consent of operators. */
    private static final Duration FOR_KEYS = Duration.ofMinutes(10);

    /** How many comparisons with the other members pass between two searches for keys that only they have. */
    private static final int SEARCH_EVERY = 10;

    private final ClusterMember member;
    private final Candidacy candidacy;
    private final Supplier<Map<KeyId, VerifiedKey>> configured;
    private final Successors successors;
    private final BiConsumer<MemberId, Supplier<KeyConditions>> moreKeys;
    private final LongSupplier nanoTime;

    private final JointTests jointTests;
    private final AtomicBoolean asking = new AtomicBoolean();
    private String trouble = "";
    private boolean othersHaveMore = true;
    private String told = "";
    private long troubledNanos;
    private volatile List<Problem> unsigned = List.of();
    private int compared;
    private Set<KeyId> held = Set.of();
    /** The enrolled keys that a reload has just taken away, and when the last of them went. */
    private final Set<KeyId> removed = new HashSet<>();

    private long removedNanos;

    /**
     * @param candidacy receives whether the keys speak against leading
     * @param configured keys of this member's configuration; a reload changes them
     * @param moreKeys receives the member that signs with more keys, after each comparison while this member leads
     */
    public KeyWatch(
            ClusterMember member,
            Candidacy candidacy,
            Supplier<Map<KeyId, VerifiedKey>> configured,
            Successors successors,
            BiConsumer<MemberId, Supplier<KeyConditions>> moreKeys,
            LongSupplier nanoTime) {
        this.member = member;
        this.candidacy = candidacy;
        this.configured = configured;
        this.successors = successors;
        this.moreKeys = moreKeys;
        this.nanoTime = nanoTime;
        this.jointTests = new JointTests(nanoTime);
    }

    public void start(ScheduledExecutorService scheduler) {
        PeriodicCheck.startNow(scheduler, CHECK_INTERVAL, "the key check", this::check);
        PeriodicCheck.start(scheduler, FAILURE_CHECK_INTERVAL, "the key check", this::checkForFailure);
    }

    /** One problem for each chain on which nothing is signed because this member leads and only others have its key. */
    public List<Problem> warnings() {
        return unsigned;
    }

    private void check() {
        Map<KeyId, VerifiedKey> keys = configured.get();
        noteRemoved(keys);
        keys.values().stream().distinct().filter(VerifiedKey::isTestDue).forEach(health -> health.check(SELF_TEST));
        judge(firstTrouble(keys).orElse(""));
        if (works() || !leads()) {
            tellUnsigned(List.of());
        }
    }

    /** Notices between two checks that a key has failed. */
    private void checkForFailure() {
        Map<KeyId, VerifiedKey> keys = configured.get();
        jointTests.check(keys.values());
        if (works() && mayHaveTrouble(keys)) {
            firstTrouble(keys).ifPresent(this::judge);
        }
    }

    /** A cheap test that spares nearly every call of {@link #firstTrouble}. */
    private boolean mayHaveTrouble(Map<KeyId, VerifiedKey> keys) {
        for (KeyState enrolled : member.ledger().keys()) {
            VerifiedKey key = keys.get(enrolled.key());
            if (!enrolled.sealed() && (key == null || key.trouble(PATIENCE).isPresent())) {
                return true;
            }
        }
        return false;
    }

    private synchronized boolean works() {
        return trouble.isEmpty();
    }

    /**
     * @param now a description of the first key with which this member cannot sign; empty if it can sign with all of
     *     them
     */
    private void judge(String now) {
        synchronized (this) {
            troubledNanos = trouble.isEmpty() ? nanoTime.getAsLong() : troubledNanos;
            trouble = now;
            if (now.isEmpty()) {
                // Until the others have answered again, assume that they have more keys.
                othersHaveMore = true;
                if (!told.isEmpty()) {
                    LOG.info("this member can sign with every enrolled key again");
                    told = "";
                }
            }
            updateCandidacy();
        }
        if (!now.isEmpty() && asking.compareAndSet(false, true)) {
            Set<KeyId> asked = enrolled(configured.get()::containsKey);
            successors.withMoreKeys().whenComplete((found, defect) -> {
                asking.set(false);
                // A key that was enrolled or has arrived in the meantime counts for the others, but not for this
                // member.
                if (asked.equals(enrolled(configured.get()::containsKey))) {
                    compared(defect == null ? found : Optional.empty());
                }
            });
        }
    }

    private void compared(Optional<MemberId> better) {
        synchronized (this) {
            if (trouble.isEmpty()) {
                return;
            }
            othersHaveMore = better.isPresent();
            updateCandidacy();
            tell(trouble
                    + (othersHaveMore
                            ? "; this member does not stand for election"
                            : "; no other member can sign with more keys, so this member may lead"));
        }
        if (!leads()) {
            return;
        }
        if (better.isPresent()) {
            moreKeys.accept(better.get(), this::conditions);
        } else if (compared++ % SEARCH_EVERY == 0) {
            successors.keysOnlyOnOthers().thenAccept(this::lacking);
        }
    }

    private KeyConditions conditions() {
        Map<KeyId, VerifiedKey> keys = configured.get();
        Set<KeyId> own = enrolled(keys::containsKey);
        Map<KeyId, KeyConditions.Failure> failing = new HashMap<>();
        own.forEach(key -> KeyConditions.Failure.of(keys.get(key)).ifPresent(failure -> failing.put(key, failure)));
        return new KeyConditions(own, failing, lacksOnlyRemovedKeys());
    }

    private synchronized void noteRemoved(Map<KeyId, VerifiedKey> keys) {
        if (nanoTime.getAsLong() - removedNanos >= RELOAD_OF_OTHERS.toNanos()) {
            removed.clear();
        }
        if (!held.equals(keys.keySet())) {
            if (removed.addAll(enrolled(key -> held.contains(key) && !keys.containsKey(key)))) {
                removedNanos = nanoTime.getAsLong();
            }
            held = Set.copyOf(keys.keySet());
        }
    }

    /** Whether this member signs with every enrolled key, except those that a reload has just taken away. */
    private synchronized boolean lacksOnlyRemovedKeys() {
        Map<KeyId, VerifiedKey> keys = configured.get();
        noteRemoved(keys);
        return removed.containsAll(enrolled(
                key -> !keys.containsKey(key) || keys.get(key).trouble(PATIENCE).isPresent()));
    }

    private Set<KeyId> enrolled(Predicate<KeyId> which) {
        return member.ledger().keys().stream()
                .filter(enrolled -> !enrolled.sealed())
                .map(KeyState::key)
                .filter(which)
                .collect(Collectors.toSet());
    }

    private boolean leads() {
        return member.leadership().role() == RaftRole.LEADER;
    }

    /** @param elsewhere keys with which this leader cannot sign, and the members that could */
    private void lacking(Map<KeyId, List<String>> elsewhere) {
        tellUnsigned(elsewhere.entrySet().stream()
                .map(one -> MessageCode.KEYS_APART
                        .seen(
                                "nothing is signed on chain "
                                        + one.getKey().chainId()
                                        + ": its key works on " + String.join(", ", one.getValue())
                                        + ", but not on the leader "
                                        + member.self().name()
                                        + ". Leadership does not move, because no member holds more keys than"
                                        + " the leader",
                                "Put the keys of all chains on at least one member, preferably on every member")
                        .ofChain(one.getKey().chainId()))
                .sorted(Comparator.comparing(Problem::cause))
                .toList());
    }

    private synchronized void tellUnsigned(List<Problem> now) {
        if (!now.equals(unsigned)) {
            unsigned = now;
            now.forEach(alarm -> LOG.error("ALARM: {}", alarm));
        }
    }

    private void updateCandidacy() {
        candidacy.setReason(LeaderObstacle.KEYS, !trouble.isEmpty() && othersHaveMore);
    }

    private void tell(String cause) {
        Duration limit = othersHaveMore ? FOR_KEYS : FOR_OTHERS;
        boolean ordinary = onlyAwaitsOthers() && nanoTime.getAsLong() - troubledNanos < limit.toNanos();
        String line = ordinary ? cause : "ALARM: " + cause;
        if (!line.equals(told)) {
            if (ordinary) {
                LOG.warn("{}", line);
            } else {
                LOG.error("{}", line);
            }
            told = line;
        }
    }

    /** A new member gets its keys after it has joined, and a share signs only once the other holders are ready. */
    private boolean onlyAwaitsOthers() {
        Map<KeyId, VerifiedKey> keys = configured.get();
        return LackingKey.firstReplaced(member.ledger(), keys.keySet()).isEmpty()
                && enrolled(keys::containsKey).stream()
                        .map(keys::get)
                        .allMatch(key -> key.isShared() || key.trouble(PATIENCE).isEmpty());
    }

    /**
     * Why a key should not be used, as a message for operators; empty if it works.
     *
     * @param patience as in {@link VerifiedKey#trouble}
     */
    public static Optional<Problem> trouble(KeyId key, VerifiedKey health, Duration patience) {
        return health.trouble(patience)
                .map(cause -> MessageCode.KEY_UNUSABLE
                        .seen("the key of chain " + key.chainId() + " does not sign: " + cause)
                        .ofChain(key.chainId()));
    }

    private Optional<String> firstTrouble(Map<KeyId, VerifiedKey> keys) {
        LedgerState ledger = member.ledger();
        Optional<String> lacking = LackingKey.first(ledger, keys.keySet())
                .map(failure -> failure.code() + " " + failure.detail() + ": "
                        + failure.toDo().orElse(failure.code().toDo()));
        return lacking.or(() -> ledger.keys().stream()
                .filter(enrolled -> !enrolled.sealed())
                .flatMap(enrolled -> trouble(enrolled.key(), keys.get(enrolled.key()), PATIENCE).stream())
                .map(Problem::cause)
                .findFirst());
    }
}
