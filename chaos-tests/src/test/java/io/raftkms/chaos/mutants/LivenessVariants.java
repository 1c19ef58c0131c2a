package io.raftkms.chaos.mutants;

import io.raftkms.chaos.mutants.ChangedBuild.Edit;
import io.raftkms.chaos.mutants.Mutants.Finding;
import io.raftkms.chaos.mutants.Mutants.Variant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Mutants that never sign twice, but lose an intact member or keep a healthy majority from signing. */
@NullMarked
final class LivenessVariants {
    private static final String CONSENSUS = "consensus/src/main/java/io/raftkms/consensus/";
    private static final String THRESHOLD = "signer-node/signing/src/main/java/io/raftkms/signer/signing/threshold/";

    private LivenessVariants() {}

    static List<Variant> all() {
        return List.of(
                new Variant(
                        "confuses-starts",
                        "An acknowledgement is recorded for the last accepted start, whichever start has sent it.",
                        List.of(new Edit(
                                CONSENSUS + "hello/PeerEvidence.java",
                                ".filter(known -> known.startId().equals(start.startId()))",
                                "")),
                        // It needs a held fsync of peers.json. Among all episodes, 20 minutes can pass without one.
                        new EpisodeStorms("held fsyncs", "--members 3 --changes no --faults held_fsync"),
                        Set.of(Finding.FINAL_EXIT)),
                new Variant(
                        "trusts-members-file",
                        "The hello counts its majority from members.json, which can lag behind the log.",
                        membersFromTheFile(),
                        SweepTrial.bareMajorities(),
                        Set.of(Finding.NO_SIGNATURE)),
                new Variant(
                        "binds-before-commit",
                        "With a high threshold, a partner binds itself to an entry that can still be lost.",
                        earlyWithAnyThreshold(),
                        new EpisodeStorms(
                                "episodes with 3 of 4 shares",
                                "--members 4 --changes no --faults held_fsync,hung_logs,power_at_change"),
                        Set.of(Finding.NO_SIGNATURE)));
    }

    /** Also removes the second safeguard: that a restarted member reports its membership to the others. */
    private static List<Edit> membersFromTheFile() {
        return List.of(
                new Edit(
                        CONSENSUS + "ratis/StoredGroup.java",
                        "entries.isEmpty() || configured.size() == 1",
                        "!configured.isEmpty()"),
                new Edit(
                        CONSENSUS + "hello/MissedGroup.java",
                        "newest.committed() || !newest.changing() || isCompletedElsewhere(newest)",
                        "newest.settled()"));
    }

    /** The leader asks before the commit, and the partner answers. */
    private static List<Edit> earlyWithAnyThreshold() {
        return List.of(
                new Edit(
                        THRESHOLD + "JointSignature.java",
                        "(triedEarly || !ofKey.partnersAnswerEarly(circle))",
                        "triedEarly"),
                new Edit(
                        THRESHOLD + "ShareRule.java", "early.low,", "early.low || !needed.isGuessedIn(early.ledger),"));
    }
}
