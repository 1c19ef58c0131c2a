package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainKey;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.marks.origin.HomeOrigin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Finds the command that enrolls a key from a lost cluster. {@link FirstMarks} refuses a takeover of such a key. */
@NullMarked
final class InheritedMark {
    private InheritedMark() {}

    /** Returns the command, if {@code cluster recover} created the home for this key. */
    static Optional<Remedy> command(Path home, ChainDefinition chain) {
        try {
            return HomeOrigin.in(home)
                    .filter(origin -> origin.keys().contains(new ChainKey(chain.id(), chain.publicKey())))
                    .filter(origin -> HomeOrigin.RECOVER.equals(origin.madeBy()))
                    .map(_ -> Remedy.run("state recover"));
        } catch (IOException _) {
            // If the file is damaged, the member refuses the takeover and names the file.
            return Optional.empty();
        }
    }
}
