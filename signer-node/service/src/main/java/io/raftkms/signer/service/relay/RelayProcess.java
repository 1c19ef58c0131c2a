package io.raftkms.signer.service.relay;

import com.codahale.metrics.Counter;
import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.Silence;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.HostNames;
import io.raftkms.consensus.names.HostPort;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.peer.RelayChannel;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.consensus.tls.RelayTls;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.service.admin.AdminServer;
import io.raftkms.signer.service.metrics.LinkMetrics;
import io.raftkms.signer.service.metrics.MetricFamily;
import io.raftkms.signer.service.metrics.MetricRegistry;
import io.raftkms.signer.service.relay.KnownMembers.SavedMembers;
import io.raftkms.signer.service.report.FromRelay;
import io.raftkms.signer.service.report.LinkFacts;
import io.raftkms.signer.signing.keys.IdentityKeyFile;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.ProcessGroups;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.leader.ClusterSignatureService.HoldLimits;
import io.raftkms.signer.signing.leader.RelaySignatureService;
import io.raftkms.signer.signing.link.DecisionLog;
import io.raftkms.signer.signing.link.LeaderWatch;
import io.raftkms.signer.signing.link.LinkMode;
import io.raftkms.signer.signing.link.LinkSettings;
import io.raftkms.signer.signing.link.LinkTimings;
import io.raftkms.signer.signing.link.ValidatorLinks;
import io.raftkms.signer.signing.link.ValidatorLinks.LinkCollaborators;
import io.raftkms.signer.signing.reason.Reason;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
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
    private static final Logger LOG = LoggerFactory.getLogger(RelayProcess.class);
    /** Linux has the name here. Asking Java for it can wait for a name server. */
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    /** One thread, for timers and for the replies of members; no task on it may wait. */
    private final ScheduledExecutorService timer = DaemonThreads.timer("relay");

    private final ExecutorService files = DaemonThreads.pool("relay-files", 1);
    private final MetricRegistry metrics = new MetricRegistry();
    private final LinkMetrics linkMetrics = LinkMetrics.ofRelay(metrics);
    private final Counter secondAsks = metrics.counter(MetricFamily.RELAY_SECOND_ASKS.series());
    private final KnownMembers members;
    private final ValidatorLinks links;
    private final RelayReadiness readiness;
    private final AlwaysThere watch = new AlwaysThere();
    private Optional<Vertx> http = Optional.empty();
    private int httpPort;
    /** No other process has this host name and this HTTP port, so they tell the copies of a relay apart. */
    private volatile String instance = "";

    /**
     * Starts a relay and returns at once, also if no member answers yet.
     *
     * @param version of the program, for reports
     * @throws MemberFaultException if its TLS material cannot be used
     * @throws KeyFaultException if a key of its links, or the key of its certificate, cannot be used
     * @throws CommandException if its certificate lacks a chain, or the HTTP port cannot be opened
     */
    public static RelayProcess start(RelayConfiguration configuration, String version, Clock clock, SecureRandom random)
            throws MemberFaultException, KeyFaultException {
        SecretFile secrets = new SecretFile(ProcessGroups.ofThisProcess());
        secrets.requirePrivate(configuration.tls().key());
        // The failed call names the cause, too, and is logged only once.
        RelayTls tls = RelayTls.load(configuration.tls(), clock, (fault, detail) -> LOG.debug(detail));
        List<LinkSettings> plan = new ArrayList<>();
        for (ValidatorSettings validator : configuration.validators()) {
            requireChain(tls.identity(), validator.chainId(), configuration);
            // Whether raw bytes are signed on a chain is for the leader to say.
            plan.add(validator.link(new IdentityKeyFile(secrets), LinkMode.ALL, true));
        }
        RelayProcess relay = new RelayProcess(configuration, tls, plan, clock, random);
        try {
            relay.listen(configuration, tls.identity(), clock);
            relay.connect(version, random.nextInt(), clock);
        } catch (RuntimeException failed) {
            relay.close();
            throw failed;
        }
        return relay;
    }

    private static void requireChain(RelayIdentity identity, String chainId, RelayConfiguration configuration) {
        if (!identity.chains().contains(chainId)) {
            throw new CommandException(
                    MessageCode.TLS_MISMATCH,
                    configuration.tls().certificate() + " allows " + String.join(", ", identity.chains())
                            + ", but a [[validator]] has chain " + chainId,
                    "correct its chain_id, or issue a certificate for all of the relay's chains, in the directory that holds the cluster's ca directory: raftkms cluster relay"
                            + " renew " + identity.name() + " --ca ca --out renewed"
                            + configuration.validators().stream()
                                    .map(validator -> " --chain-id " + validator.chainId())
                                    .distinct()
                                    .collect(Collectors.joining()));
        }
    }

    private RelayProcess(
            RelayConfiguration configuration, RelayTls tls, List<LinkSettings> plan, Clock clock, SecureRandom random) {
        members = new KnownMembers(
                configuration,
                new SavedMembers(configuration.home().resolve("members.json"), files),
                address -> RelayChannel.open(new HostPort(address.host(), address.port()), tls, timer, timer),
                timer,
                System::nanoTime);
        links = new ValidatorLinks(
                plan,
                new LinkCollaborators(
                        LinkTimings.standard(HoldLimits.HOLD),
                        new RelaySignatureService(members, timer, System::nanoTime, secondAsks::inc, () -> instance),
                        watch,
                        List.of(new DecisionLog(), linkMetrics),
                        clock,
                        HostNames.ofTheSystem()::addresses,
                        chain -> true,
                        chain -> false),
                random,
                new Silence());
        readiness = new RelayReadiness(configuration.validators(), members, links::status);
    }

    private void connect(String version, int process, Clock clock) {
        links.start();
        members.start(
                () -> new FromRelay(
                        version, LinkFacts.of(links.status(), clock.instant()), members.warnings(), instance, process),
                watch::keysChanged);
    }

    private void listen(RelayConfiguration configuration, RelayIdentity identity, Clock clock) {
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
                () -> Duration.between(clock.instant(), identity.until()).toSeconds());
        http = Optional.of(AdminServer.vertx());
        httpPort = AdminServer.ofRelay(http.get(), () -> readiness.whyNotReady().map(Reason::toString), metrics::text)
                .listenHttp(configuration.http(), configuration.isHttpChosen(), "http in [relay]");
        instance = hostName() + ":" + httpPort;
        LOG.info(
                "relay {} runs as instance {}; health and metrics: http://{}/readyz",
                identity.name(),
                instance,
                new SocketAddressText(configuration.http().host(), httpPort));
    }

    /** The port of {@code /readyz} and {@code /metrics}. */
    public int httpPort() {
        return httpPort;
    }

    private static String hostName() {
        try {
            return Files.readString(HOST_NAME).strip();
        } catch (IOException notLinux) {
            return "localhost";
        }
    }

    /** Answers the outstanding requests, then ends. */
    @Override
    public void close() {
        links.close();
        members.close();
        http.ifPresent(Vertx::close);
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
}
