package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.api.SigningTwice;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.api.StopOrder;
import io.raftkms.signer.operator.state.StateImport;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the command line of a takeover says about the mark.
 *
 * @param publicKey null for the chain's only key
 * @param initialHeight present if the key has never signed on the chain
 * @param stated the statements that options have made
 * @param others the command with the options that are not listed here
 * @param watch watches new blocks for a signature of the key, if the options ask for that
 */
@NullMarked
public record TakeOverOptions(
        @Nullable String publicKey,
        List<Path> stateFiles,
        Optional<Long> initialHeight,
        Optional<Long> height,
        Set<Statement> stated,
        RpcAddresses rpc,
        Remedy others,
        BiConsumer<String, ConsensusPublicKey> watch) {

    boolean states(Statement statement) {
        return stated.contains(statement);
    }

    /** Whether no option says where the mark comes from, or which key it is for. */
    boolean leavesEvidenceOpen() {
        return stateFiles.isEmpty()
                && initialHeight.isEmpty()
                && height.isEmpty()
                && publicKey == null
                && !states(Statement.CHAIN_HEIGHT)
                && !states(Statement.IGNORE_HIGHER_STATE);
    }

    /** The command as it was given. */
    Remedy command() {
        return others.withIf(initialHeight.isPresent(), "--new-chain", "--initial-height", initialHeight.orElse(1L))
                .withIf(height.isPresent(), "--height", height.orElse(0L))
                .withIf(states(Statement.OLD_SIGNER_STOPPED), "--old-signer-stopped")
                .withIf(states(Statement.CHAIN_WAITS), "--chain-waits")
                .withIf(states(Statement.IGNORE_RPC), "--ignore-rpc")
                .withIf(states(Statement.HALTED_HEIGHT), "--yes")
                .withIf(!stateFiles.isEmpty(), "--state", stateFiles);
    }

    /**
     * The command that needs no terminal. The text before it asks what a terminal would ask, and has the same warnings.
     *
     * @param files empty to take the chain over by its height
     * @param waitsAt the height at which the chain seems to wait for this validator
     * @param rejected whether the plan has no evidence for that height, and so asks for the override
     */
    public Advice withoutQuestions(List<Path> files, OptionalLong waitsAt, boolean rejected) {
        // The operator vouches for the height after this one, so a height that was given earlier must still fit.
        Object newest = height.filter(given -> waitsAt.orElse(given + 1) == given + 1)
                // A new chain has no block to look up.
                .or(() -> initialHeight
                        .filter(first -> first > 1 && waitsAt.orElse(first) == first)
                        .map(first -> first - 1))
                .<Object>map(given -> given)
                .orElse(Placeholder.HEIGHT);
        Remedy stopped = others.with("--old-signer-stopped");
        Remedy command = stopped.withIf(files.isEmpty(), "--height", newest)
                .withIf(waitsAt.isPresent() || states(Statement.CHAIN_WAITS), "--chain-waits", "--yes")
                .withIf(rejected || states(Statement.IGNORE_RPC), "--ignore-rpc")
                .withIf(!files.isEmpty(), "--state", files);
        Advice halt = waitsAt.isEmpty()
                ? Advice.NONE
                : Advice.of(" The chain seems to wait for this validator at height " + waitsAt.getAsLong()
                        + ". Omit --chain-waits unless a block explorer confirms that."
                        + (files.isEmpty() && newest == Placeholder.HEIGHT && initialHeight.isPresent()
                                ? " If the chain has no block yet, HEIGHT is one below the initial_height in its genesis file."
                                : ""));
        return Advice.of(
                "Run the command without options on a terminal, or answer with options. Stop the old signer permanently. "
                        + StopOrder.NODE_FIRST,
                halt,
                files.isEmpty()
                        ? byHeight(command, waitsAt, newest, rejected)
                        : byFiles(command, files, waitsAt, rejected),
                files.isEmpty() || !stateFiles.isEmpty()
                        ? Advice.NONE
                        : Advice.of(
                                "\nTo go on without that file, run this with the height of the chain's newest block: ",
                                stopped.with("--height", Placeholder.HEIGHT).asOptional()));
    }

    private Advice byHeight(Remedy command, OptionalLong waitsAt, Object newest, boolean rejected) {
        boolean lacksHeight = newest == Placeholder.HEIGHT;
        String alternatives = height.isEmpty() && initialHeight.isEmpty()
                ? "\nA chain without a block needs the old signer's state file with --state, or --new-chain if the"
                        + " key has never signed under this chain id."
                : "";
        if (rejected) {
            return Advice.of(
                    " " + (lacksHeight ? "HEIGHT is the chain's newest block. " : "")
                            + "Give the old signer's newest state file with --state, if you have it. "
                            + SigningTwice.TRY_RPC + "\n" + SigningTwice.beforeOverride(waitsAt.orElseThrow()),
                    command.asOptional(),
                    "\nOtherwise enroll the key, so that it signs after new blocks: ",
                    others.with("--old-signer-stopped", "--height", newest).asOptional(),
                    alternatives);
        }
        return Advice.of(
                waitsAt.isEmpty()
                        ? ""
                        : " Omit it too unless you know that the key has never signed at that height or above. "
                                + SigningTwice.from(waitsAt.getAsLong()),
                lacksHeight ? " Then run this with the height of the chain's newest block: " : " Then run: ",
                command,
                alternatives);
    }

    /** An override vouches for a height and finds none, so only a raise with the height can carry it. */
    private Advice byFiles(Remedy command, List<Path> files, OptionalLong waitsAt, boolean rejected) {
        if (waitsAt.isEmpty() || !(rejected || states(Statement.IGNORE_RPC))) {
            return Advice.of(" " + StateImport.ONLY_THE_LAST + " Then run: ", command);
        }
        Remedy raise = Remedy.run("state raise")
                .chain(others.arguments().getFirst())
                .withIf(publicKey != null, "--public-key", publicKey);
        return Advice.of(
                rejected
                        ? " The key may have signed after the state file was written, so the file is no evidence. If the old signer has written a"
                                + " newer file, give that file with --state instead. " + SigningTwice.TRY_RPC + "\n"
                        : "\n",
                "Otherwise import the file first: ",
                others.with("--old-signer-stopped")
                        .withIf(!others.arguments().contains("--no-wait"), "--no-wait")
                        .with("--state", files)
                        .asOptional(),
                "\nHEIGHT is the chain's newest block in a block explorer. "
                        + SigningTwice.beforeOverride(waitsAt.getAsLong()),
                raise.with("--height", Placeholder.HEIGHT, "--chain-waits", "--ignore-rpc")
                        .asOptional());
    }
}
