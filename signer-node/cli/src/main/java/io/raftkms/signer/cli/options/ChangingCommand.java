package io.raftkms.signer.cli.options;

import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.CommandRun;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import picocli.CommandLine.Option;

/**
 * A command that changes chains or relays through a running member. It has {@code -c}, {@code --json} and {@code --dry-run}.
 *
 * @param <T> the result, a record
 */
public abstract class ChangingCommand<T> extends MemberCommand<T> {
    @Option(names = "--dry-run", description = "Check everything and show the result, but change nothing.")
    private boolean dryRun;

    protected ChangingCommand(Environment environment) {
        super(environment);
    }

    protected final boolean dryRun() {
        return dryRun;
    }

    @Override
    protected final T ask(MemberConnection connection) {
        return run(new ChainClient(connection, dryRun));
    }

    protected final CommandRun with(ChainClient cluster) {
        return new CommandRun(environment, cluster, err(), this::usage);
    }

    /** In a dry run, the client only checks a change of a definition. The command must skip its other changes itself. */
    protected abstract T run(ChainClient cluster);
}
