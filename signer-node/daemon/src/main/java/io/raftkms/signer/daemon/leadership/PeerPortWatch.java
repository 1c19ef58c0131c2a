package io.raftkms.signer.daemon.leadership;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.Remedy;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports whether another voter cannot call this member, although that voter answers it: the peer port is blocked, or
 * the voter has an old address. Raft may work all the same, since a leader makes the connections itself.
 * But a node that has admitted the other voter would get no signature.
 *
 * <p>{@link Candidacy} weighs the reason, and row 4 of {@link LeadershipPolicy} moves leadership.
 */
public final class PeerPortWatch {
    private static final Logger LOG = LoggerFactory.getLogger(PeerPortWatch.class);

    private final ClusterMember member;
    private final Consumer<Boolean> notCalled;
    private Set<MemberId> told = Set.of();

    /** @param notCalled receives whether this speaks against this member as leader */
    public PeerPortWatch(ClusterMember member, Consumer<Boolean> notCalled) {
        this.member = member;
        this.notCalled = notCalled;
    }

    void check() {
        Set<MemberId> uncalled = new HashSet<>(member.membersUnableToCall());
        uncalled.retainAll(member.group().voters());
        // A witness passes no requests on.
        uncalled.removeIf(MemberId::isWitness);
        if (!uncalled.equals(told)) {
            tell(uncalled);
            told = uncalled;
        }
        notCalled.accept(!uncalled.isEmpty());
    }

    private void tell(Set<MemberId> uncalled) {
        if (uncalled.isEmpty()) {
            LOG.info("all responding voters can reach this member's peer port again");
            return;
        }
        LOG.warn(
                "{} cannot reach this member's peer port, so this member leads only if no other member can. Open the"
                        + " port to those members, or correct this member's address in their raftkms.toml. If this"
                        + " member's old address cannot be restored, use " + Remedy.named("cluster replace"),
                uncalled.stream().map(MemberId::name).sorted().toList());
    }
}
