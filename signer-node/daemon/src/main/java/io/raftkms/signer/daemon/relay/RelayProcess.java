package io.raftkms.signer.daemon.relay;

import com.codahale.metrics.Counter;
import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.Silence;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.HostNames;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.peer.RelayChannel;
import io.raftkms.consensus.peer.TrustExchange;
import io.raftkms.consensus.storage.TrustFile;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.consensus.tls.RelayTls;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.MissReason;
import io.raftkms.signer.admin.api.RelayState;
import io.raftkms.signer.admin.api.ReloadReport;
import io.raftkms.signer.admin.report.AuthorityFacts;
import io.raftkms.signer.admin.report.FromRelay;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.admin.report.RelayChain;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.daemon.JavaWatch;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.daemon.admin.AdminServer;
import io.raftkms.signer.daemon.admin.RelayRoutes;
import io.raftkms.signer.daemon.authority.RelaySuccession;
import io.raftkms.signer.daemon.metrics.CollectorPauses;
import io.raftkms.signer.daemon.metrics.LinkMetrics;
import io.raftkms.signer.daemon.metrics.MetricFamily;
import io.raftkms.signer.daemon.metrics.MetricRegistry;
import io.raftkms.signer.daemon.missed.JournalCursor;
import io.raftkms.signer.daemon.missed.RequestJournal;
import io.raftkms.signer.home.relay.RelayNodes;
import io.raftkms.signer.home.relay.RelayStart;
import io.raftkms.signer.home.relay.SavedChains;
import io.raftkms.signer.home.relay.SavedKeys;
import io.raftkms.signer.marks.rpc.LoopbackRpc;
import io.raftkms.signer.signing.keys.IdentityKeyFile;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.ProcessGroups;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.leader.ClusterSignatureService.HoldLimits;
import io.raftkms.signer.signing.leader.Contradictions;
import io.raftkms.signer.signing.leader.DeclaredNodes;
import io.raftkms.signer.signing.leader.RelayRehearsal;
import io.raftkms.signer.signing.leader.RelaySignatureService;
import io.raftkms.signer.signing.link.DecisionLog;
import io.raftkms.signer.signing.link.LeaderWatch;
import io.raftkms.signer.signing.link.LinkState;
import io.raftkms.signer.signing.link.LinkStatus;
import io.raftkms.signer.signing.link.LinkTimings;
import io.raftkms.signer.signing.link.OwnContradictions;
import io.raftkms.signer.signing.link.ValidatorLinks;
import io.raftkms.signer.signing.link.ValidatorLinks.LinkCollaborators;
import io.raftkms.signer.signing.reason.Reason;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running relay. It has no state that matters: it can be killed, restarted and copied at any time.
 *
 * <p>Its links are those of a member, with one difference: they stay with their node while the cluster has no leader,
 * because the node has no other signer to turn to.
 */
public final class RelayProcess implements AutoCloseable {
    public static final Logger LOG = LoggerFactory.getLogger(RelayProcess.class);
    /** Members drop a report that is too long, and one cause can give a warning for each of 200 chains. */
    private static final int MOST_WARNINGS = 20;

    private static final Duration PROBE_STEP = Duration.ofSeconds(2);
    /** At a start, the connections to the members have the processors to themselves for at most this long. */
    private static final Duration HEAD_START = Duration.ofMillis(1500);

    /** About the time from the end of a relay until its next process has read the configuration. */
    private static final Duration LAUNCH = Duration.ofSeconds(2);

    /** One thread, for timers and for the replies of members; no task on it may wait. */
    private final ScheduledExecutorService timer = DaemonThreads.timer("relay");

    private final ExecutorService files = DaemonThreads.pool("relay-files", 1);
    private final JavaWatch javaWatch = JavaWatch.start(timer, files);
    private final ScheduledExecutorService handshakes = DaemonThreads.timer("relay-ca");
    private final MetricRegistry metrics = new MetricRegistry();
    private final CollectorPauses pauses = new CollectorPauses(metrics);
    private final LinkMetrics linkMetrics = LinkMetrics.ofRelay(metrics);
    private final Counter secondAsks = metrics.counter(MetricFamily.RELAY_SECOND_ASKS.series());
    private final RelayConfiguration configuration;
    private final RelayTls tls;
    private final Clock clock;
    private final List<RelayChain> chainsAtStart;
    private final RecalledKeys recalled;
    private final KnownMembers members;
    private final TrustExchange trust;
    private final ValidatorLinks links;
    private final RequestJournal journal;
    private final RelayLinks nodes;
    private final NodeReads reads;
    private final MemberQuestions questions;
    private final RelayReadiness readiness;
    private final AlwaysThere watch = new AlwaysThere();
    private final RelayAdmin admin;
    private final RelayUpdate update;
    /** Whether the process that this one replaces still speaks for the relay. */
    private volatile boolean waiting;
    /** The links before they were handed over. A link that is closed for that reason is not a fault to report. */
    private volatile Optional<List<LinkStatus>> handedOver = Optional.empty();

