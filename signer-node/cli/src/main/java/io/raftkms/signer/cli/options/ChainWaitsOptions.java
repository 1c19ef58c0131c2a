package io.raftkms.signer.cli.options;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.Statement;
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

    @Mixin
    private OverrideOptions overrides = new OverrideOptions();

    public boolean given() {
        return chainWaits;
    }

    /** Adds the same options to a command. */
    public Remedy addTo(Remedy command) {
        return command.withIf(chainWaits, "--chain-waits")
                .with(Statement.overrideOptions(overrides.statements()))
                .withIf(yes, "--yes");
    }

    /** Adds what these options state to a request. */
    public PlanRequest addTo(PlanRequest request) {
        return request.stating(statements());
    }

    /** What these options state. */
    public Set<Statement> statements() {
        Set<Statement> stated = overrides.statements();
        if (chainWaits) {
            stated.add(Statement.CHAIN_WAITS);
        }
        if (yes) {
            stated.addAll(Set.of(Statement.CHAIN_HEIGHT, Statement.HALTED_HEIGHT));
        }
        return stated;
    }
}
