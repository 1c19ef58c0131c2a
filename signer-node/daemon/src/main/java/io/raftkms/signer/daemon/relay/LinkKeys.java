package io.raftkms.signer.daemon.relay;

import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.admin.report.ChainState;
import io.raftkms.signer.admin.report.RelayChain;
import io.raftkms.signer.admin.report.RelayKey;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which key and network each of a relay's links has, by what the members say. The lock of {@link KnownMembers} guards every
 * method except {@link #publicKey}.
 */
@NullMarked
final class LinkKeys {
    private static final Logger LOG = LoggerFactory.getLogger(LinkKeys.class);

    private static final String CHOOSE_KEY =
            "In the [[validator]] table of relay.toml, set key to the address of the node's key";

    private static final String NEW_ID =
            "If the chain has a new id, set that id in relay.toml. Then issue a certificate for the new id with "
                    + Remedy.named("cluster cert renew");

    private final Supplier<Stream<MemberContact>> answering;
    private final Supplier<List<RelayChain>> chains;
    private final Map<LinkId, ConsensusPublicKey> keys = new ConcurrentHashMap<>();

    private final RecalledKeys recalled;

    /** By chain id, as the members say; a chain that is absent has {@link Network#stock}. */
    private final Map<String, Network> networks = new ConcurrentHashMap<>();

    /** The chains whose network a member has named since the start. */
    private final Set<String> networksHeard = new HashSet<>();

    /** The results of {@link #fitting} since the last change. Votes wait for the lock, so it must be held briefly. */
    private final Map<ValidatorSettings, List<RelayKey>> fitted = new IdentityHashMap<>();

    private Consumer<Map<String, Network>> networksChanged = _ -> {};

    /** The networks that the links have by now. */
    private volatile Map<String, Network> linked;

    private List<ValidatorSettings> validators = List.of();

    private boolean keysLearnt;

    private Runnable keysChanged = () -> {};

    private boolean closed;

    /**
     * @param answering the members that answer, the leader first
     * @param chains the defined chains
     */
    LinkKeys(RecalledKeys recalled, Supplier<Stream<MemberContact>> answering, Supplier<List<RelayChain>> chains) {
        this.recalled = recalled;
        this.answering = answering;
        this.chains = chains;
        this.linked = recalled.networks();
        networks.putAll(linked);
    }

    void onKeyChange(Runnable listener) {
        keysChanged = listener;
    }

    void onNetworkChange(Consumer<Map<String, Network>> listener) {
        networksChanged = listener;
    }

    void linked(Map<String, Network> all) {
        linked = all;
        keysChanged.run();
    }

    void serve(List<ValidatorSettings> nodes) {
        Map<LinkId, Optional<String>> named = new HashMap<>();
        nodes.forEach(node -> named.put(KnownMembers.linkOf(node), wantedKey(node)));
        Predicate<Map.Entry<LinkId, ConsensusPublicKey>> unwanted =
                known -> !named.containsKey(known.getKey()) || !isNamed(known.getValue(), named.get(known.getKey()));
        boolean lost = keys.entrySet().removeIf(unwanted);
        lost |= recalled.forget(unwanted);
        validators = nodes;
        learnKeys();
        if (lost) {
            keysChanged.run();
        }
    }

    Optional<ConsensusPublicKey> publicKey(String chainId, String validator) {
        // In the reverse order of the writes: the network, then the key, then the end of the recalled key.
        LinkId link = new LinkId(chainId, validator);
        Optional<ConsensusPublicKey> before = recalled.of(link);
        Optional<ConsensusPublicKey> known = Optional.ofNullable(keys.get(link)).or(() -> before);
        boolean fits =
                networks.getOrDefault(chainId, Network.stock()).equals(linked.getOrDefault(chainId, Network.stock()));
        return known.filter(_ -> fits);
    }

    Optional<Reason> whyKeyDoesNotSign(ValidatorSettings validator) {
        return whyNoKey(validator)
                .or(() -> fitting(validator).stream().findFirst().flatMap(RelayKey::reason));
    }

    /** Forgets the saved keys of the chains for which members have named keys. A key that they confirmed is learnt by now. */
    void forgetDisputed() {
        if (recalled.forget(key -> answering
                        .get()
                        .anyMatch(one -> !one.keysOn(key.getKey().chainId()).isEmpty()))
                && !closed) {
            keysChanged.run();
        }
    }

    void forgetRecalled() {
        if (recalled.forget(_ -> true)) {
            keysChanged.run();
        }
    }

    /** Learns the keys again if an answer has changed since they were learnt. */
    void refresh() {
        if (!keysLearnt) {
            learnKeys();
        }
    }

    /** One problem for each node without a key. */
    Stream<Problem> warnings() {
        return validators.stream().flatMap(one -> whyNoKey(one).map(why -> withoutKey(one.chainId(), why)).stream());
    }

    /** The address of a node's key. A new definition applies at once: a link without a key would leave its node. */
    private Optional<String> wantedKey(ValidatorSettings node) {
        return chains.get().stream()
                .filter(chain -> chain.active() && chain.id().equals(node.chainId()))
                .findFirst()
                .map(chain -> ConsensusAddress.of(ConsensusPublicKey.ofHex(chain.publicKey()))
                        .hex())
                .or(node::key);
    }

    private static boolean isNamed(ConsensusPublicKey key, Optional<String> address) {
        return address.isEmpty()
                || address.get().equals(ConsensusAddress.of(key).hex());
    }

    /** A link keeps its key while no member names another one, so that a node can start while the cluster is away. */
    void learnKeys() {
        fitted.clear();
        keysLearnt = true;
        boolean changed = false;
        boolean otherNetwork = false;
        for (ValidatorSettings validator : validators) {
            otherNetwork |= learnNetwork(validator.chainId());
            List<RelayKey> fitting = fitting(validator);
            if (fitting.size() == 1) {
                ConsensusPublicKey key = fitting.getFirst().id().publicKey();
                if (!key.equals(keys.put(KnownMembers.linkOf(validator), key))) {
                    LOG.info(
                            "[{}] the validator's address is {}",
                            KnownMembers.linkOf(validator),
                            ConsensusAddress.of(key).hex());
                    changed = true;
                }
            }
        }
        if (otherNetwork && !closed) {
            networksChanged.accept(Map.copyOf(networks));
        }
        if ((changed || otherNetwork) && !closed) {
            recalled.save(keys, networks);
        }
        if (changed) {
            keysChanged.run();
        }
    }

    /**
     * Any member's word counts at first, and later only the leader's: one that lags behind must not change a link.
     *
     * @return whether the chain's links need another network
     */
    private boolean learnNetwork(String chainId) {
        boolean known = networksHeard.contains(chainId);
        Optional<Network> now = answering
                .get()
                .filter(contact -> !known || contact.leads())
                .flatMap(contact -> contact.keysOn(chainId).stream())
                .findFirst()
                .map(RelayKey::network)
                .flatMap(Network::named);
        Network before = networks.getOrDefault(chainId, Network.stock());
        now.ifPresent(network -> {
            networks.put(chainId, network);
            networksHeard.add(chainId);
        });
        return !now.orElse(before).equals(before);
    }

    /** The keys that a node may mean: the enrolled ones if there are any, else those of the first member that has some. */
    private List<RelayKey> fitting(ValidatorSettings validator) {
        return fitted.computeIfAbsent(validator, this::findFitting);
    }

    /** Called when what the members say has changed. */
    void forgetFitted() {
        fitted.clear();
        keysLearnt = false;
    }

    private List<RelayKey> findFitting(ValidatorSettings validator) {
        Optional<String> wanted = wantedKey(validator);
        List<List<RelayKey>> byMember = answering
                .get()
                .map(contact -> contact.keysOn(validator.chainId()).stream()
                        .filter(key -> isNamed(key.id().publicKey(), wanted))
                        .toList())
                .filter(own -> !own.isEmpty())
                .toList();
        Map<String, RelayKey> enrolled = new LinkedHashMap<>();
        byMember.stream()
                .flatMap(List::stream)
                .filter(RelayKey::enrolled)
                .forEach(key -> enrolled.putIfAbsent(key.publicKey(), key));
        return enrolled.isEmpty() ? byMember.stream().findFirst().orElse(List.of()) : List.copyOf(enrolled.values());
    }

    /** Empty also while no member answers: nothing is known then. */
    private Optional<Reason> whyNoKey(ValidatorSettings validator) {
        int fitting = fitting(validator).size();
        if (fitting == 1 || answering.get().findAny().isEmpty()) {
            return Optional.empty();
        }
        String key = validator.key().map(address -> "key " + address).orElse("a key");
        return Optional.of(
                fitting == 0
                        ? ReasonCode.KEY_NOT_CONFIGURED.because(key, validator.chainId())
                        : ReasonCode.SEVERAL_KEYS.because(validator.chainId(), fitting));
    }

    /** For a defined chain there is nothing to change on the relay. */
    private Problem withoutKey(String chainId, Reason why) {
        boolean defined = chains.get().stream().anyMatch(chain -> chain.id().equals(chainId));
        String advice = why.code() == ReasonCode.SEVERAL_KEYS ? CHOOSE_KEY : NEW_ID;
        return ChainState.NOT_CONFIGURED
                .seen(why.sentence(), defined ? "" : advice)
                .ofChain(chainId);
    }

    /** From now on, nothing is saved. */
    void close() {
        closed = true;
    }
}
