package io.raftkms.signer.signing.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkms.protocol.secretconnection.EphemeralKey;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.protocol.secretconnection.SecretConnection;
import io.raftkms.protocol.secretconnection.SecretConnection.Inbound;
import io.raftkms.signer.signing.link.Dialer.Transport;
import io.raftkms.signer.signing.reason.ReasonCode;
import io.raftkms.signer.simulator.AcceptGeneration;
import io.raftkms.signer.simulator.SimulatedValidator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Addresses under which something else answers than a node that wants a signer. */
@Timeout(60)
class WrongPortsTest {
    @AutoClose
    private final LinkFixture fixture = new LinkFixture();

    @AutoClose
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    WrongPortsTest() throws IOException {}

    private ValidatorLinks member(String host, int port) {
        ValidatorAddress address = new ValidatorAddress.Tcp(Optional.empty(), host, port);
        return fixture.member(
                Transport.available(), fixture.signatures, List.of(fixture.link("node", address, LinkMode.ALL)));
    }

    /** The next connection would replace the error. */
    private ValidatorLinks memberThatDialsOnce() {
        fixture.timings = timings(Duration.ofDays(1), Duration.ofDays(1));
        return member("127.0.0.1", server.getLocalPort());
    }

    private static void awaitError(ValidatorLinks member, String text) {
        await().until(() -> member.status()
                .get(0)
                .error()
                .filter(error -> error.code() == ReasonCode.WRONG_PORT
                        && error.sentence().contains(text))
                .isPresent());
    }

    @Test
    void anHttpServerIsNamed() throws IOException {
        ValidatorLinks member = memberThatDialsOnce();

        try (Socket link = server.accept()) {
            link.getOutputStream()
                    .write("HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n400 Bad Request"
                            .getBytes(StandardCharsets.US_ASCII));
            awaitError(member, "an HTTP server");
        }
    }

    @Test
    void theP2pPortOfANodeIsNamed() throws Exception {
        SecureRandom random = new SecureRandom();
        IdentityKey identity = IdentityKey.generate(random);
        ValidatorLinks member = memberThatDialsOnce();

        try (Socket link = server.accept()) {
            SecretConnection node = new SecretConnection(identity, EphemeralKey.generate(random));
            link.getOutputStream().write(node.open());
            byte[] buffer = new byte[4096];
            while (!node.established()) {
                int read = link.getInputStream().read(buffer);
                Inbound inbound = node.receive(Arrays.copyOf(buffer, read));
                link.getOutputStream().write(inbound.toSend());
            }
            // The beginning of a NodeInfo: versions, and the node's own id.
            byte[] introduction = ("\u0036\n\u0006\b\b\u0010\u000b\u0018\u0001\u0012\u0028" + identity.nodeId())
                    .getBytes(StandardCharsets.ISO_8859_1);
            link.getOutputStream().write(node.seal(introduction));

            awaitError(member, "this is the P2P port of a node");
        }
    }

    /** A node listens on 0.0.0.0, and its owner copies that. */
    @Test
    void everyAddressMeansTheNodeOnThisHost() throws Exception {
        SimulatedValidator node = fixture.node(AcceptGeneration.REARMING);

        member("0.0.0.0", ((InetSocketAddress) node.address()).getPort());

        assertThat(node.start()).isEqualTo(fixture.signatures.key());
    }

    @Test
    void aPortThatClosesEveryConnectionIsDialledLessOften() throws Exception {
        fixture.timings = timings(LinkFixture.TIMINGS.redialMin(), Duration.ofDays(1));
        member("127.0.0.1", server.getLocalPort());
        for (int i = 0; i < 5; i++) {
            server.accept().close();
        }

        server.setSoTimeout(200);
        await().until(() -> !isDialled());
    }

    private boolean isDialled() throws IOException {
        try (Socket link = server.accept()) {
            return true;
        } catch (SocketTimeoutException quiet) {
            return false;
        }
    }

    /** @param pause between two connections, and after those that ended at once */
    private static LinkTimings timings(Duration pause, Duration afterFailure) {
        LinkTimings usual = LinkFixture.TIMINGS;
        return new LinkTimings(
                pause,
                pause,
                afterFailure,
                usual.aside(),
                usual.connect(),
                usual.read(),
                usual.leaderless(),
                usual.drain(),
                usual.linger());
    }
}
