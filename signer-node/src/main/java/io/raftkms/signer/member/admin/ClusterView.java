package io.raftkms.signer.member.admin;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.GroupStatus;
import io.raftkms.consensus.GroupStatus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.signer.common.message.CommandException;
import io.raftkms.signer.common.message.CommandException.Failure;
import io.raftkms.signer.common.message.MessageCode;
import io.raftkms.signer.common.origin.FirstMarks;
import io.raftkms.signer.member.admin.AdminApi.AdminJson;
import io.raftkms.signer.member.admin.AdminApi.LedgerReport;
import io.raftkms.signer.member.admin.ClusterReport.MemberFacts;
import io.raftkms.signer.member.admin.ClusterReport.UnusedKey;
import io.raftkms.signer.member.admin.NotReady.LackingKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Builds reports from what this member knows and what the others answer. */
public final class ClusterView {
    /** A member that takes longer to answer is reported as unreachable. */
    static final Duration PEER_ANSWER = Duration.ofSeconds(1);
    /** The readiness is checked more often than this, so that answers of the others are at hand. */
    private static final Duration LONGEST_KNOWN = Duration.ofSeconds(10);

    private final ClusterMember member;
    private final String clusterId;
    private final Supplier<MemberFacts> ownFacts;
    private final Supplier<List<KeyId>> configuredKeys;
    private final BooleanSupplier othersHaveMoreKeys;
    private final Duration leaderless;
    private final Optional<MemberSettings.Member> joiner;
    private final Function<KeyId, String> enrolling;
    private final ResolvedFailures ended;
    private final AtomicBoolean asking = new AtomicBoolean();
    private volatile PeerFacts known = new PeerFacts(Map.of(), 0);

    /** What the other members answered last; empty for those that did not answer. */
    private record PeerFacts(Map<MemberId, Optional<MemberFacts>> facts, long atNanos) {}

    /** Creates the view of a member that belongs to the cluster from the beginning. */
    public ClusterView(
            ClusterMember member,
            String clusterId,
            Supplier<MemberFacts> ownFacts,
            Supplier<List<KeyId>> configuredKeys,
            BooleanSupplier othersHaveMoreKeys,
            Duration leaderless) {
        this(
                member,
                clusterId,
                ownFacts,
                configuredKeys,
                othersHaveMoreKeys,
                leaderless,
                Optional.empty(),
                FirstMarks.ANY::command);
    }

    /**
     * @param configuredKeys keys in this member's configuration; a reload changes them
     * @param othersHaveMoreKeys whether another live member can sign with more of the enrolled keys
     * @param leaderless once no leader was heard for this long, the cluster counts as leaderless
     * @param joiner this member, if it was created to join a running cluster
     * @param enrolling the command that enrols a key, which {@link NotReady} names
     */
    public ClusterView(
            ClusterMember member,
            String clusterId,
            Supplier<MemberFacts> ownFacts,
            Supplier<List<KeyId>> configuredKeys,
            BooleanSupplier othersHaveMoreKeys,
            Duration leaderless,
            Optional<MemberSettings.Member> joiner,
            Function<KeyId, String> enrolling) {
        this.member = member;
        this.clusterId = clusterId;
        this.ownFacts = ownFacts;
        this.configuredKeys = configuredKeys;
        this.othersHaveMoreKeys = othersHaveMoreKeys;
        this.leaderless = leaderless;
        this.joiner = joiner;
        this.enrolling = enrolling;
        this.ended = new ResolvedFailures(member, System::nanoTime);
    }

    /** This member's facts, encoded for the other members. */
    public byte[] factsForPeers() {
        return AdminJson.bytes(facts());
    }

    private MemberFacts facts() {
        MemberFacts own = ownFacts.get();
        return own.with(
                links -> ended.withoutResolved(links, member.ledger()),
                leader().map(MemberId::name).orElse(""));
    }

    public LedgerReport ledger() {
        return LedgerReport.of(member.self().name(), member.status().appliedIndex(), member.ledger());
    }

