package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.ConsensusKey;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * What a storm has besides its schedule.
 *
 * @param members the number of members at the beginning. Four members have a key of 3 of 4 shares
 * @param smallLogs whether members run the build of {@link SmallLogs}
 * @param changes whether the storm has {@link MemberChanges}
 * @param turbulence whether the storm has {@link io.raftkms.chaos.faults.Turbulence}
 */
@NullMarked
public record StormKind(int members, boolean smallLogs, boolean changes, boolean turbulence) {
    /** Three members, and only the faults of the schedule. */
    public static final StormKind PLAIN = new StormKind(3, false, false, false);

    private static final List<Integer> SIZES = List.of(5, 4, 3, 3);

    /** Always has turbulence. Four and five members each get a quarter of the seeds, small logs half, changes a third. */
    static StormKind drawn(long seed) {
        // The first numbers of java.util.Random are nearly the same for neighbouring seeds.
        SplittableRandom random = new SplittableRandom(seed);
        return new StormKind(
                SIZES.get(random.nextInt(SIZES.size())), random.nextBoolean(), random.nextInt(3) == 0, true);
    }

    /** Applies the options that were given, and adds the others, so that the options' line names the whole kind. */
    StormKind overriddenBy(Options options) {
        return new StormKind(
                Integer.parseInt(options.choice("--members", String.valueOf(members), "3", "4", "5")),
                isOn(options, "--small-logs", smallLogs),
                isOn(options, "--changes", changes),
                isOn(options, "--turbulence", turbulence));
    }

    /** The number of shares that a signature needs; 1 for a whole key. */
    int threshold() {
        return members == 4
                ? 3
                : ConsensusKey.threshold().map(Integer::parseInt).orElse(1);
    }

    /** The options of {@code cluster init} for this threshold. */
    List<String> sharing() {
        return members == 4 ? List.of("--threshold", "3", "--allow-even") : ConsensusKey.sharing();
    }

    private static boolean isOn(Options options, String name, boolean fallback) {
        return options.choice(name, fallback ? "yes" : "no", "yes", "no").equals("yes");
    }
}
