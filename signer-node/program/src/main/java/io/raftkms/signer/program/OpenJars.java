package io.raftkms.signer.program;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import java.io.File;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.jar.JarFile;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a running member or relay independent of a package upgrade, which replaces or deletes its jars. Java opens a jar
 * when it first needs a class from it, and opens it again for the first resource. It then keeps both open, so it
 * continues to read the old content.
 */
@NullMarked
final class OpenJars {
    private static final Logger LOG = LoggerFactory.getLogger(OpenJars.class);

    private OpenJars() {}

    /**
     * Checks that the loader uses every jar. If Java lacks a file descriptor when it first needs a jar, it silently goes
     * on without that jar for good.
     *
     * @throws CommandException {@code FILE_LIMIT}
     */
    static void requireAll(ClassLoader loader, String classPath) throws IOException, URISyntaxException {
        Set<File> used = new HashSet<>();
        for (URL manifest : Collections.list(loader.getResources(JarFile.MANIFEST_NAME))) {
            if (manifest.openConnection() instanceof JarURLConnection jar) {
                used.add(new File(jar.getJarFileURL().toURI()).getCanonicalFile());
            }
        }
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            File file = new File(entry).getCanonicalFile();
            if (!used.contains(file) && file.isFile() && hasManifest(file)) {
                throw new CommandException(MessageCode.FILE_LIMIT, "Java could not open " + file + " during the start");
            }
        }
    }

    private static boolean hasManifest(File file) throws IOException {
        try (JarFile jar = new JarFile(file)) {
            return jar.getEntry(JarFile.MANIFEST_NAME) != null;
        }
    }

    /** Reads one resource from each jar of the loader. */
    static void hold(ClassLoader loader) {
        try {
            for (URL manifest : Collections.list(loader.getResources(JarFile.MANIFEST_NAME))) {
                manifest.openStream().close();
            }
        } catch (IOException e) {
            LOG.warn("cannot open the program's jars; restart this process at once after an upgrade: {}", e.toString());
        }
    }
}
