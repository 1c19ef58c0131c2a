package io.raftkms.signer.devices.pkcs11;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A SoftHSM with one token of its own, for this process and its children. */
final class SoftHsm {
    static final String TOKEN = "raftkms test";
    static final String PIN = "135790";

    private static final List<Path> LIBRARIES = Stream.of(
                    "/usr/lib/softhsm/libsofthsm2.so",
                    "/usr/lib64/softhsm/libsofthsm2.so",
                    "/usr/lib64/pkcs11/libsofthsm2.so",
                    "/usr/local/lib/softhsm/libsofthsm2.so")
            .map(Path::of)
            .toList();

    final Path library;
    final Path pinFile;
    private final Path directory;
    private final Path configuration;

    /** Where the module is installed; empty if this machine has it not, or not the commands that create keys. */
    static Optional<Path> installed() {
        boolean commands = Stream.of("softhsm2-util", "pkcs11-tool").allMatch(SoftHsm::isOnPath);
        return LIBRARIES.stream()
                .filter(library -> commands && Files.exists(library))
                .findFirst();
    }

    private static boolean isOnPath(String command) {
        return Arrays.stream(System.getenv("PATH").split(":")).anyMatch(at -> Files.isExecutable(Path.of(at, command)));
    }

    SoftHsm(Path library, Path directory) throws IOException, InterruptedException {
        this.library = library;
        this.directory = directory;
        this.pinFile = directory.resolve("pin");
        this.configuration = directory.resolve("softhsm2.conf");
        Path tokens = Files.createDirectory(directory.resolve("tokens"));
        Files.writeString(configuration, "directories.tokendir = " + tokens + "\nlog.level = ERROR\n");
        Files.writeString(pinFile, PIN);
        Files.setPosixFilePermissions(pinFile, PosixFilePermissions.fromString("rw-------"));
        setVariable("SOFTHSM2_CONF", configuration.toString());
        run(List.of("softhsm2-util", "--init-token", "--free", "--label", TOKEN, "--pin", PIN, "--so-pin", "24680"));
    }

    /** The module asks C for its variables, which Java cannot set. */
    static void setVariable(String name, String value) {
        Linker linker = Linker.nativeLinker();
        MethodHandle setenv = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("setenv"),
                FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, JAVA_INT));
        try (Arena arena = Arena.ofConfined()) {
            setenv.invoke(arena.allocateFrom(name), arena.allocateFrom(value), 1);
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
    }

    void generate(String keyType, String label, int id) throws IOException, InterruptedException {
        tool("--keypairgen", "--key-type", keyType, "--label", label, "--id", String.format("%02x", id));
    }

    /** Imports a private key in PKCS#8. */
    void load(String pem, String label, int id) throws IOException, InterruptedException {
        Path file = Files.writeString(directory.resolve("key.pem"), pem);
        List<String> command = new ArrayList<>(List.of("softhsm2-util", "--import", file.toString(), "--pin", PIN));
        command.addAll(List.of("--token", TOKEN, "--label", label, "--id", String.format("%02x", id)));
        run(command);
    }

    void deletePublicKey(String label) throws IOException, InterruptedException {
        tool("--delete-object", "--type", "pubkey", "--label", label);
    }

    private void tool(String... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("pkcs11-tool", "--module", library.toString()));
        command.addAll(List.of("--token-label", TOKEN, "--login", "--pin", PIN));
        command.addAll(List.of(options));
        run(command);
    }

    private void run(List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("SOFTHSM2_CONF", configuration.toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", command) + ": " + output);
        }
    }
}
