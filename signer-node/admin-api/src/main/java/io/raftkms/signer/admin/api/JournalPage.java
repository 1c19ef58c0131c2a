package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.signer.admin.api.Observations.Asked;
import io.raftkms.signer.admin.api.Observations.Delay;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * What a relay or a member has measured since its last page. Each sends its pages to all members, so that the evidence about a
 * missed block survives the restart of any one process. Fields may be added, but never changed or removed.
 *
 * @param run a random number of the process, whose monotonic clock all times are from
 * @param next where the following page begins
 * @param requests by chain id
 * @param admitted the chains whose node uses a direct link of the sender
 */
@NullMarked
public record JournalPage(
        long run, long nowMs, long next, Map<String, List<Asked>> requests, List<Delay> delays, Set<String> admitted) {
    public static final int MOST_ENTRIES = 400;

    private static final Pattern NODE = Pattern.compile("[ -~]{1,150}");
    private static final Pattern CODE = Pattern.compile("[a-z_]{1,40}");
    private static final long OLDEST_MS = Duration.ofDays(1).toMillis();

    public JournalPage {
        requests = Map.copyOf(requests);
        delays = List.copyOf(delays);
        admitted = Set.copyOf(admitted);
    }

    @JsonIgnore
    public boolean isEmpty() {
        return requests.isEmpty() && delays.isEmpty() && admitted.isEmpty();
    }

    /** A relay is not trusted, so this keeps only plausible statements about itself and its own chains. */
    public JournalPage ofRelay(String name, Set<String> chains) {
        String by = "relay " + name;
        String link = RelayIdentity.commonName(name);
        boolean fits = requests.values().stream().mapToLong(List::size).sum() + delays.size() <= MOST_ENTRIES;
        Map<String, List<Asked>> own = new HashMap<>(fits ? requests : Map.of());
        own.keySet().retainAll(chains);
        own.replaceAll((_, asked) -> asked.stream()
                .filter(one -> one != null && by.equals(one.by()) && link.equals(one.link()))
                .filter(one -> one.node() != null && NODE.matcher(one.node()).matches())
                .filter(one -> one.code() == null
                        ? !one.refused()
                        : CODE.matcher(one.code()).matches())
                .filter(one -> isRecent(one.arrivedMs(), one.answeredMs()))
                .toList());
        List<Delay> stalls = delays.stream()
                .filter(one -> fits && isRecent(one.fromMs(), one.toMs()))
                .map(one -> new Delay(by, "", MissReason.RELAY_SILENT.word(), one.fromMs(), one.toMs()))
                .toList();
        return new JournalPage(run, nowMs, next, own, stalls, Set.of());
    }

    private boolean isRecent(long fromMs, long toMs) {
        return nowMs - OLDEST_MS <= fromMs && fromMs <= toMs && toMs <= nowMs;
    }
}
