package io.raftkms.consensus.cluster;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Computes what a power loss may leave of a directory under the rules of POSIX. A file has the content of its last
 * fsync. Each change of a name since the last fsync of its directory may or may not have reached the disk. In a
 * torn write, the same holds for each sector of an open log segment.
 */
@NullMarked
final class PosixDisk implements AutoCloseable {
    private static final int SECTOR = 512;

    private record Inode(Object key, boolean directory) {}

    /** The creation, renaming or deletion of one file in one directory. */
    private record Change(Inode directory, Inode file) {}

    private final Path root;
    private final Map<Inode, byte[]> content = new HashMap<>();
    private final Map<Inode, Map<String, Inode>> names = new HashMap<>();
    /** An open file keeps its inode number from being reused. */
    private final Map<Inode, FileChannel> open = new HashMap<>();

    /** Everything that exists now is durable. */
    PosixDisk(Path root) throws IOException {
        this.root = root;
        for (Path file : all()) {
            synced(file);
        }
    }

    void synced(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            names.put(inode(file), list(file));
        } else if (Files.exists(file)) {
            content.put(inode(file), Files.readAllBytes(file));
        }
    }

    /** The image that has only what was fsynced. */
    DiskImage fsynced() throws IOException {
        DiskImage image = new DiskImage(new TreeMap<>());
        add(image, "", inode(root), Map.of(), content, change -> false);
        return image;
    }

    /** The images with no change, with all changes, with each change alone, and with all changes but one. */
    List<DiskImage> afterPowerLoss() throws IOException {
        return images(content);
    }

    /** The same images for each way to tear an open segment, by a description of the sectors that were written. */
    Map<String, List<DiskImage>> afterTornWrite() throws IOException {
        Map<String, List<DiskImage>> images = new TreeMap<>();
        for (Path file : all()) {
            if (!file.getFileName().toString().startsWith("log_inprogress_")) {
                continue;
            }
            byte[] written = Files.readAllBytes(file);
            byte[] durable = Arrays.copyOf(content.getOrDefault(inode(file), new byte[0]), written.length);
            List<Integer> dirty = IntStream.range(0, written.length)
                    .filter(at -> written[at] != durable[at])
                    .mapToObj(at -> at / SECTOR)
                    .distinct()
                    .toList();
            // The sweep's segments have so few sectors that every subset can be tried.
            for (int subset = 1; subset < (1 << dirty.size()) - 1; subset++) {
                byte[] torn = durable.clone();
                List<Integer> kept = new ArrayList<>();
                for (int bit = 0; bit < dirty.size(); bit++) {
                    if (((subset >> bit) & 1) == 1) {
                        int at = dirty.get(bit) * SECTOR;
                        System.arraycopy(written, at, torn, at, Math.min(SECTOR, written.length - at));
                        kept.add(dirty.get(bit));
                    }
                }
                Map<Inode, byte[]> left = new HashMap<>(content);
                left.put(inode(file), torn);
                images.put("sectors " + kept + " of " + dirty + " in " + file.getFileName(), images(left));
            }
        }
        return images;
    }

    private List<DiskImage> images(Map<Inode, byte[]> bytes) throws IOException {
        Map<Inode, Map<String, Inode>> live = new HashMap<>();
        Set<Change> changes = new HashSet<>();
        for (Path path : all().stream().filter(Files::isDirectory).toList()) {
            Inode directory = inode(path);
            Map<String, Inode> now = list(path);
            Map<String, Inode> durable = names.getOrDefault(directory, Map.of());
            live.put(directory, now);
            Stream.concat(now.entrySet().stream(), durable.entrySet().stream())
                    .filter(name -> !Objects.equals(now.get(name.getKey()), durable.get(name.getKey())))
                    .forEach(name -> changes.add(new Change(directory, name.getValue())));
        }
        List<Predicate<Change>> choices = new ArrayList<>(List.of(change -> false, change -> true));
        for (Change change : changes) {
            choices.add(change::equals);
            choices.add(other -> !other.equals(change));
        }
        List<DiskImage> images = new ArrayList<>();
        for (Predicate<Change> survives : choices) {
            DiskImage image = new DiskImage(new TreeMap<>());
            add(image, "", inode(root), live, bytes, survives);
            images.add(image);
        }
        return images;
    }

    private void add(
            DiskImage image,
            String path,
            Inode directory,
            Map<Inode, Map<String, Inode>> live,
            Map<Inode, byte[]> bytes,
            Predicate<Change> survives) {
        Map<String, Inode> left = new HashMap<>(names.getOrDefault(directory, Map.of()));
        Map<String, Inode> now = live.getOrDefault(directory, Map.of());
        left.entrySet()
                .removeIf(name ->
                        !now.containsKey(name.getKey()) && survives.test(new Change(directory, name.getValue())));
        now.forEach((name, file) -> {
            if (survives.test(new Change(directory, file))) {
                left.put(name, file);
            }
        });
        left.forEach((name, file) -> {
            image.files().put(path + name + (file.directory() ? "/" : ""), bytes.getOrDefault(file, new byte[0]));
            if (file.directory()) {
                add(image, path + name + "/", file, live, bytes, survives);
            }
        });
    }

    private List<Path> all() throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.toList();
        }
    }

    private Map<String, Inode> list(Path directory) throws IOException {
        Map<String, Inode> found = new HashMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                found.put(file.getFileName().toString(), inode(file));
            }
        }
        return found;
    }

    private Inode inode(Path file) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        Inode inode = new Inode(attributes.fileKey(), attributes.isDirectory());
        if (!open.containsKey(inode)) {
            open.put(inode, FileChannel.open(file));
        }
        return inode;
    }

    @Override
    public void close() throws IOException {
        for (FileChannel file : open.values()) {
            file.close();
        }
    }
}
