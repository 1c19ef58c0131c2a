package io.raftkms.signer.signing.threshold;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.signing.threshold.ThresholdCheck.PublicShare;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThresholdCheckTest {
    @ParameterizedTest
    @CsvSource({"2,2,2", "2,5,2", "3,3,3", "3,5,3", "5,5,5", "2,1,0", "3,2,0", "5,4,0"})
    void findsTheThresholdOnceEnoughSharesAreKnown(int threshold, int known, int found) {
        assertThat(thresholdOf(split(threshold).subList(0, known))).isEqualTo(found);
    }

    @Test
    void ignoresCopiesAndSharesOfAnotherSplit() {
        List<KeyShare> own = split(3);
        List<KeyShare> other = split(2);

        assertThat(thresholdOf(List.of(own.get(0), other.get(1), own.get(1), own.get(0), own.get(4))))
                .isEqualTo(3);
        assertThat(thresholdOf(List.of(own.get(0), other.get(1), other.get(2)))).isEqualTo(ThresholdCheck.UNKNOWN);
    }

    private static List<KeyShare> split(int threshold) {
        return Shares.split(new byte[32], threshold, 5, new SecureRandom());
    }

    private static int thresholdOf(List<KeyShare> shares) {
        return ThresholdCheck.thresholdOf(
                shares.get(0).publicKey(),
                shares.stream()
                        .map(share -> new PublicShare(share.index(), share.publicShare()))
                        .toList());
    }
}
