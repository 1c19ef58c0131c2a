package io.raftkms.signer.operator.recovery;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ledger.Snapshot;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.consensus.storage.LogInspection;
import io.raftkms.consensus.storage.RunRecord;
import io.raftkms.consensus.storage.SavedFile;
import io.raftkms.consensus.storage.StateInspection;
import io.raftkms.protocol.Sha256;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.RecoveryRecord;
import io.raftkms.signer.home.definitions.SalvagedDefinitions;
import io.raftkms.signer.marks.export.Bundle;
import io.raftkms.signer.marks.export.SignedBundle;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one source of a recovery contains.
 *
 * @param kind data directory or bundle
 * @param member the member that it comes from, as {@code name#nonce}
 * @param sha256 hash over everything that was read, lower-case hex; equal copies have equal hashes
 * @param upTo how far the source goes, as text for people
 * @param keys the keys that the source names
 * @param marks records of the watermark, which names its keys only by a hash
 * @param members the cluster's members according to the source
 * @param damages the parts that could not be read; empty if there are none
 * @param votes when the keys voted at which height
 * @param withoutStateFile the keys whose mark only RPC could confirm
 * @param definitions of chains and relays, signed but not verified
 * @param lastIndex of the last log entry that the source has
 * @param committedIndex of the last entry that is provably committed; -1 unless the source is intact and comes from a
 *     member with keys
 */
public record RecoverySource(
        Path path,
        Kind kind,
        String clusterId,
        String member,
        String sha256,
        String upTo,
        List<SeenKey> keys,
        List<UnnamedMark> marks,
        List<LogInspection.Known> members,
        List<String> damages,
        VoteTimes votes,
        Set<KeyId> withoutStateFile,
        List<ByteString> definitions,
        long lastIndex,
        long committedIndex) {

    /** What this source says about a key, without a seal or pause about which a later source knows better. */
    SeenKey withoutOutdatedStop(List<RecoverySource> sources, SeenKey key) {
        boolean outdated = sources.stream()
                .anyMatch(later -> later.committedIndex > lastIndex
                        && later.keys.stream().anyMatch(known -> known.key().equals(key.key())));
        return outdated ? key.stopped(false, Optional.empty()) : key;
    }

    RecoveryRecord.SourceUsed used() {
        return new RecoveryRecord.SourceUsed(path.toString(), kind.toString(), member, sha256, upTo, damages);
    }

    /** A revocation needs no leader, so the log may lack it. */
    boolean hasRevoked(String relay) {
        Path file = new DataDirectory(path).revokedRelays();
        try {
            return Files.exists(file)
                    && SavedFile.text(file).lines().map(String::strip).anyMatch(relay::equals);
        } catch (IOException _) {
            return true;
        }
    }

    /** The members in the newest source that names any. An older source still names members that were removed since. */
    static Set<MemberId> newestMembers(List<RecoverySource> sources) {
        return sources.stream()
                .filter(source -> !source.members().isEmpty())
                .max(Comparator.comparingLong(RecoverySource::lastIndex))
                .stream()
                .flatMap(source -> source.members().stream())
                .map(LogInspection.Known::id)
                .collect(Collectors.toSet());
    }

    /** The kinds of source. */
    enum Kind {
        DATA_DIRECTORY,
        BUNDLE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /** @param name hash of chain and key, in hex */
    record UnnamedMark(String name, HeightRoundStep at) {}

    public RecoverySource {
        keys = List.copyOf(keys);
        marks = List.copyOf(marks);
        members = List.copyOf(members);
        damages = List.copyOf(damages);
        withoutStateFile = Set.copyOf(withoutStateFile);
        definitions = List.copyOf(definitions);
    }

    /**
     * What one source says about a key.
     *
     * @param highest highest position at which the key may have signed, according to the source
     * @param sealed whether another signer may have the key
     * @param pause its pause, from any height on
     * @param signBytes what is reserved at the highest position; logs that have diverged can have different bytes
     */
    record SeenKey(
            KeyId key, HeightRoundStep highest, boolean sealed, Optional<Pause> pause, Set<ByteString> signBytes) {
        SeenKey(KeyId key, HeightRoundStep highest, boolean sealed, Optional<Pause> pause) {
            this(key, highest, sealed, pause, Set.of());
        }

        /** A key that is neither sealed nor paused. */
        static SeenKey at(KeyId key, HeightRoundStep highest) {
            return new SeenKey(key, highest, false, Optional.empty());
        }

        SeenKey stopped(boolean isSealed, Optional<Pause> itsPause) {
            return new SeenKey(key, highest, isSealed, itsPause, signBytes);
        }

        public SeenKey {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(highest, "highest");
        }

        /** Combines two statements to the stricter one: the higher position, and a seal or pause in either. */
        SeenKey mergedWith(SeenKey other) {
            HeightRoundStep higher = highest.compareTo(other.highest) >= 0 ? highest : other.highest;
            return new SeenKey(
                    key,
                    higher,
                    sealed || other.sealed,
                    Stream.concat(pause.stream(), other.pause.stream()).reduce(Pause::and),
                    Stream.of(this, other)
                            .filter(seen -> seen.highest.equals(higher))
                            .flatMap(seen -> seen.signBytes.stream())
                            .collect(Collectors.toUnmodifiableSet()));
        }
    }

    /**
     * Reads a bundle that the lost cluster has exported. The bundle does not contain what was signed after it was made.
     *
     * @param ca CA certificate of the lost cluster
     * @throws CommandException {@code RECOVERY_SOURCE_UNUSABLE} if the file is not a bundle of that cluster, or was
     *     changed
     */
    static RecoverySource ofBundle(Path file, X509Certificate ca) {
        try {
            byte[] content = SignedBundle.content(file);
            Bundle bundle = SignedBundle.verify(content, ca);
            LedgerWalk walk =
                    new LedgerWalk(Optional.of(new Snapshot(bundle.state(), 0, bundle.index())), false, bundle.index());
            return new RecoverySource(
                    file,
                    Kind.BUNDLE,
                    bundle.clusterId(),
                    bundle.member(),
                    Sha256.hex(content),
                    "entry " + bundle.index() + ", made at " + bundle.madeAt(),
                    walk.keys(),
                    List.of(),
                    List.of(),
                    List.of(),
                    walk.votes(),
                    walk.withoutStateFile(),
                    walk.definitions(),
                    walk.lastIndex(),
                    MemberId.parse(bundle.member()).isWitness() ? -1 : bundle.index());
        } catch (IOException e) {
            throw unusable(file, "it cannot be read: " + e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw unusable(file, e.getMessage(), e);
        }
    }

    /**
     * Reads snapshot, log and watermark in a data directory of the lost cluster, or in a copy of one. Parts that cannot be
     * read are listed as damages. Changes nothing in the directory.
     *
     * @throws CommandException {@code RECOVERY_SOURCE_UNUSABLE} if it is not clear which member the directory belongs
     *     to, {@code RECOVERY_MEMBER_ANSWERS} if a member is using it
     */
    public static RecoverySource ofDirectory(Path data) {
        try {
            StateInspection state = StateInspection.of(data);
            Identity owner = state.identity()
                    .value()
                    .orElseThrow(() -> unusable(
                            data,
                            state.identity()
                                    .damage()
                                    .orElse(
                                            "it is not a member's data directory, because it contains no identity.json"),
                            null));
            if (state.holder().isPresent() || new DataDirectory(data).isLocked()) {
                throw new CommandException(
                        MessageCode.RECOVERY_MEMBER_ANSWERS,
                        state.holder().map(id -> "process " + id).orElse("a process") + " is still using "
                                + state.directory());
            }
            return read(state, owner);
        } catch (IOException e) {
            throw unusable(data, "it cannot be read: " + e.getMessage(), e);
        }
    }

    private static RecoverySource read(StateInspection state, Identity owner) throws IOException {
        Path data = state.directory();
        List<String> damages = new ArrayList<>(state.damages());
        if (state.groups().size() > 1) {
            damages.add(data + " has " + state.groups().size() + " Raft groups, but a member must have exactly one");
        }
        Optional<StateInspection.Group> group = state.groups().stream().findFirst();
        long committed = committedIn(state);
        LedgerWalk walk = new LedgerWalk(
                group.flatMap(one -> one.snapshot().value()).map(StateInspection.SnapshotView::snapshot),
                group.flatMap(one -> one.snapshot().damage()).isPresent(),
                committed);
        damages.addAll(LogInspection.of(data, walk::accept).damages());
        walk.damages().forEach(damage -> damages.add(data + ": " + damage));
        if (group.isEmpty() && state.run().value().filter(run -> run.raftHeld()).isPresent()) {
            damages.add(data + " has lost its Raft directory");
        }
        state.run()
                .value()
                .flatMap(run -> run.lastApplied())
                .filter(applied -> applied.index() > walk.lastIndex())
                .ifPresent(applied -> damages.add(data + " ends at entry " + walk.lastIndex()
                        + ", but run.json says that its member had applied entry " + applied.index()));
        if (state.watermark().value().isEmpty()
                && state.run().value().filter(run -> run.marks() > 0).isPresent()) {
            damages.add(data + " has lost its watermark");
        }
        return new RecoverySource(
                data,
                Kind.DATA_DIRECTORY,
                owner.clusterId(),
                owner.member().toString(),
                digest(data),
                walk.upTo(),
                walk.keys(),
                state.watermark().value().orElse(List.of()).stream()
                        .map(mark -> new UnnamedMark(mark.name(), mark.at()))
                        .toList(),
                LogInspection.members(data),
                damages.stream().distinct().toList(),
                walk.votes(),
                walk.withoutStateFile(),
                Stream.concat(
                                walk.definitions().stream(),
                                SalvagedDefinitions.acceptedIn(new DataDirectory(data)).stream())
                        .distinct()
                        .toList(),
                walk.lastIndex(),
                damages.isEmpty() && !owner.member().isWitness() && !LogInspection.isListener(data, owner.member())
                        ? Math.min(committed, walk.lastIndex())
                        : -1);
    }

    /** A member applies only committed entries, and records in three places how far it has come. */
    private static long committedIn(StateInspection state) {
        List<Long> applied = new ArrayList<>(List.of(-1L));
        state.run().value().flatMap(RunRecord::lastApplied).ifPresent(entry -> applied.add(entry.index()));
        state.watermark()
                .value()
                .orElse(List.of())
                .forEach(mark -> applied.add(mark.entry().index()));
        state.groups()
                .forEach(group -> group.snapshot()
                        .value()
                        .ifPresent(view -> applied.add(view.snapshot().index())));
        return Collections.max(applied);
    }

    /** SHA-256 over the names and contents of the files, so that a record can say which copy was read. */
    private static String digest(Path directory) throws IOException {
        MessageDigest digest = Sha256.digest();
        List<Path> files;
        try (Stream<Path> all = Files.walk(directory)) {
            files = all.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                    // The audit is large, and not a source for a recovery.
                    .filter(file -> !directory.relativize(file).startsWith("audit"))
                    .sorted()
                    .toList();
        }
        for (Path file : files) {
            digest.update(directory.relativize(file).toString().getBytes(StandardCharsets.UTF_8));
            digest.update((byte) 0);
            MessageDigest content = Sha256.digest();
            try (InputStream in = new DigestInputStream(Files.newInputStream(file), content)) {
                in.transferTo(OutputStream.nullOutputStream());
            }
            digest.update(content.digest());
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    private static CommandException unusable(Path source, String why, Exception cause) {
        return new CommandException(MessageCode.RECOVERY_SOURCE_UNUSABLE, source + ": " + why, cause);
    }
}
