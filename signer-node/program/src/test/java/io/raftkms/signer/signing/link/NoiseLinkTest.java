package io.raftkms.signer.signing.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.noise.NoiseDoor.NodeEnd;
import io.raftkms.protocol.noise.PeerId;
import io.raftkms.protocol.privval.Delimited;
import io.raftkms.protocol.privval.DelimitedReader;
import io.raftkms.protocol.privval.PrivvalReply;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.ReplyCodec;
import io.raftkms.protocol.privval.RequestCodec;
import io.raftkms.protocol.secretconnection.EphemeralKey;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.protocol.secretconnection.SecretConnection;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.link.Dialer.Transport;
import io.raftkms.signer.signing.link.LinkEvents.CloseReason;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A link to a node on {@code noise://}, and what it says when the two do not fit together. */
@Timeout(60)
class NoiseLinkTest {
    private final SecureRandom random = new SecureRandom();
    private final IdentityKey node = IdentityKey.generate(random);

    @AutoClose
    private final LinkFixture fixture = new LinkFixture();

    @AutoClose
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    private ValidatorLinks member;
    private PeerId own;

    NoiseLinkTest() throws IOException {}

    @Test
    void signsAVoteExtensionOfOneMebibyte() throws Exception {
        try (Socket link = dialled("noise://" + PeerId.of(node) + "@")) {
            NodeEnd end = new NodeEnd(link, node);

            PrivvalReply reply =
                    ask(end, Requests.request(Requests.precommit(1, ByteString.copyFrom(new byte[1 << 20]))));

            assertThat(end.signer()).isEqualTo(own);
            assertThat(reply)
                    .isInstanceOfSatisfying(
                            PrivvalReply.SignedVote.class,
                            vote -> assertThat(vote.extensionSignature()).isPresent());
            assertThat(member.status().get(0).state()).isEqualTo(LinkState.ADMITTED);
            assertThat(member.status().get(0).peer()).contains(node.nodeId());
        }
    }

    @Test
    void aNodeThatStopsAfterARequestHasRejectedNothing() throws Exception {
        try (Socket link = dialled("noise://" + node.nodeId() + "@")) {
            assertThat(ask(new NodeEnd(link, node), new PrivvalRequest.PubKey(Requests.CHAIN)))
                    .isInstanceOf(PrivvalReply.PubKey.class);
        }

        assertThat(error(CloseReason.PEER_CLOSED)).isEqualTo("the validator node closed the connection");
    }

    @Test
    void aWrongPinEndsTheHandshakeAndNamesBothIds() throws Exception {
        PeerId pinned = PeerId.of(IdentityKey.generate(random));

        try (Socket link = dialled("noise://" + pinned + "@")) {
            assertThatThrownBy(() -> new NodeEnd(link, node)).isInstanceOf(IOException.class);
        }

        assertThat(error(CloseReason.WRONG_NODE)).contains("has peer id " + PeerId.of(node), "addr pins " + pinned);
    }

    @Test
    void aRejectedIdentityIsNamedWithTheLineThatAdmitsIt() throws Exception {
        try (Socket link = dialled("noise://" + PeerId.of(node) + "@")) {
            assertThat(new NodeEnd(link, node).signer()).isEqualTo(own);
        }

        assertThat(error(CloseReason.WRONG_NODE))
                .contains("different peer id", "priv_validator_laddr = \"noise://" + own + "@127.0.0.1:");
    }

    @Test
    void aNodeOnTcpIsNamed() throws Exception {
        try (Socket link = dialled("noise://" + PeerId.of(node) + "@")) {
            link.getOutputStream().write(new SecretConnection(node, EphemeralKey.generate(random)).open());

            assertThat(error(CloseReason.VIOLATION)).contains("listens on tcp://");
        }
    }

    @Test
    void anHttpServerIsNamed() throws Exception {
        try (Socket link = dialled("noise://" + PeerId.of(node) + "@")) {
            link.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n".getBytes(StandardCharsets.US_ASCII));

            assertThat(error(CloseReason.VIOLATION)).contains("HTTP server");
        }
    }

    @Test
    void aTcpLinkSuspectsNoiseIfTheNodeClosesWithoutAWord() throws Exception {
        try (Socket link = dialled("tcp://")) {
            assertThat(link.getInputStream().readNBytes(35)).hasSize(35);
        }

        assertThat(error(CloseReason.PEER_CLOSED)).contains("if its priv_validator_laddr is noise://");
    }

    /** Starts a member that dials only once, since the next connection would replace the error. */
    private Socket dialled(String beforeHost) throws IOException {
        LinkTimings usual = LinkFixture.TIMINGS;
        Duration never = Duration.ofDays(1);
        fixture.timings = new LinkTimings(
                never,
                never,
                never,
                never,
                usual.connect(),
                usual.read(),
                usual.leaderless(),
                usual.drain(),
                usual.linger());
        ValidatorAddress address = ValidatorAddress.parse(
                        beforeHost + "127.0.0.1:" + server.getLocalPort(), Path.of("/"))
                .orElseThrow();
        LinkSettings link = fixture.link("node", address, LinkMode.ALL);
        own = PeerId.of(link.identity().orElseThrow());
        member = fixture.member(Transport.available(), fixture.signatures, List.of(link));
        return server.accept();
    }

    private static PrivvalReply ask(NodeEnd end, PrivvalRequest request) throws Exception {
        byte[] framed = end.exchange(Delimited.frame(RequestCodec.encode(request)));
        return ReplyCodec.decode(
                new DelimitedReader(framed.length).read(ByteBuffer.wrap(framed)).orElseThrow());
    }

    private String error(CloseReason expected) {
        await().until(() -> !fixture.events.endings.isEmpty());
        assertThat(fixture.events.endings).containsExactly(expected);
        return member.status().get(0).lastError().orElseThrow();
    }
}
