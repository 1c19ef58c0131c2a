package io.raftkms.signer.signing.threshold;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.keys.ThresholdKey;
import io.raftkms.signer.signing.keys.VerifiedKey;
import io.raftkms.signer.signing.threshold.ShareHolders.Holder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
        SecretFile secrets = SecretFile.ofThisProcess();
        ShareKeyFile reloaded = ShareKeyFile.open(secrets, a.file(), Passphrases.stored(secrets), Optional.empty());
        operator.refresh("b");
        a.own = new VerifiedKey(new ThresholdKey(reloaded), members.key.publicKey());

        assertThat(unsavedAfterACheck()).isFalse();

        assertThat(reloaded.shares()).extracting(KeyShare::generation).containsExactly(2L);
    }

    @Test
    void shreddedShareOfASealedKeyStaysDeleted() throws Exception {
        members.commit(new Command.Seal(members.key));
        Files.delete(a.file());

        assertThat(unsavedAfterACheck()).isFalse();

        assertThat(a.file()).doesNotExist();
        assertThat(a.keys.ids()).isEmpty();
    }
}
