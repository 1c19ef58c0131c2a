package io.raftkms.chaos.simulation;

import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.cluster.Submission;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.RemedyReport;
import io.raftkms.signer.admin.report.ChainFacts;
import io.raftkms.signer.admin.report.ClusterHealth;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.DefinedChain;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.Overview;
import io.raftkms.signer.admin.report.ProblemReport;
import io.raftkms.signer.admin.report.ProcedureFacts;
import io.raftkms.signer.admin.report.RelayReport;
import io.raftkms.signer.daemon.chain.ChainReaders;
import io.raftkms.signer.daemon.chain.CommitWatch;
import io.raftkms.signer.marks.origin.FirstMarks;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A {@link World} under the program's own watches and judge. The watches read the model's RPC and the real ledger, and the
 * report travels as JSON. Only the links' reports are modeled.
 */
@NullMarked
final class WatchedWorld {
    private static final int TICKS_PER_SECOND = 4;

    final World world;
    private final int members;
    private final ChainDefinition definition;
    private CommitWatch watch;
    private List<LinkFacts> links = List.of();
    private Instant linksHeard;

    /** The key is enrolled for a new chain, and the nodes have started. */
    WatchedWorld(Fixtures fixtures, Layout layout, boolean needed, long seed) throws IOException {
        this(new World(fixtures, layout, needed, false, new Random(seed)), 1);
        world.leader.submit(new Command.Enrol(fixtures.key, new Enrolment.NewChain(world.chain.openHeight())));
        world.startNodes(World.Signer.CLUSTER, false);
    }

    /** @param members how many members answer; the first one leads, and holds the direct links */
    WatchedWorld(World world, int members) {
        this.world = world;
        this.members = members;
        definition = new ChainDraft(
                        Fixtures.CHAIN, world.fixtures.key.publicKey().hex(), null)
                .relays(world.rpc.sources().relays().stream()
                        .map(node -> new ChainDefinition.RelayNode(node.relay(), 26_658, node.port()))
                        .toList())
                .sharedKey(world.layout.nodes() > 1)
                .definition();
        world.leader.submit(new Command.FinalizeUpgrade(KnownVersions.newest()));
        linksHeard = world.now;
        watch = newWatch();
    }

    /** The next leader has the ledger, and has seen nothing of the chain. */
    void changeLeader() {
        watch = newWatch();
    }

    void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            world.run(TICKS_PER_SECOND);
            watch.check(world.rpc.mode() == ModelRpc.Mode.ABSENT ? List.of() : List.of(world.rpc.sources()));
            if (world.linked) {
                links = world.nodes.surviving().stream().map(world.nodes::link).toList();
                linksHeard = world.now;
            }
        }
    }

    void setRelaysRunning(boolean running) {
        world.linked = running;
        world.nodes.started().forEach(node -> world.chain.setConnected(node, running));
    }

    Overview status() {
        return report().overview();
    }

    ClusterReport report() {
        List<ClusterReport.Member> all = Stream.of("a", "b", "c")
                .limit(members)
                .map(name -> new ClusterReport.Member(
                        name,
                        "0" + name,
                        name + ":26670",
                        name.equals("a") ? "leader" : "follower",
                        true,
                        0L,
                        0L,
                        facts(name.equals("a")),
                        false))
                .toList();
        List<KeyReport> keys = LedgerReport.keys(world.leader.ledger);
        ClusterHealth healthy = ClusterHealth.of(Optional.empty());
        ClusterReport report =
                new ClusterReport(true, null, null, "c", "a", "a", 1, 1, 1, all, keys, List.of(), healthy, null);
        return AdminJson.read(AdminJson.bytes(report), ClusterReport.class);
    }

    private MemberFacts facts(boolean leads) {
        boolean relayed = world.layout.relayedRpc();
        KeyId key = world.fixtures.key;
        FirstMarks home = world.leader.firstMarks;
        Advice enrolling = home.advice(key);
        ChainFacts chains = new ChainFacts(
                true,
                leads ? watch.observations() : List.of(),
                world.leader.state().isPresent()
                        ? List.of()
                        : List.of(new ChainFacts.NotEnrolled(
                                Fixtures.CHAIN, enrolling.sentence(), RemedyReport.of(enrolling))),
                List.of(),
                world.chainInFile ? List.of() : List.of(DefinedChain.of(definition, List.of(), null)),
                List.of(),
                home.isRecovered(key)
                        ? List.of(new ChainFacts.Recovered(
                                Fixtures.CHAIN,
                                ConsensusAddress.of(key.publicKey()).hex()))
                        : List.of(),
                ProcedureFacts.of(world.leader.ledger, home.recovered(), List.of(), List.of(), List.of()),
                null);
        return new MemberFacts(
                "1",
                relayed || !leads ? List.of() : links,
                List.of(MemberFacts.Key.of(world.fixtures.key, true)),
                null,
                null,
                null,
                null,
                null,
                List.of(),
                "a",
                IntStream.range(0, relayed ? links.size() : 0)
                        .mapToObj(this::relay)
                        .toList(),
                "raftkms.toml",
                chains,
                List.of(),
                null,
                null,
                null,
                null,
                watch.warnings().stream().map(ProblemReport::of).toList());
    }

    private RelayReport relay(int node) {
        long heardMs = Duration.between(linksHeard, world.now).toMillis();
        return new RelayReport(
                "val-" + node,
                "node-" + node,
                "1",
                heardMs,
                null,
                List.of(links.get(node)),
                List.of(),
                null,
                node,
                List.of(links.get(node).chainId()),
                null,
                null,
                null);
    }

    private CommitWatch newWatch() {

        ChainReaders readers = new ChainReaders(
                List::of,
                id -> Optional.of(definition),
                (relay, id, question, limit) -> world.linked
                        ? world.rpc.askRelay(relay, id, question, limit)
                        : CompletableFuture.failedFuture(new IOException("the relay is not connected")));
        InstantSource time = () -> world.now;
        return new CommitWatch(
                member(),
                readers,
                (series, count) -> {},
                () -> TimeUnit.MILLISECONDS.toNanos(time.millis()),
                time.withZone(ZoneOffset.UTC),
                Runnable::run,
                () -> false);
    }

    private ClusterMember member() {
        return (ClusterMember) Proxy.newProxyInstance(
                ClusterMember.class.getClassLoader(),
                new Class<?>[] {ClusterMember.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "leadership" -> new Leadership(RaftRole.LEADER, Optional.empty(), 1, true);
                    case "ledger" -> world.leader.ledger;
                    case "submit" ->
                        CompletableFuture.completedFuture(
                                new Submission.Applied(world.leader.apply((Command) arguments[0]), 1, 1));
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }
}