    /** The leader, if this member has heard from it within the leaderless limit. */
    public Optional<MemberId> leader() {
        return leader(member.leadership());
    }

    private Optional<MemberId> leader(Leadership now) {
        return member.sinceLeaderHeard().compareTo(leaderless) < 0 ? now.leader() : Optional.empty();
    }

    /** Fails with {@link CommandException} unless this member leads; the exception names the leader. */
    void requireLeader() {
        Leadership now = member.leadership();
        if (now.role() == Leadership.Role.LEADER && now.ready()) {
            return;
        }
        MemberId leader = leader().orElseThrow(() -> new CommandException(
                MessageCode.NO_LEADER, notReady().map(NotReady::cause).orElse("no leader")));
        if (leader.equals(member.self())) {
            throw new CommandException(MessageCode.NO_LEADER, "this member is the leader but is not ready yet");
        }
        throw new CommandException(MessageCode.NOT_THE_LEADER, leader.name());
    }

    /** Finds members that could lead in place of this one. */
    Successors successors() {
        return new Successors(member, () -> ownFacts.get().keys());
    }

    /** Whether another member reports that it can sign with at least as many of the enrolled keys as this one. */
    boolean hasAsManyKeys(MemberFacts other) {
        LedgerState ledger = member.ledger();
        return MemberFacts.Key.countUsable(ledger, other.keys())
                >= MemberFacts.Key.countUsable(ledger, ownFacts.get().keys());
    }

    /** Asks every other member; completes shortly after {@link #PEER_ANSWER} at the latest. */
    public CompletableFuture<ClusterReport> report() {
        GroupStatus group = member.status();
        TreeMap<MemberId, CompletableFuture<Optional<MemberFacts>>> answers =
                new TreeMap<>(java.util.Comparator.comparing(MemberId::toString));
        group.members().forEach(one -> answers.put(one.id(), factsOf(one.id())));
        return CompletableFuture.allOf(answers.values().toArray(new CompletableFuture<?>[0]))
                .thenApply(all -> {
                    Map<MemberId, Optional<MemberFacts>> facts = new TreeMap<>(answers.comparator());
                    answers.forEach((id, answer) -> facts.put(id, answer.join()));
                    known = new PeerFacts(facts, System.nanoTime());
                    // Read once: a member that becomes leader meanwhile would be shown as ready because it was a
                    // follower before.
                    Leadership now = member.leadership();
                    return assemble(group, now, facts, notReady(now, leader(now).flatMap(facts::get)));
                });
    }

    /**
     * Why a vote that arrived now would not be signed; empty if it would be signed. Answers at once, with what the other
     * members said a moment ago, and asks them again for the next time.
     */
    public Optional<NotReady> notReady() {
        Leadership now = member.leadership();
        PeerFacts last = known;
        boolean recent = System.nanoTime() - last.atNanos() < LONGEST_KNOWN.toNanos();
        Map<MemberId, Optional<MemberFacts>> facts = new HashMap<>(recent ? last.facts() : Map.of());
        facts.put(member.self(), Optional.of(facts()));
        askAgain();
        ClusterReport report = assemble(member.status(), now, facts, own(now));
        return report.ready() ? Optional.empty() : Optional.of(new NotReady(report.cause(), report.next()));
    }

    private void askAgain() {
        if (asking.compareAndSet(false, true)) {
            report().whenComplete((report, failure) -> asking.set(false));
        }
    }

    /** The cause that this member knows by itself. */
    private Optional<NotReady> own(Leadership now) {
        // Another member leads if it can sign with more keys. Otherwise the leader signs no better than this one.
        boolean likeLeader = now.role() == Leadership.Role.LEADER || !othersHaveMoreKeys.getAsBoolean();
        return notReady(now, likeLeader ? Optional.of(ownFacts.get()) : Optional.empty());
    }

