package io.raftkms.signer.signing.budget;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SharedCapacityTest {
    private final SharedCapacity capacity = new SharedCapacity(1000);

    private int fill(String chain) {
        int taken = 0;
        while (capacity.take(chain, 1)) {
            taken++;
        }
        return taken;
    }

    @Test
    void everyChainLeavesAsMuchAsItHolds() {
        assertThat(fill("a")).isEqualTo(500);
        assertThat(fill("b")).isEqualTo(250);
        assertThat(capacity.take("c", 126)).isFalse();
        assertThat(capacity.take("c", 125)).isTrue();
    }

    @Test
    void releasedRoomCanBeTakenAgain() {
        capacity.release("a", fill("a"));

        assertThat(fill("a")).isEqualTo(500);
    }
}
