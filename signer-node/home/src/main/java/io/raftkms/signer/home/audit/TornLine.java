package io.raftkms.signer.home.audit;

import io.raftkms.protocol.Sha256;
import io.raftkms.signer.home.audit.AuditLine.AuditFile;
import org.jspecify.annotations.NullMarked;

/** The beginning of a line that a crash or a failed write left behind. */
@NullMarked
public record TornLine(String file, int bytes, String sha256) {
    public static TornLine of(AuditFile file, byte[] bytes) {
        return new TornLine(file.name(), bytes.length, Sha256.hex(bytes));
    }
}
