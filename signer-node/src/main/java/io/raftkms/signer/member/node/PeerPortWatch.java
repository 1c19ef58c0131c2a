package io.raftkms.signer.member.node;

import io.raftkms.consensus.GroupStatus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.member.admin.Successors;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps leadership off a member that another voter cannot call, although that one answers it: its peer port is blocked,
 * or the other one has an old address for it. Raft may work all the same, since a leader makes the connections itself.
 * But a node that has admitted the other voter would get no signature.
 *
 * <p>{@link Candidacy} weighs the reason. A leader hands over at most once a minute: the others may be no better off.
 */
final class PeerPortWatch {
    /** Two members that cannot be called by the third one must not hand leadership to each other all the time. */
    static final Duration BETWEEN_HANDOVERS = Duration.ofMinutes(1);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(PeerPortWatch.class);

    private final ClusterMember member;
    private final Consumer<Boolean> notCalled;
    private final Successors successors;
    private final LeadershipTransfer transfer;
    private final LongSupplier nanoTime;
    private Set<MemberId> told = Set.of();
    private long nextHandover;

    /** @param notCalled receives whether this speaks against this member as leader */
    PeerPortWatch(
            ClusterMember member,
            Consumer<Boolean> notCalled,
            Successors successors,
            LeadershipTransfer transfer,
            LongSupplier nanoTime,
            ScheduledExecutorService scheduler) {
        this.member = member;
        this.notCalled = notCalled;
        this.successors = successors;
        this.transfer = transfer;
        this.nanoTime = nanoTime;
        this.nextHandover = nanoTime.getAsLong();
        PeriodicCheck.start(scheduler, CHECK_INTERVAL, "the check of calls", this::check);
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
        boolean leads = member.leadership().role() == Leadership.Role.LEADER;
        if (!uncalled.isEmpty() && leads && nanoTime.getAsLong() - nextHandover >= 0) {
            nextHandover = nanoTime.getAsLong() + BETWEEN_HANDOVERS.toNanos();
            successors
                    .withAsManyKeys()
                    .thenAccept(found -> found.filter(successors::isUpToDate).ifPresent(transfer::to));
        }
    }

    private void tell(Set<MemberId> uncalled) {
        if (uncalled.isEmpty()) {
            LOG.info("every voter that answers reaches this member's peer port again");
            return;
        }
        LOG.warn(
                "{} cannot reach this member's peer port, so this one does not lead while another can. Open the port to"
                        + " them, or write this member's address into their raftkms.toml. If it cannot have its address"
                        + " back: raftkms cluster replace",
                uncalled.stream().map(MemberId::name).sorted().toList());
    }
}
