package io.raftkms.signer.daemon.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.util.concurrent.CompletionException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class KeySenderTest {
    @Test
    void blamesTheCertificateOnlyIfTlsHasFailed() {
        Throwable refused = new CompletionException(new ConnectException("Connection refused"));
        Throwable tls = new CompletionException(new IOException("no reply", new SSLHandshakeException("other")));

        assertThat(KeySender.undelivered("b", refused)).isEqualTo("b is unreachable: connection refused");
        assertThat(KeySender.undelivered("b", tls)).contains("other than the confirmed");
    }
}
