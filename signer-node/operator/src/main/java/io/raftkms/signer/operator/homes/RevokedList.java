package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.storage.SavedFile;
import io.raftkms.consensus.tls.RevokedCertificates;
import io.raftkms.protocol.files.SavedText;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The list of refused certificates that a new member or relay inherits. */
@NullMarked
public final class RevokedList {
    static final String REVOKED_FILE = HomeLayout.TLS + "/" + RevokedCertificates.FILE;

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

    /**
     * The lines of the lists next to these CA files; empty if there are none.
     *
     * @throws CommandException if the new member or relay would refuse a line
     */
    static Optional<String> revoked(Path... authorities) throws IOException {
        Set<String> lines = new LinkedHashSet<>();
        for (Path authority : authorities) {
            Path file = authority.resolveSibling(RevokedCertificates.FILE);
            try {
                List<String> own = SavedText.lines(SavedFile.text(file, RevokedCertificates.MAX_BYTES));
                RevokedCertificates.parse(file, own);
                lines.addAll(own);
            } catch (NoSuchFileException _) {
                continue;
            } catch (MemberFaultException e) {
                throw new CommandException(e.fault(), String.valueOf(e.getMessage()));
            }
        }
        return lines.isEmpty() ? Optional.empty() : Optional.of(String.join("\n", lines) + "\n");
    }
}
