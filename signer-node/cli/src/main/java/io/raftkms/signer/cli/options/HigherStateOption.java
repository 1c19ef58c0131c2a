package io.raftkms.signer.cli.options;

import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;

/** The override for a state file that the cluster was shown. */
@NullMarked
public final class HigherStateOption {
    public static final String NAME = "--ignore-higher-state";

    @Option(
            names = NAME,
            description =
                    "Let the key sign below the position of a state file that a command has found or was given. The"
                            + " validator can double-sign unless that file belongs to another key or chain.")
    private boolean given;

    public boolean given() {
        return given;
    }
}
