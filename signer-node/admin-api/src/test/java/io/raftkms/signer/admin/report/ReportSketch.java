package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Verdict;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.RemedyReport;
import io.raftkms.signer.signing.link.LinkReasons;
import io.raftkms.signer.signing.link.UnsignedRequests;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The report of member a on one defined chain, field by field. At first a leads b and c, and the chain is prepared. */
final class ReportSketch {
    static final String CHAIN = "chain-1";
    static final String KEY = new RecordedKey(1).publicKey().hex();
    static final String ADDRESS =
            ConsensusAddress.of(ConsensusPublicKey.ofHex(KEY)).hex();

    final List<String> members = new ArrayList<>(List.of("a", "b", "c"));
    final Set<String> silent = new HashSet<>();
    final Set<String> withoutKey = new HashSet<>();
    final Map<String, ProcedureFacts> procedures = new HashMap<>();
    final Map<String, Arrival> arrivals = new HashMap<>();
    final List<KeyReport> keys = new ArrayList<>();
    final List<LinkFacts> links = new ArrayList<>();
    final Map<String, LinkFacts> relays = new TreeMap<>();
    final List<MemberFacts.Key> held = new ArrayList<>(List.of(new MemberFacts.Key(CHAIN, KEY, true)));
    List<ChainFacts.Recovered> recovered = List.of();
    List<ChainObservation> observed = List.of();
    List<ProblemReport> problems = List.of();
    Map<String, Miss> missed;
    boolean defined = true;
    boolean inFile;
    boolean removed;
    boolean thawed;
    long appliedHere = 57;
    long committed = 57;
    ClusterHealth health = SampleHealth.HEALTHY;
    ReachFacts reachHere;

    /** The ledger's entry for the key. */
    static KeyReport key(
            LedgerReport.Mark mark, int reservations, String state, boolean withoutFile, boolean recovering) {
        Boolean unconfirmed = withoutFile ? true : null;
        return new KeyReport(
                CHAIN,
                "ed25519",
                KEY,
                ADDRESS,
                "floor",
                mark,
                reservations,
                state,
                null,
                null,
                unconfirmed,
                null,
                unconfirmed,
                null,
                recovering ? true : null,
                reservations > 0 && !mark.position().endsHeight() ? mark.height() : null,
                null);
    }

    /** A connected link whose last request was signed, or refused for this reason. */
    static LinkFacts link(String address, String asked, Long signedMs, ReasonCode refusal) {
        UnsignedRequests last = refusal == null
                ? null
                : new UnsignedRequests(refusal.word(), "no", "vote", true, 1, 15_000, asked, null, false, null);
        MemberFacts.Answers answers = refusal == null
                ? new MemberFacts.Answers(signedMs, 0, 0, null, false, null)
                : new MemberFacts.Answers(signedMs, 0, 1, 15_000L, true, "no");
        return new LinkFactsBuilder(CHAIN, address, "admitted")
                .sinceSeconds(900)
                .requests(9)
                .lastAsked(asked)
                .answers(answers)
                .reasons(new LinkReasons(null, last, null, null, null))
                .build();
    }

    /** RPC shows this newest block, and the key with this part of the voting power. */
    void observe(long newest, boolean halted, double share, boolean notCounted) {
        ChainObservation.KeyObservation key =
                new ChainObservation.KeyObservation(ADDRESS, true, share, 0, 0, 0, 0, 0, notCounted, 0, 0, 0);
        observed = List.of(new ChainObservation(
                CHAIN, newest, 100L, halted, halted ? newest + 1 : null, false, null, List.of(key)));
    }

    /** After a trip through JSON, as a command gets it. */
    ClusterReport report() {
        ClusterReport report = new ClusterReport(
                true,
                null,
                null,
                "cluster-1",
                "a",
                "a",
                3,
                committed,
                57,
                members.stream().map(this::member).toList(),
                keys,
                List.of(),
                health,
                null);
        return AdminJson.read(AdminJson.bytes(report), ClusterReport.class);
    }

    ChainStatus line() {
        return report().chain(CHAIN).orElseThrow();
    }

    Verdict verdict() {
        return report().overview().severity();
    }

    /** The steps of all problems that are not optional: a command with its arguments, or an action. */
    List<String> steps() {
        return report().overview().problems().stream()
                .flatMap(problem -> RemedyReport.advice("", problem.remedies()).remedies().stream())
                .filter(step -> !step.optional())
                .map(step -> step.command().isEmpty()
                        ? step.action().name()
                        : String.join(" ", step.command()) + " " + String.join(" ", step.arguments()))
                .toList();
    }

    private ClusterReport.Member member(String name) {
        boolean leads = name.equals("a");
        ChainFacts chains = new ChainFacts(
                true,
                leads ? observed : List.of(),
                List.of(),
                List.of(),
                defined
                        ? List.of(new DefinedChain(CHAIN, removed, null, null, ADDRESS, null, null, null, null))
                        : List.of(),
                List.of(),
                recovered,
                procedures.get(name),
                leads ? missed : null);
        MemberFacts facts = new MemberFacts(
                "0.4.0",
                leads ? links : List.of(),
                (defined || inFile) && !withoutKey.contains(name) ? held : List.of(),
                null,
                new MemberPlaceBuilder()
                        .appliedIndex(leads ? appliedHere : 57)
                        .entryVersion(5)
                        .thawed(leads && thawed)
                        .build(),
                null,
                null,
                null,
                List.of(),
                "a",
                relays.entrySet().stream()
                        .map(one -> new RelayReportBuilder(one.getKey(), "10.0.1.1", "0.4.0")
                                .heardMs(10)
                                .links(List.of(one.getValue()))
                                .build())
                        .toList(),
                "/" + name + "/raftkms.toml",
                chains,
                List.of(),
                null,
                arrivals.get(name),
                leads ? reachHere : null,
                null,
                leads ? problems : List.of());
        boolean answers = !silent.contains(name);
        return new ClusterReport.Member(
                name,
                "0" + name,
                name + ":26670",
                leads ? "leader" : "follower",
                answers,
                7L,
                0L,
                answers ? facts : null,
                false);
    }
}
