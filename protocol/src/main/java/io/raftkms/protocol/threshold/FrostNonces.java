package io.raftkms.protocol.threshold;

import cafe.cryptography.curve25519.Scalar;
import com.google.protobuf.ByteString;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import org.bouncycastle.util.Pack;

/**
 * A signer's secret pair of nonces. They exist only in memory, and {@code Session.sign} consumes them. They must never
 * be reused, because three signature shares created with the same pair reveal the key share.
 */
public final class FrostNonces {
    private final AtomicReference<Scalar[]> pair;
    final FrostCommitment commitment;

    /**
     * The key share is included in the hash, so that a weak random number generator alone does not reveal the nonces
     * (RFC 9591, section 4.1).
     */
    FrostNonces(KeyShare share, byte[] forHiding, byte[] forBinding) {
        Scalar hiding = Frost.hashToScalar("nonce", forHiding, share.secret().toByteArray());
        Scalar binding = Frost.hashToScalar("nonce", forBinding, share.secret().toByteArray());
        Point first = Point.baseTimes(hiding);
        Point second = Point.baseTimes(binding);
        this.pair = new AtomicReference<>(new Scalar[] {hiding, binding});
        this.commitment =
                new FrostCommitment(share.index(), first, second, first.encode().concat(second.encode()));
    }

    /**
     * Generates new nonces. They are never derived from the message alone, because a dishonest partner could then
     * compute the key share. A machine resumed from a snapshot may generate the same random bytes again, so two
     * external values are also included in the hash.
     *
     * @param millis the wall-clock time
     * @param ofCaller the commitment of the member that asks for these nonces; empty if there is none
     */
    public static FrostNonces draw(KeyShare share, SecureRandom random, long millis, ByteString ofCaller) {
        return new FrostNonces(share, seed(random, millis, ofCaller), seed(random, millis, ofCaller));
    }

    private static byte[] seed(SecureRandom random, long millis, ByteString ofCaller) {
        byte[] drawn = new byte[Scalars.BYTES];
        random.nextBytes(drawn);
        byte[] mixed =
                Frost.sha512(Frost.label("seed"), drawn, Pack.longToLittleEndian(millis), ofCaller.toByteArray());
        return Arrays.copyOf(mixed, Scalars.BYTES);
    }

    public FrostCommitment commitment() {
        return commitment;
    }

    Scalar[] spend() {
        Scalar[] spent = pair.getAndSet(null);
        if (spent == null) {
            throw new IllegalStateException("these nonces have already been used");
        }
        return spent;
    }
}
