package io.raftkms.signer.daemon.member;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Verdict;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.MissReason;
import io.raftkms.signer.admin.report.ChainFacts;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.DefinedChain;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.admin.report.SampleHealth;
import io.raftkms.signer.admin.report.UnusedKey;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.ChainSettings.CommitSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.daemon.chain.ChainReaders;
import io.raftkms.signer.daemon.chain.CommitWatch;
import io.raftkms.signer.daemon.chain.InlineWatch;
import io.raftkms.signer.daemon.chain.JailWatch;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.marks.rpc.LoopbackRpc;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.link.LinkReasons;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.RequestOutcome;
import io.raftkms.signer.signing.link.UnsignedRequests;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.io.IOException;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * A leader with one chain of 5 s blocks, in simulated time, as Prometheus scrapes it. The ledger, the watches, the judge
 * and the metrics are the real ones. The node's requests, the link's report and the causes of misses are scripted.
 */
final class ScrapedCluster implements AutoCloseable {
    static final String CHAIN = "chain-1";
    static final Duration SCRAPE = Duration.ofSeconds(15);
    private static final Duration BLOCK = Duration.ofSeconds(5);

    /** What becomes of the validator's vote for a block. */
    enum Vote {
        IN_TIME,
        LATE,
        NOT_ASKED,
        /** For {@link #reason}. */
        REFUSED,
        /** The position is reserved, but no signature follows. */
        UNANSWERED
    }

    final FakeMember member = new FakeMember();
    final KeyId key = new KeyId(CHAIN, new RecordedKey(1).publicKey());
    final String address = ConsensusAddress.of(key.publicKey()).hex();
    final FakeNode node = new FakeNode(CHAIN, address);
    final FakeNode secondNode = new FakeNode(CHAIN, address);
    final List<URI> rpc = new ArrayList<>(List.of(node.uri()));

    LongFunction<Vote> votes = height -> Vote.IN_TIME;
    ReasonCode reason = ReasonCode.HEIGHT_REGRESSION;
    String link = "admitted";
    /** The network whose requests the link has seen, if it is not the configured one. */
    String shownNetwork;

    /** Whether {@link #secondNode} is read through a relay. */
    boolean hasRelay;

    boolean hasStandby;
    boolean nodesAdvance = true;
    boolean led = true;
    boolean configured = true;
    boolean usable = true;
    boolean defined;
    boolean recovered;

    private final SignerMetrics metrics = new SignerMetrics();
    private final CommitWatch watch;
    private final JailWatch jail;
    private final Map<String, List<String>> series = new TreeMap<>();
    private final Map<String, Miss> missed = new HashMap<>();
    private Duration now = Duration.ZERO;
    private long height = FakeNode.FIRST;
    private int scrapes;
    private Duration signedAt;
    private long unsignedInRow;
    private boolean refused;
    private ClusterReport scraped;

    ScrapedCluster() throws IOException {
        Clock clock = Clock.fixed(FakeNode.GENESIS.plus(BLOCK.multipliedBy(height)), ZoneOffset.UTC);
        for (FakeNode one : List.of(node, secondNode)) {
            one.times(height, clock.instant(), BLOCK);
            one.haltsAfter(height);
        }
        member.lead(1);
        member.commitAtOnce();
        ChainDefinition relayed = new ChainDraft(CHAIN, key.publicKey().hex(), null)
                .relays(List.of(new RelayNode("host", 1, secondNode.uri().getPort())))
                .definition();
        ChainReaders readers = new ChainReaders(
                this::chains,
                id -> hasRelay ? Optional.of(relayed) : Optional.empty(),
                (relay, id, question, limit) -> LoopbackRpc.read(id, relay.port(), question));
        watch = InlineWatch.of(member, readers, metrics, () -> now.toNanos(), clock);
        jail = new JailWatch(readers, () -> now.toNanos(), clock, Runnable::run);
        MemberGauges gauges = new MemberGauges(metrics);
        gauges.ofMember(member);
        gauges.ofStatus(() -> scraped);
        // The key of a defined chain has series only once it is enrolled.
        gauges.ofKeys(member, () -> configured && !defined ? List.of(key) : List.of());
    }

