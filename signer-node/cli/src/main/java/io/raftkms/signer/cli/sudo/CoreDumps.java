package io.raftkms.signer.cli.sudo;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.raftkms.signer.home.CFunction;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Linker;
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
     * Call this before a key is read, and again after each change of user or group, which makes a process dumpable again.
     *
     * @throws UncheckedIOException if both measures fail although this kernel offers them, as without free file descriptors
     */
    public static void disable() {
        try {
            // This needs no C function, and child processes inherit it. A dump would still contain the registers.
            Files.writeString(FILTER, "0", StandardOpenOption.WRITE);
            forbidDumps();
        } catch (IOException unfiltered) {
            // The file belongs to root once the process is not dumpable.
            if (!forbidDumps() && Files.isWritable(FILTER)) {
                throw new UncheckedIOException("cannot disable core dumps", unfiltered);
            }
        }
    }

    private static boolean forbidDumps() {
        // Almost every command gets here, and an exact call takes the least time to link.
        CFunction prctl = CFunction.of("prctl", JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);
        try {
            return (int) prctl.link(Linker.Option.firstVariadicArg(1)).invokeExact(PR_SET_DUMPABLE, 0L, 0L, 0L, 0L)
                    == 0;
        } catch (LinkageError _) {
            return false;
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError("a C function throws no checked exception", e);
        }
    }
}
