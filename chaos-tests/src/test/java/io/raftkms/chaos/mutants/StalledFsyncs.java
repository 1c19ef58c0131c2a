package io.raftkms.chaos.mutants;

import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.faults.PreloadedMachine.FaultLibrary;
import io.raftkms.chaos.mutants.ChangedBuild.Edit;
import io.raftkms.chaos.mutants.Mutants.Ending;
import io.raftkms.chaos.mutants.Mutants.Finding;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The stalls of the disk sweep in {@code consensus}, which treats every fsync of every event alike. A mutant goes through
 * them until one of the sweep's rules of durability is broken. The sound signer goes through all of them.
 */
final class StalledFsyncs extends Trial {
    private static final Limit LIMIT = new Limit(Integer.MAX_VALUE, Duration.ofMinutes(20));

    private static final List<String> EVENTS =
            List.of("CANDIDACY", "VOTE", "SNAPSHOT", "INSTALLATION", "TRUNCATION", "INSTALLATION_OVER_CONFLICT");

    /** How the sweep prints a broken rule. */
    private static final Pattern BROKEN_RULE =
            Pattern.compile("\\b(ANSWERED|COMMITTED|APPLIED|ACKNOWLEDGED|ANNOUNCED)=");

    StalledFsyncs() {
        super("stalled fsyncs", "Each fsync of the disk sweep stalls during an election.", LIMIT);
    }

    @Override
    Ending run(Program program, String variant, List<Edit> edits) throws Exception {
        Path directory = Workplace.create().toRealPath();
        try {
            ProcessBuilder command = sweep(new ChangedBuild(program).with(edits, directory), directory);
            long begin = System.nanoTime();
            Process sweep = command.start();
            try (BufferedReader output = sweep.inputReader(StandardCharsets.UTF_8)) {
                List<String> notes = new ArrayList<>();
                List<Finding> findings = new ArrayList<>();
                int passed = 0;
                for (String line = output.readLine(); line != null; line = output.readLine()) {
                    if (line.startsWith("sweep: passed")) {
                        passed++;
                    } else if (line.startsWith("sweep: FAILED")) {
                        notes.add(line);
                    }
                    if (BROKEN_RULE.matcher(line).find()) {
                        findings.add(new Finding(Finding.S2, line, 0));
                        break;
                    }
                }
                if (findings.isEmpty() && sweep.waitFor() != 0) {
                    findings.add(new Finding("sweep", "The sweep exited with " + sweep.exitValue() + ".", 0));
                }
                notes.add(passed + " trials passed");
                return new Ending(findings, notes, 0, 0, Duration.ofNanos(System.nanoTime() - begin));
            } finally {
                sweep.destroyForcibly().waitFor();
            }
        } finally {
            Workplace.remove(directory);
        }
    }

    private static ProcessBuilder sweep(Program build, Path directory) throws IOException, InterruptedException {
        Path home = build.home();
        List<Path> tests =
                List.of(home.resolve("consensus/target/test-classes"), home.resolve("chaos-tests/target/lib/*"));
        String classPath = Stream.of(build.replaced(), build.jars(), tests)
                .flatMap(List::stream)
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        ProcessBuilder sweep = new ProcessBuilder(
                Program.JAVA.toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xms512m",
                "-cp",
                classPath,
                "io.raftkms.consensus.cluster.DiskSweep");
        EVENTS.forEach(event -> sweep.command().add(event + "=STALL"));
        sweep.environment()
                .put("LD_PRELOAD", FaultLibrary.compile(home, directory).file().toString());
        sweep.environment()
                .put(
                        "RAFTKMS_FAULT_BELOW",
                        Files.createDirectory(directory.resolve("disks")).toString());
        sweep.environment()
                .put("RAFTKMS_FAULT_STEPS", directory.resolve("steps").toString());
        return sweep.redirectErrorStream(true);
    }
}
