package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.config.AddressPrefix;
import io.raftkms.signer.config.NetworkSetting;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.io.HttpHost;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A chain as the cluster defines it for all members. It never names a path, a module, a credential or a unix socket:
 * otherwise one broken member could make the others read files or run code. The constructor throws {@link
 * IllegalArgumentException} with a sentence for operators.
 *
 * @param publicKey the consensus key in lower-case hex; each member finds its key or share by this
 * @param threshold how many shares sign together; null for a whole key
 * @param validators {@code tcp://} or {@code noise://} addresses of the nodes that members dial
 * @param relays the nodes that relays dial
 * @param rpc scheme, host and port of RPC nodes; an address with a path can contain a token, and stays in each member's file
 * @param maxHeight the last height that is signed; null for no limit
 * @param rawBytes whether the network is {@link Network#ofRawBytes}. That network is always stored in this form, which
 *     members read that do not know the field {@code network}
 * @param storedStop the setting {@code stop_on_foreign_signature} in the form that {@link #encodeStop} describes
 * @param removed whether the chain was removed; its definition stays, so that an older one cannot return
 * @param next the key that replaces {@code publicKey} when the chain does; null unless a rotation is pending
 * @param network the name of any other network; else null, and absent from the JSON. See {@link #namedNetwork}
 * @param addressPrefix the bech32 prefix of consensus addresses; else null, and absent from the JSON
 * @param rpcCa CA certificates in PEM that are also trusted for its RPC addresses; else null, and absent from the JSON
 * @param cancelled the keys of cancelled rotations, the newest last; absent from the JSON if there is none. A transaction
 *     can take effect epochs after it was sent, so the cluster still follows the validator set to each of these keys
 */
public record ChainDefinition(
        String id,
        String publicKey,
        Integer threshold,
        List<String> validators,
        List<RelayNode> relays,
        List<String> rpc,
        Long maxHeight,
        boolean sharedKey,
        boolean rawBytes,
        boolean guessVotes,
        @JsonProperty("stop_on_foreign_signature") Boolean storedStop,
        boolean removed,
        NextKey next,
        @JsonInclude(JsonInclude.Include.NON_NULL) String network,
        @JsonInclude(JsonInclude.Include.NON_NULL) String addressPrefix,
        @JsonInclude(JsonInclude.Include.NON_NULL) String rpcCa,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<NextKey> cancelled) {
    private static final int MOST_ADDRESSES = 8;
    private static final int LONGEST_ADDRESS = 330;

    /**
     * A validator node on the host of a relay.
     *
     * @param relay the relay's name
     * @param port where the node listens for its signer, on loopback
     * @param rpcPort where the relay reads the node's RPC, on loopback, or {@link #NO_RPC}; null becomes {@link #USUAL_RPC}
     */
    public record RelayNode(String relay, int port, Integer rpcPort) {
        public static final int USUAL_RPC = 26_657;
        public static final int NO_RPC = 0;

        public RelayNode {
            RelayDefinition.requireName(relay);
            rpcPort = rpcPort == null ? Integer.valueOf(USUAL_RPC) : rpcPort;
            require(
                    port >= 1 && port <= 65_535 && rpcPort >= 0 && rpcPort <= 65_535,
                    "a port must be between 1 and 65535");
        }

        /** With its RPC on the usual port. */
        public RelayNode(String relay, int port) {
            this(relay, port, USUAL_RPC);
        }

        /** {@code NAME:PORT}, with {@code ,rpc=PORT} or {@code ,rpc=off} unless its RPC is on the usual port. */
        public String text() {
            return relay + ":" + port + (rpcPort == USUAL_RPC ? "" : ",rpc=" + (rpcPort == NO_RPC ? "off" : rpcPort));
        }
    }

    /**
     * The key of a pending or cancelled rotation.
     *
     * @param threshold null for a whole key
     */
    public record NextKey(String publicKey, Integer threshold) {
        public NextKey {
            require(publicKey != null, "a rotation needs a new key");
            publicKey = ConsensusPublicKey.ofHex(publicKey).hex();
        }
    }

    public ChainDefinition {
        require(
                id != null && id.matches("[A-Za-z0-9_.-]{1,50}"),
                "a chain id must be 1-50 letters, digits, hyphens, underscores and dots");
        require(
                publicKey != null && validators != null && relays != null && rpc != null,
                "a chain needs a key and a list of nodes");
        ConsensusPublicKey key = ConsensusPublicKey.ofHex(publicKey);
        publicKey = key.hex();
        validators = validators.stream().map(ChainDefinition::validator).toList();
        relays = List.copyOf(relays);
        rpc = rpc.stream().map(ChainDefinition::rpc).toList();
        rpcCa = ExtraAuthorities.ofPem(rpcCa).pem();
        List<String> relayed =
                relays.stream().map(node -> node.relay() + ":" + node.port()).toList();
        for (List<?> addresses : List.of(validators, relayed, rpc)) {
            require(
                    addresses.size() <= MOST_ADDRESSES,
                    "a chain can have at most " + MOST_ADDRESSES + " addresses of each kind");
            require(Set.copyOf(addresses).size() == addresses.size(), "the same address is given twice");
        }
        requireFitting(key, threshold);
        cancelled = cancelled == null ? List.of() : List.copyOf(cancelled);
        Set<String> keys = new HashSet<>(Set.of(publicKey));
        for (NextKey other : successors(cancelled, next)) {
            require(keys.add(other.publicKey()), "the new key must be different from the current key");
            requireFitting(ConsensusPublicKey.ofHex(other.publicKey()), other.threshold());
        }
        require(maxHeight == null || maxHeight >= 1, "max_height must be at least 1");
        require(
                sharedKey || validators.size() + relays.size() <= 1,
                "several validator nodes with one key need shared_key");
        Optional<Network> named = networkOf(network, rawBytes);
        rawBytes = named.equals(Optional.of(Network.ofRawBytes()));
        network = rawBytes ? null : named.map(Network::name).orElse(null);
        require(
                addressPrefix == null || AddressPrefix.isValid(addressPrefix),
                "an address prefix must be " + AddressPrefix.FORM);
    }

    /** The setting {@code network}; empty if the chain has none. */
    public Optional<Network> namedNetwork() {
        return networkOf(network, rawBytes);
    }

    /** From the two fields of the JSON, in which {@code raw_bytes} is never absent. */
    static Optional<Network> networkOf(String network, boolean rawBytes) {
        return NetworkSetting.of(
                Optional.ofNullable(network).map(NetworkSetting::named),
                rawBytes ? Optional.of(true) : Optional.empty());
    }

    /** Whether a second signer pauses the key. It does unless the operator has turned that off. */
    public boolean stopOnForeignSignature() {
        return stops(storedStop);
    }

    static boolean stops(Boolean stored) {
        return decodeStop(stored).orElse(true);
    }

    /** The setting {@code stop_on_foreign_signature}; empty if the chain has none. */
    public Optional<Boolean> namedStop() {
        return decodeStop(storedStop);
    }

    static Optional<Boolean> decodeStop(Boolean stored) {
        if (stored == null) {
            return Optional.of(false);
        }
        return stored ? Optional.of(true) : Optional.empty();
    }

    /**
     * The stored form of the setting: true for on, null for off, and false if nobody chose. Signed definitions of 0.3.1
     * have false wherever nobody chose, so false cannot mean off. Its members refuse a new field, but read null as off.
     */
    static Boolean encodeStop(Optional<Boolean> named) {
        return named.equals(Optional.of(false)) ? null : Boolean.valueOf(named.isPresent());
    }

    public KeyId key() {
        return new KeyId(id, ConsensusPublicKey.ofHex(publicKey));
    }

    /** The keys that can replace the present key: those of the cancelled rotations, and last that of the pending one. */
    public List<NextKey> successors() {
        return successors(cancelled, next);
    }

    private static List<NextKey> successors(List<NextKey> cancelled, NextKey next) {
        return Stream.concat(cancelled.stream(), Stream.ofNullable(next)).toList();
    }

    /** The present key and its {@link #successors}. */
    public List<KeyId> keys() {
        return Stream.concat(Stream.of(publicKey), successors().stream().map(NextKey::publicKey))
                .map(hex -> new KeyId(id, ConsensusPublicKey.ofHex(hex)))
                .toList();
    }

    /** The last of the {@link #successors}. Members open this key in advance, and switch to it without a missed block. */
    public Optional<NextKey> expected() {
        return successors().reversed().stream().findFirst();
    }

    /**
     * The chain as it is once it has the {@link #expected} key; empty if there is none. A pending rotation is the newest,
     * so it supersedes the cancelled ones. A cancelled rotation leaves the others, which may still take effect.
     */
    public Optional<ChainDefinition> rotated() {
        return expected()
                .map(key -> new ChainDraft(without(key.publicKey()))
                        .key(key.publicKey(), key.threshold())
                        .cancelled(next == null ? without(key.publicKey()).cancelled() : List.of())
                        .definition());
    }

    /** The chain without a pending rotation, and with this successor as the {@link #expected} key. */
    public ChainDefinition cancelling(NextKey successor) {
        return new ChainDraft(this)
                .next(null)
                .cancelled(successors(without(successor.publicKey()).successors(), successor))
                .definition();
    }

    /** The chain without the successor that has this public key, in lower-case hex. */
    public ChainDefinition without(String successor) {
        return new ChainDraft(this)
                .next(next == null || next.publicKey().equals(successor) ? null : next)
                .cancelled(cancelled.stream()
                        .filter(key -> !key.publicKey().equals(successor))
                        .toList())
                .definition();
    }

    /**
     * The chain with the key that signs now. The ledger rotates first, and the definition is replaced a moment later.
     */
    public ChainDefinition inEffect(LedgerState ledger) {
        for (NextKey successor : successors().reversed()) {
            if (ledger.hasRotated(key(), ConsensusPublicKey.ofHex(successor.publicKey()))) {
                return (successor.equals(next) ? this : cancelling(successor))
                        .rotated()
                        .orElseThrow();
            }
        }
        return this;
    }

    /** The same chain under another id. */
    public ChainDefinition withId(String other) {
        return new ChainDraft(this).id(other).definition();
    }

    public ChainDefinition withRemoved(boolean isRemoved) {
        return new ChainDraft(this).removed(isRemoved).definition();
    }

    private static void requireFitting(ConsensusPublicKey key, Integer threshold) {
        require(
                threshold == null || (threshold >= 2 && key.type() == KeyType.ED25519),
                "a threshold must be at least 2 and requires an Ed25519 key");
    }

    private static String validator(String text) {
        require(
                text != null && text.length() <= LONGEST_ADDRESS,
                "the address of a validator node is missing or too long");
        ValidatorAddress address = ValidatorAddress.parse(text, Path.of("/"))
                .orElseThrow(() -> new IllegalArgumentException(text + " " + ValidatorSettings.addressRefusal(text)));
        require(
                address instanceof ValidatorAddress.Tcp,
                "a Unix socket must be configured in the raftkms.toml of the member on that host");
        return address.toString();
    }

    /** No message repeats the text, which may contain a password. */
    private static String rpc(String text) {
        String form = "an rpc address stored in the cluster must be http://HOST:PORT or https://HOST:PORT. The"
                + " cluster does not store URL paths, because a path can contain a credential. If the address needs"
                + " a path, set rpc in each member's raftkms.toml";
        require(text != null && text.length() <= LONGEST_ADDRESS && text.matches("(?i)https?://[^/?#@\\s]+/?"), form);
        String plain = text.replaceFirst("/$", "").toLowerCase(Locale.ROOT);
        try {
            URI address = new URI(plain);
            require(HttpHost.of(address).isPresent(), form + HttpHost.hint(address));
        } catch (URISyntaxException _) {
            throw new IllegalArgumentException(form);
        }
        return plain;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /** Where the relays may read the RPC of the chain's nodes. */
    public List<RelayPort> rpcPorts() {
        return relays.stream()
                .filter(node -> node.rpcPort() != RelayNode.NO_RPC && !removed)
                .map(node -> new RelayPort(node.relay(), node.rpcPort()))
                .distinct()
                .toList();
    }
}
