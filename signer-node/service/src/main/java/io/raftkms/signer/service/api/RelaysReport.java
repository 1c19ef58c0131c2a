package io.raftkms.signer.service.api;

import java.util.List;
import java.util.stream.Collectors;

/**
 * What a new relay needs to find the cluster, and the relays that are admitted.
 *
 * @param members peer ports of the voters with keys, as {@code host:port}
 * @param caFingerprints SHA-256 of each CA certificate; several while the cluster replaces its CA
 * @param admitted without revoked relays
 */
public record RelaysReport(List<String> members, List<String> caFingerprints, List<RelayDefinition> admitted) {
    /** The command that makes the home of a relay, on the node's host. */
    public String initCommand(String relay) {
        return "raftkms relay init " + relay
                + members.stream()
                        // A shell would take the brackets of an IPv6 address for a pattern.
                        .map(member -> " --member " + (member.startsWith("[") ? "'" + member + "'" : member))
                        .collect(Collectors.joining())
                + caFingerprints.stream().map(ca -> " --ca-fingerprint " + ca).collect(Collectors.joining());
    }

    public boolean admits(String relay) {
        return admitted.stream().anyMatch(one -> one.name().equals(relay));
    }
}
