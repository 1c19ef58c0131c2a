package io.raftkms.signer.cli.console;

import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** What every command has. {@code Program} creates it with the environment, and picocli sets the rest. */
@Command(exitCodeListHeading = "Exit codes:%n")
public abstract class BaseCommand implements Callable<Integer> {
    public final Environment environment;

    @Spec
    private CommandSpec spec;

    protected BaseCommand(Environment environment) {
        this.environment = environment;
    }

    /** For the result. */
    protected final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    /** For everything else that the operator should know. */
    protected final PrintWriter err() {
        return spec.commandLine().getErr();
    }

    /** Prints a line to {@link #err} at once. */
    protected final void say(String line) {
        err().println(line);
        err().flush();
    }

    /** Refuses the command line unless a condition holds. */
    public final void require(boolean holds, String otherwise) {
        if (!holds) {
            throw usage(otherwise);
        }
    }

    /** The failure of a command line that does not fit. */
    public final ParameterException usage(String what) {
        return new ParameterException(spec.commandLine(), what);
    }
}
