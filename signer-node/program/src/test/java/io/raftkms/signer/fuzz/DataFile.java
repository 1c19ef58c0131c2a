package io.raftkms.signer.fuzz;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.consensus.storage.LogInspection;
import io.raftkms.consensus.storage.StateInspection;
import io.raftkms.signer.home.audit.AuditDoor;
import io.raftkms.signer.home.audit.AuditVerification;
import io.raftkms.signer.operator.recovery.RecoverySource;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Reads a file of a data directory with any content, in the way of the inspection commands. The first byte selects the
 * file.
 */
final class DataFile {
    private static final Path DATA = ScratchFile.DIRECTORY.resolve("data");
    private static final Path CURRENT = DATA.resolve("raft/00000000-0000-0000-0000-000000000001/current");
    private static final List<Path> FILES = List.of(
            DATA.resolve("run.json"),
            DATA.resolve("watermark"),
            DATA.resolve("peers.json"),
            CURRENT.resolve("raft-meta"),
            CURRENT.resolve("log_inprogress_0"),
            DATA.resolve("audit/audit-000000000001.jsonl"),
            CURRENT.resolve("raft-meta.conf"),
            CURRENT.resolve("log_0-2"));

    /** The number of readers that {@link #read} can call. */
    static final int READERS = 6;

    private DataFile() {}

    static void read(byte[] input) throws Exception {
        if (input.length == 0) {
            return;
        }
        Path file = FILES.get((input[0] & 0xff) % FILES.size());
        prepare();
        Files.write(file, Arrays.copyOfRange(input, 1, input.length));
        try {
            StateInspection.of(DATA);
            LogInspection.of(DATA, entry -> {});
            LogInspection.members(DATA);
            AuditVerification.of(DATA.resolve("audit"), List.of());
            AuditDoor.directory(DATA.resolve("audit"));
            Refusal.orResult(CommandException.class, () -> RecoverySource.ofDirectory(DATA));
        } finally {
            Files.delete(file);
        }
    }

    private static void prepare() throws IOException {
        Files.createDirectories(CURRENT);
        Files.createDirectories(DATA.resolve("audit"));
        try {
            new Identity("c", new MemberId("a", "0a0a0a0a0a0a0a0a")).create(new DataDirectory(DATA));
        } catch (FileAlreadyExistsException beforeThis) {
            return;
        }
    }
}
