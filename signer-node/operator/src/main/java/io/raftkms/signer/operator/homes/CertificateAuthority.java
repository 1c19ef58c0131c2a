package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.tls.RelayIdentity;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.cert.jcajce.JcaX500NameUtil;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.DefaultSignatureNameFinder;
import org.bouncycastle.operator.RuntimeOperatorException;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;

/** A cluster's own CA: ECDSA P-256, common name {@code raftkms CA <cluster id>}. The operator keeps its key. */
public final class CertificateAuthority {
    /** The default term and the longest one: a hundred years, so that membership decides on trust, not the calendar. */
    public static final int LONGEST_DAYS = 36_500;

    public static final Duration LONGEST = Duration.ofDays(LONGEST_DAYS);

    /**
     * Certificates are valid from one day before they are made: the clocks of members differ, and a certificate that is
     * not valid yet stops a member.
     */
    private static final Duration BACKDATED = Duration.ofDays(1);

    /**
     * The latest date that a certificate can have, RFC 5280 section 4.1.2.5. It bounds validity, since a clock may be
     * set to anything.
     */
    private static final Instant LAST = Instant.parse("9999-12-31T23:59:59Z");

    /** Maximum length of a common name, RFC 5280 appendix A. */
    private static final int MAX_COMMON_NAME = 64;

    /** Serial numbers are positive and at most 20 bytes, RFC 5280 section 4.1.2.2. */
    private static final int SERIAL_BITS = 127;

    private final String clusterId;
    private final Clock clock;
    private final SecureRandom random;
    private final X500Name name;
    private final Credential own;

    private CertificateAuthority(String clusterId, Clock clock, SecureRandom random, Instant after, Duration validity)
            throws GeneralSecurityException, IOException {
        this.clusterId = clusterId;
        this.clock = clock;
        this.random = random;
        this.name = name("raftkms CA " + clusterId);
        KeyPair pair = keyPair();
        JcaX509v3CertificateBuilder builder = builder(name, pair.getPublic(), after, validity);
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        this.own = new Credential(sign(builder, pair.getPrivate()), pair.getPrivate());
    }

    /** A CA whose key exists already. */
    CertificateAuthority(String clusterId, Clock clock, SecureRandom random, Credential own) {
        this.clusterId = clusterId;
        this.clock = clock;
        this.random = random;
        this.name = JcaX500NameUtil.getSubject(own.certificate());
        this.own = own;
    }

    /** Creates a new key and a self-signed certificate. */
    public static CertificateAuthority create(String clusterId, Clock clock, SecureRandom random, Duration validity) {
        return createAfter(Instant.MIN, clusterId, clock, random, validity);
    }

    /** Like {@link #create}, for the successor of a CA that began at the given time. */
    static CertificateAuthority createAfter(
            Instant predecessor, String clusterId, Clock clock, SecureRandom random, Duration validity) {
        try {
            return new CertificateAuthority(clusterId, clock, random, predecessor, validity);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("this Java runtime cannot create an ECDSA P-256 certificate", e);
        }
    }

    public String clusterId() {
        return clusterId;
    }

    /** The CA's certificate and key. */
    public Credential credential() {
        return own;
    }

    /**
     * Issues a member's certificate, for both sides of mutual TLS: common name {@code name#nonce}, organization the
     * cluster id.
     *
     * @param host the member's advertised name or address, which is the only subject alternative name
     */
    public Credential issue(MemberId member, String host, Duration validity) {
        try {
            KeyPair pair = keyPair();
            return new Credential(certify(member, host, pair.getPublic(), Instant.MIN, validity), pair.getPrivate());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot issue a certificate for " + member + " at " + host, e);
        }
    }

    /**
     * Issues a certificate for a private key that stays on the member.
     *
     * @param validity starting now; ends with the CA's own certificate at the latest
     */
    public X509Certificate certify(CertificateRequest request, Duration validity) {
        return certify(request.member(), request.host(), request.key(), request.after(), validity);
    }

    /** Issues a relay's certificate, which is good only for calling members: see {@link RelayIdentity}. */
    public Credential issueRelay(String relay, List<String> chains, Duration validity) {
        try {
            KeyPair pair = keyPair();
            return new Credential(certifyRelay(relay, pair.getPublic(), chains, validity), pair.getPrivate());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot issue a certificate for relay " + relay, e);
        }
    }

