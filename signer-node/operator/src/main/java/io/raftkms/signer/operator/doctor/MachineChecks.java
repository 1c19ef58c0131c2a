package io.raftkms.signer.operator.doctor;

import io.raftkms.signer.home.OwnProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks what the system gives a member: open files, memory that stays memory, processor time, runtime. */
final class MachineChecks {
    private static final String FILES = "open files";
    private static final String SWAP = "swap";
    private static final String PROCESSORS = "processors";
    private static final long MEBIBYTE = 1024L * 1024;

    /** Some hundred are in use; the rest is for bursts of connections. */
    private static final long LEAST_FILES = 4096;

    private MachineChecks() {}

    /** @param limits of the member's process, or of this one if none runs */
    static List<Finding> of(ProcessLimits limits) {
        return List.of(
                files(limits.openFiles()),
                swap(limits.swap()),
                processors(limits.processors()),
                Finding.pass("runtime", OwnProgram.runtime()));
    }

    private static Finding files(OptionalLong most) {
        String fix = "set LimitNOFILE=65536 in the systemd unit, or run ulimit -n 65536 before you start the member";
        if (most.isEmpty()) {
            return Finding.warn(FILES, "this user cannot read the limit", fix);
        }
        String text = most.getAsLong() == Long.MAX_VALUE ? "no limit" : "at most " + most.getAsLong();
        return most.getAsLong() < LEAST_FILES ? Finding.warn(FILES, text, fix) : Finding.pass(FILES, text);
    }

    private static Finding swap(OptionalLong bytes) {
        String fix = "set MemorySwapMax=0 in the systemd unit (see deploy/systemd/raftkms.service), or run swapoff -a";
        if (bytes.isEmpty()) {
            return Finding.warn(SWAP, "cannot determine whether swap is enabled", fix);
        }
        return bytes.getAsLong() == 0
                ? Finding.pass(SWAP, "none for this process")
                : Finding.warn(
                        SWAP,
                        bytes.getAsLong() / MEBIBYTE + " MiB; swapping can write keys to disk and slow down the member",
                        fix);
    }

    private static Finding processors(OptionalDouble quota) {
        if (quota.isEmpty()) {
            return Finding.pass(PROCESSORS, "no quota");
        }
        String text = String.format(Locale.ROOT, "the cgroup allows %.2f CPUs", quota.getAsDouble());
        return quota.getAsDouble() >= 1
                ? Finding.pass(PROCESSORS, text)
                : Finding.warn(
                        PROCESSORS,
                        text + "; when the quota is used up, the member is suspended and appears to be down",
                        "allow at least one CPU: set CPUQuota=100% in the systemd unit, or --cpus 1 for a container");
    }

    /**
     * Asks the host's time service whether the clock is right: chrony, which also knows the offset, or systemd.
     * Certificates have dates, so a clock that is far off ends the connections between members.
     */
    static final class ClockCheck {
        private static final String CHECK = "clock";
        private static final double MOST_SECONDS = 1;
        private static final String FIX = "synchronize the clock with NTP: apt-get install chrony";

        /** {@code chronyc -c tracking}: the columns of the offset in seconds, and of the state of the clock. */
        private static final int OFFSET = 4;

        private static final int STATE = 13;

        private final Function<List<String>, Optional<String>> programs;

        /** @param programs runs a command and returns its output, as {@link SystemProgram#output} does */
        ClockCheck(Function<List<String>, Optional<String>> programs) {
            this.programs = programs;
        }

        Finding finding() {
            return programs.apply(List.of("chronyc", "-c", "tracking"))
                    .flatMap(ClockCheck::ofChrony)
                    .or(() -> programs.apply(List.of("timedatectl", "show", "--property=NTPSynchronized", "--value"))
                            .flatMap(ClockCheck::ofSystemd))
                    .orElseGet(() -> Finding.warn(CHECK, "cannot check the clock with chronyc or timedatectl", FIX));
        }

        private static Optional<Finding> ofChrony(String line) {
            String[] columns = line.split(",");
            if (columns.length <= STATE || !columns[OFFSET].matches("[+-]?[0-9]+(\\.[0-9]+)?")) {
                return Optional.empty();
            }
            if (columns[STATE].startsWith("Not")) {
                return Optional.of(
                        Finding.warn(CHECK, "chrony is not synchronized to a time source", "chronyc sources"));
            }
            double seconds = Math.abs(Double.parseDouble(columns[OFFSET]));
            String text = String.format(Locale.ROOT, "%.3f ms offset, according to chrony", seconds * 1000);
            return Optional.of(
                    seconds <= MOST_SECONDS
                            ? Finding.pass(CHECK, text)
                            : Finding.warn(CHECK, text, "chronyc makestep"));
        }

