package io.raftkms.signer.devices;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.SignatureVerifier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.util.Base64;
import java.util.HexFormat;
import org.bouncycastle.crypto.Digest;
import org.bouncycastle.crypto.digests.KeccakDigest;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.bouncycastle.crypto.signers.StandardDSAEncoding;
import org.bouncycastle.math.ec.ECPoint;

/** A throw-away key on secp256k1 that signs as devices do, and checks signatures as Ethereum does. */
public final class EcdsaKey {
    private static final String SECRET = "17".repeat(32);
    private static final ECDomainParameters GROUP = new ECDomainParameters(CustomNamedCurves.getByName("secp256k1"));
    private static final BigInteger ORDER = GROUP.getN();
    private static final ECPoint POINT =
            GROUP.getG().multiply(new BigInteger(SECRET, 16)).normalize();

    private boolean high;

    public static ConsensusPublicKey publicKey(KeyType type) {
        return new ConsensusPublicKey(type, ByteString.copyFrom(POINT.getEncoded(type.publicKeyBytes() == 33)));
    }

    /** The public key as a SubjectPublicKeyInfo. */
    public static ByteString keyInfo() {
        return ByteString.fromHex("3056301006072a8648ce3d020106052b8104000a034200")
                .concat(ByteString.copyFrom(POINT.getEncoded(false)));
    }

    /** The private key in PKCS#8. */
    public static String pem() {
        byte[] der =
                HexFormat.of().parseHex("303e020100301006072a8648ce3d020106052b8104000a042730250201010420" + SECRET);
        return "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(der)
                + "\n-----END PRIVATE KEY-----\n";
    }

    /** Signs with a random nonce. Every other signature has the larger s, beginning with the first. */
    public synchronized byte[] signInDer(byte[] digest) {
        ECDSASigner signer = new ECDSASigner();
        signer.init(true, new ECPrivateKeyParameters(new BigInteger(SECRET, 16), GROUP));
        BigInteger[] numbers = signer.generateSignature(digest);
        BigInteger negative = ORDER.subtract(numbers[1]);
        high = !high;
        try {
            return StandardDSAEncoding.INSTANCE.encode(
                    ORDER, numbers[0], high ? numbers[1].max(negative) : numbers[1].min(negative));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Asserts that the signature verifies, has the smaller s, and that its recovery byte leads to this key. */
    public static void assertSigned(KeyType type, ByteString message, ByteString signature) {
        assertThat(SignatureVerifier.of(publicKey(type)).verifies(message, signature))
                .isTrue();
        BigInteger r = new BigInteger(1, signature.substring(0, 32).toByteArray());
        BigInteger s = new BigInteger(1, signature.substring(32, 64).toByteArray());
        assertThat(s).isLessThanOrEqualTo(ORDER.shiftRight(1));
        assertThat(signature.size()).isEqualTo(type == KeyType.SECP256K1 ? 64 : 65);
        if (type != KeyType.SECP256K1) {
            assertThat(signature.byteAt(64)).isIn((byte) 0, (byte) 1);
            ByteString parity = ByteString.copyFrom(new byte[] {(byte) (2 + signature.byteAt(64))});
            ECPoint nonce = GROUP.getCurve()
                    .decodePoint(parity.concat(signature.substring(0, 32)).toByteArray());
            ECPoint recovered = nonce.multiply(s)
                    .subtract(GROUP.getG().multiply(new BigInteger(1, digest(type, message))))
                    .multiply(r.modInverse(ORDER));
            assertThat(recovered.normalize()).isEqualTo(POINT);
        }
    }

    public static byte[] digest(KeyType type, ByteString message) {
        Digest hash = type == KeyType.SECP256K1 ? new SHA256Digest() : new KeccakDigest(256);
        hash.update(message.toByteArray(), 0, message.size());
        byte[] digest = new byte[32];
        hash.doFinal(digest, 0);
        return digest;
    }
}
