package io.raftkms.signer.operator.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.operator.doctor.MachineChecks.ProcessLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads files as Linux writes them, from another root directory. */
class ProcessLimitsTest {
    @TempDir
    private Path root;

    @Test
    void readsOpenFilesAndSwap() throws IOException {
        write(
                "proc/7/limits",
                "Max processes     63387   63387   processes\nMax open files    1024    4096    files\n");
        write("proc/meminfo", "MemTotal:       16303464 kB\nSwapTotal:       2097148 kB\n");

        assertThat(limits().openFiles()).hasValue(1024);
        assertThat(limits().swap()).hasValue(2_097_148L * 1024);
    }

    @Test
    void limitsOfAllGroupsAroundTheProcessHold() throws IOException {
        write("proc/7/cgroup", "0::/system.slice/raftkms.service\n");
        write("proc/meminfo", "SwapTotal:       2097148 kB\n");
        write("sys/fs/cgroup/system.slice/cpu.max", "50000 100000\n");
        write("sys/fs/cgroup/system.slice/raftkms.service/cpu.max", "max 100000\n");
        write("sys/fs/cgroup/system.slice/raftkms.service/memory.swap.max", "0\n");

        assertThat(limits().processors()).hasValue(0.5);
        assertThat(limits().swap()).hasValue(0);
    }

    @Test
    void readsTheQuotaOfAContainerInVersionOne() throws IOException {
        write("proc/7/cgroup", "12:memory:/docker/ab\n4:cpu,cpuacct:/docker/ab\n");
        write("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "150000\n");
        write("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us", "100000\n");

        assertThat(limits().processors()).hasValue(1.5);
    }

    @Test
    void nothingIsKnownOfAnotherSystem() {
        assertThat(limits().openFiles()).isEmpty();
        assertThat(limits().swap()).isEmpty();
        assertThat(limits().processors()).isEmpty();
    }

    private ProcessLimits limits() {
        return new ProcessLimits(root, "7");
    }

    private void write(String file, String text) throws IOException {
        Path path = root.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
    }
}
