package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One key in the inventories of the voters that answer. Witnesses are in no list.
 *
 * @param used whether a chain names the key on any member
 * @param shared whether a member has a share of it
 * @param holders the members that have the whole key or a share
 * @param lacking the members that have neither, although their operator has not deleted the key
 */
public record StoredKeyHolders(
        String address, boolean used, boolean shared, List<String> holders, List<String> lacking) {
    /** Every key that some member has in a file, by address. */
    public static List<StoredKeyHolders> all(ClusterReport report) {
        Map<String, Map<String, StoredKeyFacts>> byAddress = new TreeMap<>();
        List<String> reporting = new ArrayList<>();
        for (ClusterReport.Member member : report.voters()) {
            if (!member.witness() && member.facts() != null) {
                reporting.add(member.name());
                member.facts()
                        .stored()
                        .forEach(key -> byAddress
                                .computeIfAbsent(key.address(), _ -> new TreeMap<>())
                                .put(member.name(), key));
            }
        }
        List<StoredKeyHolders> all = new ArrayList<>();
        byAddress.forEach((address, said) -> {
            boolean shared = !holding(said, StoredKeyFacts.SHARE).isEmpty();
            if (shared || !holding(said, StoredKeyFacts.WHOLE).isEmpty()) {
                List<String> holders = holding(said, StoredKeyFacts.WHOLE, StoredKeyFacts.SHARE, StoredKeyFacts.DEVICE);
                List<String> deleted = holding(said, StoredKeyFacts.DELETED);
                all.add(new StoredKeyHolders(
                        address,
                        said.values().stream().anyMatch(StoredKeyFacts::used),
                        shared,
                        holders,
                        reporting.stream()
                                .filter(name -> !holders.contains(name) && !deleted.contains(name))
                                .toList()));
            }
        });
        return all;
    }

    private static List<String> holding(Map<String, StoredKeyFacts> said, String... kinds) {
        return KeyTable.where(said, key -> Arrays.asList(kinds).contains(key.held()));
    }

    /** The command that gives the key, or an empty share file, to the members that lack it. */
    public Remedy push() {
        return Remedy.run("chain push").onMember(holders.getFirst());
    }

    /** The chains report their own keys, so this is only about a key without a chain. */
    Optional<Problem> warning() {
        return used || lacking.isEmpty()
                ? Optional.empty()
                : Optional.of(MessageCode.KEY_NOT_STORED.seen(
                        "key " + address + ", which no chain uses, is missing on " + String.join(", ", lacking),
                        "If you no longer need it, run "
                                + Remedy.named("key delete") + " on " + String.join(", ", holders)
                                + ". To keep it, run this command"
                                + (shared ? ", and then the repair that it prints: " : ": "),
                        push()));
    }
}
