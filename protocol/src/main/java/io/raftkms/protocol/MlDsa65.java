package io.raftkms.protocol;

import com.google.protobuf.ByteString;
import java.security.SecureRandom;
import java.util.Optional;
import org.bouncycastle.crypto.CryptoException;
import org.bouncycastle.crypto.generators.MLDSAKeyPairGenerator;
import org.bouncycastle.crypto.params.MLDSAKeyGenerationParameters;
import org.bouncycastle.crypto.params.MLDSAParameters;
import org.bouncycastle.crypto.params.MLDSAPrivateKeyParameters;
import org.bouncycastle.crypto.params.MLDSAPublicKeyParameters;
import org.bouncycastle.crypto.signers.MLDSASigner;

/**
 * ML-DSA-65 (FIPS 204) as CometBFT uses it: the message itself is signed, with an empty context and without randomness,
 * so signing again gives the same signature.
 */
public final class MlDsa65 {
    /** Length of a private key in the expanded form of FIPS 204, which CometBFT stores instead of the seed. */
    public static final int SECRET_BYTES = 4032;

    public static final int SIGNATURE_BYTES = 3309;

    static final MLDSAParameters PARAMETERS = MLDSAParameters.ml_dsa_65;

    private MlDsa65() {}

    /** A new private key, which the caller wipes. */
    public static byte[] newSecret(SecureRandom random) {
        MLDSAKeyPairGenerator generator = new MLDSAKeyPairGenerator();
        generator.init(new MLDSAKeyGenerationParameters(random, PARAMETERS));
        MLDSAPrivateKeyParameters key =
                (MLDSAPrivateKeyParameters) generator.generateKeyPair().getPrivate();
        byte[] secret = key.getEncoded();
        key.destroy();
        return secret;
    }

    /**
     * Returns the public key, or empty if the bytes are not a valid private key. Damage in the last components (s2, t0)
     * may go undetected until a signature fails verification.
     */
    public static Optional<ConsensusPublicKey> publicKey(byte[] secret) {
        if (secret.length != SECRET_BYTES) {
            return Optional.empty();
        }
        try {
            MLDSAPrivateKeyParameters parameters = parameters(secret);
            ByteString key = ByteString.copyFrom(parameters.getPublicKey());
            parameters.destroy();
            return Optional.of(new ConsensusPublicKey(KeyType.ML_DSA_65, key));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /**
     * Signs a message.
     *
     * @param secret a valid private key
     */
    public static byte[] sign(byte[] secret, byte[] message) {
        MLDSAPrivateKeyParameters key = parameters(secret);
        try {
            MLDSASigner signer = new MLDSASigner();
            signer.init(true, key);
            signer.update(message, 0, message.length);
            return signer.generateSignature();
        } catch (CryptoException e) {
            throw new IllegalStateException("ML-DSA-65 signing failed", e);
        } finally {
            key.destroy();
        }
    }

    private static MLDSAPrivateKeyParameters parameters(byte[] secret) {
        return new MLDSAPrivateKeyParameters(PARAMETERS, secret, null);
    }

    /**
     * Verifies signatures under one public key.
     *
     * @throws IllegalArgumentException if the key has a different type
     */
    static SignatureVerifier verifier(ConsensusPublicKey key) {
        MLDSAPublicKeyParameters parameters = new MLDSAPublicKeyParameters(
                PARAMETERS, key.bytesOf(KeyType.ML_DSA_65).toByteArray());
        return (bytes, signature) -> {
            if (signature.size() != SIGNATURE_BYTES) {
                return false;
            }
            MLDSASigner verifier = new MLDSASigner();
            verifier.init(false, parameters);
            byte[] message = bytes.toByteArray();
            verifier.update(message, 0, message.length);
            return verifier.verifySignature(signature.toByteArray());
        };
    }
}
