package io.raftkms.signer.signing.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.Ed25519Verifier;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.PrivvalReply;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.link.Dialer.Transport;
import io.raftkms.signer.simulator.SimulatedValidator;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A validator node asks for signatures over raw bytes, on a link whose chain allows them or not. */
class RawBytesLinkTest {
    private static final PrivvalRequest.SignRawBytes ASKED = Requests.compactBlock();

    private final LinkFixture fixture = new LinkFixture();
    private ValidatorLinks links;

    @AfterEach
    void close() throws Exception {
        fixture.close();
    }

    @Test
    void nodeOfACelestiaChainGetsItsSignature() throws Exception {
        SimulatedValidator node = linked(true);

        PrivvalReply reply = node.ask(ASKED);

        assertThat(reply)
                .isInstanceOfSatisfying(
                        PrivvalReply.RawBytes.class,
                        signed -> assertThat(new Ed25519Verifier(fixture.signatures.key())
                                        .verifies(
                                                SignBytes.celestiaRawBytes(
                                                        Requests.CHAIN, ASKED.rawBytes(), ASKED.uniqueId()),
                                                signed.signature()))
                                .isTrue());
    }

    @Test
    void everythingElseIsRefusedAndTheLinkStays() throws Exception {
        SimulatedValidator node = linked(true);
        ByteString bytes = ASKED.rawBytes();
        List<PrivvalRequest> refused = List.of(
                new PrivvalRequest.SignRawBytes("other", bytes, "compactBlock"),
                new PrivvalRequest.SignRawBytes("", bytes, "compactBlock"),
                Requests.rawBytes("unknown", bytes),
                Requests.rawBytes("", bytes),
                Requests.rawBytes("fibre/pp:v0", bytes),
                Requests.rawBytes("compactBlock", ByteString.EMPTY),
                // CometBFT v1: a text, and the chain id of this link, in the field of the bytes.
                new PrivvalRequest.RawBytes(ByteString.copyFrom(new byte[] {0x0a, 0x01, 0x41})),
                new PrivvalRequest.RawBytes(ByteString.copyFromUtf8("\n\n" + Requests.CHAIN)),
                new PrivvalRequest.RawBytes(ByteString.copyFrom(new byte[] {0x0a, 0x01, (byte) 0xff})));

        for (PrivvalRequest request : refused) {
            assertThat(node.ask(request)).as("%s", request).isInstanceOf(PrivvalReply.Error.class);
        }
        assertThat(node.ping()).isTrue();
    }

    @Test
    void nodeOfAnyOtherChainIsToldWhichSettingItLacks() throws Exception {
        PrivvalReply reply = linked(false).ask(ASKED);

        assertThat(reply)
                .isInstanceOfSatisfying(
                        PrivvalReply.Error.class,
                        error -> assertThat(error.description()).contains("raw_bytes = true"));
    }

    @Test
    void reportOfTheLinkKeepsTheNetworkWhileVotesAreSigned() throws Exception {
        SimulatedValidator node = linked(false);

        node.ask(ASKED);
        assertThat(node.ask(Requests.request(Requests.prevote(1)))).isInstanceOf(PrivvalReply.SignedVote.class);

        LinkReasons reasons = LinkReasons.of(links.status().get(0), Instant.now());
        assertThat(List.of(reasons, reasons.withoutFailures(), reasons.filtered(text -> text)))
                .extracting(LinkReasons::network)
                .containsOnly("celestia");
        assertThat(new LinkReasons(null, null, null, null, "not a network")
                        .filtered(text -> text)
                        .network())
                .isNull();
    }

    private SimulatedValidator linked(boolean rawBytes) throws Exception {
        SimulatedValidator node = fixture.node(LinkFixture.tcp("node"));
        LinkSettings plain = fixture.link("node", LinkFixture.address(node.address(), Optional.empty()), LinkMode.ALL);
        links = fixture.member(
                Transport.available(),
                fixture.signatures,
                List.of(new LinkSettings(
                        plain.name(),
                        plain.address(),
                        plain.chainId(),
                        OptionalLong.empty(),
                        plain.identity(),
                        plain.mode(),
                        rawBytes ? Network.ofRawBytes() : Network.stock())));
        node.start();
        return node;
    }
}
