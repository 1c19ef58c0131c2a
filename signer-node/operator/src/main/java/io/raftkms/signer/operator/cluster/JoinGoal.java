package io.raftkms.signer.operator.cluster;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.operator.init.MemberArgument;
import java.util.Optional;

/**
 * What the operator has asked of {@code cluster add} or {@code cluster replace}.
 *
 * @param argument the new member as it was typed
 * @param old the name of the member to replace; empty for {@code cluster add}
 */
public record JoinGoal(String argument, Optional<String> old, boolean listener, boolean allowNoSpare) {
    /** @throws IllegalArgumentException if the argument is malformed */
    public MemberArgument address() {
        return MemberArgument.parse(argument);
    }

    public String name() {
        return address().name();
    }

    public boolean replaces(String member) {
        return old.filter(member::equals).isPresent();
    }

    /** Whether a member has the host and the Raft port that the new member was given. */
    boolean isAddressOf(ClusterReport.Member member) {
        MemberArgument wanted = address();
        return SocketAddressText.parse(member.address())
                .filter(has -> has.host().equalsIgnoreCase(wanted.host()) && has.port() == wanted.raftPort())
                .isPresent();
    }

    JoinGoal replacing(Optional<String> other) {
        return new JoinGoal(argument, other, listener, allowNoSpare && other.isPresent());
    }

    /** The command line that asks for this. */
    Remedy command() {
        return old.map(name -> Remedy.run("cluster replace").with(name))
                .orElseGet(() -> Remedy.run("cluster add"))
                .with(argument)
                .withIf(listener, "--listener")
                .withIf(allowNoSpare, "--allow-no-spare");
    }
}
