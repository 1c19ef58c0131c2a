package io.raftkms.signer.cli.chain;

import io.raftkms.signer.service.api.ChainDefinition;
import java.util.List;

/** The settings of a chain while a command changes them one by one. Only {@link #definition} checks them. */
final class ChainDraft {
    private final ChainDefinition origin;

    List<String> validators;
    List<ChainDefinition.RelayNode> relays;
    List<String> rpc;
    Long maxHeight;
    boolean sharedKey;
    boolean rawBytes;
    boolean guessVotes;
    boolean stopOnForeignSignature;

    ChainDraft(ChainDefinition origin) {
        this.origin = origin;
        validators = origin.validators();
        relays = origin.relays();
        rpc = origin.rpc();
        maxHeight = origin.maxHeight();
        sharedKey = origin.sharedKey();
        rawBytes = origin.rawBytes();
        guessVotes = origin.guessVotes();
        stopOnForeignSignature = origin.stopOnForeignSignature();
    }

    /**
     * A chain without nodes, and with the default of every setting.
     *
     * @param threshold null for a whole key
     */
    static ChainDefinition plain(String id, String publicKey, Integer threshold) {
        return new ChainDefinition(
                id, publicKey, threshold, List.of(), List.of(), List.of(), null, false, false, false, false, false);
    }

    /** @throws IllegalArgumentException with a sentence for operators, if the settings do not fit together */
    ChainDefinition definition() {
        return new ChainDefinition(
                origin.id(),
                origin.publicKey(),
                origin.threshold(),
                validators,
                relays,
                rpc,
                maxHeight,
                sharedKey,
                rawBytes,
                guessVotes,
                stopOnForeignSignature,
                false);
    }
}
