package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.signing.keys.ConsensusKey;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.threshold.Partners.Circle;
import io.raftkms.signer.signing.threshold.ThresholdKeys.Surroundings;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Holding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the signatures of one threshold key together with other members, usually on the leader:
 *
 * <ol>
 *   <li>It chooses as few partners as the threshold needs: first those that have the log entry already, then the nearest.
 *   <li>It takes a commitment of each, and nonces of its own, from the {@link CommitmentStock}, and asks each for its
 *       signature share. The first try is <em>early</em>: it goes out with the log entry ({@link #askAhead}). Any other try
 *       waits until the reservation is applied here and is no guess, and tells the partners of the commit.
 *   <li>When the key is asked to {@link #sign}, {@link ShareRule} admits the bytes by this member's applied ledger.
 *   <li>If one fails or takes too long, it asks other partners at once, with new nonces from everybody.
 *   <li>When the bytes are admitted and all partners of one try have answered, it adds its own share and verifies the
 *       sum. It does that for one try after the other, so only one signature comes into being.
 * </ol>
 */
final class JointSigning {
    private static final Logger LOG = LoggerFactory.getLogger(JointSigning.class);

    private final ConsensusPublicKey key;
    private final Partners partners;
    private final ShareRule rule;
    private final Surroundings around;
    private final CommitmentStock stock;
    private final ProvenHolders holders;
    private final Signatures signatures = new Signatures();
    private final AtomicBoolean guessing = new AtomicBoolean(true);

    JointSigning(
            ConsensusPublicKey key, Partners partners, ProvenHolders holders, ShareRule rule, Surroundings around) {
        this.holders = holders;
        this.key = key;
        this.stock = new CommitmentStock(partners, around);
        this.partners = partners;
        this.rule = rule;
        this.around = around;
    }

    /** As {@link ConsensusKey#sign}. */
    CompletableFuture<ByteString> sign(
            ShareKeyFile own, ByteString bytes, Duration deadline, Predicate<ByteString> verifies) {
        return signatures.finish(bytes, () -> begin(own, bytes), deadline, verifies);
    }

    private JointSignature begin(ShareKeyFile own, ByteString bytes) {
        return new JointSignature(this, partners, holders, stock, rule, around, own, bytes);
    }

    /** Asks partners for their signature shares of bytes whose entry is on its way to them. */
    void askAhead(ShareKeyFile own, ByteString bytes) {
        signatures.beginAhead(bytes, () -> begin(own, bytes));
    }

    /**
     * Whether partners will give their shares for a guess. A holder that does not answer is not counted, because a partner
     * that has restarted since does not know of it.
     */
    boolean allowsGuesses(ShareKeyFile own) {
        boolean allowed = partners.circles(own.shares()).stream()
                .filter(circle -> !circle.others().isEmpty())
                .limit(1)
                .anyMatch(circle -> holders.isLowAmong(circle, partners::answers));
        if (guessing.getAndSet(allowed) != allowed) {
            LOG.info(
                    "key {}: {}",
                    ConsensusAddress.of(key),
                    allowed
                            ? "guess_votes is in effect again"
                            : "guess_votes has no effect while fewer than " + (2 * own.threshold() - 1)
                                    + " members are reachable and have proved that they hold a key share");
        }
        return allowed;
    }

    /** Keeps commitments in stock with every partner that answers, and drops signatures that nobody has asked for. */
    void prepare(ShareKeyFile own) {
        signatures.dropExpired();
        for (Circle circle : partners.circles(own.shares())) {
            circle.others().keySet().stream()
                    .filter(other -> partners.trouble(other).isEmpty())
                    .forEach(other -> stock.refill(other, circle.own()));
        }
    }

    /** Why the key does not sign, or has fewer partners than it should, for each other member. */
    List<String> obstacles(ShareKeyFile own) {
        List<Circle> circles = partners.circles(own.shares());
        List<String> obstacles = new ArrayList<>();
        for (MemberId other : partners.others()) {
            Holding holding = partners.holding(other).orElse(Holding.getDefaultInstance());
            String why = partners.trouble(other);
            if (why.isEmpty() && holding.getPublicSharesCount() == 0) {
                why = holding.getKind() == Holding.Kind.WHOLE_KEY ? "it has the whole key" : "it has no key share";
            } else if (why.isEmpty()
                    && circles.stream().noneMatch(circle -> circle.others().containsKey(other))) {
                why = "its key share does not match, or too few other shares match";
            }
            if (!why.isEmpty()) {
                obstacles.add(other.name() + ": " + why);
            }
        }
        return obstacles;
    }
}
