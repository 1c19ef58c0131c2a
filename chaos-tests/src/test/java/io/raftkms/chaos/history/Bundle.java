package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.ConsensusKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The bundle in the operator's safe, and what was true at its export. The operator exports a new bundle only if the
 * cluster could not be recovered from the old one. So the bundle outlives members, CAs, relays, pauses and resets, and
 * chains that have left.
 */
final class Bundle {
    private record Entry(String id, ConsensusKey given, Custody custody, boolean inFile) {
        boolean covers(Validator now) {
            return id.equals(now.id())
                    && inFile == now.inFile
                    && (!now.isInCluster() || (custody.isInCluster() && given.equals(now.given)));
        }
    }

    private final Map<Validator, Entry> entries = new HashMap<>();
    private String clusterId = "";
    private Path file;
    private Map<String, Path> relays;
    private int age;

    void export(Operator operator) throws IOException, InterruptedException {
        Site site = operator.site();
        file = site.newPath("bundle.json");
        operator.shell()
                .run(
                        site.leader(),
                        "state export --format bundle --out " + file + " --chain-id "
                                + operator.validators().get(0).id())
                .required();
        clusterId = site.clusterId();
        relays = operator.links().admittedHomes();
        age = 0;
        for (Validator one : operator.validators()) {
            entries.put(one, new Entry(one.id(), one.given, one.custody, one.inFile));
        }
    }

    /** Call this before each step. */
    void renewIfUseless(Operator operator) throws IOException, InterruptedException {
        age++;
        if (!clusterId.equals(operator.site().clusterId())
                || !operator.validators().stream()
                        .allMatch(one -> entries.get(one).covers(one))) {
            export(operator);
        }
    }

    /** The number of steps since the export. */
    int age() {
        return age;
    }

    /** See {@link NodeLinks#admittedHomes}. */
    Map<String, Path> relays() {
        return relays;
    }

    /** Returns the options of a recovery from this bundle, and sets each validator to what that recovery makes of it. */
    String restore(List<Validator> validators) {
        StringBuilder left = new StringBuilder();
        for (Validator validator : validators) {
            Entry then = entries.get(validator);
            boolean hasLeft = then.custody().isInCluster() && !validator.isInCluster();
            left.append(hasLeft ? " --sealed-since " + validator.id() : "");
            validator.custody = hasLeft ? Custody.PREPARED : then.custody();
            validator.given = then.given();
        }
        return " --bundle " + file + (left.isEmpty() ? " --sealed-since none" : left);
    }
}
