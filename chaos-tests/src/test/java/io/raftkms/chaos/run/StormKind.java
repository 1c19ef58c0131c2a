package io.raftkms.chaos.run;

import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * What a storm has besides its schedule.
 *
 * @param members the number of members at the beginning
 * @param smallLogs whether members run the build of {@link SmallLogs}
 * @param changes whether the storm has {@link MemberChanges}
 * @param turbulence whether the storm has {@link io.raftkms.chaos.faults.Turbulence}
 */
@NullMarked
public record StormKind(int members, boolean smallLogs, boolean changes, boolean turbulence) {
    /** Three members, and only the faults of the schedule. */
    public static final StormKind PLAIN = new StormKind(3, false, false, false);

    /** Always has turbulence. A quarter of the seeds give five members, half small logs, and a third changes. */
    static StormKind drawn(long seed) {
        // The first numbers of java.util.Random are nearly the same for neighbouring seeds.
        SplittableRandom random = new SplittableRandom(seed);
        return new StormKind(random.nextInt(4) == 0 ? 5 : 3, random.nextBoolean(), random.nextInt(3) == 0, true);
    }

    /** Applies the options that were given, and adds the others, so that the options' line names the whole kind. */
    StormKind overriddenBy(Options options) {
        return new StormKind(
                Integer.parseInt(options.choice("--members", String.valueOf(members), "3", "5")),
                isOn(options, "--small-logs", smallLogs),
                isOn(options, "--changes", changes),
                isOn(options, "--turbulence", turbulence));
    }

    private static boolean isOn(Options options, String name, boolean fallback) {
        return options.choice(name, fallback ? "yes" : "no", "yes", "no").equals("yes");
    }
}
