package io.raftkms.signer.admin.report;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.Problem;
import io.raftkms.signer.admin.api.KeyReport;
import java.util.Collection;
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
 * @param assessed keeps the {@link #assessment}, and is no part of the JSON; pass null for a new report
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
        ClusterHealth health,
        @JsonIgnore Once<Assessment> assessed) {
    public ClusterReport {
        assessed = assessed == null ? new Once<>() : assessed;
        unusedKeys = unusedKeys == null ? List.of() : unusedKeys;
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
                health,
                assessed);
    }

    /** The judgment of these facts. Every answer below is a selection from it. */
    public Assessment assessment() {
        return assessed.get(() -> new Assessment(this));
    }

    /** One line for each chain, those that need an operator first; in the JSON too. */
    @JsonProperty(value = "chains", access = JsonProperty.Access.READ_ONLY)
    public List<ChainStatus> chains() {
        return assessment().chains();
    }

    /** Empty if neither the ledger nor a member or relay has the chain. */
    public Optional<ChainStatus> chain(String id) {
        return assessment().judge(id).map(ChainJudge::status);
    }

    /** OK, DEGRADED or DOWN, and what is wrong; in the JSON too. */
    @JsonProperty(value = "overview", access = JsonProperty.Access.READ_ONLY)
    public Overview overview() {
        return Overview.of(this);
    }

    /** Whether the member that was asked cannot judge the cluster yet, but will in a few seconds. */
    public boolean catchesUp() {
        return CatchingUp.of(this).isPresent();
    }

    /** How many chains sign; in the JSON too. */
    @JsonProperty("summary")
    public ChainSummary summary() {
        return ChainSummary.of(this);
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

    /** How many members may fail; in the JSON too. */
    @JsonProperty(value = "tolerance", access = JsonProperty.Access.READ_ONLY)
    public Tolerance.Summary tolerance() {
        return assessment().tolerance().summary();
    }

    /** The members that lack keys or shares; in the JSON too. */
    @JsonProperty(value = "key_gaps", access = JsonProperty.Access.READ_ONLY)
    public KeyGaps keyGaps() {
        return assessment().keyGaps();
    }

    /** The members with a Raft vote, whether they answered or not. */
    public List<Member> voters() {
        return members.stream().filter(member -> !member.listener()).toList();
    }

    /** The members that answered. */
    public List<Member> answering() {
        return members.stream().filter(member -> member.facts() != null).toList();
    }

    /** Empty if this member did not answer. */
    public Optional<Member> answering(String name) {
        return answering().stream().filter(member -> member.name().equals(name)).findFirst();
    }

    /** The member that was asked if it is among these, else the first. */
    Optional<String> nearest(Collection<String> names) {
        return names.contains(self) ? Optional.of(self) : names.stream().findFirst();
    }

    /** What the leader knows about the chains; nothing unless it answered. */
    ChainFacts ofLeader() {
        return leading().map(member -> member.facts().chains()).orElse(ChainFacts.NONE);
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
        return assessment().relays();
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
        /** Whether it should have every key. */
        public boolean holdsKeys() {
            return !witness() && !listener;
        }

        /** Whether it votes without keys and links; known even if it does not answer, and in the JSON too. */
        @JsonProperty("witness")
        public boolean witness() {
            return nonce != null && nonce.startsWith(MemberId.WITNESS_PREFIX);
        }
    }
}
