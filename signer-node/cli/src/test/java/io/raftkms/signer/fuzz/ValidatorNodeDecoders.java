package io.raftkms.signer.fuzz;

import io.raftkms.protocol.noise.NoiseDoor;
import io.raftkms.protocol.privval.DelimitedReader;
import io.raftkms.protocol.privval.MessageLengthException;
import io.raftkms.protocol.privval.ReplyCodec;
import io.raftkms.protocol.privval.RequestCodec;
import io.raftkms.protocol.privval.RequestLimits;
import io.raftkms.protocol.privval.UndecodableMessageException;
import io.raftkms.protocol.secretconnection.HandshakeDoor;
import io.raftkms.signer.service.rpc.NodeAnswerDoor;
import java.nio.ByteBuffer;
import java.util.List;

/** Decoders of messages from a validator node, or from anyone who answers in its place. */
final class ValidatorNodeDecoders {
    private ValidatorNodeDecoders() {}

    static List<Decoder> all() {
        String socket = "the socket to a validator node";
        String inside = "a validator node, behind the secret connection";
        return List.of(
                Decoder.of(
                        "handshake",
                        socket + ", in the clear",
                        HandshakeDoor::fromSocket,
                        "protocol.secretconnection.SecretConnection",
                        "protocol.secretconnection.HandshakeMessages",
                        "protocol.secretconnection.EphemeralKey",
                        "protocol.secretconnection.MerlinTranscript"),
                Decoder.of(
                        "handshakeSealed",
                        socket + ", sealed with the right keys",
                        HandshakeDoor::sealed,
                        "protocol.secretconnection.HandshakeMessages"),
                Decoder.of(
                        "sealedFrames",
                        socket + ", frames of any content",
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
                        socket + " on `noise://`, sealed with the right keys",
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
                        "protocol.privval.CelestiaPayload"),
                Decoder.of(
                        "reply",
                        "a signer, read by the simulated validator node",
                        bytes -> Refusal.orResult(UndecodableMessageException.class, () -> ReplyCodec.decode(bytes)),
                        "protocol.privval.ReplyCodec"),
                Decoder.of(
                        "nodeAnswer",
                        "a validator node's RPC",
                        NodeAnswerDoor::answer,
                        "signer.service.rpc.NodeAnswer",
                        "signer.service.rpc.ProposalEvents"));
    }

    private static void request(byte[] bytes) throws Exception {
        Refusal.orResult(UndecodableMessageException.class, () -> RequestLimits.violation(RequestCodec.decode(bytes)));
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
