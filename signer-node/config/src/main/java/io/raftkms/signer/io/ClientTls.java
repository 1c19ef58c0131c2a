package io.raftkms.signer.io;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.KeyManager;
import javax.net.ssl.ManagerFactoryParameters;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.TrustManagerFactorySpi;
import javax.net.ssl.X509ExtendedTrustManager;

/** TLS for connections to servers outside the cluster: RPC nodes, Vault, connectors and cloud services. */
public final class ClientTls {
    private static final String HOST_ALGORITHM = "RaftkmsHost";
    private static final HostTrust HOST = HostTrust.ofProcess();

    private ClientTls() {}

    /**
     * Returns a context that trusts only these CAs. Without any, it trusts the CAs of this host, and a handshake can fail
     * with {@link NoTrustStoreException} as a cause.
     *
     * @param identity for servers that ask for a client certificate
     */
    public static SSLContext context(List<X509Certificate> authorities, KeyManager... identity) {
        return context(authorities.isEmpty() ? HOST : trusting(authorities), identity);
    }

    /** Returns a context that trusts the CAs of this host, and these too. */
    public static SSLContext context(ExtraAuthorities extra) {
        return context(HOST.and(extra));
    }

    static SSLContext context(TrustManager trust, KeyManager... identity) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(identity, new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime does not support TLS", e);
        }
    }

    /**
     * Makes the CAs of this host the default of the whole process. The libraries of AWS and Google need that: they fetch
     * credentials with clients that they create themselves. Repeated calls change nothing.
     */
    public static synchronized void trustHostByDefault() {
        if (Security.addProvider(new HostProvider()) < 0) {
            return;
        }
        Security.setProperty("ssl.TrustManagerFactory.algorithm", HOST_ALGORITHM);
        // Java's default context would hand its own store to the factory.
        SSLContext context = context(HOST);
        SSLContext.setDefault(context);
        HttpsURLConnection.setDefaultSSLSocketFactory(context.getSocketFactory());
    }

    static X509ExtendedTrustManager trusting(Collection<X509Certificate> authorities) {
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

    /** @param store null for the store of the Java runtime */
    static X509ExtendedTrustManager pkix(KeyStore store) throws KeyStoreException {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime cannot check certificates", e);
        }
    }

    /** Creates its factory without reflection, which a native program would have to declare. */
    private static final class HostProvider extends Provider {
        private static final long serialVersionUID = 1L;

        HostProvider() {
            super(HOST_ALGORITHM, "1", "Trusts the CAs of the host");
            putService(
                    new Service(this, "TrustManagerFactory", HOST_ALGORITHM, HostFactory.class.getName(), null, null) {
                        @Override
                        public Object newInstance(Object parameter) {
                            return new HostFactory();
                        }
                    });
        }
    }

    /** A caller that brings its own store trusts only that store. */
    private static final class HostFactory extends TrustManagerFactorySpi {
        private TrustManager trust;

        @Override
        protected void engineInit(KeyStore store) throws KeyStoreException {
            trust = store == null ? HOST : pkix(store);
        }

        @Override
        protected void engineInit(ManagerFactoryParameters parameters) throws InvalidAlgorithmParameterException {
            throw new InvalidAlgorithmParameterException("parameters need the algorithm PKIX");
        }

        @Override
        protected TrustManager[] engineGetTrustManagers() {
            return new TrustManager[] {trust};
        }
    }
}
