package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.Workplace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The options of a program: pairs of a name and a value. */
public final class Options {
    private static final int SEEDS = 1_000_000;

    @FunctionalInterface
    public interface Body {
        boolean run(Options options) throws Exception;
    }

    @FunctionalInterface
    public interface Work {
        boolean in(Path directory) throws Exception;
    }

    private final Map<String, String> values;

    private Options(Map<String, String> values) {
        this.values = values;
    }

    /**
     * Reads the options.
     *
     * @param usage has every name in brackets
     * @param defaults options that come before those that are given
     * @throws IllegalArgumentException if a name is not among them, or has no value
     */
    public static Options parse(String usage, String defaults, String... arguments) {
        Map<String, String> values = new TreeMap<>();
        List<String> words = Stream.concat(Stream.of(defaults.split(" ")), Stream.of(arguments))
                .filter(word -> !word.isEmpty())
                .toList();
        for (int i = 0; i < words.size(); i += 2) {
            String name = words.get(i);
            if (i + 1 == words.size() || !usage.contains("[" + name + " ")) {
                throw new IllegalArgumentException(name + "? " + usage);
            }
            values.put(name, words.get(i + 1));
        }
        return new Options(values);
    }

    /**
     * Does the work and ends this process: with 0 if everything held, 1 if not, 2 for arguments that the body or the
     * usage refuses.
     */
    public static void run(String usage, String defaults, String[] arguments, Body body) throws Exception {
        try {
            System.exit(body.run(parse(usage, defaults, arguments)) ? 0 : 1);
        } catch (IllegalArgumentException wrong) {
            System.err.println(wrong.getMessage());
            System.exit(2);
        }
    }

    /**
     * Works in the directory given by {@code --workplace}, which is kept, or else in a new one, which is removed
     * afterwards.
     */
    public boolean inWorkplace(Work work) throws Exception {
        if (given("--workplace").isPresent()) {
            return work.in(Files.createDirectories(Path.of(text("--workplace"))));
        }
        Path directory = Workplace.create();
        try {
            return work.in(directory);
        } finally {
            Workplace.remove(directory);
        }
    }

    public String text(String name) {
        return given(name).orElseThrow(() -> new IllegalArgumentException(name + " is needed"));
    }

    public int number(String name) {
        return Integer.parseInt(text(name));
    }

    public Optional<String> given(String name) {
        return Optional.ofNullable(values.get(name));
    }

    /** The seed that was given, or a new one, which is one of the options from then on. */
    public long seed() {
        return Long.parseLong(values.computeIfAbsent("--seed", name -> String.valueOf(new Random().nextInt(SEEDS))));
    }

    /**
     * The value that was given, or else the fallback, which is one of the options from then on.
     *
     * @throws IllegalArgumentException if the value is not among the allowed values
     */
    public String choice(String name, String fallback, String... allowed) {
        String value = values.computeIfAbsent(name, absent -> fallback);
        if (!List.of(allowed).contains(value)) {
            throw new IllegalArgumentException(name + " must be " + String.join(" or ", allowed));
        }
        return value;
    }

    /**
     * A directory that does not exist yet.
     *
     * @param otherwise used if none was given; with a number behind it if an earlier run left something there
     * @throws IllegalArgumentException if the directory that was given exists
     */
    public Path newDirectory(String name, String otherwise) {
        if (given(name).isPresent()) {
            Path wanted = Path.of(text(name)).toAbsolutePath();
            if (Files.exists(wanted)) {
                throw new IllegalArgumentException(
                        wanted + " is there already: what an earlier run left is not written over");
            }
            return wanted;
        }
        Path free = Path.of(otherwise).toAbsolutePath();
        for (int i = 2; Files.exists(free); i++) {
            free = Path.of(otherwise + "-" + i).toAbsolutePath();
        }
        return free;
    }

    /** The same options without some that do not affect the run. */
    public Options without(String... names) {
        Map<String, String> rest = new TreeMap<>(values);
        List.of(names).forEach(rest::remove);
        return new Options(rest);
    }

    public String line(String program) {
        StringBuilder line = new StringBuilder(program);
        values.forEach(
                (name, value) -> line.append(' ').append(name).append(' ').append(value));
        return line.toString();
    }

    /** Describes the machine of a run for reports. */
    public static final class Host {
        private Host() {}

        /** Processors, operating system and Java version. */
        public static String text() {
            return Runtime.getRuntime().availableProcessors() + " processors, " + System.getProperty("os.name") + " "
                    + release() + ", Java " + System.getProperty("java.version");
        }

        /** The first two numbers of the kernel's version: the rest names a build. */
        private static String release() {
            String[] parts = System.getProperty("os.version").split("[.-]");
            return parts[0] + (parts.length > 1 ? "." + parts[1] : "");
        }
    }

    /** Ends other processes when this program is ended from outside: they would keep running. */
    public static final class EndsWithUs implements AutoCloseable {
        private final Thread hook;

        public EndsWithUs(Runnable end) {
            hook = new Thread(end, "end-processes");
            Runtime.getRuntime().addShutdownHook(hook);
        }

        /** From now on their owner ends them. */
        @Override
        public void close() {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException endingAlready) {
                // The hook runs already, and ends them.
            }
        }
    }
}
