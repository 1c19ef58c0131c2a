package io.raftkms.signer.cli.console;

import io.raftkms.signer.admin.api.FailureReport;
import io.raftkms.signer.admin.api.PrintedJson;
import java.io.PrintWriter;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code --json}, for every command that prints a result. */
public final class ResultOption {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean asJson;

    private boolean printed;

    /** Prints a record: as JSON if the option was given, else as the given text. */
    public void print(Object result, Consumer<PrintWriter> text) {
        PrintWriter out = command.commandLine().getOut();
        if (asJson) {
            out.println(PrintedJson.text(result));
        } else {
            text.accept(out);
        }
        out.flush();
        printed = true;
    }

    /** Prints a hint to standard error, unless a script has asked for JSON and may read both streams as one. */
    public void note(String line) {
        if (!asJson) {
            command.commandLine().getErr().println(line);
            command.commandLine().getErr().flush();
        }
    }

    /** A script expects one document, so a failure that follows a result is only on standard error. */
    void printFailure(FailureReport failure) {
        if (asJson && !printed) {
            print(failure, _ -> {});
        }
    }

    public boolean asJson() {
        return asJson;
    }
}
