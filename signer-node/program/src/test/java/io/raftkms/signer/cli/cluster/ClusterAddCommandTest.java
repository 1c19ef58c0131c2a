package io.raftkms.signer.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.program.CommandRun;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterAddCommandTest {
    @TempDir
    private Path directory;

    @BeforeEach
    void makeACluster() {
        CommandRun run = CommandRun.line(
                directory,
                "cluster init --chain-id c-1 --validator tcp://10.0.0.9:26658"
                        + " --member a=10.0.0.1 --member b=10.0.0.2 --member c=10.0.0.3 --out out");
        assertThat(run.exitCode()).as(run.err()).isZero();
    }

    @Test
    void checksTheArgumentsBeforeItAsksTheMember() {
        List<String> wrong = List.of(
                "add d",
                "add d=1.2.3.4 --ca out/ca --out d",
                "add d=0.0.0.0",
                "add d#12=1.2.3.4",
                "add d=1.2.3.4 --wait -1",
                "add d#0123456789abcdef=1.2.3.4 --wait 5",
                "replace c c=1.2.3.4");
        for (String line : wrong) {
            assertThat(CommandRun.line(directory, "cluster " + line + " -c out/a/raftkms.toml")
                            .exitCode())
                    .as(line)
                    .isEqualTo(2);
        }
        assertThat(CommandRun.line(directory, "cluster add d=1.2.3.4 -c out/a/raftkms.toml")
                        .exitCode())
                .isEqualTo(MessageCode.MEMBER_NOT_RUNNING.exitCode().code());
    }
}
