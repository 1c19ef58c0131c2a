package io.raftkms.signer.signing.keys;

import io.raftkms.protocol.files.Passphrase;
import java.util.Optional;

/** Prompts the user for a passphrase. */
@FunctionalInterface
public interface PassphrasePrompt {
    /** Returns the passphrase, or empty if no prompt is possible or nothing was entered. */
    Optional<Passphrase> ask(String question);
}
