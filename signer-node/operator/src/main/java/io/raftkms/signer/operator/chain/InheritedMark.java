package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainKey;
import io.raftkms.signer.admin.report.HandedOverMarks;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.marks.origin.HomeOrigin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the command that enrolls a key from an earlier cluster. {@link FirstMarks} refuses a takeover of such a key. */
final class InheritedMark {
    private InheritedMark() {}

    /** Returns the command, if {@code cluster recover} or {@code cluster grow} created the home for this key. */
    static Optional<Remedy> command(Path home, ChainDefinition chain) {
        try {
            return HomeOrigin.in(home)
                    .filter(origin -> origin.keys().contains(new ChainKey(chain.id(), chain.publicKey())))
                    .flatMap(origin -> HomeOrigin.RECOVER.equals(origin.madeBy())
                            ? Optional.of(Remedy.run("state recover"))
                            : importCommand(home, chain));
        } catch (IOException e) {
            // If the file is damaged, the member refuses the takeover and names the file.
            return Optional.empty();
        }
    }

    /** A key that was sealed before the growth has no state file, and does need a takeover. */
    private static Optional<Remedy> importCommand(Path home, ChainDefinition chain) {
        return Optional.of(locate(home, HandedOverMarks.handedOverFile(chain.key())))
                .filter(Files::exists)
                .map(file -> Remedy.run("state import").chain(chain.id()).with(file));
    }

    /** The manual copies the file into the home. The command that created the homes writes it next to them. */
    private static Path locate(Path home, String file) {
        Path copied = home.resolve(file);
        Path written = home.resolveSibling(file);
        return !Files.exists(copied) && Files.exists(written) ? written : copied;
    }
}
