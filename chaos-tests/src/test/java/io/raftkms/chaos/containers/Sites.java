package io.raftkms.chaos.containers;

import io.raftkms.chaos.faults.Network;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** The network of a cluster: proxies on its gateway, between members and nodes at several sites, or no proxies. */
final class Sites {
    /** The address where nodes listen if members dial a proxy at the gateway. */
    static final String NODES = "127.0.2.1";

    private Sites() {}

    static Network of(ContainerCluster cluster, Random random) throws IOException {
        if (!cluster.layout().proxied()) {
            return new Network(Map::of, random);
        }
        Bridge bridge = cluster.bridge();
        // A relay is where its node is.
        Optional<String> relay =
                Optional.of(Nodes.HONEST).filter(node -> cluster.layout().relayed());
        Network network = Network.among(
                accepted -> bridge.memberAt(accepted.getInetAddress().getHostAddress())
                        .or(() -> relay),
                random);
        List<String> members = cluster.names();
        for (String member : members) {
            int raft = cluster.homes().raftPort(member);
            for (int port : List.of(raft, raft + 1)) {
                network.proxy(
                        member,
                        new InetSocketAddress(bridge.gateway(), port),
                        new InetSocketAddress(bridge.address(member), port));
            }
            members.stream()
                    .filter(other -> !other.equals(member))
                    .forEach(other -> network.route(member, other)
                            .usually(cluster.layout().way(member, other)));
        }
        node(cluster, network, Nodes.HONEST, 0);
        node(cluster, network, Nodes.HOSTILE, cluster.layout().chains());
        return network;
    }

    private static void node(ContainerCluster cluster, Network network, String name, int number) throws IOException {
        int port = cluster.homes().nodePort(number);
        network.proxy(
                name, new InetSocketAddress(cluster.bridge().gateway(), port), new InetSocketAddress(NODES, port));
        for (String member : cluster.names()) {
            network.route(member, name).usually(cluster.layout().way(member, ""));
            network.route(name, member).usually(cluster.layout().way("", member));
        }
    }
}
