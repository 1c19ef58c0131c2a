package io.raftkms.signer.cli.chain;

import io.raftkms.signer.cli.console.BaseCommand;
import picocli.CommandLine.Option;

/** {@code --new-chain} and {@code --initial-height}. */
final class NewChainOption {
    @Option(
            names = "--new-chain",
            description = "Confirm that the key has never signed under this chain id, not even before a reset, and"
                    + " that no other signer will use the key on this chain.")
    private boolean given;

    @Option(
            names = "--initial-height",
            paramLabel = "H",
            description = "With --new-chain: give the height of the chain's first block. Default: 1.")
    private Long initialHeight;

    boolean given() {
        return given;
    }

    void check(BaseCommand command) {
        command.require(given || initialHeight == null, "--initial-height needs --new-chain");
        command.require(first() >= 1, "--initial-height must be 1 or more, not " + initialHeight);
    }

    long first() {
        return initialHeight == null ? 1 : initialHeight;
    }
}
