package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.signer.admin.api.BlockMark;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.Commit;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the blocks that the commit watch has left out, before its member led or while RPC was down. They only complete the
 * record of missed blocks, and never change a mark or raise an alarm. Not thread-safe.
 */
@NullMarked
public final class SkippedBlocks {
    private final ChainRpc node;
    private final ChainValidators validators;

    SkippedBlocks(ChainRpc node, LongSupplier nanoTime) {
        this.node = node;
        this.validators = new ChainValidators(node, nanoTime);
    }

    /** @param keys this chain's keys in the ledger. A sealed key counts up to its mark, as after a rotation */
    public ReadBlock read(long height, List<KeyState> keys) throws IOException, InterruptedException {
        Commit commit = node.commit(height);
        Map<String, KeyId> own = new TreeMap<>();
        keys.stream()
                .filter(key -> !key.sealed() || height <= key.mark().height())
                .forEach(key -> own.put(ReadBlock.address(key.key()), key.key()));
        if (!commit.signers().containsAll(own.keySet())) {
            validators.follow(commit, own.keySet());
            if (validators.set().isEmpty()) {
                throw new IOException("the validator set cannot be read");
            }
        }
        Map<KeyId, BlockMark> marks = new LinkedHashMap<>();
        own.forEach((address, key) -> {
            boolean outside =
                    validators.set().filter(set -> !set.contains(address)).isPresent();
            marks.put(key, ReadBlock.markOf(commit, address, outside));
        });
        return ReadBlock.of(commit, marks);
    }

    /** The node's oldest block, if it has pruned this one. */
    public OptionalLong earliestAbove(long height) throws InterruptedException {
        return node.earliestAbove(height);
    }
}
