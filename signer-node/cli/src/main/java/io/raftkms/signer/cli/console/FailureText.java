package io.raftkms.signer.cli.console;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.signing.keys.KeyFaultException;
import java.io.PrintWriter;
import java.util.List;

/** Prints the failure of a command or a member for people: code, what was found, what to do. No stack trace. */
public final class FailureText {
    /** Nobody reads more. A file that is not a configuration can have thousands of problems. */
    private static final int MOST_SHOWN = 100;

    private FailureText() {}

    /**
     * Prints the failure.
     *
     * @param verbose whether to add the stack trace
     * @return the exit code for the process
     */
    public static ExitCode print(Throwable failure, PrintWriter err, boolean verbose) {
        return print(failures(failure), failure, err, verbose);
    }

    static ExitCode print(List<Failure> failures, Throwable failure, PrintWriter err, boolean verbose) {
        if (failures.size() == 1) {
            printOne(failures.getFirst(), err);
        } else {
            printAll(failures.subList(0, Math.min(failures.size(), MOST_SHOWN)), err);
            String rest = failures.size() > MOST_SHOWN ? ", of which the first " + MOST_SHOWN + " are shown" : "";
            err.println(failures.size() + " errors" + rest + "; docs/reference/messages.md explains the codes.");
        }
        if (verbose) {
            failure.printStackTrace(err);
        }
        err.flush();
        return failures.getFirst().code().exitCode();
    }

    static List<Failure> failures(Throwable failure) {
        if (failure instanceof CommandException expected) {
            return expected.failures();
        }
        if (failure instanceof MemberFaultException fault) {
            return List.of(Failure.of(fault.fault(), fault.getMessage()));
        }
        if (failure instanceof KeyFaultException key) {
            return List.of(key.failure());
        }
        if (failure instanceof OutOfMemoryError) {
            return List.of(Failure.of(MessageCode.OUT_OF_MEMORY, String.valueOf(failure.getMessage())));
        }
        return List.of(Failure.of(MessageCode.UNEXPECTED, PlainCause.of(failure)));
    }

    private static void printOne(Failure failure, PrintWriter err) {
        err.println(failure.code() + " " + failure.code().title());
        failure.detail().lines().forEach(line -> err.println("  " + line));
        printToDo(failure, err);
    }

    /** Failures in a row with the same advice get it once, after the last of them. */
    private static void printAll(List<Failure> failures, PrintWriter err) {
        for (int i = 0; i < failures.size(); i++) {
            Failure each = failures.get(i);
            err.println(each.code() + " " + each.detail());
            if (i + 1 == failures.size() || !toDo(failures.get(i + 1)).equals(toDo(each))) {
                printToDo(each, err);
            }
        }
    }

    private static void printToDo(Failure failure, PrintWriter err) {
        err.println("  To do: " + toDo(failure));
    }

    private static String toDo(Failure failure) {
        return failure.adviceOrGeneral().sentence();
    }
}
