package io.raftkms.consensus.model;

import static io.raftkms.consensus.model.ClusterState.name;

import io.raftkms.consensus.model.ResharingPart.Fault;
import io.raftkms.consensus.model.ResharingPart.Generation;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;

/**
 * The model of what resharing does to the share files. It promises that the honest members always have enough shares of
 * some generation, and that failed attempts do not pile up.
 *
 * <p>Preparing and collecting change no share, and only restrict who stores when. So here each receiver may store the
 * share of each attempt at any time, or never. That includes every crash of a coordinator, dealer or receiver, every
 * overlap of attempts, and every order that a lying coordinator can choose.
 *
 * <p>A clean-up takes one step for each answer and one for the deletion, so answers can be stale.
 */
final class ResharingSpec implements Spec<ResharingSpec.State> {
    private static final int LIAR = 2;

    /**
     * One member. A generation is named by its place in {@link ResharingPart#generations}.
     *
     * @param shares the generations in its file, as bits
     * @param subject the generation that its running clean-up settles or drops
     * @param agreed the members whose answers allow that, as bits; 0 if no clean-up runs
     */
    record Holder(int shares, int subject, boolean settles, int agreed) {
        static Holder idle(int shares) {
            return new Holder(shares, 0, false, 0);
        }

        boolean has(int generation) {
            return (shares >> generation & 1) != 0;
        }

        int newest() {
            return Integer.SIZE - 1 - Integer.numberOfLeadingZeros(shares);
        }

        int oldest() {
            return Integer.numberOfTrailingZeros(shares);
        }
    }

    /** All members, and the loss that has happened. */
    static final class State {
        private final Holder[] holders;
        /** The removed member, as a bit. */
        private final int gone;

        private final boolean afterLoss;

        private State(Holder[] holders, int gone, boolean afterLoss) {
            this.holders = holders;
            this.gone = gone;
            this.afterLoss = afterLoss;
        }

        private State with(int member, Holder holder) {
            Holder[] next = holders.clone();
            next[member] = holder;
            return new State(next, gone, afterLoss);
        }
    }

    private final Fault fault;
    private final Generation[] generations;
    private final int members;
    /** The oldest and the newest generation of each receiver. */
    private final int mostKept;

    private final Set<Safeguard> removed;
    /** The lying member, as a bit. It needs no state, because it agrees to every deletion. */
    private final int liar;

    ResharingSpec(ResharingPart part, Set<Safeguard> removed) {
        this.fault = part.fault();
        this.generations = part.generations().toArray(Generation[]::new);
        this.members = part.members();
        this.mostKept = 2 * Integer.bitCount(generations[1].receivers());
        this.removed = removed;
        this.liar = fault == Fault.LIAR ? 1 << LIAR : 0;
    }

    @Override
    public State initial() {
        Holder[] holders = new Holder[members];
        for (int m = 0; m < members; m++) {
            holders[m] = Holder.idle(generations[0].isFor(m) && (1 << m) != liar ? 1 : 0);
        }
        return new State(holders, 0, false);
    }

    @Override
    public void steps(State from, Steps<State> to) {
        for (int m = 0; m < members; m++) {
            if (!takesPart(from, m)) {
                continue;
            }
            Holder own = from.holders[m];
            for (int g = 1; g < generations.length; g++) {
                store(from, m, g, to);
                if (own.agreed == 0 && maySettle(own, g)) {
                    cleanUp(from, m, new Holder(own.shares, g, true, 1 << m | liar), to);
                }
                if (own.agreed == 0 && mayDrop(own, g)) {
                    cleanUp(from, m, new Holder(own.shares, g, false, 1 << m | liar), to);
                }
            }
            if (own.agreed != 0) {
                cleanUp(from, m, own, to);
            }
            fail(from, m, to);
        }
    }

    private boolean takesPart(State state, int m) {
        return ((state.gone | liar) >> m & 1) == 0;
    }

    private void store(State from, int m, int g, Steps<State> to) {
        Holder own = from.holders[m];
        boolean rises = own.shares == 0 || generations[g].number() > generations[own.newest()].number();
        if (!generations[g].isFor(m) || own.has(g) || (!rises && has(Safeguard.NUMBER_RISES))) {
            return;
        }
        boolean replaces = !generations[0].isFor(m) && !has(Safeguard.NEWCOMER_STORES_BESIDE);
        // Even a newcomer that waits until it sees the generation on the honest dealer must not replace its shares.
        if (replaces && !from.holders[0].has(g)) {
            return;
        }
        int shares = (replaces ? 0 : own.shares) | 1 << g;
        boolean continues = !has(own.subject == g ? Safeguard.NOTED_BEFORE_ASKING : Safeguard.OWN_SHARES_UNCHANGED);
        Holder next = continues ? new Holder(shares, own.subject, own.settles, own.agreed) : Holder.idle(shares);
        to.take(() -> name(m) + " stores " + label(g) + " and has " + words(next), from.with(m, next));
    }

    private boolean maySettle(Holder own, int g) {
        return g == own.newest() ? g != own.oldest() : g > own.newest() && !has(Safeguard.NOTED_BEFORE_ASKING);
    }

    private boolean mayDrop(Holder own, int g) {
        return has(Safeguard.FAILED_ATTEMPTS_DROPPED)
                && own.has(g)
                && (g != own.newest() || !has(Safeguard.OWN_NEWEST_KEPT))
                && (g != own.oldest() || !has(Safeguard.OWN_OLDEST_KEPT));
    }

