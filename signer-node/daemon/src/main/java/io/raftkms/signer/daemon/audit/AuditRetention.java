package io.raftkms.signer.daemon.audit;

import io.raftkms.signer.config.AuditSettings;
import io.raftkms.signer.home.audit.AuditFormatException;
import io.raftkms.signer.home.audit.AuditHead;
import io.raftkms.signer.home.audit.AuditLine;
import io.raftkms.signer.home.audit.AuditLine.AuditFile;
import io.raftkms.signer.home.audit.AuditLine.RawLine;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Chooses the audit files that the settings no longer keep. It removes nothing. */
@NullMarked
final class AuditRetention {
    private AuditRetention() {}

    /** Returns the files to remove, the oldest first, each with its last line. The open file is never among them. */
    static Map<AuditFile, AuditHead> due(AuditSettings settings, AuditFile open, Instant now) throws IOException {
        List<AuditFile> files = AuditFile.in(settings.directory());
        Map<AuditFile, AuditHead> due = new LinkedHashMap<>();
        for (int i = 0; i + 1 < files.size() && !files.get(i).equals(open); i++) {
            boolean tooMany = files.size() - i > settings.maxFiles();
            if (!tooMany && !isTooOld(settings, files.get(i), now)) {
                break;
            }
            Optional<AuditHead> last = endBefore(files.subList(i + 1, files.size()));
            if (last.isEmpty()) {
                break; // damaged parts are not removed
            }
            due.put(files.get(i), last.get());
        }
        return due;
    }

    private static boolean isTooOld(AuditSettings settings, AuditFile file, Instant now) throws IOException {
        if (settings.maxAge().isEmpty()) {
            return false;
        }
        Instant written = Files.getLastModifiedTime(file.path()).toInstant();
        return written.plus(settings.maxAge().get()).isBefore(now);
    }

    /** The line to which the first complete line of these files refers; empty if that one cannot be read. */
    private static Optional<AuditHead> endBefore(List<AuditFile> later) throws IOException {
        try {
            for (AuditFile next : later) {
                Optional<RawLine> first = next.firstLine().filter(RawLine::complete);
                if (first.isPresent()) {
                    AuditLine line = AuditLine.parse(first.get().bytes());
                    return Optional.of(new AuditHead(line.head().seq() - 1, line.prev()));
                }
            }
            return Optional.empty();
        } catch (AuditFormatException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
