package io.raftkms.signer.marks.exit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.ExitRequest;
import io.raftkms.signer.marks.export.FinalState;
import io.raftkms.signer.marks.plan.Plan;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExitRuleTest {
    private static final KeyId ID = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private static final KeyState IMPORTED =
            KeyState.enrolled(ID, new Enrolment.Floor(at(10), Optional.empty())).doubted(MarkTrust.NEXT_BLOCK, 1);
    private static final KeyState VOTED = IMPORTED.reserved(vote(11));
    private static final KeyState CONFIRMED = VOTED.confirmed(10);
    private static final KeyState AT_HEIGHT = KeyState.enrolled(
                    ID, new Enrolment.Floor(HeightRoundStep.endOf(10), Optional.empty()))
            .doubted(MarkTrust.WITHOUT_FILE, 1);
    private static final Map<String, KeyState> KEYS = Map.of(
            "imported",
            IMPORTED,
            "voted",
            VOTED,
            "confirmed",
            CONFIRMED,
            "at height",
            AT_HEIGHT,
            "new",
            KeyState.enrolled(ID, new Enrolment.NewChain(1))
                    .doubted(MarkTrust.WAITING_CHAIN, 1)
                    .reserved(vote(1)),
            "restored",
            CONFIRMED.doubted(MarkTrust.NONE, 2),
            "raised",
            CONFIRMED.raised(new Enrolment.Floor(at(20), Optional.empty())).doubted(MarkTrust.NONE, 2),
            "alarm",
            CONFIRMED.with(Optional.of(new Pause(OptionalLong.empty(), true))));

    @ParameterizedTest
    @CsvSource(textBlock = """
            confirmed, ordinary,  safety,    , 11
            confirmed, ordinary,  safety,   0, 11
            confirmed, ordinary,  safety,  12, 12
            confirmed, recovered, safety,    , 11
            confirmed, copied,    safety,  12, refused
            voted,     ordinary,  safety,    , refused
            voted,     ordinary,  file,      , refused
            voted,     ordinary,  record,    , no file
            voted,     ordinary,  safety,   0, refused
            voted,     ordinary,  safety,   9, refused
            voted,     ordinary,  safety,  10, 11
            voted,     ordinary,  safety,  12, 12
            voted,     recovered, safety,  12, refused
            imported,  ordinary,  safety,    , no file
            imported,  ordinary,  safety,  12, 12
            imported,  ordinary,  file,      , 10
            imported,  grown,     safety,    , refused
            imported,  grown,     safety,   3, 10
            imported,  grown,     safety,  12, 12
            at height, ordinary,  safety,    , no file
            at height, ordinary,  safety,   3, 10
            at height, ordinary,  safety,   0, refused
            at height, recovered, safety,    , refused
            new,       ordinary,  safety,    , refused
            new,       ordinary,  safety,   0, 1
            restored,  ordinary,  safety,  11, refused
            restored,  ordinary,  safety,  12, 12
            restored,  restored,  safety,  12, refused
            at height, restored,  safety,    , refused
            confirmed, restored,  safety,    , refused
            confirmed, restored,  file,      , 11
            raised,    ordinary,  safety,  10, refused
            raised,    ordinary,  safety,  20, 20
            alarm,     ordinary,  safety,    , refused
            alarm,     ordinary,  safety,  12, 12
            """)
    void decidesTheSameBeforeAndAfterTheSeal(String key, String home, String need, Long file, String expected) {
        List<FinalState> given = file == null
                ? List.of()
                : List.of(new FinalState(at(file), Optional.empty(), Optional.empty(), Optional.empty()));
        for (KeyState state : List.of(KEYS.get(key), KEYS.get(key).closed())) {
            assertThat(outcome(new ExitRule(state, home(home), need, given, false)))
                    .isEqualTo(expected);
        }
    }

    @Test
    void aTakeoverWithoutAFileIsUndoneOnlyWithARecentFile() {
        KeyState taken = AT_HEIGHT.raised(new Enrolment.Floor(HeightRoundStep.endOf(1000), Optional.empty()));
        KeyState returned = CONFIRMED
                .closed()
                .readmitted(new Enrolment.Floor(HeightRoundStep.endOf(15), Optional.empty()))
                .doubted(MarkTrust.WITHOUT_FILE, 2);

        assertThat(leaving(taken, 989)).isEqualTo("refused");
        assertThat(leaving(taken, 990)).isEqualTo("1000");
        assertThat(leaving(taken, 1001)).isEqualTo("1001");
        assertThat(leaving(returned, 11)).isEqualTo("refused");
        assertThat(leaving(returned, 12)).isEqualTo("15");
    }

    private static String leaving(KeyState key, long fileHeight) {
        FinalState file = FinalState.of(KeyState.enrolled(ID, new Enrolment.Floor(at(fileHeight), Optional.empty())));
        return outcome(new ExitRule(key, home("ordinary"), ExitRequest.SAFETY, List.of(file), false));
    }

    @Test
    void everyKeyCanBeRetiredOrVouchedFor() {
        for (KeyState key : KEYS.values()) {
            assertThat(outcome(new ExitRule(key, home("recovered"), ExitRequest.NOTHING, List.of(), false)))
                    .isEqualTo("no file");
            assertThat(outcome(new ExitRule(key, home("recovered"), ExitRequest.SAFETY, List.of(), true)))
                    .isEqualTo(Long.toString(key.mark().height()));
        }
    }

    @Test
    void aKeyOfAnEarlierClusterLeavesWithoutAMarkOnlyIfItIsRetired() {
        assertThat(ExitRule.withoutMark(ID, home("ordinary"), ExitRequest.SAFETY))
                .isEqualTo(new Plan.Done());
        assertThat(ExitRule.withoutMark(ID, home("recovered"), ExitRequest.SAFETY))
                .isInstanceOf(Plan.Refuse.class);
        assertThat(ExitRule.withoutMark(ID, home("recovered"), ExitRequest.NOTHING))
                .isEqualTo(new Plan.Done());
    }

    private static String outcome(ExitRule rule) {
        if (rule.plan() instanceof Plan.Refuse refused) {
            assertThat(refused.code()).isEqualTo(MessageCode.MARK_UNCONFIRMED);
            return "refused";
        }
        return rule.state().map(state -> Long.toString(state.at().height())).orElse("no file");
    }

    private static ExitRule.Home home(String kind) {
        return new ExitRule.Home(
                kind.equals("copied"), kind.equals("restored"), kind.equals("recovered"), kind.equals("grown"));
    }

    private static Reservation vote(long height) {
        return new Reservation(
                at(height),
                SignBytes.vote(
                        ID.chainId(),
                        new Vote(Step.PREVOTE.messageType(), height, 0, BlockId.NIL, Instant.EPOCH, ByteString.EMPTY)));
    }

    private static HeightRoundStep at(long height) {
        return new HeightRoundStep(height, 0, Step.PREVOTE);
    }
}
