package io.raftkms.signer.cli.sudo;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;

/** Paths that name a descriptor of this process, such as /dev/stdin, or the /dev/fd/63 that a shell gives for a pipe. */
@NullMarked
public final class Descriptors {
    private Descriptors() {}

    /** Whether the path is a name of standard input. */
    public static boolean isStandardInput(Path path) {
        return path.toString().matches("/dev/(stdin|fd/0)|/proc/self/fd/0");
    }

    /** Whether the path names a pipe that this process has open. */
    public static boolean isPipe(Path path) {
        return target(path).filter(target -> target.startsWith("pipe:")).isPresent();
    }

    static boolean isDescriptor(Path path) {
        return path.toString().matches("/dev/(stdin|fd/\\d+)|/proc/self/fd/\\d+");
    }

    /** Linux checks the owner of a pipe when a process opens its own descriptor by name. */
    static void sharePipe(Path descriptor, int owner) throws IOException {
        if (isPipe(descriptor)) {
            Files.setAttribute(descriptor, "unix:uid", owner);
        }
    }

    /**
     * Refuses a descriptor that sudo has closed. A Java virtual machine may have reused its number for a jar.
     *
     * @throws CommandException with the way that works
     */
    static void requireOpen(Path input, CommandSpec command) {
        if (isDescriptor(input)
                && target(input).filter(target -> !target.endsWith(".jar")).isEmpty()) {
            String piped = PathRoles.name(command).startsWith("chain ") ? "-" : "/dev/stdin";
            throw new CommandException(
                    MessageCode.FILE_MISSING,
                    input + " is not open, because sudo does not pass on pipes such as <(...)",
                    command.findOption("--key") != null
                            ? "For a key, pipe it into the command and give `--key " + piped
                                    + "`. Save any other input in a file."
                            : "Save the input in a file, and name that file.");
        }
    }

    private static Optional<String> target(Path path) {
        try {
            return isDescriptor(path)
                    ? Optional.of(Files.readSymbolicLink(isStandardInput(path) ? Path.of("/dev/fd/0") : path)
                            .toString())
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
