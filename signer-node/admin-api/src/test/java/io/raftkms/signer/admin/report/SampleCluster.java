package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Problem;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.ChainUpgrade;
import io.raftkms.signer.admin.api.JailDistance;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Builds the report of member a. At first a leads b and c, and holds the links of chains that all sign. */
public final class SampleCluster {
    private static final String KEY = "00".repeat(32);
    private static final MemberFacts.Answers SIGNED = new MemberFacts.Answers(2_000L, 0, 0, null, false, null);

    private final List<String> chains;
    private final Map<String, KeyReport> ledger = new HashMap<>();
    private final Map<String, LinkFacts> links = new HashMap<>();
    private final Set<String> lost = new HashSet<>();
    private final Set<List<String>> lacking = new HashSet<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<Problem> commits = new ArrayList<>();
    private final Map<String, ReachFacts> reach = new HashMap<>();
    private final List<RelayReport> relays = new ArrayList<>();
    private final List<ChainObservation> observed = new ArrayList<>();
    private String leader = "a";
    private boolean cutOff;
    private boolean drained;
    private long unheardMs = 5;

    /** @param count of the chains, which are named chain-1, chain-2 and so on */
    public SampleCluster(int count) {
        chains = IntStream.rangeClosed(1, count).mapToObj(i -> "chain-" + i).toList();
        for (String chain : chains) {
            key(chain, "enrolled", null, null);
            link(chain, "admitted", SIGNED);
        }
    }

    public List<String> chains() {
        return chains;
    }

    public SampleCluster lose(String member) {
        lost.add(member);
        return this;
    }

    public SampleCluster loseLeader() {
        leader = null;
        return lose("b").lose("c");
    }

    /** Member a hears no leader, while b leads c. */
    public SampleCluster cutOff() {
        leader = "b";
        cutOff = true;
        return this;
    }

    /** Member c answers for its status, but the leader has not heard its Raft for a minute. */
    public SampleCluster hang() {
        unheardMs = 60_000;
        return this;
    }

    /** What a member has seen of its connections. Without this, it reports nothing. */
    public SampleCluster reach(String member, ReachFacts facts) {
        reach.put(member, facts);
        return this;
    }

    public SampleCluster hear(RelayReport relay) {
        relays.add(relay);
        return this;
    }

    public SampleCluster drain() {
        drained = true;
        return this;
    }

    public SampleCluster warn(String warning) {
        warnings.add(warning);
        return this;
    }

    public SampleCluster findInCommits(Problem found) {
        commits.add(found);
        return this;
    }

    public SampleCluster lackKey(String member, String chain) {
        lacking.add(List.of(member, chain));
        return this;
    }

    public SampleCluster pause(String chain) {
        return key(chain, "paused", null, null).link(chain, "admitted", null);
    }

    public SampleCluster pauseLater(String chain) {
        return key(chain, "paused", 1_000L, null);
    }

    public SampleCluster pauseForSecondSigner(String chain) {
        return key(chain, "paused", null, true);
    }

    public SampleCluster seal(String chain) {
        return key(chain, KeyReport.SEALED, null, null);
    }

    public SampleCluster forgetEnrolment(String chain) {
        ledger.remove(chain);
        return this;
    }

    /** The chain has missed many blocks, but the newest ones have its votes. */
    public SampleCluster recover(String chain) {
        ChainObservation.KeyObservation key =
                new ChainObservation.KeyObservation("A6F4BC32", true, 0.1, 100, 40, 40, 0, 0, false, 0, 5, 10);
        observed.add(new ChainObservation(chain, 7L, 100L, false, null, false, null, List.of(key)));
        return this;
    }

    /** The chain has missed its newest blocks, and would be jailed after so many more seconds. */
    public SampleCluster nearJail(String chain, long seconds) {
        ChainObservation.KeyObservation key =
                new ChainObservation.KeyObservation("A6F4BC32", true, 0.1, 100, 31, 31, 31, 31, false, 0, 1, 0);
        JailDistance jail = new JailDistance("A6F4BC32", "missing", 7, 1000, 500, 31, 477L, 1000 * seconds, null);
        observed.add(new ChainObservation(chain, 7L, 100L, false, null, false, null, List.of(key)).with(List.of(jail)));
        return this;
    }

    /** The chain has its votes, and this record in x/slashing. */
    public SampleCluster stands(String chain, String standing, long missed) {
        Long block = standing.equals("active") ? 508 - missed : null;
        JailDistance jail = new JailDistance("A6F4BC32", standing, 7, 1000, 500, missed, block, 60_000L, null);
        observed.add(present(chain, 7).with(List.of(jail)));
        return this;
    }

