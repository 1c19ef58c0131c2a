package io.raftkms.signer.cli.console;

import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.signer.home.OwnProgram;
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

    /** What {@code version --json} prints. */
    record Version(String version, String java) {}

    /** For {@code --version}. */
    static final class Provider implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"raftkms " + number()};
        }
    }

    public static String number() {
        return Optional.ofNullable(VersionCommand.class.getPackage().getImplementationVersion())
                .orElse(UpgradeFloor.VERSION + "-development");
    }

    @Override
    public Integer call() {
        result.print(
                new Version(number(), Runtime.version().toString()),
                out -> out.println("raftkms " + number() + " (" + OwnProgram.runtime() + ")"));
        return ExitCode.OK.code();
    }
}
