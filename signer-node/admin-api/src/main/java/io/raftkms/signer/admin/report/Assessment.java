package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.JailDistance;
import io.raftkms.signer.admin.api.KeyReport;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The one judgment of a {@link ClusterReport}: keys by members, the tolerance, the chains, and one list of problems. The
 * status, {@code top}, the web UI, {@code doctor}, the health routes and the metrics select from it.
 *
 * <p>It is immutable, and a pure function of the report. Each part is computed at its first use, so that a probe for one
 * chain does not pay for the problems of all chains.
 */
@NullMarked
public final class Assessment {
    /** Chains that lose votes, and then those at risk, are ordered by their time to jail. Without one, getting no vote at all comes before late votes. */
    static final Comparator<ChainStatus> MOST_URGENT = Comparator.comparing((ChainStatus chain) -> !chain.losesVotes())
            .thenComparingLong(Assessment::millisToJail)
            .thenComparing(chain -> chain.losesVotes() && chain.missesBlocks());

    private final ClusterReport report;
    private final KeyTable keys;
    private final Connections connections;
    private final List<RelayReport> relays;
    private final Map<String, ChainJudge> judges = new TreeMap<>();
    private final Once<Tolerance> tolerance = new Once<>();
    private final Once<List<ChainStatus>> chains = new Once<>();
    private final Once<Problems> problems = new Once<>();

    Assessment(ClusterReport report) {
        this.report = report;
        this.keys = new KeyTable(MembersReport.of(report));
        this.connections = new Connections(report.self(), report.members());
        this.relays = RelayReport.newest(report.members());
        ChainEvidence.all(report, keys).forEach(chain -> judges.put(chain.id(), new ChainJudge(report, chain)));
    }

    private static long millisToJail(ChainStatus chain) {
        return Optional.ofNullable(chain.slashing())
                .filter(_ -> chain.losesVotes() || chain.atRisk())
                .map(JailDistance::jailInMs)
                .orElse(Long.MAX_VALUE);
    }

    public KeyTable keys() {
        return keys;
    }

    public Connections connections() {
        return connections;
    }

    List<RelayReport> relays() {
        return relays;
    }

    public Tolerance tolerance() {
        return tolerance.get(() -> new Tolerance(report, keys, connections));
    }

    /** Ordered by the chain's id. */
    Collection<ChainJudge> judges() {
        return judges.values();
    }

    Optional<ChainJudge> judge(String chainId) {
        return Optional.ofNullable(judges.get(chainId));
    }

    List<ChainEvidence> evidence() {
        return judges().stream().map(ChainJudge::evidence).toList();
    }

    /** Those that need an operator come first. A mistyped chain id is a warning, and has no line. */
    List<ChainStatus> chains() {
        return chains.get(() -> judges().stream()
                .filter(judge -> !isMistyped(judge.evidence()))
                .map(ChainJudge::status)
                .sorted(MOST_URGENT.thenComparing(chain -> !chain.atRisk()).thenComparing(ChainStatus::chainState))
                .toList());
    }

    /** The chains that should sign. */
    public List<ChainStatus> expected() {
        return chains().stream().filter(chain -> chain.chainState().expected()).toList();
    }

    /** The chains of the released field {@code verdict}, ordered by id. Unlike {@link #expected}, it counts a sealed key in a file. */
    List<ChainStatus> due() {
        return judges().stream()
                .filter(judge -> isDue(judge.evidence()) || new Inheritance(report, judge.evidence()).isAwaited())
                .map(ChainJudge::status)
                .toList();
    }

    /**
     * Nobody waits for a chain that is prepared, or that no member has any more. A chain without an enrolled key is mistyped, or not set up
     * yet, if only a minority has it, or if no node asks for it while its key signs on another chain.
     */
    private boolean isDue(ChainEvidence chain) {
        if (chain.isDefined()) {
            return !chain.isRemoved()
                    && (!chain.unsealed().isEmpty() || new Inheritance(report, chain).awaitsRecovery());
        }
        if (chain.keys().stream().anyMatch(chain::isHeld)) {
            return true;
        }
        if (!chain.unsealed().isEmpty()
                && report.unusedKeys().stream().noneMatch(key -> key.chainId().equals(chain.id()))) {
            return true;
        }
        boolean signsElsewhere = evidence().stream()
                .filter(ChainEvidence::signs)
                .flatMap(other -> other.keys().stream())
                .anyMatch(chain::isHeld);

        long able = report.answering().stream()
                .filter(member -> !member.facts().keys().isEmpty())
                .count();
        return 2L * chain.holders().size() > able && (!signsElsewhere || chain.nodeAsks());
    }

    /** The height at which a chain seems to wait for a vote that was refused; empty if nothing shows that. */
    public OptionalLong waitsAt(String chainId) {
        return judge(chainId)
                .map(judge -> new RequestTroubles(report, judge.evidence()).waitsAt())
                .orElse(OptionalLong.empty());
    }

    /** How many nodes of a chain are down, behind or voting badly while another one signs. */
    public int unfitStandbys(String chainId) {
        return judge(chainId)
                .map(judge -> judge.unfitStandbys().size() + judge.yieldingNodes())
                .orElse(0);
    }

    /** Whether the leader cannot read a chain, or only from the node that stands in for its RPC addresses. */
    public boolean rpcFails(String chainId) {
        return judge(chainId).filter(ChainJudge::rpcFails).isPresent();
    }

