package io.raftkms.chaos.mutants;

import io.raftkms.chaos.cluster.Program;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/**
 * Makes another build of the program: a few places in the present sources are changed, and the changed classes are
 * compiled and put first on the class path. A change that no longer fits or compiles is an error, so a changed build is
 * never the original by mistake.
 */
public final class ChangedBuild {
    private final Program program;

    /** @param program packaged from the sources beside it */
    public ChangedBuild(Program program) {
        this.program = program;
    }

    /**
     * The changed program, or the program itself if there are no edits.
     *
     * @param edits applied in order: a later one sees what an earlier one left
     * @param directory for sources and classes, outside of the project; may be absent
     * @throws IllegalArgumentException if it is inside: broken classes must not get to where builds and packages are
     *     made
     */
    public Program with(List<Edit> edits, Path directory) throws IOException {
        if (edits.isEmpty()) {
            return program;
        }
        if (directory.toAbsolutePath().normalize().startsWith(program.home())) {
            throw new IllegalArgumentException("a changed build does not belong into the project: " + directory);
        }
        List<String> command = new ArrayList<>(
                List.of("--release", String.valueOf(Runtime.version().feature()), "-proc:none", "-implicit:none"));
        Path classes = Files.createDirectories(directory.resolve("classes"));
        String jars = program.jars().stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        command.addAll(List.of("-cp", jars, "-d", classes.toString()));
        for (Map.Entry<String, String> text : changed(program.home(), edits).entrySet()) {
            Path file = directory.resolve("sources").resolve(text.getKey());
            Files.createDirectories(file.getParent());
            Files.writeString(file, text.getValue());
            command.add(file.toString());
        }
        compile(command);
        return program.with(classes);
    }

    /**
     * The changed sources.
     *
     * @param home root of the project
     * @return texts, by their path from the root
     * @throws IllegalStateException if an edit does not fit
     */
    static Map<String, String> changed(Path home, List<Edit> edits) throws IOException {
        Map<String, String> texts = new LinkedHashMap<>();
        for (Edit edit : edits) {
            String earlier = texts.get(edit.source());
            String text = earlier != null ? earlier : Files.readString(home.resolve(edit.source()));
            texts.put(edit.source(), edit.appliedTo(text));
        }
        return texts;
    }

    private static void compile(List<String> command) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new IllegalStateException("this needs a JDK: a runtime has no compiler");
        }
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        if (compiler.run(null, said, said, command.toArray(String[]::new)) != 0) {
            throw new IllegalStateException(
                    "the changed sources do not compile:\n" + said.toString(StandardCharsets.UTF_8));
        }
    }

    /**
     * A change of one place in a source file of the signer.
     *
     * @param source the file, from the root of the project
     * @param find text that is in the file once
     * @param replacement the text that replaces it
     */
    public record Edit(String source, String find, String replacement) {
        /**
         * Applies the change to the file's text.
         *
         * @throws IllegalStateException if the place is not there exactly once: the signer has changed, and the mutant has
         *     to follow
         */
        String appliedTo(String text) {
            int first = text.indexOf(find);
            if (first < 0 || text.indexOf(find, first + 1) >= 0) {
                throw new IllegalStateException(
                        source + " has " + (first < 0 ? "no" : "more than one") + " place that reads:\n" + find);
            }
            return text.substring(0, first) + replacement + text.substring(first + find.length());
        }
    }
}
