package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.Trials.Trial;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Requires {@link BareMajorities} to sign after a power loss at any fsync of a {@link SweptChange}. The first {@link
 * RecordedChange} has no fault, and shows which files each member fsyncs. The change is then repeated once for each of
 * these fsyncs, which lags while everything else goes on.
 */
@NullMarked
final class GroupSweep {
    /** Twice {@link SweptCluster#hostPermits}, because a trial spends half of its time on closing members. */
    private static final int SIDE_BY_SIDE = 8;

    private static final int MAX_MEMBERS = 5;
    private static final String WITHOUT_LAG = "MAJORITY without a lag";

    /** The sample has the first starts of the trial without a lag, which cover the most cases. */
    private static final int STARTS_IN_SAMPLE = 5;

    private final SweptChange change;
    private final SweptCluster cluster;
    private final Trials outcomes;
    private final BareMajorities majorities;

    GroupSweep(SweptChange change, SweptCluster cluster, Trials outcomes, BareMajorities majorities) {
        this.change = change;
        this.cluster = cluster;
        this.outcomes = outcomes;
        this.majorities = majorities;
    }

    void sweep(Pattern selected) throws IOException, MemberFaultException {
        List<MemberSettings.Member> addresses = cluster.newAddresses(MAX_MEMBERS);
        RecordedChange plain = RecordedChange.of(cluster, addresses, change, Optional.empty());
        Map<String, Trial> trials = new LinkedHashMap<>();
        trials.put(WITHOUT_LAG, () -> start(plain, addresses, BareMajorities.ALL_STARTS));
        if (!selected.matcher(WITHOUT_LAG).lookingAt()) {
            trials.put("MAJORITY sample", () -> start(plain, addresses, STARTS_IN_SAMPLE));
        }
        for (String fsync : plain.fsyncs()) {
            trials.put("MAJORITY with a lag of " + fsync, () -> lag(fsync));
        }
        trials.keySet().removeIf(name -> !selected.matcher(name).lookingAt());
        assertThat(trials).as("trials that match %s", selected).isNotEmpty();
        outcomes.attemptAll(trials, SIDE_BY_SIDE);
        assertThat(outcomes.counts()).as("outcomes").containsKey(BareMajorities.SIGNED);
    }

    private void lag(String fsync) throws IOException, MemberFaultException {
        List<MemberSettings.Member> addresses = cluster.newAddresses(MAX_MEMBERS);
        RecordedChange lagging = RecordedChange.of(cluster, addresses, change, Optional.of(fsync));
        Set<String> reached = lagging.fsyncs();
        outcomes.count(reached.contains(fsync) ? "lags" : "not reached: " + fsync);
        start(lagging, addresses, BareMajorities.ALL_STARTS);
    }

    private void start(RecordedChange recorded, List<MemberSettings.Member> addresses, int maxStarts)
            throws IOException {
        majorities.start(recorded.powerLosses(), addresses, RecordedChange.TUNING, maxStarts, outcomes);
    }
}
