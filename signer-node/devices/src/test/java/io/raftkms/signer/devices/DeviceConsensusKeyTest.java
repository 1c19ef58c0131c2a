package io.raftkms.signer.devices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.devices.DeviceConsensusKey.KeyThread;
import io.raftkms.signer.signing.keys.KeyCondition;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("slow")
class DeviceConsensusKeyTest {
    private static final ByteString BYTES = ByteString.copyFromUtf8("sign bytes");
    private static final Duration LONG = Duration.ofSeconds(30);

    private final FakeDevice device = new FakeDevice();

    @Test
    void signsAgainAfterTheDeviceHasForgottenItsSession() throws Exception {
        try (DeviceConsensusKey key = DeviceConsensusKey.open("k", device, Optional.empty(), DeviceNotes.NONE)) {
            device.sessionLost = true;

            assertThat(key.sign(BYTES, LONG).get())
                    .isEqualTo(new RecordedKey(1).sign(BYTES, LONG).get());
            assertThat(device.opened).isEqualTo(2);
        }
    }

    @Test
    void saysWhatTheDeviceSays() throws Exception {
        try (DeviceConsensusKey key = DeviceConsensusKey.open("k", device, Optional.empty(), DeviceNotes.NONE)) {
            device.away = true;
            assertThatThrownBy(() -> key.sign(BYTES, LONG).get())
                    .hasCauseInstanceOf(KeyUnusableException.class)
                    .hasMessageContaining("the fake is unplugged: plug it in");

            device.away = false;
            assertThat(key.sign(BYTES, LONG).get()).isNotEmpty();
        }
    }

    @Test
    void deviceThatAlsoHangsIsDescribedInItsOwnWords() throws Exception {
        try (DeviceConsensusKey key = DeviceConsensusKey.open("k", device, Optional.empty(), DeviceNotes.NONE)) {
            device.away = true;
            assertThatThrownBy(() -> key.sign(BYTES, LONG).get()).hasMessageContaining("plug it in");

            CountDownLatch hanging = new CountDownLatch(1);
            device.hanging = hanging;
            assertThatThrownBy(() -> key.sign(BYTES, LONG).get())
                    .hasCauseInstanceOf(TimeoutException.class)
                    .hasMessageContaining("plug it in");
            hanging.countDown();
        }
    }

    @Test
    void deviceThatHangsForLongIsStillDescribedAsSuch() throws Exception {
        try (DeviceConsensusKey key = DeviceConsensusKey.open("k", device, Optional.empty(), DeviceNotes.NONE)) {
            CountDownLatch hanging = new CountDownLatch(1);
            device.hanging = hanging;
            for (int i = 0; i < 100; i++) {
                assertThatThrownBy(() -> key.sign(BYTES, Duration.ofMillis(1)).get())
                        .hasCauseInstanceOf(TimeoutException.class);
            }
            hanging.countDown();
        }
    }

    /** As in a PKCS#11 module, whose calls nobody can interrupt. */
    @Test
    void callThatDoesNotReturnAsksForARestart() throws Exception {
        AtomicLong now = new AtomicLong();
        KeyThread thread = new KeyThread("k", now::get);
        try (DeviceConsensusKey key =
                DeviceConsensusKey.open("k", device, Optional.empty(), DeviceNotes.NONE, thread)) {
            CountDownLatch hanging = new CountDownLatch(1);
            device.hanging = hanging;
            assertThatThrownBy(() -> key.sign(BYTES, LONG).get())
                    .hasMessageContaining("check that the device works")
                    .hasMessageNotContaining("restart");

            now.addAndGet(Duration.ofSeconds(11).toNanos());
            assertThatThrownBy(() -> key.sign(BYTES, LONG).get())
                    .hasMessageContaining("a fake did not sign with key k in time")
                    .hasMessageContainingAll("more than 10 s", "restart");

            hanging.countDown();
            assertThat(key.sign(BYTES, LONG).get()).isNotEmpty();
        }
    }

    @Test
    void deviceThatHangsDelaysAStartWithItsPublicKeyOnlyALittle() throws Exception {
        CountDownLatch hanging = new CountDownLatch(1);
        device.hanging = hanging;
        try (DeviceConsensusKey key =
                DeviceConsensusKey.open("k", device, Optional.of(new RecordedKey(1).publicKey()), DeviceNotes.NONE)) {
            assertThat(hanging.getCount()).as("it still hangs").isEqualTo(1);
            hanging.countDown();

            assertThat(key.sign(BYTES, LONG).get()).isNotEmpty();
        }
    }

    /** The next request may already go to another member. */
    @Test
    void deviceThatFailsLateIsNotTriedTwice() throws Exception {
        try (DeviceConsensusKey key = DeviceConsensusKey.open("k", device, Optional.empty(), DeviceNotes.NONE)) {
            CountDownLatch hanging = new CountDownLatch(1);
            device.hanging = hanging;
            device.away = true;
            assertThatThrownBy(() -> key.sign(BYTES, LONG).get()).hasCauseInstanceOf(TimeoutException.class);
            hanging.countDown();

            assertThatThrownBy(() -> key.sign(BYTES, LONG).get()).hasMessageContaining("plug it in");
            assertThat(device.calls).as("to open, to sign, and to open again").isEqualTo(3);
        }
    }

