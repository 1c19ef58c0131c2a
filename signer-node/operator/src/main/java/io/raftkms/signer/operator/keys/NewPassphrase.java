package io.raftkms.signer.operator.keys;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.PassphrasePrompt;
import org.jspecify.annotations.NullMarked;

/** Asks for the passphrase of a new key file. */
@NullMarked
final class NewPassphrase {

    private NewPassphrase() {}

    /** A mistyped passphrase would lock the key for ever. */
    static Passphrase typedTwice(PassphrasePrompt prompt, Object locked) throws KeyFaultException {
        Passphrase first = typed(prompt, "New passphrase for " + locked);
        boolean same = false;
        try (Passphrase second = typed(prompt, "Repeat the passphrase")) {
            same = first.sameAs(second);
        } finally {
            if (!same) {
                first.destroy();
            }
        }
        if (!same) {
            throw new KeyFaultException(
                    MessageCode.KEY_PASSPHRASE_WRONG,
                    "the passphrases do not match; nothing was written",
                    "Run the command again.");
        }
        return first;
    }

    private static Passphrase typed(PassphrasePrompt prompt, String question) throws KeyFaultException {
        return prompt.ask(question)
                .orElseThrow(() -> new KeyFaultException(
                        MessageCode.KEY_PASSPHRASE_MISSING,
                        "no passphrase was entered",
                        "Run the command in a terminal, or use --passphrase-file."));
    }
}
