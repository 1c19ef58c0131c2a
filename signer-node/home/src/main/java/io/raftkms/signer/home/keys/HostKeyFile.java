package io.raftkms.signer.home.keys;

import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.IdentityKeyText;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.hostkey.HostKey;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;

/**
 * The file {@code tls/host.key}, with the {@link HostKey} of a member that joined with an invitation. A lost file is
 * replaced by a new key, which the operator then has to compare again.
 */
public final class HostKeyFile {
    private final Path file;
    private final SecureRandom random;

    private HostKeyFile(Path file, SecureRandom random) {
        this.file = file;
        this.random = random;
    }

    /** @param tlsKey the path of the member's TLS key */
    public static HostKeyFile beside(Path tlsKey, SecureRandom random) {
        return new HostKeyFile(tlsKey.resolveSibling("host.key"), random);
    }

    /** The line with which a command shows the fingerprint on the member's own host. Scripts parse it. */
    public static String line(String name, String fingerprint) {
        return "Host fingerprint of " + name + ": " + fingerprint;
    }

    /**
     * Reads the key, and first creates it if the file does not exist.
     *
     * @throws IOException if the file cannot be written or read, is damaged, or is readable by other users
     */
    public HostKey open() throws IOException {
        if (Files.notExists(file)) {
            create();
        }
        return read();
    }

    /** Like {@link #open}, but creates nothing; empty if the file does not exist. */
    public Optional<String> fingerprint() throws IOException {
        return Files.notExists(file) ? Optional.empty() : Optional.of(read().fingerprint());
    }

    private void create() throws IOException {
        byte[] content = {};
        try (SecretSeed seed = SecretSeed.random(random)) {
            content = IdentityKeyText.encode(seed);
            SecretFile.ofThisProcess().create(file, content);
        } catch (KeyFaultException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }

    private HostKey read() throws IOException {
        try (SecretSeed seed = SecretFile.ofThisProcess().read(file, FileKind.IDENTITY_KEY, IdentityKeyText::parse)) {
            return new HostKey(seed);
        } catch (KeyFaultException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
