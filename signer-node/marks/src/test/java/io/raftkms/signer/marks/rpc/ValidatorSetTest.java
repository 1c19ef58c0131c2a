package io.raftkms.signer.marks.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ValidatorSetTest {
    /** A round needs more than two thirds, so exactly one third can stop it. */
    @Test
    void aChainNeedsValidatorsWithAThirdOfThePowerOrMore() {
        ValidatorSet set = new ValidatorSet(1, Map.of("A", 100L, "B", 99L, "C", 1L, "D", 100L));

        assertThat(set.needs(List.of("A"))).isTrue();
        assertThat(set.needs(List.of("B"))).isFalse();
        assertThat(set.needs(List.of("B", "C"))).isTrue();
        assertThat(set.needs(List.of("B", "B", "unknown"))).isFalse();
    }
}
