package io.raftkms.signer.daemon.chain;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.io.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A single member with the real ledger, in the directory of a tmkms that has signed up to height 99. */
@NullMarked
class TmkmsWatchTest {
    private final WatchedChain chain = new WatchedChain();
    private final ChainSettings settings = new ChainSettings(WatchedChain.CHAIN, new KeyFormat.Hex(), false);
    private Path home;
    private TmkmsWatch watch;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        home = directory;
        restart();
        tmkmsWrites(99);
    }

    @Test
    void signatureAfterTheTakeoverPausesTheKeyAndRaisesTheMark() throws IOException {
        takeOverAt(99);
        chain.sign(100);

        tmkmsWrites(101);
        assertThat(chain.state().pausedForSecondSigner()).isTrue();

        tmkmsWrites(105);
        assertThat(chain.state().mark()).isEqualTo(HeightRoundStep.endOf(105));
    }

    @Test
    void signatureBelowTheMarkPausesTheKeyToo() throws IOException {
        takeOverAt(110);

        tmkmsWrites(100);

        assertThat(chain.state().pausedForSecondSigner()).isTrue();
        assertThat(chain.state().mark()).isEqualTo(HeightRoundStep.endOf(110));
    }

    @Test
    void signatureWhileTheMemberWasDownIsNoticedAtItsStart() throws IOException {
        takeOverAt(99);
        Files.writeString(file(), stateAt(120));

        restart();

        assertThat(chain.state().pausedForSecondSigner()).isTrue();
    }

    @Test
    void resumedKeyIsPausedAgainOnlyByANewSignature() throws IOException {
        takeOverAt(99);
        tmkmsWrites(101);
        chain.member.commit(new Command.Resume(new KeySelection.Every()));

        restart();
        assertThat(chain.state().paused()).isFalse();

        tmkmsWrites(102);
        assertThat(chain.state().pausedForSecondSigner()).isTrue();
    }

    @Test
    void oldFileAboveTheMarkChangesNothing() {
        takeOverAt(23);

        restart();

        assertThat(chain.member.submitted).isEmpty();
    }

    @Test
    void deletedDamagedEmptyOrRestoredFileIsNoSignature() throws IOException {
        takeOverAt(99);

        Files.delete(file());
        watch.check();
        Files.writeString(file(), "{");
        watch.check();
        tmkmsWrites(0);
        tmkmsWrites(50);
        tmkmsWrites(99);

        assertThat(chain.member.submitted).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {99, 110})
    void fileWhoseVolumeAppearsLateIsNoSignatureUntilItChanges(long enrolled) throws IOException {
        Files.delete(file());
        takeOverAt(enrolled);
        restart();

        tmkmsWrites(99);
        assertThat(chain.member.submitted).isEmpty();

        tmkmsWrites(100);
        assertThat(chain.state().pausedForSecondSigner()).isTrue();
    }

    @Test
    void lateFileAboveTheTakeoverPausesTheKeyAlthoughTheMarkHasPassedIt() throws IOException {
        Files.delete(file());
        takeOverAt(99);
        chain.member.commit(new Command.Raise(chain.keyId, floor(HeightRoundStep.endOf(120))));
        restart();

        tmkmsWrites(100);

        assertThat(chain.state().pausedForSecondSigner()).isTrue();
    }

    @Test
    void lateFileOfAKeyThatHasReturnedIsNoSignature() throws IOException {
        takeOverAt(99);
        chain.member.commit(new Command.Seal(chain.keyId));
        tmkmsWrites(500);
        Files.delete(file());
        chain.member.commit(new Command.Unseal(chain.keyId, floor(HeightRoundStep.endOf(500)), false));
        watch.check();

        tmkmsWrites(500);

        assertThat(chain.state().sealed()).isFalse();
        assertThat(chain.member.submitted).isEmpty();
    }

    @Test
    void importedFileWhoseVolumeCoversAnOlderCopyIsNoSignature() throws Exception {
        Files.writeString(file(), stateAt(50));
        chain.member.commit(new Command.Enrol(
                chain.keyId, floor(StateFile.parse(stateAt(99).getBytes(UTF_8)).at())));
        watch.check();

        tmkmsWrites(99);

        assertThat(chain.member.submitted).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"99, false", "100, true"})
    void lateFileIsJudgedAlikeWithTheRecordOfTheLastRelease(long height, boolean pauses) throws IOException {
        chain.enrolUnconfirmed(99);
        Files.delete(file());
        Files.write(
                home.resolve("tmkms-positions.json"),
                Json.LENIENT.writeValueAsBytes(Map.of(file().toString(), HeightRoundStep.ZERO.toString())));
        restart();

        tmkmsWrites(height);

        assertThat(chain.state().pausedForSecondSigner()).isEqualTo(pauses);
    }

    @Test
    void tmkmsMaySignBeforeTheTakeoverAndAfterTheSeal() throws IOException {
        tmkmsWrites(100);
        takeOverAt(100);
        chain.member.commit(new Command.Seal(chain.keyId));

        tmkmsWrites(130);

        assertThat(chain.member.submitted).isEmpty();
    }

    @Test
    void tmkmsMaySignUntilAKeyThatWasImportedAsPausedIsResumed() throws IOException {
        chain.enrolUnconfirmed(99);
        chain.member.commit(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty())));
        watch.check();
        tmkmsWrites(100);
        Files.writeString(file(), stateAt(101));

        chain.member.commit(new Command.Resume(new KeySelection.Every()));
        watch.check();

        assertThat(chain.member.submitted).isEmpty();
    }

    private static Enrolment.Floor floor(HeightRoundStep at) {
        return new Enrolment.Floor(at, Optional.empty());
    }

    private void takeOverAt(long height) {
        chain.enrolUnconfirmed(height);
        watch.check();
    }

    private void restart() {
        watch = new TmkmsWatch(
                chain.member, home, new DataDirectory(home), () -> List.of(settings), () -> List.of(chain.keyId));
        watch.check();
    }

    private void tmkmsWrites(long height) throws IOException {
        Files.writeString(file(), stateAt(height));
        watch.check();
    }

    private Path file() {
        return home.resolve(WatchedChain.CHAIN + "_priv_validator_state.json");
    }

    private static String stateAt(long height) {
        return "{\"height\":\"" + height + "\",\"round\":\"0\",\"step\":" + (height == 0 ? 0 : 2)
                + ",\"block_id\":null}";
    }
}
