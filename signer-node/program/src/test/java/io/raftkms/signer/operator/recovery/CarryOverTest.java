package io.raftkms.signer.operator.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.SnapshotCodec;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.admin.api.KeyFloor;
import io.raftkms.signer.admin.api.RecoveryFile;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.homes.InvitationText;
import io.raftkms.signer.operator.homes.NewFiles;
import io.raftkms.signer.operator.init.NewCluster;
import io.raftkms.signer.program.CommandRun;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code cluster recover --survivor}, for a chain in raftkms.toml. */
@Tag("slow")
class CarryOverTest {
    private static final String MEMBERS =
            " --member a=127.0.0.1:21000 --member b=127.0.0.1:21010 --member c=127.0.0.1:21020";
    private static final String RECOVER =
            "cluster recover --survivor old/a --fenced a=retired-by-ops" + MEMBERS + " --out ";
    private static final String SHARE = "/secrets/chain-1-consensus.share";

    @TempDir
    private Path directory;

    @Test
    void keysAndSettingsMoveAndTheOldHomeNeverStartsAgain() throws Exception {
        lose("");
        NewFiles.writeSecret(at("old/a/secrets/pass"), "a long passphrase".getBytes(StandardCharsets.UTF_8));
        Files.writeString(
                at("old/a/raftkms.toml"),
                "[pushed_keys]\npassphrase_file = \"" + at("old/a/secrets/pass") + "\"\n",
                StandardOpenOption.APPEND);

        works(RECOVER + "new");

        for (String file : List.of("chain-1-consensus.key", "kms-identity.key", "pass")) {
            assertThat(at("new/c/secrets/" + file)).hasSameBinaryContentAs(at("old/a/secrets/" + file));
        }
        assertThat(configuration("new/c").pushedKeys().passphraseFile()).contains(at("new/c/secrets/pass"));
        assertThat(configuration("new/c").validators()).hasSize(1);
        assertThat(RecoveryFile.read(at("new/c/recovery.json")).keys())
                .extracting(KeyFloor::floorHeight)
                .containsExactly(90L);
        works("config check new/c/raftkms.toml");
        assertThatThrownBy(() -> Identity.read(new DataDirectory(at("old/a/data"))))
                .isInstanceOfSatisfying(
                        MemberFaultException.class,
                        refused -> assertThat(refused.fault()).isEqualTo(MessageCode.IDENTITY_MISMATCH));
        // As after an interruption between the retirement and the new homes.
        works(RECOVER + "elsewhere/new");
    }

    @Test
    void aRefusalLeavesTheOldHomeUsable() throws Exception {
        lose("");
        byte[] identity = Files.readAllBytes(at("old/a/data/identity.json"));

        for (String wrong : List.of("backups", "new --keys nowhere", "new --from old/b/data")) {
            assertThat(CommandRun.line(directory, RECOVER + wrong).exitCode())
                    .as(wrong)
                    .isNotZero();
        }
        assertThat(at("old/a/data/identity.json")).hasBinaryContent(identity);
    }

    @Test
    void tooFewSharesTurnTheChainOffAndTheMemberStillStarts() throws Exception {
        lose(" --threshold 2");

        assertThat(works(RECOVER + "new --json")).containsPattern("missing_keys\" : \\[\\s*\"chain-1\"");

        assertThat(at("new/a" + SHARE)).doesNotExist();
        assertThat(configuration("new/a").chains()).isEmpty();
        assertThat(at("new/a/raftkms.toml")).content().contains("# key missing: [[providers.threshold]]");
        works("config check new/a/raftkms.toml");
    }

    @Test
    void enoughSharesGoToDifferentMembers() throws Exception {
        lose(" --threshold 2");

        works(RECOVER + "new --survivor old/b --fenced b=retired-by-ops");

        assertThat(List.of(share("new/a"), share("new/b"))).containsExactly(share("old/a"), share("old/b"));
        assertThat(share("new/c").index()).isZero();
    }

    @Test
    void invitedMembersGetTheirSharesApartFromTheInvitation() throws Exception {
        lose(" --threshold 2");
        works(RECOVER + "new --invite --survivor old/b --fenced b=retired-by-ops");
        Files.writeString(at("invitation"), works("cluster invite b --ca new/ca"));
        try (InputStream in = Files.newInputStream(at("invitation"))) {
            assertThat(InvitationText.read(in, "the file").forMember().files().keySet())
                    .contains("recovery.json", "origin.json")
                    .noneMatch(file -> file.contains("consensus"));
        }
        String join = "join invitation --home joined";

        assertThat(CommandRun.line(directory, join).err()).contains(MessageCode.USAGE.code());
        assertThat(CommandRun.line(directory, join + " --keys new/a.keys").err())
                .contains(MessageCode.KEY_DAMAGED.code());
        assertThat(at("joined")).doesNotExist();
        works(join + " --keys new/b.keys");

        assertThat(share("joined")).isEqualTo(share("old/b"));
        assertThat(at("joined/secrets/kms-identity.key")).hasSameBinaryContentAs(at("old/a/secrets/kms-identity.key"));
        assertThat(RecoveryFile.read(at("joined/recovery.json"))).isEqualTo(RecoveryFile.read(at("new/recovery.json")));
        works("config check joined/raftkms.toml");
        assertThat(at("new/b")).doesNotExist();
    }

