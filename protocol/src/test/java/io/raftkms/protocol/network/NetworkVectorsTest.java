package io.raftkms.protocol.network;

import static io.raftkms.protocol.signbytes.VectorFile.hex;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.raftkms.protocol.Bls12381;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.Secp256k1;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.privval.Fields;
import io.raftkms.protocol.privval.PrivvalReply;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.PrivvalRequest.SignProposal;
import io.raftkms.protocol.privval.PrivvalRequest.SignRawBytes;
import io.raftkms.protocol.privval.PrivvalRequest.SignVote;
import io.raftkms.protocol.privval.ReplyCodec;
import io.raftkms.protocol.privval.RequestLimits;
import io.raftkms.protocol.privval.Voter;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.VectorFile;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import tools.jackson.databind.JsonNode;

/**
 * Replays {@code vectors/networks/NAME.json}, which every network must have: what the network's own client asked, what its own
 * signer signed, and what that signer replied. Messages are in hex, without a length prefix.
 */
class NetworkVectorsTest {
    private static final int VOTE_REPLY = 4;
    private static final int PROPOSAL_REPLY = 6;
    private static final int VALIDATOR_INDEX = 7;

    @TestFactory
    Stream<DynamicNode> signerAndSimulatedNodeAgreeWithEveryRecording() {
        return Network.all().stream().map(network -> {
            VectorFile file = VectorFile.open("networks/" + network.name() + ".json");
            Recording recording = Recording.of(network, file.root());
            assertThat(file.root().path("origin").asString()).isNotBlank();
            assertThat(file.list("exchanges").map(one -> one.get("name").asString()))
                    .contains("public key", "ping", "proposal", "prevote", "precommit", "nil precommit");
            return DynamicContainer.dynamicContainer(
                    network.name(),
                    file.list("exchanges")
                            .map(one -> DynamicTest.dynamicTest(
                                    network.name() + ": " + one.get("name").asString(),
                                    () -> new Exchange(recording, one).replay())));
        });
    }

    private record Recording(Network network, String chainId, ByteString secret, ConsensusPublicKey key) {
        /** A network that signs as upstream does may be recorded with any key type; the key file names it. */
        static Recording of(Network network, JsonNode root) {
            JsonNode file = root.path("key_file").path("priv_key");
            byte[] secret =
                    Arrays.copyOf(Base64.getDecoder().decode(file.path("value").asString()), SecretSeed.BYTES);
            KeyType type = file.path("type").asString().equals("tendermint/PrivKeySecp256k1eth")
                    ? KeyType.SECP256K1_ETH
                    : network.node().keyType();
            ConsensusPublicKey key = SecretSeed.of(type, secret).orElseThrow().publicKey();
            assertThat(key.bytes()).isEqualTo(hex(root.get("public_key")));
            assertThat(ConsensusAddress.of(key).bytes()).isEqualTo(hex(root.get("address")));
            return new Recording(network, root.get("chain_id").asString(), ByteString.copyFrom(secret), key);
        }

        ByteString sign(ByteString bytes) {
            byte[] message = bytes.toByteArray();
            return ByteString.copyFrom(
                    switch (key.type()) {
                        case ED25519 -> {
                            byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
                            Ed25519.sign(secret.toByteArray(), 0, message, 0, message.length, signature, 0);
                            yield signature;
                        }
                        case BLS12_381 -> Bls12381.sign(secret.toByteArray(), message);
                        default -> Secp256k1.sign(key, secret.toByteArray(), message);
                    });
        }
    }

    private record Signed(ByteString signBytes, ByteString signature) {}

    /** One request and its reply. */
    private static final class Exchange {
        private final Recording recording;
        private final Network network;
        private final SimulatedNode node;
        private final ByteString address;
        private final byte[] asked;
        private final ByteString answered;
        private final List<Signed> theirs = new ArrayList<>();
        private final List<Signed> ours = new ArrayList<>();

        Exchange(Recording recording, JsonNode json) {
            this.recording = recording;
            network = recording.network();
            node = network.node();
            address = ConsensusAddress.of(recording.key()).bytes();
            asked = hex(json.get("request")).toByteArray();
            answered = hex(json.get("reply"));
            json.get("signed")
                    .forEach(one -> theirs.add(new Signed(hex(one.get("sign_bytes")), hex(one.get("signature")))));
        }

