package io.raftkms.signer.operator.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.HorcruxHistory.Import;
import io.raftkms.signer.operator.chain.CosignerHome.KeyOnDisk;
import io.raftkms.signer.operator.chain.CosignerHome.Left;
import io.raftkms.signer.operator.chain.CosignerHome.NotRestarted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class CosignerHomeTest {
    private static final String TWO_OF_THREE =
            "signMode: threshold, thresholdMode: {threshold: 2, cosigners: [shardID: 1, shardID: 2, shardID: 3]}";
    private static final FileTime EARLY = FileTime.fromMillis(1_000_000);
    private static final FileTime LATE = FileTime.fromMillis(2_000_000);

    private final Path directory;
    private final Path home;

    CosignerHomeTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.home = Files.createDirectory(directory.resolve("home"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                TWO_OF_THREE + "|c-1_shard.json|2",
                TWO_OF_THREE + ", keyDir: ../keys|../keys/c-1_shard.json|2",
                TWO_OF_THREE + ", keyDir: /only-in-a-container/keys|keys/c-1_shard.json|2",
                "signMode: single|c-1_priv_validator_key.json|1",
                "chain-id: c-1, cosigner: {threshold: 3, shares: 5}|share.json|3",
                "chain-id: c-1, cosigner: {threshold: 2, peers: [share-id: 2]}, key-file: own.json|own.json|1",
                "chain-id: c-1|priv_validator_key.json|1"
            })
    void stoppedCosignerHasLeftWhenItsKeyIsGone(String settings, String key, int needed) throws IOException {
        CosignerHome cosigner = cosigner(settings);
        Path file = create(key);

        assertThat(cosigner.needed()).isEqualTo(needed);
        assertThat(cosigner.examine()).isEqualTo(new KeyOnDisk(file));
        Files.delete(file);
        assertThat(cosigner.examine()).isEqualTo(new Left());
    }

    @ParameterizedTest
    @CsvSource({".", "../keys", "config.yaml"})
    void runningCosignerMustHaveStartedAfterTheLastChange(String place) throws IOException {
        CosignerHome cosigner = cosigner(TWO_OF_THREE + ", keyDir: ../keys");
        create("../keys/other-1_shard.json");
        Path pid = started();
        Path changed = Files.setLastModifiedTime(home.resolve(place).normalize(), LATE);

        assertThat(cosigner.examine()).isEqualTo(new NotRestarted(pid, changed));
        Files.setLastModifiedTime(pid, LATE);
        assertThat(cosigner.examine()).isEqualTo(new Left());
    }

    @Test
    void shardThatLeavesWithItsDirectoryStaysInMemory() throws IOException {
        CosignerHome cosigner = cosigner(TWO_OF_THREE + ", keyDir: ../keys");
        create("../keys/c-1_shard.json");
        Path pid = started();

        Files.move(directory.resolve("keys"), directory.resolve("away"));

        assertThat(cosigner.examine()).isEqualTo(new NotRestarted(pid, directory));
    }

    @Test
    void linkToAMissingShardCountsAsTheShard() throws IOException {
        Path link = Files.createSymbolicLink(home.resolve("c-1_shard.json"), directory.resolve("unmounted"));

        assertThat(cosigner(TWO_OF_THREE).examine()).isEqualTo(new KeyOnDisk(link));
    }

    @Test
    void directoryThatCannotBeExaminedIsNotEmpty() throws IOException {
        Files.createSymbolicLink(home.resolve("keys"), home.resolve("keys"));

        assertRefused(cosigner(TWO_OF_THREE + ", keyDir: keys")::examine, MessageCode.FILE_UNREADABLE);
    }

    @Test
    void keyDirectoryMustBeOnThisHost() throws IOException {
        cosigner(TWO_OF_THREE).requireKeyDirectory();
        CosignerHome cosigner = cosigner(TWO_OF_THREE + ", keyDir: /only-in-a-container/keys");

        assertRefused(cosigner::requireKeyDirectory, MessageCode.FILE_MISSING);
        Files.createDirectory(home.resolve("keys"));
        cosigner.requireKeyDirectory();
    }

    @Test
    void listOfCosignersMustReachTheThreshold() throws IOException {
        CosignerHome cosigner = cosigner("signMode: threshold, thresholdMode: {threshold: 2, cosigners: [shardID: 1]}");

        assertRefused(cosigner::needed, MessageCode.CONFIGURATION_BAD_VALUE);
    }

    @Test
    void homeIsRecognizedByAnyPath() throws IOException {
        CosignerHome cosigner = cosigner(TWO_OF_THREE);
        Path link = Files.createSymbolicLink(directory.resolve("link"), home);
        Path copy = Files.createDirectory(directory.resolve("copy"));
        Files.copy(home.resolve("config.yaml"), copy.resolve("config.yaml"));

        assertThat(cosigner.id())
                .isEqualTo(new CosignerHome(link, "c-1").id())
                .isNotEqualTo(new CosignerHome(copy, "c-1").id());
        for (Path source : new Path[] {link, copy}) {
            String shard = source.resolve("c-1_shard.json").toString();
            assertThat(cosigner.isSourceOf(new Import(shard, source.toString(), 2, null)))
                    .isEqualTo(cosigner.isSourceOf(new Import(shard, null, 0, null)))
                    .isEqualTo(source.equals(link));
        }
    }

    private CosignerHome cosigner(String settings) throws IOException {
        Files.writeString(home.resolve("config.yaml"), "{" + settings + "}");
        return new CosignerHome(home, "c-1");
    }

    private Path create(String name) throws IOException {
        Path file = home.resolve(name).normalize();
        Files.createDirectories(file.getParent());
        return Files.createFile(file);
    }

    private Path started() throws IOException {
        Path pid = create("horcrux.pid");
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.toList()) {
                Files.setLastModifiedTime(path, EARLY);
            }
        }
        return pid;
    }

    private static void assertRefused(ThrowingCallable call, MessageCode code) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        CommandException.class,
                        refused -> assertThat(refused.failures().get(0).code()).isEqualTo(code));
    }
}
