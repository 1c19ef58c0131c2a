package io.raftkms.chaos.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.mutants.Mutants;
import io.raftkms.chaos.mutants.Row;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs three of the mutants of {@code chaos-tests/suites/mutants}, those that need a single member: one with a wrong
 * rule, one with a wrong release and one with a wrong disk. Between them they break S1, S2, S3 and S7.
 */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class MutantsLifecycle {
    private static final Mutants MUTANTS = new Mutants(Program.find());

    @ParameterizedTest
    @ValueSource(strings = {"reuses-new-timestamp", "extension-alone", "watermark-after-write"})
    void areCaughtAndTheSoundSignerIsNot(String variant) throws Exception {
        Row row = MUTANTS.play(variant);

        System.out.println(row.text());
        assertThat(row.caught()).as(row.text() + row.details()).isTrue();
    }
}
