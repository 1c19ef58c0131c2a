package io.raftkms.consensus.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only root can give files away, so these cases need it. */
class FileOwnerTest {
    private static final int SERVICE = 12_345;

    @TempDir
    private Path directory;

    private Path home;

    @BeforeEach
    void makeAHomeOfAnotherUser() throws IOException {
        assumeTrue(owner(directory) == 0);
        home = Files.createDirectory(directory.resolve("home"));
        Files.setAttribute(home, "unix:uid", SERVICE);
        Files.setAttribute(home, "unix:gid", SERVICE + 1);
    }

    @Test
    void whatRootWritesIntoAnothersHomeBelongsToTheOther() throws IOException {
        Path data = home.resolve("data");
        DurableFiles.createDirectory(data);
        DurableFiles.create(data.resolve("created"), new byte[1]);
        DurableFiles.replace(data.resolve("replaced"), new byte[1]);

        for (Path file : new Path[] {data, data.resolve("created"), data.resolve("replaced")}) {
            assertThat(owner(file)).as(file.toString()).isEqualTo(SERVICE);
            assertThat(Files.getAttribute(file, "unix:gid")).isEqualTo(SERVICE + 1);
        }
    }

    @Test
    void filesOfOtherCodeFollowWithTheirDirectories() throws IOException {
        Path segment = home.resolve("raft/current/log");
        Files.createDirectories(segment.getParent());
        Files.createFile(segment);

        FileOwner.copyFromDirectoryRecursively(home.resolve("raft"));

        assertThat(owner(segment)).isEqualTo(SERVICE);
    }

    @Test
    void whatIsBelowADirectoryOfRootStays() throws IOException {
        Path file = directory.resolve("file");
        DurableFiles.create(file, new byte[1]);

        assertThat(owner(file)).isZero();
    }

    private static int owner(Path file) throws IOException {
        return (Integer) Files.getAttribute(file, "unix:uid");
    }
}
