package io.raftkms.consensus.storage;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class MembersFileTest {
    private static final String CLUSTER = "cluster-1";
    private static final MemberSettings.Member A = member("a", false);
    private static final MemberSettings.Member B = member("b", false);
    private static final MemberSettings.Member D = member("d", true);

    @TempDir
    Path home;

    private DataDirectory directory;

    @BeforeEach
    void save() throws Exception {
        directory = new DataDirectory(home);
        new MembersFile(CLUSTER, A.id(), List.of(B, A), List.of(D, A)).write(directory);
    }

    @Test
    void savedMembershipCountsAsLongAsTheConfigurationIsTheSame() {
        assertThat(read(A, A, B)).contains(List.of(A, D));
        assertThat(read(A, B, A)).contains(List.of(A, D));
    }

    @Test
    void membersThatSomebodyHasEditedSinceCountInstead() {
        assertThat(read(A, A, B, D)).isEmpty();
        assertThat(read(A, A)).isEmpty();
    }

    @Test
    void fileOfAnotherMemberOrClusterDoesNotCount() {
        assertThat(read(B, A, B)).isEmpty();
        assertThat(MembersFile.read(directory, "cluster-2", A.id(), List.of(A, B)))
                .isEmpty();
    }

    @Test
    void saysWhoseFileItIgnores() {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(MembersFile.class);
        lines.start();
        logger.addAppender(lines);
        try {
            read(B, A, B);
        } finally {
            logger.detachAppender(lines);
        }

        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .endsWith("member " + A.id() + " of cluster " + CLUSTER);
    }

    @Test
    void withoutAUsableFileTheConfigurationCounts() throws Exception {
        byte[] damaged = Files.readAllBytes(directory.members());
        damaged[damaged.length / 2] ^= 0x01;
        Files.write(directory.members(), damaged);
        assertThat(read(A, A, B)).isEmpty();

        Files.delete(directory.members());
        assertThat(read(A, A, B)).isEmpty();
    }

    private Optional<List<MemberSettings.Member>> read(
            MemberSettings.Member self, MemberSettings.Member... configured) {
        return MembersFile.read(directory, CLUSTER, self.id(), List.of(configured));
    }

    private static MemberSettings.Member member(String name, boolean listener) {
        return new MemberSettings.Member(new MemberId(name, "00000000000000aa"), name + ".example", 1, 2, listener);
    }
}
