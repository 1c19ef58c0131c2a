package io.raftkms.signer.operator.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.operator.doctor.MachineChecks.ClockCheck;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClockCheckTest {
    private static final String CHRONY =
            "A9FEA97B,169.254.169.123,4,1602261402.063450813,%s,-0.000008087,0.000013394,-14.129,-0.001,0.033,"
                    + "0.000413160,0.000241570,16.0,%s";

    @Test
    void chronyTellsTheOffset() {
        Finding right = told(Map.of("chronyc", CHRONY.formatted("-0.000003153", "Normal")));
        Finding late = told(Map.of("chronyc", CHRONY.formatted("12.5", "Normal")));
        Finding unset = told(Map.of("chronyc", CHRONY.formatted("0.000000000", "Not synchronised")));

        assertThat(right.level()).isEqualTo(FindingLevel.PASS);
        assertThat(right.text()).contains("0.003 ms", "chrony");
        assertThat(late.level()).isEqualTo(FindingLevel.WARN);
        assertThat(late.text()).startsWith("12500.000 ms");
        assertThat(unset.level()).isEqualTo(FindingLevel.WARN);
    }

    @Test
    void systemdIsAskedWithoutChrony() {
        assertThat(told(Map.of("timedatectl", "yes")).level()).isEqualTo(FindingLevel.PASS);
        assertThat(told(Map.of("timedatectl", "no")).level()).isEqualTo(FindingLevel.WARN);
    }

    @Test
    void warnsIfNothingTells() {
        assertThat(told(Map.of()).text()).contains("chronyc", "timedatectl");
        assertThat(told(Map.of("chronyc", "506 Cannot talk to daemon")).level()).isEqualTo(FindingLevel.WARN);
    }

    /** What is found if these programs print this. */
    private static Finding told(Map<String, String> programs) {
        return new ClockCheck(command -> Optional.ofNullable(programs.get(command.get(0)))).finding();
    }
}
