package io.raftkms.consensus.peer;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.tls.MemberTrust;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Grpc;

/**
 * Checks the server's certificate of an open connection again after each call. The handshake checks it only once, and
 * the server may be removed or renewed while the connection stays open.
 */
final class ConnectionGuard {
    private final MemberTrust trust;
    private final Runnable reconnect;
    /** Late replies on this connection must not end its successor too. */
    private final AtomicReference<SSLSession> left = new AtomicReference<>();

    /** @param reconnect opens a new connection for further calls, and lets calls in progress finish */
    ConnectionGuard(MemberTrust trust, Runnable reconnect) {
        this.trust = trust;
        this.reconnect = reconnect;
    }

    /** Replaces the connection of an answered or failed call if necessary. Returns whether the answer may be used. */
    boolean check(ClientCall<?, ?> call) {
        SSLSession session = sessionOf(call);
        Optional<X509Certificate> outdated = certificateOf(session).filter(trust::needsNewConnection);
        if (outdated.isEmpty()) {
            return true;
        }
        if (!session.equals(left.getAndSet(session))) {
            reconnect.run();
        }
        return !trust.isOfRemovedMember(outdated.get()) && !trust.isOverdue(outdated.get());
    }

    /** The member that has answered a call. */
    MemberId senderOf(ClientCall<?, ?> answered) {
        return certificateOf(sessionOf(answered)).flatMap(trust::memberOf).orElseThrow();
    }

    /** Null if the call has never had a connection. */
    private static SSLSession sessionOf(ClientCall<?, ?> call) {
        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    }

    private static Optional<X509Certificate> certificateOf(SSLSession session) {
        try {
            return session == null ? Optional.empty() : Optional.of((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException _) {
            return Optional.empty();
        }
    }
}
