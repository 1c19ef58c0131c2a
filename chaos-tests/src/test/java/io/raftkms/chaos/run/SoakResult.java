package io.raftkms.chaos.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.ObjectMapper;

/**
 * The figures of a soak, which it leaves as JSON.
 *
 * @param commit of the program and of the run
 * @param again a command line that repeats the run
 * @param began when, as ISO 8601
 * @param machine processors and system
 * @param seconds from the begin to the end, checks included
 * @param honest number of validator nodes that follow the chain
 * @param hostile number of nodes of the same key that ask for conflicting signatures
 * @param rate requests a second of each node
 * @param signatures votes and proposals released to any node
 * @param signaturesChecked those of them for which the judge has compared the members' disks
 * @param releasedEarly those of them that a node had before a majority had fsynced the reservation
 * @param conflicts requests refused because something else had been signed for the position
 * @param refusals requests refused for another reason
 * @param honestRefused votes and proposals of honest nodes among both: a hostile node had got something else signed
 *     there, or something above
 * @param lost votes that honest nodes gave up
 * @param faults what happened, in the order in which it began
 * @param waits waits of honest nodes that were longer than {@link #LONG_WAIT}, or in vain
 * @param signed signatures of honest nodes in each second
 * @param checks when all members were killed, and a majority was asked for what it knows
 * @param violations broken promises; empty if all of them held
 * @param slow a line for each time that it took over half a minute until every member was ready again. Nodes may have
 *     been served in the meantime
 * @param brokeOff why the run ended before its time, such as members that did not come back; empty if it did not
 * @param longestWaitMillis the longest wait of an honest node while a majority was up
 */
public record SoakResult(
        String commit,
        long seed,
        String profile,
        String again,
        String began,
        String machine,
        int minutes,
        long seconds,
        int honest,
        int hostile,
        int rate,
        long signatures,
        long signaturesChecked,
        long releasedEarly,
        long conflicts,
        long refusals,
        long honestRefused,
        long lost,
        List<FaultEffect> faults,
        List<Pause> waits,
        List<Integer> signed,
        List<Span> checks,
        List<String> violations,
        List<String> slow,
        String brokeOff,
        long longestWaitMillis) {

    /** A long wait of a node, in milliseconds since the begin of the run. */
    public record Pause(String node, long fromMillis, long toMillis, boolean lost) {}

    /** A time span, in milliseconds since the begin of the run. */
    public record Span(long fromMillis, long toMillis) {}

    /** Shorter waits are not kept: even an election on a quiet machine takes longer. */
    public static final Duration LONG_WAIT = Duration.ofMillis(300);

    /** Name of the file with the result. */
    public static final String FILE = "soak.json";

    public boolean passed() {
        return violations.isEmpty() && brokeOff.isEmpty();
    }

    public void write(Path directory) throws IOException {
        Files.writeString(directory.resolve(FILE), new ObjectMapper().writeValueAsString(this) + "\n");
    }

    /**
     * A fault that happened, and its effect on nodes. Times are in milliseconds, and those of begin and end count from the
     * begin of the run.
     *
     * @param on names of those that it hit
     * @param gapMillis the longest wait of any node that overlaps it
     * @param recoveryMillis from its end until each node had a signature again
     * @param lost votes given up until then
     * @param alone true if it began when no other fault had any more effect, and the next one waited for the same
     * @param cutShort true if all members were killed before it was over: then it has no times of its own, and they are
     *     zero
     */
    public record FaultEffect(
            String fault,
            String on,
            long fromMillis,
            long toMillis,
            long gapMillis,
            long recoveryMillis,
            long lost,
            boolean alone,
            boolean cutShort) {}
}