    /** The next step of a clean-up. An answer that does not allow the deletion is the same as none. */
    private void cleanUp(State from, int m, Holder own, Steps<State> to) {
        int g = own.subject;
        if (own.settles ? enoughToSettle(m, own) : enoughToDrop(m, own)) {
            if (own.has(g)) {
                Holder next = Holder.idle(own.settles ? 1 << g : own.shares & ~(1 << g));
                to.take(
                        () -> name(m) + (own.settles ? " settles " : " drops ") + label(g) + " and has " + words(next),
                        from.with(m, next));
            }
            return;
        }
        for (int o = 0; o < members; o++) {
            int other = o;
            Holder answer = from.holders[o];
            if (takesPart(from, o)
                    && generations[g].isFor(o)
                    && (own.agreed >> o & 1) == 0
                    && (own.settles ? confirms(answer, g) : !needs(answer, g))) {
                to.take(
                        () -> name(m) + " hears that " + name(other) + " has " + words(answer),
                        from.with(m, new Holder(own.shares, g, own.settles, own.agreed | 1 << o)));
            }
        }
    }

    private boolean confirms(Holder answer, int g) {
        if (!has(Safeguard.ONLY_NEWEST_COUNTED)) {
            return answer.has(g);
        }
        return has(Safeguard.ONLY_FITTING_COUNTED)
                ? answer.newest() == g
                : answer.shares != 0 && generations[answer.newest()].number() == generations[g].number();
    }

    private boolean needs(Holder answer, int g) {
        return (answer.newest() == g && has(Safeguard.OTHERS_NEWEST_KEPT))
                || (answer.oldest() == g && has(Safeguard.OTHERS_OLDEST_KEPT));
    }

    private boolean enoughToSettle(int m, Holder own) {
        int threshold = generations[has(Safeguard.THRESHOLD_OF_GENERATION) ? own.subject : 0].threshold();
        boolean spare = Integer.bitCount(receivers(m, own.subject)) > threshold && has(Safeguard.SPARE_COUNTED);
        return Integer.bitCount(own.agreed) >= threshold + (spare ? 1 : 0);
    }

    private boolean enoughToDrop(int m, Holder own) {
        int silent = Integer.bitCount(receivers(m, own.subject) & ~own.agreed);
        return silent <= (has(Safeguard.EVERY_RECEIVER_ANSWERS) ? 0 : 1);
    }

    /** The receivers that a member has recorded. The liar would name only itself and that member. */
    private int receivers(int m, int g) {
        return has(Safeguard.WHOLE_PLAN_COMPARED) ? generations[g].receivers() : 1 << m | liar;
    }

    private void fail(State from, int m, Steps<State> to) {
        if (from.holders[m].agreed != 0) {
            to.take(() -> name(m) + " crashes and restarts", from.with(m, Holder.idle(from.holders[m].shares)));
        }
        if (fault == Fault.LOSS && !from.afterLoss) {
            Holder[] left = from.with(m, Holder.idle(0)).holders;
            to.take(() -> name(m) + " is removed", new State(left, 1 << m, true));
            to.take(() -> name(m) + " loses its share file", new State(left, 0, true));
        }
    }

    @Override
    public Optional<String> broken(State state) {
        if (!hasKey(state)) {
            return Optional.of("The key is lost: the honest members have too few shares of every generation");
        }
        // A liar or a removed receiver can prevent every drop until an attempt succeeds.
        for (int m = 0; m < members && fault == Fault.NONE; m++) {
            Holder own = state.holders[m];
            if (Integer.bitCount(own.shares) > mostKept && !canDrop(state, own)) {
                return Optional.of("Generations pile up: " + name(m) + " can drop none of " + words(own));
            }
        }
        return Optional.empty();
    }

    private boolean hasKey(State state) {
        for (int g = 0; g < generations.length; g++) {
            int shares = 0;
            for (Holder holder : state.holders) {
                shares += holder.has(g) ? 1 : 0;
            }
            if (shares >= generations[g].threshold()) {
                return true;
            }
        }
        return false;
    }

    private boolean canDrop(State state, Holder own) {
        for (int g = 1; g < generations.length; g++) {
            boolean free = mayDrop(own, g);
            for (Holder holder : state.holders) {
                free &= !needs(holder, g);
            }
            if (free) {
                return true;
            }
        }
        return false;
    }

    /** Members have different roles in the plans, so their order is kept. */
    @Override
    public void encode(State state, Bytes to) {
        to.clear();
        for (Holder holder : state.holders) {
            to.put(holder.shares);
            to.put(holder.subject);
            to.put(holder.settles ? 1 : 0);
            to.put(holder.agreed);
        }
        to.put(state.gone);
        to.put(state.afterLoss ? 1 : 0);
    }

    @Override
    public State decode(byte[] encoded) {
        Bytes from = new Bytes(encoded);
        Holder[] holders = new Holder[members];
        for (int m = 0; m < members; m++) {
            holders[m] = new Holder(from.next(), from.next(), from.next() == 1, from.next());
        }
        return new State(holders, from.next(), from.next() == 1);
    }

    private boolean has(Safeguard safeguard) {
        return !removed.contains(safeguard);
    }

    private String label(int g) {
        int number = generations[g].number();
        return number + (g > 0 && generations[g - 1].number() == number ? "'" : "");
    }

    private String words(Holder holder) {
        StringJoiner words = new StringJoiner(", ", "{", "}");
        for (int g = 0; g < generations.length; g++) {
            if (holder.has(g)) {
                words.add(label(g));
            }
        }
        return words.toString();
    }
}
