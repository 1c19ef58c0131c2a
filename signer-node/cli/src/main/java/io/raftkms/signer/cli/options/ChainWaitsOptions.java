package io.raftkms.signer.cli.options;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.Statement;
import java.util.EnumSet;
import java.util.Set;
import picocli.CommandLine.Option;

/** {@code --chain-waits}, and the options that go with it. */
public final class ChainWaitsOptions {
    /** The last line of a command that has succeeded with {@code --chain-waits}. */
    public static final String RESTART = "Restart the validator node now: it never repeats a request that was refused.";

    @Option(
            names = "--chain-waits",
            description = "Confirm that the chain is halted and waiting for this validator. You also confirm that"
                    + " the key has never signed at or above the halted height under this chain id. The key can then sign at that"
                    + " height, even though the chain has not confirmed the high-water mark. Restart the validator"
                    + " node afterwards.")
    private boolean chainWaits;

    @Option(
            names = "--yes",
            description = "Accept the chain height that the command detects, without asking for" + " confirmation.")
    private boolean yes;

    @Option(
            names = "--ignore-rpc",
            description =
                    "With --chain-waits: continue although RPC cannot show that the chain is waiting for this"
                            + " validator. Use this option only if a node is stuck, is lost for good, does not serve"
                            + " /consensus_state, or is cut off from the other validators. The validator can double-sign if the key has"
                            + " ever signed at that height or above under this chain id. A vote that a node does show still counts.")
    private boolean ignoreRpc;

    public boolean given() {
        return chainWaits;
    }

    /** Adds the same options to a command. */
    public Remedy addTo(Remedy command) {
        return command.withIf(chainWaits, "--chain-waits")
                .withIf(ignoreRpc, "--ignore-rpc")
                .withIf(yes, "--yes");
    }

    /** Adds what these options state to a request. */
    public PlanRequest addTo(PlanRequest request) {
        return request.stating(statements());
    }

    /** What these options state. */
    public Set<Statement> statements() {
        Set<Statement> stated = EnumSet.noneOf(Statement.class);
        if (chainWaits) {
            stated.add(Statement.CHAIN_WAITS);
        }
        if (ignoreRpc) {
            stated.add(Statement.IGNORE_RPC);
        }
        if (yes) {
            stated.addAll(Set.of(Statement.CHAIN_HEIGHT, Statement.HALTED_HEIGHT));
        }
        return stated;
    }
}
