package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.signer.operator.homes.CertificateAuthority.CertificateSignatures;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/**
 * A relay's request for a certificate, as PKCS#10. It is for the relay's present key, so that an admission of that key
 * stays valid. It names no chains: a relay is not trusted, so the operator names them.
 */
public record RelayRequest(String relay, String clusterId, PublicKey key) {
    String signedWith(PrivateKey secret, SecureRandom random) {
        try {
            return CertificateRequest.pem(new JcaPKCS10CertificationRequestBuilder(
                            CertificateAuthority.name(clusterId, RelayIdentity.commonName(relay)), key)
                    .build(CertificateSignatures.contentSigner(secret, random)));
        } catch (IOException e) {
            throw new IllegalStateException("this Java runtime cannot create an ECDSA P-256 request", e);
        }
    }

    /** @throws UnusableMaterialException if it is not a request, was changed, or names no relay */
    public static RelayRequest read(PemText text) throws UnusableMaterialException {
        String prefix = RelayIdentity.commonName("");
        try {
            JcaPKCS10CertificationRequest request = CertificateRequest.verified(text);
            String owner = CertificateRequest.only(text.source(), request.getSubject(), BCStyle.CN);
            if (!owner.startsWith(prefix)
                    || !RelayIdentity.NAME
                            .matcher(owner.substring(prefix.length()))
                            .matches()) {
                throw new UnusableMaterialException(text.source() + " is not a relay's certificate request");
            }
            return new RelayRequest(
                    owner.substring(prefix.length()),
                    CertificateRequest.only(text.source(), request.getSubject(), BCStyle.O),
                    request.getPublicKey());
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new UnusableMaterialException(
                    text.source() + " is not a relay's certificate request: " + e.getMessage(), e);
        }
    }
}
