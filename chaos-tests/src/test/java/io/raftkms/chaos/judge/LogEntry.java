package io.raftkms.chaos.judge;

import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Checker.Digest;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the judge needs of an entry of the Raft log. The field numbers are those of {@code LogEntryProto} in Ratis's
 * {@code Raft.proto}, and of {@code EntryRecord} in the ledger's {@code entry.proto}.
 *
 * @param reserved the sign bytes, if the entry asks for a reservation or makes a guess
 * @param voters if the entry is a membership
 */
record LogEntry(Id id, Optional<Digest> reserved, Optional<Voters> voters) {
    private static final int COMMAND = 3;
    private static final int MEMBERSHIP = 4;
    private static final int RESERVE = 11;
    private static final int GUESS = 20;

    /** In Raft, term and index identify an entry and all entries before it. */
    record Id(long term, long index) {
        @Override
        public String toString() {
            return "entry " + index + " of term " + term;
        }
    }

    /**
     * The ids of the members that vote. Listeners do not count.
     *
     * @param old the former voters during a joint consensus; otherwise empty
     */
    record Voters(Set<String> current, Set<String> old) {}

    static LogEntry read(byte[] bytes) throws MalformedException {
        Proto.Message entry = Proto.Message.read(bytes);
        Id id = new Id(entry.varint(1), entry.varint(2));
        if (entry.has(MEMBERSHIP)) {
            Proto.Message membership = entry.message(MEMBERSHIP);
            Voters voters = new Voters(ids(membership.messages(1)), ids(membership.messages(2)));
            return new LogEntry(id, Optional.empty(), Optional.of(voters));
        }
        return new LogEntry(id, reserved(entry.message(COMMAND).message(1)), Optional.empty());
    }

    private static Optional<Digest> reserved(Proto.Message command) throws MalformedException {
        if (command.has(RESERVE)) {
            return Optional.of(digest(command.message(RESERVE).message(2).bytes(2)));
        }
        if (command.has(GUESS)) {
            return Optional.of(digest(command.message(GUESS).bytes(3)));
        }
        return Optional.empty();
    }

    private static Digest digest(byte[] signBytes) {
        return Digest.of(HexFormat.of().formatHex(signBytes));
    }

    private static Set<String> ids(List<Proto.Message> peers) throws MalformedException {
        Set<String> ids = new HashSet<>();
        for (Proto.Message peer : peers) {
            ids.add(peer.text(1));
        }
        return ids;
    }
}
