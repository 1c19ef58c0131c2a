package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.cluster.RatisClusterMember;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ReloadReport;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.calls.AdminTransport;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.daemon.admin.AdminServer;
import io.raftkms.signer.daemon.admin.CommandForwarding;
import io.raftkms.signer.daemon.admin.ConfirmCommands;
import io.raftkms.signer.daemon.admin.DefinitionCommands;
import io.raftkms.signer.daemon.admin.ExitCommands;
import io.raftkms.signer.daemon.admin.ExportCommands;
import io.raftkms.signer.daemon.admin.FileChains;
import io.raftkms.signer.daemon.admin.ForwardedCommands;
import io.raftkms.signer.daemon.admin.GroupCommands;
import io.raftkms.signer.daemon.admin.GuessCommands;
import io.raftkms.signer.daemon.admin.LeadershipCommands;
import io.raftkms.signer.daemon.admin.LedgerCommands;
import io.raftkms.signer.daemon.admin.MemberRoutes;
import io.raftkms.signer.daemon.admin.MissedRoutes;
import io.raftkms.signer.daemon.admin.MovePlans;
import io.raftkms.signer.daemon.admin.NotifyRoutes;
import io.raftkms.signer.daemon.admin.PageRoutes;
import io.raftkms.signer.daemon.admin.PlanCommands;
import io.raftkms.signer.daemon.admin.Planning;
import io.raftkms.signer.daemon.admin.RecoveryCommands;
import io.raftkms.signer.daemon.admin.RelayAdmissions;
import io.raftkms.signer.daemon.admin.RelayReads;
import io.raftkms.signer.daemon.admin.ReturningChains;
import io.raftkms.signer.daemon.admin.RouteGroup;
import io.raftkms.signer.daemon.admin.ShownPositions;
import io.raftkms.signer.daemon.admin.ThresholdCommands;
import io.raftkms.signer.daemon.admin.UpgradeCommands;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.status.ClusterView;
import io.raftkms.signer.marks.exit.ExitRule;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the admin socket for commands and the HTTP port for reports, with the handlers of all routes. */
final class AdminSide {
    private static final Logger LOG = LoggerFactory.getLogger(AdminSide.class);
    private static final long CLOSE_SECONDS = 2;

    private AdminSide() {}

    /** @throws CommandException if the socket or the port cannot be opened */
    static void open(
            Startup startup, MemberParts parts, StatusParts status, RouteGroup keyPush, Supplier<ReloadReport> reload) {
        Vertx vertx = AdminTransport.vertx();
        startup.open()
                .onClose(() ->
                        vertx.close().toCompletionStage().toCompletableFuture().get(CLOSE_SECONDS, TimeUnit.SECONDS));
        List<RouteGroup> handlers = handlers(startup, parts, status, keyPush, reload);
        AdminServer admin = startup.open().add(AdminServer.of(vertx, status.view(), startup.metrics(), handlers));
        status.facts().listensOn(listen(admin, startup.configuration()));
    }

    /** Opens both sides and logs where they are. Returns the address of the HTTP server. */
    static SocketAddressText listen(AdminServer admin, Configuration configuration) {
        admin.listenSocket(configuration.admin().socket());
        String host = configuration.http().listen().host();
        int port = admin.listenHttp(
                configuration.http().listen(), configuration.http().isChosen(), "listen in [http]");
        LOG.info(
                "web UI: http://{}:{}/, command socket: {}",
                host,
                port,
                configuration.admin().socket());
        return new SocketAddressText(host, port);
    }

