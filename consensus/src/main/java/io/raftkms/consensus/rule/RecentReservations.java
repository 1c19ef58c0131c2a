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
     * At least ten heights with one round each, which is enough for a second, slower validator node with the same key.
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
                throw new IllegalArgumentException(
                        "reservations must be in strictly ascending order, but " + before + " is followed by "
                        + ascending.get(i).at());
            }
        }
    }

    /** True if another reservation pushes out the lowest one. */
    public boolean full() {
        return ascending.size() == CAPACITY;
    }

    /** The position of the lowest reservation; there must be one. */
    public HeightRoundStep lowest() {
        return ascending.get(0).at();
    }

    /** The position of the highest reservation; there must be one. */
    public HeightRoundStep highest() {
        return ascending.get(ascending.size() - 1).at();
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

    /** These reservations without the one at a position, if there is one. */
    RecentReservations without(HeightRoundStep position) {
        return new RecentReservations(ascending.stream()
                .filter(reservation -> !reservation.at().equals(position))
                .toList());
    }

    /**
     * Adds a reservation, to which the mark has just moved, or a guess above the mark. If there are too many, the
     * lowest one is dropped. That one is never above the mark: {@link KeyState} always keeps one at or below it, and
     * after a lowering, guesses are made only when no other reservation is left above it. So everything that was
     * dropped is at or below the mark, and below everything that is kept.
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
