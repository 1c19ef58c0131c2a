package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.MemberId;
import io.raftkms.protocol.files.PemBlocks;
import io.raftkms.signer.operator.homes.CertificateAuthority.CertificateSignatures;
import java.io.IOException;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.DERGeneralizedTime;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERTaggedObject;
import org.bouncycastle.asn1.pkcs.CertificationRequest;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x500.style.IETFUtils;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.PrivateKeyUsagePeriod;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/**
 * A member's request for a certificate: PKCS#10 (RFC 2986), with the subject of the future certificate and the host as
 * the only alternative name. It is signed with the new key, which never leaves the member.
 *
 * @param host advertised name, or address as text
 * @param after when the member's present certificate began; {@link Instant#MIN} if the request does not say
 */
public record CertificateRequest(MemberId member, String clusterId, String host, PublicKey key, Instant after) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** The request as PEM. The extension for the key's usage period carries {@link #after}. */
    String signedWith(PrivateKey secret, SecureRandom random) {
        try {
            ExtensionsGenerator extensions = new ExtensionsGenerator();
            extensions.addExtension(
                    Extension.subjectAlternativeName, false, new GeneralNames(CertificateAuthority.generalName(host)));
            if (!after.equals(Instant.MIN)) {
                extensions.addExtension(
                        Extension.privateKeyUsagePeriod,
                        false,
                        new DERSequence(new DERTaggedObject(false, 0, new DERGeneralizedTime(TIME.format(after)))));
            }
            return pem(new JcaPKCS10CertificationRequestBuilder(
                            CertificateAuthority.name(clusterId, member.toString()), key)
                    .addAttribute(PKCSObjectIdentifiers.pkcs_9_at_extensionRequest, extensions.generate())
                    .build(CertificateSignatures.contentSigner(secret, random)));
        } catch (IOException e) {
            throw new IllegalStateException("this Java runtime cannot create an ECDSA P-256 request", e);
        }
    }

    static String pem(PKCS10CertificationRequest request) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            writer.writeObject(request);
        }
        return text.toString();
    }

    /** Like {@link #read(PemText)}, from a file. */
    public static CertificateRequest read(Path file) throws UnusableMaterialException {
        return read(PemText.of(file));
    }

    /**
     * Reads a request and verifies that its author has the private key.
     *
     * @throws UnusableMaterialException if it is not a request, was changed, or names no member or no host
     */
    public static CertificateRequest read(PemText text) throws UnusableMaterialException {
        String file = text.source();
        try {
            JcaPKCS10CertificationRequest request = verified(text);
            return new CertificateRequest(
                    MemberId.parse(only(file, request.getSubject(), BCStyle.CN)),
                    only(file, request.getSubject(), BCStyle.O),
                    host(file, request),
                    request.getPublicKey(),
                    after(request.getRequestedExtensions()));
        } catch (GeneralSecurityException | IllegalArgumentException | IllegalStateException | DateTimeException e) {
            throw new UnusableMaterialException(file + " is not a member's certificate request: " + e.getMessage(), e);
        }
    }

    static JcaPKCS10CertificationRequest verified(PemText text)
            throws UnusableMaterialException, GeneralSecurityException {
        List<PKCS10CertificationRequest> found = text.objects(
                new PemBlocks("certificate request", "CERTIFICATE REQUEST", "NEW CERTIFICATE REQUEST"),
                der -> new PKCS10CertificationRequest(CertificationRequest.getInstance(der)));
        if (found.size() != 1) {
            throw new UnusableMaterialException(text.source() + " holds no certificate request");
        }
        JcaPKCS10CertificationRequest request = new JcaPKCS10CertificationRequest(found.getFirst());
        if (!CertificateSignatures.isValid(request, request.getPublicKey())) {
            throw new UnusableMaterialException(text.source() + " was changed after it was signed");
        }
        return request;
    }

    private static Instant after(Extensions extensions) {
        return Optional.ofNullable(extensions.getExtensionParsedValue(Extension.privateKeyUsagePeriod))
                .map(value -> PrivateKeyUsagePeriod.getInstance(value).getNotBefore())
                .map(time -> TIME.parse(time.getTimeString(), Instant::from))
                .orElse(Instant.MIN);
    }

    static String only(String file, X500Name subject, ASN1ObjectIdentifier type) throws UnusableMaterialException {
        RDN[] names = subject.getRDNs(type);
        if (names.length != 1) {
            throw new UnusableMaterialException(file + " does not name its owner and its cluster: " + subject);
        }
        return IETFUtils.valueToString(names[0].getFirst().getValue());
    }

    private static String host(String file, JcaPKCS10CertificationRequest request) throws UnusableMaterialException {
        return Optional.ofNullable(request.getRequestedExtensions())
                .map(CertificateRequest::alternativeNames)
                .filter(names -> names.length == 1)
                .flatMap(names -> text(names[0]))
                .orElseThrow(() -> new UnusableMaterialException(file + " must name exactly one host"));
    }

    private static GeneralName[] alternativeNames(Extensions extensions) {
        GeneralNames names = GeneralNames.fromExtensions(extensions, Extension.subjectAlternativeName);
        return names == null ? new GeneralName[0] : names.getNames();
    }

    private static Optional<String> text(GeneralName name) {
        if (name.getTagNo() == GeneralName.dNSName) {
            return Optional.of(IETFUtils.valueToString(name.getName()));
        }
        if (name.getTagNo() != GeneralName.iPAddress) {
            return Optional.empty();
        }
        byte[] address = ASN1OctetString.getInstance(name.getName()).getOctets();
        try {
            return Optional.of(InetAddress.getByAddress(address).getHostAddress());
        } catch (UnknownHostException _) {
            return Optional.empty();
        }
    }
}
