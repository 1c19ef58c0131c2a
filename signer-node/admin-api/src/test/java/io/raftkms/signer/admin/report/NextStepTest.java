package io.raftkms.signer.admin.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.Advice;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.RemedyReport;
import io.raftkms.signer.signing.reason.HeightLookup;
import io.raftkms.signer.signing.reason.HolderKind;
import io.raftkms.signer.signing.reason.ReasonCode;
import io.raftkms.signer.signing.reason.RpcSituation;
import io.raftkms.signer.signing.reason.Situation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NextStepTest {
    private static final long NEWEST = 500;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    500  | rpc                   | resume
                    500  | halted                | resume, restart_node
                    500  | rpc several           | resume --public-key 00
                    500  | rpc copied            | stop_other_signer, state raise --height HEIGHT, resume
                    9000 | rpc copied            | stop_other_signer, resume
                    9000 | halted recovering     | state recover
                    500  | halted copied         | stop_other_signer, state import --raise STATE_FILE, resume, restart_node
                    20   | rpc recovering        | state recover
                    20   | halted recovering     | state recover --chain-waits, restart_node
                    9000 | rpc                   | resume
                    """)
    void pauseEndsAsItsCauseDemands(long mark, String facts, String expected) {
        assertThat(steps(table(mark, facts).paused())).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    500 | halted                              | restart_node
                    20  | halted unconfirmed                  | state raise --height HEIGHT --chain-waits, restart_node
                    500 | halted unconfirmed stated           | restart_node
                    499 | halted unconfirmed stated           | state raise --height HEIGHT --chain-waits, restart_node
                    500 | halted unconfirmed nofile           | chain take-over --chain-waits --state STATE_FILE, restart_node
                    500 | halted unconfirmed nofile recovered | state recover --chain-waits, restart_node
                    501 | halted unconfirmed                  | ''
                    0   | halted unconfirmed genesis stated   | state raise --height HEIGHT --chain-waits, restart_node
                    20  | halted unconfirmed genesis          | chain take-over --chain-waits --state STATE_FILE, restart_node
                    500 | halted unconfirmed genesis nofile recovered | ''
                    601 | halted                              | ''
                    """)
    void haltNeedsNoMemoryOfARefusal(long mark, String facts, String expected) {
        assertThat(steps(table(mark, facts).halted(false))).isEqualTo(expected);
        assertThat(table(mark, facts).halted(true).remedies()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "20, halted unconfirmed",
        "20, halted unconfirmed genesis",
        "500, halted unconfirmed genesis nofile recovered"
    })
    void raiseAndOverrideAskForTheChainsNewestBlock(long mark, String facts) {
        assertThat(table(mark, facts).halted(false).sentence()).contains(HeightLookup.ofBlockBefore(NEWEST + 1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    UNCONFIRMED       | 20   | unconfirmed                  | ''
                    UNCONFIRMED       | 20   | unconfirmed nofile rpc       | ''
                    UNCONFIRMED       | 20   | unconfirmed nofile           | state confirm --rpc URL
                    UNCONFIRMED       | 20   | unconfirmed nofile recovered | state recover --rpc URL
                    NOT_ENROLLED      | 500  | halted unconfirmed           | state raise --height HEIGHT --chain-waits, restart_node
                    PAUSED            | 500  | halted                       | restart_node
                    HEIGHT_REGRESSION | 600  | rpc                          | ''
                    """)
    void refusalGetsStepsOnlyIfWaitingDoesNotHelp(ReasonCode reason, long mark, String facts, String expected) {
        assertThat(steps(table(mark, facts).afterRefusal(reason))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"600, rpc, false", "601, rpc, true", "1501, shared, false", "1502, shared, true"})
    void loweringIsOfferedFarAboveTheChainButIsNeverRequired(long mark, String facts, boolean offered) {
        Advice advice = table(mark, facts).afterRefusal(ReasonCode.HEIGHT_REGRESSION);

        assertThat(steps(advice)).isEmpty();
        assertThat(advice.sentence().contains("state lower -c FILE --chain-id one --height HEIGHT --forget-recent"))
                .isEqualTo(offered);
        assertThat(advice.remedies()
                        .contains(NextStep.acceptLowering("one").onEveryMember().asOptional()))
                .isEqualTo(offered && facts.equals("shared"));
    }

    @ParameterizedTest
    @CsvSource({"HEIGHT_REGRESSION, 560", "HEIGHT_REGRESSION, 9000", "CONFLICT, 560", "STEP_REGRESSION, 560"})
    void waitComesBeforeTheLoweringAndItsRisk(ReasonCode reason, long mark) {
        Advice advice = table(mark, "rpc rolledback").afterRefusal(reason);

        assertThat(steps(advice)).isEmpty();
        assertThat(advice.sentence())
                .startsWith(new WaitForMark(NEWEST, mark, Optional.of(Duration.ofSeconds(6))).advice())
                .containsSubsequence("501 to 560", "slashed", "troubleshoot.md#lower-the-mark");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    rpc signed unconfirmed           | false
                    halted signed unconfirmed        | false
                    signed unconfirmed               | false
                    rpc rolledback unconfirmed       | true
                    halted rolledback                | true
                    rolledback                       | true
                    rpc signed                       | false
                    rpc imported                     | true
                    rpc unconfirmed                  | true
                    rpc signed unconfirmed recovered | true
                    """)
    void loweringWarnsOfSlashingUnlessItOnlyUndoesARaise(String facts, boolean warns) {
        String advice =
                table(9000, facts).afterRefusal(ReasonCode.HEIGHT_REGRESSION).sentence();

        assertThat(advice).contains("state lower");
        assertThat(advice.contains("slashed")).isEqualTo(warns);
    }

    @ParameterizedTest
    @CsvSource({"halted unconfirmed prevoted, true", "rpc unconfirmed prevoted, false", "halted prevoted, false"})
    void haltAtAnImportedPrevoteLeadsToTheNodesCure(String facts, boolean stuck) {
        Advice advice = table(NEWEST + 1, facts).afterRefusal(ReasonCode.STEP_REGRESSION);

        assertThat(advice.sentence().contains("#if-the-node-stays-at-the-prevote-step"))
                .isEqualTo(stuck);
        assertThat(advice.sentence().contains("nothing to do")).isEqualTo(!stuck);
        assertThat(advice.remedies()).isEmpty();
    }

    @Test
    void haltedChainIsNotPromisedToReachTheMark() {
        assertThat(table(560, "halted rolledback").halted(false).sentence())
                .contains("60 more blocks", "slashed")
                .doesNotContain("by itself");
    }

    @ParameterizedTest
    @CsvSource({"HEIGHT_REGRESSION, 560, rolledback", "CONFLICT, 500, rpc signed"})
    void noLoweringIsOfferedUnlessTheChainWasSeenBelowTheMark(ReasonCode reason, long mark, String facts) {
        assertThat(table(mark, facts).afterRefusal(reason).remedies())
                .noneMatch(step -> step.command().contains("lower"));
    }

    @Test
    void onlyAKeyThatIsKnownToHaveVotedIsUnjailed() {
        assertThat(steps(table(20, "rpc").outsideTheSet(false))).isEmpty();
        assertThat(steps(table(20, "rpc").outsideTheSet(true))).isEqualTo("unjail");
        assertThat(steps(table(20, "rpc signed").outsideTheSet(false))).isEqualTo("unjail");
    }

    @Test
    void keyThatWasMovedOutNeedsNoStep() {
        assertThat(steps(NextStep.movedOut("one", Optional.empty()))).isEmpty();
        assertThat(steps(NextStep.movedOutOfFile("one"))).isEmpty();
    }

    /** The steps that are not optional. Each must name the chain, and survive the way to another process. */
    private static String steps(Advice advice) {
        List<RemedyReport> sent =
                List.of(AdminJson.read(AdminJson.bytes(RemedyReport.of(advice)), RemedyReport[].class));
        assertThat(RemedyReport.advice(advice.sentence(), sent).at("a b.toml")).isEqualTo(advice.at("a b.toml"));
        assertThat(sent).allMatch(step -> step.arguments().contains("one") || "one".equals(step.name()));
        return sent.stream()
                .filter(step -> !step.optional())
                .map(step -> step.command().isEmpty()
                        ? step.action()
                        : step.line().replaceAll("raftkms | -c FILE| --chain-id| one", ""))
                .collect(Collectors.joining(", "));
    }

    private static NextStep table(long height, String facts) {
        Function<String, Boolean> flag = word -> facts.contains(word) ? true : null;
        boolean halted = facts.contains("halted");
        boolean rpc = halted || facts.contains("rpc");
        HeightRoundStep mark = facts.contains("prevoted")
                ? new HeightRoundStep(height, 0, Step.PREVOTE)
                : HeightRoundStep.endOf(height);
        KeyReport key = new KeyReport(
                "one",
                "ed25519",
                "00",
                "AB",
                "floor",
                LedgerReport.Mark.of(mark),
                facts.contains("signed") ? 3 : facts.contains("imported") ? 1 : 0,
                "enrolled",
                null,
                null,
                flag.apply("unconfirmed"),
                null,
                flag.apply("nofile"),
                flag.apply("copied"),
                flag.apply("recovering"),
                facts.contains("rolledback")
                        ? Long.valueOf(NEWEST + 60)
                        : facts.matches(".*(signed|imported).*") ? Long.valueOf(NEWEST - 5) : null,
                facts.contains("stated") ? Long.valueOf(height + 1) : null);
        Situation situation = new Situation(
                        "one",
                        "a.toml",
                        new Situation.Holder(HolderKind.THIS_MEMBER, "a"),
                        rpc ? RpcSituation.CONFIRMS : RpcSituation.NONE,
                        halted ? OptionalLong.of(NEWEST + 1) : OptionalLong.empty())
                .about(new Situation.Request(
                        Optional.of(new HeightRoundStep(NEWEST + 1, 0, Step.PREVOTE)),
                        Optional.of(mark),
                        false,
                        Optional.empty()));
        return new NextStep(
                key,
                situation,
                rpc ? Optional.of(NEWEST) : Optional.empty(),
                rpc && !halted ? Optional.of(Duration.ofSeconds(6)) : Optional.empty(),
                facts.contains("recovered"),
                facts.contains("shared"),
                facts.contains("several"),
                facts.contains("genesis"));
    }
}
