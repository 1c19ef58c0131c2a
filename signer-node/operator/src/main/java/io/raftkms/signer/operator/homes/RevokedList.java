package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.storage.SavedFile;
import io.raftkms.protocol.files.SavedText;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The list of refused certificates that a new member or relay inherits. */
@NullMarked
public final class RevokedList {
    private static final String REVOKED = "revoked.txt";
    static final String REVOKED_FILE = HomeLayout.TLS + "/" + REVOKED;
    private static final int MAX_REVOKED_BYTES = 256 * 1024;

    private RevokedList() {}

    /**
     * Writes the combined lists of certificates that the cluster refuses. Without them, the new member would accept a
     * stolen certificate. A list is next to ca.pem on every member, and may also be next to that of the CA.
     */
    static void writeRevoked(Path home, Path... authorities) throws IOException {
        Optional<String> list = revoked(authorities);
        if (list.isPresent()) {
            NewFiles.writeReadable(home.resolve(REVOKED_FILE), list.get());
        }
    }

    /** The lines of the lists next to these CA files; empty if there are none. */
    static Optional<String> revoked(Path... authorities) throws IOException {
        Set<String> lines = new LinkedHashSet<>();
        for (Path authority : authorities) {
            Path file = authority.resolveSibling(REVOKED);
            try {
                lines.addAll(SavedText.lines(SavedFile.text(file, MAX_REVOKED_BYTES)));
            } catch (NoSuchFileException _) {
                continue;
            }
        }
        return lines.isEmpty() ? Optional.empty() : Optional.of(String.join("\n", lines) + "\n");
    }
}
