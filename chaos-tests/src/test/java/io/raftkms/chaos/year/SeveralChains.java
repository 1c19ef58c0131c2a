package io.raftkms.chaos.year;

import io.raftkms.chaos.cluster.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Plays the {@link ChainMoves} once for each fault, on new chains and a new cluster: {@code SeveralChains --simd PROGRAM
 * --hosts PID,PID,PID [--faults FAULT,FAULT] [--block-ms N]}. {@code chaos-tests/suites/chains} makes the hosts and explains
 * the options. Exit code 0 only if every run passed.
 */
public final class SeveralChains {
    private static final List<String> OPTIONS = List.of("--simd", "--hosts", "--faults", "--block-ms");

    private SeveralChains() {}

    public static void main(String[] arguments) throws IOException {
        Map<String, String> options = Year.options(OPTIONS, arguments);
        List<CommandFault> faults = options.containsKey("--faults")
                ? Stream.of(options.get("--faults").toUpperCase(Locale.ROOT).split(","))
                        .map(CommandFault::valueOf)
                        .toList()
                : List.of(CommandFault.values());
        Program program = Program.find();
        System.out.println("chains: " + program.runtime());
        int failed = 0;
        for (CommandFault fault : faults) {
            failed += play(program, fault, options) ? 0 : 1;
        }
        System.out.println("chains: " + (faults.size() - failed) + " passed, " + failed + " failed");
        System.exit(failed == 0 ? 0 : 1);
    }

    private static boolean play(Program program, CommandFault fault, Map<String, String> options) throws IOException {
        Path simd = Path.of(options.get("--simd"));
        return HostedRun.play(
                "chains: " + fault.name().toLowerCase(Locale.ROOT),
                program,
                options,
                (members, directory, blockTime) -> new ChainMoves(members, fault, simd, directory, blockTime));
    }
}
