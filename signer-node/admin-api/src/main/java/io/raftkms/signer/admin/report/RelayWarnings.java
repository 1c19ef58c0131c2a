package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.tls.RelayIdentity;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The warnings about one relay. A relay is not trusted, so no advice is taken from it. */
@NullMarked
final class RelayWarnings {
    private RelayWarnings() {}

    static List<Warning> of(ClusterReport report, RelayReport relay) {
        Remedy doctor = Remedy.run("doctor").onRelay(relay.name()).asOptional();
        if (!relay.reachable()) {
            return List.of(Warning.brief(
                    StatusWarnings.silence(relay.name(), relay.host(), relay.heardMs()),
                    Advice.of(
                                    "if the relay is stopped, run systemctl start raftkms-relay on its host. Otherwise,"
                                            + " test its connections there: ",
                                    doctor)
                            .after(Remedy.startRelay(relay.name()))));
        }
        String title = "relay " + relay.name()
                + (relay.title().equals(RelayIdentity.commonName(relay.name())) ? "" : " on " + relay.host());
        Advice examine = Advice.of("examine the relay and its connections on its host, " + relay.host() + ": ", doctor);
        return relay.warnings().stream()
                .map(warning -> Warning.brief(title + ": " + warning, examine))
                .toList();
    }
}
