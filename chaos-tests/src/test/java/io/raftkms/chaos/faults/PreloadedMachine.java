package io.raftkms.chaos.faults;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.faults.DurableRecords.Unsynced;
import io.raftkms.chaos.faults.Machine.Call;
import io.raftkms.chaos.faults.Machine.DiskError;
import io.raftkms.chaos.faults.Machine.Moment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A member whose process runs with {@link FaultLibrary}. */
public final class PreloadedMachine implements Machine {
    private static final long POLL_MILLIS = 1;
    /** Prefix of the files that record a failed call. */
    private static final String FAILED = "failed-";

    private final FaultLibrary library;
    private final Path data;
    private final Path place;
    private final DurableRecords durable;
    private final ClockFile clock;
    private final Map<String, String> rules = new LinkedHashMap<>();

    private PreloadedMachine(FaultLibrary library, Path data, Path place) throws IOException {
        this.library = library;
        this.data = data;
        this.place = place;
        this.durable = new DurableRecords(data, place.resolve("durable"));
        this.clock = new ClockFile(place.resolve("clock"));
    }

    /**
     * Prepares a member that does not run: processes that start from now on have the library.
     *
     * @param place a directory for the library's files, which is created, on the file system of the member's data
     */
    public static PreloadedMachine under(Member member, FaultLibrary library, Path place) throws IOException {
        PreloadedMachine machine = over(member.data(), library, place);
        member.under(machine.prefix());
        return machine;
    }

    /**
     * As {@link #under}, for tests without power loss. What is durable is not recorded, so each fsync costs less, and a
     * process without file descriptors lives until it ends by itself.
     */
    public static PreloadedMachine underAlwaysPowered(Member member, FaultLibrary library, Path place)
            throws IOException {
        PreloadedMachine machine =
                new PreloadedMachine(library, member.data().toRealPath(), Files.createDirectory(place));
        member.under(machine.prefix());
        return machine;
    }

    /**
     * Prepares a data directory that no process uses.
     *
     * @param place as above
     */
    public static PreloadedMachine over(Path data, FaultLibrary library, Path place) throws IOException {
        PreloadedMachine machine = new PreloadedMachine(library, data.toRealPath(), Files.createDirectory(place));
        machine.durable.keepAll();
        return machine;
    }

    /** Goes before the command of a process that is to have the library. */
    public List<String> prefix() {
        return List.of(
                "env",
                "LD_PRELOAD=" + library.file(),
                "RAFTKMS_FAULT_BELOW=" + data,
                "RAFTKMS_FAULT_PLACE=" + place.toAbsolutePath());
    }

    @Override
    public void diskFails(Call call, DiskError error) throws IOException {
        diskFails(call, error, "*");
    }

    /**
     * Makes calls fail on some files only.
     *
     * @param names shell pattern for their names
     */
    public synchronized void diskFails(Call call, DiskError error, String names) throws IOException {
        for (String name : diskFailures()) {
            Files.delete(place.resolve(FAILED + name));
        }
        rules.put("fail", "fail " + word(call) + " " + error.number() + " " + names);
        write();
    }

    @Override
    public synchronized void diskFailsNoMore() throws IOException {
        rules.remove("fail");
        write();
    }

    @Override
    public synchronized void diskTakes(Duration longer) throws IOException {
        if (longer.isZero()) {
            rules.remove("slow");
        } else {
            rules.put("slow", "slow " + word(Call.FSYNC) + " " + longer.toMillis() + " *");
        }
        write();
    }

    @Override
    public synchronized void stutter(int percent, Duration least, Duration most) throws IOException {
        if (percent < 0 || percent > 100 || least.isNegative() || most.compareTo(least) < 0) {
            throw new IllegalArgumentException("cannot delay " + percent + "% of fsyncs by " + least + " to " + most);
        }
        String delays = least.toMillis() + " " + most.toMillis();
        rules.put("stutter", "stutter " + word(Call.FSYNC) + " " + percent + " * " + delays);
        write();
    }

    @Override
    public synchronized void diskHasLeft(int mebibytes) throws IOException {
        rules.put("leave", "leave space " + mebibytes + " *");
        write();
    }

    @Override
    public synchronized void diskWorks() throws IOException {
        rules.remove("leave");
        rules.remove("fail");
        rules.remove("slow");
        write();
    }

