package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.cli.connection.MemberConnection;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.service.api.ChainDefinition;
import io.raftkms.signer.service.api.KeyReport;
import io.raftkms.signer.service.report.ClusterReport;
import io.raftkms.signer.service.report.DefinedChain;
import io.raftkms.signer.service.report.HeldShares;
import io.raftkms.signer.service.report.MemberFacts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** Checks that the members can sign with a key, before a command makes the validator depend on that. */
final class KeyHolders {
    /** A member opens a key a moment after it has accepted the definition. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private KeyHolders() {}

    /**
     * A member that does not answer only gets a warning.
     *
     * @throws CommandException {@code TAKE_OVER_REFUSED} if a member that answers cannot use the key, or no link could work
     */
    static void require(MemberConnection connection, ChainDefinition chain, Consumer<String> say) {
        require(connection, chain, shares -> Optional.empty(), say);
    }

    /** As {@link #require}; also refuses a threshold that the members' public shares do not confirm. */
    static void requireVerified(MemberConnection connection, ChainDefinition chain, Consumer<String> say) {
        require(connection, chain, shares -> shares.doubt(chain.publicKey()), say);
    }

    private static void require(
            MemberConnection connection,
            ChainDefinition chain,
            Function<HeldShares, Optional<String>> doubt,
            Consumer<String> say) {
        KeyId key = chain.key();

        long deadline = System.nanoTime() + PATIENCE.toNanos();
        List<ClusterReport.Member> members = withKeys(connection, key);
        while ((!lacking(members, key).isEmpty()
                        || doubt.apply(new HeldShares(members)).isPresent())
                && System.nanoTime() - deadline < 0) {
            TakeOverProgress.pause();
            members = withKeys(connection, key);
        }
        List<String> lacking = lacking(members, key);
        HeldShares shares = new HeldShares(members);
        // While a member has no share yet, that is the more likely cause.
        if (lacking.isEmpty() || members.stream().allMatch(member -> hasShare(member, key))) {
            doubt.apply(shares).ifPresent(why -> {
                throw new CommandException(
                        MessageCode.TAKE_OVER_REFUSED,
                        "the threshold of " + chain.id() + " is not verified: " + why,
                        "Keep the old signer running. `raftkms cluster status` and"
                                + " docs/start/move-from-horcrux.md show how to correct the threshold.");
            });
        }
        int needed = Objects.requireNonNullElse(shares.applyTo(chain).threshold(), 1);
        if (!lacking.isEmpty()) {
            requireNewEnough(members, chain);
            throw new CommandException(
                    MessageCode.TAKE_OVER_REFUSED,
                    "the key of " + key.chainId() + " is missing or unusable on " + String.join(", ", lacking),
                    "Run `raftkms chain push " + key.chainId()
                            + "` on a member that has the key, or repeat `raftkms chain add` with --key. For"
                            + " a Horcrux shard, run `raftkms chain add --from` on each of these members. If"
                            + " the key is in a device, fix that device.");
        }
        List<String> silent = members.stream()
                .filter(member -> member.facts() == null)
                .map(ClusterReport.Member::name)
                .toList();
        if (members.size() - silent.size() < needed) {
            throw new CommandException(
                    MessageCode.TAKE_OVER_REFUSED,
                    needed + " members are needed to sign, but there is no answer from " + String.join(", ", silent),
                    "Start these members.");
        }
        silent.forEach(name -> say.accept("warning: member " + name + " does not answer, and may lack the key"));
        requireLinks(members, key.chainId(), say);
        shares.verdict(chain.publicKey()).ifPresent(verdict -> say.accept("threshold " + verdict));
    }

    private static boolean hasShare(ClusterReport.Member member, KeyId key) {
        return member.facts() != null
                && member.facts().shares().stream()
                        .anyMatch(share -> share.index() > 0
                                && share.publicKey().equals(key.publicKey().hex()));
    }

    /** An older member rejects a definition with a network that it does not know, so a push would not help it. */
    static void requireNewEnough(List<ClusterReport.Member> members, ChainDefinition chain) {
        Network network = chain.namedNetwork().orElseGet(Network::stock);
        List<String> older = members.stream()
                .filter(member ->
                        member.facts() != null && member.facts().chains().tooOldFor(network))
                .map(ClusterReport.Member::name)
                .toList();
        if (!older.isEmpty()) {
            throw new CommandException(
                    MessageCode.TAKE_OVER_REFUSED,
                    "the raftkms version on " + String.join(", ", older) + " does not support " + network.setting(),
                    "Upgrade raftkms on those members (docs/operate/upgrade.md), then run the same"
                            + " command again.");
        }
    }

    /** One member that can dial the node is enough, but a node admits only one noise identity. */
    private static void requireLinks(List<ClusterReport.Member> members, String chainId, Consumer<String> say) {
        Map<String, DefinedChain> reports = new TreeMap<>();
        members.stream()
                .filter(member -> member.facts() != null)
                .forEach(member -> member.facts().chains().defined().stream()
                        .filter(chain -> chain.chainId().equals(chainId))
                        .forEach(chain -> reports.put(member.name(), chain)));
        List<String> faults = reports.entrySet().stream()
                .filter(report -> report.getValue().fault() != null)
                .map(report ->
                        "member " + report.getKey() + ": " + report.getValue().fault())
                .toList();
        if (!faults.isEmpty() && faults.size() == reports.size()) {
            throw new CommandException(
                    MessageCode.TAKE_OVER_REFUSED,
                    "no member is ready for " + chainId + ": " + String.join("; ", faults));
        }
        faults.forEach(fault -> say.accept("warning: " + fault));
        if (reports.values().stream()
                        .map(DefinedChain::noiseIdentity)
                        .filter(Objects::nonNull)
                        .distinct()
                        .count()
                > 1) {
            throw new CommandException(
                    MessageCode.TAKE_OVER_REFUSED,
                    "the members dial the node of " + chainId
                            + " with different noise identities, but a node accepts only one identity",
                    "Copy " + ValidatorSettings.DEFAULT_SECRET_KEY
                            + " from one member to the other members, and reload those members.");
        }
    }

    private static List<ClusterReport.Member> withKeys(MemberConnection connection, KeyId key) {
        return connection.awaitLeader(key.chainId()).members().stream()
                .filter(member -> !member.witness() && !"listener".equals(member.role()))
                .toList();
    }

    private static List<String> lacking(List<ClusterReport.Member> members, KeyId key) {
        return members.stream()
                .filter(member ->
                        member.facts() != null && !member.facts().keys().contains(MemberFacts.Key.of(key, true)))
                .map(ClusterReport.Member::name)
                .toList();
    }

    /** The key among the enrolled ones. */
    static Optional<KeyReport> find(List<KeyReport> enrolled, KeyId key) {
        return enrolled.stream()
                .filter(one -> one.chainId().equals(key.chainId())
                        && one.publicKey().equals(key.publicKey().hex()))
                .findFirst();
    }

    static boolean isSealed(KeyReport key) {
        return key.state().equals(KeyReport.SEALED);
    }

    /** Whether the key is paused at every height, and not only from a planned halt on. */
    static boolean isPaused(KeyReport key) {
        return key.state().equals("paused") && key.pausedFrom() == null;
    }
}
