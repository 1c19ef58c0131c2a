package io.raftkms.chaos.cluster;

import io.raftkms.chaos.judge.Canonical.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.StreamSupport;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The members under test, wherever they run. Faults address them by name. Closing the cluster ends them all. */
public interface Cluster extends AutoCloseable {
    List<String> names();

    boolean isAlive(String member);

    void start(String member) throws IOException, InterruptedException;

    /** Sends SIGKILL; the member is gone when this returns. Harmless to a member that is down. */
    void kill(String member) throws IOException, InterruptedException;

    /** Sends SIGTERM and waits until the member has ended. A frozen member is thawed first. */
    void stop(String member) throws IOException, InterruptedException;

    /** Suspends a member: it runs no code, but its sockets stay open. */
    void freeze(String member) throws IOException, InterruptedException;

    /** Lets a frozen member continue. Harmless to a member that is not frozen, or is gone. */
    void thaw(String member) throws IOException, InterruptedException;

    /** Asks a leader to hand over to another member. Does not check whether it did. */
    default void handOver(String leader, String to) throws IOException, InterruptedException {
        throw new UnsupportedOperationException("commands are given to members of this machine only");
    }

    /** What a member reports about the cluster; {@link ClusterStatus#NONE} if it does not answer. */
    ClusterStatus status(String member) throws InterruptedException;

    /** Whether a member believes that it leads. Members on this machine answer without asking any other member. */
    default boolean saysLeader(String member) throws InterruptedException {
        return status(member).isLedBy(member);
    }

    /** The content of a member's ledger. */
    LedgerView ledger(String member) throws IOException, InterruptedException;

    /** Waits until a member reports that it leads, and returns its name. */
    String awaitLeaderName();

    /** Waits until every member is ready and reaches every other one again, after faults. */
    void awaitRecovery(Duration limit);

    /**
     * Writes everything that helps to explain a failure: logs, thread dumps of running members, inspections of every
     * data directory.
     *
     * @param directory an empty directory
     */
    void leaveTraces(Path directory) throws IOException, InterruptedException;

    @Override
    void close();

    /**
     * A member's view of its cluster: the JSON of {@code cluster status --json}. It is read over HTTP, because a command
     * takes longer to start than a leader change takes.
     *
     * @param ready whether a vote that arrived now would be signed
     * @param cause why not
     * @param leader name of the leader, empty without one
     * @param admitted names of the members with a link in state admitted: a validator node talks to them. For a relay, the leader
     * @param reachable names of the members that answered the one that was asked
     * @param drained names of the members that do not stand for election
     */
    record ClusterStatus(
            boolean ready,
            String cause,
            Optional<String> leader,
            Set<String> admitted,
            Set<String> reachable,
            Set<String> drained) {
        /** The view of a member that does not answer. */
        public static final ClusterStatus NONE =
                new ClusterStatus(false, "no answer", Optional.empty(), Set.of(), Set.of(), Set.of());

        /** Whether the member names this one as the leader. */
        public boolean isLedBy(String member) {
            return leader.filter(member::equals).isPresent();
        }

        static ClusterStatus parse(String json) throws IOException {
            JsonNode status = new ObjectMapper().readTree(json);
            Set<String> admitted = new TreeSet<>();
            Set<String> reachable = new TreeSet<>();
            Set<String> drained = new TreeSet<>();
            for (JsonNode member : status.path("members")) {
                String name = member.path("name").asString();
                if (member.path("reachable").asBoolean()) {
                    reachable.add(name);
                }
                if (member.path("facts").path("place").path("drained").asBoolean()) {
                    drained.add(name);
                }
                for (JsonNode link : member.path("facts").path("links")) {
                    if (link.path("state").asString().equals("admitted")) {
                        admitted.add(name);
                    }
                }
            }
            if (status.path("leader").isString()
                    && status.path("relays").findValuesAsString("state").contains("admitted")) {
                admitted.add(status.path("leader").stringValue(null));
            }
            return new ClusterStatus(
                    status.path("ready").asBoolean(),
                    status.path("cause").asString(""),
                    Optional.of(status.path("leader"))
                            .filter(JsonNode::isString)
                            .map(JsonNode::stringValue),
                    admitted,
                    reachable,
                    drained);
        }
    }

    /**
     * The output of {@code state show --json} on one member.
     *
     * @param hash over the whole ledger: equal ledgers have equal hashes
     * @param highest the highest mark of any key
     */
    record LedgerView(String hash, Optional<Position> highest) {
        private static final List<String> STEPS = List.of("none", "proposal", "prevote", "precommit");

        /** Whether this position, and everything below it, is over. */
        public boolean covers(Position released) {
            return highest.filter(mark -> mark.compareTo(released) >= 0).isPresent();
        }

        public static LedgerView parse(String output) {
            try {
                JsonNode state = new ObjectMapper().readTree(output);
                String hash = state.path("hash").asString();
                if (hash.isEmpty()) {
                    throw new IllegalStateException("state show without a hash: " + output);
                }
                return new LedgerView(
                        hash,
                        StreamSupport.stream(state.path("keys").spliterator(), false)
                                .map(key -> position(key.path("mark")))
                                .max(Comparator.naturalOrder()));
            } catch (JacksonException unreadable) {
                throw new IllegalStateException("state show printed no JSON: " + output, unreadable);
            }
        }

        public static Position position(JsonNode mark) {
            int step = STEPS.indexOf(mark.path("step").asString());
            if (step < 0) {
                throw new IllegalStateException("a mark without a step: " + mark);
            }
            return new Position(mark.path("height").asLong(), mark.path("round").asLong(), step);
        }
    }
}
