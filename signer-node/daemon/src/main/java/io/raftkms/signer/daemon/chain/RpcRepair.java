package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.marks.evidence.RpcSources;
import org.jspecify.annotations.NullMarked;

/** What to do about a chain whose RPC cannot be read. The advice is a sentence without its final period. */
@NullMarked
final class RpcRepair {
    /** For a warning whose cause may also be a slow or pruned node. */
    static final String CHECK_NODE = "Check the chain's RPC address, and that the node there works and is in sync";

    private RpcRepair() {}

    static Advice of(RpcSources sources) {
        if (!sources.usesRelays()) {
            return Advice.of("Check the RPC node, or give the chain another rpc address");
        }
        return Advice.of(
                "Check that the node runs and serves RPC on localhost; a container must publish that port on"
                        + " 127.0.0.1. If the node uses another port, run `",
                Remedy.run("chain set").with(sources.chainId(), "--relay-rpc", Placeholder.PORT),
                "`");
    }

    /** For a read that only guesses need. */
    static Problem noGuesses(String chainId, String cause) {
        return ProblemKind.NO_GUESSES.seen(cause, CHECK_NODE).ofChain(chainId);
    }
}
