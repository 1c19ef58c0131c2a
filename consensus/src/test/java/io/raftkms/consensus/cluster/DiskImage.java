package io.raftkms.consensus.cluster;

import io.raftkms.consensus.storage.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The content of a data directory at one instant, by relative path. The path of a directory ends with a slash. */
@NullMarked
record DiskImage(SortedMap<String, byte[]> files) {
    private static final Pattern SEGMENT = Pattern.compile(".*/log_(?:inprogress_)?(\\d+)(?:-\\d+)?");
    private static final Pattern NEVER_READ = Pattern.compile(".*(/\\.new-[^/]*|\\.tmp|\\.lock)");
    private static final Pattern RECORDED = Pattern.compile("\"\\w+(#|\"\\s*:\\s*(\\{|true))");

    /** What a kill would leave. No file may be renamed or deleted meanwhile. */
    static DiskImage of(Path directory) {
        SortedMap<String, byte[]> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.skip(1).toList()) {
                if (Files.isDirectory(file)) {
                    files.put(directory.relativize(file) + "/", new byte[0]);
                } else {
                    files.put(directory.relativize(file).toString(), Files.readAllBytes(file));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new DiskImage(files);
    }

    void writeTo(Path directory) throws IOException {
        new DataDirectory(directory).create();
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            if (file.getKey().endsWith("/")) {
                Files.createDirectories(directory.resolve(file.getKey()));
            } else {
                Files.write(directory.resolve(file.getKey()), file.getValue());
            }
        }
    }

    /** Describes Raft's files without times and random ids. Images with the same shape start in the same way. */
    String shape() {
        return files.entrySet().stream()
                .filter(file -> file.getKey().startsWith("raft/")
                        && !NEVER_READ.matcher(file.getKey()).matches())
                .map(file -> shortName(file.getKey()) + ":" + shape(file.getKey(), file.getValue()))
                .collect(Collectors.joining(" "));
    }

    private static String shape(String name, byte[] content) {
        String text = new String(content, StandardCharsets.ISO_8859_1);
        if (name.contains("raft-meta")) {
            return Integer.toHexString(text.replaceAll("(?m)^#.*\n", "").hashCode());
        }
        // The look-behind keeps the search linear in a torn file. A slow search would make every election time out.
        return text.replaceFirst("(?<!\0)\0{4,}+\\z", "").length() + "/" + content.length;
    }

    /** The kinds of Raft's files. It tells apart empty segments, segments after a gap, and snapshots without checksum. */
    String layout() {
        Set<String> kinds = new TreeSet<>();
        int beginnings = 0;
        for (Map.Entry<String, byte[]> file : files.subMap("raft/", "raft0").entrySet()) {
            String name = file.getKey();
            String kind = withoutNumbers(name);
            Matcher segment = SEGMENT.matcher(name);
            if (segment.matches()) {
                String previous = "-" + (Long.parseLong(segment.group(1)) - 1);
                beginnings += files.keySet().stream().anyMatch(other -> other.endsWith(previous)) ? 0 : 1;
                String length = shape(name, file.getValue());
                kind += length.matches("[08]/.*") ? ":" + length : "";
            } else if (kind.equals("sm/snapshot.N_N") && !files.containsKey(name + ".md5")) {
                kind += " without checksum";
            }
            if (!NEVER_READ.matcher(name).matches()) {
                kinds.add(kind);
            }
        }
        return kinds + ", a log of " + beginnings + " parts";
    }

    /** The names of the member's own files, and for each JSON file its tables, flags and member names. */
    Set<String> records() {
        Set<String> records = new TreeSet<>();
        files.forEach((name, content) -> {
            if (name.matches("[^./][^/]*\\.json")) {
                String text = new String(content, StandardCharsets.UTF_8);
                records.add(name
                        + RECORDED.matcher(text)
                                .results()
                                .map(found -> found.group().replaceAll("[\\s\":#{]", ""))
                                .toList());
            }
        });
        records.add(files.keySet().stream()
                .filter(name -> name.matches("[^./][^/]*"))
                .toList()
                .toString());
        return records;
    }

    static String withoutNumbers(String path) {
        return shortName(path).replaceAll("(?<!md)\\d+", "N");
    }

    private static String shortName(String path) {
        return path.replaceAll("[0-9a-f]{8}-[0-9a-f-]{27}", "ID").replace("raft/ID/", "");
    }
}
