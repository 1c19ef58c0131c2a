package io.raftkms.signer.lab.demo;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.home.OwnProgram;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.signing.link.LinkState;
import io.raftkms.signer.simulator.BenchReport;
import io.raftkms.signer.simulator.FirstSignature;
import io.raftkms.signer.simulator.NodeSettings;
import io.raftkms.signer.simulator.OneNodeLoad;
import io.raftkms.signer.simulator.SimulatedValidator;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Simulates three sites on one machine: three members with a {@link SiteNetwork} or delaying proxies between them, and a validator node in the
 * site of member a. At first member a does not run, so the link and leadership begin in the wrong places.
 */
public final class SitesRun {
    private static final String CHAIN = "sites-1";
    private static final double SIGNATURES_PER_SECOND = 20;
    private static final long HEIGHTS_TO_MEASURE = 100;
    /** As many heights as take a minute. */
    private static final long HEIGHTS_TO_SETTLE = 400;

    private static final int PORTS = 3;
    private static final List<String> FAR = List.of("b", "c");

    private final Path base;
    private final Duration roundTrip;
    private final Consumer<List<String>> clusterInit;
    private final Environment environment;
    private final PrintWriter say;

    /**
     * @param base an empty directory
     * @param clusterInit runs a raftkms command with these arguments
     */
    public SitesRun(
            Path base,
            Duration roundTrip,
            Consumer<List<String>> clusterInit,
            Environment environment,
            PrintWriter say) {
        this.base = base;
        this.roundTrip = roundTrip;
        this.clusterInit = clusterInit;
        this.environment = environment;
        this.say = say;
    }

    /**
     * Runs the simulation on the calling thread, which takes about two minutes. This process must be {@linkplain
     * SiteNetwork#isInNewNamespace in a new network namespace}.
     */
    public SitesReport runInNamespaces() throws IOException, InterruptedException {
        FirstSignature first = new FirstSignature(_ -> {});
        String host = SiteNetwork.address(0);
        NodeSettings node = NodeSettings.defaults("sites", new InetSocketAddress(host, 0), CHAIN);
        List<String> members = DemoCluster.NAMES.stream()
                .map(name -> name + "=" + SiteNetwork.address(DemoCluster.NAMES.indexOf(name)))
                .toList();
        try (SiteNetwork network = SiteNetwork.open(members.size(), (_, _) -> Optional.of(roundTrip));
                SimulatedValidator validator =
                        new SimulatedValidator(node, first, environment.random(), environment.clock())) {
            int port = ((InetSocketAddress) validator.listen(Duration.ZERO)).getPort();
            try (DemoCluster cluster = cluster(members, host + ":" + port)) {
                return measure(
                        cluster,
                        validator,
                        first,
                        name -> Stream.concat(
                                        network.enter(DemoCluster.NAMES.indexOf(name)).stream(),
                                        OwnProgram.start(cluster.home(name)).stream())
                                .toList());
            }
        }
    }

    /**
     * The same without privileges. Proxies do not delay the handshake of TCP, by which members measure their distance to
     * the node, so the far members are told their distance.
     */
    public SitesReport runWithProxies() throws IOException, InterruptedException {
        FirstSignature first = new FirstSignature(_ -> {});
        NodeSettings node = NodeSettings.defaults("sites", loopback(0), CHAIN);
        try (DelayingProxies proxies = new DelayingProxies(roundTrip);
                SimulatedValidator validator =
                        new SimulatedValidator(node, first, environment.random(), environment.clock())) {
            InetSocketAddress beside = (InetSocketAddress) validator.listen(Duration.ZERO);
            int ports = PORTS * DemoCluster.NAMES.size();
            List<Integer> free = FreePorts.take(ports + 1);
            int fromAfar = free.get(ports);
            proxies.open(loopback(fromAfar), beside);
            try (DemoCluster cluster = cluster(proxies, free, beside.getPort())) {
                for (String name : FAR) {
                    replace(cluster.home(name), "127.0.0.1:" + beside.getPort(), "127.0.0.1:" + fromAfar);
                }
                List<String> far = List.of("-Draftkms.simulated.distance.ms=" + roundTrip.toMillis());
                return measure(
                        cluster,
                        validator,
                        first,
                        name -> OwnProgram.start(cluster.home(name), FAR.contains(name) ? far : List.of()));
            }
        }
    }

    /** @param command starts the member of that name in its site */
    private SitesReport measure(
            DemoCluster cluster,
            SimulatedValidator validator,
            FirstSignature first,
            Function<String, List<String>> command)
            throws IOException, InterruptedException {
        // The first start of a cluster needs all of its members.
        for (String name : DemoCluster.NAMES) {
            replace(cluster.home(name), "profile = \"lan\"", "profile = \"region\"");
            cluster.start(name, command.apply(name));
        }
        cluster.enrol(CHAIN);
        cluster.stop("a");
        validator.refreshPublicKey();

        List<SitesReport.Stage> stages = new ArrayList<>();
        long height = 1;
        tell("members b and c are signing; the node is next to member a, which is stopped");
        stages.add(stage("without member a", cluster, load(validator, first, height, HEIGHTS_TO_MEASURE)));
        height += HEIGHTS_TO_MEASURE;
        cluster.start("a", command.apply("a"));
        tell("restarting member a; the node keeps requesting signatures for one minute");
        load(validator, first, height, HEIGHTS_TO_SETTLE);
        height += HEIGHTS_TO_SETTLE;
        stages.add(stage("a minute after it is back", cluster, load(validator, first, height, HEIGHTS_TO_MEASURE)));
        return new SitesReport("raftkms-bench-sites/1", (int) roundTrip.toMillis(), stages);
    }

