import java.io.IOException;
import java.io.Serializable;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes which classes of a class path are looked up by name wherever they are used, for the image builder:
 * {@code java -cp CLASSPATH KeptClasses.java OUT JAR...}. They are found by their kind, so a new command cannot be forgotten:
 *
 * <ul>
 *   <li>commands, as picocli reads their annotations; records of signer-node, as Jackson writes and reads them;
 *   <li>protocol messages, which are printed by their fields;
 *   <li>what Ratis' settings name;
 *   <li>exceptions with all that they consist of: Ratis sends them to other members by Java's serialization.
 * </ul>
 */
final class KeptClasses {
    private static final String WHOLE =
            "\"allDeclaredConstructors\": true, \"allDeclaredMethods\": true, \"allDeclaredFields\": true";

    /** In protobuf 4, and in protobuf 3, of which Ratis has a copy. */
    private static final Set<String> MESSAGES =
            Set.of("com.google.protobuf.GeneratedMessage", "com.google.protobuf.GeneratedMessageV3");

    private static final Set<String> BUILDERS =
            Set.of("com.google.protobuf.GeneratedMessage$Builder", "com.google.protobuf.GeneratedMessageV3$Builder");

    /** What fields of exceptions hold without saying so: their type is an interface or a superclass. */
    private static final List<String> PARTS_OF_EXCEPTIONS = List.of(
            "java.lang.StackTraceElement[]",
            "java.lang.String",
            "java.lang.Integer",
            "java.lang.Long",
            "java.lang.Number",
            "java.util.ArrayList",
            "java.util.Collections$EmptyList",
            "java.util.Collections$UnmodifiableCollection",
            "java.util.Collections$UnmodifiableList",
            "java.util.Collections$UnmodifiableRandomAccessList",
            "java.util.CollSer",
            "java.lang.Object[]");

    private final Map<String, String> reflected = new TreeMap<>();
    private final Map<String, String> serialized = new TreeMap<>();

    public static void main(String[] arguments) throws IOException {
        KeptClasses kept = new KeptClasses();
        for (int i = 1; i < arguments.length; i++) {
            try (FileSystem jar = FileSystems.newFileSystem(Path.of(arguments[i]))) {
                kept.take(jar.getPath("/"));
            }
        }
        kept.take(FileSystems.getFileSystem(URI.create("jrt:/")).getPath("/modules/java.base"));
        PARTS_OF_EXCEPTIONS.forEach(kept::serialize);
        Files.writeString(
                Path.of(arguments[0]),
                Stream.concat(kept.reflected.values().stream(), kept.serialized.values().stream())
                        .collect(Collectors.joining(",\n", "{\n  \"reflection\": [\n", "\n  ]\n}\n")));
        System.out.println("native: keeps " + kept.reflected.size() + " commands, records and messages, "
                + kept.serialized.size() + " parts of exceptions");
    }

