package io.raftkms.signer.fuzz;

import io.raftkms.consensus.storage.StoreDoor;
import io.raftkms.signer.home.audit.AuditAnchor;
import io.raftkms.signer.home.audit.AuditDoor;
import java.util.List;

/** Decoders of the files in a data directory. */
final class DataDirectoryDecoders {
    private DataDirectoryDecoders() {}

    static List<Decoder> all() {
        String store = "consensus.storage.";
        return List.of(
                Decoder.of(
                        "identityFile",
                        "identity.json, with a valid checksum",
                        StoreDoor::identity,
                        store + "Identity",
                        store + "CheckedJson"),
                Decoder.of("runFile", "run.json, with a valid checksum", StoreDoor::run, store + "RunRecord"),
                Decoder.of("peersFile", "peers.json, with a valid checksum", StoreDoor::peers, store + "PeersFile"),
                Decoder.of(
                        "membersFile",
                        "members.json, with a valid checksum",
                        StoreDoor::members,
                        store + "MembersFile"),
                Decoder.of(
                        "trustFile",
                        "trust.json or a member's report, with a valid checksum",
                        StoreDoor::trust,
                        store + "TrustFile",
                        "consensus.tls.MemberTrust",
                        "consensus.tls.UsedCertificate"),
                Decoder.of(
                        "watermark",
                        "the watermark, with valid checksums",
                        StoreDoor::watermark,
                        store + "WatermarkFile",
                        store + "Watermark"),
                Decoder.of(
                        "guesses",
                        "the record of signed guesses, with valid checksums",
                        StoreDoor::guesses,
                        store + "SignedGuesses"),
                Decoder.of("voteFile", "Ratis' vote file", StoreDoor::vote, store + "VoteDirectoryFsync"),
                Decoder.of(
                                "dataFile",
                                "the files in `data/` that the inspection and recovery commands read",
                                DataFile::read,
                                store + "StateInspection",
                                store + "LogInspection",
                                store + "LogScan",
                                store + "TornTail",
                                "signer.home.audit.AuditVerification",
                                "signer.daemon.audit.AuditTail")
                        .readTimes(DataFile.READERS),
                Decoder.of(
                        "auditLine",
                        "a line of the audit log, with a valid hash",
                        AuditDoor::line,
                        "signer.home.audit.AuditLine"),
                Decoder.of(
                        "anchor",
                        "the audit log's anchor file",
                        bytes -> ScratchFile.with(
                                "anchor",
                                bytes,
                                file -> Refusal.orResult(IllegalArgumentException.class, () -> AuditAnchor.read(file))),
                        "signer.home.audit.AuditAnchor"));
    }
}
