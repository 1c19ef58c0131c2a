import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stands in for GraalVM's command, which is not on Maven Central: {@code native-image [OPTION...] -cp CLASSPATH
 * MAIN_CLASS OUTPUT} starts the image builder. With {@code --dry-run} it prints the builder's options instead.
 */
final class NativeImage {
    /** The version of the builder's jars, set by the script bin/native-image. */
    private static final String VERSION = System.getProperty("org.graalvm.version");

    private final Path home = Path.of(System.getProperty("java.home"));
    private final Arguments arguments;

    private NativeImage(Arguments arguments) {
        this.arguments = arguments;
    }

    public static void main(String[] words) throws IOException, InterruptedException, ReflectiveOperationException {
        try {
            System.exit(new NativeImage(new Arguments(List.of(words))).run());
        } catch (IllegalArgumentException e) {
            System.err.println("native-image: " + e.getMessage());
            System.exit(2);
        }
    }

    private int run() throws IOException, InterruptedException {
        if (arguments.names.size() != 2) {
            throw new IllegalArgumentException("expected [OPTION...] -cp CLASSPATH MAIN_CLASS OUTPUT");
        }
        Path output = Path.of(arguments.names.get(1)).toAbsolutePath();
        if (arguments.dryRun) {
            Stream.concat(forJvm().stream(), forImage(output).stream()).forEach(System.out::println);
            return 0;
        }
        List<Path> files = List.of(Files.createTempFile("native-image", ".jvm"), Files.createTempFile("native-image", ".image"));
        try {
            Files.write(files.get(0), forJvm().stream().map(NativeImage::quoted).toList());
            Files.writeString(files.get(1), String.join("\0", forImage(output)));
            ProcessBuilder builder = new ProcessBuilder(
                    home.resolve("bin/java").toString(), "@" + files.get(0), "--image-args-file=" + files.get(1));
            // As in GraalVM's command, so that no other variable can end up in the program.
            builder.environment().keySet().removeIf(name -> !name.matches("PATH|PWD|HOME|LANG|LANGUAGE|LC_.*"));
            builder.environment().put("USE_NATIVE_IMAGE_JAVA_PLATFORM_MODULE_SYSTEM", "true");
            return builder.inheritIO().start().waitFor();
        } finally {
            for (Path file : files) {
                Files.delete(file);
            }
        }
    }

    private static String quoted(String option) {
        return '"' + option.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private List<String> forJvm() throws IOException {
        List<Path> jars;
        try (Stream<Path> files = Files.list(home.resolve("lib/svm/builder"))) {
            jars = files.filter(jar -> jar.toString().endsWith(".jar")).sorted().toList();
        }
        Map<Boolean, String> paths = jars.stream()
                .collect(Collectors.partitioningBy(
                        jar -> jar.getFileName().toString().startsWith("compiler-"),
                        Collectors.mapping(Path::toString, Collectors.joining(":"))));
        List<String> options = new ArrayList<>(List.of(
                "-XX:+UnlockExperimentalVMOptions", "-XX:+EnableJVMCI", "-XX:-UseJVMCICompiler", "-XX:+UseParallelGC", "-Xss10m",
                "-Xshare:off", "-Djava.awt.headless=true", "-Dsubstratevm.HostLibC=glibc", "-Dorg.graalvm.nativeimage.imagecode=buildtime",
                "-Dcom.oracle.graalvm.isaot=true", "-Dorg.graalvm.version=" + VERSION, "-Dorg.graalvm.vendor=assembled",
                "-Dorg.graalvm.vendorversion=assembled", "-Dorg.graalvm.vendorurl=none",
                "-Djava.system.class.loader=com.oracle.svm.hosted.NativeImageSystemClassLoader",
                "-Djdk.internal.lambda.disableEagerInitialization=true", "-Djdk.internal.lambda.eagerlyInitialize=false",
                "-Djava.lang.invoke.InnerClassLambdaMetafactory.initializeLambdas=false",
                // With profiling, the builder cannot compile the method handles behind the methods of records.
                "-Djava.lang.invoke.MethodHandle.DONT_INLINE_THRESHOLD=-1", "-Djava.lang.invoke.MethodHandle.PROFILE_GWT=false",
                "-Djdk.reflect.useOldSerializableConstructor=true"));
        options.addAll(Files.readAllLines(home.resolve("lib/svm/modules")));
        options.addAll(List.of("--add-modules=ALL-DEFAULT", "--upgrade-module-path", paths.get(true), "--module-path", paths.get(false)));
        options.addAll(arguments.jvmOptions);
        options.addAll(List.of("--module", "org.graalvm.nativeimage.builder/com.oracle.svm.hosted.NativeImageGeneratorRunner"));
        return options;
    }

    private List<String> forImage(Path output) {
        Path libraries = home.resolve("lib/svm/clibraries/linux-amd64");
        List<String> options = new ArrayList<>(List.of(
                "-imagecp", arguments.classPath.stream().map(Path::toString).collect(Collectors.joining(":")),
                "-H:CLibraryPath@driver=" + libraries.resolve("glibc") + "," + libraries, "-H:Path@driver=" + output.getParent(),
                // This builder has neither GraalVM's library for cgroups nor its fallback to a JVM.
                "-H:-UseContainerSupport@driver", "-H:FallbackThreshold@driver=0"));
        options.addAll(arguments.imageOptions);
        options.addAll(List.of("-H:Class@driver=" + arguments.names.get(0), "-H:Name@driver=" + output.getFileName(),
                "-H:ImageBuildID@driver=" + UUID.nameUUIDFromBytes(output.getFileName().toString().getBytes())));
        return options;
    }
}
