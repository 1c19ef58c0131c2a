package io.raftkms.signer.marks.rpc;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.InvalidAlgorithmParameterException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Says why a call of a node failed. The messages of Java's HTTP client are often empty, or name its own classes. */
final class RpcFailure {
    private static final int MOST_CAUSES = 16;

    private RpcFailure() {}

    /** @param limit the call's time limit */
    static String reason(Throwable failure, Duration limit) {
        List<Throwable> causes = causes(failure);
        for (Throwable cause : causes) {
            if (cause instanceof UnusableAnswerException) {
                return cause.getMessage();
            }
        }
        if (has(causes, UnresolvedAddressException.class) || has(causes, UnknownHostException.class)) {
            return "the host name is unknown";
        }
        if (has(causes, HttpConnectTimeoutException.class) || has(causes, SocketTimeoutException.class)) {
            return "the host does not answer";
        }
        if (has(causes, TimeoutException.class) || has(causes, HttpTimeoutException.class)) {
            return "no complete answer within " + limit.toMillis() + " ms";
        }
        if (has(causes, ConnectException.class) || has(causes, NoRouteToHostException.class)) {
            return "the connection was refused, or the host is unreachable";
        }
        if (has(causes, InvalidAlgorithmParameterException.class)) {
            return "Java's trust store is empty or unreadable; repair it, or use rpc_ca or --rpc-ca";
        }
        if (has(causes, CertificateException.class)) {
            return "the TLS certificate has expired, is for a different host, or is not from a trusted CA; to"
                    + " trust your own CA, use rpc_ca or --rpc-ca";
        }
        if (has(causes, SSLException.class)) {
            return "the TLS handshake failed; check that this port serves https";
        }
        if (has(causes, ProtocolException.class)) {
            return "the answer is not HTTP; is this the node's RPC port?";
        }
        return "the connection was closed before the answer was complete";
    }

    static boolean isOfTls(Throwable failure) {
        return causes(failure).stream()
                .anyMatch(cause -> cause instanceof SSLException || cause instanceof CertificateException);
    }

    private static List<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MOST_CAUSES)
                .toList();
    }

    private static boolean has(List<Throwable> causes, Class<? extends Throwable> type) {
        return causes.stream().anyMatch(type::isInstance);
    }
}