        void replay() throws Exception {
            PrivvalRequest request = read(asked);
            assertThat(RequestLimits.violation(request)).isEmpty();
            assertThat(network.violation(request)).isEmpty();
            if (request instanceof PrivvalRequest.Sign sign) {
                assertThat(network.fits(sign, recording.key())).isTrue();
                assertThat(read(node.encode(request, address))).isEqualTo(request);
            } else {
                assertThat(node.encode(request, address)).isEqualTo(asked);
            }

            switch (request) {
                case SignVote sign -> vote(sign);
                case SignProposal sign -> proposal(sign);
                case SignRawBytes raw -> {
                    ByteString signature = sign(network.signBytes(raw));
                    assertThat(network.reply(raw, signature)).isEqualTo(answered.toByteArray());
                    assertThat(decode(raw, answered)).isEqualTo(new PrivvalReply.RawBytes(signature));
                }
                case PrivvalRequest.Ping _ -> {
                    assertThat(network.pong()).isEqualTo(answered.toByteArray());
                    assertThat(decode(request, answered)).isEqualTo(new PrivvalReply.Pong());
                }
                case PrivvalRequest.PubKey key -> publicKey(key);
                case PrivvalRequest.RawBytes _ -> throw new AssertionError("no recording has such a request");
            }
            assertThat(ours).containsExactlyInAnyOrderElementsOf(theirs);
        }

        /** Our reply has the key in the forms of all dialects, so it contains the recorded one. */
        private void publicKey(PrivvalRequest.PubKey request) throws Exception {
            ByteString reply = ByteString.copyFrom(ReplyCodec.pubKey(recording.key()));
            assertThat(UnknownFieldSet.parseFrom(Fields.bytes(reply, 2)).asMap())
                    .containsAllEntriesOf(
                            UnknownFieldSet.parseFrom(Fields.bytes(answered, 2)).asMap());
            assertThat(((PrivvalReply.PubKey) decode(request, answered)).readBy(node.dialect()))
                    .contains(recording.key());
        }

        /** Our reply is the recorded one, byte for byte. */
        private void vote(SignVote request) throws Exception {
            Vote vote = request.vote();
            boolean extended = vote.isPrecommitForBlock()
                    && !request.skipExtensionSigning()
                    && node.dialect().readsExtensionSignatures();
            PrivvalReply.SignedVote signed = new PrivvalReply.SignedVote(
                    sign(network.signBytes(request)),
                    vote.timestamp(),
                    extended
                            ? Optional.of(sign(SignBytes.extension(
                                    request.chainId(), vote.height(), vote.round(), vote.extension())))
                            : Optional.empty(),
                    network.secondExtension(request).map(network::signBytes).map(this::sign));

            assertThat(node.asks(request)).isEqualTo(request);
            assertThat(ByteString.copyFrom(ReplyCodec.vote(vote, Voter.of(asked), signed)))
                    .isEqualTo(answered);
            // A simulated node is the first validator of its chain.
            assertThat(decode(request, without(VOTE_REPLY, VALIDATOR_INDEX))).isEqualTo(signed);
        }

        /** Our reply is the recorded one without the fields that only forks have. */
        private void proposal(SignProposal request) throws Exception {
            PrivvalReply.SignedProposal signed = new PrivvalReply.SignedProposal(
                    sign(network.signBytes(request)), request.proposal().timestamp());

            assertThat(ByteString.copyFrom(
                            ReplyCodec.proposal(request.proposal(), signed.signature(), signed.timestamp())))
                    .isEqualTo(without(PROPOSAL_REPLY, 8, 9, 10, 11, 12));
            assertThat(decode(request, answered)).isEqualTo(signed);
        }

        private PrivvalRequest read(byte[] body) throws Exception {
            return network.read(network.decode(body), recording.chainId());
        }

        private PrivvalReply decode(PrivvalRequest request, ByteString reply) throws Exception {
            return node.decode(request, address, reply.toByteArray());
        }

        private ByteString sign(ByteString bytes) {
            ByteString signature = recording.sign(bytes);
            ours.add(new Signed(bytes, signature));
            return signature;
        }

        /** The recorded reply without some fields of its vote or proposal. */
        private ByteString without(int tag, int... fields) throws Exception {
            UnknownFieldSet.Builder rest = UnknownFieldSet.parseFrom(Fields.bytes(answered, tag, 1)).toBuilder();
            Arrays.stream(fields).forEach(rest::clearField);
            return Fields.of(tag, Fields.of(1, rest.build().toByteString()));
        }
    }
}
