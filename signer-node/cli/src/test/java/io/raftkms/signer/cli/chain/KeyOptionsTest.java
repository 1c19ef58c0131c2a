package io.raftkms.signer.cli.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkms.consensus.Terminal;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.PrivValidatorKeyFile;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.cli.sudo.Descriptors;
import io.raftkms.signer.operator.chain.GivenKey;
import io.raftkms.signer.operator.host.Environment;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

class KeyOptionsTest {
    private static final Path DESCRIPTORS = Path.of("/dev/fd");

    private final SecretSeed seed = SecretSeed.random(KeyType.ED25519, new SecureRandom());
    private final byte[] keyFile = new PrivValidatorKeyFile(seed.publicKey(), seed).encode();

    @Command(name = "add")
    static final class Add {
        @Mixin
        private KeyOptions key;
    }

    @Test
    void readsStandardInputByItsName() {
        assumeTrue(!Terminal.isPresent() || "true".equals(System.getenv("CI")), "a terminal is refused");
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(keyFile));
        try {
            assertReadsKey(Path.of("/dev/stdin"));
        } finally {
            System.setIn(before);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void processSubstitutionLeadsToThePipedKey() throws IOException {
        Pipe pipe = Pipe.open();
        try {
            Path open = somePipe();
            assertThatThrownBy(() -> assertReadsKey(open))
                    .hasMessageStartingWith(MessageCode.FILE_UNREADABLE.toString())
                    .isInstanceOfSatisfying(
                            CommandException.class,
                            refusal -> assertThat(refusal.failures().toString()).contains("--key -"));
        } finally {
            pipe.sink().close();
            pipe.source().close();
        }
    }

    private void assertReadsKey(Path file) {
        Add command = CommandLine.populateCommand(new Add(), "--key", file.toString());
        try (GivenKey key = command.key.read(Environment.ofProcess(), null)) {
            assertThat(key.publicKey()).isEqualTo(seed.publicKey());
        }
    }

    private static Path somePipe() throws IOException {
        try (Stream<Path> open = Files.list(DESCRIPTORS)) {
            return open.filter(path -> Descriptors.isPipe(path) && !Descriptors.isStandardInput(path))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
