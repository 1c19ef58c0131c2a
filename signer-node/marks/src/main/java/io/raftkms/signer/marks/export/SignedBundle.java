package io.raftkms.signer.marks.export;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;

/** A {@link Bundle} as a file: a {@link SignedStatement} of the member that exported it. */
public final class SignedBundle {
    /** Enough for 1024 keys with 32 reservations of at most 512 bytes each, in base64. */
    private static final int MAX_BYTES = 32 * 1024 * 1024;

    /** Verifying and decoding a bundle takes several times its size. */
    private static final int HEAP_PER_BYTE = 8;

    private SignedBundle() {}

    /** Returns the content of the file. */
    public static byte[] sign(Bundle bundle, StatementSigner signer) throws GeneralSecurityException {
        return signer.sign(bundle.encoded());
    }

    /** Reads enough of a file for {@link #verify}. */
    public static byte[] content(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(limit() + 1);
        }
    }

    private static int limit() {
        return (int) Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / HEAP_PER_BYTE);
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
        if (file.length > limit()) {
            throw new IllegalArgumentException("it is larger than " + limit() + " bytes, which is too much for this"
                    + " program's memory. If it is a bundle, repeat the command with RAFTKMS_JAVA_OPTS=-Xmx512m");
        }
        SignedStatement signed = SignedStatement.openSaved(file, "a bundle");
        Bundle bundle = Bundle.decode(signed.statement());
        signed.requireBy(bundle.clusterId(), bundle.member(), bundle.madeAt(), List.of(ca));
        return bundle;
    }
}
