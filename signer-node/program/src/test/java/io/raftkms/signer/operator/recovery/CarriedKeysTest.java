package io.raftkms.signer.operator.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.SnapshotCodec;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.home.keys.KeyInventory;
import io.raftkms.signer.home.keys.PushedKeys;
import io.raftkms.signer.operator.init.NewCluster;
import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code cluster recover --survivor}, for stored keys that no chain uses. */
class CarriedKeysTest {
    private static final String MEMBERS =
            " --member a=127.0.0.1:21000 --member b=127.0.0.1:21010 --member c=127.0.0.1:21020";
    private static final String RECOVER =
            "cluster recover --survivor old/a --fenced a=retired-by-ops --out new" + MEMBERS;

    private final SecureRandom random = new SecureRandom();
    private final SecretSeed unused = SecretSeed.random(random);

    @TempDir
    private Path directory;

    @BeforeEach
    void loseACluster() throws IOException {
        works("softsign keygen " + directory.resolve("key"));
        works("cluster init --out old --chain-id chain-1 --validator tcp://127.0.0.1:26658 --key key" + MEMBERS);
        FakeMember member = new FakeMember();
        try (SecretSeed key = NewCluster.consensusKey(directory.resolve("key"))) {
            member.commit(new Command.Enrol(
                    new KeyId("chain-1", key.publicKey()),
                    new Enrolment.Floor(HeightRoundStep.endOf(90), Optional.empty())));
        }
        Path group = directory.resolve("old/a/data/raft/6f2b3bd0-0d5c-4c4e-8f43-0a1a0e1f2a3b");
        Files.createDirectories(group.resolve("current"));
        Files.write(
                Files.createDirectory(group.resolve("sm")).resolve("snapshot.1_5"),
                SnapshotCodec.encode(member.ledger(), 1, 5));
    }

    @Test
    void everyNewMemberGetsAWholeKey() throws IOException {
        store("old/a", false, SoftsignKey.encode(unused));

        works(RECOVER);

        for (String home : List.of("new/a", "new/b", "new/c")) {
            assertThat(file(home, false)).hasBinaryContent(SoftsignKey.encode(unused));
        }
    }

    @Test
    void enoughSharesGoToDifferentMembers() throws Exception {
        storeShares();

        works(RECOVER + " --survivor old/b --fenced b=retired-by-ops");

        assertThat(file("new/a", true)).hasSameBinaryContentAs(file("old/a", true));
        assertThat(file("new/b", true)).hasSameBinaryContentAs(file("old/b", true));
        assertThat(ShareFile.parse(Files.readAllBytes(file("new/c", true))).index())
                .isZero();
    }

    @Test
    void aKeyWithTooFewSharesIsNamedAndLeftInTheOldHome() throws IOException {
        storeShares();

        CommandRun run = works(RECOVER);

        assertThat(run.out() + run.err())
                .contains(ConsensusAddress.of(unused.publicKey()).hex());
        assertThat(file("new/a", true)).doesNotExist();
        assertThat(file("old/a", true)).exists();
    }

    private void storeShares() throws IOException {
        List<KeyShare> shares = Shares.split(unused.copy(), 2, 3, random);
        for (int i = 0; i < 2; i++) {
            store(
                    List.of("old/a", "old/b").get(i),
                    true,
                    ShareFile.of(unused.publicKey(), 2, List.of(shares.get(i)), Optional.empty(), random)
                            .encode());
        }
    }

    /** Leaves the home as a running member would, with its record of key files. */
    private void store(String home, boolean share, byte[] content) throws IOException {
        DurableFiles.createDirectory(file(home, share).getParent());
        DurableFiles.replace(file(home, share), content);
        KeyInventory.read(Survivor.at(directory.resolve(home)).configuration(), SecretFile.ofThisProcess())
                .save();
    }

    private Path file(String home, boolean share) {
        return PushedKeys.fileIn(directory.resolve(home), unused.publicKey(), share);
    }

    private CommandRun works(String line) {
        CommandRun run = CommandRun.line(directory, line);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }
}
