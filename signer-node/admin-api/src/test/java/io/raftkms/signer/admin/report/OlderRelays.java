package io.raftkms.signer.admin.report;

import java.util.List;

/** Reports as the first relays made them, without any of the later fields. */
public final class OlderRelays {
    private OlderRelays() {}

    public static FromRelay report(String version, List<LinkFacts> links, List<String> warnings) {
        return new FromRelay(version, links, warnings, null, null, null, null, null, false, null);
    }
}
