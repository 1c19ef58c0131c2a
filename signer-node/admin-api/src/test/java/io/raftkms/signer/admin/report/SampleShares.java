package io.raftkms.signer.admin.report;

import io.raftkms.consensus.MemberId;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.KeyReportBuilder;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.signing.threshold.ShareStatus.ShareFacts;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The status of a cluster with one threshold key, as its leader a shows it. */
public final class SampleShares {
    /** The base point of Ed25519. */
    public static final String KEY = "58" + "66".repeat(31);

    public static final String WITNESS_NONCE = (MemberId.WITNESS_PREFIX + "0".repeat(16)).substring(0, 16);

    private static final List<String> NOT_FITTING = List.of("down", "old", "empty", "whole", "witness", "listener");

    private SampleShares() {}

    /**
     * @param members such as {@code a b:old,fra c:down}. A member without traits has a share that fits. The traits are those
     *     in {@link #NOT_FITTING}, {@code deaf} (hears no leader), {@code unfinished}, {@code former} (the share of the
     *     removed member x still fits), {@code refreshed}, the site {@code fra}, and
     *     {@code sealed} for the key. With {@code !c}, the member cannot call c over Raft. A member that is {@code down} got a
     *     share unless it is {@code empty} too, and so did c if it is no member any more
     */
    public static ClusterReport of(int threshold, String members) {
        Map<String, List<String>> traits = new LinkedHashMap<>();
        for (String member : members.split(" ", -1)) {
            List<String> words = List.of(member.split("[:,]", -1));
            traits.put(words.get(0), words);
        }
        List<String> fitting = traits.keySet().stream()
                .filter(name -> Collections.disjoint(traits.get(name), NOT_FITTING))
                .toList();
        List<String> recipients = Stream.concat(traits.keySet().stream(), Stream.of("c"))
                .filter(name -> fitting.contains(name)
                        || !traits.containsKey(name)
                        || (traits.get(name).contains("down")
                                && !traits.get(name).contains("empty")))
                .toList();
        KeyReport key = new KeyReportBuilder("chain-1", "ed25519", KEY, "A6F4BC32")
                .enrolment("new chain")
                .mark(new LedgerReport.Mark(7, 0, "precommit"))
                .reservations(3)
                .state(members.contains("sealed") ? KeyReport.SEALED : "enrolled")
                .guesses(null)
                .build();
        List<ClusterReport.Member> all = traits.keySet().stream()
                .map(name -> member(name, traits.get(name), threshold, fitting, recipients))
                .toList();
        return new ClusterReport(
                true,
                null,
                null,
                "cluster-1",
                "a",
                "a",
                3,
                57,
                57,
                all,
                List.of(key),
                List.of(),
                SampleHealth.HEALTHY,
                null);
    }

    private static ClusterReport.Member member(
            String name, List<String> is, int threshold, List<String> fitting, List<String> recipients) {
        boolean keyless = is.contains("witness") || is.contains("listener");
        ShareFacts share = new ShareFacts(
                KEY,
                threshold,
                is.contains("empty") ? 0 : name.charAt(0) - 'a' + 1,
                is.contains("old") ? 1 : is.contains("refreshed") ? 3 : 2,
                is.contains("empty") ? List.of() : is.contains("old") ? List.of(name) : fitting,
                is.contains("unfinished"),
                is.contains("former") ? List.of("x") : List.of(),
                false,
                null,
                recipients);
        MemberPlace place = new MemberPlace(
                false,
                57,
                4,
                List.of(),
                false,
                null,
                null,
                is.contains("fra") ? "fra" : null,
                null,
                keyless || is.contains("whole") ? List.of() : List.of(share),
                false);
        List<MemberFacts.Key> keys = keyless
                ? List.of()
                : List.of(new MemberFacts.Key("chain-1", KEY, is.contains("whole") || fitting.size() >= threshold));
        MemberFacts facts = new MemberFactsBuilder("1")
                .keys(keys)
                .place(place)
                .follows(is.contains("deaf") ? "" : "a")
                .build();
        List<String> unreached = is.stream()
                .filter(trait -> trait.startsWith("!"))
                .map(trait -> trait.substring(1))
                .toList();
        if (!unreached.isEmpty()) {
            facts = facts.with(
                    links -> links,
                    facts.follows(),
                    Optional.empty(),
                    new ReachFacts(1, 1L, Map.of(), List.of(), unreached));
        }
        boolean down = is.contains("down");
        return new ClusterReport.Member(
                name,
                is.contains("witness") ? WITNESS_NONCE : "0" + name,
                name + ":26670",
                down ? "unknown" : name.equals("a") ? "leader" : "follower",
                !down,
                null,
                0L,
                down ? null : facts,
                is.contains("listener"));
    }
}
