package io.raftkms.signer.operator.chain;

import io.raftkms.signer.operator.host.Environment;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What the command line says about a chain's key. */
@NullMarked
public interface KeySource {
    boolean isGiven();

    /** Null without {@code --threshold}. */
    @Nullable
    Integer threshold();

    /**
     * Reads the key, which the caller closes.
     *
     * @param form the threshold that applies, null for a whole key
     * @throws CommandException if the file cannot be used
     */
    GivenKey read(Environment environment, @Nullable Integer form);

    /** A push to the receivers that the operator has confirmed in advance, or confirms when asked. */
    KeyPush push(CommandRun run);
}
