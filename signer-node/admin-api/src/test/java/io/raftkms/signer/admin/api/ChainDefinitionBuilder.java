package io.raftkms.signer.admin.api;

import java.util.List;

/** Builds a {@link ChainDefinition}. What a test leaves out is empty or absent. */
public final class ChainDefinitionBuilder {
    private final String id;
    private final String publicKey;
    private Integer threshold;
    private List<String> validators = List.of();
    private List<ChainDefinition.RelayNode> relays = List.of();
    private List<String> rpc = List.of();
    private Long maxHeight;
    private boolean sharedKey;
    private boolean rawBytes;
    private boolean guessVotes;
    private boolean stopOnForeignSignature;
    private boolean removed;
    private ChainDefinition.NextKey next;

    public ChainDefinitionBuilder(String id, String publicKey) {
        this.id = id;
        this.publicKey = publicKey;
    }

    public ChainDefinitionBuilder threshold(Integer threshold) {
        this.threshold = threshold;
        return this;
    }

    public ChainDefinitionBuilder validators(List<String> validators) {
        this.validators = validators;
        return this;
    }

    public ChainDefinitionBuilder relays(List<ChainDefinition.RelayNode> relays) {
        this.relays = relays;
        return this;
    }

    public ChainDefinitionBuilder rpc(List<String> rpc) {
        this.rpc = rpc;
        return this;
    }

    public ChainDefinitionBuilder maxHeight(Long maxHeight) {
        this.maxHeight = maxHeight;
        return this;
    }

    public ChainDefinitionBuilder sharedKey(boolean sharedKey) {
        this.sharedKey = sharedKey;
        return this;
    }

    public ChainDefinitionBuilder rawBytes(boolean rawBytes) {
        this.rawBytes = rawBytes;
        return this;
    }

    public ChainDefinitionBuilder guessVotes(boolean guessVotes) {
        this.guessVotes = guessVotes;
        return this;
    }

    public ChainDefinitionBuilder stopOnForeignSignature(boolean stopOnForeignSignature) {
        this.stopOnForeignSignature = stopOnForeignSignature;
        return this;
    }

    public ChainDefinitionBuilder removed(boolean removed) {
        this.removed = removed;
        return this;
    }

    public ChainDefinitionBuilder next(ChainDefinition.NextKey next) {
        this.next = next;
        return this;
    }

    public ChainDefinition build() {
        return new ChainDefinition(
                id,
                publicKey,
                threshold,
                validators,
                relays,
                rpc,
                maxHeight,
                sharedKey,
                rawBytes,
                guessVotes,
                stopOnForeignSignature,
                removed,
                next,
                null,
                null,
                null);
    }
}