    @Test
    void deviceThatHangsIsGivenUpAfterItsOwnDeadline() throws Exception {
        try (DeviceConsensusKey key = DeviceConsensusKey.open("k", device, Optional.empty(), DeviceNotes.NONE)) {
            CountDownLatch hanging = new CountDownLatch(1);
            device.hanging = hanging;
            CompletableFuture<ByteString> first = key.sign(BYTES, LONG);
            CompletableFuture<ByteString> second = key.sign(BYTES, LONG);

            assertThatThrownBy(first::get)
                    .hasCauseInstanceOf(TimeoutException.class)
                    .hasMessageContaining("a fake did not sign with key k in time");
            assertThatThrownBy(second::get).hasCauseInstanceOf(TimeoutException.class);

            hanging.countDown();
            assertThat(key.sign(BYTES, LONG).get()).isNotEmpty();
            assertThat(device.key.asked)
                    .as("nobody waits for the second any more")
                    .hasSize(2);
        }
    }

    @Test
    void anotherKeyInTheDeviceNeverSigns() throws Exception {
        try (DeviceConsensusKey key = DeviceConsensusKey.open("k", device, Optional.empty(), DeviceNotes.NONE)) {
            RecordedKey other = new RecordedKey(2);
            device.key = other;
            device.sessionLost = true;

            assertThatThrownBy(() -> key.sign(BYTES, LONG).get()).hasMessageContaining("different key");
            assertThat(other.asked).isEmpty();
        }
    }

    @Test
    void startNeedsTheDeviceUnlessThePublicKeyIsKnown() throws Exception {
        device.away = true;
        KeyFaultException refused = catchThrowableOfType(
                KeyFaultException.class,
                () -> DeviceConsensusKey.open("k", device, Optional.empty(), DeviceNotes.NONE));
        assertThat(refused.fault()).isEqualTo(MessageCode.KEY_DEVICE_FAILED);
        assertThat(refused).hasMessageContaining("plug it in");

        FakeDevice other = new FakeDevice();
        other.away = true;
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger log = (Logger) LoggerFactory.getLogger(DeviceConsensusKey.class);
        log.addAppender(lines);
        try (DeviceConsensusKey key =
                DeviceConsensusKey.open("k", other, Optional.of(new RecordedKey(1).publicKey()), DeviceNotes.NONE)) {
            assertThat(lines.list)
                    .extracting(ILoggingEvent::getFormattedMessage)
                    .containsExactly("key k cannot sign yet: the fake is unplugged: plug it in");

            other.away = false;
            assertThat(key.sign(BYTES, LONG).get()).isNotEmpty();
        } finally {
            log.detachAppender(lines);
        }
    }

    @Test
    void testThatTimesOutTurnsNoRequestAwayAndIsNotRepeatedMeanwhile() throws Exception {
        try (DeviceConsensusKey key = DeviceConsensusKey.open("k", device, Optional.empty(), DeviceNotes.NONE)) {
            VerifiedKey health = new VerifiedKey(key, key.publicKey());
            CountDownLatch hanging = new CountDownLatch(1);
            device.hanging = hanging;

            CompletableFuture<VerifiedKey.Report> test = health.check(LONG);
            assertThat(!health.isTestDue() || health.report().condition() == KeyCondition.UNUSABLE)
                    .isTrue();
            assertThat(test.get().condition()).isEqualTo(KeyCondition.UNUSABLE);
            assertThat(health.takesRequests()).isTrue();

            assertThatThrownBy(health.sign(BYTES, LONG)::get).hasCauseInstanceOf(TimeoutException.class);
            assertThat(health.takesRequests())
                    .as("after a request has failed too")
                    .isFalse();

            hanging.countDown();
            health.check(LONG).get();
            assertThat(health.takesRequests()).isTrue();
        }
    }

    @Test
    void startRefusesADeviceWithAnotherKey() {
        KeyFaultException refused = catchThrowableOfType(
                KeyFaultException.class,
                () -> DeviceConsensusKey.open(
                        "k", device, Optional.of(new RecordedKey(2).publicKey()), DeviceNotes.NONE));

        assertThat(refused).hasMessageContaining("different key");
    }

    @Test
    void idleKeyIsTestedSoThatAStandbyMemberNotices() throws Exception {
        long[] now = {0};
        try (DeviceConsensusKey key = DeviceConsensusKey.open("k", device, Optional.empty(), DeviceNotes.NONE)) {
            VerifiedKey health = new VerifiedKey(key, key.publicKey(), () -> now[0]);
            assertThat(health.isTestDue()).isTrue();
            health.selfTest(LONG).get();
            assertThat(health.isTestDue()).isFalse();

            now[0] += Duration.ofSeconds(5).toNanos();
            assertThat(health.isTestDue()).isTrue();
        }
    }
}
