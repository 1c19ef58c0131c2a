package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.GroupStatus;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.consensus.storage.RaftSpace;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.ChainUpgrade;
import io.raftkms.signer.admin.api.JailDistance;
import io.raftkms.signer.admin.report.Assessment;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.Concern;
import io.raftkms.signer.admin.report.DefinedChain;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.daemon.audit.AuditLog;
import io.raftkms.signer.daemon.chain.CommitWatch;
import io.raftkms.signer.daemon.metrics.GaugeReadings;
import io.raftkms.signer.daemon.metrics.MetricFamily;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import io.raftkms.signer.signing.link.LinkStatus;
import io.raftkms.signer.signing.threshold.ShareStatus.ShareFacts;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds the gauges of a member to its metrics. Their values are read whenever the metrics are requested. A gauge without
 * labels always exists, and one with labels exists for each configured key, chain and state, so that an alert can
 * distinguish 0 from a missing series.
 */
final class MemberGauges {
    private static final double MILLIS = 1000.0;
    private static final Duration SPACE_CHECK_INTERVAL = Duration.ofSeconds(10);

    private final SignerMetrics metrics;

    MemberGauges(SignerMetrics metrics) {
        this.metrics = metrics;
    }

    /** Which program runs, since when, and what time it has. */
    void ofProcess(String version, Clock clock) {
        Instant started = ProcessHandle.current().info().startInstant().orElseGet(clock::instant);
        metrics.gauge(MetricFamily.BUILD_INFO.series(version, "jvm"), () -> 1);
        metrics.gauge(MetricFamily.PROCESS_START.series(), () -> started.toEpochMilli() / MILLIS);
        metrics.gauge(MetricFamily.CLOCK.series(), () -> clock.millis() / MILLIS);
    }

    void ofMember(ClusterMember member) {
        metrics.gauge(MetricFamily.LEADER.series(), () -> member.leadership().role() == RaftRole.LEADER ? 1 : 0);
        metrics.gauge(MetricFamily.TERM.series(), () -> member.leadership().term());
        metrics.gauge(
                MetricFamily.LEADER_HEARD.series(),
                () -> member.sinceLeaderHeard().toMillis() / MILLIS);
        metrics.gauge(MetricFamily.COMMIT_INDEX.series(), () -> member.status().commitIndex());
        metrics.gauge(MetricFamily.APPLIED_INDEX.series(), () -> member.status().appliedIndex());
        metrics.gauge(
                MetricFamily.ENROLLED_KEYS.series(),
                () -> member.ledger().keys().size());
    }

    /** How the other members are; only the leader knows, so only the leader shows them. */
    void ofFollowers(Supplier<GroupStatus> status) {
        Supplier<Optional<GroupStatus>> ifLeading = () ->
                Optional.of(status.get()).filter(group -> group.leadership().role() == RaftRole.LEADER);
        metrics.gauges(
                MetricFamily.MEMBER_LAG,
                readings -> ifLeading
                        .get()
                        .ifPresent(group -> eachMember(
                                readings,
                                group,
                                member -> member.matchIndex()
                                        .map(match -> (double) Math.max(0, group.commitIndex() - match)))));
        metrics.gauges(
                MetricFamily.MEMBER_HEARD,
                readings -> ifLeading
                        .get()
                        .ifPresent(group -> eachMember(
                                readings, group, member -> member.lastHeard().map(ago -> ago.toMillis() / MILLIS))));
    }

    /** While a member is being replaced, the old and the new one have the same name: the larger value counts. */
    private static void eachMember(
            GaugeReadings readings, GroupStatus group, Function<GroupStatus.Member, Optional<Double>> value) {
        Map<String, Double> byName = new TreeMap<>();
        for (GroupStatus.Member member : group.members()) {
            value.apply(member).ifPresent(number -> byName.merge(member.id().name(), number, Math::max));
        }
        byName.forEach((name, number) -> readings.add(number, name));
    }

    /**
     * What this member has applied. For each configured key: whether it is enrolled, paused or sealed, and the height of
     * its mark; they are 0 for keys that are not enrolled. For each chain with an enrolled key: the last reserved
     * position. The key of a prepared chain has no series, so that it raises no alert.
     *
     * @param keys keys of this member's configuration; a reload changes them
     */
    void ofKeys(ClusterMember member, Supplier<List<KeyId>> keys) {
        metrics.chains(() -> keys.get().stream().map(KeyId::chainId).toList());
        Map<MetricFamily, ToLongFunction<KeyState>> ofKey = Map.of(
                MetricFamily.KEY_ENROLLED,
                _ -> 1,
                MetricFamily.KEY_PAUSED,
                state -> state.pause().isPresent() ? 1 : 0,
                MetricFamily.KEY_SECOND_SIGNER,
                state -> state.pausedForSecondSigner() ? 1 : 0,
                MetricFamily.KEY_SEALED,
                state -> state.sealed() ? 1 : 0,
                MetricFamily.KEY_HEIGHT,
                state -> state.mark().height());
        ofKey.forEach((family, value) -> metrics.gauges(family, readings -> {
            LedgerState ledger = member.ledger();
            for (KeyId key : keys.get()) {
                if (DefinedChain.isPrepared(ledger, key)) {
                    continue;
                }
                readings.add(
                        ledger.key(key).map(value::applyAsLong).orElse(0L),
                        key.chainId(),
                        ConsensusAddress.of(key.publicKey()).hex());
            }
        }));
        Map<MetricFamily, ToLongFunction<HeightRoundStep>> ofPosition = Map.of(
                MetricFamily.LAST_SIGNED_HEIGHT, HeightRoundStep::height,
                MetricFamily.LAST_SIGNED_ROUND, HeightRoundStep::round,
                MetricFamily.LAST_SIGNED_STEP, at -> at.step().number());
        ofPosition.forEach((family, part) -> metrics.gauges(
                family,
                readings ->
                        lastSigned(member.ledger()).forEach((chain, at) -> readings.add(part.applyAsLong(at), chain))));
    }

