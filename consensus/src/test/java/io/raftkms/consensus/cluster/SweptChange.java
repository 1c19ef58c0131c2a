package io.raftkms.consensus.cluster;

import static io.raftkms.consensus.cluster.SweptCluster.FIFTH;
import static io.raftkms.consensus.cluster.SweptCluster.FOURTH;
import static io.raftkms.consensus.cluster.SweptCluster.THIRD;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The changes of membership through which {@link GroupSweep} steps. Each begins with three members. */
@NullMarked
enum SweptChange {
    /** The cluster grows to four members, and then to five. */
    ADDITION(List.of(), List.of(new Start(FOURTH), new Add(FOURTH), new Start(FIFTH), new Add(FIFTH))),
    /** One of four members is removed while it runs. */
    REMOVAL(List.of(new Start(FOURTH), new Add(FOURTH)), List.of(new Remove(THIRD))),
    /** A member that is down is replaced. Its disk is intact, so it may return after the power loss. */
    REPLACEMENT(List.of(new Fail(THIRD), new Start(FOURTH)), List.of(new Add(FOURTH), new Remove(THIRD)));

    sealed interface Step {
        String member();
    }

    /** The first start of a new member. */
    record Start(String member) implements Step {}

    /** The member stops without a handover, and stays down. */
    record Fail(String member) implements Step {}

    record Add(String member) implements Step {}

    record Remove(String member) implements Step {}

    /** The steps before the first crash point. */
    @SuppressWarnings("ImmutableEnumChecker")
    final List<Step> preparation;

    @SuppressWarnings("ImmutableEnumChecker")
    final List<Step> steps;

    SweptChange(List<Step> preparation, List<Step> steps) {
        this.preparation = preparation;
        this.steps = steps;
    }
}