    void enrol() {
        member.commit(new Command.Enrol(key, new Enrolment.NewChain(height)));
    }

    void run(Duration time) {
        for (long left = time.dividedBy(SCRAPE); left > 0; left--) {
            for (long blocks = SCRAPE.dividedBy(BLOCK); blocks > 0; blocks--) {
                block();
            }
            watch.check();
            jail.check(watch.observations(), false);
            scrape();
        }
    }

    /** The chain's line at the last scrape. */
    ChainStatus line() {
        return scraped.chain(CHAIN).orElseThrow();
    }

    /** The verdict at the last scrape. */
    Verdict verdict() {
        return Verdict.valueOf(scraped.overview().verdict());
    }

    /** The time of the last scrape, counted from the first one. */
    Duration lastScrape() {
        return SCRAPE.multipliedBy(scrapes - 1L);
    }

    /** The current samples of the metrics whose names begin like this. */
    List<String> samples(String prefix) {
        return metrics.text().lines().filter(line -> line.startsWith(prefix)).toList();
    }

    List<String> warnings() {
        return watch.warnings().stream().map(Problem::line).toList();
    }

    /** All scrapes, as the {@code input_series} of a promtool test. */
    List<Map<String, String>> inputSeries() {
        return series.entrySet().stream()
                .map(one -> Map.of("series", one.getKey(), "values", String.join(" ", one.getValue())))
                .toList();
    }

    private void block() {
        now = now.plus(BLOCK);
        if (!nodesAdvance) {
            return;
        }
        Vote fate = votes.apply(height);
        if (fate == Vote.LATE || fate == Vote.NOT_ASKED) {
            MissReason why = fate == Vote.LATE ? MissReason.SIGNED_IN_TIME : MissReason.SYNCING;
            missed.put(
                    CHAIN,
                    new Miss(Miss.BLOCK, height, height, null, why.cause().word(), List.of(why.word()), null, null));
        }
        if (fate != Vote.NOT_ASKED) {
            ask(fate);
        }
        height++;
        node.isAt(height);
        secondNode.isAt(height);
    }

    void voteForNewestBlock() {
        ask(Vote.IN_TIME);
        height++;
    }

    /** The chain halts after the validator's vote has reached another validator's node. */
    void haltWithDeliveredVote() {
        height++;
        ask(Vote.LATE);
        node.hasVote(address, height, 0, Step.PRECOMMIT);
        node.hasVote(FakeNode.OTHER, height, 0, Step.PREVOTE);
        node.haltsAfter(height - 1);
        nodesAdvance = false;
    }

    private void ask(Vote fate) {
        CanonicalVote vote =
                new CanonicalVote(Step.PRECOMMIT.messageType(), height, 0, Requests.BLOCK, Requests.TIME, CHAIN);
        refused = fate == Vote.REFUSED;
        if (!refused) {
            member.commit(new Command.Reserve(key, new Reservation(vote.at().orElseThrow(), vote.signBytes())));
        }
        if (fate == Vote.IN_TIME) {
            ByteString unchecked = ByteString.copyFrom(new byte[64]);
            node.signedIn(vote, unchecked);
            secondNode.signedIn(vote, unchecked);
        }
        boolean signed = fate == Vote.IN_TIME || fate == Vote.LATE;
        signedAt = signed ? now : signedAt;
        unsignedInRow = signed ? 0 : unsignedInRow + 1;
        count("node", signed ? RequestOutcome.SIGNED : refused ? RequestOutcome.REFUSED : RequestOutcome.SILENT);
        if (hasStandby) {
            count("standby", RequestOutcome.REFUSED);
        }
    }

    private void count(String from, RequestOutcome outcome) {
        metrics.answered(
                new LinkId(CHAIN, from),
                Requests.request(Requests.prevote(height)),
                outcome,
                Optional.of(reason)
                        .filter(code -> outcome != RequestOutcome.SIGNED)
                        .map(code -> new Reason(code, "no", Optional.empty())),
                Duration.ofMillis(2));
    }

