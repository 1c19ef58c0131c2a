package io.raftkms.chaos.year;

import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/** One run of a suite on {@link HostedMembers}, with a cluster and chains of its own. */
interface HostedRun extends AutoCloseable {
    /** Makes a run without starting anything. */
    @FunctionalInterface
    interface Factory {
        HostedRun create(HostedMembers members, Path directory, Duration blockTime) throws IOException;
    }

    void play() throws IOException, InterruptedException, ExecutionException;

    /** Prints the end of every log. */
    void dump(PrintStream out);

    /** Ends every process. */
    @Override
    void close();

    /**
     * Plays a run and prints its result. A run that fails keeps its directory.
     *
     * @param options with {@code --hosts}, and perhaps {@code --block-ms}
     * @return whether it passed
     */
    static boolean play(String name, Program program, Map<String, String> options, Factory factory) throws IOException {
        System.out.println(name);
        long began = System.nanoTime();
        Path directory = Workplace.create();
        HostedMembers members = new HostedMembers(
                program, directory, List.of(options.get("--hosts").split(",")));
        Duration blockTime = Duration.ofMillis(Long.parseLong(options.getOrDefault("--block-ms", "1000")));
        HostedRun run = factory.create(members, directory, blockTime);
        Runtime.getRuntime().addShutdownHook(new Thread(run::close, "end-processes"));
        try {
            run.play();
        } catch (Exception | AssertionError failed) {
            System.out.println(name + ": FAILED; logs and homes are kept in " + directory);
            failed.printStackTrace(System.out);
            run.dump(System.out);
            return false;
        } finally {
            run.close();
        }
        Workplace.remove(directory);
        System.out.println(
                name + ": ok (" + Duration.ofNanos(System.nanoTime() - began).toSeconds() + " s)");
        return true;
    }
}
