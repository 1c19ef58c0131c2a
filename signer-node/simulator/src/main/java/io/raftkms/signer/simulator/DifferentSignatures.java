package io.raftkms.signer.simulator;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Detects during a run whether two signatures for one height, round and step cover different bytes, over all nodes that
 * report to it. Passes every observation on. It remembers the last {@value #REMEMBERED} positions; the observation file
 * and a checker cover all of them.
 */
public final class DifferentSignatures implements Observer {
    static final int REMEMBERED = 100_000;

    private final Observer next;
    private final Map<Position, ByteString> signed = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Position, ByteString> eldest) {
            return size() > REMEMBERED;
        }
    };
    private long found;
    private String first;

    private record Position(ConsensusPublicKey publicKey, String chainId, HeightRoundStep at) {}

    public DifferentSignatures(Observer next) {
        this.next = next;
    }

    @Override
    public void observe(Observation observation) {
        boolean hasPosition =
                observation.kind() == Observation.Kind.VOTE || observation.kind() == Observation.Kind.PROPOSAL;
        if (observation.event() == ObservedEvent.SIGNATURE && hasPosition) {
            compare(observation);
        }
        next.observe(observation);
    }

    private synchronized void compare(Observation seen) {
        Position position = new Position(seen.publicKey(), seen.chainId(), seen.at());
        ByteString before = signed.putIfAbsent(position, seen.signBytes());
        if (before != null && !before.equals(seen.signBytes())) {
            found++;
            if (first == null) {
                first = "h/r/s " + seen.at() + ", the second one for " + seen.validator();
            }
        }
    }

    /** How many signatures covered other bytes than the first signature at their position. */
    public synchronized long found() {
        return found;
    }

    /** Position of the first of them. */
    public synchronized Optional<String> first() {
        return Optional.ofNullable(first);
    }
}
