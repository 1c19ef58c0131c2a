package io.raftkms.signer.cli.console;

import io.raftkms.consensus.message.ExitCode;
import io.raftkms.signer.home.OwnProgram;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;

/** {@code raftkms version}. */
@Command(name = "version", description = "Show the version.")
public final class VersionCommand implements Callable<Integer> {
    @Mixin
    private ResultOption result;

    /** What {@code version --json} prints. On a JVM, the builder is null and there are no libraries. */
    record Version(String version, String java, BuildPart builder, List<BuildPart> linkedLibraries) {}

    /** For {@code --version}. */
    static final class Provider implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"raftkms " + number()};
        }
    }

    public static String number() {
        return Optional.ofNullable(VersionCommand.class.getPackage().getImplementationVersion())
                .orElse("development");
    }

    @Override
    public Integer call() throws IOException {
        // A JVM would search all jars in vain.
        List<BuildPart> parts = OwnProgram.isNative() ? BuildPart.ofThisProgram() : List.of();
        Optional<BuildPart> builder = parts.stream().findFirst();
        List<BuildPart> libraries = parts.stream().skip(1).toList();
        result.print(new Version(number(), Runtime.version().toString(), builder.orElse(null), libraries), out -> {
            out.println("raftkms " + number() + " (" + OwnProgram.runtime() + ")");
            builder.ifPresent(part -> out.println("builder: " + part.describe()));
            libraries.forEach(part -> out.println("C library: " + part.describe()));
        });
        return ExitCode.OK.code();
    }
}