    /**
     * Reads the highest reservations, not the marks: a mark can also be a floor, which no signature has reached. If a
     * chain has several keys, the highest position counts.
     */
    private static Map<String, HeightRoundStep> lastSigned(LedgerState ledger) {
        Map<String, HeightRoundStep> last = new TreeMap<>();
        for (KeyState state : ledger.keys()) {
            HeightRoundStep at = state.reservations().stream()
                    .map(Reservation::at)
                    .filter(one -> state.guessAt(one).isEmpty())
                    .max(Comparator.naturalOrder())
                    .orElse(HeightRoundStep.ZERO);
            last.merge(state.key().chainId(), at, BinaryOperator.maxBy(Comparator.naturalOrder()));
        }
        return last;
    }

    /** The answers of the status: whether the cluster is healthy, and whether each chain signs and can be read. */
    void ofStatus(Supplier<ClusterReport> status) {
        metrics.gauge(
                MetricFamily.CLUSTER_HEALTHY.series(),
                () -> status.get().health().healthy() ? 1 : 0);
        metrics.gauges(
                MetricFamily.CHAIN_STATE,
                readings -> status.get().chains().forEach(chain -> readings.add(1, chain.chainId(), chain.state())));
        Map<MetricFamily, ToLongBiFunction<Assessment, ChainStatus>> ofChain = Map.of(
                MetricFamily.CHAIN_RPC_FAILING, (cluster, chain) -> cluster.rpcFails(chain.chainId()) ? 1 : 0,
                MetricFamily.CHAIN_WAITING, (_, chain) -> chain.waits() ? 1 : 0,
                MetricFamily.STANDBY_NODES_UNFIT, (cluster, chain) -> cluster.unfitStandbys(chain.chainId()));
        ofChain.forEach((family, value) -> metrics.gauges(family, readings -> {
            Assessment cluster = status.get().assessment();
            cluster.expected().forEach(chain -> readings.add(value.applyAsLong(cluster, chain), chain.chainId()));
        }));
        ofSlashing(status);
        ofUpgrades(status);
        ofProblems(status);
    }

    private void ofProblems(Supplier<ClusterReport> status) {
        metrics.gauges(
                MetricFamily.PROBLEM,
                readings -> status.get().overview().problems().stream()
                        .map(problem -> Map.entry(
                                Concern.ofWord(problem.concern()),
                                Objects.requireNonNullElse(problem.subject().chain(), "")))
                        .distinct()
                        .forEach(row -> readings.add(1, row.getKey().word(), severity(row.getKey()), row.getValue())));
        metrics.gauges(
                MetricFamily.CONCERN_PATIENCE,
                readings -> Stream.of(Concern.values())
                        .forEach(row -> readings.add(row.patience().toSeconds(), row.word(), severity(row))));
    }

    private static String severity(Concern concern) {
        return concern.severity().name().toLowerCase(Locale.ROOT);
    }

    private void ofUpgrades(Supplier<ClusterReport> status) {
        Map<MetricFamily, Function<ChainUpgrade, Optional<Double>>> ofUpgrade = Map.of(
                MetricFamily.UPGRADE_HEIGHT, upgrade -> Optional.of((double) upgrade.height()),
                MetricFamily.UPGRADE_SECONDS,
                        upgrade -> Optional.ofNullable(upgrade.inMs()).map(ms -> ms / MILLIS));
        ofUpgrade.forEach((family, value) -> metrics.gauges(
                family,
                readings -> status.get()
                        .chains()
                        .forEach(chain -> Optional.ofNullable(chain.upgrade())
                                .flatMap(value)
                                .ifPresent(number -> readings.add(number, chain.chainId())))));
    }

