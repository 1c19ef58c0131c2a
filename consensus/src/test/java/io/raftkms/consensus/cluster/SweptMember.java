package io.raftkms.consensus.cluster;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.LedgerState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.NullMarked;

/** What {@link DiskSweep} needs of a running member. */
@NullMarked
interface SweptMember {
    void stand(boolean stands);

    /** True if it is a ready leader. */
    boolean leads();

    CompletableFuture<Submission> submit(Command command);

    /** Empty until it has replayed its log. */
    Optional<LedgerState> ledger();

    RaftLog log();

    void close();

    /** A member with its ports, TLS and hello. */
    record Complete(RatisClusterMember member) implements SweptMember {
        @Override
        public void stand(boolean stands) {
            member.standForElection(stands);
        }

        @Override
        public boolean leads() {
            return member.leadership().ready();
        }

        @Override
        public CompletableFuture<Submission> submit(Command command) {
            return member.submit(command);
        }

        @Override
        public Optional<LedgerState> ledger() {
            return member.caughtUp() ? Optional.of(member.ledger()) : Optional.empty();
        }

        @Override
        public RaftLog log() {
            return member.running().division.getRaftLog();
        }

        @Override
        public void close() {
            member.closeAtOnce();
        }
    }
}
