package io.raftkms.signer.marks.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SpellingTest {
    /** Enough to draw every length of the padding. */
    private static final int DRAWS = 5000;

    /** Java's client leaves out an empty query, so a cache would answer as it does for the plain URL. */
    @ParameterizedTest
    @EnumSource(names = {"UNIQUE", "PADDED"})
    void spellingThatPassesACacheNeverHasAnEmptyQuery(Spelling spelling) {
        Stream<String> queries = Stream.generate(() -> spelling.of(RpcQuestion.STATUS))
                .limit(DRAWS)
                .map(path -> URI.create(path).getRawQuery());

        assertThat(queries).doesNotContainNull().doesNotContain("");
    }
}
