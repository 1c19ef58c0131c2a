package io.raftkms.signer.admin.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a member has seen of its connections to the other members. All times are ages, so that no two clocks are
 * compared.
 *
 * @param peerOpenMs how long its own peer port has been open, at least
 * @param raftOpenMs the same for its Raft port; null while it waits for the hello
 * @param heardMs by name, the time since another member last answered or called it
 * @param troubles empty while all connections work
 * @param unreached the members that are not known to answer it on Raft's own channels; absent from the JSON if there is
 *     none
 * @param starved whether its host has had no processor time left for several seconds; absent from the JSON if false
 */
@NullMarked
public record ReachFacts(
        long peerOpenMs,
        @Nullable Long raftOpenMs,
        Map<String, Long> heardMs,
        List<Trouble> troubles,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> unreached,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean starved) {
    public ReachFacts {
        heardMs = Objects.requireNonNullElse(heardMs, Map.of());
        troubles = Objects.requireNonNullElse(troubles, List.of());
        unreached = Objects.requireNonNullElse(unreached, List.of());
    }

    /** The facts of a member whose host has processor time left. */
    public ReachFacts(
            long peerOpenMs,
            @Nullable Long raftOpenMs,
            Map<String, Long> heardMs,
            List<Trouble> troubles,
            List<String> unreached) {
        this(peerOpenMs, raftOpenMs, heardMs, troubles, unreached, false);
    }

    /**
     * The last probes of a member that could not be reached on one of its ports.
     *
     * @param sinceMs the time since the first sign of the trouble
     * @param probedMs the time since these probes began
     * @param repeated whether the probes before them failed too
     */
    public record Trouble(String member, long sinceMs, long probedMs, boolean repeated, List<ProbedPort> ports) {}
}
