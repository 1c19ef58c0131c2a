package io.raftkms.signer.cli.options;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.Statement;
import java.util.EnumSet;
import java.util.Set;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code --chain-waits}, and the options that go with it. */
public final class ChainWaitsOptions {
    /** The last line of a command that has succeeded with {@code --chain-waits}. */
    public static final String RESTART = "Restart the validator node now: it never repeats a request that was refused.";

    @Option(
            names = "--chain-waits",
            description = "Confirm that the chain is halted and waiting for this validator. If a state file or RPC"
                    + " shows the key's last vote, the key can then sign at that"
                    + " height, even though the chain has not confirmed the high-water mark. Restart the validator"
                    + " node afterwards.")
    private boolean chainWaits;

    @Option(
            names = "--yes",
            description = "Accept the chain height that the command detects, without asking for confirmation. With"
                    + " --chain-waits, this needs --height, or a state file that has the key's last vote.")
    private boolean yes;

    @Option(
            names = "--ignore-rpc",
            description = "With --chain-waits: continue although RPC cannot show that the chain is waiting for this"
                    + " validator. Use this option only if the chain has no RPC, or a node is stuck, is lost for good, does not serve"
                    + " /consensus_state, or is cut off from the other validators. The validator can double-sign if the key has"
                    + " ever signed at that height or above under this chain id. A vote that a node does show still counts."
                    + " With `state raise` alone: accept a mark far above the chain.")
    private boolean ignoreRpc;

    @Mixin
    private HigherStateOption higherState = new HigherStateOption();

    public boolean ignoresHigherState() {
        return higherState.given();
    }

    public boolean given() {
        return chainWaits;
    }

    /** Adds the same options to a command. */
    public Remedy addTo(Remedy command) {
        return command.withIf(chainWaits, "--chain-waits")
                .withIf(ignoreRpc, "--ignore-rpc")
                .withIf(higherState.given(), HigherStateOption.NAME)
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
        if (higherState.given()) {
            stated.add(Statement.IGNORE_HIGHER_STATE);
        }
        if (yes) {
            stated.addAll(Set.of(Statement.CHAIN_HEIGHT, Statement.HALTED_HEIGHT));
        }
        return stated;
    }
}
