package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.signing.keys.ConsensusKey;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.keys.VerifiedKey;
import io.raftkms.signer.signing.threshold.Partners.Circle;
import io.raftkms.signer.signing.threshold.ThresholdKeys.Context;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Holding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the signatures of one threshold key together with other members, which are called partners. This usually runs
 * on the leader.
 *
 * <ol>
 *   <li>The member chooses only as many partners as the threshold requires. It prefers partners that already have the
 *       log entry, and then the closest partners.
 *   <li>It takes each partner's commitment and its own nonces from the {@link CommitmentStock}, and requests a
 *       signature share from each partner. If the threshold is {@link ProvenHolders low}, the first attempt is
 *       <em>early</em>: it is sent together with the log entry ({@link #askAhead}).
 *       Any other attempt waits until the reservation is applied locally and is not a guess, and
 *       it notifies the partners of the commit.
 *   <li>When the key is asked to {@link #sign}, {@link ShareRule} checks the bytes against this member's applied
 *       ledger.
 *   <li>If a partner fails or takes too long, the member immediately calls other partners, and all signers use new
 *       nonces.
 *   <li>When the bytes are allowed and all partners of one attempt have replied, the member adds its own signature
 *       share and verifies the sum. It completes attempts one at a time, so only one signature is ever created.
 * </ol>
 */
final class JointSigning {
    private static final Logger LOG = LoggerFactory.getLogger(JointSigning.class);

    private final ConsensusPublicKey key;
    private final Partners partners;
    private final ShareRule rule;
    private final Context context;
    private final CommitmentStock stock;
    private final ProvenHolders holders;
    private final Signatures signatures = new Signatures();
    private final AtomicBoolean guessing = new AtomicBoolean(true);

    JointSigning(ConsensusPublicKey key, Partners partners, ProvenHolders holders, ShareRule rule, Context context) {
        this.holders = holders;
        this.key = key;
        this.stock = new CommitmentStock(partners, context);
        this.partners = partners;
        this.rule = rule;
        this.context = context;
    }

    /** See {@link ConsensusKey#sign}. */
    CompletableFuture<ByteString> sign(
            ShareKeyFile own, ByteString bytes, Duration deadline, Predicate<ByteString> verifies) {
        if (!bytes.equals(VerifiedKey.SELF_TEST)) {
            stock.expectRequests();
        }
        return signatures.finish(bytes, () -> begin(own, bytes), deadline, verifies);
    }

    private JointSignature begin(ShareKeyFile own, ByteString bytes) {
        return new JointSignature(this, partners, holders, stock, rule, context, own, bytes);
    }

    /** Requests signature shares from partners while the log entry for the bytes is still being replicated to them. */
    void askAhead(ShareKeyFile own, ByteString bytes) {
        stock.expectRequests();
        signatures.beginAhead(bytes, () -> begin(own, bytes));
    }

    /**
     * Returns whether partners will provide signature shares before the commit. An unreachable holder is not counted, because
     * a partner that has restarted in the meantime does not know about that holder.
     */
    boolean partnersAnswerEarly(Circle circle) {
        return holders.isLowAmong(circle, partners::answers);
    }

    /** Returns whether partners will provide signature shares for a guess. */
    boolean allowsGuesses(ShareKeyFile own) {
        boolean allowed = partners.circles(own.shares()).stream()
                .filter(circle -> !circle.others().isEmpty())
                .limit(1)
                .anyMatch(this::partnersAnswerEarly);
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

    /**
     * Refills the commitments for every reachable partner, and discards expired signatures that were never requested.
     */
    void prepare(ShareKeyFile own) {
        signatures.dropExpired();
        for (Circle circle : partners.circles(own.shares())) {
            circle.others().keySet().stream()
                    .filter(other -> partners.trouble(other).isEmpty())
                    .forEach(other -> stock.refill(other, circle.own()));
        }
    }

    /** Returns why this member cannot sign, according to the latest replies. Empty if it has enough partners. */
    Optional<String> whyUnable(ShareKeyFile own) {
        if (own.shares().isEmpty()) {
            return Optional.of(ShareStatus.noShare(context.member().self(), own));
        }
        boolean able = partners.circles(own.shares()).stream()
                .anyMatch(circle ->
                        circle.distinct(circle.others().keySet().stream().filter(partners::cooperates))
                                        .size()
                                >= circle.own().threshold() - 1);
        return able ? Optional.empty() : Optional.of(tooFewPartners(own, List.of()));
    }

    /** @param failures the reasons why attempts have failed */
    String tooFewPartners(ShareKeyFile own, Collection<String> failures) {
        Set<String> reasons = new LinkedHashSet<>(failures);
        reasons.addAll(obstacles(own));
        return "a signature needs " + own.threshold() + " members with matching key shares ("
                + (reasons.isEmpty() ? "the cluster has too few" : String.join("; ", reasons)) + ")";
    }

    /** Returns the reason why each unavailable partner cannot take part in signing. */
    private List<String> obstacles(ShareKeyFile own) {
        List<Circle> circles = partners.circles(own.shares());
        List<String> obstacles = new ArrayList<>();
        for (MemberId other : partners.others()) {
            Holding holding = partners.holding(other).orElse(Holding.getDefaultInstance());
            String why = partners.trouble(other).isEmpty() ? partners.refusal(other) : partners.trouble(other);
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