    private static List<RouteGroup> handlers(
            Startup startup, MemberParts parts, StatusParts status, RouteGroup keyPush, Supplier<ReloadReport> reload) {
        ClusterParts cluster = parts.cluster();
        RatisClusterMember member = cluster.member();
        String clusterId = cluster.settings().clusterId();
        MemberKeys keys = parts.keys();
        SigningParts signing = parts.signing();
        LinkParts links = parts.links();
        ClusterView view = status.view();
        BiConsumer<KeyId, List<Statement>> stated = (key, statements) -> {
            cluster.auditStatements(key, statements);
            if (statements.contains(Statement.NOT_ROLLED_BACK)) {
                signing.confirmations().ruleOutRollback(key);
            }
        };
        LedgerCommands commands = new LedgerCommands(
                member,
                view,
                () -> withoutNextKeys(keys, member.ledger()),
                new Planning(
                        member,
                        () -> FirstMarks.of(startup.configuration().home()),
                        signing.readers(),
                        startup.open().addThreads(Executors.newCachedThreadPool(DaemonThreads.named("plan"))),
                        startup.clock()),
                (key, cleared) -> {
                    stated.accept(key, cleared.statements());
                    cleared.operatorsWord().ifPresent(word -> cluster.auditOverride(key, word));
                });
        ExportSignatures signatures = new ExportSignatures(
                keys::find, member::ledger, startup.configuration().tls(), startup.random());
        Function<KeyId, ExitRule.Home> homes = key -> ExportCommands.home(
                startup.configuration().home(),
                key,
                signing.signedHeights().isAheadOfLedger(key),
                signing.signedHeightsFile().filter(file -> file.isRestored(key)).isPresent());
        ExportCommands exports = new ExportCommands(
                member,
                commands,
                clusterId,
                signatures,
                signatures,
                signing.guesses()::beforeHandover,
                homes,
                startup.clock());
        FileChains fileChains = new FileChains(member, startup.configuration().file(), links.blocking());
        cluster.calls().serve(PeerCalls.FILE_CHAINS, fileChains);
        cluster.calls()
                .serve(
                        PeerCalls.SURVEYED_FACTS,
                        (_, _) -> view.factsAfter(cluster.shares().survey()));
        ShownPositions shown =
                new ShownPositions(member, cluster.settings().dataDirectory(), links.blocking(), startup.clock());
        cluster.calls().serve(PeerCalls.SHOWN_POSITION, shown);
        ReturningChains returning = new ReturningChains(
                member,
                commands,
                clusterId,
                startup.configuration().home(),
                keys::ids,
                (key, rpc) -> signing.readers().probe(key, rpc, startup.clock()),
                signing.confirmations()::confirm,
                startup.open().addThreads(Executors.newCachedThreadPool(DaemonThreads.named("recovery"))));
        return List.of(
                new CommandForwarding(member, view),
                router -> cluster.calls()
                        .serve(PeerCalls.COMMAND, new ForwardedCommands(member, router, cluster::auditForwarded)),
                new RecoveryCommands(member, commands, clusterId, keys::ids, returning::successor),
                returning,
                commands,
                new PlanCommands(member, view, commands, keys::resolve, shown),
                shown,
                new ConfirmCommands(member, commands, signing.confirmations(), stated),
                exports,
                new ExitCommands(
                        member, view, commands, exports, key -> keys.find(key).isPresent()),
                new MovePlans(member, cluster.definitions(), keys::resolve),
                new GuessCommands(member, commands, signing.run(), signing.signedGuesses()::provesUnsigned),
                new GroupCommands(member, view, cluster.shares()::survey),
                new ThresholdCommands(member, cluster.shares()),
                keyPush,
                new RelayAdmissions(
                        member, member.certificates(), cluster.definitions(), links.revoked(), links.blocking()),
                new RelayReads(cluster.peers().questions()),
                new UpgradeCommands(member, commands, KnownVersions.newest()),
                new DefinitionCommands(member, cluster.definitions(), links.blocking()),
                fileChains,
                new MissedRoutes(parts.chains().missed()),
                new MissedRoutes.Week(parts.chains().missed(), view),
                new LeadershipCommands(member, view, parts.health().drain()),
                links.drills().routes(view),
                new NotifyRoutes(parts.notifier()),
                new PageRoutes(member, status.answers()),
                new MemberRoutes(
                        member, status.answers(), member.certificates(), reload, startup.clock(), links.blocking()));
    }

    /** Only the switch enrols the key of a pending rotation, so no command about marks can mean that key. */
    private static List<KeyId> withoutNextKeys(MemberKeys keys, LedgerState ledger) {
        List<KeyId> ids = new ArrayList<>(keys.ids());
        keys.definitions().values().stream()
                .flatMap(chain -> chain.rotated().stream())
                .map(ChainDefinition::key)
                .filter(next -> ledger.key(next).isEmpty())
                .forEach(ids::remove);
        return ids;
    }
}
