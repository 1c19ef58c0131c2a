package io.raftkms.signer.daemon.member;

import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.signing.keys.IdentityKeyFile;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The identity keys with which a member dials the nodes of defined chains. Each file is read once, so that a change of
 * one chain cannot affect the links of another. A reload uses a new object. Not thread-safe.
 */
final class LinkIdentities {
    private static final Logger LOG = LoggerFactory.getLogger(LinkIdentities.class);

    private final IdentityKeyFile files;
    private final Path byDefault;
    private final SecureRandom random;
    private final Map<Path, IdentityKey> read = new HashMap<>();
    private final IdentityKey inMemory;

    /** @param inMemory for a home in which no file can be created; the same for all reloads, so that links stay */
    LinkIdentities(SecretFile secrets, Path home, IdentityKey inMemory, SecureRandom random) {
        this.files = new IdentityKeyFile(secrets);
        this.byDefault = home.resolve(ValidatorSettings.DEFAULT_SECRET_KEY);
        this.inMemory = inMemory;
        this.random = random;
    }

    /**
     * A node on {@code tcp://} admits any identity, so the home's default key is created if it is missing. A node on
     * {@code noise://} admits only the key that its operator has named, so a new key would not help there.
     */
    IdentityKey of(ValidatorSettings node) throws KeyFaultException {
        Path file = node.secretKey();
        boolean noise = node.address().isNoise();
        IdentityKey known = read.get(file);
        if (known != null && !(noise && known.equals(inMemory))) {
            return known;
        }
        IdentityKey identity;
        if (!noise && file.equals(byDefault) && !Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            identity = create(file);
        } else {
            try (SecretSeed seed = noise ? files.readShared(file) : files.read(file)) {
                identity = IdentityKeyFile.keyOf(seed);
            }
        }
        read.putIfAbsent(file, identity);
        return identity;
    }

    private IdentityKey create(Path file) {
        try (SecretSeed seed = SecretSeed.random(random)) {
            files.create(file, seed);
            LOG.info("created {}, the identity key for links", file);
            return IdentityKeyFile.keyOf(seed);
        } catch (KeyFaultException e) {
            LOG.warn("links over tcp:// use an identity key that changes with every start: {}", e.getMessage());
            return inMemory;
        }
    }
}
