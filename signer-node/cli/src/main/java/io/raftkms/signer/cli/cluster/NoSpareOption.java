package io.raftkms.signer.cli.cluster;

import io.raftkms.signer.admin.api.RemoveMemberRequest;
import java.util.List;
import picocli.CommandLine.Option;

/** {@code --allow-no-spare}, for the commands that remove a member. */
final class NoSpareOption {
    @Option(
            names = "--allow-no-spare",
            description = "Remove the member even if no spare key share remains. Without a spare share, signing"
                    + " stops if any share holder fails, and a lost share cannot be repaired.")
    private boolean allowed;

    /** @param successor null if no member with keys takes its place */
    RemoveMemberRequest request(String name, String successor) {
        return new RemoveMemberRequest(name, successor, allowed);
    }

    /** The option for another command line, with a space before it; empty if it was not given. */
    List<String> arguments() {
        return allowed ? List.of("--allow-no-spare") : List.of();
    }
}
