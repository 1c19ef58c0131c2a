package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.KeyHoldersReport.Holder;
import io.raftkms.signer.admin.api.KeyPushRequest.Confirmation;
import java.util.List;

/**
 * What an operator compares before a member becomes a known receiver: the host fingerprint of an invited member, and
 * the certificate's fingerprint of any other member.
 */
final class Comparison {
    private Comparison() {}

    static String value(Holder receiver) {
        return receiver.invited() ? receiver.hostFingerprint() : receiver.fingerprint();
    }

    /** @param to the values of {@code --to} */
    static boolean isNamed(Holder receiver, List<String> to) {
        return value(receiver) != null
                && to.stream().anyMatch(given -> digits(given).equalsIgnoreCase(digits(value(receiver))));
    }

    private static String digits(String fingerprint) {
        return fingerprint.strip().replace(":", "").replace("-", "");
    }

    static Confirmation confirmation(Holder receiver) {
        return new Confirmation(receiver.id(), receiver.hostFingerprint());
    }

    /** Says where the operator finds the values of these receivers. */
    static List<String> instructions(List<Holder> receivers) {
        String certificates = "Compare each certificate's fingerprint with the output of `"
                + Remedy.local("cluster cert show") + "` on that member.";
        String hosts = "Compare each host fingerprint with the one that `" + Remedy.named("join")
                + "` printed on that host; `" + Remedy.local("cluster cert show") + "` prints it again."
                + " If any digit differs, somebody else is using the invitation.";
        return receivers.stream()
                .map(one -> one.invited() ? hosts : certificates)
                .distinct()
                .toList();
    }

    /** The warning about a receiver that is not known. */
    static String warning(Holder receiver) {
        return receiver.hostChanged()
                ? "WARNING: " + receiver.name() + " shows a different host fingerprint than the one that you confirmed"
                        + " earlier. Unless it has lost tls/host.key, somebody is impersonating it."
                : receiver.name() + " is a new receiver of keys from this member. Continue only if you added the"
                        + " receiver to the cluster yourself.";
    }

    /** The advice never contains the value that the receiver has shown, because a thief may have shown it. */
    static CommandException unconfirmed(Holder receiver, List<String> to) {
        String name = receiver.name();
        boolean differs = receiver.invited() && !to.isEmpty();
        return new CommandException(
                MessageCode.KEY_PUSH_NOT_CONFIRMED,
                differs
                        ? name + " shows a host fingerprint that you did not give with --to. If you gave the one from "
                                + name + "'s host, somebody else is using its invitation"
                        : name + " is a new receiver of keys, and "
                                + (to.isEmpty()
                                        ? "--yes is not enough to confirm a new receiver"
                                        : "you did not give its fingerprint with --to"),
                Advice.of(
                        "Run this command on a terminal without --yes and --to, or give the "
                                + (receiver.invited() ? "host " : "") + "fingerprint with --to. To see it, run on "
                                + name + ": ",
                        Remedy.local("cluster cert show").asOptional()));
    }
}
