package io.raftkms.signer.signing.threshold;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A pair of nonces that is used twice gives a share away. Each way to that is compiled in, and {@link NonceProbe} must find it. */
@Timeout(300)
@Tag("slow")
class NonceVariantsTest {
    private static final Path SOURCES = Path.of("src/main/java/io/raftkms/signer/signing/threshold");
    private static final String SEEDED =
            "new java.security.SecureRandom() { @Override public void nextBytes(byte[] bytes) {"
                    + " java.util.Arrays.fill(bytes, (byte) %s); } }";

    @TempDir
    private Path directory;

    static Stream<Arguments> variants() {
        return Stream.of(
                Arguments.of(
                        "offers twice",
                        "ShareGiving",
                        "FrostNonces.draw(own, random,",
                        "FrostNonces.draw(own, " + SEEDED.formatted(7) + ","),
                Arguments.of(
                        "answers after a restart",
                        "ShareGiving",
                        "private final Map<Caller,",
                        "private static final Map<Caller,"),
                Arguments.of("answers after a resume", "ShareGiving", "drawn.isFresh(clock), \"its", "true, \"its"),
                Arguments.of(
                        "leader tries twice with one pair",
                        "JointSignature",
                        "nonces = ownNonces()",
                        "nonces = FrostNonces.draw(circle.own(), " + SEEDED.formatted("subject.hashCode()")
                                + ", 0, ByteString.EMPTY)"));
    }

    @Test
    void probeFindsNothingInTheProgram() {
        assertThat(new NonceProbe().apply(directory)).isEmpty();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("variants")
    @SuppressWarnings("unchecked") // the probe's class, loaded once more
    void probeFindsTheBrokenVariant(String finding, String type, String find, String replacement) throws Exception {
        String source = Files.readString(SOURCES.resolve(type + ".java"));
        assertThat(source).containsOnlyOnce(find);
        Path changed = Files.writeString(directory.resolve(type + ".java"), source.replace(find, replacement));
        String[] options = {
            "-proc:none", "-cp", System.getProperty("java.class.path"), "-d", directory.toString(), changed.toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options))
                .isZero();

        Object probe = new ChangedPackage(directory)
                .loadClass(NonceProbe.class.getName())
                .getConstructor()
                .newInstance();

        assertThat(((Function<Path, List<String>>) probe).apply(directory)).contains(finding);
    }

    /** Loads this package anew, with the classes in a directory in the place of the program's. */
    private static final class ChangedPackage extends ClassLoader {
        private final Path classes;

        ChangedPackage(Path classes) {
            super(NonceProbe.class.getClassLoader());
            this.classes = classes;
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(NonceProbe.class.getPackageName())) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            String file = name.replace('.', '/') + ".class";
            try (InputStream in = Files.exists(classes.resolve(file))
                    ? Files.newInputStream(classes.resolve(file))
                    : getParent().getResourceAsStream(file)) {
                byte[] bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