    @Override
    public Set<String> diskFailures() throws IOException {
        try (Stream<Path> files = Files.list(place)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith(FAILED))
                    .map(name -> name.substring(FAILED.length()))
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    @Override
    public Set<String> diskFailuresOutlived() throws IOException {
        Set<String> outlived = new TreeSet<>();
        for (String name : diskFailures()) {
            List<String> lines = Files.readAllLines(place.resolve(FAILED + name));
            // If the library is just writing this file, its process runs.
            if (lines.size() < 2 || runs(Long.parseLong(lines.get(1)))) {
                outlived.add(name);
            }
        }
        return outlived;
    }

    private static boolean runs(long process) {
        return ProcessHandle.of(process).filter(ProcessHandle::isAlive).isPresent();
    }

    @Override
    public void losePower(Random random) throws IOException {
        durable.losePower(new Unsynced(random, false));
    }

    /** Writes what power loss would leave to another directory. */
    public void writeRemains(Path to, Random random) throws IOException {
        durable.restore(to, new Unsynced(random, false));
    }

    /** Replaces the data directory of a member that does not run. Everything in the new one is durable. */
    public void replaceData(Path other) throws IOException {
        Workplace.remove(data);
        Files.move(other, data);
        durable.keepAll();
    }

    /** As {@link #losePower}, but files may be left in part. */
    public void losePowerAndTear(Random random) throws IOException {
        durable.losePower(new Unsynced(random, true));
    }

    /** From now on a name is durable only after an fsync of its own directory. */
    public void promisesNoMoreThanPosix() throws IOException {
        durable.beStrict();
    }

    @Override
    public void clockJumps(Duration by) {
        clock.jump(by);
    }

    @Override
    public void clockDrifts(int partsPerMillion) {
        // This is the monotonic clock that the library uses as well.
        clock.drift(partsPerMillion, System.nanoTime());
    }

    @Override
    public void clockIsRight() {
        clock.right();
    }

    @Override
    public synchronized void holdAt(Moment moment) throws IOException {
        Files.deleteIfExists(place.resolve("held"));
        rules.put("hold", "hold " + word(moment.call()) + " 0 " + moment.names());
        write();
    }

    @Override
    public boolean awaitHeld(Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        while (!Files.exists(place.resolve("held"))) {
            if (System.nanoTime() > end) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return true;
    }

    @Override
    public synchronized void letGo() throws IOException {
        rules.remove("hold");
        write();
    }

    private static String word(Call call) {
        return call.name().toLowerCase(Locale.ROOT);
    }

    private void write() throws IOException {
        Path made = place.resolve("rules.new");
        Files.write(made, rules.values());
        Files.move(made, place.resolve("rules"), StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * The three numbers from which the fault library computes a member's time. The library maps the file, and sees each
     * change at once.
     */
    static final class ClockFile {
        private static final int OFFSET = 0;
        private static final int RATE = 8;
        private static final int SINCE = 16;
        private static final int LENGTH = 24;

        private final MappedByteBuffer numbers;

        /** Starts with a correct clock. */
        ClockFile(Path file) throws IOException {
            try (FileChannel channel = FileChannel.open(
                    file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.allocate(LENGTH), 0);
                numbers = channel.map(FileChannel.MapMode.READ_WRITE, 0, LENGTH);
                numbers.order(ByteOrder.nativeOrder());
            }
        }

        void jump(Duration by) {
            numbers.putLong(OFFSET, numbers.getLong(OFFSET) + by.toNanos());
        }

        /** @param sinceNanos now, by the monotonic clock */
        void drift(int partsPerMillion, long sinceNanos) {
            numbers.putLong(RATE, 0);
            numbers.putLong(SINCE, sinceNanos);
            numbers.putLong(RATE, partsPerMillion);
        }

        void right() {
            numbers.putLong(RATE, 0);
            numbers.putLong(OFFSET, 0);
        }
    }

    /**
     * A library that intercepts a member's calls for files and time, compiled when it is needed. libfaketime is not enough:
     * it changes only the clock, and can neither drop writes that had no fsync nor delay a single call.
     */
    public record FaultLibrary(Path file) {
        private static final String SOURCES = "chaos-tests/src/test/c/faults";
        private static final int LIMIT_SECONDS = 60;

        /**
         * Compiles the library.
         *
         * @param home root of the project
         * @param directory for the result
         * @throws IOException without a C compiler, naming the package
         */
        public static FaultLibrary compile(Path home, Path directory) throws IOException, InterruptedException {
            Path library = directory.resolve("faults.so");
            List<String> command = new ArrayList<>(
                    List.of("cc", "-shared", "-fPIC", "-O1", "-Wall", "-Werror", "-o", library.toString()));
            try (Stream<Path> sources = Files.list(home.resolve(SOURCES))) {
                sources.map(Path::toString)
                        .filter(name -> name.endsWith(".c"))
                        .sorted()
                        .forEach(command::add);
            }
            command.addAll(List.of("-ldl", "-pthread"));
            Process compiler;
            try {
                compiler = new ProcessBuilder(command).redirectErrorStream(true).start();
            } catch (IOException missing) {
                throw new IOException("no C compiler: install gcc and libc6-dev", missing);
            }
            String said = new String(compiler.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!compiler.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS) || compiler.exitValue() != 0) {
                compiler.destroyForcibly();
                throw new IOException("the library in " + SOURCES + " does not compile:\n" + said);
            }
            return new FaultLibrary(library);
        }
    }
}
