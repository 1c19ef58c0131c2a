package io.raftkms.signer.program;

import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import picocli.CommandLine;

/** One run of the command line in this process. */
public record CommandRun(int exitCode, String out, String err) {
    public static final Instant NOW = Instant.parse("2026-11-22T12:00:00Z");

    public static CommandRun in(Path directory, String... arguments) {
        return at(NOW, directory, arguments);
    }

    /** Runs a command line whose words have no blanks. */
    public static CommandRun line(Path directory, String line) {
        return in(directory, line.split(" "));
    }

    /** Runs the command line at another time. */
    public static CommandRun at(Instant now, Path directory, String... arguments) {
        Environment environment =
                TestEnvironment.of(Clock.fixed(now, ZoneOffset.UTC), new SecureRandom(), Map.of(), directory);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine commandLine = Program.commandLine(environment, arguments);
        commandLine.setOut(new PrintWriter(out));
        commandLine.setErr(new PrintWriter(err));
        int exitCode = commandLine.execute(arguments);
        return new CommandRun(exitCode, out.toString(), err.toString());
    }
}
