package io.raftkms.signer.marks.export;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.tls.PemFiles;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;

/** Makes {@link SignedStatement}s with a member's TLS key. Keep it for one command only: certificates are renewed while the member runs. */
public final class StatementSigner {
    private final X509Certificate certificate;
    private final PrivateKey key;
    private final SecureRandom random;

    /** @param key private key of the certificate: elliptic curve, RSA or Ed25519 */
    public StatementSigner(X509Certificate certificate, PrivateKey key, SecureRandom random) {
        this.certificate = certificate;
        this.key = key;
        this.random = random;
    }

    /** @throws GeneralSecurityException if one of the PEM files cannot be used */
    public static StatementSigner read(Path certificate, Path key, SecureRandom random)
            throws GeneralSecurityException {
        try {
            return new StatementSigner(PemFiles.certificates(certificate).getFirst(), PemFiles.privateKey(key), random);
        } catch (MemberFaultException e) {
            throw new GeneralSecurityException(e.getMessage(), e);
        }
    }

    /**
     * @param statement one line
     * @return both lines of the signed statement
     */
    public byte[] sign(byte[] statement) throws GeneralSecurityException {
        return SignedStatement.sign(statement, certificate, key, random);
    }
}
