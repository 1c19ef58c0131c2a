package io.raftkms.signer.daemon.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.SampleHealth;
import io.raftkms.signer.admin.report.SampleShares;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the sample reports, the leader a has applied 57 entries. */
@NullMarked
class MemberHealthTest {
    private final MemberHealth health = new MemberHealth();

    @ParameterizedTest
    @CsvSource({"a b c, true", "a b:old c, true", "a b:down c, true", "a b c:witness, true", "a b c:old, false"})
    void aMemberIsInServiceUnlessItLacksItsOwnShare(String members, boolean inService) {
        assertThat(health.fault(reportOfC(members, 57, 57)).isEmpty()).isEqualTo(inService);
    }

    @Test
    void aFollowerCatchesUpAlthoughTheLogKeepsGrowing() {
        assertThat(health.fault(reportOfC("a b c", 40, 40))).isPresent();
        assertThat(health.fault(reportOfC("a b c", 60, 56))).isPresent();
        assertThat(health.fault(reportOfC("a b c", 70, 69))).isEmpty();
    }

    @Test
    void progressIsUnknownUntilTheLeaderHasAnsweredOnce() {
        assertThat(health.fault(reportOfC("a:down b c", 57, 57))).isPresent();
        assertThat(health.fault(reportOfC("a b c", 57, 57))).isEmpty();
        assertThat(health.fault(reportOfC("a:down b c", 57, 57))).isEmpty();
    }

    private static ClusterReport reportOfC(String members, long committed, long applied) {
        ClusterReport sample = SampleShares.of(2, members);
        return new ClusterReport(
                true,
                null,
                null,
                sample.clusterId(),
                "c",
                "a",
                sample.term(),
                committed,
                applied,
                sample.members(),
                sample.keys(),
                List.of(),
                SampleHealth.HEALTHY,
                null);
    }
}
