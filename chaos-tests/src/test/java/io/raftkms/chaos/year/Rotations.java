package io.raftkms.chaos.year;

import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.year.KeyChanges.Variant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Plays the {@link KeyChanges} once for each variant, on new chains and a new cluster: {@code Rotations --simd PROGRAM
 * --cometbft PROGRAM --hosts PID,PID,PID [--variants VARIANT,VARIANT] [--block-ms N]}. {@code chaos-tests/suites/rotation}
 * makes the hosts and explains the options. Exit code 0 only if every run passed.
 */
public final class Rotations {
    private static final List<String> OPTIONS = List.of("--simd", "--cometbft", "--hosts", "--variants", "--block-ms");

    private Rotations() {}

    public static void main(String[] arguments) throws IOException {
        Map<String, String> options = Year.options(OPTIONS, arguments);
        List<Variant> variants = options.containsKey("--variants")
                ? Stream.of(options.get("--variants").toUpperCase(Locale.ROOT).split(","))
                        .map(Variant::valueOf)
                        .toList()
                : List.of(Variant.values());
        Path cometbft = Path.of(options.get("--cometbft"));
        Path simd = Path.of(options.get("--simd"));
        Program program = Program.find();
        System.out.println("rotation: " + program.runtime());
        int failed = 0;
        for (Variant variant : variants) {
            boolean passed = HostedRun.play(
                    "rotation: " + variant.name().toLowerCase(Locale.ROOT),
                    program,
                    options,
                    (members, directory, blockTime) ->
                            new KeyChanges(members, variant, cometbft, simd, directory, blockTime));
            failed += passed ? 0 : 1;
        }
        System.out.println("rotation: " + (variants.size() - failed) + " passed, " + failed + " failed");
        System.exit(failed == 0 ? 0 : 1);
    }
}
