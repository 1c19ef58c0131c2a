package io.raftkms.chaos.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Adds to a random history what makes nodes disagree, old data old, and an operator stop halfway. It has its own
 * generator, and changes no custody, so the other steps of a seed stay as they are.
 */
final class Twists {
    private static final List<Operation> NODE_EVENTS =
            List.of(Operation.STOP_ONE_NODE, Operation.LOSE_PEERS, Operation.STRAND_VOTE, Operation.SECOND_SIGNER);
    private static final int EVENT_ONE_IN = 5;

    private final SplittableRandom random;

    Twists(long seed) {
        random = new SplittableRandom(Long.rotateLeft(seed, Integer.SIZE));
    }

    void addTo(Set<Trait> layout) {
        if (random.nextBoolean()) {
            layout.add(Trait.OWN_RPC);
        }
    }

    /**
     * Returns the steps that take the place of a step.
     *
     * @param signing the chains on which the cluster is expected to sign before the step
     */
    List<Step> around(Step step, Set<Trait> layout, List<String> signing) {
        Operation operation = step.operation();
        boolean recovers = operation == Operation.RECOVER || operation == Operation.RECOVER_FROM_BUNDLE;
        List<Step> steps = new ArrayList<>();
        Operation event = NODE_EVENTS.get(random.nextInt(NODE_EVENTS.size()));
        // A recovery depends most on what the nodes know.
        if (!signing.isEmpty() && event.fits(layout) && (recovers || random.nextInt(EVENT_ONE_IN) == 0)) {
            steps.add(new Step(
                    event, signing.get(random.nextInt(signing.size())), Mishap.NONE, random.nextInt(History.PICKS)));
        }
        boolean interrupted = step.mishap() == Mishap.NONE && operation.questions() > 0 && random.nextBoolean();
        steps.add(new Step(
                recovers && random.nextBoolean() ? Operation.RECOVER_FROM_OLD_BUNDLE : operation,
                step.chain(),
                interrupted ? Mishap.INTERRUPTED : step.mishap(),
                step.pick()));
        return steps;
    }
}
