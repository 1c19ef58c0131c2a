package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.storage.RaftSpace;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.daemon.authority.MemberSuccession;
import io.raftkms.signer.daemon.chain.HostLoad;
import io.raftkms.signer.daemon.leadership.LeaderObstacle;
import io.raftkms.signer.daemon.metrics.MetricFamily;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import io.raftkms.signer.daemon.status.AnswersView;
import io.raftkms.signer.daemon.status.ClusterView;
import io.raftkms.signer.daemon.status.ReachWatch;
import io.raftkms.signer.daemon.status.ReadinessLog;
import io.raftkms.signer.home.authority.AuthorityChange;
import io.raftkms.signer.home.authority.AuthorityFile;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** The views of the whole cluster that this member shows, and its gauges. */
record StatusParts(ClusterView view, AnswersView answers, LocalFacts facts) {
    /** For each step of a probe. One lost packet must not end it. */
    private static final Duration PROBE = Duration.ofSeconds(2);

    /** From here on, the peer port answers every call but forwarded commands. */
    static StatusParts publish(Startup startup, MemberParts parts) {
        ClusterParts cluster = parts.cluster();
        LinkParts links = parts.links();
        LocalFacts facts = new LocalFacts(startup, parts);
        facts.watchKeyFiles();
        ClusterView view = new ClusterView(
                cluster.member(),
                cluster.settings().clusterId(),
                facts::read,
                parts.keys()::ids,
                () -> parts.health().candidacy().hasReason(LeaderObstacle.KEYS),
                cluster.leaderless(),
                cluster.joiner(),
                startup.configuration().cluster().map(ClusterSettings::members).orElse(List.of()),
                facts::enrollingCommand,
                new ReachWatch(
                        port -> cluster.member()
                                .probe()
                                .start(cluster.member().self().name(), port, PROBE),
                        System::nanoTime,
                        new HostLoad(HostLoad.COUNTERS, System::nanoTime)::isSaturated));
        AnswersView answers =
                new AnswersView(cluster.member(), links.recent(), parts.chains().missed()::strips);
        cluster.peers()
                .serve(new PeerCallHandler.Served(
                        parts.signing().leader(), view, answers, links.relayed(), links.relays()));
        new ReadinessLog(view::recent).start(cluster.checks());
        new MemberSuccession(
                        cluster.member().certificates(),
                        new AuthorityFile(cluster.settings().tls().ca()),
                        () -> AuthorityChange.of(view.recent(), List.of()))
                .start(cluster.checks());
        addGauges(startup, parts, view);
        return new StatusParts(view, answers, facts);
    }

    private static void addGauges(Startup startup, MemberParts parts, ClusterView view) {
        ClusterParts cluster = parts.cluster();
        HealthParts health = parts.health();
        ClusterLeaderWatch leaderWatch = parts.links().leaderWatch();
        SignerMetrics metrics = startup.metrics();
        MemberGauges gauges = new MemberGauges(metrics);
        startup.open().add(startup.metrics().collectorPauses());
        gauges.ofProcess(startup.version(), startup.clock());
        gauges.ofMember(cluster.member());
        gauges.ofFollowers(cluster.member()::status);
        gauges.ofKeys(cluster.member(), parts.keys()::ids);
        gauges.ofLinks(parts.links().links()::status);
        Supplier<ClusterReport> report = startup.metrics().oncePerScrape(view::recent);
        gauges.ofStatus(report);
        gauges.ofTolerance(report);
        gauges.ofCommitCheck(parts.chains().commits());
        gauges.ofShares(cluster.member(), cluster.shares().status()::facts);
        gauges.ofDisk(health.disk()::space);
        gauges.ofRaftSpace(() -> RaftSpace.of(cluster.data()), cluster.checks());
        cluster.audit().ifPresent(gauges::ofAudit);
        metrics.gauge(MetricFamily.REQUESTS_HELD.series(), parts.signing().signatures()::waiting);
        metrics.gauge(MetricFamily.LEADER_CHANGES.series(), leaderWatch::leaderChanges);
        metrics.gauge(MetricFamily.LEADERLESS.series(), leaderWatch::leaderlessSeconds);
        metrics.gauge(MetricFamily.CERTIFICATE_LEFT.series(), health.certificates()::ownSecondsLeft);
        metrics.gauge(MetricFamily.CA_LEFT.series(), health.certificates()::authoritySecondsLeft);
        metrics.gauge(
                MetricFamily.TOKENS_EXPIRING.series(),
                () -> parts.keys().expiries().size());
        metrics.gauge(MetricFamily.DRAINED.series(), () -> health.drain().drained() ? 1 : 0);
    }
}
