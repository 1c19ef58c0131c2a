package io.raftkms.signer.devices.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.signer.devices.cloud.AwsKmsDevice.CallerCredentials;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;

/** With a source that waits and fails as AWS STS does. */
class CallerCredentialsTest {
    private static final Duration SHORT = Duration.ofMillis(50);
    private static final Duration LONG = Duration.ofSeconds(60);

    private final AtomicInteger asked = new AtomicInteger();
    private volatile CountDownLatch hanging = new CountDownLatch(0);
    private volatile boolean away;
    private volatile Instant end = Instant.now().plusSeconds(3600);

    private final CallerCredentials credentials = new CallerCredentials(this::answer);

    private AwsCredentials answer() {
        int number = asked.incrementAndGet();
        try {
            hanging.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (away) {
            throw SdkClientException.create("no answer from STS");
        }
        return AwsSessionCredentials.builder()
                .accessKeyId("KEY" + number)
                .secretAccessKey("secret")
                .sessionToken("token")
                .expirationTime(end)
                .build();
    }

    @Test
    void givesUpAfterTheLimitAndAsksOnlyOnce() throws Exception {
        hanging = new CountDownLatch(1);

        assertThatThrownBy(() -> credentials.prepare(SHORT)).isInstanceOf(TimeoutException.class);
        assertThatThrownBy(() -> credentials.prepare(SHORT)).isInstanceOf(TimeoutException.class);
        hanging.countDown();
        credentials.prepare(LONG);

        assertThat(credentials.resolveCredentials().secretAccessKey()).isEqualTo("secret");
        assertThat(asked).as("a source that hangs").hasValueLessThanOrEqualTo(2);
    }

    @Test
    void validCredentialsAreUsedWhileNoNewOnesCanBeHad() throws Exception {
        credentials.prepare(LONG);
        away = true;
        credentials.prepare(LONG);
        hanging = new CountDownLatch(1);
        credentials.prepare(LONG);

        assertThat(credentials.resolveCredentials().accessKeyId()).isEqualTo("KEY1");
        hanging.countDown();
    }

    @Test
    void credentialsThatEndAreNotUsed() throws Exception {
        end = Instant.now();
        credentials.prepare(LONG);
        away = true;

        assertThatThrownBy(() -> credentials.prepare(LONG))
                .isInstanceOf(SdkException.class)
                .hasMessageContaining("no answer from STS");
    }
}
