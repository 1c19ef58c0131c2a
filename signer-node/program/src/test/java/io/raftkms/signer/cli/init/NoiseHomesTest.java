package io.raftkms.signer.cli.init;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.operator.homes.NoiseIdentities;
import io.raftkms.signer.program.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node on {@code noise://} admits one identity, so every home gets the same identity key. */
class NoiseHomesTest {
    private static final String NOISE = "noise://12D3KooWP4mK6axGLmcthpUGMeq5ZnF3rxZHYeCTkxeKkW6JF9QS@10.0.0.9:26658";

    @TempDir
    private Path directory;

    @Test
    void clusterInitSharesTheKeyAndPrintsTheLineForTheNode() throws IOException {
        CommandRun run = init(NOISE);

        assertThat(key("b")).hasSameBinaryContentAs(key("a"));
        assertThat(key("c")).hasSameBinaryContentAs(key("a"));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key("c"))))
                .isEqualTo("rw-------");
        assertThat(run.out())
                .containsOnlyOnce("priv_validator_laddr = \"noise://"
                        + NoiseIdentities.peerId(key("a")).orElseThrow() + "@10.0.0.9:26658\"");
    }

    @Test
    void membersForANodeOnTcpHaveKeysOfTheirOwn() throws IOException {
        assertThat(init("tcp://10.0.0.9:26658").out()).doesNotContain("noise");

        assertThat(Files.readString(key("b"))).isNotEqualTo(Files.readString(key("a")));
    }

    private CommandRun init(String validator) {
        return run(
                "cluster init --chain-id c-1 --out out --member a=10.0.0.1 --member b=10.0.0.2 --member c=10.0.0.3 --validator "
                        + validator);
    }

    private CommandRun run(String words) {
        CommandRun run = CommandRun.in(directory, words.split(" "));
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    private Path key(String member) {
        return directory.resolve("out/" + member + "/secrets/kms-identity.key");
    }
}
