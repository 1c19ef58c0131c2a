package io.raftkms.signer.signing.threshold;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.signing.threshold.Partners.Circle;
import io.raftkms.signer.signing.threshold.ShareRule.ShareRefusal;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Roster;
import io.raftkms.signer.signing.threshold.wire.ShareWire.RosterFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records which members received a share of each generation of one key, in {@code data/share-holders/}. This is the
 * only record that shows whether a removed member still holds a matching share. It is separate from the share file,
 * which 0.3.1 must be able to read after a rollback. Only the thread that changes share files may modify it.
 */
final class Rosters {
    private static final Logger LOG = LoggerFactory.getLogger(Rosters.class);

    /** Rosters of deleted shares are kept too, because an old share file can be restored. */
    private static final int PAST_GENERATIONS = 16;

    private final Path file;

    /** The newest first; null until the file is read. */
    private volatile List<Roster> rosters;

    Rosters(Path directory, ConsensusPublicKey key) {
        this.file = directory.resolve(key.hex());
    }

    /** Returns the roster of a share, or empty if no check has seen the share yet. Does not read the disk. */
    Optional<Roster> of(KeyShare share) {
        return Objects.requireNonNullElse(rosters, List.<Roster>of()).stream()
                .filter(roster -> roster.getPublicShare().equals(share.publicShare()))
                .findFirst();
    }

    /** The names of the members that may hold one of these generations and are no longer voters. */
    List<String> formerHolders(List<KeyShare> own, ClusterMember member) {
        return own.stream()
                .filter(_ -> member.caughtUp())
                .flatMap(share -> of(share).stream())
                .flatMap(roster -> Stream.concat(roster.getReceiversList().stream(), roster.getMayHoldList().stream()))
                .map(MemberId::parse)
                .filter(holder -> !member.group().isVoterWithKeys(holder))
                .map(MemberId::name)
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * The names of the other members that received this share's generation. A member that received an earlier generation
     * counts too if it has missed this generation, or was removed.
     */
    List<String> recipients(KeyShare share, ClusterMember member) {
        Roster own = of(share).orElseGet(Roster::getDefaultInstance);
        return Objects.requireNonNullElse(rosters, List.<Roster>of()).stream()
                .flatMap(roster -> roster.getReceiversList().stream())
                .filter(id -> own.getReceiversList().contains(id)
                        || own.getAbsentList().contains(id)
                        || !member.group().isVoterWithKeys(MemberId.parse(id)))
                .map(id -> MemberId.parse(id).name())
                .distinct()
                .toList();
    }

    /**
     * Adds the members that prove that they hold a matching share. For a share created by a split, every member is
     * included unless it has reported that it lacks the generation.
     */
    void update(List<KeyShare> own, Partners partners, ProvenHolders proofs) {
        load();
        for (Circle circle : partners.circles(own)) {
            Optional<Roster> known = of(circle.own());
            Set<String> seen = new TreeSet<>();
            for (MemberId other : partners.others()) {
                boolean mayHold = partners.holding(other)
                        .map(holding ->
                                holding.containsPublicShares(circle.own().generation()))
                        .orElse(true);
                boolean holds = circle.others().containsKey(other)
                        && proofs.isProven(
                                other, circle.others().get(other), circle.own().generation());
                if (known.isPresent() ? holds : mayHold) {
                    seen.add(other.toString());
                }
            }
            Roster before = known.orElseGet(() -> Roster.newBuilder()
                    .addAllMayHold(
                            partners.others().stream().map(MemberId::toString).toList())
                    .build());
            before.getReceiversList().forEach(seen::remove);
            if (known.isEmpty() || !seen.isEmpty()) {
                put(circle.own(), before.toBuilder().addAllReceivers(seen), own);
            }
        }
    }

    /**
     * Records the roster of a share durably.
     *
     * @param held the shares whose rosters must be kept
     * @throws ShareRefusal if the file cannot be written
     */
    void put(KeyShare share, Roster.Builder roster, List<KeyShare> held) {
        load();
        List<Roster> next = new ArrayList<>(
                List.of(roster.setPublicShare(share.publicShare()).build()));
        for (Roster old : rosters) {
            boolean needed = held.stream().anyMatch(one -> one.publicShare().equals(old.getPublicShare()));
            if (!old.getPublicShare().equals(share.publicShare()) && (needed || next.size() < PAST_GENERATIONS)) {
                next.add(old);
            }
        }
        write(next);
    }

    /** @throws ShareRefusal if the file cannot be written */
    void requireWritable() {
        load();
        write(rosters);
    }

    private void write(List<Roster> next) {
        try {
            if (!Files.isDirectory(file.getParent())) {
                DurableFiles.createDirectory(file.getParent());
            }
            DurableFiles.replace(
                    file, RosterFile.newBuilder().addAllRosters(next).build().toByteArray());
        } catch (IOException e) {
            throw new ShareRefusal(file + " cannot be written: " + e.getMessage());
        }
        rosters = List.copyOf(next);
    }

    private void load() {
        if (rosters != null) {
            return;
        }
        try {
            rosters = Files.exists(file) ? parse(Files.readAllBytes(file)) : List.of();
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("{} cannot be read and will be rebuilt from the current members: {}", file, e.getMessage());
            rosters = List.of();
        }
    }

    private static List<Roster> parse(byte[] content) throws IOException {
        List<Roster> read = RosterFile.parseFrom(content).getRostersList();
        read.forEach(roster -> roster.getReceiversList().forEach(MemberId::parse));
        return read;
    }
}
