package io.raftkms.signer.fuzz;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.noise.NoiseDoor;
import io.raftkms.protocol.privval.DelimitedReader;
import io.raftkms.protocol.privval.MessageLengthException;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.PrivvalRequest.SignRawBytes;
import io.raftkms.protocol.privval.PrivvalRequest.SignVote;
import io.raftkms.protocol.privval.RequestLimits;
import io.raftkms.protocol.privval.UndecodableMessageException;
import io.raftkms.protocol.privval.Voter;
import io.raftkms.protocol.secretconnection.HandshakeDoor;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.signer.marks.rpc.NodeAnswerDoor;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** Decoders of messages from a validator node, or from anyone who answers in its place. */
final class ValidatorNodeDecoders {
    private ValidatorNodeDecoders() {}

    static List<Decoder> all() {
        String socket = "the socket to a validator node";
        String inside = "a validator node's requests, after decryption";
        return List.of(
                Decoder.of(
                        "handshake",
                        socket + ": the unencrypted start of the handshake",
                        HandshakeDoor::fromSocket,
                        "protocol.secretconnection.SecretConnection",
                        "protocol.secretconnection.HandshakeMessages",
                        "protocol.secretconnection.EphemeralKey",
                        "protocol.secretconnection.MerlinTranscript"),
                Decoder.of(
                        "handshakeSealed",
                        socket + ": a correctly encrypted handshake message",
                        HandshakeDoor::sealed,
                        "protocol.secretconnection.HandshakeMessages"),
                Decoder.of(
                        "sealedFrames",
                        socket + ": encrypted frames with arbitrary content",
                        HandshakeDoor::frames,
                        "protocol.secretconnection.Frames"),
                Decoder.of(
                        "noise",
                        socket + " on `noise://`",
                        NoiseDoor::fromSocket,
                        "protocol.noise.NoiseConnection",
                        "protocol.noise.XxHandshake"),
                Decoder.of(
                        "noiseIdentity",
                        socket + " on `noise://`: a correctly encrypted identity message",
                        NoiseDoor::identity,
                        "protocol.noise.NoiseConnection",
                        "protocol.noise.PeerId"),
                Decoder.of(
                        "frames",
                        inside,
                        ValidatorNodeDecoders::frames,
                        "protocol.privval.DelimitedReader",
                        "signer.signing.link.RequestHandler"),
                Decoder.of(
                        "request",
                        inside,
                        ValidatorNodeDecoders::request,
                        "protocol.privval.RequestCodec",
                        "protocol.privval.Envelope",
                        "protocol.privval.RequestLimits",
                        "protocol.privval.CelestiaPayload",
                        "protocol.privval.Fields",
                        "protocol.privval.Voter",
                        "protocol.network.Berachain",
                        "protocol.network.Celestia",
                        "protocol.network.Greenfield",
                        "protocol.network.Polygon"),
                Decoder.of(
                        "reply",
                        "a signer's replies to the simulated validator node",
                        ValidatorNodeDecoders::reply,
                        "protocol.privval.ReplyCodec"),
                Decoder.of(
                        "nodeAnswer",
                        "a validator node's RPC",
                        NodeAnswerDoor::answer,
                        "signer.marks.rpc.NodeAnswer",
                        "signer.marks.rpc.ProposalEvents"));
    }

    private static void request(byte[] bytes) throws Exception {
        for (Network network : Network.all()) {
            Refusal.orResult(UndecodableMessageException.class, () -> request(network, bytes));
        }
    }

    /** Reads a request as a link with this setting does. Whatever passes besides votes must be no sign bytes. */
    private static Voter request(Network network, byte[] bytes) throws UndecodableMessageException {
        PrivvalRequest message = network.decode(bytes);
        PrivvalRequest request = Network.ofMessage(message).orElse(network).read(message, "chain-1");
        if (RequestLimits.violation(request)
                .or(() -> network.violation(request))
                .isEmpty()) {
            Optional<SignRawBytes> raw = request instanceof SignVote vote
                    ? network.secondExtension(vote)
                    : Optional.of(request)
                            .filter(SignRawBytes.class::isInstance)
                            .map(SignRawBytes.class::cast);
            if (raw.map(network::signBytes).flatMap(CanonicalMessage::parse).isPresent()) {
                throw new IllegalStateException(network.title() + " allows sign bytes as raw bytes");
            }
        }
        return request instanceof SignVote ? Voter.of(bytes) : Voter.NONE;
    }

    private static void reply(byte[] bytes) throws Exception {
        for (Network network : Network.all()) {
            Refusal.orResult(
                    UndecodableMessageException.class,
                    () -> network.node().decode(new PrivvalRequest.Ping(), ByteString.EMPTY, bytes));
        }
    }

    private static void frames(byte[] bytes) throws Exception {
        DelimitedReader reader = new DelimitedReader(Decoder.MAX_INPUT);
        ByteBuffer input = ByteBuffer.wrap(bytes);
        Refusal.orResult(MessageLengthException.class, () -> {
            int before = -1;
            while (reader.read(input).isPresent()) {
                if (input.position() <= before) {
                    throw new IllegalStateException("a message without bytes, for ever");
                }
                before = input.position();
            }
            return null;
        });
    }
}
