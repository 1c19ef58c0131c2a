package io.raftkms.signer.operator.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.operator.doctor.PeerChecks.WrongHostCheck;
import io.raftkms.signer.signing.link.LinkMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WrongHostCheckTest {
    private static final MemberSettings.Member A = member("a", "10.0.0.1");
    private static final MemberSettings.Member B = member("b", "10.0.0.2");
    private static final ClusterSettings HOME_OF_B = new ClusterSettings(
            "cluster-1",
            List.of(A, B),
            B,
            Optional.empty(),
            MemberSettings.Timeouts.LAN,
            false,
            LinkMode.ALL,
            false,
            true,
            Map.of());

    @Test
    void homeOnItsOwnHostIsNotWorthALine() {
        assertThat(WrongHostCheck.finding(HOME_OF_B, "10.0.0.2"::equals)).isEmpty();
    }

    @Test
    void homeOnTheHostOfAnotherMemberIsAFault() {
        assertThat(WrongHostCheck.finding(HOME_OF_B, "10.0.0.1"::equals)).hasValueSatisfying(finding -> {
            assertThat(finding.level()).isEqualTo(FindingLevel.FAIL);
            assertThat(finding.text()).contains("member b at 10.0.0.2", "member a, 10.0.0.1");
        });
    }

    /** Behind NAT this is right. */
    @Test
    void hostOfNoMemberIsAWarning() {
        assertThat(WrongHostCheck.finding(HOME_OF_B, host -> false))
                .hasValueSatisfying(finding -> assertThat(finding.level()).isEqualTo(FindingLevel.WARN));
    }

    private static MemberSettings.Member member(String name, String host) {
        return new MemberSettings.Member(new MemberId(name, "0a0a0a0a0a0a0a0a"), host, 26670, 26671);
    }
}
