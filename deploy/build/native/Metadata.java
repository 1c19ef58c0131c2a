import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes what libraries look up by name, for the image builder: {@code java Metadata.java OUT TRACES}. TRACES is a directory of what
 * {@code Trace} wrote. The program's own classes are not in it: {@code KeptClasses} finds those.
 */
final class Metadata {
    /** Tests, what only tests load, and the program itself, which {@code KeptClasses} lists. */
    private static final Pattern OF_TESTS = Pattern.compile("(archunit|jqwik|junit-platform|logback-test|io\\.raftkms|org\\.junit|org\\.assertj"
            + "|net\\.jqwik|net\\.bytebuddy|org\\.awaitility|org\\.opentest4j|org\\.apiguardian|com\\.tngtech|com\\.code_intelligence|trace"
            + "|org\\.hamcrest)[./].*|\\[L(io\\.raftkms|com\\.tngtech|net\\.bytebuddy).*|.*ByteBuddy.*");

    /**
     * What libraries look for and do without, and members never use: Bouncy Castle as a provider of Java's (a hundred algorithms),
     * the log's XML files, databases, DNS by JNDI. With them the program would be half as large again.
     */
    private static final Pattern DONE_WITHOUT = Pattern.compile("(org\\.bouncycastle|ch\\.qos\\.logback|java\\.sql|javax\\.naming|com\\.sun\\.jndi"
            + "|com\\.sun\\.tools)\\..*");

    private static final Pattern RESOURCES = Pattern.compile("META-INF/native/.*_x86_64\\.so|.*\\.properties|META-INF/services/.*|META-INF/vertx/.*");

    private final Map<String, Type> types = new TreeMap<>();
    private final Set<String> resources = new TreeSet<>();
    private final Set<String> bundles = new TreeSet<>();

    private static final class Type {
        final Set<String> methods = new TreeSet<>();
        final Set<String> fields = new TreeSet<>();
        boolean unsafe;
    }

    public static void main(String[] arguments) throws IOException {
        Metadata metadata = new Metadata();
        try (Stream<Path> traces = Files.list(Path.of(arguments[1]))) {
            for (Path trace : traces.toList()) {
                for (String line : Files.readAllLines(trace)) {
                    metadata.take(line.split(" "));
                }
            }
        }
        Files.writeString(Path.of(arguments[0]), metadata.json());
    }

    private void take(String[] words) {
        String name = words[1];
        if (OF_TESTS.matcher(name).matches() || DONE_WITHOUT.matcher(name).matches() || name.contains("$$Lambda") || name.contains("$Proxy")) {
            return;
        }
        switch (words[0]) {
            case "class" -> type(name);
            case "record" -> type(name);
            case "unsafe" -> type(name).unsafe = true;
            case "field" -> type(name).fields.add(quoted(words[2]));
            case "method" -> {
                if (!name.equals("java.lang.Object")) {
                    type(name).methods.add(method(words));
                }
            }
            case "resource" -> {
                if (RESOURCES.matcher(name).matches()) {
                    // Both processors' libraries: the build takes those that are there.
                    resources.add(name.replace("_x86_64.so", "_*.so"));
                }
            }
            case "bundle" -> bundles.add(name);
            default -> { }
        }
    }

    private Type type(String name) {
        return types.computeIfAbsent(name, fresh -> new Type());
    }

    private static String method(String[] words) {
        String parameters = Stream.of(words).skip(3).map(Metadata::quoted).collect(Collectors.joining(", "));
        return "{\"name\": " + quoted(words[2]) + ", \"parameterTypes\": [" + parameters + "]}";
    }

    private String json() {
        List<String> reflection = new ArrayList<>();
        types.forEach((name, type) -> {
            String line = "    {\"type\": " + quoted(name);
            line += type.unsafe ? ", \"unsafeAllocated\": true" : "";
            line += type.fields.isEmpty() ? "" : ", \"fields\": [" + type.fields.stream().map(field -> "{\"name\": " + field + "}").collect(Collectors.joining(", ")) + "]";
            line += type.methods.isEmpty() ? "" : ", \"methods\": [" + String.join(", ", type.methods) + "]";
            reflection.add(line + "}");
        });
        Stream<String> found = Stream.concat(
                resources.stream().map(glob -> "    {\"glob\": " + quoted(glob) + "}"),
                bundles.stream().map(bundle -> "    {\"bundle\": " + quoted(bundle) + "}"));
        return "{\n  \"reflection\": [\n" + String.join(",\n", reflection) + "\n  ],\n  \"resources\": [\n"
                + found.collect(Collectors.joining(",\n")) + "\n  ]\n}\n";
    }

    private static String quoted(String text) {
        return "\"" + text + "\"";
    }
}
