package io.raftkms.signer.fuzz;

import io.raftkms.consensus.storage.StoreDoor;
import io.raftkms.signer.service.audit.AuditAnchor;
import io.raftkms.signer.service.audit.AuditDoor;
import java.util.List;

/** Decoders of the files in a data directory. */
final class DataDirectoryDecoders {
    private DataDirectoryDecoders() {}

    static List<Decoder> all() {
        String store = "consensus.storage.";
        return List.of(
                Decoder.of(
                        "identityFile",
                        "identity.json; the checksum recomputed",
                        StoreDoor::identity,
                        store + "Identity",
                        store + "CheckedJson"),
                Decoder.of("runFile", "run.json; the checksum recomputed", StoreDoor::run, store + "RunRecord"),
                Decoder.of("peersFile", "peers.json; the checksum recomputed", StoreDoor::peers, store + "PeersFile"),
                Decoder.of(
                        "membersFile",
                        "members.json; the checksum recomputed",
                        StoreDoor::members,
                        store + "MembersFile"),
                Decoder.of(
                        "watermark",
                        "the watermark; its checksums recomputed",
                        StoreDoor::watermark,
                        store + "WatermarkFile",
                        store + "Watermark"),
                Decoder.of(
                        "guesses",
                        "the record of signed guesses; its checksums recomputed",
                        StoreDoor::guesses,
                        store + "SignedGuesses"),
                Decoder.of("voteFile", "Ratis' vote file", StoreDoor::vote, store + "VoteDirectoryFsync"),
                Decoder.of(
                                "dataFile",
                                "any of these, the log, the group file and the audit, as inspection and recovery read them",
                                DataFile::read,
                                store + "StateInspection",
                                store + "LogInspection",
                                store + "LogScan",
                                "signer.service.audit.AuditVerification",
                                "signer.service.audit.AuditWriter")
                        .readTimes(DataFile.READERS),
                Decoder.of(
                        "auditLine",
                        "the audit; the hash recomputed",
                        AuditDoor::line,
                        "signer.service.audit.AuditLine"),
                Decoder.of(
                        "anchor",
                        "the audit's anchor",
                        bytes -> ScratchFile.with(
                                "anchor",
                                bytes,
                                file -> Refusal.orResult(IllegalArgumentException.class, () -> AuditAnchor.read(file))),
                        "signer.service.audit.AuditAnchor"));
    }
}
