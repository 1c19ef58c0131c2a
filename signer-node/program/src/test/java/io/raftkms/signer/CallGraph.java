package io.raftkms.signer;

import com.tngtech.archunit.thirdparty.org.objectweb.asm.ClassReader;
import com.tngtech.archunit.thirdparty.org.objectweb.asm.ClassVisitor;
import com.tngtech.archunit.thirdparty.org.objectweb.asm.Handle;
import com.tngtech.archunit.thirdparty.org.objectweb.asm.MethodVisitor;
import com.tngtech.archunit.thirdparty.org.objectweb.asm.Opcodes;
import com.tngtech.archunit.thirdparty.org.objectweb.asm.Type;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The calls in the program's bytecode. It uses ArchUnit's class reader directly, because {@link ProductClasses} takes
 * much longer to load, and does not show which interface a lambda implements. Class names are the JVM's, with slashes.
 */
@NullMarked
final class CallGraph {
    static final String ROOT = "io/raftkms";

    /** A method, a constructor or a field. */
    record Target(String owner, String name, String descriptor) {
        /** Returns a name such as {@code SecretSeed.copy} or {@code Shares$Combined.scalar}. */
        String label() {
            return simpleName(owner) + "." + name;
        }
    }

    /**
     * A use of a target by a top-level class.
     *
     * @param implemented the interface of a lambda or a method reference; empty for other uses
     */
    record Call(String caller, Target target, String implemented) {}

    /** A use of a target by a method, which may be a method of the same class. */
    record Use(Target method, Target target) {}

    private final List<Call> calls = new ArrayList<>();
    private final List<Use> uses = new ArrayList<>();
    private final Map<String, List<String>> supertypes = new HashMap<>();
    private final Map<Target, String> signatures = new HashMap<>();

    /** Reads all modules of the program, without tests and their fixtures. */
    static CallGraph ofProgram() throws IOException {
        CallGraph graph = new CallGraph();
        for (URL url : Collections.list(CallGraph.class.getClassLoader().getResources(ROOT))) {
            String place = url.toString();
            if (place.contains("/test-classes/") || place.contains("-tests.jar")) {
                continue;
            }
            if (place.startsWith("jar:")) {
                Path file = Path.of(URI.create(place.substring("jar:".length(), place.indexOf("!/"))));
                try (FileSystem jar = FileSystems.newFileSystem(file)) {
                    graph.addAll(jar.getPath(ROOT));
                }
            } else {
                graph.addAll(Path.of(URI.create(place)));
            }
        }
        return graph;
    }

    /** Returns a copy that also contains a class of a test. */
    CallGraph with(Class<?> planted) throws IOException {
        CallGraph copy = new CallGraph();
        copy.calls.addAll(calls);
        copy.uses.addAll(uses);
        copy.supertypes.putAll(supertypes);
        copy.signatures.putAll(signatures);
        try (InputStream in = planted.getResourceAsStream("/" + nameOf(planted) + ".class")) {
            copy.add(Objects.requireNonNull(in).readAllBytes());
        }
        return copy;
    }

    List<Call> calls() {
        return calls;
    }

    /** Leaves out the JDK's {@code java.lang} and {@code java.util}. */
    List<Use> uses() {
        return uses;
    }

    Set<String> classes() {
        return supertypes.keySet();
    }

    /** Returns the descriptor with its type arguments, which shows the array in {@code Optional<byte[]>}. */
    String signature(Target target) {
        return signatures.getOrDefault(target, target.descriptor());
    }

    boolean isSubtype(String type, String of) {
        for (String parent : supertypes.getOrDefault(type, List.of())) {
            if (isSubtype(parent, of)) {
                return true;
            }
        }
        return type.equals(of);
    }

    /** Returns the top-level classes of a package and its subpackages, and all that they use directly or indirectly. */
    Set<String> reachableFrom(String prefix) {
        Map<String, Set<String>> used = new HashMap<>();
        for (Call call : calls) {
            used.computeIfAbsent(call.caller(), any -> new HashSet<>())
                    .add(outermost(call.target().owner()));
        }
        supertypes.forEach((type, parents) -> parents.forEach(parent ->
                used.computeIfAbsent(outermost(type), any -> new HashSet<>()).add(outermost(parent))));
        Set<String> reached = new HashSet<>();
        List<String> open = new ArrayList<>(
                used.keySet().stream().filter(type -> type.startsWith(prefix)).toList());
        while (!open.isEmpty()) {
            String next = open.remove(open.size() - 1);
            if (reached.add(next)) {
                open.addAll(used.getOrDefault(next, Set.of()));
            }
        }
        return reached;
    }

    static String nameOf(Class<?> type) {
        return Type.getInternalName(type);
    }

    static String outermost(String type) {
        int nested = type.indexOf('$');
        return nested < 0 ? type : type.substring(0, nested);
    }

    static String simpleName(String type) {
        return type.substring(type.lastIndexOf('/') + 1);
    }

    private void addAll(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file :
                    files.filter(one -> one.toString().endsWith(".class")).toList()) {
                add(Files.readAllBytes(file));
            }
        }
    }

    private void add(byte[] classFile) {
        ClassReader reader = new ClassReader(classFile);
        String type = reader.getClassName();
        supertypes.put(
                type,
                Stream.concat(Stream.of(reader.getSuperName()), Stream.of(reader.getInterfaces()))
                        .toList());
        reader.accept(
                new ClassVisitor(Opcodes.ASM9) {
                    @Override
                    public MethodVisitor visitMethod(
                            int access,
                            String name,
                            String descriptor,
                            @Nullable String signature,
                            String @Nullable [] exceptions) {
                        Target method = new Target(type, name, descriptor);
                        if (signature != null) {
                            signatures.put(method, signature);
                        }
                        return new Body(method);
                    }
                },
                ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
    }

    private final class Body extends MethodVisitor {
        private final Target method;
        private final String caller;

        Body(Target method) {
            super(Opcodes.ASM9);
            this.method = method;
            this.caller = outermost(method.owner());
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            use(owner, name, descriptor);
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            use(owner, name, descriptor);
        }

        /** Most instructions name the JDK or the class itself. Leaving them out keeps the graph small. */
        private void use(String owner, String name, String descriptor) {
            Target target = new Target(owner, name, descriptor);
            if (!owner.startsWith("java/") && !outermost(owner).equals(caller)) {
                calls.add(new Call(caller, target, ""));
            }
            if (!owner.startsWith("java/lang/") && !owner.startsWith("java/util/")) {
                uses.add(new Use(method, target));
            }
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            for (Object argument : arguments) {
                if (argument instanceof Handle body) {
                    Target target = new Target(body.getOwner(), body.getName(), body.getDesc());
                    calls.add(new Call(
                            caller, target, Type.getReturnType(descriptor).getInternalName()));
                    uses.add(new Use(method, target));
                }
            }
        }
    }
}
