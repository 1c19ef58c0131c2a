package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.admin.report.MembersReport;
import io.raftkms.signer.admin.report.RelayReport;
import io.raftkms.signer.marks.origin.LostLinks;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The validator nodes that could have received a signature of a key, whatever their link. Each of them may be the only one
 * that has the key's last vote. If two links may lead to different nodes, they count as two nodes.
 *
 * @param names the known links, for messages
 * @param count how many nodes have to show their votes; at least 1, even if no link is known
 */
@NullMarked
public record LinkedNodes(List<String> names, int count) {
    public LinkedNodes {
        names = List.copyOf(names);
        count = Math.max(1, count);
    }

    /** One node for each link. */
    public static LinkedNodes of(List<String> names) {
        return new LinkedNodes(names, names.size());
    }

    /**
     * Collects the links of a chain. The files of members and relays can name nodes that no definition has.
     *
     * @param present the chain's definition; empty for a chain in the members' files
     * @param sharedKey the chain's setting {@code shared_key}
     */
    public static LinkedNodes of(
            String chainId,
            Optional<ChainDefinition> present,
            LostLinks lost,
            boolean sharedKey,
            MembersReport report) {
        List<ChainDefinition> definitions =
                Stream.concat(present.stream(), lost.definition().stream()).toList();
        List<String> defined = present.map(ChainDefinition::validators).orElse(List.of());
        Set<String> names = new TreeSet<>(behindRelays(chainId, definitions, report.relays()));
        List<List<String>> dialed = report.answering().stream()
                .map(member -> addresses(chainId, member.facts().links()))
                .toList();
        for (ClusterReport.Member member : report.members()) {
            if (!member.witness() && !member.listener()) {
                // A member that does not answer is taken to dial what the others dial, also on its own host.
                Stream<String> own = member.facts() == null
                        ? dialed.stream().flatMap(List::stream)
                        : addresses(chainId, member.facts().links()).stream();
                String host = SocketAddressText.parse(member.address())
                        .map(SocketAddressText::host)
                        .orElse(member.name());
                Stream.concat(own, defined.stream()).forEach(address -> names.add(seenFrom(host, address)));
            }
        }
        // The files of the lost members are gone. They are taken to have named what the present files name.
        List<String> ofLost = Stream.concat(
                        lost.definition().map(ChainDefinition::validators).orElse(defined).stream(),
                        dialed.stream().flatMap(List::stream).filter(address -> !defined.contains(address)))
                .toList();
        lost.hosts().forEach(host -> ofLost.forEach(address -> names.add(seenFrom(host, address))));
        if (!definitions.isEmpty()) {
            boolean several = definitions.stream().anyMatch(ChainDefinition::sharedKey);
            return new LinkedNodes(List.copyOf(names), Math.max(several ? 2 : 1, names.size()));
        }
        // Without shared_key, the nodes in one file all have different keys. With it, there are several nodes.
        int ofOtherKeys = dialed.stream().mapToInt(List::size).reduce(1, Math::max) - 1;
        return new LinkedNodes(List.copyOf(names), sharedKey ? Math.max(2, names.size()) : names.size() - ofOtherKeys);
    }

    /** Each copy of a relay has its own nodes. */
    private static List<String> behindRelays(
            String chainId, List<ChainDefinition> definitions, List<RelayReport> relays) {
        List<String> names = new ArrayList<>();
        Set<String> reported = new HashSet<>();
        for (RelayReport relay : relays) {
            for (String address : addresses(chainId, relay.links())) {
                names.add(address + " behind " + relay.title());
                reported.add(behind(relay.name(), address));
            }
        }
        definitions.stream()
                .flatMap(chain -> chain.relays().stream())
                .map(node -> behind(node.relay(), "tcp://127.0.0.1:" + node.port()))
                .filter(name -> !reported.contains(name))
                .forEach(names::add);
        return names;
    }

    private static String behind(String relay, String address) {
        return address + " behind relay:" + relay;
    }

    private static List<String> addresses(String chainId, List<LinkFacts> links) {
        return links.stream()
                .filter(link -> link.chainId().equals(chainId))
                .map(LinkFacts::validator)
                .toList();
    }

    /** A unix socket or a loopback address leads to another node on each host. A pinned id changes with a node's start. */
    private static String seenFrom(String host, String address) {
        return SocketAddressText.parse(address.replaceFirst("^(tcp|noise)://([^@]*@)?", ""))
                .filter(_ -> !address.startsWith("unix://"))
                .map(node -> SocketAddressText.isLoopback(node.host()) || SocketAddressText.isEveryAddress(node.host())
                        ? node + on(host)
                        : node.toString())
                .orElse(address + on(host));
    }

    private static String on(String host) {
        return SocketAddressText.isLoopback(host) ? "" : " on " + host;
    }
}
