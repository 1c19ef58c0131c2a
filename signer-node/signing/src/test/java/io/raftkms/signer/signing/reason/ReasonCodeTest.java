package io.raftkms.signer.signing.reason;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.RefusalReason;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.signing.reason.Situation.Holder;
import io.raftkms.signer.signing.reason.Situation.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ReasonCodeTest {
    private static final String FILE = "/etc/raftkms/raftkms.toml";
    private static final Holder MEMBER = new Holder(HolderKind.THIS_MEMBER, "a");
    private static final HeightRoundStep ASKED = new HeightRoundStep(500, 0, Step.PREVOTE);
    private static final OptionalLong RUNS = OptionalLong.empty();
    private static final OptionalLong HALTED = OptionalLong.of(500);

    @ParameterizedTest
    @EnumSource(ReasonCode.class)
    void hasASentenceWithoutACommandAndAdviceThatNeverClosesTheAskedHeight(ReasonCode code) {
        assertThat(ReasonCode.ofWord(code.word())).isEqualTo(code);
        assertThat(code.summary()).isNotBlank().doesNotContain(",", ";", ":");
        assertThat(code.because("one", "two", "three", "four").sentence())
                .isNotBlank()
                .doesNotContain("raftkms", "%");
        for (Situation situation : allSituations()) {
            String advice = sentence(code, situation);
            assertThat(advice).isNotBlank().doesNotContain(" FILE", "null", "2147483647");
            if (advice.contains("state raise")) {
                assertThat(situation.haltedAt()).isEqualTo(HALTED);
                assertThat(advice)
                        .contains(HeightLookup.ofBlockBefore(HALTED.getAsLong()))
                        .endsWith("raftkms state raise -c " + FILE + " --chain-id one --height HEIGHT --chain-waits");
            }
        }
    }

    @ParameterizedTest
    @EnumSource(RefusalReason.class)
    void refusalOfTheRuleHasTheWordOfItsMetricAndNamesThePositions(RefusalReason refusal) {
        Reason reason = Reason.of("one", ASKED, new Decision.Refuse(refusal, HeightRoundStep.endOf(20)));

        assertThat(reason.code().word()).isEqualTo(refusal.name().toLowerCase(Locale.ROOT));
        assertThat(reason.sentence())
                .endsWith(
                        refusal == RefusalReason.NOT_ENROLLED
                                ? ": asked 500/0/prevote"
                                : ": asked 500/0/prevote, last height 20");
    }

    @ParameterizedTest
    @EnumSource(names = {"UNCONFIRMED", "BEYOND_JUMP_LIMIT"})
    void confirmationNeedsAnOperatorOnlyIfNeitherRpcNorTheNodeGivesIt(ReasonCode code) {
        HeightRoundStep mark = HeightRoundStep.endOf(20);

        assertThat(sentence(code, situation(MEMBER, RpcSituation.CONFIRMS, RUNS, mark, true)))
                .startsWith("nothing to do");
        assertThat(sentence(code, situation(MEMBER, RpcSituation.NONE, RUNS, mark, false)))
                .startsWith("nothing to do");
        assertThat(sentence(code, situation(MEMBER, RpcSituation.NONE, RUNS, mark, true)))
                .endsWith("raftkms state confirm -c " + FILE + " --chain-id one --rpc URL");
        assertThat(sentence(code, situation(MEMBER, RpcSituation.CONFIRMS, HALTED, mark, false)))
                .endsWith("--chain-waits");
    }

    @Test
    void nodeThatRestartsAtRoundZeroOfALongHaltHasNotLostTheHeight() {
        HeightRoundStep mark = new HeightRoundStep(500, 7, Step.PREVOTE);

        assertThat(sentence(ReasonCode.ROUND_REGRESSION, situation(MEMBER, RpcSituation.CONFIRMS, HALTED, mark, false)))
                .startsWith("nothing to do")
                .contains("this height", "round 7");
    }

    @Test
    void markAtTheEndOfTheAskedHeightHasClosedIt() {
        assertThat(sentence(
                        ReasonCode.ROUND_REGRESSION,
                        situation(MEMBER, RpcSituation.NONE, RUNS, HeightRoundStep.endOf(500), false)))
                .contains("resumes by itself at height 501");
    }

    @Test
    void newCertificateOfARelayKeepsItsOtherChains() {
        Holder relay = new Holder(HolderKind.RELAY, "node", List.of("one", "other"));

        assertThat(sentence(ReasonCode.WRONG_CHAIN, situation(relay, RpcSituation.NONE, RUNS, ASKED, false)))
                .contains("relay.toml")
                .endsWith("cluster cert renew --ca ca --relay node --chain-id one --chain-id other --chain-id two");
    }

    @ParameterizedTest
    @EnumSource(names = {"WRONG_NETWORK", "RAW_BYTES_OFF"})
    void adviceNamesTheNetworkThatTheNodeHasShown(ReasonCode code) {
        Situation shown = new Situation(
                "one", FILE, MEMBER, RpcSituation.NONE, RUNS, Situation.Request.NONE, false, Optional.of("greenfield"));

        assertThat(sentence(code, shown)).contains("network = \"greenfield\"").endsWith("raftkms reload -c " + FILE);
        assertThat(sentence(code, shown.ofDefinedChain()))
                .endsWith("raftkms chain set one -c " + FILE + " --network greenfield");
    }

    @Test
    void codeOfANewerReleaseIsUnknown() {
        assertThat(ReasonCode.ofWord("not_invented_yet")).isEqualTo(ReasonCode.UNKNOWN);
    }

    private static String sentence(ReasonCode code, Situation situation) {
        return code.advice(situation)
                .map(remedy -> remedy.lacksConfiguration() ? remedy.at(FILE) : remedy)
                .sentence();
    }

    private static List<Situation> allSituations() {
        List<Situation> all = new ArrayList<>();
        for (HolderKind kind : HolderKind.values()) {
            for (RpcSituation rpc : RpcSituation.values()) {
                for (OptionalLong halt : List.of(RUNS, HALTED)) {
                    Holder holder = new Holder(kind, "b");
                    all.add(new Situation("one", FILE, holder, rpc, halt));
                    all.add(situation(holder, rpc, halt, HeightRoundStep.endOf(20), true));
                    all.add(situation(holder, rpc, halt, HeightRoundStep.endOf(500), false));
                }
            }
        }
        return all;
    }

    private static Situation situation(
            Holder holder, RpcSituation rpc, OptionalLong halt, HeightRoundStep mark, boolean onlyNil) {
        return new Situation(
                "one",
                FILE,
                holder,
                rpc,
                halt,
                new Request(Optional.of(ASKED), Optional.of(mark), onlyNil, Optional.of("two")),
                false,
                Optional.empty());
    }

    @Test
    void requestThatAMemberAndARelayHaveHeldNamesOneTime() {
        Reason ofMember = ReasonCode.NO_LEADER.because("is known").heldFor(Duration.ofMillis(3900));

        assertThat(ofMember.heldFor(Duration.ofSeconds(4)).sentence())
                .isEqualTo("held for 4000 ms: no leader is known");
    }
}
