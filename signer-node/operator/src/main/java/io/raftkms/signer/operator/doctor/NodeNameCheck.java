package io.raftkms.signer.operator.doctor;

import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Looks up the host names of validator nodes and RPC nodes, each name once. It connects to no node. A name that does not
 * resolve is only a warning, because the name of a container may exist only while the container runs.
 */
final class NodeNameCheck {
    private static final int MOST_NAMED = 3;

    private final NameResolver resolver;
    private final Map<String, Set<String>> chainsByHost = new TreeMap<>();

    private NodeNameCheck(NameResolver resolver, List<ValidatorSettings> nodes) {
        this.resolver = resolver;
        for (ValidatorSettings node : nodes) {
            if (node.address() instanceof ValidatorAddress.Tcp tcp) {
                add(tcp.host(), node.chainId());
            }
        }
    }

    /** @param member its configuration, with the chains that the cluster defines */
    static List<Finding> ofMember(Configuration member, NameResolver resolver) {
        NodeNameCheck check = new NodeNameCheck(resolver, member.validators());
        member.chains()
                .forEach(chain -> chain.commits()
                        .ifPresent(rpc -> rpc.addresses().forEach(address -> check.add(host(address), chain.id()))));
        return check.findings();
    }

    static List<Finding> ofRelay(List<ValidatorSettings> nodes, NameResolver resolver) {
        return new NodeNameCheck(resolver, nodes).findings();
    }

    /** {@link URI#getHost} is null for a name with an underscore. */
    private static String host(URI address) {
        return address.getAuthority().replaceFirst("^.*@", "").replaceFirst(":[0-9]*$", "");
    }

    private void add(String host, String chainId) {
        chainsByHost.computeIfAbsent(host, _ -> new TreeSet<>()).add(chainId);
    }

    private List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        chainsByHost.forEach((host, chains) -> {
            if (!resolves(host)) {
                int more = chains.size() - MOST_NAMED;
                findings.add(Finding.warn(
                        "node name",
                        "host name " + host + " does not resolve; it is used by "
                                + String.join(
                                        ", ", chains.stream().limit(MOST_NAMED).toList())
                                + (more > 0 ? " and " + more + " more" : ""),
                        "correct the node's address, or add the name to DNS or to /etc/hosts on this host"));
            }
        });
        return findings;
    }

    private boolean resolves(String host) {
        try {
            return resolver.addresses(host).length > 0;
        } catch (UnknownHostException _) {
            return false;
        }
    }
}
