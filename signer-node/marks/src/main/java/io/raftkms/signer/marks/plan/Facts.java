package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.HorcruxCosigners;
import io.raftkms.signer.admin.api.Observation;
import io.raftkms.signer.admin.api.ShownPosition;
import io.raftkms.signer.admin.report.Holders;
import io.raftkms.signer.marks.origin.FirstMarks;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * What the gate knows. A supplier is asked only if a check needs its value.
 *
 * @param home where the member's home says that first marks must come from
 * @param remoteLeader the leader's name, unless the intent has arrived over the leader's own socket
 * @param asked when the intent arrived. What the chain lacked before that moment proves nothing
 * @param shown the highest position of any state file
 * @param horcrux present if the key's old signer is Horcrux
 * @param observed on the leader: what the asked member has read before it cleared the same intent
 */
@NullMarked
public record Facts(
        LedgerState ledger,
        Supplier<FirstMarks> home,
        Supplier<Holders> holders,
        Supplier<LinkedNodes> nodes,
        ChainProbe chain,
        Optional<String> remoteLeader,
        Instant asked,
        Optional<ShownPosition> shown,
        Optional<HorcruxCosigners> horcrux,
        Optional<Observation> observed) {
    /** On the leader of a healthy cluster without a predecessor, for a validator with one node. */
    public static Facts of(LedgerState ledger, ChainProbe chain, Instant asked) {
        return new Facts(
                ledger,
                () -> FirstMarks.ANY,
                () -> Holders.READY,
                () -> LinkedNodes.of(List.of()),
                chain,
                Optional.empty(),
                asked,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** Whether a command must name this key, because the ledger has another key for its chain. */
    boolean hasOtherKeyOn(KeyId key) {
        return ledger.keysOf(key.chainId()).stream()
                .anyMatch(other -> !other.key().equals(key));
    }

    public Facts with(LedgerState newer) {
        return new Facts(newer, home, holders, nodes, chain, remoteLeader, asked, shown, horcrux, observed);
    }

    public Facts showing(Optional<ShownPosition> position, Optional<HorcruxCosigners> cosigners) {
        return new Facts(ledger, home, holders, nodes, chain, remoteLeader, asked, position, cosigners, observed);
    }

    /** The leader's facts. It waits for no member, and takes over what only the asked member can have read. */
    public Facts after(Observation seen) {
        return new Facts(
                ledger,
                home,
                () -> Holders.READY,
                nodes,
                chain,
                remoteLeader,
                asked,
                Optional.ofNullable(seen.shown()),
                Optional.ofNullable(seen.horcrux()),
                Optional.of(seen));
    }
}
