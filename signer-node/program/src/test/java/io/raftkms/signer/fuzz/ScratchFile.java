package io.raftkms.signer.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Temporary files for decoders that read files. They are in a directory of this process, since several processes may
 * fuzz at the same time.
 */
final class ScratchFile {
    /** A directory in which this process may write any file. */
    static final Path DIRECTORY =
            Path.of("target", "fuzz-data", "" + ProcessHandle.current().pid()).toAbsolutePath();

    private ScratchFile() {}

    /** A reader of a file. */
    interface Reader {
        void read(Path file) throws Exception;
    }

    /** Writes a file with this content and passes it to the reader. */
    static void with(String name, byte[] content, Reader reader) throws Exception {
        reader.read(written(DIRECTORY.resolve(name), content));
    }

    static Path written(Path file, byte[] content) throws IOException {
        Files.createDirectories(file.getParent());
        return Files.write(file, content);
    }
}
