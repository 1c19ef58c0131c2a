package io.raftkms.consensus.hello;

import io.raftkms.consensus.hello.HelloMessages.DurableState;
import io.raftkms.consensus.hello.HelloMessages.HelloFacts;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.consensus.storage.LogPosition;
import io.raftkms.consensus.storage.PeersFile;
import io.raftkms.consensus.storage.PeersStore;
import io.raftkms.consensus.storage.RunRecord;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The facts that this member reports about itself. Its identity is constant; the facts about its disk are updated.
 */
public final class OwnFacts implements Supplier<HelloFacts> {
    private final Identity identity;
    private final RunRecord run;
    private final PeersStore peers;
    private final DurableState begun;
    /** Empty until Raft runs. Before that, this member cannot tell which of its entries are committed. */
    private volatile Optional<DurableState> committed = Optional.empty();

    /**
     * @param run the record of this start
     * @param begun the durable state of the disk when this start began
     */
    public OwnFacts(Identity identity, RunRecord run, PeersStore peers, DurableState begun) {
        this.identity = identity;
        this.run = run;
        this.peers = peers;
        this.begun = begun;
    }

    /** Updates the current durable state, whose last entry must be committed. */
    public void forced(DurableState more) {
        committed = Optional.of(more);
    }

    /** The last entry that this member is known to have. Until Raft runs, the entry may be uncommitted. */
    public Optional<LogPosition> logEnd() {
        return committed.orElse(begun).end();
    }

    @Override
    public HelloFacts get() {
        PeersFile file = peers.current();
        // The others hold this member to the entry that it reports, so a leader must never be able to truncate it.
        DurableState now = committed.orElseGet(() -> new DurableState(begun.voteTerm(), Optional.empty()));
        return new HelloFacts(
                identity.clusterId(),
                run.member(),
                file.firstStartId(),
                run.startNumber(),
                run.startId(),
                identity.joins(),
                file.formed(),
                file.counted(),
                begun,
                now);
    }
}
