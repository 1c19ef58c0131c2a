package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the cluster knows about the Horcrux from which a key comes.
 *
 * @param left the members whose cosigner was recently seen without its shard, on disk and in memory
 * @param needed how many cosigners must be in that state; 0 as long as no cosigner's configuration was read
 * @param remaining the other members that have imported the key from Horcrux
 */
@NullMarked
public record HorcruxCosigners(List<String> left, int needed, List<Home> remaining) {
    /**
     * @param path of the cosigner's home; null if it is not known
     * @param configuration the member's file; null if it is not known
     */
    public record Home(
            String member, @Nullable String path, @Nullable String configuration) {
        private Remedy command(String chainId) {
            return configuration == null
                    ? leaveCommand(chainId, path)
                    : Remedy.run("chain leave-horcrux")
                            .with(chainId, orPlaceholder(path))
                            .onMember(member)
                            .at(configuration);
        }
    }

    public HorcruxCosigners {
        left = List.copyOf(left);
        remaining = List.copyOf(remaining);
    }

    public HorcruxCosigners(List<String> left, int needed) {
        this(left, needed, List.of());
    }

    /** The command for any cosigner's host. It uses that host's default configuration. */
    public static Remedy leaveCommand(String chainId, @Nullable String home) {
        return Remedy.local("chain leave-horcrux").with(chainId, orPlaceholder(home));
    }

    /** Whether too few cosigners can still have their shard to sign. */
    @JsonIgnore
    public boolean isBelowThreshold() {
        return needed > 0 && left.size() >= needed;
    }

    /** What to do on each remaining cosigner's host. */
    public Advice howToLeave(String chainId) {
        Advice advice = Advice.of("On every " + (left.isEmpty() ? "" : "other ") + "cosigner, move the shard of "
                + chainId + " out of the home of Horcrux, and restart or stop Horcrux. Then run this with that home:");
        for (Home home : remaining) {
            advice = Advice.of(advice, "\n  on member " + home.member() + ": ", home.command(chainId));
        }
        boolean namesEnough = left.size() + remaining.size() >= Math.max(needed, 1);
        return namesEnough && !remaining.isEmpty() ? advice : Advice.of(advice, "\n  ", leaveCommand(chainId, null));
    }

    private static Object orPlaceholder(@Nullable String home) {
        return home == null ? Placeholder.DIR : home;
    }
}
