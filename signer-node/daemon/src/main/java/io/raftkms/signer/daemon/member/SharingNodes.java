package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.report.RelayReport;
import io.raftkms.signer.signing.link.LinkState;
import io.raftkms.signer.signing.link.LinkStatus;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What a member knows about the validator nodes that share a key: which are declared, and which are connected. */
final class SharingNodes {
    /** A relay reports once a second. */
    private static final long SILENT_MS = 3_000;

    private static final int SEVERAL = 2;

    private SharingNodes() {}

    /**
     * Counts the declared nodes behind a link. The chain needs {@code shared_key}. If its definition lists nodes, only
     * those are declared. Otherwise every link is, because the operator wrote it into a file or a relay's certificate.
     */
    static int declared(boolean sharedKey, Optional<ChainDefinition> definition, String link) {
        if (!sharedKey) {
            return 0;
        }
        // A definition cannot list a unix socket, and each member's host can have its own node at the same path.
        if (link.startsWith("unix://")) {
            return SEVERAL;
        }
        List<String> listed = definition.stream()
                .flatMap(chain -> Stream.concat(
                        chain.validators().stream(),
                        chain.relays().stream().map(node -> RelayIdentity.commonName(node.relay()))))
                .toList();
        if (listed.size() == 1) {
            // The only node has no other node to disagree with.
            return 0;
        }
        return listed.isEmpty() ? 1 : Collections.frequency(listed, link);
    }

    /** Returns false only if this member's own link, or the report of a relay, shows that the node is gone. */
    static boolean mayBeConnected(String chainId, String link, List<LinkStatus> own, List<RelayReport> relays) {
        List<Boolean> connected = Stream.concat(
                        own.stream()
                                .filter(one -> one.id().chainId().equals(chainId)
                                        && one.id().validator().equals(link))
                                .map(one -> one.state() != LinkState.DIALING),
                        relays.stream()
                                .filter(relay ->
                                        RelayIdentity.commonName(relay.name()).equals(link))
                                .map(relay -> serves(relay, chainId)))
                .toList();
        return connected.isEmpty() || connected.contains(true);
    }

    private static boolean serves(RelayReport relay, String chainId) {
        return relay.heardMs() < SILENT_MS
                && relay.links().stream()
                        .anyMatch(link -> link.chainId().equals(chainId)
                                && LinkState.ADMITTED.text().equals(link.state()));
    }
}
