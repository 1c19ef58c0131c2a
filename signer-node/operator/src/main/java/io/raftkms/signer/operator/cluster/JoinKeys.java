package io.raftkms.signer.operator.cluster;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.ClusterReport.Member;
import io.raftkms.signer.admin.report.DefinedChain;
import io.raftkms.signer.admin.report.FittingShares;
import io.raftkms.signer.admin.report.KeyTable;
import io.raftkms.signer.admin.report.StoredKeyFacts;
import io.raftkms.signer.admin.report.StoredKeyHolders;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The part of [JoinPlan] that checks what the new member has after the keys were sent, and says how to give it the
/// keys that no command can send. The old member stays until nothing is missing.
///
/// What the new member needs:
///
/// | for                                         | it needs                                                          |
/// |---------------------------------------------|-------------------------------------------------------------------|
/// | a threshold key                             | an open share file, which may be empty                            |
/// | a whole key that is enrolled or belongs to  | a key that works, if it works on another member or the old member |
/// |   a chain of the cluster, and is not sealed |   may have the last working copy                                  |
/// | a stored whole key that no chain uses, or   | a copy                                                            |
/// |   that a chain will rotate to               |                                                                   |
final class JoinKeys {
    private final JoinGoal goal;
    private final ClusterReport report;
    private final Member joined;
    private final KeyTable table;
    private final List<Member> others;

    /** @param joined the new member, which has answered */
    JoinKeys(JoinGoal goal, ClusterReport report, Member joined) {
        this.goal = goal;
        this.report = report;
        this.joined = joined;
        this.table = report.assessment().keys();
        this.others = report.answering().stream()
                .filter(one -> one.holdsKeys() && !one.equals(joined))
                .toList();
    }

    /** The first key that is missing, with the number of the others. */
    Optional<Failure> missing() {
        List<Lack> all = Stream.of(shareFiles(), wholeKeys(), unusedKeys())
                .flatMap(List::stream)
                .toList();
        return all.stream()
                .findFirst()
                .map(first -> Failure.of(
                        MessageCode.SUCCESSOR_LACKS_KEYS,
                        joined.name() + " is a member, but cannot use key " + first.address()
                                + first.chainId().map(id -> " of chain " + id).orElse("")
                                + (all.size() > 1 ? ", and " + (all.size() - 1) + " more" : "")
                                + goal.old()
                                        .filter(old -> report.members().stream()
                                                .anyMatch(one -> one.name().equals(old)))
                                        .map(old -> "; " + old + " was not removed")
                                        .orElse(""),
                        advice(first)));
    }

    /** @param holders the other members on which the key works, or is stored if no chain uses it */
    private record Lack(String address, Optional<String> chainId, boolean shared, List<String> holders) {}

    private List<Lack> shareFiles() {
        return table.shares().stream()
                .filter(key -> joined.facts().share(key.publicKey()).isEmpty())
                .map(JoinKeys::lackOf)
                .toList();
    }

    private static Lack lackOf(FittingShares key) {
        return new Lack(key.address(), key.chains().stream().findFirst(), true, key.fitting());
    }

    private List<Lack> wholeKeys() {
        boolean oldIsSilent = report.members().stream()
                .anyMatch(one -> goal.replaces(one.name()) && one.holdsKeys() && one.facts() == null);
        return table.rows()
                .filter(key ->
                        !othersAmong(key.holders()).isEmpty() && !key.working().contains(joined.name()))
                .filter(key -> table.shares(key.publicKey()).isEmpty() && isNeeded(key))
                .map(key -> new Lack(
                        ConsensusAddress.of(ConsensusPublicKey.ofHex(key.publicKey()))
                                .hex(),
                        Optional.of(key.chainId()),
                        false,
                        othersAmong(key.working())))
                .filter(lack -> oldIsSilent || !lack.holders().isEmpty())
                .toList();
    }

    private List<String> othersAmong(List<String> names) {
        return others.stream().map(Member::name).filter(names::contains).toList();
    }

    private boolean isNeeded(KeyTable.Row key) {
        return report.keys().stream()
                .filter(one ->
                        one.chainId().equals(key.chainId()) && one.publicKey().equals(key.publicKey()))
                .findFirst()
                .map(enrolled -> !enrolled.sealed())
                .orElseGet(() -> isDefined(key.chainId()));
    }

    private List<Lack> unusedKeys() {
        return StoredKeyHolders.all(report).stream()
                .filter(key -> !key.shared() && key.lacking().contains(joined.name()))
                .filter(key ->
                        !key.used() || chains().anyMatch(chain -> key.address().equals(chain.nextAddress())))
                .map(key -> new Lack(key.address(), Optional.empty(), false, key.holders()))
                .toList();
    }

    private Advice advice(Lack lack) {
        String name = joined.name();
        // Not a restart: while the old member is down, the majority depends on the new one.
        Remedy reload = Remedy.run("reload").onMember(name);
        String thenReload = "Before you repeat this command, run on " + name + ": ";
        if (lack.holders().isEmpty()) {
            String old = goal.old().orElseThrow();
            return Advice.of(
                    "The key works on no reachable member, so " + old + " may have the last copy. Make the key work"
                            + " on another member, and repeat this command. To remove " + old + " anyway, run: ",
                    Remedy.run("cluster remove").with(old));
        }
        if (isStored(joined, lack, StoredKeyFacts.WHOLE, StoredKeyFacts.SHARE, StoredKeyFacts.DEVICE)) {
            return Advice.of(
                    name + " has the key, but cannot open it. Provide the passphrase or connect the device, and"
                            + " repeat this command. To see the cause, run on " + name + ": ",
                    Remedy.run("doctor").onMember(name));
        }
        if (others.stream().anyMatch(one -> isStored(one, lack, StoredKeyFacts.DEVICE))) {
            return Advice.of(
                    "The key is in a device, so it cannot be sent. Connect a device with the key to " + name
                            + ", and copy the key's tables from another member's raftkms.toml. " + thenReload,
                    reload);
        }
        if (lack.chainId().filter(id -> !isDefined(id)).isPresent()) {
            return Advice.of(
                    "The chain is configured in raftkms.toml, so its key is not sent. Copy the chain's"
                            + " tables to the raftkms.toml of " + name + ", and "
                            + (lack.shared()
                                    ? "create an empty share file there with " + Remedy.named("softsign empty-share")
                                            + ". Never copy a share. "
                                    : "import the key there with " + Remedy.named("softsign import") + ". ")
                            + thenReload,
                    reload);
        }
        String holder = lack.holders().getFirst();
        return Advice.of(
                "Send the key from " + holder + ", and repeat this command. On " + holder + ", run: ",
                Remedy.run("chain push").onMember(holder));
    }

    private static boolean isStored(Member member, Lack lack, String... kinds) {
        return Stream.ofNullable(member.facts().stored())
                .flatMap(List::stream)
                .anyMatch(key ->
                        key.address().equals(lack.address()) && List.of(kinds).contains(key.held()));
    }

    private boolean isDefined(String chainId) {
        return chains().anyMatch(chain -> chain.chainId().equals(chainId));
    }

    private Stream<DefinedChain> chains() {
        return others.stream()
                .flatMap(one -> one.facts().chains().defined().stream())
                .filter(chain -> !chain.removed());
    }
}
