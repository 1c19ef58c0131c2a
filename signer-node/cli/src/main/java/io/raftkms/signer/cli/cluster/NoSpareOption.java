package io.raftkms.signer.cli.cluster;

import picocli.CommandLine.Option;

/** {@code --allow-no-spare}, for the commands that remove a member. */
final class NoSpareOption {
    @Option(
            names = "--allow-no-spare",
            description = "Remove the member even if no spare key share remains. Without a spare share, signing"
                    + " stops if any share holder fails, and a lost share cannot be repaired.")
    private boolean allowed;

    boolean allowed() {
        return allowed;
    }
}
