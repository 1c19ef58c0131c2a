package io.raftkms.signer.home.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.admin.api.KeyPayload;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.daemon.keys.OwnSecrets;
import io.raftkms.signer.devices.KeyStores;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PushedKeysTest {
    private final SecureRandom random = new SecureRandom();
    private final SecretFile secrets = SecretFile.ofThisProcess();
    private final SecretSeed key = SecretSeed.random(random);

    private Configuration configuration;
    private PushedKeys store;

    @BeforeEach
    void openStore(@TempDir Path home) throws IOException {
        Path file = Files.writeString(home.resolve("raftkms.toml"), "[log]\nlevel = \"info\"\n");
        configuration = ((ConfigurationReading.Valid) ConfigurationFile.read(file)).configuration();
        store = new PushedKeys(() -> configuration, secrets, random);
    }

    @Test
    void aShareIsNotReadForAPushEvenIfADefinitionCallsItsKeyWhole() throws Exception {
        store.writer()
                .store(
                        key.publicKey(),
                        2,
                        List.of(Shares.split(key.copy(), 2, 3, random).get(0)),
                        false);

        assertThat(payloadFor(2).secret()).isNull();
        assertThatExceptionOfType(KeyFaultException.class)
                .isThrownBy(() -> payloadFor(null))
                .withMessageContaining("not in any of this member's files");
    }

    @Test
    void aStoredKeyCanBePushedOnButNotReplaced() throws Exception {
        store.writer().store(key);

        assertThat(payloadFor(null).secret()).isEqualTo(key.copy());
        assertThatExceptionOfType(KeyFaultException.class)
                .isThrownBy(() -> store.writer().store(key))
                .withMessageContaining("never overwritten");
    }

    @Test
    @Tag("slow")
    void aFullStoreTakesAKeyAgainWhenAFileWasMovedOut() throws Exception {
        store.writer().store(key);
        Path first = store.keyFile(key.publicKey());
        for (int i = 1; i < 5000; i++) {
            Files.createLink(first.resolveSibling("%040X.key".formatted(i)), first);
        }
        SecretSeed another = SecretSeed.random(random);

        assertThatExceptionOfType(KeyFaultException.class)
                .isThrownBy(() -> store.writer().store(another))
                .withMessageContaining("contains 5000 files");
        Files.delete(first);
        store.writer().store(another);

        assertThat(store.keyFile(another.publicKey())).exists();
    }

    private KeyPayload payloadFor(Integer threshold) throws KeyFaultException {
        KeyStores files = KeyStores.forCommands(secrets, configuration.dataDirectory());
        try (OwnSecrets own = new OwnSecrets(store.inventory(), files)) {
            return own.payloadFor(key.publicKey(), threshold);
        }
    }
}
