import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The image builder's command where GraalVM's own is missing, with the part of its options that
 * deploy/build/native/build uses: {@code native-image -cp CLASSPATH [-J<option of the builder's JVM>] [-H:...]
 * [--exclude-config JAR PATTERN] MAIN_CLASS OUTPUT}. All classes initialise at run time.
 */
final class NativeImage {
    private static final Map<String, String> METADATA = Map.of(
            "reachability-metadata.json", "ReachabilityMetadataResources",
            "reflect-config.json", "ReflectionConfigurationResources",
            "jni-config.json", "JNIConfigurationResources",
            "proxy-config.json", "DynamicProxyConfigurationResources",
            "resource-config.json", "ResourceConfigurationResources",
            "serialization-config.json", "SerializationConfigurationResources");

    private final Path home;
    private final List<Path> classPath = new ArrayList<>();
    private final List<String> jvmOptions = new ArrayList<>();
    private final List<String> imageOptions = new ArrayList<>();
    private final List<String> excluded = new ArrayList<>();
    private final List<String> names = new ArrayList<>();

    private NativeImage(Path home) {
        this.home = home;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        NativeImage command = new NativeImage(Path.of(System.getProperty("java.home")));
        command.read(arguments);
        if (command.names.size() != 2) {
            System.err.println("usage: native-image -cp CLASSPATH [OPTION...] MAIN_CLASS OUTPUT");
            System.exit(2);
        }
        System.exit(command.run());
    }

    private void read(String[] words) throws IOException {
        for (int i = 0; i < words.length; i++) {
            String word = words[i];
            if (word.equals("-cp")) {
                for (String entry : words[++i].split(":")) {
                    addToClassPath(entry);
                }
            } else if (word.equals("--exclude-config")) {
                excluded.add(words[++i]);
                i++;
            } else if (word.startsWith("-J")) {
                jvmOptions.add(word.substring(2));
            } else if (word.startsWith("-")) {
                imageOptions.add(word);
            } else {
                names.add(word);
            }
        }
    }

    private void addToClassPath(String entry) throws IOException {
        if (!entry.endsWith("/*")) {
            classPath.add(Path.of(entry).toAbsolutePath());
            return;
        }
        try (Stream<Path> jars = Files.list(Path.of(entry).getParent())) {
            jars.filter(jar -> jar.toString().endsWith(".jar")).sorted().map(Path::toAbsolutePath).forEach(classPath::add);
        }
    }

    private int run() throws IOException, InterruptedException {
        Path output = Path.of(names.get(1)).toAbsolutePath();
        List<Path> files = List.of(Files.createTempFile("native-image", ".jvm"), Files.createTempFile("native-image", ".image"));
        try {
            Files.write(files.get(0), forJvm().stream().map(NativeImage::quoted).toList());
            Files.writeString(files.get(1), String.join("\0", forImage(output)));
            ProcessBuilder builder = new ProcessBuilder(
                    home.resolve("bin/java").toString(), "@" + files.get(0), "--image-args-file=" + files.get(1));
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
                "-Djava.awt.headless=true", "-Dsubstratevm.HostLibC=glibc", "-Dorg.graalvm.nativeimage.imagecode=buildtime",
                "-Dcom.oracle.graalvm.isaot=true", "-Dorg.graalvm.version=25.0.2", "-Dorg.graalvm.vendor=assembled",
                "-Dorg.graalvm.vendorversion=assembled", "-Dorg.graalvm.vendorurl=none",
                "-Djava.system.class.loader=com.oracle.svm.hosted.NativeImageSystemClassLoader",
                "-Djdk.internal.lambda.disableEagerInitialization=true", "-Djdk.internal.lambda.eagerlyInitialize=false",
                "-Djava.lang.invoke.InnerClassLambdaMetafactory.initializeLambdas=false",
                "-Djdk.reflect.useOldSerializableConstructor=true"));
        options.addAll(Files.readAllLines(home.resolve("lib/svm/modules")));
        options.addAll(List.of("--add-modules=ALL-DEFAULT", "--upgrade-module-path", paths.get(true), "--module-path", paths.get(false)));
        options.addAll(jvmOptions);
        options.addAll(List.of("--module", "org.graalvm.nativeimage.builder/com.oracle.svm.hosted.NativeImageGeneratorRunner"));
        return options;
    }

    private List<String> forImage(Path output) throws IOException {
        Path libraries = home.resolve("lib/svm/clibraries/linux-amd64");
        List<String> options = new ArrayList<>(List.of(
                "-imagecp", classPath.stream().map(Path::toString).collect(Collectors.joining(":")),
                "-H:CLibraryPath=" + libraries.resolve("glibc") + "," + libraries, "-H:Path=" + output.getParent(),
                "-H:+UnlockExperimentalVMOptions", "-H:-UseContainerSupport", "-H:FallbackThreshold=0"));
        for (Path entry : classPath) {
            if (excluded.stream().noneMatch(part -> entry.toString().contains(part))) {
                options.addAll(metadata(entry));
            }
        }
        options.addAll(imageOptions);
        options.addAll(List.of("-H:Class=" + names.get(0), "-H:Name=" + output.getFileName(),
                "-H:ImageBuildID=" + UUID.nameUUIDFromBytes(output.getFileName().toString().getBytes())));
        return options;
    }

    /** Options that name the metadata in a jar or a directory. */
    private static List<String> metadata(Path entry) throws IOException {
        if (Files.isDirectory(entry)) {
            return metadataBelow(entry);
        }
        try (FileSystem jar = FileSystems.newFileSystem(entry)) {
            return metadataBelow(jar.getPath("/"));
        }
    }

    private static List<String> metadataBelow(Path root) throws IOException {
        Path place = root.resolve("META-INF/native-image");
        if (!Files.isDirectory(place)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(place)) {
            return files.filter(file -> METADATA.containsKey(file.getFileName().toString()))
                    .map(file -> "-H:" + METADATA.get(file.getFileName().toString()) + "=" + root.relativize(file))
                    .toList();
        }
    }
}
