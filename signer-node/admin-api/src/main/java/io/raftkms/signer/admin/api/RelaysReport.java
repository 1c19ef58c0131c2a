package io.raftkms.signer.admin.api;

import io.raftkms.consensus.message.Remedy;
import java.util.List;
import java.util.stream.Stream;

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
        return Remedy.local("relay init")
                .with(relay)
                .with(members.stream()
                        .flatMap(member -> Stream.of("--member", member))
                        .toList())
                .with(caFingerprints.stream()
                        .flatMap(ca -> Stream.of("--ca-fingerprint", ca))
                        .toList())
                .toString();
    }

    public boolean admits(String relay) {
        return admitted.stream().anyMatch(one -> one.name().equals(relay));
    }
}
