package io.raftkms.consensus.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * The measurements of {@link RaftGrowth}, and whether they show growth. The log must grow until it has reached its
 * largest number of entries, so only the steps after that are compared.
 *
 * @param full the number of entries after which the log no longer grows
 */
record GrowthSteps(List<Step> steps, long full) {
    /** The largest size of a member's files in megabytes, however long it runs, as promised in docs/reference/performance.md. */
    static final double MOST_DISK = 100;

    /** Tolerance in megabytes: the log is purged in whole segments, and their number varies with the timing. */
    static final double DISK_SWING = 4;

    /**
     * Tolerance for the median time of a start. Medians are compared because other load on the machine can delay single
     * starts.
     */
    static final double START_FACTOR = 1.5;

    static final double START_SWING = 1000;

    /** The fewest steps to compare: two earlier and two later ones. */
    private static final int LEAST = 4;

    /**
     * @param entries the number of entries appended since the beginning
     * @param disk the largest size of a member's files in this step, in megabytes
     * @param start the time in milliseconds until three members had started and knew every mark
     */
    record Step(long entries, double disk, double start) {}

    GrowthSteps {
        steps = List.copyOf(steps);
    }

    /** True if there are enough steps after the log was full. */
    boolean conclusive() {
        return filled().size() >= LEAST;
    }

    /** Describes what grows without bound; empty if nothing does. */
    Optional<String> growth() {
        List<String> found = new ArrayList<>();
        double most = most(steps, Step::disk);
        if (most > MOST_DISK) {
            found.add(String.format("a member's files take %.1f MB, more than %.0f", most, MOST_DISK));
        }
        if (conclusive()) {
            List<Step> earlier = filled().subList(0, filled().size() / 2);
            List<Step> later = filled().subList(filled().size() / 2, filled().size());
            compare(found, "MB on a disk", most(earlier, Step::disk) + DISK_SWING, most(later, Step::disk));
            compare(found, "ms for a start", median(earlier) * START_FACTOR + START_SWING, median(later));
        }
        return found.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", found));
    }

    private List<Step> filled() {
        return steps.stream().filter(step -> step.entries() >= full).toList();
    }

    private static void compare(List<String> found, String what, double allowed, double seen) {
        if (seen > allowed) {
            found.add(String.format(
                    "%.1f %s in the later half, no more than %.1f after the earlier", seen, what, allowed));
        }
    }

    private static double most(List<Step> of, ToDoubleFunction<Step> what) {
        return of.stream().mapToDouble(what).max().orElse(0);
    }

    private static double median(List<Step> of) {
        double[] starts = of.stream().mapToDouble(Step::start).sorted().toArray();
        return (starts[(starts.length - 1) / 2] + starts[starts.length / 2]) / 2;
    }
}
