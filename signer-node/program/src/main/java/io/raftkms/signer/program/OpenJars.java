package io.raftkms.signer.program;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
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