    /**
     * Starts a relay and returns when it answers on its ports, also if no member answers yet. It serves the chains that it can, and reports
     * the others.
     *
     * @param version of the program, for reports
     * @throws MemberFaultException if its TLS material cannot be used
     * @throws KeyFaultException if the key of its certificate cannot be used
     * @throws CommandException if the HTTP port cannot be opened, or if it has only the chains of its file and can
     *     serve none of them
     */
    public static RelayProcess start(RelayConfiguration configuration, String version, Clock clock, SecureRandom random)
            throws MemberFaultException, KeyFaultException {
        long launchedNanos = System.nanoTime() - LAUNCH.toNanos();
        RelayProcess relay = new RelayProcess(configuration, RelayStart.loadTls(configuration, clock), clock, random);
        try {
            relay.admin.choosePort(OptionalInt.empty());
            relay.connect(version, random.nextInt());
            relay.members.awaitFirstOutcome(HEAD_START);
            relay.listen();
            relay.journal.took("", MissReason.RELAY_SILENT, System.nanoTime() - launchedNanos);
            if (relay.nodes.plan().nodes().isEmpty()) {
                // With nodes, their votes would have to share the processor with this.
                DaemonThreads.start("warm-up", () -> RelayRehearsal.run(relay.timer, random));
            }
        } catch (RuntimeException failed) {
            relay.close();
            throw failed;
        }
        return relay;
    }

    /**
     * Starts the relay of a {@link Successor}, and returns when it is warm. It fails as {@link #start} does, and the process
     * must exit then.
     */
    public static RelayProcess startBeside(
            int inheritedPort, RelayConfiguration configuration, String version, Clock clock, SecureRandom random)
            throws MemberFaultException, KeyFaultException {
        if (!configuration.mistakes().isEmpty()) {
            throw new CommandException(Problem.failures(configuration.file(), configuration.mistakes()));
        }
        RelayProcess relay = new RelayProcess(configuration, RelayStart.loadTls(configuration, clock), clock, random);
        relay.waiting = true;
        // Dial only after a member has answered: older nodes lose 3 s on each dead connection in their queue.
        relay.recalled.forget(_ -> true);
        relay.admin.choosePort(OptionalInt.of(inheritedPort));
        relay.admin.rehearse();
        RelayRehearsal.run(relay.timer, random);
        relay.connect(version, random.nextInt());
        return relay;
    }

    /** @param exit ends the process after an update, when its nodes have the new process */
    public void onReplaced(Runnable exit) {
        CompletableFuture<Void> unused = update.replaced().thenRun(() -> {
            handedOver = Optional.of(links.status());
            try {
                links.stopBetweenHeights();
            } finally {
                exit.run();
            }
        });
    }

    private RelayProcess(RelayConfiguration configuration, RelayTls tls, Clock clock, SecureRandom random) {
        this.configuration = configuration;
        this.tls = tls;
        this.clock = clock;
        admin = new RelayAdmin(configuration, this::adminServer);
        update = new RelayUpdate(configuration, admin::port);
        tls.trust().keepIn(configuration.home().resolve(TrustFile.NAME));
        chainsAtStart = SavedChains.of(configuration).read();
        recalled = new RecalledKeys(SavedKeys.of(configuration, files), chainsAtStart);
        members = new KnownMembers(
                configuration,
                tls.identity(),
                RelayStart.savedMembers(configuration, files),
                recalled,
                address -> RelayChannel.open(address, tls, timer, timer),
                (from, to) -> tls.probe().start(from, to, PROBE_STEP),
                timer,
                System::nanoTime);
        // One member can tell a relay who the voters are, so the list would add nothing to the certificates.
        trust = new TrustExchange("relay-trust", tls.trust(), members::askForTrust, _ -> true);
        journal = RequestJournal.ofRelay(tls.identity().name(), System::nanoTime);
        PeriodicCheck.start(timer, RequestJournal.TICK, "the journal of requests", journal::tick);
        links = new ValidatorLinks(
                List.of(),
                new LinkCollaborators(
                        LinkTimings.standard(HoldLimits.HOLD),
                        journal.around(new RelaySignatureService(
                                members, timer, System::nanoTime, secondAsks::inc, admin::instance)),
                        watch,
                        List.of(
                                new DecisionLog(),
                                linkMetrics,
                                new OwnContradictions(new Contradictions(DeclaredNodes.NONE, this::contradicted))),
                        clock,
                        HostNames.ofTheSystem()::addresses,
                        _ -> true,
                        _ -> false),
                random,
                new Silence());
        IdentityKeyFile identityKeys = new IdentityKeyFile(new SecretFile(ProcessGroups.ofThisProcess()));
        nodes = new RelayLinks(configuration, chainsAtStart, tls.identity(), identityKeys, links, this::serve);
        readiness = new RelayReadiness(nodes::plan, members, links::status);
        reads = new NodeReads(
                asked -> LoopbackRpc.read(asked.chainId(), asked.port(), asked.question()),
                port -> nodes.plan().dials(port),
                NodeReads.LEARNING);
        ScheduledExecutorService reading = DaemonThreads.timer("relay-rpc");
        questions = new MemberQuestions(
                reads, address -> RelayChannel.open(address, tls, reading, reading), reading, random::nextLong);
    }

