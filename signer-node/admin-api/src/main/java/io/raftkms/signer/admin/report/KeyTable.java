package io.raftkms.signer.admin.report;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.NextKey;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.signing.threshold.ShareStatus.ShareFacts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Keys by members: who has each key, and who can sign with it, as the members that answer report it.
///
/// Each row includes the one before it:
///
/// | term                 | meaning                                                                                |
/// |----------------------|----------------------------------------------------------------------------------------|
/// | a member holds a key | its configuration has the key or a share file on that chain                            |
/// | the key works there  | it has passed the member's own last test                                               |
/// | the member can sign  | it is no witness, and the other members' shares do not show that its share is outdated |
@NullMarked
public final class KeyTable {
    /** A member can answer for its status while Raft hangs there. The leader sends heartbeats far more often than this. */
    private static final Duration UNHEARD = Duration.ofSeconds(10);

    /** One key on one chain. The members are in the order of the report. */
    public record Row(String chainId, String publicKey, List<String> holders, List<String> working) {}

    private final List<ClusterReport.Member> members;
    private final List<String> live;
    private final Map<String, List<Row>> rows = new LinkedHashMap<>();
    /** By public key, then by member. */
    private final Map<String, Map<String, ShareFacts>> shares = new LinkedHashMap<>();

    private final Map<String, FittingShares> fitting = new LinkedHashMap<>();

    public KeyTable(MembersReport report) {
        members = report.answering();
        live = members.stream()
                .filter(one -> !one.listener() && takesPart(one, report))
                .map(ClusterReport.Member::name)
                .toList();
        Map<List<String>, Map<String, Boolean>> tested = new LinkedHashMap<>();
        for (ClusterReport.Member member : members) {
            for (MemberFacts.Key key : member.facts().keys()) {
                tested.computeIfAbsent(List.of(key.chainId(), key.publicKey()), _ -> new LinkedHashMap<>())
                        .put(member.name(), key.usable());
            }
            for (ShareFacts share : member.facts().shares()) {
                shares.computeIfAbsent(share.publicKey(), _ -> new TreeMap<>()).put(member.name(), share);
            }
        }
        tested.forEach((key, passed) -> {
            List<String> holders = List.copyOf(passed.keySet());
            Row row = new Row(key.getFirst(), key.get(1), holders, where(passed, works -> works));
            rows.computeIfAbsent(row.chainId(), _ -> new ArrayList<>()).add(row);
        });
        shares.keySet().forEach(key -> fitting.put(key, fit(current(key).orElseThrow())));
    }

    private static boolean takesPart(ClusterReport.Member member, MembersReport report) {

        if (report.leader() == null || report.leader().equals(member.name())) {
            return true;
        }
        boolean unheard = report.leader().equals(report.self())
                && member.lastHeardMs() != null
                && member.lastHeardMs() > UNHEARD.toMillis();
        return !unheard && !"".equals(member.facts().follows());
    }

    /** Whether the member is a voter that takes part in the cluster now. */
    boolean isLive(String member) {
        return live.contains(member);
    }

    public Stream<Row> rows() {
        return rows.values().stream().flatMap(List::stream);
    }

    public List<Row> rows(String chainId) {
        return List.copyOf(rows.getOrDefault(chainId, List.of()));
    }

    /** A row without members if nobody holds the key. */
    public Row row(String chainId, String publicKey) {
        return rows(chainId).stream()
                .filter(row -> row.publicKey().equals(publicKey))
                .findFirst()
                .orElseGet(() -> new Row(chainId, publicKey, List.of(), List.of()));
    }

    /** The members that can sign with the key. */
    List<String> signers(KeyReport key) {
        List<String> working = row(key.chainId(), key.publicKey()).working();
        FittingShares shared = fitting.get(key.publicKey());
        return members.stream()
                .filter(member -> !member.witness())
                .map(ClusterReport.Member::name)
                .filter(name -> working.contains(name) && (shared == null || !lacksShare(name, shared)))
                .toList();
    }

    /** All threshold keys, also those that are not enrolled. */
    public List<FittingShares> shares() {
        return List.copyOf(fitting.values());
    }

    /** Empty if no member has a share file of the key. */
    public Optional<FittingShares> shares(String publicKey) {
        return Optional.ofNullable(fitting.get(publicKey));
    }

    /** Whether a member is known to have no share that fits. Only enough fitting shares can show that. */
    public boolean lacksShare(String member, FittingShares key) {
        return key.spare() >= 0 && isLive(member) && !key.fitting().contains(member);
    }

