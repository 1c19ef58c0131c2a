import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/**
 * Takes the signatures out of signed jars: {@code java UnsignedJars.java DIRECTORY}, called by the build. At every start a JVM computes the
 * digest of each class that it takes from a signed jar, and keeps none of them in an archive of classes. Maven has checked the files.
 */
final class UnsignedJars {
    private static final String SIGNATURES = "glob:/META-INF/*.{SF,RSA,DSA,EC}";

    private UnsignedJars() {}

    public static void main(String[] arguments) throws IOException {
        List<Path> jars;
        try (Stream<Path> files = Files.list(Path.of(arguments[0]))) {
            jars = files.filter(file -> file.toString().endsWith(".jar")).toList();
        }
        for (Path jar : jars) {
            if (isSigned(jar)) {
                Path made = jar.resolveSibling(jar.getFileName() + ".new");
                Files.copy(jar, made, StandardCopyOption.REPLACE_EXISTING);
                strip(made);
                // Maven copies a jar again when its time differs.
                Files.setLastModifiedTime(made, Files.getLastModifiedTime(jar));
                Files.move(made, jar, StandardCopyOption.ATOMIC_MOVE);
            }
        }
    }

    private static boolean isSigned(Path jar) throws IOException {
        try (FileSystem content = FileSystems.newFileSystem(jar)) {
            return !signatures(content).isEmpty();
        }
    }

    private static List<Path> signatures(FileSystem content) throws IOException {
        Path metadata = content.getPath("/META-INF");
        if (!Files.isDirectory(metadata)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(metadata)) {
            return files.filter(content.getPathMatcher(SIGNATURES)::matches).toList();
        }
    }

    /** The manifest has a digest for every class, too. */
    private static void strip(Path jar) throws IOException {
        try (FileSystem content = FileSystems.newFileSystem(jar)) {
            for (Path signature : signatures(content)) {
                Files.delete(signature);
            }
            Path file = content.getPath("/META-INF/MANIFEST.MF");
            Manifest manifest;
            try (var in = Files.newInputStream(file)) {
                manifest = new Manifest(in);
            }
            manifest.getEntries().clear();
            try (OutputStream out = Files.newOutputStream(file)) {
                manifest.write(out);
            }
        }
    }
}
