package io.raftkms.signer.operator.recovery;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.storage.StateInspection;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.KeyFloor;
import io.raftkms.signer.marks.plan.RecoveryRule;
import io.raftkms.signer.operator.recovery.RecoverySource.SeenKey;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Computes floors above everything that was signed according to any source: the maximum over all sources, plus the
 * operator's margin for signatures that no source contains.
 *
 * @param keys in ascending order
 * @param unnamed records from watermarks that belong to none of these keys, because no source names their key
 */
public record Floors(List<RecoveredKey> keys, List<RecoverySource.UnnamedMark> unnamed) {
    /** Largest margin in heights; a larger one is a typing error. */
    public static final long MAX_MARGIN = 10_000_000;

    public Floors {
        keys = List.copyOf(keys);
        unnamed = List.copyOf(unnamed);
    }

    private record Highest(SeenKey key, Path from) {
        private Highest and(SeenKey other, Path path) {
            return new Highest(key.mergedWith(other), other.highest().compareTo(key.highest()) > 0 ? path : from);
        }
    }

    /**
     * @param margin heights, from 1 to {@link #MAX_MARGIN}
     * @throws CommandException {@code RECOVERY_SOURCE_FOREIGN} if the sources are of different clusters, {@code
     *     RECOVERY_NOTHING_FOUND} if none knows a key, {@code RECOVERY_FLOOR_OVERFLOW}
     */
    public static Floors of(List<RecoverySource> sources, long margin) {
        if (margin < 1 || margin > MAX_MARGIN) {
            throw new IllegalArgumentException(
                    "the margin must be from 1 to " + MAX_MARGIN + " heights, not " + margin);
        }
        return withMargin(sources, margin);
    }

    /** As {@link #of}, but each floor is only a lower bound, which the chain's height has to replace. */
    public static Floors lowerBounds(List<RecoverySource> sources) {
        return withMargin(sources, 0);
    }

    private static Floors withMargin(List<RecoverySource> sources, long margin) {
        requireOneCluster(sources);
        Map<KeyId, Highest> highest = new TreeMap<>();
        for (RecoverySource source : sources) {
            for (SeenKey seen : source.keys()) {
                SeenKey key = source.withoutOutdatedStop(sources, seen);
                highest.merge(
                        key.key(), new Highest(key, source.path()), (before, _) -> before.and(key, source.path()));
            }
        }
        List<RecoverySource.UnnamedMark> unnamed = addWatermarks(sources, highest);
        if (highest.isEmpty()) {
            throw new CommandException(
                    MessageCode.RECOVERY_NOTHING_FOUND,
                    "no source contains a key; " + unnamed.size() + " watermark records could not be matched to a key");
        }
        return new Floors(
                highest.values().stream().map(one -> recovered(one, margin)).toList(), unnamed);
    }

    /** A cluster can be lost after its ledger has switched keys, and before the definition has followed. */
    public ChainDefinition inEffect(ChainDefinition chain) {
        return chain.rotated()
                .filter(after -> keys.stream().anyMatch(key -> key.key().equals(after.key())))
                .orElse(chain);
    }

    /** The same floors, with these keys sealed. */
    public Floors sealing(Predicate<KeyId> sealed) {
        return new Floors(
                keys.stream()
                        .map(key -> sealed.test(key.key()) ? key.asSealed() : key)
                        .toList(),
                unnamed);
    }

