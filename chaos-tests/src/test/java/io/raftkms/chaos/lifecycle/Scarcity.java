package io.raftkms.chaos.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.ChildProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.jspecify.annotations.NullMarked;

/** Withholds a resource from one process, through a mapped file that {@code shortage.c} and {@link MemoryHog} read. */
@NullMarked
final class Scarcity {
    private static final int RESOURCE = 0;
    private static final int GRANTS = 4;
    private static final int LACKING = 8;
    private static final int SIZE = 12;
    private static final int MEMORY = 3;
    private static final String LIMIT = "-XX:MaxDirectMemorySize=48m";

    enum Resource {
        THREADS(1),
        DESCRIPTORS(2),
        DIRECT_MEMORY(MEMORY);

        private final int number;

        Resource(int number) {
            this.number = number;
        }
    }

    private final Path file;
    private final ByteBuffer control;

    /** @param file is created, in the directory that was given to {@link #build} */
    Scarcity(Path file) throws IOException {
        this.file = Files.createFile(file);
        this.control = MemoryHog.map(file);
    }

    /** Builds the library and the agent. */
    static void build(Path project, Path directory) throws IOException, InterruptedException {
        String source =
                project.resolve("chaos-tests/src/test/c/shortage/shortage.c").toString();
        List<String> command = List.of(
                "cc",
                "-shared",
                "-fPIC",
                "-Wall",
                "-Werror",
                "-o",
                directory + "/shortage.so",
                source,
                "-ldl",
                "-pthread");
        try (ChildProcess compiler = ChildProcess.start("cc", command, directory.resolve("cc.log"))) {
            assertThat(compiler.awaitExit(TestValidator.LIMIT))
                    .as(compiler.logTail(20))
                    .isZero();
        }
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", MemoryHog.class.getName());
        String entry = MemoryHog.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(directory.resolve("hog.jar")), manifest);
                InputStream code = Scarcity.class.getResourceAsStream("/" + entry)) {
            jar.putNextEntry(new JarEntry(entry));
            code.transferTo(jar);
        }
    }

    /** The words to put before the command of the process. */
    List<String> prefix() {
        return List.of(
                "env",
                "LD_PRELOAD=" + file.resolveSibling("shortage.so"),
                "RAFTKMS_SHORTAGE=" + file,
                // A launcher takes the limit only from the first variable, and a plain JVM only from the second.
                "RAFTKMS_JAVA_OPTS=" + LIMIT + " " + System.getenv().getOrDefault("RAFTKMS_JAVA_OPTS", ""),
                "JAVA_TOOL_OPTIONS=" + LIMIT + " -javaagent:" + file.resolveSibling("hog.jar") + "=" + file);
    }

    /** @param grants how many threads, opened files or kilobytes the process still gets */
    void begin(Resource resource, int grants) {
        control.putInt(LACKING, 0).putInt(GRANTS, grants).putInt(RESOURCE, resource.number);
    }

    boolean isInEffect() {
        return control.getInt(LACKING) != 0;
    }

    void end() {
        control.putInt(RESOURCE, 0);
    }

    /** A Java agent that takes all free direct memory of its process. */
    public static final class MemoryHog extends Thread {
        private final List<ByteBuffer> held = new ArrayList<>();
        private final ByteBuffer control;

        private MemoryHog(ByteBuffer control) {
            this.control = control;
        }

        public static void premain(String file) throws IOException {
            MemoryHog hog = new MemoryHog(map(Path.of(file)));
            hog.follow();
            hog.setDaemon(true);
            try {
                hog.start();
            } catch (OutOfMemoryError noThread) {
                // An agent that throws aborts the JVM. A JVM that cannot start its own threads exits like this.
                Runtime.getRuntime().halt(1);
            }
        }

        static ByteBuffer map(Path file) throws IOException {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                return channel.map(FileChannel.MapMode.READ_WRITE, 0, SIZE).order(ByteOrder.nativeOrder());
            }
        }

        @Override
        public void run() {
            while (true) {
                LockSupport.parkNanos(50_000_000);
                follow();
            }
        }

        private void follow() {
            if (control.getInt(RESOURCE) != MEMORY) {
                if (!held.isEmpty()) {
                    held.clear();
                    control.putInt(LACKING, 0);
                }
            } else if (held.isEmpty()) {
                held.add(ByteBuffer.allocateDirect(control.getInt(GRANTS) * 1024));
                for (int size : new int[] {1 << 16, 16}) {
                    try {
                        while (true) {
                            held.add(ByteBuffer.allocateDirect(size));
                        }
                    } catch (OutOfMemoryError full) {
                        // Go on with smaller pieces.
                    }
                }
                held.remove(0);
                control.putInt(LACKING, MEMORY);
            }
        }
    }
}
