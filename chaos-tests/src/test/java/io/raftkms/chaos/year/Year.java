package io.raftkms.chaos.year;

import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.run.Relays;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * Plays the {@link Stages} in order, and lets the chain judge after each: {@code Year --simd PROGRAM [--until STAGE]
 * [--block-ms N] [--build DIRECTORY]}. {@code chaos-tests/suites/year} explains the options. Exit code 0 only if every
 * stage passed.
 */
public final class Year {
    private static final List<String> OPTIONS = List.of("--simd", "--until", "--block-ms", "--build");

    private record Stage(String name, Callable<String> play) {}

    private Year() {}

    private static List<Stage> inOrder(Stages stages) {
        return List.of(
                new Stage("prepare", stages::prepare),
                new Stage("move-in", stages::moveIn),
                new Stage("jail", stages::jail),
                new Stage("inactive", stages::leaveTheSet),
                new Stage("upgrade", stages::upgrade),
                new Stage("pause", stages::pauseWhileTheChainWaits),
                new Stage("new-id", stages::changeChainId),
                new Stage("move-out", stages::moveOut),
                new Stage("move-back", stages::moveInWhileTheChainWaits),
                new Stage("end", stages::moveOut));
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Map<String, String> options = options(OPTIONS, arguments);
        Program program = options.containsKey("--build") ? Program.of(Path.of(options.get("--build"))) : Program.find();
        Duration blockTime = Duration.ofMillis(Long.parseLong(options.getOrDefault("--block-ms", "1000")));
        Path directory = Workplace.create();
        SdkChain chain = new SdkChain(Path.of(options.get("--simd")), directory, "year-1", "127.0.0.1");
        Signers signers = new Signers(program, directory);
        Runnable end = () -> {
            chain.close();
            signers.close();
        };
        Runtime.getRuntime().addShutdownHook(new Thread(end, "end-processes"));
        Stages stages = new Stages(chain, signers, directory, blockTime);
        List<Stage> wanted = until(options.get("--until"), inOrder(stages));
        System.out.printf(
                "year: %s, %s, %s%n",
                program.runtime(),
                Relays.WANTED ? "a relay" : "direct links",
                ConsensusKey.threshold().isPresent() ? "shares" : "whole keys");

        int passed = 0;
        while (passed < wanted.size() && play(wanted.get(passed), stages)) {
            passed++;
        }
        boolean good = passed == wanted.size();
        if (good) {
            end.run();
            Workplace.remove(directory);
        } else {
            System.out.println("logs and homes are kept in " + directory);
            chain.other().dump(System.out);
            chain.ours().dump(System.out);
            signers.dump(System.out);
        }
        System.out.println("year: " + passed + " passed, " + (good ? 0 : 1) + " failed");
        System.exit(good ? 0 : 1);
    }

    private static boolean play(Stage stage, Stages stages) {
        long began = System.nanoTime();
        try {
            String measured = stage.play().call();
            String judged = stages.judge();
            long seconds = Duration.ofNanos(System.nanoTime() - began).toSeconds();
            System.out.printf("year: %s: ok (%d s)%n  %s%n  %s%n", stage.name(), seconds, measured, judged);
            return true;
        } catch (Exception | AssertionError failed) {
            System.out.println("year: " + stage.name() + ": FAILED");
            failed.printStackTrace(System.out);
            return false;
        }
    }

    private static List<Stage> until(String last, List<Stage> all) {
        List<String> names = all.stream().map(Stage::name).toList();
        if (last != null && !names.contains(last)) {
            throw new IllegalArgumentException("--until takes one of " + names);
        }
        return last == null ? all : all.subList(0, names.indexOf(last) + 1);
    }

    /** Reads options that each have a value. */
    static Map<String, String> options(List<String> known, String[] arguments) {
        Map<String, String> options = new HashMap<>();
        for (int i = 0; i < arguments.length; i += 2) {
            if (!known.contains(arguments[i]) || i + 1 == arguments.length) {
                throw new IllegalArgumentException("the options are " + known + ", each with a value");
            }
            options.put(arguments[i], arguments[i + 1]);
        }
        return options;
    }
}
