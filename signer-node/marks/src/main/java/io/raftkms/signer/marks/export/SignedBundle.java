package io.raftkms.signer.marks.export;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;

/** A {@link Bundle} as a file: a {@link SignedStatement} of the member that exported it. */
public final class SignedBundle {
    /** Enough for 1024 keys with 32 reservations of at most 512 bytes each, in base64. */
    public static final int MAX_BYTES = 32 * 1024 * 1024;

    private SignedBundle() {}

    /** Returns the content of the file. */
    public static byte[] sign(Bundle bundle, StatementSigner signer) throws GeneralSecurityException {
        return signer.sign(bundle.encoded());
    }

    /**
     * Reads a file that a member of a cluster signed.
     *
     * @param ca CA certificate of the cluster
     * @throws IllegalArgumentException saying what is wrong with it
     */
    public static Bundle verify(byte[] file, X509Certificate ca) {
        if (file.length > MAX_BYTES) {
            throw new IllegalArgumentException("it is not a bundle: it is larger than " + MAX_BYTES + " bytes");
        }
        SignedStatement signed = SignedStatement.openSaved(file, "a bundle");
        Bundle bundle = Bundle.decode(signed.statement());
        signed.requireBy(bundle.clusterId(), bundle.member(), bundle.madeAt(), List.of(ca));
        return bundle;
    }
}