    /**
     * The same floors, but without a margin on a chain that is halted and waits for this validator.
     *
     * @param waitsAt the height that the chain is trying to decide
     * @param seen the votes that a node has of a key at that height
     * @throws CommandException {@code CHAIN_NOT_WAITING} if a source shows that a key cannot sign at that height
     */
    public Floors waiting(String chainId, long waitsAt, Function<KeyId, List<HeightRoundStep>> seen) {
        List<RecoveredKey> all = new ArrayList<>();
        for (RecoveredKey key : keys) {
            if (key.sealed() || !key.key().chainId().equals(chainId)) {
                all.add(key);
                continue;
            }
            if (key.highest().nextHeight() > waitsAt) {
                throw new CommandException(
                        MessageCode.CHAIN_NOT_WAITING,
                        "chain " + chainId + " cannot be waiting for this key at height " + waitsAt + ", because "
                                + key.highestFrom() + " already has the mark "
                                + key.highest().asMark());
            }
            List<HeightRoundStep> known = new ArrayList<>(seen.apply(key.key()));
            known.addAll(List.of(key.highest(), HeightRoundStep.endOf(waitsAt - 1)));
            all.add(new RecoveredKey(
                    key.key(),
                    key.highest(),
                    key.highestFrom(),
                    Collections.max(known),
                    false,
                    key.pause(),
                    false,
                    Optional.empty()));
        }
        return new Floors(all, unnamed);
    }

    /**
     * Finds the chains that have probably passed their floors, because the lost cluster went on after the sources were
     * made. Their floors become lower bounds: a margin that covered an idle or a fast chain would stop the others for weeks.
     *
     * @param chainId the chain whose height may be known
     * @param known its height by now, if somebody knows better than the votes in the sources
     * @throws CommandException {@code RECOVERY_MARGIN_SMALL} if the margin covers no chain, or misses the known height
     */
    public Floors comparedWithChains(List<RecoverySource> sources, Instant now, String chainId, OptionalLong known) {
        VoteTimes votes = VoteTimes.of(sources);
        List<Failure> low = new ArrayList<>();
        List<RecoveredKey> compared = new ArrayList<>();
        long signing = keys.stream().filter(key -> !key.sealed()).count();
        boolean missesKnown = false;
        for (RecoveredKey key : keys) {
            String chain = key.key().chainId();
            Optional<VoteTimes.Estimate> estimate = votes.estimate(chain, now);
            boolean told = known.isPresent() && chain.equals(chainId);
            long height = told
                    ? known.getAsLong()
                    : estimate.map(VoteTimes.Estimate::height).orElse(0L);
            boolean passed = !key.sealed() && !key.lowerBound() && key.floorHeight() < height;
            compared.add(passed ? key.asLowerBound() : key);
            if (passed) {
                missesKnown |= told;
                String why = told
                        ? "chain " + chain + " is at height " + height
                        : "chain " + chain + " is probably at height " + height + " by now: " + estimate.orElseThrow();
                low.add(Failure.of(
                        MessageCode.RECOVERY_MARGIN_SMALL,
                        why + "; with this margin, the key would start signing at height " + (key.floorHeight() + 1),
                        "Omit --margin. Each chain then starts at its own height."
                                + (signing > 1
                                        ? ""
                                        : " Otherwise, --margin "
                                                + (height - key.highest().height())
                                                + " or more reaches that height.")));
            }
        }
        if (missesKnown || (!low.isEmpty() && low.size() == signing)) {
            throw new CommandException(low);
        }
        return new Floors(compared, unnamed);
    }

    private static void requireOneCluster(List<RecoverySource> sources) {
        RecoverySource first = sources.getFirst();
        for (RecoverySource source : sources) {
            if (!source.clusterId().equals(first.clusterId())) {
                throw new CommandException(
                        MessageCode.RECOVERY_SOURCE_FOREIGN,
                        source.path() + " belongs to cluster " + source.clusterId() + ", but " + first.path()
                                + " belongs to cluster " + first.clusterId());
            }
        }
    }

    /**
     * Whether only RPC may confirm the floor of a key, because it was taken over without a state file. A source that says so
     * counts, unless an intact source shows that the mark was higher and no longer in that state.
     */
    public static boolean lacksStateFile(List<RecoverySource> sources, KeyId key) {
        Optional<HeightRoundStep> lacking =
                highestIn(sources, key, source -> source.withoutStateFile().contains(key));
        Optional<HeightRoundStep> later =
                highestIn(sources, key, source -> source.damages().isEmpty());
        return lacking.isPresent()
                && later.filter(at -> at.compareTo(lacking.get()) > 0).isEmpty();
    }

