package io.raftkms.signer.home.audit;

import io.raftkms.signer.home.audit.AuditLine.AuditFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Reads the lines of a directory and passes them on in order, one at a time. Lines that cannot be read are counted. */
public final class AuditReader {
    private AuditReader() {}

    /**
     * Reads all files.
     *
     * @return how many lines could not be read
     */
    public static long read(Path directory, Consumer<AuditLine> lines) throws IOException {
        AtomicLong unreadable = new AtomicLong();
        for (AuditFile file : AuditFile.in(directory)) {
            file.forEachLine(line -> {
                // A torn line is not part of the chain, even if only its newline is missing.
                if (!line.complete()) {
                    unreadable.incrementAndGet();
                    return;
                }
                try {
                    lines.accept(AuditLine.parse(line.bytes()));
                } catch (AuditFormatException _) {
                    unreadable.incrementAndGet();
                }
            });
        }
        return unreadable.get();
    }

    public static boolean hasFiles(Path directory) throws IOException {
        return !AuditFile.in(directory).isEmpty();
    }
}
