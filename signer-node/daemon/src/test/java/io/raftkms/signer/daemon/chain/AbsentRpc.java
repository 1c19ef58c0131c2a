package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.KeyFormat;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** A relay on whose host nothing answers. It opens no socket. */
final class AbsentRpc {
    static final String WHY = "the connection was refused";

    private final AtomicInteger questions = new AtomicInteger();

    /** For a defined chain with guessed votes, and no address. */
    ChainReaders readers(KeyId key, int rpcPort) {
        ChainDefinition chain = new ChainDraft(key.chainId(), key.publicKey().hex(), null)
                .relays(List.of(new RelayNode("host", 1, rpcPort)))
                .definition();
        ChainSettings settings =
                new ChainSettings(key.chainId(), new KeyFormat.Hex(), false, Optional.empty(), false, true);
        return new ChainReaders(() -> List.of(settings), id -> Optional.of(chain), (node, id, question, limit) -> {
            questions.incrementAndGet();
            return CompletableFuture.failedFuture(new IOException(WHY));
        });
    }

    int questions() {
        return questions.get();
    }
}
