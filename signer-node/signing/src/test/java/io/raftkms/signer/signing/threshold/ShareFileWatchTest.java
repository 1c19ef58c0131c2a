package io.raftkms.signer.signing.threshold;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.threshold.ShareHolders.Holder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ShareFileWatchTest {
    private ShareHolders members;
    private ShareOperator operator;
    private Holder a;
    private byte[] original;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        members = new ShareHolders(directory, 2, 3);
        operator = new ShareOperator(members);
        a = members.get("a");
        original = Files.readAllBytes(a.file());
    }

    @AfterEach
    void stop() throws IOException {
        members.close();
    }

    private boolean unsavedAfterACheck() {
        operator.check(Collections.nCopies(ThresholdKeys.FORCE_EVERY, "a"));
        return a.keys.status().facts().get(0).unsaved();
    }

    @Test
    void warnsUntilADeletedFileCanBeWrittenBack() throws Exception {
        Files.delete(a.file());
        operator.fillDisk("a");
        assertThat(unsavedAfterACheck()).isTrue();
        assertThat(a.keys.status().warnings()).singleElement().asString().startsWith("RK-1228");

        operator.freeDisk("a");

        assertThat(unsavedAfterACheck()).isFalse();
        assertThat(a.file()).hasBinaryContent(original);
        assertThat(a.audit).containsExactly("written_back");
    }

    @Test
    void writesAnEmptiedFileBackWhenItStops() throws Exception {
        Files.write(a.file(), new byte[0]);

        a.restart();

        assertThat(a.file()).hasBinaryContent(original);
    }

    @Test
    void restoresALinkAndTheDirectoryBehindIt() throws Exception {
        Path target = Files.createDirectory(a.home.resolve("vault")).resolve("share");
        Files.createSymbolicLink(a.file(), Files.move(a.file(), target));
        a.restart();
        for (Path gone : List.of(a.file(), target, target.getParent())) {
            Files.delete(gone);
        }

        assertThat(unsavedAfterACheck()).isFalse();

        assertThat(a.file()).isSymbolicLink().hasBinaryContent(original);
    }

    @Test
    void reportsARestoredOldFileAndDoesNotOverwriteIt() throws Exception {
        operator.refresh("b");
        Files.write(a.file(), original);
        assertThat(unsavedAfterACheck()).isTrue();
        assertThat(a.file()).hasBinaryContent(original);

        Files.move(a.file(), a.home.resolve("old"));

        assertThat(unsavedAfterACheck()).isFalse();
        assertThat(operator.generations("a")).containsExactly(2L);
    }

    @Test
    void takesOverAStepThatWasWrittenAfterAReloadOpenedTheFile() throws Exception {
        KeyShare next = KeyShare.of(
                members.key.publicKey(), 2, 1, 2, members.dealt.get(1).value());
        ShareKeyFile.replace(
                a.file(),
                ShareFile.of(
                        next.publicKey(),
                        2,
                        List.of(next, members.dealt.get(0)),
                        Optional.empty(),
                        new SecureRandom()));

        assertThat(unsavedAfterACheck()).isFalse();

        assertThat(a.own.share().orElseThrow().shares()).hasSize(2);
    }

    @Test
    void shreddedShareOfASealedKeyStaysDeleted() throws Exception {
        members.commit(new Command.Seal(members.key));
        Files.delete(a.file());

        assertThat(unsavedAfterACheck()).isFalse();

        assertThat(a.file()).doesNotExist();
    }
}
