package io.raftkms.signer.daemon.status;

import io.raftkms.consensus.GroupStatus;
import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.ratis.CallFailure;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.ChainSelection;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.calls.Nothing;
import io.raftkms.signer.admin.report.Arrival;
import io.raftkms.signer.admin.report.ClusterHealth;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.DefinedChain;
import io.raftkms.signer.admin.report.ExpiredCertificates;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.MembersReport;
import io.raftkms.signer.admin.report.NotReady;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.admin.report.UnusedKey;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.signing.peer.PeerCall;
import io.raftkms.signer.signing.peer.UnreadableException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** Builds reports from what this member knows and what the others answer. */
public final class ClusterView {
    /** A member that takes longer to answer is reported as unreachable. */
    public static final Duration PEER_ANSWER = Duration.ofSeconds(1);
    /** The readiness is checked more often than this, so that answers of the others are at hand. */
    private static final Duration LONGEST_KNOWN = Duration.ofSeconds(10);

    private static final Duration FROZEN = Duration.ofSeconds(3);

    private final ClusterMember member;
    private final String clusterId;
    private final Supplier<MemberFacts> ownFacts;
    private final Duration leaderless;
    private final MemberReadiness readiness;
    private final ResolvedFailures ended;
    private final ReachWatch reach;
    private final Optional<MemberSettings.Member> joiner;
    private final List<MemberSettings.Member> configured;
    private final Set<MemberId> heard = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean asking = new AtomicBoolean();
    private volatile PeerFacts known = new PeerFacts(Map.of(), 0);

    /** What the other members answered last; empty for those that did not answer. */
    private record PeerFacts(Map<MemberId, Optional<MemberFacts>> facts, long atNanos) {}

    /**
     * @param configuredKeys keys in this member's configuration; a reload changes them
     * @param othersHaveMoreKeys whether another live member can sign with more of the enrolled keys
     * @param leaderless once no leader was heard for this long, the cluster counts as leaderless
     * @param joiner this member, if it was created to join a running cluster
     * @param configured the members in raftkms.toml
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
            List<MemberSettings.Member> configured,
            Function<KeyId, Advice> enrolling,
            ReachWatch reach) {
        this.reach = reach;
        this.joiner = joiner;
        this.configured = configured;
        this.member = member;
        this.clusterId = clusterId;
        this.ownFacts = ownFacts;
        this.leaderless = leaderless;
        this.readiness = new MemberReadiness(member, configuredKeys, othersHaveMoreKeys, joiner, enrolling);
        this.ended = new ResolvedFailures(member, System::nanoTime);
    }

    /** What this member says about itself, also to the other members. */
    public MemberFacts facts() {
        MemberFacts own = ownFacts.get();
        return own.with(
                links -> ended.withoutResolved(links, member.ledger()),
                leader().map(MemberId::name).orElse(""),
                joiner.flatMap(
                        self -> Arrival.of(self, configured, member.group().members(), heard)),
                reach.facts(
                        member.leadership().role() != RaftRole.STARTING,
                        member.group().members().stream()
                                .filter(other ->
                                        !other.id().equals(member.self()) && !member.canCallOverRaft(other.id()))
                                .toList()));
    }

    /** Notes a sign of life from a member, which this member may be unable to call. */
    public void calledBy(MemberId caller) {
        reach.heard(caller);
    }