    /** @param ofLeader what the leader says of itself, if this member knows it */
    private Optional<NotReady> notReady(Leadership now, Optional<MemberFacts> ofLeader) {
        MemberFacts.Drill drill = ownFacts.get().drill();
        if (drill != null && drill.members().contains(member.self().name())) {
            return Optional.of(NotReady.silent(drill));
        }
        Optional<String> waiting = member.waitingFor();
        if (waiting.isPresent()) {
            return waiting.map(NotReady::hello);
        }
        if (joiner.isPresent() && !isInLog()) {
            return joiner.map(NotReady::toBeAdded);
        }
        if (leader(now).filter(MemberId::isWitness).isPresent()) {
            return leader(now).map(NotReady::witnessLeads);
        }
        if (member.self().isWitness() || member.group().listeners().contains(member.self())) {
            return NotReady.ofListener(leader(now), member.status());
        }
        List<KeyId> configured = configuredKeys.get();
        // If no other member has the missing key either, this member leads and signs with the keys that it has.
        Optional<Failure> lacking = othersHaveMoreKeys.getAsBoolean()
                ? LackingKey.first(member.ledger(), configured)
                : LackingKey.firstReplaced(member.ledger(), configured);
        return NotReady.mistyped(member.ledger(), configured, enrolling)
                .or(() -> lacking.map(NotReady::lacking))
                .or(() -> NotReady.find(
                        leader(now), now, member.ledger(), configured, ofLeader, member.status(), enrolling));
    }

    /** Whether the log names this member. Before the first membership in the log, the configured one counts. */
    private boolean isInLog() {
        GroupConfiguration group = member.group();
        return group.index() >= 0 && group.ids().contains(member.self());
    }

    private CompletableFuture<Optional<MemberFacts>> factsOf(MemberId id) {
        if (id.equals(member.self())) {
            return CompletableFuture.completedFuture(Optional.of(facts()));
        }
        return MemberFacts.of(member, id, PEER_ANSWER)
                .thenApply(Optional::of)
                .exceptionally(unreachable -> Optional.empty());
    }

    /**
     * @param facts of the members that answered; a member that is missing here was not asked
     * @param own why this member is not ready, from its own knowledge
     */
    private ClusterReport assemble(
            GroupStatus group, Leadership now, Map<MemberId, Optional<MemberFacts>> facts, Optional<NotReady> own) {
        Optional<MemberId> leader = leader(now);
        List<ClusterReport.Member> members = group.members().stream()
                .map(one -> memberReport(group, one, leader, facts.getOrDefault(one.id(), Optional.empty())))
                .toList();
        ClusterReport report = report(group, leader, members, own.map(why -> knowing(why, facts)));
        boolean signs = own.isEmpty() && !member.group().listeners().contains(member.self());
        // Votes that are refused or lost now would be so again.
        Optional<NotReady> lost = signs ? SigningVerdict.lost(report) : Optional.empty();
        return lost.isPresent() ? report(group, leader, members, lost) : report;
    }

    private NotReady knowing(NotReady why, Map<MemberId, Optional<MemberFacts>> facts) {
        Optional<String> leads = facts.entrySet().stream()
                .filter(one -> !one.getKey().equals(member.self()))
                .filter(one -> one.getValue()
                        .filter(said -> said.leads(one.getKey().name()))
                        .isPresent())
                .map(one -> one.getKey().name())
                .findFirst();
        boolean asked = facts.size() > 1;
        List<String> silent = facts.entrySet().stream()
                .filter(one -> one.getValue().isEmpty())
                .map(one -> one.getKey().name())
                .sorted()
                .toList();
        return asked ? why.knowing(leads, silent) : why;
    }

    private ClusterReport report(
            GroupStatus group, Optional<MemberId> leader, List<ClusterReport.Member> members, Optional<NotReady> why) {
        return new ClusterReport(
                why.isEmpty(),
                why.map(NotReady::cause).orElse(null),
                why.map(NotReady::next).orElse(null),
                clusterId,
                member.self().name(),
                leader.map(MemberId::name).orElse(null),
                group.leadership().term(),
                group.commitIndex(),
                group.appliedIndex(),
                members,
                LedgerReport.keys(member.ledger()),
                UnusedKey.find(member.ledger(), members));
    }

