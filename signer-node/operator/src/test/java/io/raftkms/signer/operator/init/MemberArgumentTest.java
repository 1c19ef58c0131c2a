package io.raftkms.signer.operator.init;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MemberArgumentTest {
    @Test
    void witnessGetsAnIdThatSaysSoAndNeedsAMemberWithKeys() {
        MemberArgument witness = MemberArgument.parse("w=10.0.0.3,site=lon,witness");

        assertThat(new MemberPlans(new SecureRandom()).plan(List.of(MemberArgument.parse("a=10.0.0.1"), witness)))
                .map(plan -> plan.id().isWitness() + " " + plan.site().orElse("none"))
                .containsExactly("false none", "true lon");
        assertThatThrownBy(() -> new MemberPlans(new SecureRandom()).plan(List.of(witness)))
                .hasMessageContaining("all members are witnesses");
        assertThatThrownBy(() -> MemberArgument.parse("w=10.0.0.3,site=")).hasMessageContaining("is not a site");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a=10.0.0.1 | a | 10.0.0.1 | 26670 | 26671",
                "a=10.0.0.1:300 | a | 10.0.0.1 | 300 | 301",
                "a=10.0.0.1:300,400 | a | 10.0.0.1 | 300 | 400",
                "node-1=signer.example.com,400 | node-1 | signer.example.com | 26670 | 400",
                "a=[fd00::1]:300 | a | fd00::1 | 300 | 301",
                "a=[fd00::1] | a | fd00::1 | 26670 | 26671",
            })
    void readsHostAndPorts(String text, String name, String host, int raftPort, int peerPort) {
        assertThat(MemberArgument.parse(text))
                .isEqualTo(new MemberArgument(
                        name, host, raftPort, peerPort, Optional.empty(), java.util.OptionalInt.empty()));
    }

    @Test
    void readsTheAddressToBindTo() {
        assertThat(MemberArgument.parse("a=kms.example.com:300,400,listen=0.0.0.0")
                        .bind())
                .contains("0.0.0.0");
        assertThat(MemberArgument.parse("a=kms.example.com,listen=10.0.0.7").peerPort())
                .isEqualTo(26671);
    }

    @Test
    void readsThePortOfTheReadSide() {
        assertThat(MemberArgument.parse("a=127.0.0.1:300,http=8080").httpPort()).hasValue(8080);
        assertThat(plan("a=127.0.0.1:300,http=8080", "b=127.0.0.1:400"))
                .extracting(MemberPlan::httpPort)
                .containsExactly(8080, 26680);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a",
                "=h",
                "A=h",
                "ca=h",
                "a=",
                "a=h:0",
                "a=h:70000",
                "a=h:65535",
                "a=h:5,5",
                "a=h,x",
                "a=h,0",
                "a=h,listen=",
                "a=h b",
                "a=h:1:2",
                "a=127.0.0.1:300:400",
                "a=300.0.0.1:300",
                "a=[fd00:::1]:300",
                "a=h,listen=10.0.0.999"
            })
    void refusesWhatIsNone(String text) {
        assertThatThrownBy(() -> MemberArgument.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageMatching("(?s).{10,}");
    }

    @Test
    void membersOnOneMachineGetHttpPortsOfTheirOwn() {
        List<MemberPlan> plans = plan("a=127.0.0.1:26679", "b=localhost:26681,26690", "c=10.0.0.1");

        assertThat(plans).extracting(MemberPlan::httpPort).containsExactly(26682, 26683, 26680);
        assertThat(plans).extracting(plan -> plan.id().nonce()).doesNotHaveDuplicates();
    }

    @Test
    void clashingPortsAndNamesAreErrorsThatSayWhatToWrite() {
        assertThatThrownBy(() -> plan("a=10.0.0.1", "b=10.0.0.1"))
                .hasMessageContaining("port 26670 on 10.0.0.1 is already used by a")
                .hasMessageContaining("b=10.0.0.1:26672");
        assertThatThrownBy(() -> plan("a=127.0.0.1:300", "b=localhost:301")).hasMessageContaining("port 301");
        assertThatThrownBy(() -> plan("a=10.0.0.1", "a=10.0.0.2")).hasMessageContaining("the name a is already used");
    }

    @Test
    void severalMembersNeedHostsThatACertificateCanName() {
        assertThatThrownBy(() -> plan("a=10.0.0.1", "b=signer_b", "c=10.0.0.3"))
                .hasMessageContaining("cannot reach \"signer_b\"")
                .hasMessageContaining("such as signer-b");
        assertThat(plan("a=signer_a")).hasSize(1);
        assertThatThrownBy(() -> JoiningMember.parse("d#0123456789abcdef=signer_d:300,301"))
                .hasMessageContaining("signer-d");
    }

    private static List<MemberPlan> plan(String... members) {
        return new MemberPlans(new SecureRandom())
                .plan(Stream.of(members).map(MemberArgument::parse).toList());
    }
}
