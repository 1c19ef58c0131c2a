package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.files.PrivValidatorKeyFile;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.daemon.member.StatusScene.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The state files in an old signer's directory bound a later takeover on any member. */
@NullMarked
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("slow")
class OldSignerDirectoryTest {
    private static final String OPTIONS = " --relay host --no-relay-rpc --no-guess-votes --yes -c ";

    @Test
    void takeOverAfterARollbackStartsAtTheFileThatAnotherMemberHasRead(@TempDir Path directory) throws Exception {
        try (StatusScene scene = new StatusScene(directory, 3, "").start()) {
            Path tmkmsState = write(
                    directory.resolve("kms/state/t-1.json"),
                    "{\"height\":\"99\",\"round\":\"0\",\"step\":1,\"block_id\":null}");
            writeKey(directory.resolve("kms/secrets/t-1.key"));
            write(directory.resolve("kms/tmkms.toml"), """
                    [[chain]]
                    id = 't-1'
                    key_format = { type = 'hex' }
                    state_file = '/only-on-the-old-host/kms/state/t-1.json'
                    [[providers.softsign]]
                    chain_ids = ['t-1']
                    key_format = 'json'
                    path = '/only-on-the-old-host/kms/secrets/t-1.key'
                    """);
            Path horcruxState = write(
                    directory.resolve("horcrux/state/h-1_share_sign_state.json"),
                    "{\"height\":\"99\",\"round\":\"0\",\"step\":2,\"nonce_public\":\"\"}");
            writeKey(directory.resolve("horcrux/h-1_priv_validator_key.json"));
            write(directory.resolve("horcrux/config.yaml"), "signMode: single\n");
            scene.works("chain add --from kms" + OPTIONS + scene.file("a"));
            scene.works("chain add --from horcrux" + OPTIONS + scene.file("a"));
            Files.delete(tmkmsState);
            Files.delete(horcruxState);
            Files.delete(directory.resolve("horcrux/h-1_priv_validator_key.json"));
            scene.stop("a");

            for (String chain : new String[] {"t-1", "h-1"}) {
                // The member on the host of Horcrux is down, so nobody can check that cosigner.
                String takeOver = "chain take-over " + chain + " --old-signer-stopped --ignore-horcrux --no-wait -c "
                        + scene.file("b");
                soon().untilAsserted(() -> assertThat(
                                scene.run(takeOver + " --height 23").err())
                        .contains(MessageCode.MARK_BELOW_SIGNATURE.code()));
                soon().untilAsserted(() -> {
                    Run run = scene.run(takeOver + " --height 95");
                    assertThat(run.exitCode()).as(run.err()).isZero();
                });
                soon().untilAsserted(() -> assertThat(scene.report("b").keys())
                        .as(chain)
                        .filteredOn(key -> key.chainId().equals(chain))
                        .extracting(key -> key.mark().position())
                        .containsExactly(new HeightRoundStep(99, 0, Step.PREVOTE)));
            }
        }
    }

    private static void writeKey(Path file) throws IOException {
        Files.write(write(file, ""), new PrivValidatorKeyFile(SecretSeed.random(new SecureRandom())).encode());
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    private static Path write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }
}