    /** The chains of which the present leader has read enough commits to notice scattered misses, and still reads them. */
    public Set<String> withJudgedBlocks() {
        return evidence().stream()
                .filter(chain -> chain.observedKeys().stream().anyMatch(MissTroubles::hasTellingBlocks))
                .map(ChainEvidence::id)
                .collect(Collectors.toSet());
    }

    private Problems listed() {
        return problems.get(() -> new Problems(report, chains()));
    }

    /** Everything that is wrong, the worst first, without the consequences of other problems. */
    public List<ProblemReport> problems() {
        return listed().all();
    }

    Stream<Problem> warnings() {
        return listed().entries().filter(Problems.Entry::warning).map(Problems.Entry::problem);
    }

    /** What the members have found in the commits, each line with its severity, without the consequences of other problems. */
    public List<String> commitLines() {
        return report.answering().stream().flatMap(listed()::commitLines).toList();
    }

    /** Whether the verdict would be {@code OK}, except that the members are still testing a connection. */
    public boolean awaitsFirstProbes() {
        return connections
                .unproven()
                .map(why -> ProblemReport.of(report.complete(why)))
                .filter(problems()::contains)
                .isPresent();
    }

    KeyGaps keyGaps() {
        List<String> lacking = warnings()
                .filter(warning -> warning.code() == ProblemKind.MEMBER_LACKS_KEY)
                .flatMap(warning -> Stream.ofNullable(warning.subject().member()))
                .toList();
        List<String> names = report.answering().stream()
                .map(ClusterReport.Member::name)
                .sorted()
                .toList();
        return new KeyGaps(
                names.stream().filter(lacking::contains).toList(),
                names.stream().filter(name -> !mistypedOn(name).isEmpty()).toList(),
                keys.shares().stream().anyMatch(key -> tolerance().mayFail(key) < 0));
    }

    List<String> mistypedOn(String member) {
        return evidence().stream()
                .filter(chain -> isMistyped(chain) && chain.holders().contains(member))
                .map(ChainEvidence::id)
                .toList();
    }

    /** Nothing is enrolled under a mistyped id, and each of its holders lacks the same key on a chain that uses the key. */
    private boolean isMistyped(ChainEvidence chain) {
        return !chain.isDefined()
                && chain.keys().isEmpty()
                && !chain.held().isEmpty()
                && chain.held().stream()
                        .allMatch(row -> row.holders().stream().allMatch(name -> lacks(name, row.publicKey())));
    }

    private boolean lacks(String member, String publicKey) {
        return report.keys().stream()
                .filter(key -> key.publicKey().equals(publicKey) && !key.sealed())
                .map(key -> keys.row(key.chainId(), publicKey).holders())
                .anyMatch(holders -> !holders.isEmpty() && !holders.contains(member));
    }

    /** The first line of the status: empty for READY, if the cluster is healthy, and any chain can sign or none is expected to. */
    public Optional<Problem> unready() {

        boolean idle = report.hasDefinedChains()
                && chains().stream()
                        .allMatch(chain -> chain.chainState() == ChainState.PREPARED
                                || chain.chainState() == ChainState.MOVED_OUT);
        return report.health().healthy() && (idle || chains().stream().anyMatch(this::isReady))
                ? Optional.empty()
                : Optional.of(ChainSummary.ofNone(report));
    }

    private boolean isReady(ChainStatus chain) {
        return chain.canSign() && chain.chainState() != ChainState.NETWORK_MISMATCH;
    }

    /**
     * Why a key would not sign a vote now, whether or not a node is connected. The problem's code is a {@link ChainState}.
     *
     * @param signer the member on which the key must work, usually the leader; empty to judge by the ledger alone
     * @param enrolling the command that enrols a key
     */
    public Optional<Problem> ofKey(
            KeyId key, Optional<ClusterReport.Member> signer, Function<KeyId, Advice> enrolling) {
        ChainJudge judge = judges.get(key.chainId());
        Optional<KeyReport> enrolled = enrolled(key);
        if (judge == null || enrolled.isEmpty()) {
            return Optional.of(report.complete(NotReady.notEnrolled(key.chainId(), enrolling.apply(key))));
        }
        return judge.keys().ofKey(enrolled.get(), signer).map(trouble -> report.complete(trouble.why()));
    }

    /** The ledger's entry for a key; empty if the key is not enrolled. */
    public Optional<KeyReport> enrolled(KeyId key) {
        String publicKey = key.publicKey().hex();
        return judge(key.chainId()).stream()
                .flatMap(chain -> chain.evidence().keys().stream())
                .filter(one -> one.publicKey().equals(publicKey))
                .findFirst();
    }

    /** Why votes are lost although the cluster is ready for them; empty if none are, or none were asked for. */
    public Optional<Problem> lostVotes() {
        return judges().stream()
                .flatMap(judge -> judge.lostVotes().filter(_ -> isDue(judge.evidence())))
                .findFirst()
                .map(report::complete);
    }

    /** An unfinished recovery is no part of {@link ClusterHealth}, because scripts wait for that before they finish it. */
    public Optional<String> unhealthy() {
        return report.health()
                .fault()
                .map(Problem::cause)
                .or(() -> Optional.of(unfinishedRecoveries())
                        .filter(ids -> !ids.isEmpty())
                        .map(ids -> "the recovery is unfinished for " + String.join(", ", ids)));
    }

    /** The chains of a lost cluster that have not returned, and are neither paused on purpose, sealed nor removed. */
    List<String> unfinishedRecoveries() {
        return evidence().stream()
                .filter(chain -> new Inheritance(report, chain).isRecoveryUnfinished())
                .map(ChainEvidence::id)
                .toList();
    }
}
