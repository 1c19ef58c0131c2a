package io.raftkms.signer.daemon.missed;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.Observations;
import io.raftkms.signer.admin.api.ObservedState;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MissEvidenceTest {
    @ParameterizedTest
    @CsvSource({"5300, PARKED, true", "5300, ADMITTED, false", "3000, PARKED, false", "12000, PARKED, false"})
    void aNodeThatLeavesItsDirectLinkAfterItsOwnDeadlineMayHaveBeenCutOff(
            long silentMs, ObservedState later, boolean cut) {
        List<Observations.Span> link =
                List.of(span(ObservedState.ADMITTED, 0, silentMs), span(later, silentMs, 20_000));
        Observations member = new Observations(20_000, 0, List.of(), link, List.of(asked(0), asked(silentMs)));

        assertThat(new MissEvidence(List.of(member)).wasCutAt(1000)).isEqualTo(cut);
    }

    private static Observations.Span span(ObservedState state, long fromMs, long toMs) {
        return new Observations.Span(new Observations.Condition(state, null, false), fromMs, toMs);
    }

    private static Observations.Asked asked(long ms) {
        return new Observations.Asked(0, 1, 0, Step.PRECOMMIT, 0, "node", ms, ms, 5, null, false);
    }
}
