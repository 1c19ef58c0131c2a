package io.raftkms.chaos.simulation;

import static io.raftkms.chaos.simulation.RemedyWords.fileOf;
import static io.raftkms.chaos.simulation.RemedyWords.isOverride;
import static io.raftkms.chaos.simulation.RemedyWords.name;
import static io.raftkms.chaos.simulation.RemedyWords.offersInit;

import io.raftkms.chaos.simulation.AdviceSetup.StateFileIs;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.message.RemedyAction;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Decides which printed commands a truthful operator can run. */
@NullMarked
final class AdviceConditions {
    private final AdviceScene scene;
    private final AdviceSetup setup;
    private final World world;
    private final Operator operator;
    /** The advice whose condition the operator could not confirm. */
    private Advice declined = Advice.NONE;

    AdviceConditions(AdviceScene scene) {
        this.scene = scene;
        setup = scene.setup;
        world = scene.world;
        operator = scene.operator;
    }

    boolean arePossible(List<Remedy> remedies, Advice advice) {
        return remedies.stream().allMatch(remedy -> isPossible(remedy, advice));
    }

    /** Whether the operator has what the placeholders stand for, and the statements of the options are true. */
    boolean isPossible(Remedy remedy, Advice advice) {
        List<String> arguments = remedy.arguments();
        boolean withFile = remedy.placeholders().contains(Placeholder.STATE_FILE);
        if ((withFile && !scene.trustsFile())
                || (arguments.contains(AdviceScene.FOUND_FILE.toString()) && setup.file() == StateFileIs.OUTDATED)
                || remedy.placeholders().contains(Placeholder.URL)
                || !Set.of("chain take-over", "state raise", "state recover", "state init", "resume", "")
                        .contains(name(remedy))) {
            return false;
        }
        if (arguments.contains("--new-chain")) {
            return world.chain.highestSigned().isEmpty();
        }
        if (arguments.contains("--step")) {
            return scene.position(remedy).filter(world::isAboveAllSignatures).isPresent()
                    && !(world.halted && arguments.contains("--chain-waits"));
        }
        if (offersInit(advice) && remedy.optional() && remedy.action() == RemedyAction.RUN && !withFile) {
            return name(remedy).equals("state init") ? scene.isNeeded() && !scene.trustsFile() : !scene.isNeeded();
        }
        if (!arguments.contains("--chain-waits")) {
            return true;
        }
        if (world.halted || !world.needsValidator) {
            return false;
        }
        HeightRoundStep given = arguments.contains("--state")
                ? World.positionOf(scene.content(fileOf(remedy)))
                : scene.position(remedy).orElse(HeightRoundStep.ZERO);
        boolean asked = advice.sentence().contains("never signed");
        Violation.require(asked || !isOverride(remedy), "an override comes with its condition: " + advice.sentence());
        boolean isTrue = isOverride(remedy)
                ? world.isAboveAllSignatures(
                        Collections.max(List.of(given, world.leader.mark(), operator.endOfNewest())))
                : (!asked && !setup.rpc()) || operator.mayStateChainWaits(given, false);
        declined = isTrue ? declined : advice;
        return isTrue;
    }

    /** Records a question that the operator could not answer with yes. */
    void decline(Advice question) {
        declined = question;
    }

    Advice declined() {
        return declined;
    }
}
