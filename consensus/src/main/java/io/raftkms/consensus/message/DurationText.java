package io.raftkms.consensus.message;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** Words an age or a wait for people. */
@NullMarked
public final class DurationText {
    private DurationText() {}

    /** In the largest unit of which there are at least two, rounded: {@code 90 s}, {@code 5 min}, {@code 3 h}, {@code 9 d}. */
    public static String of(Duration time) {
        if (time.toMinutes() < 2) {
            return Math.max(0, time.toSeconds()) + " s";
        }
        if (time.toHours() < 2) {
            return Math.round(time.toSeconds() / 60.0) + " min";
        }
        return time.toDays() < 2
                ? Math.round(time.toMinutes() / 60.0) + " h"
                : Math.round(time.toHours() / 24.0) + " d";
    }

    public static String ofMillis(long millis) {
        return of(Duration.ofMillis(millis));
    }
}
