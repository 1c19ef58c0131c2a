package io.raftkms.consensus.cluster;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Computes what a power loss may leave of a directory under the rules of POSIX. A file has the content of its last
 * fsync. Each change of a name since the last fsync of its directory may or may not have reached the disk.
 */
@NullMarked
final class PosixDisk implements AutoCloseable {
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

    /** The images with no change, with all changes, with each change alone, and with all changes but one. */
    List<DiskImage> afterPowerLoss() throws IOException {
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
            add(image, "", inode(root), live, survives);
            images.add(image);
        }
        return images;
    }

    private void add(
            DiskImage image,
            String path,
            Inode directory,
            Map<Inode, Map<String, Inode>> live,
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
            image.files().put(path + name + (file.directory() ? "/" : ""), content.getOrDefault(file, new byte[0]));
            if (file.directory()) {
                add(image, path + name + "/", file, live, survives);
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
