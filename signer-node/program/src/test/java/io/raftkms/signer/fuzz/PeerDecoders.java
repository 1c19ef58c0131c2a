package io.raftkms.signer.fuzz;

import io.raftkms.consensus.hello.HelloDoor;
import io.raftkms.consensus.ratis.SerialFilter;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.report.FromRelay;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.ToRelay;
import io.raftkms.signer.signing.leader.ForwardDoor;
import io.raftkms.signer.signing.threshold.ShareInputs;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.util.List;

/**
 * Decoders of messages from other members. These are authenticated, but they may be faulty, or under another person's
 * control by now.
 */
final class PeerDecoders {
    private PeerDecoders() {}

    static List<Decoder> all() {
        String peer = "another member";
        return List.of(
                Decoder.of(
                        "forwardRequest",
                        peer + ", in a `Sign` call",
                        ForwardDoor::request,
                        "signer.signing.leader.ForwardCodec"),
                Decoder.of(
                        "forwardReply",
                        "the leader, in a `Sign` call",
                        ForwardDoor::reply,
                        "signer.signing.leader.ForwardCodec"),
                Decoder.of(
                        "helloRequest",
                        peer + ", in a `Hello` call",
                        HelloDoor::request,
                        "consensus.hello.HelloMessages"),
                Decoder.of(
                        "helloReply", peer + ", in a `Hello` call", HelloDoor::reply, "consensus.hello.HelloMessages"),
                Decoder.of(
                        "memberFacts",
                        peer + ", in a `Status` call",
                        bytes -> Refusal.orResult(
                                IllegalArgumentException.class, () -> AdminJson.read(bytes, MemberFacts.class)),
                        "signer.admin.api.AdminJson"),
                Decoder.of(
                        "shareCall",
                        "another member, in a call about a threshold key",
                        new ShareInputs(ScratchFile.DIRECTORY.resolve("share-calls"))::call,
                        "signer.signing.threshold.ThresholdKeys",
                        "protocol.signbytes.SignBytes"),
                Decoder.of(
                        "relayReport",
                        "a relay, in a `RelayStatus` call",
                        PeerDecoders::relayReport,
                        "signer.admin.report.FromRelay"),
                Decoder.of(
                        "relayAnswer",
                        "a member, in a `RelayStatus` call",
                        bytes -> Refusal.orResult(IllegalArgumentException.class, () -> ToRelay.read(bytes)),
                        "signer.admin.report.ToRelay"),
                Decoder.of(
                        "revivedException",
                        peer + ", in a Java exception that Ratis sends",
                        PeerDecoders::revived,
                        "consensus.ratis.SerialFilter"));
    }

    private static void relayReport(byte[] bytes) throws Exception {
        Refusal.orResult(IllegalArgumentException.class, () -> FromRelay.read(bytes, List.of("chain-1")));
    }

    /** Ratis fails the call after any exception. So this only checks the cost, and that the call ends. */
    private static void revived(byte[] bytes) throws IOException {
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes))) {
            in.setObjectInputFilter(new SerialFilter());
            in.readObject();
        } catch (IOException | ClassNotFoundException | RuntimeException refused) {
            return;
        }
    }
}
