package io.raftkms.protocol;

import com.google.protobuf.ByteString;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.bouncycastle.math.ec.rfc8032.Ed25519.PublicPoint;

/** Verifies Ed25519 signatures (RFC 8032) under one public key, which is decoded once. Thread-safe. */
public final class Ed25519Verifier implements SignatureVerifier {
    private final PublicPoint point;

    /**
     * @param key an Ed25519 key; bytes that are not a valid curve point are accepted here, but no signature verifies
     *     under them
     * @throws IllegalArgumentException if the key has a different type
     */
    public Ed25519Verifier(ConsensusPublicKey key) {
        this.point =
                Ed25519.validatePublicKeyFullExport(key.bytesOf(KeyType.ED25519).toByteArray(), 0);
    }

    @Override
    public boolean verifies(ByteString bytes, ByteString signature) {
        if (point == null || signature.size() != Ed25519.SIGNATURE_SIZE) {
            return false;
        }
        byte[] message = bytes.toByteArray();
        return Ed25519.verify(signature.toByteArray(), 0, point, message, 0, message.length);
    }
}
