package io.raftkms.signer.operator.homes;

import io.raftkms.protocol.files.IdentityKeyText;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.noise.PeerId;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.signing.keys.IdentityKeyFile;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.ProcessGroups;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The identity keys for {@code noise://} links. A node admits exactly one signer identity there, so all members of a
 * cluster need the same key file, and the node needs its peer id. For {@code tcp://}, each member has a key of its own.
 */
public final class NoiseIdentities {
    private NoiseIdentities() {}

    /**
     * What one node needs to admit a member; also a part of what {@code --json} prints.
     *
     * @param validator the node's address in the member's configuration
     * @param peerId of the member
     * @param line for the node's config.toml
     */
    public record Admission(String validator, String peerId, String line) {
        /** The same for people, in two lines. */
        public String text() {
            return "Every member must have peer id " + peerId + ". Add this line to the config.toml of the node at "
                    + validator + ":" + System.lineSeparator() + "  " + line;
        }
    }

    /** One for each {@code noise://} node. Skips key files that cannot be read: {@code config check} reports those. */
    public static List<Admission> admissions(Configuration configuration) {
        return configuration.validators().stream()
                .flatMap(node -> admission(node.address(), node.secretKey()).stream())
                .toList();
    }

    /** The same for a new cluster, whose homes were just written into this directory. */
    public static List<Admission> admissions(ClusterPlan plan, Path directory) {
        List<Path> keys = plan.members().stream()
                .map(member -> directory.resolve(member.id().name()).resolve(HomeLayout.CONNECTION_KEY))
                .toList();
        return addresses(plan)
                .flatMap(address -> keys.stream().flatMap(key -> admission(address, key).stream()))
                .distinct()
                .toList();
    }

    private static Optional<Admission> admission(ValidatorAddress address, Path key) {
        return address instanceof ValidatorAddress.Tcp node && node.isNoise()
                ? peerId(key).map(id -> new Admission(node.toString(), id.toString(), node.listenLine(id)))
                : Optional.empty();
    }

    /** The peer id of an identity key; empty if its file cannot be read. */
    public static Optional<PeerId> peerId(Path file) {
        try (SecretSeed seed = identities().readUnchecked(file)) {
            return Optional.of(new PeerId(seed.publicKey().bytes()));
        } catch (KeyFaultException _) {
            return Optional.empty();
        }
    }

    /** The key files that a configuration uses for {@code noise://} nodes. */
    public static List<Path> files(Configuration configuration) {
        return configuration.validators().stream()
                .filter(node -> node.address().isNoise())
                .map(ValidatorSettings::secretKey)
                .distinct()
                .toList();
    }

    /** Whether the identity key of this new cluster must be the same in all homes. */
    static boolean areNeeded(ClusterPlan plan) {
        return addresses(plan).anyMatch(ValidatorAddress::isNoise);
    }

    private static Stream<ValidatorAddress> addresses(ClusterPlan plan) {
        return plan.validators().stream().flatMap(address -> ValidatorAddress.parse(address, Path.of("/")).stream());
    }

    /**
     * Gives a home a key of another home, if that has it.
     *
     * @param key path of its file in both homes
     * @throws IOException also if the file is there, but is no identity key
     */
    static boolean copy(Path key, Path from, Path to) throws IOException {
        if (!Files.exists(from.resolve(key))) {
            return false;
        }
        try (SecretSeed seed = identities().readUnchecked(from.resolve(key))) {
            NewFiles.createDirectory(to.resolve(key).getParent());
            NewFiles.writeKey(to.resolve(key), IdentityKeyText.encode(seed));
            return true;
        } catch (KeyFaultException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Gives all homes of a new cluster the same keys. A key is made only if no earlier home has it. */
    static final class SharedKeys {
        private final List<Path> homes = new ArrayList<>();
        private final SecureRandom random;

        SharedKeys(SecureRandom random) {
            this.random = random;
        }

        /** @param key path of its file in every home */
        void write(Path key, Path home) throws IOException {
            for (Path earlier : homes) {
                if (copy(key, earlier, home)) {
                    return;
                }
            }
            NewFiles.createDirectory(home.resolve(key).getParent());
            HomeLayout.writeConnectionKey(home.resolve(key), random);
            homes.add(home);
        }
    }

    private static IdentityKeyFile identities() {
        return new IdentityKeyFile(new SecretFile(ProcessGroups.ofThisProcess()));
    }
}
