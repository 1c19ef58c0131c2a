package io.raftkms.signer.io;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** TLS for connections to servers outside the cluster: RPC nodes, Vault, connectors and cloud services. */
public final class ClientTls {
    private ClientTls() {}

    /**
     * Returns a context that trusts only these CAs. Without any, it trusts Java's trust store.
     *
     * @param identity for servers that ask for a client certificate
     */
    public static SSLContext context(List<X509Certificate> authorities, KeyManager... identity) {
        return context(authorities.isEmpty() ? JavaStore.TRUST : trusting(authorities), identity);
    }

    /** Returns a context that trusts Java's trust store, and these CAs too. */
    public static SSLContext context(ExtraAuthorities extra) {
        return context(trustingAlso(extra));
    }

    static X509TrustManager trustingAlso(ExtraAuthorities extra) {
        return extra.equals(ExtraAuthorities.NONE)
                ? JavaStore.TRUST
                : trusting(Stream.concat(Stream.of(JavaStore.TRUST.getAcceptedIssuers()), extra.certificates().stream())
                        .toList());
    }

    private static SSLContext context(TrustManager trust, KeyManager... identity) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(identity, new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime does not support TLS", e);
        }
    }

    private static X509TrustManager trusting(List<X509Certificate> authorities) {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate authority : authorities) {
                store.setCertificateEntry("ca-" + store.size(), authority);
            }
            return pkix(store);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("this Java runtime cannot keep certificates in memory", e);
        }
    }

    /** @param store null for Java's trust store */
    private static X509TrustManager pkix(KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return (X509TrustManager) factory.getTrustManagers()[0];
    }

    /** Read once, on first use. */
    private static final class JavaStore {
        static final X509TrustManager TRUST = read();

        /** A damaged store trusts nobody. It must not stop plain HTTP, or a server whose CA the operator has given. */
        private static X509TrustManager read() {
            try {
                return pkix(null);
            } catch (GeneralSecurityException _) {
                return trusting(List.of());
            }
        }
    }
}
