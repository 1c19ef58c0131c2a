package io.raftkms.consensus.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Decides who may connect to the peer port. The handshake itself proves that the caller holds the private key of its
 * certificate.
 *
 * <pre>
 * certificate                            accepted
 * self-signed, and names a relay         if its key is admitted under that name
 * any other                              if the cluster's CA has issued it
 * </pre>
 */
final class PeerPortTrust extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager issued;
    private final Predicate<RelayIdentity> admitted;

    PeerPortTrust(X509ExtendedTrustManager issued, Predicate<RelayIdentity> admitted) {
        this.issued = issued;
        this.admitted = admitted;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        Optional<RelayIdentity> relay = RelayIdentity.of(chain[0]).filter(RelayIdentity::selfSigned);
        if (relay.isEmpty()) {
            issued.checkClientTrusted(chain, authType, engine);
        } else if (!admitted.test(relay.get())) {
            throw new CertificateException("the key of relay " + relay.get().name() + " is not admitted");
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return issued.getAcceptedIssuers();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        throw notForThis();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw notForThis();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        throw notForThis();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        throw notForThis();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw notForThis();
    }

    private static CertificateException notForThis() {
        return new CertificateException("this trust manager checks only clients of the peer port");
    }
}
