package io.raftkms.signer.signing.link;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.NetUtil;
import io.raftkms.protocol.secretconnection.EphemeralKey;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.protocol.secretconnection.SecretConnection;
import io.raftkms.signer.signing.link.ValidatorLinks.LinkCollaborators;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import jdk.net.ExtendedSocketOptions;

/** Opens connections to one validator node. */
public final class Dialer {
    private static final long LEAST_CONNECT_MILLIS = 1_000;

    /**
     * Milliseconds that are added to each measured round trip. For simulations of several sites on one machine: proxies
     * can delay the data, but not the system's own TCP handshake, by which the round trip is measured.
     */
    private static final String SIMULATED_DISTANCE = "raftkms.simulated.distance.ms";

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final LinkSettings settings;
    private final LinkCollaborators member;
    private final Transport transport;
    private final Executor resolver;
    private final SecureRandom random;
    /**
     * The node's host, if it is written as an IPv4 address. Such an address needs no DNS lookup, and therefore no other
     * thread.
     */
    private final Optional<InetAddress> literal;
    /** Previously dialed addresses, with the most recent last. */
    private final List<InetAddress> dialled = new ArrayList<>();

    private final Duration simulatedDistance = Duration.ofMillis(Long.getLong(SIMULATED_DISTANCE, 0));
    private volatile Optional<Duration> roundTrip = Optional.empty();

    /**
     * @param resolver runs host name lookups, which block
     * @param random source of ephemeral keys
     */
    Dialer(
            LinkSettings settings,
            LinkCollaborators member,
            Transport transport,
            Executor resolver,
            SecureRandom random) {
        this.settings = settings;
        this.member = member;
        this.transport = transport;
        this.resolver = resolver;
        this.random = random;
        this.literal = settings.address() instanceof ValidatorAddress.Tcp tcp && NetUtil.isValidIpV4Address(tcp.host())
                ? Optional.ofNullable(NetUtil.createInetAddressFromIpAddressString(tcp.host()))
                : Optional.empty();
    }

