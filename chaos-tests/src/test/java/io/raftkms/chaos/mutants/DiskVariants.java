package io.raftkms.chaos.mutants;

import io.raftkms.chaos.mutants.ChangedBuild.Edit;
import io.raftkms.chaos.mutants.Mutants.Finding;
import io.raftkms.chaos.mutants.Mutants.Variant;
import io.raftkms.chaos.mutants.Scene.OldDisk;
import io.raftkms.chaos.mutants.Scene.StoppedAndStarted;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Mutants that forget, trust a disk that has forgotten, or count what is not on disk yet. */
final class DiskVariants {
    private static final String CONSENSUS = "consensus/src/main/java/io/raftkms/consensus/";
    private static final String STATE = CONSENSUS + "ledger/StateCodec.java";
    private static final String STORAGE = CONSENSUS + "storage/";
    private static final String HELLO = CONSENSUS + "hello/";
    private static final String RATIS = CONSENSUS + "ratis/";

    private DiskVariants() {}

    static List<Variant> all() {
        Scene restart = new StoppedAndStarted();
        return List.of(
                new Variant(
                        "acknowledges-unsynced",
                        "A follower acknowledges resent entries before their fsync.",
                        List.of(new Edit(
                                RATIS + "RaftGate.java",
                                "new FsyncedReplies(durable::index,",
                                "new FsyncedReplies(() -> Long.MAX_VALUE,")),
                        new RandomStorms(),
                        Set.of(Finding.S2)),
                new Variant(
                        "trusts-flush-index",
                        "Ratis commits and applies by its own flush index, also while a truncation is pending.",
                        List.of(new Edit(RATIS + "DurableLog.java", "return index();", "return super.get();")),
                        SweepTrial.stalledFsyncs(),
                        Set.of(Finding.S2)),
                new Variant(
                        "mark-not-in-snapshots",
                        "Snapshots store the key's first mark instead of its current mark.",
                        markOfTheEnrolment(),
                        restart,
                        Set.of(Finding.START_CHECK)),
                new Variant(
                        "watermark-after-write",
                        "Snapshots store an old mark. The member also overwrites its watermark, so it cannot notice that the mark is old.",
                        Stream.concat(markOfTheEnrolment().stream(), writtenFirst().stream())
                                .toList(),
                        restart,
                        Set.of("S2", "S3")),
                new Variant(
                        "trusts-wiped-disk",
                        "Any member that claims to be new may join.",
                        List.of(whoeverIsFresh()),
                        new OldDisk.Wiped(),
                        Set.of(Finding.S4)),
                new Variant(
                        "trusts-raft-directory",
                        "An outdated Raft directory is not detected.",
                        ownFilesUnread(),
                        new OldDisk.RaftFromBefore(),
                        Set.of(Finding.S4)),
                new Variant(
                        "hello-trusts-majority",
                        "A member with outdated data may start if a majority accepts it, even if one member rejects it.",
                        majority(),
                        new OldDisk.OneRemembers(),
                        Set.of(Finding.S4)));
    }

    /** Puts each key into the snapshot with the mark of its enrolment, and with its last reservations. */
    private static List<Edit> markOfTheEnrolment() {
        return List.of(
                new Edit(STATE, "WireValues.toRecord(state.mark())", "WireValues.toRecord(state.enrolment().mark())"),
                new Edit(
                        STATE,
                        "WireValues.toRecord(state.horizon())",
                        "WireValues.toRecord(state.enrolment().mark())"));
    }

    /**
     * Compares the watermark's record with what has just overwritten it. This only has an effect if something went
     * back, as the mark in snapshots does.
     */
    private static List<Edit> writtenFirst() {
        String read = "        WatermarkSlot record = file.newest().get(name);\n        if (record != null) {\n";
        return List.of(
                new Edit(
                        STORAGE + "Watermark.java",
                        read + "            boolean replay =",
                        "        put(name, file.newest().get(name), change.at(), change.signBytes(), change.entry());\n"
                                + read + "            boolean replay ="),
                new Edit(
                        STORAGE + "Watermark.java",
                        read + "            boolean older =",
                        "        put(name, file.newest().get(name), restored.at(), restored.signBytes(),"
                                + " restored.snapshot());\n" + read + "            boolean older ="));
    }

    private static Edit whoeverIsFresh() {
        return new Edit(HELLO + "HelloRule.java", "Optional<String> first = own.firstStartOf(told.member());", """
                if (!told.formed()) {
                    return new HelloVerdict.Accept(true);
                }
                Optional<String> first = own.firstStartOf(told.member());""");
    }

    /** Also removes the second safeguard: that the other members know better. */
    private static List<Edit> ownFilesUnread() {
        return List.of(
                new Edit(
                        STORAGE + "LogScan.java",
                        "if (applied.index() > highestIndex()) {",
                        "if (applied.index() >= 0) {\n            return;\n        }\n"
                                + "        if (applied.index() > highestIndex()) {"),
                new Edit(
                        HELLO + "HelloRule.java",
                        "if (endsBefore(told.begun().end(), known.forced())) {",
                        "if (false && endsBefore(told.begun().end(), known.forced())) {"),
                new Edit(
                        HELLO + "HelloRule.java",
                        "if (told.begun().voteTerm() < known.voteTerm()) {",
                        "if (false && told.begun().voteTerm() < known.voteTerm()) {"));
    }

    private static List<Edit> majority() {
        return List.of(
                new Edit(
                        HELLO + "HelloExchange.java",
                        "return refusal.reason().isTemporary() && !over ? Optional.empty() : Optional.of(refusal);",
                        "return Optional.empty();"),
                new Edit(
                        HELLO + "HelloExchange.java",
                        "return refusals.isEmpty() && (majorityAllows(",
                        "return (majorityAllows("));
    }
}
