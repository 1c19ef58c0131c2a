package io.raftkms.signer.cli.sudo;

import org.jspecify.annotations.NullMarked;

/** A command that needs facts which the owner of the home may not read. */
@NullMarked
public interface ReadsAsCaller {
    /** Runs before {@link Sudo} changes the user, possibly as root, so it must not read the home. */
    void readAsCaller();
}
