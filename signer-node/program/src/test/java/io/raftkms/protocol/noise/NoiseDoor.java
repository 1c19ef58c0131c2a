package io.raftkms.protocol.noise;

import io.raftkms.protocol.noise.XxHandshake.Ciphers;
import io.raftkms.protocol.noise.XxHandshake.KeyPair;
import io.raftkms.protocol.noise.XxHandshake.SymmetricState;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.protocol.secretconnection.NodeId;
import io.raftkms.signer.fuzz.Refusal;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.bouncycastle.util.Arrays;

/** Gives tests of other packages what is private to this one: the decoders, and the parts for a node's end. */
public final class NoiseDoor {
    private static final byte[] NOTHING = {};
    /** The node that the committed input "conversation" was recorded with. */
    private static final NodeId RECORDED = NodeId.parse("c92ac639b8a5487279e4cedfd4d77d8fbc9a577d");

    private static final IdentityKey SIGNER =
            IdentityKey.fromSeed(HexFormat.of().parseHex("01".repeat(32)));

    private NoiseDoor() {}

    /** Bytes as they come from the socket. The keys are those of the recording, so its handshake completes. */
    public static void fromSocket(byte[] bytes) throws Exception {
        NoiseConnection connection = new NoiseConnection(SIGNER, RECORDED, new Counting());
        connection.open();
        Refusal.orResult(NoiseException.class, () -> connection.receive(bytes));
    }

    /** The payload of the node's handshake message, which anybody can encrypt. */
    public static void identity(byte[] bytes) throws Exception {
        Refusal.orResult(NoiseException.class, () -> NoiseConnection.verify(bytes, new byte[XxHandshake.KEY_BYTES]));
    }

    /** The node's end of one connection. */
    public static final class NodeEnd {
        private final Socket socket;
        private final DataInputStream in;
        private final Ciphers ciphers;
        private final PeerId signer;

        /** Makes the handshake, with any signer. */
        public NodeEnd(Socket socket, IdentityKey identity) throws IOException, NoiseException {
            this.socket = socket;
            this.in = new DataInputStream(socket.getInputStream());
            KeyPair ownStatic = new KeyPair(new SecureRandom());
            KeyPair ownEphemeral = new KeyPair(new SecureRandom());
            SymmetricState state = new SymmetricState();

            byte[] remoteEphemeral = message();
            state.mixHash(remoteEphemeral);
            state.mixHash(NOTHING);

            state.mixHash(ownEphemeral.publicKey());
            state.mixKey(ownEphemeral.agree(remoteEphemeral));
            byte[] key = state.encryptAndHash(ownStatic.publicKey());
            state.mixKey(ownStatic.agree(remoteEphemeral));
            byte[] payload = state.encryptAndHash(NoiseConnection.credentials(identity, ownStatic.publicKey()));
            socket.getOutputStream()
                    .write(NoiseConnection.withLength(Arrays.concatenate(ownEphemeral.publicKey(), key, payload)));

            byte[] third = message();
            byte[] remoteStatic = state.decryptAndHash(Arrays.copyOf(third, key.length));
            state.mixKey(ownEphemeral.agree(remoteStatic));
            signer = NoiseConnection.verify(
                    state.decryptAndHash(Arrays.copyOfRange(third, key.length, third.length)), remoteStatic);
            ciphers = state.split();
        }

        public PeerId signer() {
            return signer;
        }

        /** Sends plaintext, and returns that of the next message. */
        public byte[] exchange(byte[] plaintext) throws IOException, NoiseException {
            socket.getOutputStream().write(NoiseConnection.seal(ciphers.toInitiator(), plaintext));
            return ciphers.toResponder().decrypt(NOTHING, message());
        }

        private byte[] message() throws IOException {
            return in.readNBytes(in.readUnsignedShort());
        }
    }

    private static final class Counting extends SecureRandom {
        private static final long serialVersionUID = 1;

        private int next;

        @Override
        public void nextBytes(byte[] bytes) {
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = (byte) next++;
            }
        }
    }
}
