package io.raftkms.consensus.rule;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The reservations of a key that are kept with their bytes: at most {@value #CAPACITY}, in ascending order, one for
 * each position.
 */
public record RecentReservations(List<Reservation> ascending) {
    /**
     * Covers at least ten heights of one round each. That is enough for a second, slower validator node that uses the
     * same key.
     */
    public static final int CAPACITY = 32;

    public static final RecentReservations NONE = new RecentReservations(List.of());

    public RecentReservations {
        ascending = List.copyOf(ascending);
        if (ascending.size() > CAPACITY) {
            throw new IllegalArgumentException(
                    "at most " + CAPACITY + " reservations can be kept, not " + ascending.size());
        }
        for (int i = 1; i < ascending.size(); i++) {
            HeightRoundStep before = ascending.get(i - 1).at();
            if (before.compareTo(ascending.get(i).at()) >= 0) {
                throw new IllegalArgumentException("reservations must be in strictly ascending order, but " + before
                        + " is followed by " + ascending.get(i).at());
            }
        }
    }

    /** True if adding a reservation would evict the lowest reservation. */
    public boolean full() {
        return ascending.size() == CAPACITY;
    }

    /** The position of the lowest reservation. The list must not be empty. */
    public HeightRoundStep lowest() {
        return ascending.getFirst().at();
    }

    /** The position of the highest reservation. The list must not be empty. */
    public HeightRoundStep highest() {
        return ascending.getLast().at();
    }

    /** The reservation at a position, if it is still kept. */
    public Optional<Reservation> at(HeightRoundStep position) {
        // Search from the top, because almost every request is at or above the mark.
        for (int i = ascending.size() - 1; i >= 0; i--) {
            int order = ascending.get(i).at().compareTo(position);
            if (order == 0) {
                return Optional.of(ascending.get(i));
            }
            if (order < 0) {
                return Optional.empty();
            }
        }
        return Optional.empty();
    }

    /** Returns a copy without the reservation at the given position, if there is one. */
    RecentReservations without(HeightRoundStep position) {
        return new RecentReservations(ascending.stream()
                .filter(reservation -> !reservation.at().equals(position))
                .toList());
    }

    /**
     * Adds either the reservation to which the mark has just moved, or a guess above the mark. If the list is full, the
     * lowest reservation is evicted.
     *
     * <p>The evicted reservation is never above the mark, for two reasons. {@link KeyState} requires a full list to
     * contain a reservation at or below the mark. And after a lowering, guesses are allowed only when no ordinary
     * reservation remains above the mark. Every evicted reservation is therefore at or below the mark, and below every
     * reservation that is kept.
     *
     * @throws IllegalArgumentException if the position already has a reservation, because its bytes must never change
     */
    public RecentReservations with(Reservation reserved) {
        List<Reservation> all = new ArrayList<>(ascending);
        int place = all.size();
        while (place > 0 && all.get(place - 1).at().compareTo(reserved.at()) > 0) {
            place--;
        }
        all.add(place, reserved);
        return new RecentReservations(all.size() > CAPACITY ? all.subList(1, all.size()) : all);
    }
}
