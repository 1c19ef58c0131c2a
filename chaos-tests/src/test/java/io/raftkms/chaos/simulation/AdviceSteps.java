package io.raftkms.chaos.simulation;

import io.raftkms.chaos.simulation.AdviceSetup.Start;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.SigningTwice;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.marks.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Counts the steps of an {@link AdviceTrial}, and judges the refusals, by the rules that are stated there. */
@NullMarked
final class AdviceSteps {
    static final int MOST_STEPS = 3;

    private final AdviceScene scene;
    private final AdviceConditions conditions;
    private final AdviceSetup setup;
    private final List<String> steps = new ArrayList<>();
    /** The number of steps that do not count. */
    private int exempt;

    AdviceSteps(AdviceScene scene, AdviceConditions conditions) {
        this.scene = scene;
        this.conditions = conditions;
        setup = scene.setup;
    }

    int count() {
        return steps.size();
    }

    /** @throws Violation if the step repeats, or is one too many */
    void add(String step) {
        Violation.require(!steps.contains(step), "no step repeats: " + step);
        steps.add(step);
        Violation.require(steps.size() - exempt <= MOST_STEPS, "signing takes at most three steps: " + steps);
    }

    void exemptOne() {
        exempt++;
    }

    /** Lets the steps so far be repeated, because a circumstance in which they were taken has ended. */
    void allowAgain(String circumstance) {
        steps.replaceAll(step -> step + ", " + circumstance);
    }

    /** Judges a command that has not succeeded, and returns the advice that the operator can follow next. */
    Optional<Advice> refusal(Remedy printed, Plan end) {
        if (end instanceof Plan.Ask ask && ask.statement() == Statement.NEVER_SIGNED && scene.hasTerminal()) {
            conditions.decline(Advice.of("the question whether the key has never signed"));
            return Optional.empty();
        }
        if (end instanceof Plan.Ask ask && ask.statement() == Statement.NEVER_SIGNED) {
            // A script learns here what a terminal is asked.
            exempt++;
            return Optional.of(Advice.of(
                    SigningTwice.beforeOverride(ask.height()),
                    printed.with("--ignore-rpc").asOptional()));
        }
        Failure why = Submissions.failure(end)
                .orElseThrow(() -> new Violation("the operator can answer " + end + " of " + printed));
        if (why.code() == MessageCode.IMPORT_HEIGHT_ZERO) {
            scene.distrustFile();
            exempt = steps.size();
        } else if (why.code() == MessageCode.MARK_BELOW_SIGNATURE && !scene.hasFile()) {
            exempt++;
        }
        Violation.require(isNews(why), "the printer knew why " + printed + " is refused: " + why.detail());
        return Optional.of(why.advice());
    }

    /**
     * The status reads no votes of nodes, and searches no old commits. It cannot know whether the operator has a state file
     * or a terminal. Before a recovery has enrolled the key, it cannot know whether that recovery needs RPC.
     */
    private boolean isNews(Failure why) {
        return switch (why.code()) {
            case MARK_BELOW_SIGNATURE, IMPORT_HEIGHT_ZERO -> true;
            case WATCH_NOT_DONE ->
                (setup.rpc() && !scene.awaitsExportedLaunch())
                        || (setup.start() == Start.RECOVERED && steps.size() == 1);
            case TAKE_OVER_REFUSED, NOT_CONFIRMED ->
                why.detail().equals(Operator.DECLINED)
                        || (steps.size() == 1 && setup.start() == Start.RETURNED)
                        || (steps.size() == 1 && (scene.trustsFile() || !scene.hasTerminal()) && setup.rpc());
            default -> false;
        };
    }
}
