package io.raftkms.signer.signing.keys;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The groups of this process: its own group and the supplementary ones. A key file may be accessible to its group only
 * if that is one of these. Kubernetes creates secrets in this way (mode 0440, group {@code fsGroup}).
 *
 * @param ids numeric group ids
 */
public record ProcessGroups(Set<Integer> ids) {
    private static final Path STATUS = Path.of("/proc/self/status");
    private static final Set<String> LINES = Set.of("Gid:", "Groups:");

    public ProcessGroups {
        ids = Set.copyOf(ids);
    }

    /**
     * Reads the groups from {@code /proc/self/status} on Linux. On other systems the set is empty, so no group access
     * is accepted there.
     */
    public static ProcessGroups ofThisProcess() {
        try {
            return parse(Files.readAllLines(STATUS));
        } catch (IOException _) {
            return new ProcessGroups(Set.of());
        }
    }

    /**
     * One line has the real, effective, saved and file system group; another line has the supplementary groups
     * (proc(5)).
     */
    static ProcessGroups parse(Collection<String> status) {
        Set<Integer> ids = new TreeSet<>();
        for (String line : status) {
            List<String> words = List.of(line.trim().split("\\s+"));
            if (LINES.contains(words.getFirst())) {
                words.stream().skip(1).map(Integer::parseUnsignedInt).forEach(ids::add);
            }
        }
        return new ProcessGroups(ids);
    }

    boolean contains(int group) {
        return ids.contains(group);
    }
}
