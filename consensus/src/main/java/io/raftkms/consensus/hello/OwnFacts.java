package io.raftkms.consensus.hello;

import io.raftkms.consensus.hello.HelloMessages.DurableState;
import io.raftkms.consensus.hello.HelloMessages.HelloFacts;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.consensus.storage.PeersFile;
import io.raftkms.consensus.storage.PeersStore;
import io.raftkms.consensus.storage.RunRecord;
import java.util.function.Supplier;

/**
 * The facts that this member reports about itself. Its identity is constant; the facts about its disk are updated.
 */
public final class OwnFacts implements Supplier<HelloFacts> {
    private final Identity identity;
    private final RunRecord run;
    private final PeersStore peers;
    private final DurableState begun;
    private volatile DurableState now;

    /**
     * @param run the record of this start
     * @param begun the durable state of the disk when this start began
     */
    public OwnFacts(Identity identity, RunRecord run, PeersStore peers, DurableState begun) {
        this.identity = identity;
        this.run = run;
        this.peers = peers;
        this.begun = begun;
        this.now = begun;
    }

    /** Updates the current durable state. */
    public void forced(DurableState more) {
        now = more;
    }

    @Override
    public HelloFacts get() {
        PeersFile file = peers.current();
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
