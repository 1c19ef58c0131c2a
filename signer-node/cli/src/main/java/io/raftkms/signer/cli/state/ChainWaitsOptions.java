package io.raftkms.signer.cli.state;

import picocli.CommandLine.Option;

/** {@code --chain-waits}, and the options that go with it. */
public final class ChainWaitsOptions {
    @Option(
            names = "--chain-waits",
            description = "Confirm that the chain is halted and waiting for this validator. You also confirm that"
                    + " the key has not signed at the height where the chain halted. The key can then sign at that"
                    + " height, even though the chain has not confirmed the high-water mark. Restart the validator"
                    + " node afterwards.")
    private boolean chainWaits;

    @Option(
            names = "--yes",
            description = "Accept the chain height that the command detects, without asking for" + " confirmation.")
    private boolean yes;

    @Option(
            names = "--ignore-rpc",
            description = "With --chain-waits: do not ask the RPC node whether the chain is really waiting for this"
                    + " validator. Use this option only if the RPC node is stuck, or does not serve"
                    + " /consensus_state.")
    private boolean ignoreRpc;

    public boolean given() {
        return chainWaits;
    }

    /** The same options as command line arguments, to run the command on another member. */
    public String arguments() {
        return (chainWaits ? " --chain-waits" : "") + (ignoreRpc ? " --ignore-rpc" : "");
    }

    /** Whether the operator accepts a height without being asked. */
    public boolean yes() {
        return yes;
    }

    boolean ignoresRpc() {
        return ignoreRpc;
    }
}
