package io.raftkms.signer.config;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.config.Section.Key;
import io.raftkms.signer.config.Section.Table;
import java.util.List;
import java.util.Optional;

/**
 * Limits for the free space on the disk of the data directory.
 *
 * @param warnFree the member warns if fewer bytes are free
 * @param floorFree the member gives up leadership and does not stand for election if fewer bytes are free; at most
 *     {@code warnFree}
 */
public record DiskSettings(long warnFree, long floorFree) {
    /** A terabyte. */
    private static final int MOST = 1024 * 1024;

    static final Key<Integer> WARN = Key.optional(
            "warn_free_mb",
            ValueTypes.integer(0, MOST),
            1024,
            "Warn when the free space for `data/` falls below this many MiB. The warning appears in the log,"
                    + " `cluster status` and `/metrics`.");

    static final Key<Integer> FLOOR = Key.optional(
            "floor_free_mb",
            ValueTypes.integer(0, MOST),
            128,
            "If the free space falls below this many MiB, the member hands over leadership. It then leads only if no"
                    + " other member can. The same happens if the member cannot create files. The member keeps its"
                    + " Raft vote and keeps replicating the log. The audit log stops recording 32 MiB above this"
                    + " level.");

    static final Table TABLE = new Table(
            "[disk]",
            "The member checks the free space for `data/` every 10 seconds. If the disk is full, the member exits,"
                    + " and its next start waits for space.",
            List.of(WARN, FLOOR));

    static Optional<DiskSettings> read(Section section) {
        Optional<Integer> warn = section.read(WARN);
        Optional<Integer> floor = section.read(FLOOR);
        if (warn.isPresent() && floor.isPresent() && floor.get() > warn.get()) {
            section.problem(
                    FLOOR,
                    MessageCode.CONFIGURATION_CONFLICT,
                    "floor_free_mb = " + floor.get() + " is above warn_free_mb = " + warn.get()
                            + ": the warning would come too late");
        }
        return section.ifSound(() -> new DiskSettings(
                section.value(WARN) * ProcessSettings.MIB, section.value(FLOOR) * ProcessSettings.MIB));
    }
}
