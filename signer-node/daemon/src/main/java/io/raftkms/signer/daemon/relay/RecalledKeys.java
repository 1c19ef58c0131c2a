package io.raftkms.signer.daemon.relay;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.admin.report.RelayChain;
import io.raftkms.signer.home.relay.SavedKeys;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * The public keys from before the relay's start. They bridge only the time until the members answer. A relay that is cut off
 * or revoked must not occupy a node that may have another signer by now. Reading takes no lock.
 *
 * <p>With such a key, a link connects at once, because a starting node exits without a connection. The key may have been
 * rotated meanwhile, so the node gets its answer only after {@link KnownMembers#keysChecked}.
 */
@NullMarked
final class RecalledKeys {
    /** Without an answer from a member, the keys are forgotten after this time. */
    static final Duration LIMIT = Duration.ofSeconds(5);

    private final SavedKeys file;
    private final Map<LinkId, ConsensusPublicKey> keys = new ConcurrentHashMap<>();
    private final Map<String, Network> networks = new HashMap<>();
    private List<SavedKeys.Key> saved;

    /** @param chains those with a pending rotation get no key, because only the members know which key applies */
    RecalledKeys(SavedKeys file, List<RelayChain> chains) {
        this.file = file;
        this.saved = file.read();
        for (SavedKeys.Key key : saved) {
            boolean outdated = chains.stream()
                    .filter(chain -> chain.id().equals(key.chainId()))
                    .anyMatch(chain ->
                            chain.nextKey() != null || !chain.publicKey().equals(key.publicKey()));
            Network.named(key.network()).filter(_ -> !outdated).ifPresent(network -> {
                keys.put(new LinkId(key.chainId(), key.node()), ConsensusPublicKey.ofHex(key.publicKey()));
                networks.put(key.chainId(), network);
            });
        }
    }

    /** The networks that the chains had, by chain id. */
    Map<String, Network> networks() {
        return Map.copyOf(networks);
    }

    Optional<ConsensusPublicKey> of(LinkId link) {
        return Optional.ofNullable(keys.get(link));
    }

    /** Returns whether a key was forgotten. */
    boolean forget(Predicate<Map.Entry<LinkId, ConsensusPublicKey>> which) {
        return keys.entrySet().removeIf(which);
    }

    /** Keeps the keys that members have named, for the next start. */
    synchronized void save(Map<LinkId, ConsensusPublicKey> learnt, Map<String, Network> ofChains) {
        List<SavedKeys.Key> now = learnt.entrySet().stream()
                .map(one -> new SavedKeys.Key(
                        one.getKey().chainId(),
                        one.getKey().validator(),
                        one.getValue().hex(),
                        ofChains.getOrDefault(one.getKey().chainId(), Network.stock())
                                .name()))
                .sorted(Comparator.comparing(SavedKeys.Key::chainId).thenComparing(SavedKeys.Key::node))
                .toList();
        if (!now.equals(saved)) {
            saved = now;
            file.write(now);
        }
    }
}
