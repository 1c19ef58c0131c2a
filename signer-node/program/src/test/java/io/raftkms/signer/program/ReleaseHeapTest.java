package io.raftkms.signer.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.RecoveryFile;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.marks.export.SignedBundle;
import io.raftkms.signer.operator.keys.HorcruxConfiguration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files that are as wide as their limits allow, read by a process that has the heap of a command. */
@Tag("slow")
class ReleaseHeapTest {
    private static final int MIB = 1 << 20;
    private static final String RECOVERY = "{\"raftkms_recovery\":1,\"sha256\":\"\",\"recovery\":{\"sources\":[],"
            + "\"old_members\":[],\"unnamed_marks\":[],\"keys\":[%s{}]}}";

    @TempDir
    private Path directory;

    private final List<String> files = new ArrayList<>();
    private final List<String> expected = new ArrayList<>();

    @Test
    void wideFilesAreRefusedWithTheirCodes() throws Exception {
        add("raftkms.toml", "a = [" + "1,".repeat(49_000) + "]", MessageCode.CONFIGURATION_UNKNOWN_KEY);
        add("raftkms.toml", "a = [" + "1,".repeat(500_000) + "]", MessageCode.CONFIGURATION_SYNTAX);
        add("config.yaml", "a: [" + "1,".repeat(500_000) + "]", MessageCode.CONFIGURATION_BAD_VALUE);
        add("recovery.json", RECOVERY.formatted("{},".repeat(149_000)), MessageCode.RECOVERY_FILE_REFUSED);
        add("recovery.json", RECOVERY.formatted("{},".repeat(1_390_000)), MessageCode.RECOVERY_FILE_REFUSED);
        for (int bytes : List.of(15 * MIB, 31 * MIB)) {
            add("bundle.json", "{\"a\":\"" + "A".repeat(bytes) + "\"}\n{}", MessageCode.BUNDLE_REFUSED);
        }
        add("bundle.json", "{}\n{\"algorithm\":\"" + "A".repeat(15 * MIB) + "\"}", MessageCode.BUNDLE_REFUSED);

        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                // With ZGC, references have eight bytes.
                "-XX:-UseCompressedOops",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                Reading.class.getName()));
        command.addAll(files);
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(output.lines()).containsExactlyElementsOf(expected);
        assertThat(process.waitFor()).isZero();
    }

    private void add(String name, String text, MessageCode code) throws IOException {
        Path file = Files.createTempDirectory(directory, "").resolve(name);
        files.add(Files.writeString(file, text).toString());
        expected.add(code.toString());
    }

    /** Prints the code with which each file is refused. */
    static final class Reading {
        private Reading() {}

        public static void main(String[] files) throws IOException {
            for (String file : files) {
                try {
                    System.out.println(read(Path.of(file)));
                } catch (CommandException refusal) {
                    System.out.println(refusal.failures().get(0).code());
                }
            }
        }

        private static Object read(Path file) throws IOException {
            return switch (file.getFileName().toString()) {
                case "config.yaml" -> new HorcruxConfiguration(file.getParent()).threshold();
                case "recovery.json" -> RecoveryFile.read(file).at();
                case "bundle.json" -> bundle(file);
                default ->
                    ((ConfigurationReading.Invalid) ConfigurationFile.read(file))
                            .problems()
                            .get(0)
                            .fault();
            };
        }

        private static Object bundle(Path file) throws IOException {
            try {
                return SignedBundle.verify(SignedBundle.content(file), null);
            } catch (IllegalArgumentException refused) {
                return MessageCode.BUNDLE_REFUSED;
            }
        }
    }
}
