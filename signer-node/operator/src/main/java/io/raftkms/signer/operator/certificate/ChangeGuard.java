package io.raftkms.signer.operator.certificate;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.consensus.tls.RelayTls;
import io.raftkms.signer.admin.api.RelayDefinition;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.home.authority.AuthorityChange;
import io.raftkms.signer.operator.connection.MemberConnection;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Refuses a certificate from another CA while it would cut a member or relay off. {@link AuthorityChange} has the rules.
 *
 * @param allowAbsent whether a host gives only a warning if its state is unknown, or if it has a relay certificate of the present CA
 */
public record ChangeGuard(boolean allowAbsent, Poller poller, PrintWriter err) {
    /** A relay that has just been given the CA reports that within a second. After a restart, its old report counts for five. */
    private static final Duration REPORTS = Duration.ofSeconds(6);

    private static final Duration HANDSHAKE = Duration.ofSeconds(5);

    public static AuthorityChange ask(MemberConnection connection) {
        List<String> admitted;
        try {
            admitted = connection.get(AdminRoute.RELAYS).admitted().stream()
                    .map(RelayDefinition::name)
                    .toList();
        } catch (CommandException _) {
            admitted = List.of();
        }
        return AuthorityChange.of(connection.status(), admitted);
    }

    /** @throws CommandException {@code CA_CHANGE_REFUSED} */
    void ofMember(Configuration configuration, String self, CertificateFacts next, CertificateFacts present) {
        Poller.Wait wait = poller.start(REPORTS);
        // A relay that trusts the next CA stays connected, whichever CA has issued its own certificate.
        Predicate<AuthorityChange.Host> cutOff = host -> host.isKnown() && !host.trusts(next);
        List<AuthorityChange.Host> behind;
        try (MemberConnection connection = new MemberConnection(configuration, poller, err)) {
            do {
                AuthorityChange change = ask(connection);
                if (AuthorityChange.replaces(present, next) && change.allMembersUse(present)) {
                    throw new CommandException(
                            MessageCode.CA_CHANGE_REFUSED,
                            "the certificate comes from a CA that has been replaced",
                            "Issue the certificate with the new CA directory.");
                }
                // This member loads its ca.pem together with the certificate.
                behind = change.notReadyFor(next, present).stream()
                        .filter(host -> host.relay() || !host.name().equals(self))
                        .toList();
            } while (behind.stream().anyMatch(host -> cutOff.test(host) || !allowAbsent) && wait.again());
        } catch (CommandException failed) {
            if (failed.failures().getFirst().code() != MessageCode.MEMBER_NOT_RUNNING) {
                throw failed;
            }
            decide(List.of(), List.of("the other hosts, because this member is not running"));
            return;
        }
        decide(
                titles(behind.stream().filter(cutOff).toList()),
                titles(behind.stream().filter(cutOff.negate()).toList()));
    }

    /** Tries the relay's new certificate on every member. */
    void ofRelay(List<SocketAddressText> members, RelayTls next) {
        List<String> refusing = new ArrayList<>();
        List<String> absent = new ArrayList<>();
        for (SocketAddressText member : members) {
            try {
                next.handshakeWith(member, HANDSHAKE);
            } catch (ConnectException | NoRouteToHostException | SocketTimeoutException | UnknownHostException _) {
                absent.add("the member at " + member);
            } catch (IOException e) {
                refusing.add("the member at " + member + " (" + PlainCause.of(e) + ")");
            }
        }
        decide(refusing, absent);
    }

    private void decide(List<String> unready, List<String> unknown) {
        if (!unready.isEmpty()) {
            throw new CommandException(
                    MessageCode.CA_CHANGE_REFUSED, "not ready for the new CA: " + String.join(", ", unready));
        }
        if (unknown.isEmpty()) {
            return;
        }
        String doubt = "these hosts may still need the old CA: " + String.join(", ", unknown);
        if (!allowAbsent) {
            throw new CommandException(
                    MessageCode.CA_CHANGE_REFUSED,
                    doubt,
                    "Start or upgrade these hosts, and renew each relay that has a certificate of the old CA. Then repeat"
                            + " this renewal. To continue without them, add"
                            + " --allow-absent. They may then be cut off until they trust the new CA.");
        }
        err.println("warning: " + doubt);
        err.flush();
    }

    /** What is left of a change, as one member sees it; empty if no change is under way. */
    public static List<String> stepsLeft(AuthorityChange change, List<CertificateFacts> trusted) {
        CertificateFacts newest = trusted.stream()
                .max(Comparator.comparing(CertificateFacts::from))
                .orElseThrow();
        List<CertificateFacts> old = AuthorityChange.replacedBy(newest, trusted);
        List<String> steps = new ArrayList<>();
        if (!old.isEmpty()) {
            add(steps, "not ready for the new CA: ", change.notReadyFor(newest, old.getFirst()));
            add(steps, "no certificate from the new CA yet: ", change.stillNeeding(old));
        }
        if (steps.isEmpty() && (!old.isEmpty() || trusted.size() == 1)) {
            add(steps, "still trusting another CA: ", change.trustingMoreThan(newest));
        }
        return steps;
    }

    private static void add(List<String> steps, String label, List<AuthorityChange.Host> hosts) {
        if (!hosts.isEmpty()) {
            steps.add(label
                    + hosts.stream()
                            .map(host -> host.title() + (host.isKnown() ? "" : " (unconfirmed)"))
                            .distinct()
                            .collect(Collectors.joining(", ")));
        }
    }

    private static List<String> titles(List<AuthorityChange.Host> hosts) {
        return hosts.stream().map(AuthorityChange.Host::title).distinct().toList();
    }
}
