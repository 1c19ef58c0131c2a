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

/** A part of the disk sweep in {@code consensus}. A mutant goes through it until a rule is broken, and the sound signer to its end. */
final class SweepTrial extends Trial {
    private static final Limit LIMIT = new Limit(Integer.MAX_VALUE, Duration.ofMinutes(20));

    private static final List<String> EVENTS =
            List.of("CANDIDACY", "VOTE", "SNAPSHOT", "INSTALLATION", "TRUNCATION", "INSTALLATION_OVER_CONFLICT");

    private final List<String> selections;
    private final Pattern brokenRule;
    private final String finder;

    /** @param brokenRule how the sweep prints what the finder stands for */
    private SweepTrial(String name, String what, List<String> selections, String brokenRule, String finder) {
        super(name, what, LIMIT);
        this.selections = selections;
        this.brokenRule = Pattern.compile(brokenRule);
        this.finder = finder;
    }

    /** Treats every fsync of every event alike, and checks the rules of durability. */
    static SweepTrial stalledFsyncs() {
        return new SweepTrial(
                "stalled fsyncs",
                "Each fsync of the disk sweep stalls during an election.",
                EVENTS.stream().map(event -> event + "=STALL").toList(),
                "\\b(ANSWERED|COMMITTED|APPLIED|ACKNOWLEDGED|ANNOUNCED)=",
                Finding.S2);
    }

    static SweepTrial bareMajorities() {
        return new SweepTrial(
                "bare majorities",
                "The power fails at each fsync of a replacement, and each bare majority starts.",
                List.of("REPLACEMENT=MAJORITY without"),
                "^sweep: FAILED .*the majority .*a signature",
                Finding.NO_SIGNATURE);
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
                    if (brokenRule.matcher(line).find()) {
                        findings.add(new Finding(finder, line, 0));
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

    private ProcessBuilder sweep(Program build, Path directory) throws IOException, InterruptedException {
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
        sweep.command().addAll(selections);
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