    private static Optional<HeightRoundStep> highestIn(
            List<RecoverySource> sources, KeyId key, Predicate<RecoverySource> which) {
        return sources.stream()
                .filter(which)
                .flatMap(source -> source.keys().stream())
                .filter(seen -> seen.key().equals(key))
                .map(SeenKey::highest)
                .max(Comparator.naturalOrder());
    }

    /** A watermark does not name its keys, but any other source may do so. */
    private static List<RecoverySource.UnnamedMark> addWatermarks(
            List<RecoverySource> sources, Map<KeyId, Highest> highest) {
        Set<String> known = new HashSet<>();
        for (Map.Entry<KeyId, Highest> entry : highest.entrySet()) {
            String name = StateInspection.Mark.nameOf(entry.getKey());
            known.add(name);
            for (RecoverySource source : sources) {
                for (RecoverySource.UnnamedMark mark : source.marks()) {
                    if (mark.name().equals(name)) {
                        SeenKey seen = SeenKey.at(entry.getKey(), mark.at());
                        entry.setValue(entry.getValue().and(seen, source.path()));
                    }
                }
            }
        }
        List<RecoverySource.UnnamedMark> unnamed = new ArrayList<>();
        for (RecoverySource source : sources) {
            source.marks().stream().filter(mark -> !known.contains(mark.name())).forEach(unnamed::add);
        }
        return unnamed;
    }

    private static RecoveredKey recovered(Highest highest, long margin) {
        SeenKey key = highest.key();
        HeightRoundStep at = key.highest();
        if (at.height() > Long.MAX_VALUE - margin) {
            throw new CommandException(
                    MessageCode.RECOVERY_FLOOR_OVERFLOW,
                    "the key of chain " + key.key().chainId() + " is at height " + at.height() + " in " + highest.from()
                            + "; adding " + margin + " heights would exceed the maximum height");
        }
        HeightRoundStep floor =
                margin > 0 ? HeightRoundStep.endOf(at.height() + margin) : at.height() > 0 ? at : RecoveryRule.LOWEST;
        return new RecoveredKey(
                key.key(),
                at,
                highest.from(),
                floor,
                key.sealed(),
                key.pause(),
                margin == 0,
                margin == 0 && key.signBytes().size() == 1
                        ? key.signBytes().stream().findAny()
                        : Optional.empty());
    }

    /**
     * A key as the new cluster enrols it. It always starts paused.
     *
     * @param highest highest position in any source
     * @param highestFrom the source with this position
     * @param floor the mark with which the key is enrolled; the end of a height, unless the chain waits in that height
     * @param sealed whether a source says that another signer may have the key; it stays sealed then
     * @param pause the pause that the key had, according to the sources
     * @param lowerBound whether the chain's height has to replace the floor
     * @param signBytes what is reserved at the floor, if the sources agree
     */
    public record RecoveredKey(
            KeyId key,
            HeightRoundStep highest,
            Path highestFrom,
            HeightRoundStep floor,
            boolean sealed,
            Optional<Pause> pause,
            boolean lowerBound,
            Optional<ByteString> signBytes) {
        RecoveredKey asSealed() {
            return new RecoveredKey(key, highest, highestFrom, floor, true, pause, lowerBound, signBytes);
        }

        RecoveredKey asLowerBound() {
            return new RecoveredKey(key, highest, highestFrom, floor, sealed, pause, true, signBytes);
        }

        public boolean pausedBefore() {
            return pause.isPresent();
        }

        public KeyFloor recorded(boolean withoutStateFile) {
            return new KeyFloor(
                    key.chainId(),
                    key.publicKey().type().wireName(),
                    key.publicKey().hex(),
                    highest.toString(),
                    highestFrom.toString(),
                    floorHeight(),
                    sealed,
                    pausedBefore(),
                    floor.endsHeight() ? null : floor.toString(),
                    withoutStateFile ? true : null,
                    lowerBound ? KeyFloor.TakeOver.of(pause, signBytes) : null);
        }

        public long floorHeight() {
            return floor.height();
        }
    }
}
