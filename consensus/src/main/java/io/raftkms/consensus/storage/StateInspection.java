package io.raftkms.consensus.storage;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.ledger.Snapshot;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.storage.CheckedJson.DamagedFileException;
import io.raftkms.consensus.storage.VoteDirectoryFsync.VoteFile;
import io.raftkms.consensus.storage.VoteDirectoryFsync.VoteNames;
import io.raftkms.consensus.storage.WatermarkFile.WatermarkLayout;
import io.raftkms.consensus.storage.WatermarkFile.WatermarkSlot;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads the content of a data directory file by file, so that a damaged file does not hide the others. Writes nothing
 * and takes no lock, so it can inspect a running member; files that the member is currently writing can then look torn.
 *
 * @param holder the process id of the member that runs on this directory, if the system reports it
 * @param peers the content of peers.json, as JSON
 * @param groups the Raft groups; a member has one
 */
public record StateInspection(
        Path directory,
        Optional<Long> holder,
        Found<Identity> identity,
        Found<RunRecord> run,
        Found<List<Mark>> watermark,
        Found<String> peers,
        List<Group> groups) {

    /**
     * A record of the watermark.
     *
     * @param name the name of the key, a hash of chain and public key, in hexadecimal
     * @param chainId the chain of the key, if the snapshot contains the key
     * @param signBytesSha256 hex; zeros for a floor
     */
    public record Mark(
            String name, Optional<String> chainId, HeightRoundStep at, String signBytesSha256, LogPosition entry) {
        public static String nameOf(KeyId key) {
            return hex(WatermarkSlot.nameOf(key));
        }
    }

    /** The files of one Raft group. */
    public record Group(String name, Found<Vote> vote, Found<SnapshotView> snapshot) {}

    /** The content of the Raft vote file. */
    public record Vote(long term, String votedFor) {}

    /** The newest snapshot. */
    public record SnapshotView(String file, Snapshot snapshot) {}

    /** True if the directory contains any file of a member. */
    public boolean isDataDirectory() {
        return identity.value().isPresent()
                || identity.damage().isPresent()
                || run.value().isPresent()
                || !groups.isEmpty();
    }

    /** Descriptions of everything that cannot be read. */
    public List<String> damages() {
        List<String> damages = new ArrayList<>();
        identity.damage().ifPresent(damages::add);
        run.damage().ifPresent(damages::add);
        watermark.damage().ifPresent(damages::add);
        peers.damage().ifPresent(damages::add);
        for (Group group : groups) {
            group.vote().damage().ifPresent(damages::add);
            group.snapshot().damage().ifPresent(damages::add);
        }
        return damages;
    }

    public static StateInspection of(Path given) throws IOException {
        DataDirectory directory = new DataDirectory(given);
        List<Group> groups = new ArrayList<>();
        List<KeyState> keys = new ArrayList<>();
        for (RaftFiles files : groups(directory)) {
            Found<SnapshotView> snapshot = snapshot(files);
            snapshot.value()
                    .ifPresent(view -> keys.addAll(view.snapshot().state().keys()));
            groups.add(new Group(files.groupDirectory().getFileName().toString(), vote(files), snapshot));
        }
        Found<Identity> identity = identity(directory);
        return new StateInspection(
                directory.root(),
                directory.process().writer().map(ProcessHandle::pid),
                identity,
                run(directory),
                watermark(directory, identity, keys),
                peers(directory),
                List.copyOf(groups));
    }

    static List<RaftFiles> groups(DataDirectory directory) throws IOException {
        List<RaftFiles> groups = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory.raft(), Files::isDirectory)) {
            for (Path group : entries) {
                if (Files.isDirectory(group.resolve("current"))) {
                    groups.add(new RaftFiles(group.resolve("current")));
                }
            }
        } catch (NoSuchFileException | java.nio.file.NotDirectoryException _) {
            return List.of();
        }
        return groups;
    }

    private static Found<Identity> identity(DataDirectory directory) {
        try {
            return Found.of(Identity.read(directory, true));
        } catch (MemberFaultException e) {
            return e.fault() == MessageCode.IDENTITY_MISSING ? Found.missing() : Found.damaged(e.getMessage());
        }
    }

    private static Found<RunRecord> run(DataDirectory directory) {
        try {
            return RunRecord.read(directory).map(Found::of).orElseGet(Found::missing);
        } catch (MemberFaultException e) {
            return Found.damaged(e.getMessage());
        }
    }

    private static Found<List<Mark>> watermark(DataDirectory directory, Found<Identity> identity, List<KeyState> keys) {
        Path file = directory.watermark();
        if (identity.value().isEmpty()) {
            return Files.exists(file)
                    ? Found.damaged("The watermark " + file + " cannot be read without the member's identity file.")
                    : Found.missing();
        }
        try {
            Map<com.google.protobuf.ByteString, WatermarkSlot> slots =
                    WatermarkLayout.decode(identity.value().get(), Files.readAllBytes(file));
            return Found.of(
                    slots.values().stream().map(slot -> mark(slot, keys)).toList());
        } catch (NoSuchFileException _) {
            return Found.missing();
        } catch (DamagedFileException | IOException e) {
            return Found.damaged("The watermark " + file + " cannot be read: " + e.getMessage() + ".");
        }
    }

    private static Mark mark(WatermarkSlot slot, List<KeyState> keys) {
        Optional<String> chain = keys.stream()
                .filter(key -> WatermarkSlot.nameOf(key.key()).equals(slot.key()))
                .map(key -> key.key().chainId())
                .findFirst();
        return new Mark(hex(slot.key()), chain, slot.at(), hex(slot.digest()), slot.entry());
    }

    private static String hex(com.google.protobuf.ByteString bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray());
    }

    private static Found<String> peers(DataDirectory directory) {
        Path file = directory.root().resolve("peers.json");
        try {
            ObjectNode fields = CheckedJson.decode(Files.readAllBytes(file));
            return Found.of(fields.toString());
        } catch (NoSuchFileException _) {
            return Found.missing();
        } catch (DamagedFileException | IOException e) {
            return Found.damaged(file + " cannot be read: " + e.getMessage() + ".");
        }
    }

    private static Found<Vote> vote(RaftFiles files) {
        try {
            VoteFile vote = VoteFile.read(VoteNames.selected(files));
            return Found.of(new Vote(vote.term(), vote.votedFor()));
        } catch (NoSuchFileException _) {
            return Found.missing();
        } catch (DamagedFileException | IOException e) {
            return Found.damaged("The Raft vote file " + files.voteFile() + " cannot be read: " + e.getMessage() + ".");
        }
    }

    private static Found<SnapshotView> snapshot(RaftFiles files) throws IOException {
        Optional<RaftFiles.Snapshot> newest = files.newestSnapshot();
        if (newest.isEmpty()) {
            return Found.missing();
        }
        try {
            return Found.of(
                    new SnapshotView(newest.get().file().getFileName().toString(), LogScan.readSnapshot(newest.get())));
        } catch (MemberFaultException e) {
            return Found.damaged(e.getMessage());
        }
    }

    /**
     * The result of inspecting one file.
     *
     * @param value its content; empty if the file is missing or damaged
     * @param damage why the file cannot be read; empty if it is missing or intact
     */
    public record Found<T>(Optional<T> value, Optional<String> damage) {
        static <T> Found<T> of(T value) {
            return new Found<>(Optional.of(value), Optional.empty());
        }

        static <T> Found<T> missing() {
            return new Found<>(Optional.empty(), Optional.empty());
        }

        static <T> Found<T> damaged(String why) {
            return new Found<>(Optional.empty(), Optional.of(why));
        }
    }
}
