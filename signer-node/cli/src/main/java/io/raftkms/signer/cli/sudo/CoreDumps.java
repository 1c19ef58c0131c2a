package io.raftkms.signer.cli.sudo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the keys of this process out of core dumps. A limit on the size of dumps is not enough, because the kernel ignores it
 * if dumps go to a program such as systemd-coredump; see core(5).
 */
@NullMarked
public final class CoreDumps {
    private static final int PR_SET_DUMPABLE = 4;
    private static final Path FILTER = Path.of("/proc/self/coredump_filter");

    private CoreDumps() {}

    /**
     * Call this before a key is read, and again after each change of user or group, which makes a process dumpable again. It
     * never fails: each of the two measures covers for the other.
     */
    public static void disable() {
        excludeMemory();
        try {
            Account.libc().getFunction("prctl").invokeInt(new Object[] {PR_SET_DUMPABLE, 0L, 0L, 0L, 0L});
        } catch (LinkageError noLibrary) {
            // A dump then contains only the registers.
        }
    }

    /** This needs no native library, and child processes inherit it. */
    private static void excludeMemory() {
        try {
            Files.writeString(FILTER, "0", StandardOpenOption.WRITE);
        } catch (IOException notWritable) {
            // The file belongs to root once the process is not dumpable.
        }
    }
}