        private static Optional<Finding> ofSystemd(String answer) {
            return switch (answer) {
                case "yes" -> Optional.of(Finding.pass(CHECK, "synchronized with NTP, according to timedatectl"));
                case "no" ->
                    Optional.of(Finding.warn(CHECK, "not synchronized with NTP, according to timedatectl", FIX));
                default -> Optional.empty();
            };
        }
    }

    /**
     * What Linux allows a process, as {@code /proc} and the control groups (version 1 and 2) tell it. Anything that cannot
     * be read is empty: another system, or another user's process.
     */
    static final class ProcessLimits {
        private static final Pattern OPEN_FILES = Pattern.compile("Max open files +([0-9]+|unlimited) .*");
        private static final Pattern SWAP = Pattern.compile("SwapTotal: +([0-9]+) kB");
        private static final Pattern QUOTA = Pattern.compile("([0-9]+) ([0-9]+)");
        private static final long KIBIBYTE = 1024;

        private final Path root;
        private final Path process;

        ProcessLimits(Path root, String process) {
            this.root = root;
            this.process = root.resolve("proc").resolve(process);
        }

        OptionalLong openFiles() {
            return number(process.resolve("limits"), OPEN_FILES);
        }

        /** The machine's swap space in bytes; 0 if the process must not use it. */
        OptionalLong swap() {
            boolean kept = groups().anyMatch(
                            group -> line(group.resolve("memory.swap.max")).equals(Optional.of("0")));
            OptionalLong total = number(root.resolve("proc/meminfo"), SWAP);
            return kept
                    ? OptionalLong.of(0)
                    : total.stream().map(size -> size * KIBIBYTE).findFirst();
        }

        /** How many processors the process may use on average; empty without a quota. */
        OptionalDouble processors() {
            return groups().flatMap(group -> quota(group).stream())
                    .map(QUOTA::matcher)
                    .filter(Matcher::matches)
                    .mapToDouble(found -> Double.parseDouble(found.group(1)) / Double.parseDouble(found.group(2)))
                    .min();
        }

        /** {@code QUOTA PERIOD} in microseconds. Without a quota, the first is {@code max} or -1. */
        private static Optional<String> quota(Path group) {
            return line(group.resolve("cpu.max"))
                    .or(() -> line(group.resolve("cpu.cfs_quota_us"))
                            .flatMap(quota ->
                                    line(group.resolve("cpu.cfs_period_us")).map(period -> quota + " " + period)));
        }

        /**
         * The directories of the process' control groups and of all groups around them, since the limits of all of them
         * hold. In a container, those of the host are missing.
         */
        private Stream<Path> groups() {
            List<Path> groups = new ArrayList<>();
            for (String line : lines(process.resolve("cgroup"))) {
                // ID:CONTROLLERS:PATH; version 2 names no controllers.
                String[] parts = line.split(":", 3);
                if (parts.length == 3) {
                    Path top = root.resolve("sys/fs/cgroup").resolve(parts[1]);
                    groups.add(top);
                    Path group = top.resolve(parts[2].replaceFirst("^/+", "")).normalize();
                    while (group.startsWith(top) && !group.equals(top)) {
                        groups.add(group);
                        group = group.getParent();
                    }
                }
            }
            return groups.stream();
        }

        private static OptionalLong number(Path file, Pattern pattern) {
            return lines(file).stream()
                    .map(pattern::matcher)
                    .filter(Matcher::matches)
                    .map(found -> found.group(1))
                    .mapToLong(text -> text.equals("unlimited") ? Long.MAX_VALUE : Long.parseLong(text))
                    .findFirst();
        }

        private static Optional<String> line(Path file) {
            return lines(file).stream().findFirst();
        }

        private static List<String> lines(Path file) {
            try {
                return Files.readAllLines(file);
            } catch (IOException _) {
                return List.of();
            }
        }
    }

    /** Asks a program of the operating system. */
    static final class SystemProgram {
        private static final long LIMIT_SECONDS = 2;

        private SystemProgram() {}

        /** What the program prints; empty if there is no such program, or it fails or takes too long. */
        static Optional<String> output(List<String> command) {
            try {
                Process process = new ProcessBuilder(command)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
                process.getOutputStream().close();
                if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
                    process.destroyForcibly();
                    return Optional.empty();
                }
                String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                return process.exitValue() == 0 ? Optional.of(output.strip()) : Optional.empty();
            } catch (IOException _) {
                return Optional.empty();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return Optional.empty();
            }
        }
    }
}
