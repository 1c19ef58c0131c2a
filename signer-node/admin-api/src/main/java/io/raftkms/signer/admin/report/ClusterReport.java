package io.raftkms.signer.admin.report;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.RemedyReport;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Everything that a member knows about the cluster. {@code cluster status} shows all of it, and {@code status} its {@link
 * Overview}.
 *
 * @param ready whether a vote that arrived now would be signed, on every chain of the member that was asked
 * @param cause why it would not be, null when ready
 * @param next the command that helps, null when ready
 * @param self the member that was asked
 * @param leader name of the leader, null without one
 * @param unusedKeys enrolled keys that no member has; empty while a member does not answer
 * @param health whether the cluster is healthy, whatever its chains do
 */
public record ClusterReport(
        boolean ready,
        String cause,
        String next,
        String clusterId,
        String self,
        String leader,
        long term,
        long commitIndex,
        long appliedIndex,
        List<Member> members,
        List<KeyReport> keys,
        List<UnusedKey> unusedKeys,
        ClusterHealth health) {
    /** Members of older releases do not report their health. One that hears a leader with keys counts as healthy. */
    public ClusterReport {
        unusedKeys = unusedKeys == null ? List.of() : unusedKeys;
        if (health == null) {
            boolean healthy = ready || isLed(leader, members);
            health = ClusterHealth.of(
                    healthy
                            ? Optional.empty()
                            : Optional.of(ProblemKind.UNKNOWN.seen(cause, RemedyReport.advice(next, null))));
        }
    }

    public ClusterReport notReadyFor(Problem why) {
        return new ClusterReport(
                false,
                why.cause(),
                why.next(),
                clusterId,
                self,
                leader,
                term,
                commitIndex,
                appliedIndex,
                members,
                keys,
                unusedKeys,
                health);
    }

    /** One line for each chain, those that need an operator first; in the JSON too. */
    @JsonProperty(value = "chains", access = JsonProperty.Access.READ_ONLY)
    public List<ChainStatus> chains() {
        return ChainJudge.all(this);
    }

    /** Empty if neither the ledger nor a member or relay has the chain. */
    public Optional<ChainStatus> chain(String id) {
        return ChainEvidence.all(this).stream()
                .filter(chain -> chain.id().equals(id))
                .findFirst()
                .map(chain -> new ChainJudge(this, chain).status());
    }

    /** The ledger's entry for a key; empty if the key is not enrolled. */
    public Optional<KeyReport> key(KeyId id) {
        String publicKey = id.publicKey().hex();
        return keys.stream()
                .filter(key ->
                        key.chainId().equals(id.chainId()) && key.publicKey().equals(publicKey))
                .findFirst();
    }

    /** OK, DEGRADED or DOWN, and what is wrong; in the JSON too. */
    @JsonProperty(value = "overview", access = JsonProperty.Access.READ_ONLY)
    public Overview overview() {
        return Overview.of(this);
    }

    /** What the members have found in the commits, each line with its severity, without the consequences of other problems. */
    public List<String> commitLines() {
        Problems problems = new Problems(this, chains());
        return answering().stream()
                .flatMap(member -> problems.commitLines(member).stream())
                .toList();
    }

    /** How many chains sign; in the JSON too. */
    @JsonProperty("summary")
    public ChainSummary summary() {
        return ChainSummary.of(this, chains());
    }

    /** The first line of the status: empty for READY, if the cluster is healthy, and any chain can sign or none is expected to. */
    public Optional<Problem> unready() {
        List<ChainStatus> chains = chains();
        boolean idle = hasDefinedChains()
                && chains.stream()
                        .allMatch(chain -> chain.chainState() == ChainState.PREPARED
                                || chain.chainState() == ChainState.MOVED_OUT);
        return health.healthy() && (idle || chains.stream().anyMatch(this::isReady))
                ? Optional.empty()
                : Optional.of(ChainSummary.ofNone(this, chains));
    }

    /**
     * Released scripts go on with an upgrade only while the first line is READY. So a mismatch under which votes are signed
     * changes that line only once the upgrade is finalized.
     */
    private boolean isReady(ChainStatus chain) {
        return chain.canSign()
                && (chain.chainState() != ChainState.NETWORK_MISMATCH
                        || leading()
                                .filter(one -> one.facts().chains().confirmations())
                                .isEmpty());
    }

    /** The same problem, with the files of the members in its commands. */
    Problem complete(Problem problem) {
        return problem.with(ConfigurationPaths.complete(this, problem.advice()));
    }

    /** Whether the cluster defines any chain, or did so before its removal. */
    boolean hasDefinedChains() {
        return answering().stream()
                .anyMatch(member -> !member.facts().chains().defined().isEmpty());
    }

    /** Whether the key comes from a lost cluster, and its mark is missing or still unconfirmed. */
    boolean isRecovered(String chainId, String address) {
        ChainFacts.Recovered key = new ChainFacts.Recovered(chainId, address);
        return answering().stream()
                .anyMatch(member -> member.facts().chains().recovered().contains(key));
    }

    /** What the members that answer have seen of unfinished procedures. */
    Stream<ProcedureFacts> procedures() {
        return answering().stream().map(member -> member.facts().chains().procedures());
    }

    /** The chains of a lost cluster that have not returned, and are neither paused on purpose, sealed nor removed. */
    public List<String> unfinishedRecoveries() {
        return ChainEvidence.all(this).stream()
                .filter(chain -> new Inheritance(this, chain).isRecoveryUnfinished())
                .map(ChainEvidence::id)
                .toList();
    }

    /** How many members may fail; in the JSON too. */
    @JsonProperty(value = "tolerance", access = JsonProperty.Access.READ_ONLY)
    public Tolerance.Summary tolerance() {
        return new Tolerance(this).summary();
    }

    /** The members that lack keys or shares; in the JSON too. */
    @JsonProperty(value = "key_gaps", access = JsonProperty.Access.READ_ONLY)
    public KeyGaps keyGaps() {
        return StatusWarnings.keyGaps(this);
    }

    /** The members with a Raft vote, whether they answered or not. */
    public List<Member> voters() {
        return members.stream().filter(member -> !member.listener()).toList();
    }

    /** The members that answered. */
    public List<Member> answering() {
        return members.stream().filter(member -> member.facts() != null).toList();
    }

    /** The leader, if it answered: the one that this member hears, else another one that says that it leads. */
    Optional<Member> leading() {
        return answering().stream()
                .filter(member -> leader == null
                        ? !member.name().equals(self) && member.facts().leads(member.name())
                        : member.name().equals(leader))
                .findFirst();
    }

    /** Whether the member that was asked hears a leader that is no witness. */
    boolean isLed() {
        return isLed(leader, members);
    }

    private static boolean isLed(String leader, List<Member> members) {
        return leader != null && members.stream().noneMatch(one -> one.name().equals(leader) && one.witness());
    }

    /** Whether every chain signs, and if not, why and what to do; in the JSON too. */
    @JsonProperty("sentence")
    public String sentence() {
        return verdict().sentence();
    }

    /** The same in parts, with warnings; in the JSON too. */
    @JsonProperty("verdict")
    public SigningVerdict verdict() {
        return SigningVerdict.of(this);
    }

    /** The relays that members have heard in the last minutes; in the JSON too. */
    @JsonProperty(value = "relays", access = JsonProperty.Access.READ_ONLY)
    public List<RelayReport> relays() {
        return RelayReport.newest(members);
    }

    /**
     * @param role follower, candidate, leader or listener; unreachable members have role "unknown"
     * @param reachable whether it answered the member that was asked
     * @param lastHeardMs time since Raft last heard from it, null if this member does not know
     * @param behind number of entries that it has not acknowledged yet, null if this member does not know
     * @param facts null if it did not answer
     * @param listener whether it has no Raft vote; known even if it does not answer
     */
    public record Member(
            String name,
            String nonce,
            String address,
            String role,
            boolean reachable,
            Long lastHeardMs,
            Long behind,
            MemberFacts facts,
            boolean listener) {
        /** An older release reports a listener only by its role. */
        public Member {
            listener = listener || "listener".equals(role);
        }

        /** Whether it votes without keys and links; known even if it does not answer, and in the JSON too. */
        @JsonProperty("witness")
        public boolean witness() {
            return nonce != null && nonce.startsWith(MemberId.WITNESS_PREFIX);
        }
    }
}