    private ClusterReport.Member memberReport(
            GroupStatus group, GroupStatus.Member one, Optional<MemberId> leader, Optional<MemberFacts> facts) {
        // A member that hears no leader shows which one the others follow.
        boolean leads = leader.map(one.id()::equals)
                .orElseGet(() -> !one.id().equals(member.self())
                        && facts.filter(said -> said.leads(one.id().name())).isPresent());
        String role = facts.isEmpty() ? "unknown" : leads ? "leader" : roleOf(one);
        return new ClusterReport.Member(
                one.id().name(),
                one.id().nonce(),
                one.address(),
                role,
                facts.isPresent(),
                one.lastHeard().map(Duration::toMillis).orElse(null),
                one.matchIndex()
                        .map(match -> Math.max(0, group.commitIndex() - match))
                        .orElse(null),
                facts.orElse(null));
    }

    private String roleOf(GroupStatus.Member one) {
        Leadership.Role own = member.leadership().role();
        Leadership.Role role = one.id().equals(member.self()) ? own : one.role();
        return role.name().toLowerCase(java.util.Locale.ROOT);
    }

    /**
     * Leaves out of a member's links what can no longer be wrong: refusals from before an operator enrolled, raised or
     * resumed the key, and requests that got no answer before the present leader began. The node may ask again only after
     * minutes, and until then a status would name a cause that has ended.
     */
    static final class ResolvedFailures {
        /** What an operator can change about the keys of a chain, and since when it is so. */
        private record KeyConditions(List<Object> of, long sinceNanos) {}

        private final LongSupplier nanoTime;
        private final long start;
        private final Map<String, KeyConditions> terms = new ConcurrentHashMap<>();
        private volatile Optional<Leadership> led = Optional.empty();
        private volatile long ledSinceNanos;

        /** @param nanoTime a monotonic clock */
        ResolvedFailures(ClusterMember member, LongSupplier nanoTime) {
            this.nanoTime = nanoTime;
            this.start = nanoTime.getAsLong();
            this.ledSinceNanos = start;
            member.onLeadership(this::changed);
            changed(member.leadership());
        }

        private synchronized void changed(Leadership now) {
            boolean same = led.isPresent()
                    && led.get().leader().equals(now.leader())
                    && led.get().term() == now.term();
            if (now.leader().isPresent() && !same) {
                led = Optional.of(now);
                ledSinceNanos = nanoTime.getAsLong();
            }
        }

        /** The same links; must be called every few seconds, so that a change in the ledger is noticed in time. */
        List<MemberFacts.Link> withoutResolved(List<MemberFacts.Link> links, LedgerState ledger) {
            long now = nanoTime.getAsLong();
            return links.stream()
                    .map(link -> hasEnded(link, ledger, now) ? link.withoutFailures() : link)
                    .toList();
        }

        private boolean hasEnded(MemberFacts.Link link, LedgerState ledger, long now) {
            long since = termsSince(link.chainId(), ledger, now);
            if (link.answers() == null || link.answers().failedMs() == null) {
                return false;
            }
            long begun = link.answers().refused() ? since : ledSinceNanos;
            return begun != start && link.answers().failedMs() >= TimeUnit.NANOSECONDS.toMillis(now - begun);
        }

        private long termsSince(String chain, LedgerState ledger, long now) {
            List<Object> present = ledger.keys().stream()
                    .filter(key -> key.key().chainId().equals(chain))
                    .map(ResolvedFailures::terms)
                    .toList();
            return terms.merge(
                            chain,
                            new KeyConditions(present, start),
                            (before, first) -> before.of().equals(present) ? before : new KeyConditions(present, now))
                    .sinceNanos();
        }

        /** Everything but what a signature changes. A mark without a reservation was set by an operator. */
        private static Object terms(KeyState key) {
            boolean signed = key.recent().at(key.mark()).isPresent();
            return List.of(
                    key.key(),
                    key.enrolment(),
                    key.seal(),
                    key.pause(),
                    key.lowering(),
                    signed ? "" : key.mark(),
                    key.doubt().isPresent());
        }
    }
}