    private BenchReport load(SimulatedValidator validator, FirstSignature first, long from, long heights)
            throws InterruptedException {
        BenchReport.Asked asked = new BenchReport.Asked(CHAIN, from, heights, SIGNATURES_PER_SECOND, 0);
        return new OneNodeLoad(validator, first, asked, environment.clock()).run(_ -> {});
    }

    private static SitesReport.Stage stage(String when, DemoCluster cluster, BenchReport load)
            throws InterruptedException {
        ClusterReport report = cluster.report(cluster.awaitLeader())
                .orElseThrow(() -> new CommandException(MessageCode.NO_LEADER, "the leader is unreachable"));
        String link = report.members().stream()
                .filter(member -> member.facts() != null
                        && member.facts().links().stream()
                                .anyMatch(one -> one.state().equals(LinkState.ADMITTED.text())))
                .map(ClusterReport.Member::name)
                .findFirst()
                .orElse("none");
        return new SitesReport.Stage(
                when, report.leader(), link, load.types().get("all"), load.refused() + load.invalid() + load.lost());
    }

    /** Binds each member to a loopback address of its own; the other members dial it through a proxy. */
    private DemoCluster cluster(DelayingProxies proxies, List<Integer> free, int validatorPort) throws IOException {
        List<String> members = new ArrayList<>();
        for (int i = 0; i < DemoCluster.NAMES.size(); i++) {
            int raft = free.get(PORTS * i);
            int peer = free.get(PORTS * i + 1);
            String bound = "127.0.0." + (i + 2);
            members.add(DemoCluster.NAMES.get(i) + "=127.0.0.1:" + raft + "," + peer + ",listen=" + bound + ",http="
                    + free.get(PORTS * i + 2));
            proxies.open(loopback(raft), new InetSocketAddress(bound, raft));
            proxies.open(loopback(peer), new InetSocketAddress(bound, peer));
        }
        return cluster(members, "127.0.0.1:" + validatorPort);
    }

    /** Makes homes with a throw-away key, and direct links to a validator node at {@code HOST:PORT}. */
    private DemoCluster cluster(List<String> members, String validator) throws IOException {
        String key = DemoCluster.newKey(base, environment.random()).toString();
        List<String> chain = List.of("--chain-id", CHAIN, "--validator", "tcp://" + validator, "--key", key);
        return DemoCluster.create(base, clusterInit, members, chain, environment.poller());
    }

    private static void replace(Path file, String text, String by) throws IOException {
        String content = Files.readString(file);
        if (!content.contains(text)) {
            throw new IllegalStateException(file + " does not contain " + text);
        }
        Files.writeString(file, content.replace(text, by));
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private void tell(String line) {
        say.println(line);
        say.flush();
    }

    /** TCP proxies that delay everything they pass on, like a connection between two sites. */
    static final class DelayingProxies implements AutoCloseable {
        private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("proxies", true), NioIoHandler.newFactory());

        private final long delayMicros;

        /** @param roundTrip round trip time to simulate; each direction is delayed by half of it */
        DelayingProxies(Duration roundTrip) {
            this.delayMicros = roundTrip.toNanos() / 2000;
        }

        /** Opens one more proxy: it passes connections to {@code listen} on to {@code target}. */
        void open(InetSocketAddress listen, InetSocketAddress target) {
            new ServerBootstrap()
                    .group(loops)
                    .channel(NioServerSocketChannel.class)
                    .childOption(ChannelOption.AUTO_READ, false)
                    .childOption(ChannelOption.TCP_NODELAY, true)
                    .childHandler(new ChannelInitializer<Channel>() {
                        @Override
                        protected void initChannel(Channel accepted) {
                            later(accepted, () -> connect(accepted, target));
                        }
                    })
                    .bind(listen)
                    .syncUninterruptibly();
        }

        private void connect(Channel accepted, InetSocketAddress target) {
            new Bootstrap()
                    .group(accepted.eventLoop())
                    .channel(NioSocketChannel.class)
                    .option(ChannelOption.AUTO_READ, false)
                    .option(ChannelOption.TCP_NODELAY, true)
                    .handler(new Relay(accepted))
                    .connect(target)
                    .addListener((ChannelFutureListener) attempt -> {
                        if (attempt.isSuccess()) {
                            accepted.pipeline().addLast(new Relay(attempt.channel()));
                            accepted.config().setAutoRead(true);
                            attempt.channel().config().setAutoRead(true);
                        } else {
                            accepted.close();
                        }
                    });
        }

        private void later(Channel channel, Runnable what) {
            channel.eventLoop().schedule(what, delayMicros, TimeUnit.MICROSECONDS);
        }

        /**
         * One direction of a connection. Tasks with equal delays run in their order on an event loop, so the order of the
         * data is kept.
         */
        private final class Relay extends ChannelInboundHandlerAdapter {
            private final Channel onwards;

            Relay(Channel onwards) {
                this.onwards = onwards;
            }

            @Override
            public void channelRead(ChannelHandlerContext ctx, Object piece) {
                later(ctx.channel(), () -> onwards.writeAndFlush(piece));
            }

            @Override
            public void channelInactive(ChannelHandlerContext ctx) {
                later(ctx.channel(), onwards::close);
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext ctx, Throwable broken) {
                ctx.close();
            }
        }

        @Override
        public void close() {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
        }
    }
}
