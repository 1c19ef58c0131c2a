package io.raftkms.signer.cli.rpc;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.service.rpc.ChainSignatures;
import io.raftkms.signer.service.rpc.NodeRpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Compares the mark that a command is about to give a key with the signatures that nodes of the chain have. */
public final class SignaturesAbove {
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final List<NodeRpc> nodes;
    private final LongSupplier nanoTime;

    /**
     * @param nodes any number of nodes of the chain; one is enough to refuse
     * @param nanoTime as {@link System#nanoTime}
     */
    public SignaturesAbove(List<NodeRpc> nodes, LongSupplier nanoTime) {
        this.nodes = List.copyOf(nodes);
        this.nanoTime = nanoTime;
    }

    /**
     * Refuses a mark below a signature of the key. Nodes that cannot be read refuse nothing, and prove nothing.
     *
     * @param next what to do once no other signer runs
     * @param note receives a line if there are nodes, but none could be read completely
     * @throws CommandException {@code MARK_BELOW_SIGNATURE} at the first node that shows a signature above the mark.
     */
    public void requireMarkAbove(KeyId key, HeightRoundStep mark, String next, Consumer<String> note) {
        ChainSignatures signatures = new ChainSignatures(key);
        List<String> troubles = new ArrayList<>();
        for (NodeRpc node : nodes) {
            ChainSignatures.Search found = search(signatures, node, mark);
            if (found.highest().isPresent()) {
                throw signatures.refusal(mark, found, next);
            }
            found.trouble().ifPresent(troubles::add);
        }
        if (!nodes.isEmpty() && troubles.size() == nodes.size()) {
            note.accept(signatures.unconfirmedNote(String.join("; ", troubles)));
        }
    }

    private ChainSignatures.Search search(ChainSignatures signatures, NodeRpc node, HeightRoundStep mark) {
        try {
            return signatures.search(node, mark, LIMIT, nanoTime);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException(MessageCode.WATCH_NOT_DONE, "the command was interrupted", e);
        }
    }
}
