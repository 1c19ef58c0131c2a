package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.HorcruxCosigners;
import io.raftkms.signer.admin.api.HorcruxRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.connection.MemberConnection;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What real members learn about the cosigners of a 2-of-3 Horcrux. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("slow")
@NullMarked
class LeaveHorcruxTest {
    private static final String SHARD = "horcrux-1_shard.json";
    private static final String STATE = "state/horcrux-1_share_sign_state.json";
    private static final List<String> MEMBERS = List.of("a", "b", "c");

    private final Path directory;
    private final StatusScene scene;

    LeaveHorcruxTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        for (String member : MEMBERS) {
            Files.createDirectories(home(member).resolve("state"));
            copy(member, SHARD);
            copy(member, STATE);
            Files.writeString(home(member).resolve("config.yaml"), """
                    signMode: threshold
                    thresholdMode:
                      threshold: 2
                      cosigners: [shardID: 1, shardID: 2, shardID: 3]
                    """);
        }
        this.scene = new StatusScene(directory, 3, "").start();
    }

    @AfterEach
    void stopMembers() throws Exception {
        scene.close();
    }

    @Test
    void cosignerLeavesWhenItsShardIsGoneFromDiskAndMemory() throws Exception {
        for (String member : MEMBERS) {
            add(member, "--from " + home(member));
        }
        Path pid =
                Files.setLastModifiedTime(Files.createFile(home("a").resolve("horcrux.pid")), FileTime.fromMillis(0));
        assertRefused(leave("a", home("a")));
        Files.delete(home("a").resolve(SHARD));
        assertRefused(leave("a", home("a")));
        Files.setLastModifiedTime(pid, Files.getLastModifiedTime(home("a")));
        assertRefused(leave("b", home("a")));
        scene.works(leave("a", home("a")) + " --dry-run");
        assertThat(cosigners("c").left()).isEmpty();

        scene.works(leave("a", home("a")));
        scene.stop("a");
        assertThat(cosigners("c").left()).containsExactly("a");
        assertThat(cosigners("c").isBelowThreshold()).isFalse();

        Files.delete(home("b").resolve(SHARD));
        scene.follow(cosigners("c").howToLeave("horcrux-1").remedies().get(0).toString());
        assertThat(cosigners("c").isBelowThreshold()).isTrue();

        copy("b", SHARD);
        assertRefused(leave("b", home("b")));
        assertThat(cosigners("c").left()).containsExactly("a");

        scene.start();
        add("b", "--from " + home("b"));
        assertThat(cosigners("a").left()).isEmpty();
    }

    @Test
    void shardWithoutItsHomeIsKnownToComeFromHorcrux() throws Exception {
        Path shard = Files.move(home("a").resolve(SHARD), directory.resolve(SHARD));
        add("a", "--key " + shard + " --threshold 2");
        assertThat(cosigners("b").isBelowThreshold()).isFalse();

        Path other = directory.resolve("other");
        Files.createDirectories(other.resolve("state"));
        Files.copy(home("a").resolve("config.yaml"), other.resolve("config.yaml"));
        assertRefused(leave("a", other));
        Files.createFile(other.resolve(STATE));
        Files.writeString(other.resolve("config.yaml"), "signMode: single");
        assertRefused(leave("a", other));

        scene.works(leave("a", home("a")));
        assertRefused(leave("b", home("a")));
        assertThat(cosigners("c").left()).containsExactly("a");
    }

    private void add(String member, String source) {
        scene.works("chain add horcrux-1 " + source + " --validator tcp://127.0.0.1:4 -c " + scene.file(member));
        for (String each : MEMBERS) {
            soon().until(() ->
                    scene.run("chain show horcrux-1 -c " + scene.file(each)).exitCode() == 0);
        }
    }

    private String leave(String member, Path home) {
        return "chain leave-horcrux horcrux-1 " + home + " -c " + scene.file(member);
    }

    private void assertRefused(String line) {
        assertThat(scene.run(line).err()).contains(MessageCode.OLD_SIGNER_HAS_KEY.code());
    }

    private HorcruxCosigners cosigners(String member) {
        PrintWriter unread = new PrintWriter(Writer.nullWriter());
        try (MemberConnection connection = new MemberConnection(scene.configuration(member), Poller.SYSTEM, unread)) {
            KeyId key = new ChainClient(connection, false).inUse("horcrux-1").key();
            return Objects.requireNonNull(connection
                    .call(AdminRoute.HORCRUX, HorcruxRequest.asking(key))
                    .cosigners());
        }
    }

    private Path home(String member) {
        return directory.resolve("cosigner_" + (MEMBERS.indexOf(member) + 1));
    }

    private void copy(String member, String file) throws IOException {
        try (InputStream in =
                getClass().getResourceAsStream("/horcrux/" + home(member).getFileName() + "/" + file)) {
            Files.copy(Objects.requireNonNull(in), home(member).resolve(file));
        }
    }
}
