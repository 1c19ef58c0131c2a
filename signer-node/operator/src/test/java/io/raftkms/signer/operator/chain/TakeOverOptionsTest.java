package io.raftkms.signer.operator.chain;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.RpcAddresses;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class TakeOverOptionsTest {
    @ParameterizedTest
    @CsvSource({"500, , 499", "1, , HEIGHT", "400, , HEIGHT", ", 499, 499", ", 450, HEIGHT", ", , HEIGHT"})
    void commandForANodeThatWaitsAt500HasOnlyAHeightFromTheOperator(Long initialHeight, Long height, String printed) {
        TakeOverOptions options = new TakeOverOptions(
                null,
                List.of(),
                Optional.ofNullable(initialHeight),
                Optional.ofNullable(height),
                Set.of(),
                RpcAddresses.NONE,
                Remedy.run("chain take-over").with("chain-1"),
                (chain, key) -> {});

        List<Remedy> remedies =
                options.withoutQuestions(List.of(), OptionalLong.of(500), false).remedies();

        assertThat(remedies.getFirst().arguments()).containsSequence("--height", printed, "--chain-waits");
    }
}
