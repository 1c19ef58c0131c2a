package io.raftkms.protocol.secretconnection;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.raftkms.protocol.secretconnection.SecretConnectionException.Reason;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** The messages of the handshake, and their length prefix. */
final class HandshakeMessages {
    private HandshakeMessages() {}

    /**
     * The first message of each end, and the only unencrypted one: the ephemeral public key as a protobuf BytesValue.
     */
    static final class EphemeralMessage {
        private EphemeralMessage() {}

        /** Returns the 34 bytes of the message, without length prefix. */
        static byte[] encode(byte[] publicKey) {
            return BytesValue.of(ByteString.copyFrom(publicKey)).toByteArray();
        }

        /**
         * Returns the key in a received message. CometBFT copies a key of any length into 32 bytes; here it must have
         * exactly 32.
         */
        static byte[] decode(byte[] body) throws SecretConnectionException {
            ByteString publicKey;
            try {
                publicKey = BytesValue.parseFrom(body).getValue();
            } catch (InvalidProtocolBufferException e) {
                throw new SecretConnectionException(
                        Reason.MALFORMED_MESSAGE, "the ephemeral key message is not valid" + " protobuf", e);
            }
            if (publicKey.size() != EphemeralKey.KEY_BYTES) {
                throw new SecretConnectionException(
                        Reason.EPHEMERAL_KEY_LENGTH,
                        "the peer's ephemeral key has " + publicKey.size() + " bytes, not " + EphemeralKey.KEY_BYTES);
            }
            return publicKey.toByteArray();
        }
    }

    /**
     * The second message of each end, sent in encrypted frames: its identity key, and a signature that proves
     * possession of that key.
     *
     * <p>On the wire it is {@code AuthSigMessage}: field 1 is {@code pub_key}, a oneof of key types in which field 1 is
     * Ed25519; field 2 is {@code sig}. It is parsed without generated classes, because it has only two fields. As in
     * every protobuf decoder, unknown fields are ignored and the last of several repeated fields is used.
     */
    static final class AuthMessage {
        private static final int PUBLIC_KEY_FIELD = 1;
        private static final int SIGNATURE_FIELD = 2;
        private static final int ED25519_FIELD = 1;
        private static final byte[] ABSENT = {};

        private final byte[] publicKey;
        private final byte[] signature;

        private AuthMessage(byte[] publicKey, byte[] signature) {
            this.publicKey = publicKey;
            this.signature = signature;
        }

        /** Signs the challenge and returns the 102 bytes of the message, without length prefix. */
        static byte[] encode(IdentityKey identity, byte[] challenge) {
            byte[] publicKey = identity.publicKey();
            byte[] signature = identity.sign(challenge);
            int keyMessageBytes = CodedOutputStream.computeByteArraySize(ED25519_FIELD, publicKey);
            byte[] body = new byte
                    [CodedOutputStream.computeTagSize(PUBLIC_KEY_FIELD)
                            + CodedOutputStream.computeUInt32SizeNoTag(keyMessageBytes)
                            + keyMessageBytes
                            + CodedOutputStream.computeByteArraySize(SIGNATURE_FIELD, signature)];
            CodedOutputStream out = CodedOutputStream.newInstance(body);
            try {
                out.writeTag(PUBLIC_KEY_FIELD, WireFormat.WIRETYPE_LENGTH_DELIMITED);
                out.writeUInt32NoTag(keyMessageBytes);
                out.writeByteArray(ED25519_FIELD, publicKey);
                out.writeByteArray(SIGNATURE_FIELD, signature);
                out.checkNoSpaceLeft();
            } catch (IOException e) {
                throw new UncheckedIOException("cannot encode the handshake message", e);
            }
            return body;
        }

        /** Parses a received message; checks only its form. */
        static AuthMessage decode(byte[] body) throws SecretConnectionException {
            byte[] publicKey = ABSENT;
            byte[] signature = ABSENT;
            CodedInputStream in = CodedInputStream.newInstance(body);
            try {
                for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                    if (tag == delimited(PUBLIC_KEY_FIELD)) {
                        publicKey = ed25519Key(in.readByteArray(), publicKey);
                    } else if (tag == delimited(SIGNATURE_FIELD)) {
                        signature = in.readByteArray();
                    } else {
                        skip(in, tag);
                    }
                }
            } catch (IOException e) {
                throw new SecretConnectionException(
                        Reason.MALFORMED_MESSAGE, "the authentication message is not" + " valid protobuf", e);
            }
            return new AuthMessage(publicKey, signature);
        }

