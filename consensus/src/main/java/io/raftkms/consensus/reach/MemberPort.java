package io.raftkms.consensus.reach;

import io.raftkms.consensus.MemberSettings.Member;
import io.raftkms.consensus.names.SocketAddressText;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * One of the two ports of a member, as a caller dials it.
 *
 * @param member its name; empty if the caller knows only the address
 * @param raft true for the Raft port, false for the peer port
 */
@NullMarked
public record MemberPort(Optional<String> member, SocketAddressText address, boolean raft) {
    public static MemberPort peerOf(Member member) {
        return new MemberPort(
                Optional.of(member.id().name()), new SocketAddressText(member.host(), member.peerPort()), false);
    }

    public static MemberPort raftOf(Member member) {
        return new MemberPort(
                Optional.of(member.id().name()), new SocketAddressText(member.host(), member.raftPort()), true);
    }

    /** The peer port of whichever member has this address. */
    public static MemberPort peerAt(SocketAddressText address) {
        return new MemberPort(Optional.empty(), address, false);
    }

    String kind() {
        return raft ? "Raft port" : "peer port";
    }

    /** What the two ports of one member have in common. */
    String owner() {
        return member.orElseGet(address::toString);
    }

    /** For example {@code the peer port of b (10.0.0.2:7001)}. */
    @Override
    public String toString() {
        String where = address.toString();
        return "the " + kind() + " "
                + member.map(name -> "of " + name + " (" + where + ")").orElse(where);
    }
}