    /** A chain that has no node here any more leaves the metrics. */
    private void serve(List<ValidatorSettings> next) {
        Set<String> gone = nodes.plan().nodes().stream()
                .map(ValidatorSettings::chainId)
                .collect(Collectors.toCollection(HashSet::new));
        next.forEach(node -> gone.remove(node.chainId()));
        linkMetrics.removeChains(gone);
        members.serve(next);
    }

    private void connect(String version, int process) {
        members.limitKeyCheck(HoldLimits.HOLD);
        requireSomethingToServe(nodes.start(recalled.networks()));
        SavedChains.of(configuration).createIfMissing();
        reads.follow(chainsAtStart);
        trust.start();
        new RelaySuccession(tls, configuration.tls(), () -> RelayStart.membersAtStart(configuration), clock)
                .start(handshakes);
        members.onAskingChange(questions::fetchFrom);
        members.onNetworkChange(networks -> files.execute(() -> {
            nodes.followNetworks(networks);
            members.linked(networks);
        }));
        members.start(
                (JournalCursor cursor) -> FromRelay.current(
                                version,
                                LinkFacts.of(handedOver.orElseGet(links::status), clock.instant()),
                                warnings(members.warningsForMembers()),
                                admin.instance(),
                                process)
                        .withWaiting(waiting)
                        .withMeasurements(
                                AuthorityFacts.of(tls.issuer(), tls.authorities()),
                                members.unreachableForMembers(),
                                journal.page(cursor.from(), cursor.most(), Set.of())),
                watch::keysChanged,
                chainsAtStart,
                chains -> {
                    reads.follow(chains);
                    files.execute(() -> {
                        nodes.follow(chains);
                        SavedChains.of(configuration).write(chains);
                    });
                });
    }

    /** A relay that follows the cluster may get its first chain at any time. Any other would run for nothing. */
    private void requireSomethingToServe(List<Failure> keyFaults) {
        RelayNodes plan = nodes.plan();
        if (tls.identity().selfSigned()
                || !chainsAtStart.isEmpty()
                || !plan.nodes().isEmpty()) {
            return;
        }
        List<Failure> failures = new ArrayList<>(plan.mistakes());
        plan.unserved().keySet().stream()
                .filter(chain -> !tls.identity().chains().contains(chain))
                .forEach(chain -> failures.add(RelayStart.lacksChain(tls.identity(), chain, configuration)));
        failures.addAll(keyFaults);
        if (!failures.isEmpty()) {
            throw new CommandException(failures);
        }
    }

    /** What only the relay can know, one sentence each. */
    private List<String> warnings(List<io.raftkms.consensus.message.Problem> aboutMembers) {
        List<String> all = new ArrayList<>(nodes.plan().problems());
        javaWatch
                .outdated()
                .ifPresent(seen -> all.add(seen + "; on the relay's host, run " + Remedy.named("relay update")));
        aboutMembers.forEach(problem -> all.add(problem.toString()));
        links.status().stream()
                .filter(link ->
                        link.state() == LinkState.DIALING && link.lastError().isPresent())
                .forEach(link -> RelayNodes.hiddenByUnit(link.address()).ifPresent(one -> all.add(one.toString())));
        if (all.size() <= MOST_WARNINGS) {
            return all;
        }
        List<String> first = new ArrayList<>(all.subList(0, MOST_WARNINGS));
        first.add((all.size() - MOST_WARNINGS) + " more warnings are not shown");
        return first;
    }

    RelayState state() {
        List<LinkStatus> nodeLinks = links.status();
        return new RelayState(
                readiness.whyNotReady().map(Reason::toString).orElse(null),
                nodeLinks.stream()
                        .map(link -> link.id() + ": " + link.state().name().toLowerCase(Locale.ROOT))
                        .toList(),
                warnings(members.warnings()),
                members.states(),
                nodeLinks.stream()
                        .map(link -> new RelayState.Node(
                                link.id().chainId(),
                                link.id().validator(),
                                link.state().text(),
                                link.lastError().orElse(null),
                                link.error().map(why -> why.code().word()).orElse(null)))
                        .toList(),
                readiness.obstacles());
    }

