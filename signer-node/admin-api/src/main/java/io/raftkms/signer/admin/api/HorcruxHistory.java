package io.raftkms.signer.admin.api;

import io.raftkms.consensus.rule.KeyState;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the members have seen of the Horcrux from which one key comes: the last import and the last check of each member.
 * Histories merge in any order, so the members can exchange them without the Raft log.
 *
 * <p>A check shows that a cosigner has left only if it is newer than every import, was made at the key's present mark, and
 * is younger than {@link #CHECK_LIFETIME}. After an import, a seal or a long wait, the shard may be back.
 */
@NullMarked
public record HorcruxHistory(List<Entry<Import>> imports, List<Entry<Check>> checks) {
    public static final HorcruxHistory NONE = new HorcruxHistory(List.of(), List.of());

    public static final Duration CHECK_LIFETIME = Duration.ofHours(1);

    /**
     * @param serial above that of every entry that a majority had before; 0 for an import by 0.4.0
     * @param timeMs since the epoch, by the member's clock
     * @param mark the key's mark at that time; null if the key was not enrolled
     */
    public record Entry<T>(String member, long serial, long timeMs, LedgerReport.@Nullable Mark mark, T seen) {
        public Entry {
            Objects.requireNonNull(member);
            Objects.requireNonNull(seen);
        }

        private boolean wasMadeAt(Optional<KeyState> key) {
            return Optional.ofNullable(mark).equals(markOf(key));
        }
    }

    /**
     * A member got a shard or key of Horcrux. All paths are absolute, and belong to that member's host.
     *
     * @param keyFile null if the shard came without its home
     * @param home null if it is not known
     * @param threshold 0 for a whole key, or if it is not known
     * @param configuration the member's own file, for advice; null if it is not known
     */
    public record Import(
            @Nullable String keyFile,
            @Nullable String home,
            int threshold,
            @Nullable String configuration) {
        public Import {
            keyFile = printable(keyFile);
            home = printable(home);
            configuration = printable(configuration);
        }

        /** The home, or else the key's directory, which is the home by default. */
        public Optional<String> likelyHome() {
            return Optional.ofNullable(home)
                    .or(() -> Optional.ofNullable(keyFile)
                            .map(file -> Path.of(file).getParent())
                            .map(Path::toString));
        }

        private static @Nullable String printable(@Nullable String path) {
            return path == null ? null : path.replaceAll("\\p{Cc}", "?");
        }
    }

    /**
     * A command has looked at a cosigner's home.
     *
     * @param left whether the cosigner has the shard neither on disk nor in memory
     * @param homeId equal for two checks of the same directory on the same host
     * @param needed how many cosigners must leave, according to that home's configuration
     */
    public record Check(boolean left, String homeId, int needed) {
        public Check {
            Objects.requireNonNull(homeId);
        }
    }

    public HorcruxHistory {
        imports = newestOfEachMember(imports);
        checks = newestOfEachMember(checks);
    }

    /** Of 0.4.0, which kept only the key's path, and only on the member that imported it. */
    public static HorcruxHistory ofOrigin(String member, @Nullable ChainOrigin origin) {
        if (origin == null || origin.horcruxKey() == null) {
            return NONE;
        }
        Import seen = new Import(origin.horcruxKey(), null, 0, null);
        return new HorcruxHistory(List.of(new Entry<>(member, 0, 0, null, seen)), List.of());
    }

    public HorcruxHistory and(HorcruxHistory other) {
        return new HorcruxHistory(
                Stream.concat(imports.stream(), other.imports.stream()).toList(),
                Stream.concat(checks.stream(), other.checks.stream()).toList());
    }

    /** A shard that comes without its home does not erase the home that the member knows. */
    public HorcruxHistory with(String member, Import seen, Optional<KeyState> key, Instant now) {
        Import kept = importOf(member)
                .filter(_ -> seen.keyFile() == null)
                .map(earlier -> new Import(earlier.keyFile(), earlier.home(), seen.threshold(), seen.configuration()))
                .orElse(seen);
        return and(new HorcruxHistory(List.of(next(member, kept, key, now)), List.of()));
    }

    public HorcruxHistory with(String member, Check seen, Optional<KeyState> key, Instant now) {
        return and(new HorcruxHistory(List.of(), List.of(next(member, seen, key, now))));
    }

    public Optional<Import> importOf(String member) {
        return imports.stream()
                .filter(entry -> entry.member().equals(member))
                .map(Entry::seen)
                .findFirst();
    }

    /**
     * Empty unless Horcrux is the key's current old signer.
     *
     * @param key empty if the key is not enrolled
     */
    public Optional<HorcruxCosigners> cosigners(Optional<KeyState> key, Instant now) {
        if (!isOldSigner(key)) {
            return Optional.empty();
        }
        List<Entry<Check>> departures = departures(key, now);
        List<String> left = departures.stream().map(Entry::member).toList();
        int needed = recentChecks(key, now)
                .mapToInt(check -> check.seen().needed())
                .max()
                .orElse(0);
        List<HorcruxCosigners.Home> remaining = imports.stream()
                .filter(entry -> !left.contains(entry.member()))
                .map(entry -> new HorcruxCosigners.Home(
                        entry.member(),
                        entry.seen().likelyHome().orElse(null),
                        entry.seen().configuration()))
                .toList();
        return Optional.of(new HorcruxCosigners(left, needed, remaining));
    }

    /** The member whose check counts for this home. */
    public Optional<String> leftBy(String homeId, Optional<KeyState> key, Instant now) {
        return departures(key, now).stream()
                .filter(check -> check.seen().homeId().equals(homeId))
                .map(Entry::member)
                .findFirst();
    }

    private boolean isOldSigner(Optional<KeyState> key) {
        if (key.isPresent() && !key.get().sealed()) {
            return false;
        }
        boolean signedHere = key.filter(HorcruxHistory::hasSigned).isPresent();
        return entries().anyMatch(entry -> !signedHere || entry.wasMadeAt(key));
    }

    /**
     * Whether the key has surely signed since its last takeover. A reservation at or below the horizon may come from an
     * imported state file.
     */
    private static boolean hasSigned(KeyState key) {
        return key.recent().full()
                || key.reservations().stream()
                        .anyMatch(reservation -> reservation.at().compareTo(key.horizon()) > 0);
    }

    /** Each home counts once, also if two members have checked it at the same time. */
    private List<Entry<Check>> departures(Optional<KeyState> key, Instant now) {
        Set<String> homes = new HashSet<>();
        List<Entry<Check>> departures = new ArrayList<>();
        for (Entry<Check> check : recentChecks(key, now).toList()) {
            if (check.seen().left() && homes.add(check.seen().homeId())) {
                departures.add(check);
            }
        }
        return departures;
    }

    /** The members' clocks differ, so a check from the near future is recent too. */
    private Stream<Entry<Check>> recentChecks(Optional<KeyState> key, Instant now) {
        long lastImport = imports.stream().mapToLong(Entry::serial).max().orElse(0);
        return checks.stream()
                .filter(check -> check.serial() > lastImport && check.wasMadeAt(key))
                .filter(check -> Duration.between(Instant.ofEpochMilli(check.timeMs()), now)
                                .abs()
                                .compareTo(CHECK_LIFETIME)
                        < 0);
    }

    private <T> Entry<T> next(String member, T seen, Optional<KeyState> key, Instant now) {
        long serial = entries().mapToLong(Entry::serial).max().orElse(0) + 1;
        return new Entry<>(member, serial, now.toEpochMilli(), markOf(key).orElse(null), seen);
    }

    private Stream<Entry<?>> entries() {
        return Stream.concat(imports.stream(), checks.stream());
    }

    private static Optional<LedgerReport.Mark> markOf(Optional<KeyState> key) {
        return key.map(state -> LedgerReport.Mark.of(state.mark()));
    }

    private static <T> List<Entry<T>> newestOfEachMember(List<Entry<T>> entries) {
        Comparator<Entry<T>> age =
                Comparator.<Entry<T>>comparingLong(Entry::serial).thenComparingLong(Entry::timeMs);
        Map<String, Entry<T>> newest = new TreeMap<>();
        entries.stream().sorted(age).forEach(entry -> newest.put(entry.member(), entry));
        return List.copyOf(newest.values());
    }
}
