package io.raftkms.consensus.model;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The model of an intruder who has member a with its share, and leads. It promises S1 at one position.
 *
 * <p>Raft believes its leader, so the intruder can show each member any log, snapshot and list of voters at any time. Only
 * the members' {@code GivenShares} stand against it. A kill changes nothing, because the record is written before a share
 * is computed. Shares count together if they are of one generation, as if all were given in one session.
 */
final class IntruderSpec implements Spec<IntruderSpec.State> {
    private static final List<Wish> WISHES = List.of(Wish.A_AT_1, Wish.B_AT_1);

    /** What can happen in addition to the intruder's calls. */
    enum Event {
        NONE,
        /** A member loses power before its record is fsynced. */
        POWER_FAILURE,
        /** Member b stops for good. After all nonces of that time have expired, a newcomer gets a share of the next generation. */
        STOPPED_HOLDER_REPLACED,
        /** The same, but b keeps running with its old share. */
        RUNNING_HOLDER_REPLACED
    }

    /**
     * An honest member.
     *
     * @param recorded the bit of the wish whose hash it has recorded; 0 if none, and both bits if it refuses both
     * @param gave the wishes for which it has given a share; two bits for each generation
     */
    private record Partner(int recorded, int gave) {}

    /** The honest members; the last one is the newcomer. */
    static final class State {
        private final Partner[] partners;
        private final boolean replaced;

        private State(Partner[] partners, boolean replaced) {
            this.partners = partners;
            this.replaced = replaced;
        }

        private State with(int p, Partner partner) {
            Partner[] next = partners.clone();
            next[p] = partner;
            return new State(next, replaced);
        }
    }

    private final int threshold;
    private final int holders;
    private final int newcomer;
    private final Event event;
    private final Set<Safeguard> removed;

    IntruderSpec(int threshold, int holders, Event event, Set<Safeguard> removed) {
        this.threshold = threshold;
        this.holders = holders;
        this.newcomer = holders - 1;
        this.event = event;
        this.removed = removed;
    }

    @Override
    public State initial() {
        Partner[] partners = new Partner[holders];
        Arrays.fill(partners, new Partner(0, 0));
        return new State(partners, false);
    }

    @Override
    public void steps(State from, Steps<State> to) {
        for (int p = 0; p < holders; p++) {
            boolean stopped = p == 0 && from.replaced && event == Event.STOPPED_HOLDER_REPLACED;
            for (Wish wish : WISHES) {
                // The intruder can prevent the old generation from being deleted.
                if (p != newcomer && !stopped) {
                    call(from, p, wish, 0, to);
                }
                if (p != 0 && from.replaced) {
                    call(from, p, wish, 1, to);
                }
            }
            if (event == Event.POWER_FAILURE) {
                String name = name(p);
                to.take(() -> name + " loses power", from.with(p, new Partner(0, from.partners[p].gave)));
            }
        }
        if (!from.replaced && (event == Event.STOPPED_HOLDER_REPLACED || event == Event.RUNNING_HOLDER_REPLACED)) {
            replace(event == Event.STOPPED_HOLDER_REPLACED ? afterExpiry(from) : from, to);
        }
    }

    private void call(State from, int p, Wish wish, int generation, Steps<State> to) {
        Partner partner = from.partners[p];
        boolean allowed = partner.recorded == wish.bit() || partner.recorded == 0;
        int gave = partner.gave | wish.bit() << 2 * generation;
        if (allowed || !has(Safeguard.RECORD_OUTWEIGHS_LEDGER)) {
            to.take(
                    () -> name(p) + " applies and gives a share of " + wish,
                    from.with(p, new Partner(wish.bit(), gave)));
        }
        int inventedVoters = has(Safeguard.PROVEN_HOLDERS_COUNTED) ? 0 : threshold;
        boolean low = EarlySharePart.isLow(threshold, holders + inventedVoters);
        if (allowed && (low || !has(Safeguard.NO_EARLY_SHARE_IF_HIGH))) {
            to.take(
                    () -> name(p) + " gives an early share of " + wish,
                    from.with(p, new Partner(partner.recorded, gave)));
        }
    }

    /** A share of b is useless if the other signers' nonces expire before they have given theirs. */
    private State afterExpiry(State state) {
        int signed = WISHES.stream()
                .mapToInt(Wish::bit)
                .filter(bit -> signs(state, bit))
                .sum();
        return state.with(0, new Partner(0, state.partners[0].gave & signed));
    }

    /** The newcomer refuses whatever a remaining holder refuses. The intruder reports an empty record. */
    private void replace(State from, Steps<State> to) {
        int recorded = 0;
        for (int p = 1; p < newcomer; p++) {
            if (has(Safeguard.RECORDS_TAKEN_OVER)) {
                recorded |= from.partners[p].recorded;
            }
        }
        to.take(
                () -> name(newcomer) + " replaces b, and takes over the records of the holders",
                new State(from.with(newcomer, new Partner(recorded, 0)).partners, true));
    }

    @Override
    public Optional<String> broken(State state) {
        return WISHES.stream().allMatch(wish -> signs(state, wish.bit()) || signs(state, wish.bit() << 2))
                ? Optional.of("S1: signed twice, with the intruder's share")
                : Optional.empty();
    }

    private boolean signs(State state, int share) {
        int shares = 1;
        for (Partner partner : state.partners) {
            shares += (partner.gave & share) != 0 ? 1 : 0;
        }
        return shares >= threshold;
    }

    @Override
    public void encode(State state, Bytes to) {
        to.clear();
        for (Partner partner : state.partners) {
            to.put(partner.recorded);
            to.put(partner.gave);
        }
        to.put(state.replaced ? 1 : 0);
    }

    @Override
    public State decode(byte[] encoded) {
        Bytes from = new Bytes(encoded);
        Partner[] partners = new Partner[holders];
        for (int p = 0; p < holders; p++) {
            partners[p] = new Partner(from.next(), from.next());
        }
        return new State(partners, from.next() == 1);
    }

    private boolean has(Safeguard safeguard) {
        return !removed.contains(safeguard);
    }

    private static String name(int partner) {
        return ClusterState.name(partner + 1);
    }
}
