package io.raftkms.signer.signing.leader;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.signing.leader.NodePreference.Ask;
import io.raftkms.signer.signing.leader.NodePreference.Content;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// Finds the nodes of one key whose votes keep losing against what another node asks for at the same position. A node
/// _yields_ after [#LOSSES] losses of one kind, each within [#CLOSE] heights of the one before. It stops yielding after
/// [#FORGIVEN] heights without a loss, and with empty extensions as soon as the better vote is too late. Not
/// thread-safe.
///
/// What counts as a loss:
///
/// | vote               | loses if                                                                                  |
/// |--------------------|-------------------------------------------------------------------------------------------|
/// | a vote for nil     | another node asks for a block afterward, while the first is still at that height. A late  |
/// |                    |   nil takes nothing away, and every node that catches up asks for it                      |
/// | an empty extension | another node has an extension, before or soon afterward. Both extensions get a signature, |
/// |                    |   and the chain keeps the first that arrives                                              |
@NullMarked
final class WeakVotes {
    static final int LOSSES = 3;
    static final int CLOSE = 10;
    static final int FORGIVEN = 20;

    private record Seen(Ask ask, long nanos) {}

    private record Fault(String node, Content content) {}

    /** @param lead how much earlier the last losing vote came */
    record Losses(Ask last, int count, Duration lead) {
        boolean yieldsAt(long height) {
            return count >= LOSSES && Math.abs(height - last.at().height()) <= FORGIVEN;
        }
    }

    /** The first request of each node. */
    private final Map<HeightRoundStep, Map<String, Seen>> positions = new LinkedHashMap<>();

    private final Map<Fault, Losses> losses = new LinkedHashMap<>();

    /** Tells whether a better vote came soon enough to be worth a wait. */
    interface InTime {
        boolean test(Ask weak, Duration lead);
    }

    void record(Ask ask, long nowNanos, InTime inTime) {
        Map<String, Seen> seen = positions.computeIfAbsent(ask.at(), _ -> new LinkedHashMap<>());
        NodePreference.forgetOldest(positions);
        if (seen.putIfAbsent(ask.node(), new Seen(ask, nowNanos)) != null) {
            return;
        }
        NodePreference.forgetOldest(seen);
        for (Seen earlier : seen.values()) {
            Duration lead = Duration.ofNanos(nowNanos - earlier.nanos());
            if (ask.beats(earlier.ask()) && inTime.test(earlier.ask(), lead)) {
                lost(earlier.ask(), lead);
            } else if (ask.beats(earlier.ask()) && earlier.ask().content() == Content.NO_EXTENSION) {
                losses.remove(new Fault(earlier.ask().node(), Content.NO_EXTENSION));
            } else if (ask.content() == Content.NO_EXTENSION && earlier.ask().beats(ask)) {
                lost(ask, Duration.ZERO);
            }
        }
    }

    private void lost(Ask weak, Duration lead) {
        Fault fault = new Fault(weak.node(), weak.content());
        long height = weak.at().height();
        Losses before = losses.remove(fault);
        int count = 1;
        if (before != null
                && (before.yieldsAt(height)
                        || Math.abs(height - before.last().at().height()) <= CLOSE)) {
            // With three nodes, one vote can lose twice.
            count = Math.min(LOSSES, before.count() + (before.last().at().equals(weak.at()) ? 0 : 1));
        }
        losses.put(fault, new Losses(weak, count, lead));
        NodePreference.forgetOldest(losses);
    }

    /** Present if the sender must yield with this kind of vote. */
    Optional<Losses> against(Ask ask) {
        return Optional.ofNullable(losses.get(new Fault(ask.node(), ask.content())))
                .filter(found -> found.yieldsAt(ask.at().height()));
    }

    List<Losses> yielding(long height) {
        return losses.values().stream().filter(one -> one.yieldsAt(height)).toList();
    }

    /** When another node first asked for a better vote at this position. */
    Optional<Long> beatenNanos(Ask ask) {
        return positions.getOrDefault(ask.at(), Map.of()).values().stream()
                .filter(other -> other.ask().beats(ask))
                .map(Seen::nanos)
                .findFirst();
    }
}