    @Test
    void aBackupIsSplitAgainAndEncryptedIfTheOldShareWas() throws Exception {
        NewFiles.writeSecret(at("pass"), "a long passphrase".getBytes(StandardCharsets.UTF_8));
        lose(" --threshold 2 --passphrase-file " + at("pass"));
        Files.writeString(at("backups/README"), "not a key");

        assertThat(CommandRun.line(directory, RECOVER + "new --keys backups").err())
                .contains(MessageCode.KEY_PASSPHRASE_MISSING.code());
        works(RECOVER + "new --keys backups --keys-passphrase-file pass");

        assertThat(List.of(share("new/a"), share("new/b"), share("new/c")))
                .allMatch(share -> share.salt().isPresent())
                .extracting(ShareFile::index)
                .containsExactly(1, 2, 3);
        assertThat(share("new/c").publicKey()).isEqualTo(share("old/a").publicKey());
    }

    @Test
    void aBackupOfSharesNeedsEnoughFromOneSplit() throws Exception {
        lose(" --threshold 2");
        works("softsign split --threshold 2 --shares 3 " + at("backups/key") + " " + at("other"));
        Files.createDirectory(at("kept"));
        Files.copy(at("old/b" + SHARE), at("kept/1"));
        Files.copy(at("other/share-1.json"), at("kept/2"));

        assertThat(works(RECOVER + "few/new --keys kept --json"))
                .containsPattern("missing_keys\" : \\[\\s*\"chain-1\"");

        Files.copy(at("other/share-3.json"), at("kept/3"));
        works(RECOVER + "enough/new --keys kept");

        works("softsign combine -f base64 --out " + at("again") + " " + at("enough/new/a" + SHARE) + " "
                + at("enough/new/c" + SHARE));
        assertThat(at("again")).hasSameBinaryContentAs(at("backups/key"));
    }

    @Test
    void aBackupOfEncryptedSharesNeedsItsPassphrase() throws Exception {
        NewFiles.writeSecret(at("pass"), "a long passphrase".getBytes(StandardCharsets.UTF_8));
        lose(" --threshold 2");
        works("softsign split --threshold 2 --shares 2 --passphrase-file " + at("pass") + " " + at("backups/key") + " "
                + at("kept"));

        assertThat(CommandRun.line(directory, RECOVER + "new --keys kept").err())
                .contains(MessageCode.KEY_PASSPHRASE_MISSING.code());
        works(RECOVER + "new --keys kept --keys-passphrase-file pass");

        assertThat(share("new/c").index()).isEqualTo(3);
        assertThat(share("new/c").publicKey()).isEqualTo(share("old/a").publicKey());
    }

    /** Creates the homes of a cluster, in which a has a snapshot with the key at height 90. */
    private void lose(String options) throws IOException {
        Files.createDirectory(at("backups"));
        works("softsign keygen " + at("backups/key"));
        works("cluster init --out old --chain-id chain-1 --validator tcp://127.0.0.1:26658 --key backups/key" + MEMBERS
                + options);
        FakeMember member = new FakeMember();
        try (SecretSeed key = NewCluster.consensusKey(at("backups/key"))) {
            member.commit(new Command.Enrol(
                    new KeyId("chain-1", key.publicKey()),
                    new Enrolment.Floor(HeightRoundStep.endOf(90), Optional.empty())));
        }
        Path group = at("old/a/data/raft/6f2b3bd0-0d5c-4c4e-8f43-0a1a0e1f2a3b");
        Files.createDirectories(group.resolve("current"));
        Files.write(
                Files.createDirectory(group.resolve("sm")).resolve("snapshot.1_5"),
                SnapshotCodec.encode(member.ledger(), 1, 5));
    }

    private String works(String line) {
        CommandRun run = CommandRun.line(directory, line);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    private Configuration configuration(String home) {
        return Survivor.at(at(home)).configuration();
    }

    private ShareFile share(String home) throws IOException, FileFormatException {
        return ShareFile.parse(Files.readAllBytes(at(home + SHARE)));
    }

    private Path at(String path) {
        return directory.resolve(path);
    }
}
