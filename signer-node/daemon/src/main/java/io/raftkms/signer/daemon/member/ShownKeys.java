package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// The keys that validator nodes may see. A node takes the key that it sees for its own. If that is not the enrolled
/// one, the node takes itself for another validator and never votes. The first matching row applies.
///
/// Is the key of a link shown?
///
/// | condition                                                               | shown                |
/// |-------------------------------------------------------------------------|----------------------|
/// | the key is enrolled on the chain, according to the ledger or to this    | yes                  |
/// |   member's records from before its start                                |                      |
/// | the ledger is not complete again, and this member's records contain a   | not yet              |
/// |   key that it does not have now                                         |                      |
/// | a key is enrolled on the chain and not sealed, and this member does not | no                   |
/// |   have it: the link's key lies in its place                             |                      |
/// | no key is enrolled on the chain, or only keys that this member has, too | yes: a new validator |
///
/// A starting node gives its signer only 3 s, whether there is a leader or not. So the watermark is read before any
/// port opens, and a member with the enrolled key can answer at once.
final class ShownKeys {
    /**
     * The keys from which to choose.
     *
     * @param own every key of the configuration, on each of its chains
     */
    record Offer(LinkPlan plan, Collection<KeyId> own) {
        Offer {
            own = Set.copyOf(own);
        }
    }

    private final ClusterMember member;
    private final Supplier<Offer> offers;

    ShownKeys(ClusterMember member, Supplier<Offer> offers) {
        this.member = member;
        this.offers = offers;
    }

    /** The public key of a link, from memory; empty if it must not be shown. */
    Optional<ConsensusPublicKey> of(String chainId, String validator) {
        Offer offer = offers.get();
        return offer.plan()
                .publicKey(chainId, validator)
                .map(key -> inEffect(new KeyId(chainId, key), offer.plan()))
                .filter(key -> isShown(new KeyId(chainId, key), offer.own()));
    }

    /** The ledger rotates a moment before the plan does. */
    private ConsensusPublicKey inEffect(KeyId key, LinkPlan plan) {
        ConsensusPublicKey next = plan.nextKeys().get(key.chainId());
        return next != null && member.ledger().hasRotated(key, next) ? next : key.publicKey();
    }

    /** The links whose key may be shown now. */
    Set<LinkId> links() {
        Set<LinkId> links = new HashSet<>();
        Offer offer = offers.get();
        offer.plan().keys().forEach((link, key) -> {
            if (isShown(new KeyId(link.chainId(), key), offer.own())) {
                links.add(link);
            }
        });
        return links;
    }

    /** The keys that relays may show. */
    List<KeyId> keys() {
        Collection<KeyId> own = offers.get().own();
        return own.stream().filter(key -> isShown(key, own)).toList();
    }

    private boolean isShown(KeyId key, Collection<KeyId> own) {
        LedgerState ledger = member.ledger();
        if (ledger.key(key).isPresent() || member.hasRecorded(key)) {
            return true;
        }
        return member.caughtUp() ? !standsInForAnother(key, own, ledger) : !recordedAnother(own);
    }

    private boolean standsInForAnother(KeyId key, Collection<KeyId> own, LedgerState ledger) {
        return ledger.keys().stream()
                .filter(enrolled -> !enrolled.sealed())
                .anyMatch(enrolled -> enrolled.key().chainId().equals(key.chainId()) && !own.contains(enrolled.key()));
    }

    /** The records do not say on which chain a key is. Until the ledger does, it may be any chain. */
    private boolean recordedAnother(Collection<KeyId> own) {
        return own.stream().filter(member::hasRecorded).count() < member.recordedKeyCount();
    }
}
