package io.raftkms.signer.daemon.status;

import io.raftkms.consensus.FailoverBudget;
import io.raftkms.consensus.GroupStatus;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.daemon.calls.PeerCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Looks for another voter that could lead: one that is no witness, answers, and has applied nearly everything.
 * Members are compared by
 * the number of enrolled keys with which they can sign. So a key that no member has keeps no member from leading.
 *
 * <p>Members are preferred that have disk space left, and that are kept from leading neither by an operator nor by their
 * configuration. Only {@link #withMoreKeys} falls back on others. A member can also refuse for reasons that its facts do not
 * show, such as a slow disk. So a member that has failed to take over comes last for the rest of the term.
 *
 * <p>A leader that still signs has time to choose, and prefers a member that is {@link FailoverBudget#WARM warm}.
 */
public final class Successors {
    private static final Duration ANSWER = FailoverBudget.SUCCESSOR_ANSWER;
    private static final int MOST_BEHIND = 100;
    private static final int MOST_UNAPPLIED = 1000;

    private final ClusterMember member;
    private final Supplier<List<MemberFacts.Key>> ownKeys;

    /** The members that have failed to take over in {@link #failedTerm}; the latest comes last. */
    private final List<MemberId> failed = new ArrayList<>();

    private long failedTerm = -1;

    /** The members that answered the last question. */
    private final Set<MemberId> answering = ConcurrentHashMap.newKeySet();

    public Successors(ClusterMember member, Supplier<List<MemberFacts.Key>> ownKeys) {
        this.member = member;
        this.ownKeys = ownKeys;
    }

    /**
     * The first member that answers and signs with more enrolled keys than this one. If there is none once all have
     * answered or timed out, the one with the most keys among those that should not lead, but sign with more than this
     * one; else empty.
     */
    public CompletableFuture<Optional<MemberId>> withMoreKeys() {
        long more = ownCount() + 1;
        Answers answers = ask();
        return answers.first(fits(more))
                .thenApply(found -> found.or(() -> answers.all().entrySet().stream()
                        .filter(one -> isUpToDateWith(more).test(one.getValue()))
                        .max(Comparator.comparingLong(one -> count(one.getValue())))
                        .map(Map.Entry::getKey)));
    }

    /**
     * The first warm member that answers and signs with at least as many enrolled keys as this one. If only members that
     * have just started do, the one that started first; else empty.
     */
    public CompletableFuture<Optional<MemberId>> withAsManyKeys() {
        Predicate<MemberFacts> fits = fits(ownCount());
        Answers answers = ask();
        return answers.first(fits.and(facts -> warmth(facts).equals(FailoverBudget.WARM)))
                .thenApply(warm ->
                        warm.filter(id -> !answers.failed().contains(id)).or(() -> answers.warmest(fits)));
    }

    /**
     * How long a member has run Raft, up to {@link FailoverBudget#WARM}; zero while it hears no leader.
     */
    private static Duration warmth(MemberFacts facts) {
        Long openMs = facts.reach().raftOpenMs();
        return openMs == null || "".equals(facts.follows())
                ? Duration.ZERO
                : Duration.ofMillis(Math.min(openMs, FailoverBudget.WARM.toMillis()));
    }

    /** Who should lead in place of a witness: a member with keys; while none is enrolled, any that could lead. */
    public CompletableFuture<Optional<MemberId>> ofWitness() {
        return withMoreKeys()
                .thenCompose(found -> found.isPresent() ? CompletableFuture.completedFuture(found) : withAsManyKeys());
    }

    /**
     * The next member in the order of their ids that could lead and signs with at least as many enrolled keys. If each
     * leader transfers leadership to it, everyone gets a turn.
     */
    public CompletableFuture<Optional<MemberId>> nextInTurn() {
        Predicate<MemberFacts> fits = fits(ownCount());
        String self = member.self().toString();
        Answers answers = ask();
        return answers.first(_ -> false)
                .thenApply(_ -> answers.all().entrySet().stream()
                        .filter(one -> fits.test(one.getValue()))
                        .map(Map.Entry::getKey)
                        // False comes first: the members after this one, then those before it.
                        .min(Comparator.<MemberId>comparingInt(answers.failed()::indexOf)
                                .thenComparing(id -> id.toString().compareTo(self) < 0)
                                .thenComparing(MemberId::toString)));
    }

    /**
     * On a follower: whether the leader signs with fewer enrolled keys than this member, and no other member that could
     * lead signs with as many. False if the leader does not answer.
     */
    public CompletableFuture<Boolean> leaderLacksKeysOfThisMember() {
        long own = ownCount();
        Optional<MemberId> leader = member.leadership().leader();
        if (own == 0 || leader.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        Answers answers = ask();
        return answers.first(fits(own)).thenApply(found -> {
            MemberFacts ofLeader = answers.all().get(leader.get());
            return found.isEmpty() && (leader.get().isWitness() || ofLeader != null && count(ofLeader) < own);
        });
    }

    /**
     * The enrolled keys with which only other members can sign, each with the names of these members. As long as this
     * member leads, nothing is signed with them.
     */
    public CompletableFuture<Map<KeyId, List<String>>> keysOnlyOnOthers() {
        List<MemberFacts.Key> own = ownKeys.get();
        Answers answers = ask();
        return answers.first(_ -> false)
                .thenApply(_ -> member.ledger().keys().stream()
                        .filter(enrolled -> !enrolled.sealed())
                        .map(KeyState::key)
                        .filter(key -> !own.contains(MemberFacts.Key.of(key, true)))
                        .filter(key -> !answers.signingWith(key).isEmpty())
                        .collect(Collectors.toMap(Function.identity(), answers::signingWith)));
    }

    /** Notes that a handover to this member has failed. */
    public void didNotTakeOver(MemberId successor) {
        long term = member.leadership().term();
        synchronized (failed) {
            if (term != failedTerm) {
                failed.clear();
                failedTerm = term;
            }
            failed.remove(successor);
            failed.add(successor);
        }
    }

    /** Empty unless there is a choice, so that no attempt waits for a member that is down. */
    private List<MemberId> failedInThisTerm() {
        long term = member.leadership().term();
        synchronized (failed) {
            return term == failedTerm && answering.size() > 1 ? List.copyOf(failed) : List.of();
        }
    }

    private long ownCount() {
        return MemberFacts.Key.countUsable(member.ledger(), ownKeys.get());
    }

    private long count(MemberFacts facts) {
        return MemberFacts.Key.countUsable(member.ledger(), facts.keys());
    }

    /**
     * Whether this member could lead and signs with at least as many keys as this one; false if it does not answer.
     *
     * @param leastWarmth how long it must have run
     */
    public CompletableFuture<Boolean> canLead(MemberId one, Duration leastWarmth) {
        return PeerCalls.askFacts(member, one, ANSWER)
                .thenApply(facts -> !one.isWitness()
                        && fits(ownCount()).test(facts)
                        && warmth(facts).compareTo(leastWarmth) >= 0)
                .exceptionally(_ -> false);
    }

    /** On the leader: whether this voter has nearly everything that is committed. */
    public boolean isUpToDate(MemberId one) {
        GroupStatus status = member.status();
        return status.members().stream()
                .filter(other -> other.id().equals(one) && other.role() != RaftRole.LISTENER)
                .anyMatch(other -> other.matchIndex()
                        .filter(match -> status.commitIndex() - match <= MOST_BEHIND)
                        .isPresent());
    }

    private Predicate<MemberFacts> fits(long keys) {
        return isUpToDateWith(keys).and(facts -> !facts.keptFromLeading() && !facts.isFull());
    }

    private Predicate<MemberFacts> isUpToDateWith(long keys) {
        LedgerState ledger = member.ledger();
        long enough = member.status().appliedIndex() - MOST_UNAPPLIED;
        return facts -> (facts.place() == null || facts.place().appliedIndex() >= enough)
                && MemberFacts.Key.countUsable(ledger, facts.keys()) >= keys;
    }

    private Answers ask() {
        Map<MemberId, CompletableFuture<MemberFacts>> asked = new TreeMap<>(Comparator.comparing(MemberId::toString));
        member.status().members().stream()
                .filter(one -> one.role() != RaftRole.LISTENER)
                .map(GroupStatus.Member::id)
                .filter(id -> !id.equals(member.self()) && !id.isWitness())
                .forEach(id -> asked.put(id, PeerCalls.askFacts(member, id, ANSWER)));
        asked.forEach((id, answer) -> answer.whenComplete((_, failure) -> {
            if (failure == null) {
                answering.add(id);
            } else {
                answering.remove(id);
            }
        }));
        return new Answers(asked, failedInThisTerm());
    }

    /** What the other voters answer; those that time out or answer nonsense are left out. */
    private record Answers(Map<MemberId, CompletableFuture<MemberFacts>> asked, List<MemberId> failed) {
        /** The first member whose answer fits; empty if none did once all have answered or timed out. */
        CompletableFuture<Optional<MemberId>> first(Predicate<MemberFacts> fits) {
            CompletableFuture<Optional<MemberId>> found = new CompletableFuture<>();
            CompletableFuture<?>[] compared = asked.entrySet().stream()
                    .map(one -> one.getValue().thenAccept(facts -> {
                        if (fits.test(facts) && !failed.contains(one.getKey())) {
                            found.complete(Optional.of(one.getKey()));
                        }
                    }))
                    .toArray(CompletableFuture<?>[]::new);
            CompletableFuture.allOf(compared).whenComplete((_, _) -> {
                Map<MemberId, MemberFacts> answered = all();
                found.complete(failed.stream()
                        .filter(id -> answered.containsKey(id) && fits.test(answered.get(id)))
                        .findFirst());
            });
            return found;
        }

        /** Among the answers so far that fit. Members that have failed to take over still come last. */
        Optional<MemberId> warmest(Predicate<MemberFacts> fits) {
            Map<MemberId, MemberFacts> answered = all();
            return answered.keySet().stream()
                    .filter(id -> fits.test(answered.get(id)))
                    .min(Comparator.<MemberId>comparingInt(failed::indexOf)
                            .thenComparing(id -> warmth(answered.get(id)), Comparator.reverseOrder()));
        }

        /** The answers so far. */
        Map<MemberId, MemberFacts> all() {
            Map<MemberId, MemberFacts> all = new TreeMap<>(Comparator.comparing(MemberId::toString));
            asked.forEach((id, answer) -> {
                if (answer.isDone() && !answer.isCompletedExceptionally()) {
                    all.put(id, answer.join());
                }
            });
            return all;
        }

        List<String> signingWith(KeyId key) {
            return all().entrySet().stream()
                    .filter(one -> one.getValue().keys().contains(MemberFacts.Key.of(key, true)))
                    .map(one -> one.getKey().name())
                    .toList();
        }
    }
}