    /**
     * Connects; called on the event loop, and completes on it.
     *
     * @param pace becomes the first handler of the new connection
     * @param requests becomes the last handler of the new connection
     * @return the connected channel, or a failure with the reason
     */
    CompletableFuture<Channel> dial(EventLoop loop, ReadPace pace, RequestHandler requests) {
        Bootstrap bootstrap = new Bootstrap()
                .group(loop)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, limit(1))
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(pace);
                        if (settings.address() instanceof ValidatorAddress.Tcp tcp) {
                            channel.pipeline().addLast(new EncryptWhenConnected(tcp));
                        }
                        channel.pipeline().addLast(requests.codec()).addLast(requests);
                    }
                });
        return switch (settings.address()) {
            case ValidatorAddress.Unix unix -> connect(bootstrap, transport.unix(bootstrap, unix.path()));
            case ValidatorAddress.Tcp tcp -> dialTcp(loop, bootstrap, tcp);
        };
    }

    private CompletableFuture<Channel> dialTcp(EventLoop loop, Bootstrap bootstrap, ValidatorAddress.Tcp tcp) {
        transport.commonTcp(bootstrap);
        if (literal.isPresent()) {
            return connect(bootstrap, new InetSocketAddress(next(List.of(literal.get())), tcp.port()));
        }
        return member.hosts()
                .of(tcp.host(), resolver)
                .thenComposeAsync(
                        addresses -> {
                            bootstrap.option(ChannelOption.CONNECT_TIMEOUT_MILLIS, limit(addresses.size()));
                            return connect(bootstrap, new InetSocketAddress(next(addresses), tcp.port()));
                        },
                        loop);
    }

    /**
     * Replaces itself with the encryption handler once the connection is established. The leader dials an unreachable
     * node ten times per second, and generating an ephemeral key costs more than the rest of a refused attempt.
     */
    private final class EncryptWhenConnected extends ChannelInboundHandlerAdapter {
        private final ValidatorAddress.Tcp address;

        EncryptWhenConnected(ValidatorAddress.Tcp address) {
            this.address = address;
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            ctx.pipeline().addAfter(ctx.name(), null, encryption(address));
            ctx.fireChannelActive();
            ctx.pipeline().remove(this);
        }
    }

    private ChannelHandler encryption(ValidatorAddress.Tcp address) {
        IdentityKey identity = settings.identity().orElseThrow();
        return address.isNoise()
                ? new NoiseHandler(address, identity, random)
                : new HandshakeHandler(new SecretConnection(identity, EphemeralKey.generate(random)), address.pin());
    }

    /**
     * Time limit for one connect, in milliseconds. The addresses of a name share the total time, so that a dead address
     * does not use up all of it.
     */
    private int limit(int addresses) {
        return Math.toIntExact(Math.max(
                LEAST_CONNECT_MILLIS,
                member.timings().connect().dividedBy(addresses).toMillis()));
    }

    /**
     * Round trip time to the node, measured at the last successful connect; empty if the system does not provide it.
     */
    Optional<Duration> roundTrip() {
        return roundTrip;
    }

    private CompletableFuture<Channel> connect(Bootstrap bootstrap, SocketAddress address) {
        CompletableFuture<Channel> connected = new CompletableFuture<>();
        bootstrap.connect(address).addListener((ChannelFuture attempt) -> {
            if (attempt.isSuccess()) {
                roundTrip = transport.roundTrip(attempt.channel()).map(simulatedDistance::plus);
                connected.complete(attempt.channel());
            } else {
                connected.completeExceptionally(attempt.cause());
            }
        });
        return connected;
    }

    /**
     * Selects the least recently dialed address of the host, so that an unreachable address fails only one attempt and
     * not the whole link. The order of the list cannot be used, because name servers change it between responses.
     */
    private InetAddress next(List<InetAddress> addresses) {
        dialled.retainAll(addresses);
        InetAddress next = addresses.stream()
                .filter(address -> !dialled.contains(address))
                .findFirst()
                .orElseGet(() -> dialled.getFirst());
        dialled.remove(next);
        dialled.add(next);
        // A node that listens on 0.0.0.0 accepts connections on every address of its host, so use loopback. Otherwise
        // 0.0.0.0 would be dialed as an IPv6 address, on which that node does not listen.
        return next.isAnyLocalAddress() ? LOOPBACK : next;
    }

    /** The Netty transport for links, with its socket options. */
    public enum Transport {
        /**
         * Linux. This transport also has TCP_USER_TIMEOUT, which limits how long a connection lives while a segment is not
         * acknowledged.
         */
        EPOLL {
            @Override
            IoHandlerFactory ioHandlerFactory() {
                return EpollIoHandler.newFactory();
            }

            @Override
            void tcp(Bootstrap bootstrap) {
                bootstrap
                        .channel(EpollSocketChannel.class)
                        .option(EpollChannelOption.TCP_KEEPIDLE, KEEP_IDLE_SECONDS)
                        .option(EpollChannelOption.TCP_KEEPINTVL, KEEP_INTERVAL_SECONDS)
                        .option(EpollChannelOption.TCP_KEEPCNT, KEEP_PROBES)
                        .option(EpollChannelOption.TCP_USER_TIMEOUT, USER_TIMEOUT_MILLIS);
            }

            @Override
            SocketAddress unix(Bootstrap bootstrap, Path path) {
                bootstrap.channel(EpollDomainSocketChannel.class);
                return new DomainSocketAddress(path.toString());
            }

            @Override
            Optional<Duration> roundTrip(Channel connected) {
                try {
                    return connected instanceof EpollSocketChannel tcp
                            ? Optional.of(Duration.of(tcp.tcpInfo().rtt(), ChronoUnit.MICROS))
                            : Optional.of(Duration.ZERO);
                } catch (ChannelException _) {
                    return Optional.empty(); // the link must not fail because of a measurement
                }
            }
        },

        /** All other systems. */
        NIO {
            @Override
            IoHandlerFactory ioHandlerFactory() {
                return NioIoHandler.newFactory();
            }

            @Override
            void tcp(Bootstrap bootstrap) {
                bootstrap
                        .channel(NioSocketChannel.class)
                        .option(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), KEEP_IDLE_SECONDS)
                        .option(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), KEEP_INTERVAL_SECONDS)
                        .option(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), KEEP_PROBES);
            }

            @Override
            SocketAddress unix(Bootstrap bootstrap, Path path) {
                bootstrap.channel(NioDomainSocketChannel.class);
                return UnixDomainSocketAddress.of(path);
            }

            @Override
            Optional<Duration> roundTrip(Channel connected) {
                return Optional.empty();
            }
        };

        /** Parked links carry no traffic, so only keep-alive can detect that the host at the other end is dead. */
        private static final int KEEP_IDLE_SECONDS = 5;

        private static final int KEEP_INTERVAL_SECONDS = 2;
        private static final int KEEP_PROBES = 3;
        private static final int USER_TIMEOUT_MILLIS = 10_000;

        abstract IoHandlerFactory ioHandlerFactory();

        /** Sets this transport's channel type and options for TCP. */
        abstract void tcp(Bootstrap bootstrap);

        /**
         * Sets this transport's channel type for a unix socket; returns the path as the transport's own kind of address.
         */
        abstract SocketAddress unix(Bootstrap bootstrap, Path path);

        /**
         * The round trip time of a new connection, as the operating system measured it in the TCP handshake, so that a busy
         * process does not distort it. Empty if the system does not provide it.
         */
        abstract Optional<Duration> roundTrip(Channel connected);

        /** Sets the options that every TCP link has. */
        void commonTcp(Bootstrap bootstrap) {
            bootstrap
                    .option(ChannelOption.TCP_NODELAY, true)
                    .option(ChannelOption.SO_KEEPALIVE, true)
                    .option(ChannelOption.SO_LINGER, 0);
            tcp(bootstrap);
        }

        /** The best transport that works on this machine. */
        public static Transport available() {
            return Epoll.isAvailable() ? EPOLL : NIO;
        }
    }
}