    /** The members that got a share, by the records of the present holders. Empty if none of them keeps a record. */
    public List<String> recipients(FittingShares key) {
        return of(key.publicKey()).entrySet().stream()
                .filter(holder -> key.fitting().contains(holder.getKey()))
                .flatMap(holder -> holder.getValue().recipients().stream())
                .toList();
    }

    /** Whether the member has any share of the key. A share file is empty until a repair fills it. */
    boolean hasShare(String member, String publicKey) {
        return where(of(publicKey), share -> share.index() > 0).contains(member);
    }

    /** A member with an old share, or with one of an attempt that failed, sees few others. So the widest view counts. */
    private Optional<ShareFacts> current(String publicKey) {
        Comparator<ShareFacts> byWidth =
                Comparator.comparing(share -> stillFitting(share).size());
        return of(publicKey).values().stream().max(byWidth.thenComparingLong(ShareFacts::generation));
    }

    /**
     * A member knows its own share, but only remembers those of the others. A member that a resharing has left out keeps
     * its old share, and lists the old holders until its next survey. So a holder's own word counts, if it says that it
     * has only a newer share.
     */
    private List<String> stillFitting(ShareFacts view) {
        return view.fitting().stream()
                .filter(name -> {
                    ShareFacts own = of(view.publicKey()).get(name);
                    return own == null || own.unfinished() || own.generation() <= view.generation();
                })
                .toList();
    }

    private FittingShares fit(ShareFacts widest) {
        String key = widest.publicKey();
        return new FittingShares(
                key,
                ConsensusAddress.of(ConsensusPublicKey.ofHex(key)).hex(),
                rows().filter(row -> row.publicKey().equals(key))
                        .map(Row::chainId)
                        .sorted()
                        .toList(),
                widest.threshold(),
                widest.generation(),
                stillFitting(widest).stream().filter(live::contains).toList(),
                where(of(key), ShareFacts::unfinished),
                of(key).values().stream()
                        .flatMap(share -> share.formerHolders().stream())
                        .distinct()
                        .sorted()
                        .toList());
    }

    /** The names of the members whose entry passes the test. */
    static <T> List<String> where(Map<String, T> byMember, Predicate<T> test) {
        return byMember.entrySet().stream()
                .filter(entry -> test.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * The chain with the present thresholds of its keys, which only the share files have after a resharing. A change must be
     * derived from the stored definition instead.
     */
    public ChainDefinition applyTo(ChainDefinition stored) {
        UnaryOperator<NextKey> present =
                key -> new NextKey(key.publicKey(), threshold(key.publicKey(), key.threshold()));
        return new ChainDraft(stored)
                .key(stored.publicKey(), threshold(stored.publicKey(), stored.threshold()))
                .next(stored.next() == null ? null : present.apply(stored.next()))
                .cancelled(stored.cancelled().stream().map(present).toList())
                .definition();
    }

    private @Nullable Integer threshold(String publicKey, @Nullable Integer defined) {
        return defined == null
                ? null
                : current(publicKey)
                        .filter(share -> share.index() > 0)
                        .map(ShareFacts::threshold)
                        .orElse(defined);
    }

    /** Why the threshold of an imported share cannot be trusted; empty if no member doubts it. */
    public Optional<String> doubt(String publicKey) {
        if (current(publicKey).filter(share -> share.generation() == 1).isEmpty()) {
            return Optional.empty();
        }
        return of(publicKey).entrySet().stream()
                .filter(one -> one.getValue().verifiedThreshold() != null && !isVerified(one.getValue()))
                .max(Comparator.comparing(one -> one.getValue().verifiedThreshold()))
                .map(one -> "the share of " + one.getKey() + " claims threshold "
                        + one.getValue().threshold() + ", but "
                        + (one.getValue().verifiedThreshold() == 0
                                ? "the members' shares are too few to form the key, or come from" + " different splits"
                                : "the members' public shares show threshold "
                                        + one.getValue().verifiedThreshold()));
    }

    /** The threshold and whether it is verified, for people; empty for a whole key. */
    public Optional<String> verdict(String publicKey) {
        return doubt(publicKey)
                .map(why -> "NOT VERIFIED: " + why)
                .or(() -> current(publicKey)
                        .map(share -> share.threshold()
                                + (of(publicKey).values().stream()
                                                .anyMatch(
                                                        one -> isVerified(one) && one.threshold() == share.threshold())
                                        ? ", verified from the members' public shares"
                                        : ", not verified")));
    }

    private static boolean isVerified(ShareFacts share) {
        return share.verifiedThreshold() != null && share.verifiedThreshold() == share.threshold();
    }

    private Map<String, ShareFacts> of(String publicKey) {
        return shares.getOrDefault(publicKey, Map.of());
    }
}