    public SampleCluster plansUpgrade(String chain, long newest, ChainUpgrade upgrade) {
        observed.add(present(chain, newest).with(upgrade));
        return this;
    }

    private static ChainObservation present(String chain, long newest) {
        ChainObservation.KeyObservation key =
                new ChainObservation.KeyObservation("A6F4BC32", true, 0.1, 100, 0, 0, 0, 0, false, 0, 0, 100);
        return new ChainObservation(chain, newest, 100L, false, null, false, null, List.of(key));
    }

    public SampleCluster failRpc(String chain) {
        observed.add(new ChainObservation(chain, 7L, 20_000L, null, null, false, "connection refused", null));
        return this;
    }

    public SampleCluster stopNode(String chain) {
        return link(chain, "dialing", null);
    }

    public SampleCluster refuse(String chain, ReasonCode code, String sentence) {
        MemberFacts.Answers refused = new MemberFacts.Answers(9_000L, 0, 4, 100L, true, sentence);
        links.put(chain, linkOf(chain, "admitted", refused).because(code).build());
        return this;
    }

    private SampleCluster key(String chain, String state, Long pausedFrom, Boolean secondSigner) {
        LedgerReport.Mark mark = new LedgerReport.Mark(7, 0, "precommit");
        ledger.put(
                chain,
                new KeyReport(
                        chain,
                        "ed25519",
                        KEY,
                        "A6F4BC32",
                        "new chain",
                        mark,
                        3,
                        state,
                        pausedFrom,
                        null,
                        null,
                        null,
                        null,
                        secondSigner,
                        null,
                        null,
                        null));
        return this;
    }

    private SampleCluster link(String chain, String state, MemberFacts.Answers answers) {
        links.put(chain, linkOf(chain, state, answers).build());
        return this;
    }

    private static LinkFactsBuilder linkOf(String chain, String state, MemberFacts.Answers answers) {
        return new LinkFactsBuilder(chain, "tcp://10.0.0.5:26658", state)
                .sinceSeconds(5)
                .requests(9)
                .lastAsked("7/0/precommit")
                .roundTripMs(0.4)
                .answers(answers);
    }

    public ClusterReport report() {
        List<ClusterReport.Member> members =
                Stream.of("a", "b", "c").map(this::member).toList();
        boolean led = leader != null && !cutOff;
        return new ClusterReport(
                led,
                null,
                null,
                "cluster-1",
                "a",
                led ? leader : null,
                3,
                57,
                57,
                members,
                chains.stream().filter(ledger::containsKey).map(ledger::get).toList(),
                List.of(),
                ClusterHealth.of(led ? Optional.empty() : Optional.of(NotReady.noLeader("a", members, true))),
                null);
    }

    private ClusterReport.Member member(String name) {
        boolean answers = !lost.contains(name);
        return new ClusterReport.Member(
                name,
                "0" + name,
                name + ":26670",
                name.equals(leader) ? "leader" : "follower",
                answers,
                name.equals("c") ? unheardMs : 5,
                0L,
                answers ? facts(name) : null,
                false);
    }

    private MemberFacts facts(String name) {
        boolean self = name.equals("a");
        return new MemberFactsBuilder("0.4.0")
                .links(
                        name.equals(cutOff ? "b" : "a")
                                ? chains.stream().map(links::get).toList()
                                : List.of())
                .keys(chains.stream()
                        .filter(chain -> !lacking.contains(List.of(name, chain)))
                        .map(chain -> new MemberFacts.Key(chain, KEY, true))
                        .toList())
                .place(new MemberPlaceBuilder()
                        .drained(drained && name.equals("c"))
                        .appliedIndex(57)
                        .entryVersion(5)
                        .build())
                .commits(self ? commits.stream().map(Problem::line).toList() : List.of())
                .problems(
                        self
                                ? Stream.concat(
                                                commits.stream(),
                                                warnings.stream()
                                                        .map(sentence -> ProblemKind.UNKNOWN
                                                                .seen(sentence, "follow this message")
                                                                .ofChain(chainIn(sentence))))
                                        .toList()
                                : List.of())
                .warnings(self ? warnings : List.of())
                .follows(leader == null || (cutOff && self) ? "" : leader)
                .configuration("/var/lib/raftkms/raftkms.toml")
                .reach(reach.get(name))
                .relays(relays)
                .chains(new ChainFacts(false, observed, List.of(), List.of(), null, List.of(), null, null, null))
                .build();
    }

    private String chainIn(String sentence) {
        return Stream.of(sentence.split("[ :]", -1))
                .filter(chains::contains)
                .findFirst()
                .orElse(null);
    }
}