    /**
     * Applies the changed {@code [[validator]]} tables, identity keys and certificates. Blocks until the links that changed have ended.
     *
     * @throws CommandException with every reason why the files cannot be used; nothing has changed then, so a mistake
     *     never ends a link that signs
     */
    public ReloadReport reload() {
        if (update.isUnderWay()) {
            // The new process may have read the files already.
            throw new CommandException(MessageCode.RELOAD_NOT_NOW, "the relay is being updated");
        }
        Function<List<Problem>, CommandException> refusal =
                problems -> new CommandException(Problem.failures(configuration.file(), problems));
        RelayConfiguration next = ConfigurationFile.readRelay(configuration.file())
                .requireRelay(refusal)
                .configuration();
        List<Problem> mistakes = next.mistakes();
        if (!mistakes.isEmpty()) {
            throw refusal.apply(mistakes);
        }
        List<String> needsRestart = new ArrayList<>();
        if (!next.members().equals(configuration.members()) || !next.http().equals(configuration.http())) {
            needsRestart.add("[relay]");
        }
        if (!next.log().equals(configuration.log())) {
            needsRestart.add("[log]");
        }
        RelayTls material;
        try {
            material = RelayStart.loadTls(next, clock);
        } catch (MemberFaultException e) {
            throw new CommandException(e.fault(), e.getMessage(), e);
        } catch (KeyFaultException e) {
            throw new CommandException(List.of(e.failure()));
        }
        List<String> changed = new ArrayList<>(nodes.reload(next));
        if (!tls.isSameRelay(material)) {
            needsRestart.add("the files in tls/");
        } else if (!tls.sameAs(material)) {
            tls.use(material);
            changed.add("the files in tls/");
        }
        needsRestart.forEach(setting -> LOG.warn("a change to {} needs a restart", setting));
        return new ReloadReport(changed, needsRestart);
    }

    private AdminServer adminServer(Vertx vertx) {
        return AdminServer.ofRelay(
                vertx,
                () -> readiness.whyNotReady().map(Reason::toString),
                metrics::text,
                new RelayRoutes(this::state, this::reload, update::start, files));
    }

    void listen() {
        waiting = false;
        RelayIdentity identity = tls.identity();
        metrics.gauge(
                MetricFamily.RELAY_READY.series(), () -> readiness.whyNotReady().isEmpty() ? 1 : 0);
        metrics.gauge(
                MetricFamily.RELAY_CLUSTER_READY.series(),
                () -> members.whyNoCluster().isEmpty() ? 1 : 0);
        metrics.gauges(
                MetricFamily.RELAY_CHAIN_NOT_READY,
                readings -> readiness
                        .chains()
                        .forEach((chain, why) ->
                                readings.add(1, chain, why.code().word())));
        linkMetrics.watch(links::status);
        metrics.gauge(MetricFamily.RELAY_MEMBERS.series(), members::answeringCount);
        metrics.gauge(
                MetricFamily.RELAY_CERTIFICATE_LEFT.series(),
                () -> Duration.between(clock.instant(), tls.identity().until()).toSeconds());
        admin.listen();
        LOG.info(
                "relay {} runs as instance {}; health and metrics: http://{}/readyz",
                identity.name(),
                admin.instance(),
                new SocketAddressText(configuration.http().host(), admin.port()));
        if (identity.selfSigned()) {
            LOG.info(
                    "if the members refuse this relay, admit the relay by running this on a member: {}",
                    identity.admittingCommand());
        }
    }

    /** The port of {@code /readyz} and {@code /metrics}. */
    public int httpPort() {
        return admin.port();
    }

    /** Answers the outstanding requests, then ends. */
    @Override
    public void close() {
        update.close();
        links.close();
        trust.close();
        members.close();
        questions.close();
        pauses.close();
        admin.close();
        handshakes.shutdownNow();
        timer.shutdownNow();
        files.shutdown();
    }

    /** Lets links dial as quickly as those of a leader, and never leave their node for lack of a leader. */
    private static final class AlwaysThere implements LeaderWatch {
        private volatile Runnable listener = () -> {};

        @Override
        public boolean leaderHeard() {
            return true;
        }

        @Override
        public boolean leading() {
            return true;
        }

        @Override
        public boolean takesOver() {
            return false;
        }

        @Override
        public void onChange(Runnable links) {
            listener = links;
        }

        void keysChanged() {
            listener.run();
        }
    }

    private void contradicted(String chainId, String node, HeightRoundStep at) {
        linkMetrics.contradicted(chainId);
        LOG.warn("[{}@{}] conflicting request: the node already has a different signature at {}", chainId, node, at);
    }
}
