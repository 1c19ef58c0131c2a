package io.raftkms.signer.signing.reason;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class HeightLookupTest {
    @Test
    void commandForTheNewestBlockGetsTheHeightBelowTheOpenOne() {
        assertThat(HeightLookup.ofBlockBefore(101)).contains("block is 100,", "HEIGHT with 100.");
    }

    @Test
    void commandForAVoteGetsTheOpenHeight() {
        assertThat(HeightLookup.ofVoteAt(101)).contains("block is 100,", "HEIGHT with 101.");
    }
}
