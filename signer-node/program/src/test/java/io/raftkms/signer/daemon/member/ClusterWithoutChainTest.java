package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.program.Program;
import io.raftkms.signer.program.TestEnvironment;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A cluster begins without a chain, in the place of the packaged member, and gets its first chain by one command. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("slow")
class ClusterWithoutChainTest {
    @TempDir
    private Path directory;

    @Test
    void commandsFindThePackagedMemberAndAddItsFirstChain() throws Exception {
        List<Integer> ports = FreePorts.take(3);
        String init = "cluster init --out m --member a=127.0.0.1:%d,%d,http=%d"
                .formatted(ports.get(0), ports.get(1), ports.get(2));
        assertThat(run("chain list").err()).contains("RK-1001", "or in " + directory.resolve("m/a"));
        assertThat(run(init + " --validator tcp://127.0.0.1:1").err()).contains("need --chain-id");
        assertThat(run(init + " --chain-id c").err()).contains("--validator");
        assertThat(run(init).out()).contains("The cluster has no chain yet");
        assertThat(run("config check m/a/raftkms.toml").exitCode()).isZero();
        run("softsign keygen " + directory.resolve("key"));
        List<String> faults = new CopyOnWriteArrayList<>();

        try (RunningMember member = RunningMember.start(
                ConfigurationOption.read(environment(), null),
                UpgradeFloor.VERSION,
                (fault, detail, cause) -> faults.add(detail),
                Clock.systemUTC(),
                new SecureRandom(),
                level -> {},
                /* warmUp= */ false)) {
            StatusScene.soon().until(() -> member.member().leadership().ready());
            assertThat(run("chain list").out()).contains("The cluster has no chain");

            CommandRun added = run("chain add first --key key --validator tcp://127.0.0.1:1 --yes");

            assertThat(added.out()).as(added.err()).contains("    raftkms chain take-over first\n");
            assertThat(run("chain list").out()).containsPattern("first +prepared +cluster +a ");
        }
        assertThat(faults).isEmpty();
    }

    private Environment environment() {
        return TestEnvironment.of(
                Clock.systemUTC(), new SecureRandom(), Map.of(), directory, Optional.of(directory.resolve("m/a")));
    }

    private CommandRun run(String line) {
        String[] arguments = line.split(" ", -1);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine commandLine = Program.commandLine(environment(), arguments);
        commandLine.setOut(new PrintWriter(out));
        commandLine.setErr(new PrintWriter(err));
        return new CommandRun(commandLine.execute(arguments), out.toString(), err.toString());
    }
}
