package io.raftkms.signer.service.report;

import io.raftkms.signer.service.api.KeyReport;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** What keeps a chain that the cluster defines from signing, where the remedy is a {@code chain} command. */
record DefinedTroubles(ClusterReport report, ChainEvidence chain) {
    /** The command that continues a prepared chain: first every member gets the key, then the chain is taken over. */
    ChainTrouble prepared() {
        String headline = "chain " + chain.id() + " is prepared";
        String cause = headline + (chain.keys().isEmpty() ? "" : ", and its key is sealed");
        List<String> lacking = without(chain.held());
        // Only the leader's own socket unseals.
        String member = chain.keys().isEmpty() ? report.self() : report.leader();
        NotReady why = lacking.isEmpty()
                ? new NotReady(headline, cause, on(member, "take-over"))
                : new NotReady(
                        headline,
                        cause + "; its key is missing on " + String.join(", ", lacking),
                        upgrade(lacking).or(() -> missingShares(lacking)).orElseGet(this::push));
        return ChainTrouble.blocking(ChainState.PREPARED, why);
    }

    /** A share is never pushed. Before the first enrolment, the others are usually still with the old cosigners. */
    private Optional<String> missingShares(List<String> lacking) {
        boolean shared = report.answering().stream()
                .flatMap(member -> member.facts().shares().stream())
                .anyMatch(share -> chain.held().stream()
                        .anyMatch(own -> own.key().publicKey().equals(share.publicKey())));
        return shared && chain.keys().isEmpty()
                ? Optional.of("give each of these members its own share. If a share is lost, see raftkms chain push"
                        + " --help. Otherwise add --from (the member's Horcrux home) or --key (its share file) to"
                        + " this command: " + on(lacking.get(0), "add"))
                : Optional.empty();
    }

    /** A member without the next key of a pending rotation will not sign after the switch. */
    Optional<String> lacksNextKey() {
        List<String> lacking = without(
                chain.heldNext().stream().filter(own -> own.key().usable()).toList());
        if (chain.nextKey().isEmpty() || lacking.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("chain " + chain.id() + " is rotating to key "
                + chain.nextKey().get()
                + ", which is missing or unusable on " + String.join(", ", lacking) + "; "
                + holder(chain.heldNext())
                        .map(name -> "complete the rotation: " + on(name, "rotate"))
                        .orElseGet(() -> "run this command, adding --key with a backup of the key: "
                                + on(report.self(), "rotate")));
    }

    /** The members that should hold keys and have none of these. */
    private List<String> without(List<ChainEvidence.HeldKey> held) {
        return report.answering().stream()
                .filter(member -> !member.witness() && !member.role().equals("listener"))
                .map(ClusterReport.Member::name)
                .filter(name -> held.stream().noneMatch(own -> own.member().equals(name)))
                .sorted()
                .toList();
    }

    /** A member that has one of these keys; the asked member if it does. */
    private Optional<String> holder(List<ChainEvidence.HeldKey> held) {
        return held.stream()
                .map(ChainEvidence.HeldKey::member)
                .min((one, other) -> Boolean.compare(other.equals(report.self()), one.equals(report.self())));
    }

    /** A removal that was interrupted, or a recovery, has left a key that is not sealed. */
    ChainTrouble notSealed() {
        return ChainTrouble.blocking(
                ChainState.NOT_CONFIGURED,
                new NotReady(
                        "chain " + chain.id() + " is removed, but its key is not sealed", on(report.self(), "remove")));
    }

    /** The advice for these members, which lack the key. */
    String supply(List<String> lacking) {
        return upgrade(lacking).orElseGet(this::push);
    }

    /** A push does not help a member that is too old to accept the definition. */
    private Optional<String> upgrade(List<String> lacking) {
        return new NetworkTroubles(report, chain).upgradeOf(lacking);
    }

    /** The advice for members that lack the key. Only {@code chain add} reads a key from a file. */
    String push() {
        // The ledger has switched keys while the rotation was being cancelled.
        Optional<KeyReport> ahead = chain.unsealed().stream()
                .filter(key -> chain.definition()
                        .filter(said -> !key.address().equals(said.address())
                                && !key.address().equals(said.nextAddress()))
                        .isPresent())
                .findFirst();
        if (ahead.isPresent()) {
            return "the key in the definition is not the enrolled key. To correct the definition, run: "
                    + on(report.self(), "rotate")
                    + " --public-key " + ahead.get().publicKey();
        }
        return holder(chain.held())
                .map(name -> on(name, "push"))
                .orElseGet(() -> "if the key is in a device or was split offline, add its table under [providers] on"
                        + " every member and reload the members. Otherwise send the key again: "
                        + on(report.self(), "add")
                        + " --key KEY-FILE");
    }

    /** A node on {@code noise://} admits one identity key, so members with another one can never serve it. */
    Optional<String> differentIdentities() {
        long different = chain.definedOn().values().stream()
                .map(DefinedChain::noiseIdentity)
                .filter(identity -> identity != null)
                .distinct()
                .count();
        if (different < 2) {
            return Optional.empty();
        }
        String identities = chain.definedOn().entrySet().stream()
                .filter(one -> one.getValue().noiseIdentity() != null)
                .map(one -> one.getKey() + " has " + one.getValue().noiseIdentity())
                .collect(Collectors.joining(", "));
        return Optional.of("the noise:// node of chain " + chain.id() + " accepts only one identity key, but "
                + identities + ". Copy secrets/kms-identity.key from one member to the others, and reload those"
                + " members");
    }

    private String on(String member, String command) {
        return (member.equals(report.self()) ? "" : "on member " + member + ": ")
                + DefinedChain.command(command, chain.id(), ConfigurationPaths.of(report, member));
    }
}
