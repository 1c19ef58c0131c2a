package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.KeyReport;
import org.jspecify.annotations.NullMarked;

/**
 * Advice for an enrolled key that may not be the validator's. A node asks for no vote of such a key, but neither does it
 * for a jailed validator. So only the operator can decide, by comparing addresses.
 */
@NullMarked
final class WrongKey {
    private WrongKey() {}

    /** Whether the ledger has no sign that the key has ever voted. The proven signature in a state file is such a sign. */
    static boolean isPossible(KeyReport key) {
        return key.reservations() == 0
                && key.lowering() == null
                && key.recovering() == null
                && key.secondSigner() == null;
    }

    /** For a key that the members still have. The removal of a defined chain closes its links, and a node hangs without one. */
    static Advice inUse(KeyReport key, boolean defined) {
        return Advice.of(
                compare(key),
                defined
                        ? "If they differ, stop the node, and add the chain with the right key after you have run: "
                        : "If they differ, install the right key on every member, and check the status after you have run there: ",
                (defined ? retirement(key) : Remedy.run("reload").onEveryMember()).asOptional());
    }

    /**
     * For a key whose place another key has taken in a member's configuration. That is either the correction or the slip.
     *
     * @param obsolete whether no member has the key, and the chain signs with another one. The seal then stops nothing
     */
    static Advice replaced(KeyReport key, boolean obsolete) {
        return Advice.of(
                compare(key) + "Only if they are equal, put its key file back",
                obsolete
                        ? Advice.NONE
                        : Advice.of(", and run `", Remedy.run("reload").asOptional(), "`"),
                ". If they differ, retire that key: ",
                retirement(key).withIf(obsolete, "--yes").asOptional());
    }

    private static String compare(KeyReport key) {
        return "key " + key.address()
                + " has signed nothing here, so compare that address with your validator's consensus address. ";
    }

    private static Remedy retirement(KeyReport key) {
        return new UnusedKey(key.chainId(), key.publicKey(), key.address()).retirement();
    }
}
