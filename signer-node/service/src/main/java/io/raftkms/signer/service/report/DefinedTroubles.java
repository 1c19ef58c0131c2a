package io.raftkms.signer.service.report;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** What keeps a chain that the cluster defines from signing, where the remedy is a {@code chain} command. */
record DefinedTroubles(ClusterReport report, ChainEvidence chain) {
    /** The command that continues a prepared chain: first every member gets the key, then the chain is taken over. */
    ChainTrouble prepared() {
        String headline = "chain " + chain.id() + " is prepared";
        String cause = headline + (chain.keys().isEmpty() ? "" : ", and its key is sealed");
        List<String> lacking = report.answering().stream()
                .filter(member -> !member.witness() && !member.role().equals("listener"))
                .map(ClusterReport.Member::name)
                .filter(name ->
                        chain.held().stream().noneMatch(own -> own.member().equals(name)))
                .sorted()
                .toList();
        // Only the leader's own socket unseals.
        String member = chain.keys().isEmpty() ? report.self() : report.leader();
        NotReady why = lacking.isEmpty()
                ? new NotReady(headline, cause, on(member, "take-over"))
                : new NotReady(headline, cause + "; its key is missing on " + String.join(", ", lacking), push());
        return ChainTrouble.blocking(ChainState.PREPARED, why);
    }

    /** A removal that was interrupted, or a recovery, has left a key that is not sealed. */
    ChainTrouble notSealed() {
        return ChainTrouble.blocking(
                ChainState.NOT_CONFIGURED,
                new NotReady(
                        "chain " + chain.id() + " is removed, but its key is not sealed", on(report.self(), "remove")));
    }

    /** The advice for members that lack the key. Only {@code chain add} reads a key from a file. */
    String push() {
        Optional<String> holder = chain.held().stream()
                .map(ChainEvidence.HeldKey::member)
                .min((one, other) -> Boolean.compare(other.equals(report.self()), one.equals(report.self())));
        return holder.map(name -> on(name, "push"))
                .orElseGet(() -> "if the key is in a device or was split offline, add its table under [providers] on"
                        + " every member and reload them; otherwise send the key again: " + on(report.self(), "add")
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
        return Optional.of("the noise:// node of chain " + chain.id() + " admits only one identity key, but "
                + identities + "; copy secrets/kms-identity.key from one member to the others, and reload them");
    }

    private String on(String member, String command) {
        return (member.equals(report.self()) ? "" : "on member " + member + ": ")
                + DefinedChain.command(command, chain.id(), ConfigurationPaths.of(report, member));
    }
}
