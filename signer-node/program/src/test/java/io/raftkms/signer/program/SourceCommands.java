package io.raftkms.signer.program;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePathScanner;
import io.raftkms.signer.Project;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** The remedies and the strings in the program's sources. Reading the sources also finds advice that no test provokes. */
final class SourceCommands extends TreePathScanner<Void, Void> {
    /** Stands for a value that is only known at run time. */
    static final String UNKNOWN = "?";

    /**
     * @param configured whether the command is printed with {@code -c}
     * @param whole whether it is printed as it is; otherwise it is only mentioned, or may get more arguments
     */
    record Built(String file, List<String> words, boolean configured, boolean whole) {
        Built with(List<String> more, boolean configures) {
            return new Built(
                    file, Stream.concat(words.stream(), more.stream()).toList(), configured || configures, whole);
        }
    }

    /** A string, or a concatenation. */
    record Spelled(String file, String text) {}

    final List<Built> remedies = new ArrayList<>();
    final List<Spelled> strings = new ArrayList<>();
    private String file;

    static SourceCommands read() throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<Path> sources = Project.MODULES.stream()
                .flatMap(module -> Project.javaFiles(module + "/src/main/java").stream())
                .toList();
        SourceCommands found = new SourceCommands();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            for (CompilationUnitTree unit : task.parse()) {
                found.file =
                        Path.of(unit.getSourceFile().getName()).getFileName().toString();
                found.scan(unit, null);
            }
        }
        return found;
    }

    /** Help texts are taken from the command line itself. */
    @Override
    public Void visitAnnotation(AnnotationTree annotation, Void unused) {
        return null;
    }

    @Override
    public Void visitLiteral(LiteralTree literal, Void unused) {
        note(literal);
        return null;
    }

    @Override
    public Void visitBinary(BinaryTree binary, Void unused) {
        note(binary);
        return super.visitBinary(binary, unused);
    }

    @Override
    public Void visitMethodInvocation(MethodInvocationTree call, Void unused) {
        if (!(parent() instanceof MemberSelectTree)) {
            boolean printed = parent().getKind() == Tree.Kind.PLUS
                    || (parent() instanceof MethodInvocationTree outer
                            && outer.getMethodSelect().toString().equals("Advice.of"));
            remedies.addAll(built(call, printed));
        }
        return super.visitMethodInvocation(call, unused);
    }

    private void note(ExpressionTree expression) {
        if (parent().getKind() != Tree.Kind.PLUS) {
            strings.add(new Spelled(file, text(expression)));
        }
    }

    private Tree parent() {
        return getCurrentPath().getParentPath().getLeaf();
    }

    /** Follows a chain of calls back to the factory of its remedy. Each {@code withIf} gives a variant. */
    private List<Built> built(ExpressionTree expression, boolean printed) {
        if (!(expression instanceof MethodInvocationTree call
                && call.getMethodSelect() instanceof MemberSelectTree method)) {
            return List.of();
        }
        String name = method.getIdentifier().toString();
        List<String> arguments =
                call.getArguments().stream().map(SourceCommands::text).toList();
        if (List.of("run", "local", "named").contains(name)
                && method.getExpression().toString().equals("Remedy")) {
            return List.of(new Built(
                    file,
                    List.of(arguments.get(0).split(" ", -1)),
                    name.equals("run"),
                    printed && !name.equals("named")));
        }
        List<Built> before = built(method.getExpression(), printed);
        if (name.equals("withIf")) {
            return Stream.concat(
                            before.stream(),
                            before.stream()
                                    .limit(1)
                                    .map(plain -> plain.with(arguments.subList(1, arguments.size()), false)))
                    .toList();
        }
        List<String> added = switch (name) {
            case "with" -> arguments;
            case "chain" -> List.of("--chain-id", UNKNOWN);
            default -> List.of();
        };
        boolean configures =
                List.of("at", "onMember", "onLeader", "onEveryMember").contains(name);
        return before.stream().map(variant -> variant.with(added, configures)).toList();
    }

    private static String text(ExpressionTree expression) {
        if (expression instanceof BinaryTree sum && sum.getKind() == Tree.Kind.PLUS) {
            return text(sum.getLeftOperand()) + text(sum.getRightOperand());
        }
        return expression instanceof LiteralTree literal ? String.valueOf(literal.getValue()) : UNKNOWN;
    }
}
