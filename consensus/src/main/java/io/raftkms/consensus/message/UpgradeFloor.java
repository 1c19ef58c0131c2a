package io.raftkms.consensus.message;

import java.lang.module.ModuleDescriptor.Version;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The oldest version from which a running cluster upgrades to this one. Older members and relays are refused. Their homes
 * still open.
 *
 * <p>The floor cannot be lower, because a follower of 0.3.0 can acknowledge a log entry before its fsync.
 */
@NullMarked
public final class UpgradeFloor {
    public static final String VERSION = "0.3.1";

    /** A suffix does not count, because builds from the sources of 0.3.1 call themselves {@code 0.3.1-SNAPSHOT}. */
    private static final Pattern NUMBERED = Pattern.compile("(\\d{1,6}(?:\\.\\d{1,6}){0,2})(?:[-+][\\w.+-]{1,64})?");

    private UpgradeFloor() {}

    /**
     * Returns the refusal of a program, unless its version is known to reach the floor.
     *
     * @param who such as {@code member b}
     * @param version what the program says about itself; null if it says nothing
     */
    public static Optional<String> check(String who, @Nullable String version) {
        Matcher numbered = NUMBERED.matcher(String.valueOf(version));
        boolean reachesFloor =
                numbered.matches() && Version.parse(numbered.group(1)).compareTo(Version.parse(VERSION)) >= 0;
        return reachesFloor ? Optional.empty() : Optional.of(refusal(who));
    }

    /** The sentence for a program below the floor. */
    public static String refusal(String who) {
        return who + " is older than version " + VERSION + ", and is refused. Upgrade through " + VERSION
                + ", or stop all members and then upgrade every host";
    }
}
