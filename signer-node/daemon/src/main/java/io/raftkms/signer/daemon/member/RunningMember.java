package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.signer.admin.api.MissReason;
import io.raftkms.signer.admin.api.ReloadReport;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.LogSettings;
import io.raftkms.signer.daemon.definitions.Definitions;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import io.raftkms.signer.daemon.notify.Notifier;
import io.raftkms.signer.home.definitions.AcceptedDefinitions;
import io.raftkms.signer.signing.SigningPhase;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.leader.Rehearsal;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A running member. Its constructor is the whole start: each step makes some parts from the parts before it. {@link
 * #close} closes them in reverse order.
 */
public final class RunningMember implements AutoCloseable {
    private final OpenParts open;
    private final MemberParts parts;
    private final MemberReload reload;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean started;

    /**
     * Starts a member and returns as soon as it serves requests, even if there is no leader yet.
     *
     * @param version of the program, for reports
     * @param failStop ends the process after a fatal fault
     * @param logLevel applies the log level of a reloaded configuration
     * @throws MemberFaultException if its files, ports or TLS material cannot be used
     * @throws KeyFaultException if a key cannot be used
     * @throws CommandException if the admin side cannot be opened
     */
    public static RunningMember start(
            Configuration configuration,
            String version,
            FailStop failStop,
            Clock clock,
            SecureRandom random,
            Consumer<LogSettings> logLevel)
            throws MemberFaultException, KeyFaultException {
        return start(configuration, version, failStop, clock, random, logLevel, configuration.warmUp());
    }

    static RunningMember start(
            Configuration configuration,
            String version,
            FailStop failStop,
            Clock clock,
            SecureRandom random,
            Consumer<LogSettings> logLevel,
            boolean warmUp)
            throws MemberFaultException, KeyFaultException {
        Startup startup =
                new Startup(configuration, version, failStop, clock, random, new SignerMetrics(), new OpenParts());
        try {
            return new RunningMember(startup, logLevel, warmUp);
        } catch (MemberFaultException | KeyFaultException | RuntimeException failed) {
            startup.open().close();
            throw failed;
        }
    }

    private RunningMember(Startup startup, Consumer<LogSettings> logLevel, boolean warmUp)
            throws MemberFaultException, KeyFaultException {
        open = startup.open();
        ClockWatch.awaitValidCertificate(startup.configuration(), startup.clock());
        HomeOwner.ifRootRuns(startup.configuration()).ifPresent(open::onClose);

        AcceptedDefinitions saved = AcceptedDefinitions.read(
                new DataDirectory(startup.configuration().dataDirectory()));
        KeyParts loaded = KeyParts.load(startup, saved);
        MemberKeys keys = loaded.keys();
        ClusterParts cluster = ClusterParts.join(startup, keys, saved);
        cluster.peers().serve(new Welcomes(cluster.member(), startup.configuration()));
        HealthParts health = HealthParts.watch(startup, keys, cluster);
        SigningParts signing = SigningParts.start(startup, keys, cluster);
        measureFsyncs(startup, cluster, health, signing);
        LinkParts links = LinkParts.prepare(startup, keys, cluster, health, signing);
        PlacementParts placement = PlacementParts.start(keys, cluster, health, signing, links.links());
        ChainParts chains = ChainParts.prepare(startup, keys, cluster, signing, links);
        Notifier notifier = open.add(new Notifier(
                cluster.member(),
                cluster.settings().clusterId(),
                startup.configuration().home(),
                chains.missed()::report,
                startup.clock()));
        parts = new MemberParts(keys, cluster, health, signing, links, placement, chains, notifier);

        StatusParts status = StatusParts.publish(startup, parts);
        notifier.start(status.view()::recent, cluster.calls());
        ChainUpdates updates = new ChainUpdates(loaded, parts, startup.metrics());
        reload = new MemberReload(startup.configuration(), loaded, parts, updates, logLevel);
        AdminSide.open(
                startup,
                parts,
                status,
                StoredKeyCommands.serve(startup, loaded, parts, updates, this::reload),
                this::reload);

        links.dial(startup, cluster);
        updates.start(open);
        if (!startup.configuration().isKeyless()) {
            placement.watchKeysAndLinks(cluster);
            chains.watch(startup, cluster);
            if (warmUp) {
                // Until then, the cluster needs the processor for its election.
                CompletableFuture<Void> unused =
                        cluster.member().firstLeaderCommit().thenRunAsync(() -> Rehearsal.warmUp(startup.random()));
            }
        }
        cluster.definitions().start();
        started = true;
    }

    private static void measureFsyncs(Startup startup, ClusterParts cluster, HealthParts health, SigningParts signing) {
        cluster.member().onFsync(nanos -> {
            startup.metrics().took(SigningPhase.FSYNC, nanos);
            health.disk().fsyncTook(nanos);
            signing.times().journal().took("", MissReason.SLOW_DISK, nanos);
        });
    }

    public Definitions definitions() {
        return parts.cluster().definitions();
    }

    public ClusterMember member() {
        return parts.cluster().member();
    }

    /**
     * Applies the changed configuration, keys and TLS files. Blocks until the links that changed have ended.
     *
     * @throws CommandException with every reason why they cannot be used; nothing has changed then
     */
    public ReloadReport reload() {
        if (!started || closed.get()) {
            throw new CommandException(MessageCode.RELOAD_NOT_NOW, "the member is starting or stopping");
        }
        return reload.reload();
    }

    /**
     * Shuts down in order. First leadership moves, while everything still works. Then outstanding requests end, idle
     * links are reset, Raft closes, and finally the ports close. Idempotent.
     */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            try {
                parts.cluster().member().prepareToStop();
                parts.placement().transfer().beforeStop(parts.health().successors());
                parts.links().relayed().stop().join();
            } finally {
                open.close();
            }
        }
    }
}
