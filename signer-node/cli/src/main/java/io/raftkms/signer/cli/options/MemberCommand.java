package io.raftkms.signer.cli.options;

import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.message.RemedyPlace;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Mixin;

/**
 * A command that asks the running member of a configuration, and prints its answer.
 *
 * @param <T> the answer
 */
public abstract class MemberCommand<T> extends BaseCommand {
    @Mixin
    private ConfigurationOption config;

    @Mixin
    private ResultOption result;

    protected MemberCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        Configuration configuration = config.configuration();
        check(configuration);
        try (MemberConnection connection = new MemberConnection(configuration, environment.poller(), err())) {
            T report;
            try {
                report = ask(connection);
            } finally {
                // Also after a failure: a repeated command may find nothing left to change.
                connection.bundleNote(environment.clock().instant()).ifPresent(result::note);
            }
            result.print(report, out -> print(report, out));
            finish(report);
        }
        return ExitCode.OK.code();
    }

    /** A command for the same member that can be pasted. It has {@code -c} only if this command was given it. */
    protected final String commandLine(Remedy command) {
        return command.on(new Remedy.Host(
                        RemedyPlace.OTHER, Optional.empty(), config.given().map(Path::toString)))
                .toString();
    }

    /** Refuses what cannot work with this configuration, before the member is asked. */
    protected void check(Configuration configuration) {}

    protected abstract T ask(MemberConnection connection);

    /** Prints the answer for people; {@code --json} prints it without this. */
    protected abstract void print(T report, PrintWriter out);

    /** Runs after the answer was printed. A command that has done only a part of its work fails here. */
    protected void finish(T report) {}
}
