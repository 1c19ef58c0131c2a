package io.raftkms.signer.operator.cluster;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.MemberPort;
import io.raftkms.consensus.tls.MemberTls;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.init.MemberArgument;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;

/** Learns a new member's id from the certificate on its peer port, so that the operator does not have to copy it. */
final class NewMemberSearch {
    private static final Duration HANDSHAKE = Duration.ofSeconds(3);

    private NewMemberSearch() {}

    /**
     * Makes one handshake, with the certificate of the configuration's member.
     *
     * @throws CommandException {@code GROUP_NO_ANSWER} if no member of this cluster answers there yet
     */
    static MemberId find(Configuration own, MemberArgument wanted, Clock clock) {
        SocketAddressText port = new SocketAddressText(wanted.host(), wanted.peerPort());
        String address = SocketAddressText.join(wanted.host(), wanted.peerPort());
        MemberId found;
        MemberTls tls = tls(own, clock);
        try {
            found = tls.identify(port, HANDSHAKE);
        } catch (IOException e) {
            ConnectionDiagnosis seen = tls.probe()
                    .run("this member", new MemberPort(Optional.of(wanted.name()), port, false), HANDSHAKE)
                    .afterFailedCall(PlainCause.of(e));
            throw new CommandException(
                    MessageCode.GROUP_NO_ANSWER,
                    seen.sentence(),
                    "Run `" + Remedy.named("join") + "` on the new host, and open its ports " + wanted.raftPort()
                            + " and " + wanted.peerPort() + " to the members. Then repeat this command. If the host"
                            + " has joined: " + seen.advice(false) + ".");
        }
        if (!found.name().equals(wanted.name())) {
            throw new CommandException(
                    MessageCode.GROUP_CHANGE_FAILED,
                    "the member at " + address + " is named " + found.name() + ", not " + wanted.name()
                            + "; nothing was changed",
                    "Use the name and the address of the invitation.");
        }
        return found;
    }

    private static MemberTls tls(Configuration own, Clock clock) {
        ClusterSettings cluster = own.cluster()
                .orElseThrow(() -> new CommandException(
                        MessageCode.NO_CLUSTER_TABLE,
                        own.file() + " has no [cluster] table, so there is no cluster to join",
                        "To move from a single member to three, see docs/replace-tmkms.md."));
        try {
            return MemberTls.load(
                    own.memberSettings(cluster.id(), cluster.self().id()),
                    cluster.self().host(),
                    clock,
                    (_, _) -> {});
        } catch (MemberFaultException unusable) {
            throw new CommandException(unusable.fault(), unusable.getMessage(), unusable);
        }
    }
}
