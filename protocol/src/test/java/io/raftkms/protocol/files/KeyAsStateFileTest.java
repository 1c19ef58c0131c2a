package io.raftkms.protocol.files;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class KeyAsStateFileTest {
    private static final String SEED = "ThisIsNoRealKeyButItHasTheFormOfOne01234560=";

    @Test
    void refusalDoesNotQuoteAKeyInQuotes() {
        assertThatThrownBy(() -> StateFile.parse(('"' + SEED + '"').getBytes(US_ASCII)))
                .isInstanceOf(FileFormatException.class)
                .hasMessageNotContaining(SEED.substring(0, 10))
                .hasNoCause();
    }
}
