package io.raftkms.signer.operator.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.FailureReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.Observation;
import io.raftkms.signer.admin.api.PlanReport;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.api.Stage;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.api.SubmitRequest;
import io.raftkms.signer.admin.api.Wanted;
import io.raftkms.signer.admin.calls.Poller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member that answers from a script; its last plan is repeated. */
class PlanLoopTest {
    private static final PlanRequest REQUEST = PlanRequest.of(
            "chain-1", null, Wanted.of(new Claim.FirstMark(new Enrolment.NewChain(1))), RpcAddresses.NONE);
    private static final EnrolmentReport RESULT = new EnrolmentReport(
            "chain-1", "11", new LedgerReport.Mark(35, 0, "precommit"), EnrolmentReport.ENROL, true, false, null, null);

    private static final Observation SEEN = new Observation(true, 35, RESULT.mark(), false, null, null, null);

    private final List<SubmitRequest> sent = new ArrayList<>();
    private final List<String> stages = new ArrayList<>();
    private Map<Integer, MessageCode> failingCalls = Map.of();
    private final List<String> answers = new ArrayList<>();
    private final List<String> accepted = new ArrayList<>();
    private int submitted;
    private long nanos;

    @Test
    void dryRunSubmitsNothing() {
        assertThat(run(REQUEST.dryRunIf(true), cleared()).done()).isFalse();
        assertThat(submitted).isZero();
    }

    @Test
    void lostSubmissionIsPlannedAgain() {
        failingCalls = Map.of(1, MessageCode.OUTCOME_UNKNOWN);

        assertThat(run(REQUEST, cleared())).isEqualTo(RESULT);
        assertThat(stages).containsExactly(Stage.PREPARATION.name(), Stage.REPETITION.name());
        assertThat(submitted).isEqualTo(2);
    }

    @Test
    void effectThatTheMemberShowsLateIsNoFailure() {
        failingCalls = Map.of(1, MessageCode.OUTCOME_UNKNOWN, 2, MessageCode.ENROLMENT_REFUSED);

        assertThat(run(REQUEST, cleared(), cleared(), done())).isEqualTo(RESULT);
    }

    @Test
    void raiseThatTheNodeHasOvertakenIsNoFailure() {
        failingCalls = Map.of(1, MessageCode.OUTCOME_UNKNOWN);

        assertThat(run(REQUEST, cleared(), done())).isEqualTo(RESULT);
        assertThat(submitted).isEqualTo(1);
    }

    @Test
    void leaderGetsTheAnsweredIntentForThePlannedKeyWithTheObservation() {
        answers.add("100");
        PlanRequest first = REQUEST.stating(Set.of(Statement.IGNORE_RPC));
        PlanReport asks = asking(Statement.CHAIN_HEIGHT);

        run(first, asks, cleared());

        assertThat(sent)
                .containsExactly(new SubmitRequest(
                        first.answering(asks.question(), "100").forKey("11"), SEEN));
    }

    @Test
    void refusalOfTheFirstCallIsFinal() {
        failingCalls = Map.of(1, MessageCode.ENROLMENT_REFUSED);

        assertFails(MessageCode.ENROLMENT_REFUSED, cleared());
        assertThat(stages).hasSize(1);
    }

    @Test
    void outcomeStaysUnknownAfterTheLimit() {
        failingCalls = Map.of(1, MessageCode.OUTCOME_UNKNOWN);

        assertFails(MessageCode.OUTCOME_UNKNOWN, cleared(), obstacle());
    }

    @Test
    void obstacleIsWaitedForButNotForEver() {
        assertThat(run(REQUEST, obstacle(), cleared())).isEqualTo(RESULT);
        assertFails(MessageCode.TAKE_OVER_REFUSED, obstacle());
    }

