package io.raftkms.signer.daemon.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.signing.keys.Cosigning;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.keys.ThresholdKey;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JointTestsTest {
    private record Asked(int key, CompletableFuture<ByteString> signature) {}

    private final AtomicLong nanos = new AtomicLong();
    private final List<Asked> asked = new ArrayList<>();
    private final List<VerifiedKey> keys =
            IntStream.range(0, 40).mapToObj(this::key).toList();
    private final JointTests tests = new JointTests(nanos::get);

    @Test
    void keysTakeTurnsWithOneTestAfterEachPause() {
        for (int i = 0; i < 2 * keys.size(); i++) {
            pass(JointTests.ROUTINE_PAUSE);
            signLast();
            pass(JointTests.ROUTINE_PAUSE.minusMillis(1));

            assertThat(asked).hasSize(i + 1);
            assertThat(asked.get(i).key()).isEqualTo(i % keys.size());
        }
    }

    @Test
    void nothingIsTestedWhileATestIsRunning() {
        for (int i = 0; i < 10; i++) {
            pass(JointTests.ROUTINE_PAUSE);
        }

        assertThat(asked).hasSize(1);
    }

    @Test
    void keyThatFailedIsTestedAtOnceAndAgainAfterAPause() {
        CompletableFuture<ByteString> vote = keys.get(7).sign(ByteString.copyFromUtf8("vote"), Duration.ofSeconds(3));
        refuseLast();
        assertThat(vote).isCompletedExceptionally();

        pass(Duration.ZERO);
        refuseLast();
        pass(JointTests.FAILURE_PAUSE.minusMillis(1));
        assertThat(asked).hasSize(2);
        pass(Duration.ofMillis(1));
        signLast();
        pass(JointTests.FAILURE_PAUSE);

        assertThat(asked).extracting(Asked::key).containsExactly(7, 7, 7);
        assertThat(keys.get(7).trouble(Duration.ZERO)).isEmpty();
    }

    @Test
    void keyThatAlwaysFailsDoesNotTakeTheTurnsOfTheOthers() {
        CompletableFuture<ByteString> vote = keys.get(7).sign(ByteString.copyFromUtf8("vote"), Duration.ofSeconds(3));
        refuseLast();
        assertThat(vote).isCompletedExceptionally();

        for (int i = 0; i < 30; i++) {
            pass(JointTests.FAILURE_PAUSE);
            if (asked.get(asked.size() - 1).key() == 7) {
                refuseLast();
            } else {
                signLast();
            }
        }

        assertThat(asked.stream().map(Asked::key).distinct()).containsExactly(7, 0, 1, 2);
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
        tests.check(keys);
    }

    private void signLast() {
        Asked last = asked.get(asked.size() - 1);
        last.signature()
                .complete(new RecordedKey(last.key())
                        .sign(VerifiedKey.SELF_TEST, Duration.ZERO)
                        .join());
    }

    private void refuseLast() {
        asked.get(asked.size() - 1).signature().completeExceptionally(new KeyUnusableException("refused"));
    }

    /** The partners are a fake that needs no share file. */
    private VerifiedKey key(int number) {
        VerifiedKey key = new VerifiedKey(new ThresholdKey(null), new RecordedKey(number).publicKey(), nanos::get);
        key.cosignWith(new Cosigning() {
            @Override
            public CompletableFuture<ByteString> sign(
                    ShareKeyFile own, ByteString bytes, Duration deadline, Predicate<ByteString> verifies) {
                CompletableFuture<ByteString> signature = new CompletableFuture<>();
                asked.add(new Asked(number, signature));
                return signature;
            }

            @Override
            public CompletableFuture<Void> checkPartners(ShareKeyFile own, Duration deadline) {
                return CompletableFuture.completedFuture(null);
            }
        });
        key.check(Duration.ofSeconds(1)).join();
        return key;
    }
}