    /** A chain has these series only while its count is known. */
    private void ofSlashing(Supplier<ClusterReport> status) {
        Supplier<Stream<ChainStatus>> known =
                () -> status.get().chains().stream().filter(chain -> chain.slashing() != null);
        metrics.gauges(
                MetricFamily.SLASHING_STANDING,
                readings -> known.get()
                        .forEach(chain -> readings.add(
                                1, chain.chainId(), chain.slashing().standing())));
        Map<MetricFamily, Function<JailDistance, Optional<? extends Number>>> inSet = Map.of(
                MetricFamily.SLASHING_MISSED, jail -> Optional.of(jail.missed()),
                MetricFamily.SLASHING_ESTIMATED, jail -> Optional.of(jail.estimated() ? 1 : 0),
                MetricFamily.SLASHING_ALLOWED, jail -> Optional.of(jail.allowed()),
                MetricFamily.JAIL_SECONDS,
                        jail -> Optional.ofNullable(jail.jailInMs()).map(ms -> ms / MILLIS));
        inSet.forEach((family, value) -> metrics.gauges(
                family,
                readings -> known.get()
                        .filter(chain -> chain.slashing().inSet())
                        .forEach(chain -> value.apply(chain.slashing())
                                .ifPresent(number -> readings.add(number.doubleValue(), chain.chainId())))));
    }

    /** From the member's own watch, because an overloaded leader may not answer the other members' status calls. */
    void ofCommitCheck(CommitWatch commits) {
        metrics.gauges(
                MetricFamily.COMMIT_CHECK_LAGS,
                readings -> commits.watched().forEach(chain -> readings.add(commits.lags(chain) ? 1 : 0, chain)));
    }

    /** How many members may fail, as the leader's status says it. */
    void ofTolerance(Supplier<ClusterReport> status) {
        metrics.gauges(MetricFamily.FAILURES_TOLERATED, readings -> {
            ClusterReport report = status.get();
            // A single member never tolerates a failure, and an alert about that would never end.
            if (report.self().equals(report.leader()) && report.voters().size() > 1) {
                readings.add(Math.max(0, report.assessment().tolerance().mayFail()));
            }
        });
    }

    /** This member's threshold keys. A key that is sealed or not enrolled has no series, so that it raises no alert. */
    void ofShares(ClusterMember member, Supplier<List<ShareFacts>> shares) {
        Map<MetricFamily, ToLongFunction<ShareFacts>> ofShare = Map.of(
                MetricFamily.SHARES_THRESHOLD,
                ShareFacts::threshold,
                MetricFamily.SHARES_FITTING,
                share -> share.fitting().size(),
                MetricFamily.SHARES_UNFINISHED,
                share -> share.unfinished() ? 1 : 0,
                MetricFamily.SHARES_UNSAVED,
                share -> share.unsaved() ? 1 : 0,
                MetricFamily.SHARES_FORMER_HOLDERS,
                share -> share.formerHolders().size());
        ofShare.forEach((family, value) -> metrics.gauges(family, readings -> {
            Set<ConsensusPublicKey> inUse = member.ledger().keys().stream()
                    .filter(state -> !state.sealed())
                    .map(state -> state.key().publicKey())
                    .collect(Collectors.toSet());
            for (ShareFacts share : shares.get()) {
                ConsensusPublicKey key = ConsensusPublicKey.ofHex(share.publicKey());
                if (inUse.contains(key)) {
                    readings.add(
                            value.applyAsLong(share), ConsensusAddress.of(key).hex());
                }
            }
        }));
    }

    void ofLinks(Supplier<List<LinkStatus>> links) {
        metrics.links(links);
    }

    /**
     * The space that the log and the snapshots take. It is read at regular intervals and not when the metrics are
     * requested, because a slow disk must not hold up the thread that answers.
     *
     * @param source reads the sizes of the files
     */
    void ofRaftSpace(Supplier<RaftSpace> source, ScheduledExecutorService scheduler) {
        AtomicReference<RaftSpace> space = new AtomicReference<>(RaftSpace.NONE);
        PeriodicCheck.startNow(scheduler, SPACE_CHECK_INTERVAL, "the log size check", () -> space.set(source.get()));
        metrics.gauge(MetricFamily.LOG_SIZE.series(), () -> space.get().logBytes());
        metrics.gauge(MetricFamily.SNAPSHOT_SIZE.series(), () -> space.get().snapshotBytes());
    }

    /** @param space null if the space was never read */
    void ofDisk(Supplier<MemberFacts.Disk> space) {
        metrics.gauge(
                MetricFamily.DISK_FREE.series(),
                () -> Optional.ofNullable(space.get())
                        .map(MemberFacts.Disk::freeBytes)
                        .orElse(-1L));
        metrics.gauge(
                MetricFamily.DISK_AT_FLOOR.series(),
                () -> Optional.ofNullable(space.get())
                        .filter(disk -> disk.state().equals(MemberFacts.Disk.FLOOR))
                        .map(_ -> 1)
                        .orElse(0));
    }

    void ofAudit(AuditLog audit) {
        metrics.gauge(MetricFamily.AUDIT_SEQ.series(), () -> audit.head().seq());
        metrics.gauge(MetricFamily.AUDIT_WAITING.series(), audit::waiting);
        metrics.gauge(MetricFamily.AUDIT_LOST.series(), () -> audit.alarms().lost());
        metrics.gauge(MetricFamily.AUDIT_FAILURES.series(), () -> audit.alarms().failures());
        metrics.gauge(MetricFamily.CONFLICTS.series(), () -> audit.alarms().conflicts());
    }
}