    @Test
    void questionThatFailingRpcCausesIsAskedOnlyAfterAWait() {
        PlanReport.Question question = new PlanReport.Question(Statement.ALREADY_STOPPED.name(), 0L);
        PlanReport asks = new PlanReport(List.of(), RESULT, null, null, false, question, null);

        assertThat(run(REQUEST, asks, asks, cleared())).isEqualTo(RESULT);

        stages.clear();
        nanos = 0;
        assertThatThrownBy(() -> run(REQUEST, asks)).isInstanceOf(UnsupportedOperationException.class);
        assertThat(Duration.ofNanos(nanos)).isEqualTo(Duration.ofSeconds(3));
    }

    @Test
    void mistypedHeightIsAskedForAgain() {
        answers.addAll(List.of("1OO", "1000", "100"));
        PlanReport wrong = refusal(MessageCode.NOT_CONFIRMED);

        assertThat(run(REQUEST, asking(Statement.CHAIN_HEIGHT), wrong, wrong, cleared()))
                .isEqualTo(RESULT);
        assertThat(accepted).containsExactly("100");
    }

    @ParameterizedTest
    @CsvSource({
        "HALTED_HEIGHT, '', HALT_NOT_CONFIRMED, 1",
        "HALTED_HEIGHT, 7, HALT_NOT_CONFIRMED, 3",
        "HALTED_HEIGHT, 7, MARK_BELOW_SIGNATURE, 1",
        "NO_STATE_FILE, lost, NOT_CONFIRMED, 1"
    })
    void questionIsNotRepeatedAfterEnterOrAnotherRefusalOrForEver(
            Statement question, String typed, MessageCode code, int asked) {
        answers.addAll(Collections.nCopies(5, typed));

        assertFails(code, asking(question), refusal(code));

        assertThat(answers).hasSize(5 - asked);
        assertThat(submitted).isZero();
    }

    private static PlanReport asking(Statement statement) {
        PlanReport.Question question = new PlanReport.Question(statement.name(), 100);
        return new PlanReport(List.of(), RESULT, null, null, false, question, null);
    }

    private static PlanReport refusal(MessageCode code) {
        FailureReport why = FailureReport.of(new CommandException(code, "refused"));
        return new PlanReport(List.of(), null, null, why, false, null, null);
    }

    private void assertFails(MessageCode code, PlanReport... plans) {
        assertThatThrownBy(() -> run(REQUEST, plans))
                .isInstanceOfSatisfying(
                        CommandException.class,
                        failed -> assertThat(failed.failures().get(0).code()).isEqualTo(code));
    }

    private static PlanReport cleared() {
        return new PlanReport(List.of(), RESULT, null, null, false, null, SEEN);
    }

    private static PlanReport done() {
        return new PlanReport(List.of(), RESULT, null, null, false, null, null);
    }

    private static PlanReport obstacle() {
        FailureReport why = FailureReport.of(new CommandException(MessageCode.TAKE_OVER_REFUSED, "no key"));
        return new PlanReport(List.of(), null, null, why, true, null, null);
    }

    private EnrolmentReport run(PlanRequest first, PlanReport... plans) {
        PlanLoop.Dialog script = new PlanLoop.Dialog() {
            @Override
            public PlanReport plan(PlanRequest request) {
                stages.add(request.stage());
                PlanReport plan = plans[Math.min(stages.size(), plans.length) - 1];
                if (plan.failure() != null && !plan.waits()) {
                    throw plan.failure().toException();
                }
                request.replies().values().forEach(reply -> accepted.add(reply.typed()));
                return plan;
            }

            @Override
            public String ask(PlanReport plan) {
                if (answers.isEmpty()) {
                    throw new UnsupportedOperationException("the script has no further answer");
                }
                return answers.remove(0);
            }

            @Override
            public void reject(String why) {}

            @Override
            public EnrolmentReport submit(SubmitRequest request) {
                sent.add(request);
                if (failingCalls.containsKey(++submitted)) {
                    throw new CommandException(failingCalls.get(submitted), "call " + submitted);
                }
                return RESULT;
            }
        };
        return new PlanLoop(script, new Poller(() -> nanos, time -> nanos += time.toNanos())).run(first);
    }
}
