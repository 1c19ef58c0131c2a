package io.raftkms.chaos.badinput;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.run.InCi;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member that crashes must not leave its key in a core dump or in a crash report. */
class CrashLifecycle {
    /** Bash reports whether the kernel has dumped the core, also if the dump went to a pipe. */
    private static final String WITH_DUMPS = "ulimit -c hard; \"$@\"; exit";

    @Test
    @InCi
    void crashLeavesNoDump() throws Exception {
        Path directory = Workplace.create();
        Path current = Files.createDirectory(directory.resolve("current"));
        OneMember member = OneMember.create(Program.find(), directory.resolve("m"));
        List<String> command =
                new ArrayList<>(List.of("env", "-C", current.toString(), "LC_ALL=C", "bash", "-c", WITH_DUMPS, "bash"));
        command.addAll(
                member.program().serving("start", "-c", member.configuration().toString()));

        try (ChildProcess shell = ChildProcess.start("member", command, member.log())) {
            try {
                member.awaitNotReady("key of chain");
                String pid = String.valueOf(ProcessHandle.of(shell.pid())
                        .orElseThrow()
                        .children()
                        .findFirst()
                        .orElseThrow()
                        .pid());
                assertThat(Path.of("/proc", pid, "coredump_filter")).hasContent("00000000");

                assertThat(new ProcessBuilder("kill", "-SEGV", pid).start().waitFor())
                        .isZero();

                assertThat(shell.awaitExit(Duration.ofMinutes(1))).isNotZero();
            } finally {
                shell.killDescendants();
            }
        }

        assertThat(member.log()).content().doesNotContain("core dumped");
        assertThat(current).isEmptyDirectory();
        Workplace.remove(directory);
    }
}
