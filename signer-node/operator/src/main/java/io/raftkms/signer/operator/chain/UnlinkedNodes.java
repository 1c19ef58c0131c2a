package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.ChainOrigin;
import io.raftkms.signer.admin.report.RelayReport;
import io.raftkms.signer.home.definitions.ResolvedChain;
import io.raftkms.signer.signing.link.ValidatorAddress.Tcp;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the nodes that the old signer dials, and to which the cluster has no link. Such a node hangs after the takeover.
 *
 * <p>A host can have several names and addresses. So nothing is reported while the chain has as many links as the old
 * signer has nodes.
 */
@NullMarked
record UnlinkedNodes(ResolvedChain chain, List<RelayReport> relays) {
    List<String> of(ChainOrigin origin) {
        List<Tcp> old = origin.nodes().stream()
                .flatMap(node -> IncomingChain.tcp(node).stream())
                .toList();
        Function<Tcp, String> place = node -> origin.ofSeveralChains() ? node.host() : node.host() + ":" + node.port();
        List<String> all = old.stream().map(place).distinct().toList();
        if (all.size() <= chain.relays().size() + chain.nodes().size()) {
            return List.of();
        }
        Set<String> linked = linkedHosts();
        List<String> elsewhere = old.stream()
                .filter(node -> !linked.contains(node.host()))
                .map(place)
                .distinct()
                .toList();
        return elsewhere.isEmpty() ? all : elsewhere;
    }

    Optional<Advice> warning(ChainOrigin origin) {
        List<String> nodes = of(origin);
        if (nodes.isEmpty()) {
            return Optional.empty();
        }
        Remedy set = Remedy.run("chain set").with(chain.id());
        for (RelayNode node : chain.relays()) {
            set = set.with("--relay", node.text());
        }
        return Optional.of(Advice.of(
                "warning: the old signer dials more nodes than the cluster has links for " + chain.id() + ". Check "
                        + String.join(", ", nodes) + ". A node of this chain without a link hangs after the takeover."
                        + " Stop and disable such a node, or end this command, install a relay on its host, and run: ",
                set.with("--relay", Placeholder.NAME).asOptional()));
    }

    private Set<String> linkedHosts() {
        Stream<String> relayed = relays.stream()
                .filter(relay ->
                        chain.relays().stream().anyMatch(node -> node.relay().equals(relay.name())))
                .flatMap(relay -> Stream.of(relay.host(), relay.address()));
        Stream<String> direct = chain.nodes().stream()
                .flatMap(node -> node.address() instanceof Tcp tcp ? Stream.of(tcp.host()) : Stream.empty());
        return Stream.concat(relayed, direct).collect(Collectors.toSet());
    }
}
