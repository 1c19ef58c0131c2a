package io.raftkms.signer.operator.state;

import io.raftkms.consensus.message.Advice;
import io.raftkms.signer.admin.api.RecoveryRecord;
import io.raftkms.signer.admin.api.RelayDefinition;
import io.raftkms.signer.admin.api.RelaysReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.OutdatedRelays;
import io.raftkms.signer.admin.report.RelayReport;
import io.raftkms.signer.operator.connection.MemberConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** What {@code state recover} says about relays. The old data may lack a later move of a node, or a revocation. */
record RecoveredRelays(MemberConnection connection, RecoveryRecord record) {
    /** The admitted relays, for the operator's confirmation. No key signs for them before that. */
    List<String> review() {
        List<RelayDefinition> admitted = record.admissions().isEmpty()
                ? List.of()
                : connection.get(AdminRoute.RELAYS).admitted();
        return admitted.stream()
                .map(relay -> "relay " + relay.name() + " (key " + relay.fingerprint() + ") gets signatures. "
                        + sentence(OutdatedRelays.revoke(relay.name())))
                .toList();
    }

    /** The steps for the relays that a chain names, and that no member hears; empty if there are none. */
    List<String> absent() {
        Set<String> names = new TreeSet<>();
        connection.get(AdminRoute.DEFINITIONS).chains().stream()
                .filter(chain -> !chain.removed())
                .forEach(chain -> chain.relays().forEach(node -> names.add(node.relay())));
        if (!names.isEmpty()) {
            connection.status().relays().stream()
                    .filter(RelayReport::reachable)
                    .forEach(relay -> names.remove(relay.name()));
        }
        if (names.isEmpty()) {
            return List.of();
        }
        RelaysReport cluster = connection.get(AdminRoute.RELAYS);
        List<String> lines = new ArrayList<>();
        lines.add("These relays have not connected yet: " + String.join(", ", names)
                + ". A relay connects only after you have moved it to this cluster.");
        lines.add("  " + sentence(OutdatedRelays.bringIn()));
        for (String name : names) {
            lines.add("  " + sentence(OutdatedRelays.replace(name)));
            if (cluster.admits(name)) {
                lines.add("  " + sentence(OutdatedRelays.revoke(name)));
            }
        }
        return lines;
    }

    private String sentence(Advice advice) {
        return advice.at(connection.configuration().file()).sentence();
    }
}
