package io.raftkms.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.security.cert.CertificateException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class PlainCauseTest {
    static Stream<Arguments> failures() {
        return Stream.of(
                arguments(new CompletionException(new ExecutionException(new TimeoutException())), "no answer in time"),
                arguments(new UncheckedIOException(new AccessDeniedException("/data")), "/data: permission denied"),
                arguments(new IllegalStateException(new ClosedChannelException()), "the connection was closed"),
                arguments(new NoRouteToHostException("null: /10.0.0.5:26658"), "no route to host"),
                arguments(new UnknownHostException("val: Name or service not known"), "unknown host val"),
                arguments(
                        new IOException("recvAddress(..) failed: Connection reset by peer"),
                        "Connection reset by peer"),
                arguments(
                        new IOException("cannot sync: java.io.IOException: No space left"),
                        "cannot sync: No space left"),
                arguments(
                        new SSLException("General error", new CertificateException("it expired")),
                        "TLS failed: it expired"),
                arguments(new NullPointerException("Cannot invoke \"String.length()\""), "an internal error"),
                arguments(new IOException("the key is locked", new IOException("code 5")), "the key is locked"));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void namesNoClass(Throwable failure, String words) {
        assertThat(PlainCause.of(failure)).isEqualTo(words);
    }
}
