package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkms.consensus.names.HostNames;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class MemberNamesTest {
    /** The addresses of the host; {@code null} while no name server answers. */
    private volatile String[] addresses;

    private Server member;
    private ManagedChannel channel;

    @BeforeEach
    void startAMemberAtTheFirstAddress() throws IOException {
        member = memberAt(0);
        channel = channel();
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        member.shutdownNow();
    }

    @Test
    void grpcUsesItForEveryChannelToAHostAndPort() {
        NameResolverRegistry registry = NameResolverRegistry.getDefaultRegistry();

        assertThat(registry.getDefaultScheme()).isEqualTo("dns");
        assertThat(registry.getProviderForScheme("dns")).isInstanceOf(MemberNames.class);
    }

    @Test
    void aMemberThatMovedIsReachedAtItsNewAddress() {
        addresses = new String[] {"127.0.0.2"};
        assertThat(call()).isEqualTo(Status.Code.UNAVAILABLE);

        addresses = new String[] {"127.0.0.1"};

        awaitAnswer();
    }

    @Test
    void oneReachableAddressIsEnough() {
        addresses = new String[] {"127.0.0.2", "127.0.0.1", "127.0.0.3"};

        awaitAnswer();
    }

    @Test
    void aMemberIsFoundAgainWhileNoNameServerAnswers() throws Exception {
        addresses = new String[] {"127.0.0.1"};
        awaitAnswer();
        int port = member.getPort();

        addresses = null;
        member.shutdownNow().awaitTermination();
        await().until(() -> call() == Status.Code.UNAVAILABLE);
        member = memberAt(port);

        awaitAnswer();
    }

    private static Server memberAt(int port) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", port))
                .build()
                .start();
    }

    @SuppressWarnings("deprecation") // Deprecated, but the only way to give one channel its own resolver.
    private ManagedChannel channel() {
        return NettyChannelBuilder.forTarget("member.example:" + member.getPort())
                .nameResolverFactory(new MemberNames(new HostNames(this::lookUp, Duration.ofSeconds(20))))
                .usePlaintext()
                .build();
    }

    private InetAddress[] lookUp(String host) throws UnknownHostException {
        String[] now = addresses;
        if (now == null) {
            throw new UnknownHostException(host);
        }
        InetAddress[] found = new InetAddress[now.length];
        for (int i = 0; i < now.length; i++) {
            found[i] = InetAddress.getByName(now[i]);
        }
        return found;
    }

    private void awaitAnswer() {
        await().atMost(Duration.ofSeconds(30)).until(() -> {
            channel.resetConnectBackoff();
            return call() == Status.Code.UNIMPLEMENTED;
        });
    }

    /** Calls a method that the member does not offer. Its refusal shows that the member was reached. */
    private Status.Code call() {
        try {
            ClientCalls.blockingUnaryCall(
                    channel,
                    PeerMethods.STATUS,
                    CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS),
                    new byte[0]);
            return Status.Code.OK;
        } catch (StatusRuntimeException refused) {
            return refused.getStatus().getCode();
        }
    }
}
