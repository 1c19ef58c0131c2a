package io.raftkms.signer.operator.state;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.PlanReport;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.Stage;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.api.SubmitRequest;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.operator.host.TerminalQuestion;
import java.time.Duration;
import java.util.Map;

/** Carries out the member's plan: call, ask, submit, and repeat. It decides nothing about a mark. */
final class PlanLoop {
    /** A member opens a key, and a relay reports, within this time. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    /** Longer than an election. */
    private static final Duration NEXT_LEADER = Duration.ofSeconds(5);

    /** The refusal of a wrong answer, by the name of each question that is then asked again. */
    private static final Map<String, MessageCode> WRONG_ANSWER = Map.of(
            Statement.OLD_SIGNER_STOPPED.name(), MessageCode.OLD_SIGNER_HAS_KEY,
            Statement.CHAIN_HEIGHT.name(), MessageCode.NOT_CONFIRMED,
            Statement.HALTED_HEIGHT.name(), MessageCode.HALT_NOT_CONFIRMED);

    private final Dialog dialog;
    private final Poller poller;

    /** The member and the operator. Each method can fail with {@link CommandException}. */
    interface Dialog {
        PlanReport plan(PlanRequest request);

        /** Returns what the operator has typed. */
        String ask(PlanReport plan);

        /** Tells the operator why the last answer does not count. The question is then asked again. */
        void reject(String why);

        EnrolmentReport submit(SubmitRequest request);
    }

    PlanLoop(Dialog dialog, Poller poller) {
        this.dialog = dialog;
        this.poller = poller;
    }

    /**
     * The old signer is stopped when a submission fails, so the validator would miss blocks until the operator has started
     * the command again. So the command plans again if the submission may have had an effect.
     */
    EnrolmentReport run(PlanRequest first) {
        Answered answered = answered(first);
        if (first.dryRun()) {
            return answered.plan().result().notDone();
        }
        try {
            return submit(answered);
        } catch (CommandException failed) {
            if (failed.failures().getFirst().code() != MessageCode.OUTCOME_UNKNOWN) {
                throw failed;
            }
            return answered.plan()
                    .result()
                    .at(repeat(answered.request().at(Stage.REPETITION), failed).mark());
        }
    }

    private EnrolmentReport submit(Answered answered) {
        PlanReport plan = answered.plan();
        return plan.cleared() == null
                ? plan.result()
                : dialog.submit(new SubmitRequest(
                        answered.request().forKey(plan.result().publicKey()), plan.cleared()));
    }

    /** A refusal is not final now: the first attempt may have had an effect that this member does not show yet. */
    private EnrolmentReport repeat(PlanRequest request, CommandException first) {
        Poller.Wait wait = poller.start(NEXT_LEADER);
        while (wait.again()) {
            try {
                return submit(answered(request));
            } catch (CommandException again) {
                first.addSuppressed(again);
            }
        }
        throw first;
    }

    /**
     * Whether the plan is worth requesting again. That includes the question whether the old signer has stopped: the
     * gate asks it when RPC fails, and RPC may fail only because a relay has just received the chain.
     */
    private static boolean mayPass(PlanReport plan) {
        return plan.question() == null
                ? plan.waits()
                : plan.question().statement().equals(Statement.ALREADY_STOPPED.name());
    }

    private record Answered(PlanRequest request, PlanReport plan) {}

    /** Plans until no question and no obstacle is left. */
    private Answered answered(PlanRequest first) {
        PlanRequest request = first;
        Poller.Wait wait = poller.start(PATIENCE);
        PlanReport plan = dialog.plan(request);
        while (true) {
            if (plan.question() == null && plan.failure() == null) {
                return new Answered(request, plan);
            }
            if (mayPass(plan) && wait.again()) {
                plan = dialog.plan(request);
            } else if (plan.question() == null) {
                throw plan.failure().toException();
            } else {
                Answered next = answer(request, plan);
                request = next.request();
                plan = next.plan();
            }
        }
    }

    /** Asks one question, and plans with the answer. Only the plan can tell that the answer is wrong. */
    private Answered answer(PlanRequest request, PlanReport asking) {
        MessageCode wrongAnswer = WRONG_ANSWER.get(asking.question().statement());
        for (int attempt = 1; ; attempt++) {
            String typed = dialog.ask(asking);
            PlanRequest answered = request.answering(asking.question(), typed);
            try {
                return new Answered(answered, dialog.plan(answered));
            } catch (CommandException refused) {
                CommandException.Failure why = refused.failures().getFirst();
                if (why.code() != wrongAnswer || typed.isEmpty() || attempt == TerminalQuestion.ATTEMPTS) {
                    throw refused;
                }
                dialog.reject(why.detail());
            }
        }
    }
}
