package io.raftkms.signer.operator.keys;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.ExpandedKey;
import io.raftkms.protocol.files.PrivValidatorKeyFile;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.protocol.threshold.Shares.Combined;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Puts a key together again from share files or Horcrux shards. */
@NullMarked
public final class ShareCombination {
    /** A file, and its shares: one, or several generations if a refresh was not finished. */
    private record Given(Path file, List<KeyShare> shares) {
        KeyShare newest() {
            return shares.getFirst();
        }
    }

    private ShareCombination() {}

    /**
     * Writes the whole key to a new file.
     *
     * @throws CommandException {@code SHARES_NOT_COMBINED}
     */
    public static KeyFacts write(List<Path> files, Optional<Path> passphraseFile, KeyForm format, Path out)
            throws KeyFaultException {
        List<Given> given = new ArrayList<>();
        for (Path file : files) {
            given.add(read(file, passphraseFile, given));
        }
        Combined key = combine(given);
        byte[] content = {};
        try {
            content = encode(key, format);
            SecretFile.ofThisProcess().create(out, content);
        } finally {
            Arrays.fill(content, (byte) 0);
            Arrays.fill(key.scalar(), (byte) 0);
            key.seed().ifPresent(seed -> Arrays.fill(seed, (byte) 0));
        }
        return KeyFacts.of(given.getFirst().newest().publicKey());
    }

    private static Given read(Path file, Optional<Path> passphraseFile, List<Given> before) throws KeyFaultException {
        List<KeyShare> shares = ShareFiles.Content.of(file) == ShareFiles.Content.SHARD
                ? List.of(ShareFiles.shard(file))
                : ShareFiles.open(file, passphraseFile).shares();
        if (shares.isEmpty()) {
            throw refusal(file + " contains no share; the file comes from a member that was waiting for a repair");
        }
        ConsensusPublicKey key = shares.getFirst().publicKey();
        for (Given other : before) {
            if (!other.newest().publicKey().equals(key)) {
                throw refusal(file + " is a share of key " + ConsensusAddress.of(key) + ", but " + other.file()
                        + " is a share of key "
                        + ConsensusAddress.of(other.newest().publicKey()));
            }
            if (other.newest().index() == shares.getFirst().index()) {
                throw refusal(other.file() + " and " + file + " are both share "
                        + other.newest().index());
            }
        }
        return new Given(file, shares);
    }

    /** Tries each generation, with the files that have it. The generations may have different thresholds. */
    private static Combined combine(List<Given> given) {
        Map<Long, Map<Integer, KeyShare>> generations = new TreeMap<>(Comparator.reverseOrder());
        given.stream()
                .flatMap(one -> one.shares().stream())
                .forEach(share -> generations
                        .computeIfAbsent(share.generation(), _ -> new TreeMap<>())
                        .put(share.index(), share));
        int threshold = KeyShare.HIGHEST_INDEX;
        for (Map<Integer, KeyShare> same : generations.values()) {
            Optional<Combined> key = Shares.combine(List.copyOf(same.values()));
            if (key.isPresent()) {
                return key.get();
            }
            if (same.size() == given.size()) {
                threshold = Math.min(
                        threshold,
                        same.values().stream()
                                .mapToInt(KeyShare::threshold)
                                .max()
                                .orElseThrow());
            }
        }
        boolean inCommon = generations.values().stream().anyMatch(same -> same.size() == given.size());
        if (inCommon && given.size() < threshold) {
            throw refusal("the key needs at least " + threshold + " shares, not " + given.size());
        }
        boolean oneGeneration = given.stream()
                .allMatch(one ->
                        one.newest().generation() == given.getFirst().newest().generation());
        throw refusal(
                oneGeneration
                        ? "these shares cannot be combined: they come from different splits, or there"
                                + " are too few Horcrux shards"
                        : "these shares come from different refreshes: "
                                + given.stream()
                                        .map(one -> one.file() + " is from generation "
                                                + one.newest().generation())
                                        .collect(Collectors.joining(", ")));
    }

    private static byte[] encode(Combined key, KeyForm format) {
        return switch (format) {
            case EXPANDED ->
                ExpandedKey.encode(key.scalar())
                        .orElseThrow(() -> refusal(
                                "this key was not generated from a seed, so tmkms would read it as a different key"));
            case JSON -> encodeSeed(key, seed -> new PrivValidatorKeyFile(seed).encode());
            case BASE64 -> encodeSeed(key, SoftsignKey::encode);
        };
    }

    private static byte[] encodeSeed(Combined key, Function<SecretSeed, byte[]> encoding) {
        byte[] bytes = key.seed()
                .orElseThrow(() -> new CommandException(
                        MessageCode.SHARES_NOT_COMBINED,
                        "a standard key file needs the key's seed, but shares from Horcrux contain"
                                + " only the scalar. Nothing was written",
                        "Use your backup of priv_validator_key.json. If you have no backup, use -f"
                                + " expanded to write a key that tmkms can read, and that raftkms can split again."));
        try (SecretSeed seed = SecretSeed.copyOf(bytes)) {
            return encoding.apply(seed);
        }
    }

    private static CommandException refusal(String why) {
        return new CommandException(MessageCode.SHARES_NOT_COMBINED, why);
    }
}
