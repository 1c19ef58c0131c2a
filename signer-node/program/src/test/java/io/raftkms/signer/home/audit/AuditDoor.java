package io.raftkms.signer.home.audit;

import io.raftkms.protocol.Sha256;
import io.raftkms.signer.daemon.audit.AuditTail;
import io.raftkms.signer.fuzz.Refusal;
import io.raftkms.signer.home.audit.AuditLine.AuditFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;

/** Gives tests access to the readers of audit lines and files, for any bytes. */
public final class AuditDoor {
    private static final int SUFFIX_BYTES = ",\"hash\":\"\"}".length() + 64;

    private AuditDoor() {}

    /** Reads one line. Also corrects its hash, since hardly any input would get further otherwise. */
    public static void line(byte[] bytes) throws Exception {
        Refusal.orResult(AuditFormatException.class, () -> shown(bytes));
        int length = bytes.length - SUFFIX_BYTES;
        if (length > 0) {
            byte[] end = (",\"hash\":\"" + Sha256.hex(bytes, length) + "\"}").getBytes(StandardCharsets.US_ASCII);
            byte[] mended = Arrays.copyOf(bytes, bytes.length);
            System.arraycopy(end, 0, mended, length, end.length);
            Refusal.orResult(AuditFormatException.class, () -> shown(mended));
        }
    }

    /** Reads a directory of audit files, both as a start does to continue it, and as the commands do. */
    public static void directory(Path audit) throws Exception {
        AuditTail.lastIndex(audit);
        AuditTail.of(AuditFile.in(audit), AuditHead.NONE);
        AuditReader.read(audit, AuditLine::summary);
    }

    private static String shown(byte[] bytes) throws AuditFormatException {
        return AuditLine.parse(bytes).summary();
    }
}
