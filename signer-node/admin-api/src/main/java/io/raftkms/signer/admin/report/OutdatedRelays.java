package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;

/** What an operator does about relays that have changed since the data of a recovery was written. */
public final class OutdatedRelays {
    private OutdatedRelays() {}

    /** For a relay that the lost cluster admitted later. Its home and its key stay. */
    public static Advice bringIn() {
        return Advice.of(
                "If a node uses a relay that is not listed, run ",
                Remedy.run("cluster relay invite").with(Placeholder.NAME),
                " with that relay's name. Run the printed command with --move on the relay's host, and then the"
                        + " admission that it prints.");
    }

    /** Gives the chains of a listed relay to the relay that has replaced it. */
    public static Advice replace(String listed) {
        return Advice.of(
                "If relay NAME has replaced " + listed + ", then run: ",
                Remedy.run("cluster relay standby").with(Placeholder.NAME, "--for", listed),
                " && ",
                Remedy.run("cluster relay retire").with(listed));
    }

    /** Also works before the recovery has admitted the relay, and then keeps it out. */
    public static Advice revoke(String listed) {
        return Advice.of(
                "If you had revoked " + listed + ", revoke it again: ",
                Remedy.run("cluster relay revoke").with(listed, "--unheard"));
    }
}
