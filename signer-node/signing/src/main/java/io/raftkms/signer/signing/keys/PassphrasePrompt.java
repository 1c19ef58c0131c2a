package io.raftkms.signer.signing.keys;

import io.raftkms.protocol.files.Passphrase;
import java.util.Optional;

/** Asks a person. */
@FunctionalInterface
public interface PassphrasePrompt {
    /** The answer; empty if there is nobody to ask, or nothing was typed. */
    Optional<Passphrase> ask(String question);
}