    /** As {@link #facts()}, without the chains that the caller does not need. */
    public MemberFacts facts(ChainSelection selection) {
        return MembersReport.select(facts(), selection, member.ledger());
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
    public void requireLeader() {
        Leadership now = member.leadership();
        if (now.role() == RaftRole.LEADER && now.ready()) {
            return;
        }
        MemberId leader = leader().orElseThrow(() -> new CommandException(
                MessageCode.NO_LEADER, notReady().map(Problem::cause).orElse("no leader")));
        if (leader.equals(member.self())) {
            throw new CommandException(MessageCode.NO_LEADER, "this member is the leader but is not ready yet");
        }
        throw new CommandException(MessageCode.NOT_THE_LEADER, leader.name());
    }

    /** Finds members that could lead in place of this one. */
    public Successors successors() {
        return new Successors(member, () -> ownFacts.get().keys());
    }

    /** Whether another member reports that it can sign with at least as many of the enrolled keys as this one. */
    public boolean hasAsManyKeys(MemberFacts other) {
        LedgerState ledger = member.ledger();
        return MemberFacts.Key.countUsable(ledger, other.keys())
                >= MemberFacts.Key.countUsable(ledger, ownFacts.get().keys());
    }

    /** Asks every other member; completes shortly after {@link #PEER_ANSWER} at the latest. */
    public CompletableFuture<ClusterReport> report() {
        long beganNanos = System.nanoTime();
        // If this process was frozen meanwhile, the answers are old, and the time limits have expired for no fault of
        // the others.
        return askedReport()
                .thenCompose(report -> System.nanoTime() - beganNanos > FROZEN.toNanos()
                        ? CompletableFuture.supplyAsync(this::askedReport).thenCompose(again -> again)
                        : CompletableFuture.completedFuture(report));
    }

    private CompletableFuture<ClusterReport> askedReport() {
        GroupStatus group = member.status();
        return askAndRemember(group, this::facts).thenApply(facts -> assemble(group, facts));
    }

    /**
     * A report for decisions about shares: every member first asks the others what they hold. Takes at most twice as long
     * as {@link #report}.
     *
     * @param survey this member's own survey, which has just begun
     */
    public CompletableFuture<ClusterReport> surveyedReport(CompletableFuture<?> survey) {
        GroupStatus group = member.status();
        return askAll(
                        group,
                        () -> factsAfter(survey),
                        PeerCalls.SURVEYED_FACTS,
                        Nothing.NOTHING,
                        PEER_ANSWER.multipliedBy(2))
                .thenApply(facts -> assemble(group, facts));
    }

    /** This member's facts once its survey of shares has ended. A silent member delays them by {@link #PEER_ANSWER}. */
    public CompletableFuture<MemberFacts> factsAfter(CompletableFuture<?> survey) {
        return CompletableFuture.allOf(survey)
                .completeOnTimeout(null, PEER_ANSWER.toNanos(), TimeUnit.NANOSECONDS)
                .thenApplyAsync(_ -> facts());
    }

    private CompletableFuture<Map<MemberId, Optional<MemberFacts>>> askAndRemember(
            GroupStatus group, Supplier<MemberFacts> own) {
        return askAll(
                        group,
                        () -> CompletableFuture.completedFuture(own.get()),
                        PeerCalls.FACTS,
                        Nothing.NOTHING,
                        PEER_ANSWER)
                .thenApply(facts -> {
                    known = new PeerFacts(facts, System.nanoTime());
                    facts.forEach((id, said) -> said.ifPresent(_ -> heard.add(id)));
                    reach.observe(symptoms(group, facts));
                    return facts;
                });
    }

    /** A silence during a drill needs no diagnosis. */
    private Map<MemberSettings.Member, ReachWatch.Symptom> symptoms(
            GroupStatus group, Map<MemberId, Optional<MemberFacts>> facts) {
        List<String> drilled = facts.values().stream()
                .flatMap(said -> said.map(MemberFacts::drill).stream())
                .flatMap(drill -> drill.members().stream())
                .toList();
        Map<MemberSettings.Member, ReachWatch.Symptom> symptoms = new HashMap<>();
        for (MemberSettings.Member other : member.group().members()) {
            MemberId id = other.id();
            if (facts.containsKey(id)
                    && !id.equals(member.self())
                    && !drilled.contains(id.name())
                    && !drilled.contains(member.self().name())) {
                symptoms.put(
                        other,
                        facts.get(id).map(said -> symptom(group, id, said)).orElse(ReachWatch.Symptom.NO_ANSWER));
            }
        }
        return symptoms;
    }

    private ReachWatch.Symptom symptom(GroupStatus group, MemberId other, MemberFacts said) {
        if (said.reach() != null && said.reach().raftOpenMs() == null) {
            return ReachWatch.Symptom.RAFT_CLOSED;
        }
        if (lacksRaft(group, other, said)) {
            return ReachWatch.Symptom.NO_RAFT;
        }
        return member.canCallOverRaft(other) ? ReachWatch.Symptom.NONE : ReachWatch.Symptom.NO_RAFT_CALL;
    }

    private boolean lacksRaft(GroupStatus group, MemberId other, MemberFacts said) {
        return leader().isEmpty()
                || "".equals(said.follows())
                || group.members().stream()
                        .filter(one -> one.id().equals(other))
                        .flatMap(one -> one.lastHeard().stream())
                        .anyMatch(silence -> silence.compareTo(leaderless) > 0);
    }

    /** Asks every other member about some chains; completes as {@link #report} does. */
    public CompletableFuture<MembersReport> members(ChainSelection selection) {
        GroupStatus group = member.status();
        return askAll(
                        group,
                        () -> CompletableFuture.completedFuture(facts(selection)),
                        PeerCalls.SELECTED_FACTS,
                        selection,
                        PEER_ANSWER)
                .thenApply(facts -> {
                    Optional<MemberId> leader = leader();
                    return new MembersReport(
                            member.self().name(),
                            leader.map(MemberId::name).orElse(null),
                            memberReports(group, leader, facts));
                });
    }

    /** A report at once, with what the other members said a moment ago; asks them again for the next time. */
    public ClusterReport recent() {
        PeerFacts last = known;
        boolean recent = System.nanoTime() - last.atNanos() < LONGEST_KNOWN.toNanos();
        Map<MemberId, Optional<MemberFacts>> facts = new HashMap<>(recent ? last.facts() : Map.of());
        MemberFacts own = facts();
        facts.put(member.self(), Optional.of(own));
        GroupStatus group = member.status();
        askAgain(group, own);
        return assemble(group, facts);
    }

    /** Why a vote on one of the chains would not be signed now, by the {@link #recent} report; else empty. */
    public Optional<Problem> notReady() {
        ClusterReport report = recent();
        return report.ready() ? Optional.empty() : Optional.of(ProblemKind.UNKNOWN.seen(report.cause(), report.next()));
    }

    private void askAgain(GroupStatus group, MemberFacts own) {
        if (asking.compareAndSet(false, true)) {
            CompletableFuture<?> unused = askAndRemember(group, () -> own).whenComplete((_, _) -> asking.set(false));
        }
    }

    /** The others are asked first, so that they work while this member gathers its own facts. */
    private <Q> CompletableFuture<Map<MemberId, Optional<MemberFacts>>> askAll(
            GroupStatus group,
            Supplier<CompletableFuture<MemberFacts>> own,
            PeerCall<Q, MemberFacts> call,
            Q request,
            Duration limit) {
        Map<MemberId, CompletableFuture<Optional<MemberFacts>>> answers = new HashMap<>();
        for (GroupStatus.Member one : group.members()) {
            if (!one.id().equals(member.self())) {
                answers.put(one.id(), call.ask(member, one.id(), request, limit).handle((said, failure) -> {
                    if (failure == null) {
                        reach.heard(one.id());
                        reach.reported(
                                one.id(),
                                Optional.ofNullable(said).map(MemberFacts::disk).map(MemberFacts.Disk::warning));
                    } else {
                        reach.callFailed(one.id(), whyFailed(failure));
                    }
                    return Optional.ofNullable(said);
                }));
            }
        }
        answers.put(member.self(), own.get().thenApply(Optional::of));
        return CompletableFuture.allOf(answers.values().toArray(new CompletableFuture<?>[0]))
                .thenApply(_ -> {
                    Map<MemberId, Optional<MemberFacts>> facts = new HashMap<>();
                    answers.forEach((id, answer) -> facts.put(id, answer.join()));
                    return facts;
                });
    }

    private static String whyFailed(Throwable failure) {
        return failure.getCause() instanceof UnreadableException refused
                ? refused.getMessage()
                : CallFailure.of(failure);
    }

    /** @param facts of the members that answered; a member that is missing here was not asked */
    private ClusterReport assemble(GroupStatus group, Map<MemberId, Optional<MemberFacts>> facts) {
        // Read once: a member that becomes leader meanwhile would be shown as ready because it was a follower before.
        Leadership now = member.leadership();
        Optional<MemberId> leader = leader(now);
        List<ClusterReport.Member> members = memberReports(group, leader, facts);
        MemberFacts own = facts.getOrDefault(member.self(), Optional.empty()).orElseGet(this::facts);
        MemberReadiness.Faults faults = readiness.find(now, leader, own, members, facts.size() > 1);
        ClusterReport report = new ClusterReport(
                true,
                null,
                null,
                clusterId,
                member.self().name(),
                leader.map(MemberId::name).orElse(null),
                group.leadership().term(),
                group.commitIndex(),
                group.appliedIndex(),
                members,
                DefinedChain.withoutFormer(
                        LedgerReport.keys(member.ledger()), own.chains().defined()),
                UnusedKey.find(member.ledger(), members),
                ClusterHealth.of(faults.health()
                        .or(() -> Optional.ofNullable(own.timeMs())
                                .flatMap(time -> ExpiredCertificates.among(members, Instant.ofEpochMilli(time))))
                        .map(why -> why.on(own.configuration()))),
                null);
        boolean listens = member.group().listeners().contains(member.self());
        // Votes that are refused or lost now would be so again.
        return faults.vote()
                .apply(report)
                .map(why -> why.on(own.configuration()))
                .or(() -> listens ? Optional.empty() : report.assessment().lostVotes())
                .map(report::notReadyFor)
                .orElse(report);
    }

    private List<ClusterReport.Member> memberReports(
            GroupStatus group, Optional<MemberId> leader, Map<MemberId, Optional<MemberFacts>> facts) {
        return group.members().stream()
                .map(one -> memberReport(group, one, leader, facts.getOrDefault(one.id(), Optional.empty())))
                .toList();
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
                facts.orElse(null),
                one.role() == RaftRole.LISTENER);
    }

    private String roleOf(GroupStatus.Member one) {
        RaftRole own = member.leadership().role();
        RaftRole role = one.id().equals(member.self()) ? own : one.role();
        return role.name().toLowerCase(java.util.Locale.ROOT);
    }
}
