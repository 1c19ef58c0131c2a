package io.raftkms.signer.program;

import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.operator.host.Environment;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Makes the environment of a command that runs inside a test. */
public final class TestEnvironment {
    private TestEnvironment() {}

    /** Its commands never find this host's packaged member. */
    public static Environment of(Clock clock, SecureRandom random, Map<String, String> variables, Path directory) {
        return of(clock, random, variables, directory, Optional.empty());
    }

    public static Environment of(
            Clock clock,
            SecureRandom random,
            Map<String, String> variables,
            Path directory,
            Optional<Path> packagedHome) {
        return new Environment(
                clock, Poller.SYSTEM, random, variables, directory, packagedHome, UnaryOperator.identity());
    }
}