    /** Like {@link #issueRelay}, for a private key that stays on the relay. */
    public X509Certificate certifyRelay(String relay, PublicKey key, List<String> chains, Duration validity) {
        try {
            JcaX509v3CertificateBuilder builder =
                    builder(name(RelayIdentity.commonName(relay)), key, Instant.MIN, validity);
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
            builder.addExtension(
                    Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth));
            GeneralName[] allowed = chains.stream()
                    .map(chain -> new GeneralName(GeneralName.uniformResourceIdentifier, RelayIdentity.uriOf(chain)))
                    .toArray(GeneralName[]::new);
            if (allowed.length > 0) {
                builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(allowed));
            }
            return sign(builder, own.key());
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot issue a certificate for relay " + relay, e);
        }
    }

    /**
     * Makes a self-signed certificate for a new or an existing key of a relay.
     * The certificate never expires, because it grants nothing:
     * the admission of its key does.
     */
    static Credential selfSignedRelay(String clusterId, String relay, Optional<KeyPair> existing, SecureRandom random) {
        try {
            KeyPair pair = existing.isPresent() ? existing.get() : keyPair(random);
            X500Name subject = name(clusterId, RelayIdentity.commonName(relay));
            JcaX509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                    subject,
                    new BigInteger(SERIAL_BITS, random).setBit(0),
                    Date.from(Instant.EPOCH),
                    date(LAST),
                    subject,
                    pair.getPublic());
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
            builder.addExtension(
                    Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth));
            X509Certificate certificate = new JcaX509CertificateConverter()
                    .getCertificate(builder.build(CertificateSignatures.contentSigner(pair.getPrivate(), random)));
            return new Credential(certificate, pair.getPrivate());
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("this Java runtime cannot create an ECDSA P-256 certificate", e);
        }
    }

    private X509Certificate certify(MemberId member, String host, PublicKey key, Instant after, Duration validity) {
        try {
            JcaX509v3CertificateBuilder builder = builder(name(member.toString()), key, after, validity);
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
            builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(new KeyPurposeId[] {
                KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
            }));
            builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(generalName(host)));
            return sign(builder, own.key());
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot issue a certificate for " + member + " at " + host, e);
        }
    }

    static GeneralName generalName(String host) {
        boolean address = host.indexOf(':') >= 0 || host.matches("[0-9]{1,3}(\\.[0-9]{1,3}){3}");
        return new GeneralName(address ? GeneralName.iPAddress : GeneralName.dNSName, host);
    }

    private X500Name name(String commonName) {
        return name(clusterId, commonName);
    }

    static X500Name name(String clusterId, String commonName) {
        String bounded = commonName.substring(0, Math.min(commonName.length(), MAX_COMMON_NAME));
        return new X500NameBuilder(BCStyle.INSTANCE)
                .addRDN(BCStyle.O, clusterId)
                .addRDN(BCStyle.CN, bounded)
                .build();
    }

    private KeyPair keyPair() throws GeneralSecurityException {
        return keyPair(random);
    }

    static KeyPair keyPair(SecureRandom random) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"), random);
        return generator.generateKeyPair();
    }

    /**
     * @param after the beginning of the certificate that this one replaces. Hosts take the later beginning for the newer
     *     certificate, so that must hold even within one second, or if this machine's clock is some hours slow
     */
    private JcaX509v3CertificateBuilder builder(X500Name subject, PublicKey key, Instant after, Duration validity)
            throws GeneralSecurityException, IOException {
        Instant now = clock.instant();
        Instant from = Collections.max(List.of(now.minus(BACKDATED), after.plusSeconds(1)));
        JcaX509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                name,
                new BigInteger(SERIAL_BITS, random).setBit(0),
                date(from.isAfter(now) ? now : from),
                until(now.plus(validity)),
                subject,
                key);
        JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
        builder.addExtension(Extension.subjectKeyIdentifier, false, identifiers.createSubjectKeyIdentifier(key));
        if (own != null) {
            builder.addExtension(
                    Extension.authorityKeyIdentifier,
                    false,
                    identifiers.createAuthorityKeyIdentifier(own.certificate().getPublicKey()));
        }
        return builder;
    }

    private static Date date(Instant time) {
        return Date.from(time.isAfter(LAST) ? LAST : time);
    }

    /** Limits the end to that of the CA, since nobody would trust the certificate for longer. */
    private Date until(Instant wanted) {
        Date date = date(wanted);
        return own != null && date.after(own.certificate().getNotAfter())
                ? own.certificate().getNotAfter()
                : date;
    }

    private X509Certificate sign(JcaX509v3CertificateBuilder builder, PrivateKey signer)
            throws GeneralSecurityException {
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(CertificateSignatures.contentSigner(signer, random)));
    }

    /**
     * Signs certificates and certificate requests, and verifies requests, with Java's own providers. Bouncy Castle's
     * builders for this purpose would load its provider, with some hundred algorithms that are not used here.
     */
    static final class CertificateSignatures {
        private static final String ECDSA = "SHA256withECDSA";

        private CertificateSignatures() {}

        /**
         * Returns a signer for ECDSA with SHA-256.
         *
         * @param key a private key on P-256
         */
        static ContentSigner contentSigner(PrivateKey key, SecureRandom random) {
            return new Signer(key, random);
        }

        /** Whether the request was signed with this key, by any algorithm that this Java supports. */
        static boolean isValid(PKCS10CertificationRequest request, PublicKey key) throws GeneralSecurityException {
            Signature signature = Signature.getInstance(
                    new DefaultSignatureNameFinder().getAlgorithmName(request.getSignatureAlgorithm()));
            signature.initVerify(key);
            try {
                signature.update(
                        request.toASN1Structure().getCertificationRequestInfo().getEncoded(ASN1Encoding.DER));
            } catch (IOException e) {
                throw new GeneralSecurityException("the request cannot be encoded", e);
            }
            return signature.verify(request.getSignature());
        }

        private static final class Signer implements ContentSigner {
            private final PrivateKey key;
            private final SecureRandom random;
            private final ByteArrayOutputStream content = new ByteArrayOutputStream();

            Signer(PrivateKey key, SecureRandom random) {
                this.key = key;
                this.random = random;
            }

            @Override
            public AlgorithmIdentifier getAlgorithmIdentifier() {
                return new AlgorithmIdentifier(X9ObjectIdentifiers.ecdsa_with_SHA256);
            }

            @Override
            public OutputStream getOutputStream() {
                return content;
            }

            @Override
            public byte[] getSignature() {
                try {
                    Signature signature = Signature.getInstance(ECDSA);
                    signature.initSign(key, random);
                    signature.update(content.toByteArray());
                    return signature.sign();
                } catch (GeneralSecurityException e) {
                    throw new RuntimeOperatorException("this Java runtime cannot sign with ECDSA", e);
                }
            }
        }
    }
}
