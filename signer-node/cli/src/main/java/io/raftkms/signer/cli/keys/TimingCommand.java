package io.raftkms.signer.cli.keys;

import io.raftkms.consensus.message.ExitCode;
import io.raftkms.protocol.threshold.SecretTiming;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code softsign timing}: runs {@link SecretTiming} in this very program, on this processor. */
@Command(
        name = "timing",
        description = {
            "Test threshold signing for timing leaks.",
            "The command measures operations on key shares and nonces. It checks whether their duration"
                    + " depends on the secret value. No key file is used.",
            "To check its own accuracy, the command also measures an operation with a deliberate timing leak. The"
                    + " last line of the output shows whether the command detected this leak. If that line says `no"
                    + " difference found`, the leak was missed: the machine is too busy for a reliable test."
        },
        exitCodeList = {
            "0:only the control operation shows a timing difference",
            "1:a real operation shows a timing difference, or the control operation shows no difference",
            "2:invalid options"
        })
final class TimingCommand implements Callable<Integer> {
    private static final int LEAST = 100;
    private static final int MOST = 200_000;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--samples",
            paramLabel = "N",
            defaultValue = "20000",
            description = "Take this many samples for each line of the report (default: ${DEFAULT-VALUE}).")
    private int samples;

    @Override
    public Integer call() {
        if (samples < LEAST || samples > MOST) {
            throw new ParameterException(spec.commandLine(), "--samples must be from " + LEAST + " to " + MOST);
        }
        PrintWriter out = spec.commandLine().getOut();
        out.printf(Locale.ROOT, "%-18s %-7s %10s %14s %8s%n", "OPERATION", "SECRET", "MEAN NS", "DIFFERENCE NS", "T");
        boolean asExpected = true;
        for (SecretTiming.Result one : new SecretTiming(new SecureRandom(), System::nanoTime).measure(samples)) {
            asExpected &= one.differs() == one.control();
            out.printf(
                    Locale.ROOT,
                    "%-18s %-7s %10.0f %14.1f %8.1f  %s%n",
                    one.operation(),
                    one.secret(),
                    one.nanos(),
                    one.differenceNanos(),
                    one.t(),
                    (one.differs() ? "differs" : "no difference found") + (one.control() ? " (control)" : ""));
        }
        out.flush();
        return (asExpected ? ExitCode.OK : ExitCode.UNEXPECTED).code();
    }
}
