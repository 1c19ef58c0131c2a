package io.raftkms.signer.operator.homes;

import io.raftkms.signer.fuzz.Refusal;
import java.nio.file.Path;

/** Gives tests access to the reader of a file in a CA's directory, for any content. */
public final class AuthorityDoor {
    private AuthorityDoor() {}

    public static void certificatesAndKey(Path file) throws Exception {
        Refusal.orResult(UnusableMaterialException.class, () -> AuthorityDirectory.certificates(file));
        Refusal.orResult(UnusableMaterialException.class, () -> AuthorityDirectory.key(file));
    }
}
