package io.raftkms.signer.cli.cluster;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.report.ChainFacts;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.DefinedChain;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.admin.report.MemberPlace;
import io.raftkms.signer.admin.report.SampleHealth;
import io.raftkms.signer.admin.report.SampleShares;
import io.raftkms.signer.admin.report.StoredKeyFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The status of a cluster during a change of members, as a shows it. Each member's host has the member's name. */
public final class SampleMembers {
    private static final String ADDRESS =
            ConsensusAddress.of(ConsensusPublicKey.ofHex(SampleShares.KEY)).hex();

    private SampleMembers() {}

    /**
     * @param threshold 0 for a whole key
     * @param members as for {@link SampleShares}, with these further traits: {@code leads}, {@code drained}, {@code bare}
     *     (has no key file), {@code locked} (cannot open its key), {@code device}, {@code spare} (stores a key that no chain
     *     uses), {@code at-c} (has the address of c), and {@code in-file} for a chain in raftkms.toml
     */
    public static ClusterReport of(int threshold, String members) {
        List<String> words = List.of(members.split(" +", -1));
        ClusterReport plain = SampleShares.of(
                threshold,
                String.join(
                        " ",
                        words.stream()
                                .map(word -> word
                                        + (threshold == 0 ? ",whole" : "")
                                        + (word.contains("bare") || word.contains("locked") ? ",empty" : ""))
                                .toList()));
        List<ClusterReport.Member> all = new ArrayList<>();
        String leader = "a";
        for (ClusterReport.Member one : plain.members()) {
            String traits = words.get(all.size());
            leader = traits.contains("leads") ? one.name() : leader;
            all.add(new ClusterReport.Member(
                    one.name(),
                    one.witness() ? one.nonce() : nonce(one.name()),
                    traits.contains("at-c") ? "c:26670" : one.address(),
                    one.role(),
                    one.reachable(),
                    null,
                    0L,
                    one.facts() == null ? null : facts(one, traits, threshold, members.contains("in-file")),
                    one.listener()));
        }
        return new ClusterReport(
                true,
                null,
                null,
                "cluster-1",
                "a",
                leader,
                3,
                57,
                57,
                all,
                plain.keys(),
                List.of(),
                SampleHealth.HEALTHY,
                null);
    }

    public static String nonce(String name) {
        return "0".repeat(14) + Integer.toHexString(name.charAt(0));
    }

    private static MemberFacts facts(ClusterReport.Member member, String is, int threshold, boolean inFile) {
        MemberFacts plain = member.facts();
        boolean bare = is.contains("bare") || plain.keys().isEmpty();
        boolean locked = is.contains("locked");
        List<StoredKeyFacts> stored = new ArrayList<>();
        Optional.of(is.contains("device") ? StoredKeyFacts.DEVICE : threshold == 0 ? "whole" : "share")
                .filter(held -> !bare && !is.contains("empty"))
                .ifPresent(held -> stored.add(new StoredKeyFacts(ADDRESS, held, true)));
        if (is.contains("spare")) {
            stored.add(new StoredKeyFacts("AB".repeat(20), StoredKeyFacts.WHOLE, false));
        }
        MemberPlace place = new MemberPlace(
                is.contains("drained"),
                57,
                plain.place().entryVersion(),
                List.of(),
                false,
                null,
                null,
                null,
                null,
                bare || locked ? List.of() : plain.shares(),
                false);
        List<DefinedChain> defined = inFile
                ? List.of()
                : List.of(new DefinedChain("chain-1", false, null, null, ADDRESS, null, null, null, null));
        return new MemberFactsBuilder("1")
                .keys(
                        bare
                                ? List.of()
                                : locked
                                        ? List.of(new MemberFacts.Key("chain-1", SampleShares.KEY, false))
                                        : plain.keys())
                .place(place)
                .follows(plain.follows())
                .configuration("/" + member.name() + ".toml")
                .chains(new ChainFacts(
                        true, List.of(), List.of(), List.of(), defined, List.of(), List.of(), null, null))
                .stored(stored)
                .build();
    }
}
