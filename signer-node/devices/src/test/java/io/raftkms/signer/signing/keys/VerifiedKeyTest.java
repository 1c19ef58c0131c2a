package io.raftkms.signer.signing.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.SignatureVerifier;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.devices.DeviceConsensusKey;
import io.raftkms.signer.devices.DeviceNotes;
import io.raftkms.signer.devices.FakeDevice;
import io.raftkms.signer.signing.keys.ConsensusKey.BadSignatureException;
import io.raftkms.signer.signing.keys.ConsensusKey.KeyTraits;
import io.raftkms.signer.signing.keys.VerifiedKey.Report;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class VerifiedKeyTest {
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final ByteString BYTES = ByteString.copyFromUtf8("sign bytes");
    private static final String SEED = "11".repeat(32);

    private final AtomicLong nanos = new AtomicLong(-5_000_000_000L);

    @Test
    void selfTestTextIsNothingCanonical() {
        assertThat(CanonicalMessage.parse(VerifiedKey.SELF_TEST)).isEmpty();
        assertThat(CanonicalMessage.parse(VerifiedKey.SELF_TEST.substring(1))).isEmpty();
        assertThat((int) VerifiedKey.SELF_TEST.byteAt(0))
                .as("as a length prefix, more than follows")
                .isGreaterThan(VerifiedKey.SELF_TEST.size());
    }

    @Test
    void isUntestedAtFirstAndUsableAfterTheSelfTest() throws Exception {
        VerifiedKey health = health(new SoftsignConsensusKey(ConsensusKeyTest.seed(SEED)));
        nanos.addAndGet(7);

        assertThat(health.report()).isEqualTo(new Report(KeyCondition.UNTESTED, Duration.ofNanos(7), "", 0));
        assertThat(health.selfTest(LONG).get()).isEqualTo(new Report(KeyCondition.USABLE, Duration.ZERO, "", 0));
    }

    @Test
    void aSignatureMadeAheadAnswersOnlyForItsBytes() {
        RecordedKey key = new RecordedKey(1);
        VerifiedKey health = health(key);
        ByteString other = BYTES.concat(BYTES);

        health.signAhead(BYTES);

        SignatureVerifier verifier = SignatureVerifier.of(key.publicKey());
        assertThat(verifier.verifies(other, health.sign(other, LONG).join())).isTrue();
        assertThat(verifier.verifies(BYTES, health.sign(BYTES, LONG).join())).isTrue();
        assertThat(key.asked).containsExactly(BYTES, other);
    }

    @Test
    void onlyTheLastTwoSignaturesMadeAheadAreKept() {
        RecordedKey key = new RecordedKey(1);
        VerifiedKey health = health(key);
        List<ByteString> three =
                Stream.of("a", "b", "c").map(ByteString::copyFromUtf8).toList();
        three.forEach(health::signAhead);
        key.asked.clear();

        three.forEach(bytes -> health.sign(bytes, LONG).join());

        assertThat(key.asked).containsExactly(three.get(0));
    }

    @Test
    void aSignatureMadeAheadIsForgottenWhenALaterOneIsAskedFor() {
        RecordedKey key = new RecordedKey(1);
        VerifiedKey health = health(key);
        ByteString later = BYTES.concat(BYTES);
        health.signAhead(BYTES);
        health.signAhead(later);

        health.sign(later, LONG).join();
        health.sign(BYTES, LONG).join();

        assertThat(key.asked).containsExactly(BYTES, later, BYTES);
    }

    @Test
    void aWrongSignatureIsNotKeptAhead() {
        RecordedKey key = new RecordedKey(1);
        VerifiedKey health = health(key);
        key.signWrongly();

        health.signAhead(BYTES);

        assertThat(health.report().badSignatures()).isEqualTo(1);
        assertThat(health.sign(BYTES, LONG)).isCompletedExceptionally();
    }

    @Test
    void aRefusedOrClosedKeyReleasesNoSignatureMadeAhead() {
        VerifiedKey health = health(new SoftsignConsensusKey(ConsensusKeyTest.seed(SEED)));
        health.signAhead(BYTES);

        health.refuse(Optional.of("shares sign for this key"));
        assertThat(health.sign(BYTES, LONG)).isCompletedExceptionally();
        health.refuse(Optional.empty());
        health.close();
        assertThat(health.sign(BYTES, LONG)).isCompletedExceptionally();
    }

    @Test
    void aSignatureThatIsFinishedAfterTheKeyWasClosedIsNotKept() {
        RecordedKey key = new RecordedKey(1);
        VerifiedKey health = health(key);
        health.close();

        health.signAhead(BYTES);
        health.sign(BYTES, LONG).join();

        assertThat(key.asked).containsExactly(BYTES, BYTES);
    }

    @Test
    void aDeviceSignsNothingAhead() {
        RecordedKey key = new RecordedKey(1);
        key.traits = new KeyTraits("a device", Integer.MAX_VALUE, true, LONG, LONG);

        health(key).signAhead(BYTES);

        assertThat(key.asked).isEmpty();
    }

    @Test
    void releasesOnlyTheSignatureThatHasPassed() {
        SoftsignConsensusKey real = new SoftsignConsensusKey(ConsensusKeyTest.seed(SEED));
        ConsensusKey swapping = new ConsensusKey() {
            @Override
            public CompletableFuture<ByteString> sign(
                    ByteString bytes, Duration deadline, Predicate<ByteString> verifies) {
                assertThat(verifies).accepts(sign(bytes, deadline).join());
                return sign(bytes.concat(bytes), deadline);
            }

            @Override
            public CompletableFuture<ByteString> sign(ByteString bytes, Duration deadline) {
                return real.sign(bytes, deadline);
            }

            @Override
            public ConsensusPublicKey publicKey() {
                return real.publicKey();
            }

            @Override
            public KeyTraits traits() {
                return real.traits();
            }

            @Override
            public void close() {
                real.close();
            }
        };

        assertThatThrownBy(health(swapping).sign(BYTES, LONG)::join).hasCauseInstanceOf(BadSignatureException.class);
    }

    @Test
    void saysForHowLongAKeyHasBeenUnusable() throws Exception {
        SoftsignConsensusKey key = new SoftsignConsensusKey(ConsensusKeyTest.seed(SEED));
        VerifiedKey health = health(key);
        health.selfTest(LONG).get();
        key.close();

        health.selfTest(LONG).get();
        nanos.addAndGet(600_000_000);
        health.selfTest(LONG).get();
        nanos.addAndGet(600_000_000);

        assertThat(health.report())
                .isEqualTo(new Report(KeyCondition.UNUSABLE, Duration.ofMillis(1200), "the key is closed", 0));
    }

    /** Looked at twice a second, as a member does. */
    @Test
    void keyThatDoesNotWorkIsTestedLessAndLessOftenButSoonAfterAShortOutage() throws Exception {
        long look = Duration.ofMillis(500).toNanos();
        FakeDevice device = new FakeDevice();
        try (DeviceConsensusKey key = DeviceConsensusKey.open("k", device, Optional.empty(), DeviceNotes.NONE)) {
            VerifiedKey health = health(key);
            device.away = true;
            device.calls = 0;
            long outage = 0;
            long untested = 0;
            for (; outage < Duration.ofHours(1).toNanos(); outage += look) {
                if (health.isTestDue()) {
                    health.selfTest(LONG).get();
                    untested = 0;
                }
                assertThat(untested).isLessThanOrEqualTo(look + outage / 30);
                untested += look;
                nanos.addAndGet(look);
            }
            assertThat(device.calls)
                    .as("at last as often as an idle key, which is every 5 s")
                    .isBetween(720, 900);
        }
    }

    /** The first message that is too long shows the limit of some devices. */
    @Test
    void messageThatIsTooLongSaysNothingAboutTheKey() throws Exception {
        FakeDevice device = new FakeDevice();
        try (DeviceConsensusKey key = DeviceConsensusKey.open("k", device, Optional.empty(), DeviceNotes.NONE)) {
            VerifiedKey health = health(key);
            health.selfTest(LONG).get();
            device.away = true;

            assertThatThrownBy(() -> health.sign(ByteString.copyFrom(new byte[101]), LONG)
                            .get())
                    .hasMessageContaining("unplugged");

            assertThat(health.report().condition()).isEqualTo(KeyCondition.USABLE);
            assertThat(device.calls).as("not tried twice").isEqualTo(3);
        }
    }

    @Test
    void countsBadSignaturesAndNeverForgetsThem() throws Exception {
        RecordedKey key = new RecordedKey(1);
        key.signWrongly();
        VerifiedKey health = health(key);

        assertThatThrownBy(() -> health.sign(BYTES, LONG).get()).hasCauseInstanceOf(BadSignatureException.class);
        Report bad = health.report();
        key.repair();
        Report repaired = health.selfTest(LONG).get();

        assertThat(bad.condition()).isEqualTo(KeyCondition.UNUSABLE);
        assertThat(bad.badSignatures()).isEqualTo(1);
        assertThat(bad.cause()).contains("failed verification");
        assertThat(repaired.condition()).isEqualTo(KeyCondition.USABLE);
        assertThat(repaired.badSignatures()).isEqualTo(1);
        assertThat(health.trouble(LONG))
                .hasValueSatisfying(text -> assertThat(text).contains("invalid signature", "run raftkms reload"));
    }

    @Test
    void missedFairDeadlineIsACause() throws Exception {
        VerifiedKey health = health(slowKey());

        Report report = health.selfTest(VerifiedKey.FAIR_DEADLINE).get();

        assertThat(report.condition()).isEqualTo(KeyCondition.UNUSABLE);
        assertThat(report.cause()).isNotEmpty();
    }

    @Test
    void missedDeadlineThatLeftNoTimeSaysNothingAboutTheKey() throws Exception {
        VerifiedKey health = health(slowKey());

        Report report = health.selfTest(Duration.ZERO).get();

        assertThat(report.condition()).isEqualTo(KeyCondition.UNTESTED);
    }

    /** A key that misses every deadline. */
    private static ConsensusKey slowKey() {
        RecordedKey key = new RecordedKey(1);
        key.fail(new TimeoutException());
        return key;
    }

    private VerifiedKey health(ConsensusKey key) {
        return new VerifiedKey(key, key.publicKey(), nanos::get);
    }
}
