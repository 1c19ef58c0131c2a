package io.raftkms.consensus.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class CheckedJsonTest {
    private static final String SEED = "ThisIsNoRealKeyButItHasTheFormOfOne01234560=";

    @Test
    void refusalDoesNotQuoteAKeyFile() {
        assertThatThrownBy(() -> CheckedJson.decode(SEED.getBytes(US_ASCII)))
                .isInstanceOf(CheckedJson.DamagedFileException.class)
                .hasMessageNotContaining(SEED.substring(0, 10))
                .hasNoCause();
    }
}
