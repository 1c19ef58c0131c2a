package io.raftkms.signer.admin.api;

import io.raftkms.protocol.network.Network;
import io.raftkms.signer.admin.api.ChainDefinition.NextKey;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import java.util.List;
import java.util.Optional;

/**
 * A {@link ChainDefinition} while its settings are changed one by one. Only {@link #definition} checks them. Not
 * thread-safe.
 */
public final class ChainDraft {
    private String id;
    private String publicKey;
    private Integer threshold;
    private List<String> validators = List.of();
    private List<RelayNode> relays = List.of();
    private List<String> rpc = List.of();
    private String rpcCa;
    private Long maxHeight;
    private boolean sharedKey;
    private Optional<Network> network = Optional.empty();
    private String addressPrefix;
    private boolean guessVotes;
    private Optional<Boolean> stopOnForeignSignature = Optional.empty();
    private boolean removed;
    private NextKey next;
    private List<NextKey> cancelled = List.of();

    /**
     * A chain without nodes, and with the default of every setting.
     *
     * @param threshold null for a whole key
     */
    public ChainDraft(String id, String publicKey, Integer threshold) {
        this.id = id;
        this.publicKey = publicKey;
        this.threshold = threshold;
    }

    /** A copy of this definition. */
    public ChainDraft(ChainDefinition origin) {
        this(origin.id(), origin.publicKey(), origin.threshold());
        validators = origin.validators();
        relays = origin.relays();
        rpc = origin.rpc();
        rpcCa = origin.rpcCa();
        maxHeight = origin.maxHeight();
        sharedKey = origin.sharedKey();
        network = origin.namedNetwork();
        addressPrefix = origin.addressPrefix();
        guessVotes = origin.guessVotes();
        stopOnForeignSignature = origin.namedStop();
        removed = origin.removed();
        next = origin.next();
        cancelled = origin.cancelled();
    }

    public ChainDraft key(String newPublicKey, Integer newThreshold) {
        publicKey = newPublicKey;
        threshold = newThreshold;
        return this;
    }

    public ChainDraft id(String value) {
        id = value;
        return this;
    }

    public ChainDraft validators(List<String> value) {
        validators = value;
        return this;
    }

    public ChainDraft relays(List<RelayNode> value) {
        relays = value;
        return this;
    }

    public ChainDraft rpc(List<String> value) {
        rpc = value;
        return this;
    }

    public ChainDraft rpcCa(String pem) {
        rpcCa = pem;
        return this;
    }

    public ChainDraft maxHeight(Long value) {
        maxHeight = value;
        return this;
    }

    public ChainDraft sharedKey(boolean value) {
        sharedKey = value;
        return this;
    }

    public ChainDraft network(Optional<Network> value) {
        network = value;
        return this;
    }

    public ChainDraft addressPrefix(String value) {
        addressPrefix = value;
        return this;
    }

    public ChainDraft guessVotes(boolean value) {
        guessVotes = value;
        return this;
    }

    /** @param value empty for the default */
    public ChainDraft stopOnForeignSignature(Optional<Boolean> value) {
        stopOnForeignSignature = value;
        return this;
    }

    public ChainDraft removed(boolean value) {
        removed = value;
        return this;
    }

    public ChainDraft next(NextKey value) {
        next = value;
        return this;
    }

    public ChainDraft cancelled(List<NextKey> value) {
        cancelled = value;
        return this;
    }

    /** @throws IllegalArgumentException with a sentence for operators, if the settings do not fit together */
    public ChainDefinition definition() {
        return new ChainDefinition(
                id,
                publicKey,
                threshold,
                validators,
                relays,
                rpc,
                maxHeight,
                sharedKey,
                false,
                guessVotes,
                ChainDefinition.encodeStop(stopOnForeignSignature),
                removed,
                next,
                network.map(Network::name).orElse(null),
                addressPrefix,
                rpcCa,
                cancelled);
    }
}