        /**
         * Requires an Ed25519 key whose signature over the challenge verifies, and returns it as the peer's identity
         * key.
         *
         * @return 32 bytes
         */
        byte[] verify(byte[] challenge) throws SecretConnectionException {
            if (publicKey.length != IdentityKey.PUBLIC_KEY_BYTES) {
                throw new SecretConnectionException(
                        Reason.IDENTITY_KEY_TYPE,
                        "the peer's identity key is not an Ed25519 key of " + IdentityKey.PUBLIC_KEY_BYTES + " bytes");
            }
            // All of this is public, so constant-time comparison is not needed.
            if (signature.length != IdentityKey.SIGNATURE_BYTES
                    || !Ed25519.verify(signature, 0, publicKey, 0, challenge, 0, challenge.length)) {
                throw new SecretConnectionException(
                        Reason.BAD_SIGNATURE, "the peer's signature of the challenge is invalid");
            }
            return publicKey;
        }

        /** Reads the Ed25519 key from the oneof. If another key type follows later, it replaces this one. */
        private static byte[] ed25519Key(byte[] keyMessage, byte[] before) throws IOException {
            byte[] key = before;
            CodedInputStream in = CodedInputStream.newInstance(keyMessage);
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (tag == delimited(ED25519_FIELD)) {
                    key = in.readByteArray();
                } else {
                    key = ABSENT;
                    skip(in, tag);
                }
            }
            return key;
        }

        private static void skip(CodedInputStream in, int tag) throws IOException {
            if (!in.skipField(tag)) {
                throw new InvalidProtocolBufferException("end-group tag without a matching start-group tag");
            }
        }

        private static int delimited(int field) {
            return field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
        }
    }

    /**
     * Receives one length-delimited protobuf message of the handshake, in pieces of any size. Consumes no byte beyond
     * the message. Allocates memory only after checking the length against the limit.
     */
    static final class DelimitedMessage {
        /**
         * The varint of a 32-bit length has at most five bytes. Real lengths here need at most two, but longer
         * encodings are accepted.
         */
        private static final int LAST_SHIFT = 28;

        private final int limit;
        private long length;
        private int shift;
        private byte[] body;
        private int filled;

        /** @param limit the largest accepted body, in bytes */
        DelimitedMessage(int limit) {
            this.limit = limit;
        }

        static byte[] encode(byte[] body) {
            byte[] message = new byte[CodedOutputStream.computeUInt32SizeNoTag(body.length) + body.length];
            CodedOutputStream out = CodedOutputStream.newInstance(message);
            try {
                out.writeUInt32NoTag(body.length);
                out.writeRawBytes(body);
                out.checkNoSpaceLeft();
            } catch (IOException e) {
                throw new UncheckedIOException("cannot encode the handshake message", e);
            }
            return message;
        }

        /** Consumes received bytes from the offset on; returns how many of them belonged to this message. */
        int accept(byte[] received, int offset) throws SecretConnectionException {
            int at = offset;
            while (body == null && at < received.length) {
                acceptLength(received[at]);
                at++;
            }
            if (body != null) {
                int taken = Math.min(body.length - filled, received.length - at);
                System.arraycopy(received, at, body, filled, taken);
                filled += taken;
                at += taken;
            }
            return at - offset;
        }

        boolean isComplete() {
            return body != null && filled == body.length;
        }

        /** The message without length prefix, once it is complete. */
        byte[] body() {
            if (!isComplete()) {
                throw new IllegalStateException("message is not complete");
            }
            return body;
        }

        private void acceptLength(byte next) throws SecretConnectionException {
            length |= (long) (next & 0x7f) << shift;
            if (length > limit) {
                throw new SecretConnectionException(
                        Reason.MESSAGE_TOO_LONG,
                        "the handshake message has at least " + length + " bytes, but the limit is " + limit);
            }
            if (next >= 0) {
                body = new byte[(int) length];
            } else if (shift == LAST_SHIFT) {
                throw new SecretConnectionException(
                        Reason.MALFORMED_MESSAGE, "the length prefix of the handshake message is too long");
            }
            shift += 7;
        }
    }
}
