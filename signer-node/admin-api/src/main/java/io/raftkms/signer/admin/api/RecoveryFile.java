package io.raftkms.signer.admin.api;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A {@link RecoveryRecord} as a file: readable JSON with a hash, so that nobody changes a floor unnoticed.
 *
 * @param raftkmsRecovery version of this format, 1
 * @param sha256 hash over the record in this JSON form, lower-case hex
 */
public record RecoveryFile(int raftkmsRecovery, String sha256, RecoveryRecord recovery) {
    /** Name of the file, in each new home and next to them. */
    public static final String NAME = "recovery.json";

    private static final int FORM = 1;
    /** Enough for 1024 keys and the text that the operator typed. */
    private static final int MAX_BYTES = 4 << 20;

    public static byte[] encode(RecoveryRecord record) {
        return AdminJson.bytes(new RecoveryFile(FORM, AdminJson.sha256(record), record));
    }

    /**
     * Reads a file.
     *
     * @throws IllegalArgumentException if it is not a recovery file, has another format, or was changed
     */
    public static RecoveryRecord decode(byte[] bytes) {
        if (bytes.length > MAX_BYTES) {
            throw new IllegalArgumentException("it is too large to be a recovery file");
        }
        RecoveryFile file;
        try {
            file = AdminJson.readSaved(bytes, RecoveryFile.class);
        } catch (IllegalArgumentException | NullPointerException e) {
            throw new IllegalArgumentException("it is not a recovery file", e);
        }
        if (file == null || file.raftkmsRecovery() != FORM || file.recovery() == null) {
            throw new IllegalArgumentException("it is not a recovery file of format " + FORM);
        }
        if (!AdminJson.sha256(file.recovery()).equals(file.sha256())) {
            throw new IllegalArgumentException("its content does not match its hash, so it was modified");
        }
        return file.recovery();
    }

    /** The file of a member's home, which need not exist. Earlier releases wrote it only next to the homes. */
    public static Path inOrBeside(Path home) {
        Path inside = home.resolve(NAME);
        Path beside = home.resolveSibling(NAME);
        return !Files.exists(inside) && Files.exists(beside) ? beside : inside;
    }

    /**
     * Reads the file at this path.
     *
     * @throws CommandException {@code RECOVERY_FILE_REFUSED} if {@link #decode} refuses it
     */
    public static RecoveryRecord read(Path file) throws IOException {
        try {
            return decode(content(file));
        } catch (IllegalArgumentException e) {
            throw new CommandException(MessageCode.RECOVERY_FILE_REFUSED, file + ": " + e.getMessage(), e);
        }
    }

    /** Reads enough of a file for {@link #decode}. */
    public static byte[] content(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(MAX_BYTES + 1);
        }
    }
}