    private void take(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file :
                    files.filter(file -> file.toString().endsWith(".class")).toList()) {
                String name = root.relativize(file)
                        .toString()
                        .replaceFirst("\\.class$", "")
                        .replace('/', '.');
                if (!name.startsWith("META-INF") && !name.equals("module-info")) {
                    load(name).ifPresent(this::take);
                }
            }
        }
    }

    private static java.util.Optional<Class<?>> load(String name) {
        try {
            return java.util.Optional.of(Class.forName(name, false, KeptClasses.class.getClassLoader()));
        } catch (ClassNotFoundException | LinkageError unusable) {
            // Of a library that is not there: nobody can look it up either.
            return java.util.Optional.empty();
        }
    }

    private void take(Class<?> type) {
        String name = type.getName();
        if (Throwable.class.isAssignableFrom(type)) {
            serialize(type);
        } else if (name.startsWith("io.raftkms.signer.") && type.isRecord()) {
            keepRecord(type);
        } else if (isOfTheCommandLine(type) || isRpcType(type)) {
            reflect(name, WHOLE);
        } else if (isForeign(name)) {
            return;
        } else if (inherits(type, MESSAGES)) {
            reflect(name, "\"methods\": [" + getters(type) + "]");
        } else if (type.isEnum()
                && Stream.of(type.getInterfaces())
                        .anyMatch(one -> one.getName().endsWith("protobuf.ProtocolMessageEnum"))) {
            reflect(name, WHOLE);
        } else if (inherits(type, BUILDERS)) {
            // Their methods are looked up with those of the message, and not called.
            reflect(name, "\"methods\": []");
        }
    }

    /** What picocli reads or creates by reflection, and the enums that are values of options or of JSON results. */
    private static boolean isOfTheCommandLine(Class<?> type) {
        if (type == null || !type.getName().matches("io\\.raftkms\\.signer\\.(operator|cli|lab|program)\\..*")) {
            return false;
        }
        Stream<Class<?>> annotations = Stream.<AnnotatedElement[]>of(
                        new AnnotatedElement[] {type}, type.getDeclaredFields(), type.getDeclaredMethods())
                .flatMap(Stream::of)
                .flatMap(element -> Stream.of(element.getAnnotations()))
                .map(Annotation::annotationType);
        return type.isEnum()
                || Iterable.class.isAssignableFrom(type)
                || Stream.concat(annotations, Stream.of(type.getInterfaces()))
                        .anyMatch(used -> used.getName().startsWith("picocli."))
                || isOfTheCommandLine(type.getSuperclass());
    }

    /** With the records and enums that it consists of, which may be those of other modules. */
    private void keepRecord(Class<?> type) {
        if (type.isEnum() && type.getName().startsWith("io.raftkms.")) {
            reflect(type.getName(), WHOLE);
        }
        if (!type.isRecord() || !type.getName().startsWith("io.raftkms.") || reflected.containsKey(type.getName())) {
            return;
        }
        reflect(type.getName(), WHOLE);
        // Jackson reads lists of them by way of arrays.
        reflect(type.getName() + "[]", "\"unsafeAllocated\": true");
        for (RecordComponent component : type.getRecordComponents()) {
            keepRecords(component.getGenericType());
        }
    }

    private void keepRecords(Type type) {
        if (type instanceof Class<?> plain) {
            keepRecord(plain.isArray() ? plain.getComponentType() : plain);
        } else if (type instanceof ParameterizedType generic) {
            Stream.of(generic.getActualTypeArguments()).forEach(this::keepRecords);
        }
    }

    private void reflect(String name, String what) {
        reflected.put(name, "    {\"type\": \"" + name + "\", " + what + "}");
    }

    private void serialize(String name) {
        serialized.put(name, "    {\"type\": \"" + name + "\", \"serializable\": true}");
    }

    /** With the types of its fields, and theirs. */
    private void serialize(Class<?> type) {
        if (type.isPrimitive()
                || type.isInterface()
                || !Serializable.class.isAssignableFrom(type)
                || serialized.containsKey(type.getTypeName())) {
            return;
        }
        serialize(type.getTypeName());
        if (type.isArray()) {
            serialize(type.getComponentType());
            return;
        }
        try {
            for (Class<?> one = type; one != null; one = one.getSuperclass()) {
                for (Field field : one.getDeclaredFields()) {
                    if (!Modifier.isStatic(field.getModifiers()) && !Modifier.isTransient(field.getModifiers())) {
                        serialize(field.getType());
                    }
                }
            }
        } catch (LinkageError unusable) {
            serialized.remove(type.getTypeName());
        }
    }

    private static String getters(Class<?> message) {
        List<String> getters = new ArrayList<>();
        for (Method method : message.getDeclaredMethods()) {
            if (method.getName().matches("(get|has).+|newBuilder")
                    && Modifier.isPublic(method.getModifiers())
                    && !method.isBridge()) {
                String parameters = Stream.of(method.getParameterTypes())
                        .map(one -> "\"" + one.getTypeName() + "\"")
                        .collect(Collectors.joining(", "));
                getters.add("{\"name\": \"" + method.getName() + "\", \"parameterTypes\": [" + parameters + "]}");
            }
        }
        return String.join(", ", getters);
    }

    /** Messages of protobuf itself, of gRPC's own services and of Ratis' examples, which nobody prints. */
    private static boolean isForeign(String name) {
        return name.startsWith("org.apache.ratis.") && !name.startsWith("org.apache.ratis.proto.RaftProtos");
    }

    private static boolean isRpcType(Class<?> type) {
        return Stream.of(type.getInterfaces()).anyMatch(one -> one.getName().equals("org.apache.ratis.rpc.RpcType"));
    }

    /** Ratis' copy has names of its own. */
    private static boolean inherits(Class<?> type, Set<String> names) {
        for (Class<?> one = type; one != null; one = one.getSuperclass()) {
            if (names.contains(one.getName().replace("org.apache.ratis.thirdparty.", ""))) {
                return true;
            }
        }
        return false;
    }
}
