package io.raftkms.signer.cli.options;

import io.raftkms.signer.admin.api.Statement;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;

/** The overrides of the commands that set a mark. */
@NullMarked
public final class OverrideOptions {

    @Option(
            names = "--ignore-rpc",
            description =
                    "Accept a mark that is far above the chain, or that keeps a halted chain halted. With --chain-waits:"
                            + " continue although RPC cannot show that the chain is waiting for this"
                            + " validator. Do that only if the chain has no RPC, or a node is stuck, is lost for good, does not serve"
                            + " /consensus_state, or is cut off from the other validators. The validator can double-sign if the key has"
                            + " ever signed at that height or above under this chain id. A vote that a node does show still counts.")
    private boolean ignoreRpc;

    @Option(
            names = "--ignore-higher-state",
            description =
                    "Let the key sign below the position of a state file that a command has found or was given. The"
                            + " validator can double-sign unless that file belongs to another key or chain.")
    private boolean ignoreHigherState;

    public Set<Statement> statements() {
        Set<Statement> stated = EnumSet.noneOf(Statement.class);
        if (ignoreRpc) {
            stated.add(Statement.IGNORE_RPC);
        }
        if (ignoreHigherState) {
            stated.add(Statement.IGNORE_HIGHER_STATE);
        }
        return stated;
    }
}