    private void scrape() {
        scraped = report();
        Stream.concat(Stream.of("up 1"), metrics.text().lines())
                .filter(line -> !line.startsWith("#") && !line.contains("_seconds"))
                .forEach(line -> {
                    int space = line.lastIndexOf(' ');
                    String name = line.substring(0, space);
                    String target = "{job=\"raftkms\",instance=\"a\"";
                    series.computeIfAbsent(
                                    name.contains("{") ? name.replace("{", target + ",") : name + target + "}",
                                    first -> new ArrayList<>(Collections.nCopies(scrapes, "_")))
                            .add(line.substring(space + 1));
                });
        scrapes++;
        series.values().stream().filter(values -> values.size() < scrapes).forEach(values -> values.add("stale"));
    }

    private List<ChainSettings> chains() {
        Optional<CommitSettings> commits =
                Optional.of(rpc).filter(all -> !all.isEmpty()).map(all -> TestParts.commits(List.copyOf(all), false));
        return configured ? List.of(new ChainSettings(CHAIN, new KeyFormat.Hex(), false, commits)) : List.of();
    }

    private ClusterReport report() {
        ChainFacts chains = new ChainFacts(
                true,
                watch.observations().stream().map(jail::complete).toList(),
                List.of(),
                List.of(),
                defined
                        ? List.of(new DefinedChain(CHAIN, false, null, null, address, null, null, null, null))
                        : List.of(),
                List.of(),
                recovered ? List.of(new ChainFacts.Recovered(CHAIN, address)) : List.of(),
                null,
                Map.copyOf(missed));
        MemberFacts facts = new MemberFactsBuilder("0.4.0")
                .links(configured ? links() : List.of())
                .keys(configured ? List.of(MemberFacts.Key.of(key, usable)) : List.of())
                .follows("a")
                .configuration("/a/raftkms.toml")
                .chains(chains)
                .problems(hasRelay ? watch.warnings() : List.of())
                .build();
        List<ClusterReport.Member> members = List.of(new ClusterReport.Member(
                "a", "0a", "10.0.0.1:26670", led ? "leader" : "follower", true, 7L, null, facts, false));
        return new ClusterReport(
                led,
                led ? null : "no leader",
                led ? null : "start the stopped members",
                "cluster-1",
                "a",
                led ? "a" : null,
                3,
                57,
                57,
                members,
                member.ledger().keys().stream().map(KeyReport::of).toList(),
                UnusedKey.find(member.ledger(), members),
                SampleHealth.of(led, led ? null : "no leader", led ? null : "start the stopped members"),
                null);
    }

    private List<LinkFacts> links() {
        LinkFacts own = link(
                "tcp://10.0.0.5:26658",
                signedAt == null ? null : now.minus(signedAt).toMillis(),
                unsignedInRow == 0 ? null : unsigned(reason, refused, unsignedInRow));
        return hasStandby
                ? List.of(own, link("tcp://10.0.0.6:26658", null, unsigned(ReasonCode.CONFLICT, true, 1)))
                : List.of(own);
    }

    private UnsignedRequests unsigned(ReasonCode code, boolean isRefusal, long inRow) {
        return new UnsignedRequests(code.word(), "no", "vote", isRefusal, inRow, 0, asked(), null, false, null);
    }

    private LinkFacts link(String validator, Long signedMs, UnsignedRequests last) {
        return new LinkFacts(
                CHAIN,
                validator,
                link,
                now.toSeconds(),
                9,
                asked(),
                null,
                null,
                new MemberFacts.Answers(signedMs, 0, 0, null, false, null),
                new LinkReasons(null, last, null, null, shownNetwork),
                null);
    }

    private String asked() {
        return (height - 1) + "/0/precommit";
    }

    @Override
    public void close() {
        node.close();
        secondNode.close();
    }
}
