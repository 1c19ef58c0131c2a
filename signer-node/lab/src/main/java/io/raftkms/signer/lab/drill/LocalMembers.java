package io.raftkms.signer.lab.drill;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.AnswersReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.MissedReport;
import io.raftkms.signer.admin.api.MissedRequest;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.Tolerance;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.operator.connection.MemberConnection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The members whose admin sockets are on this host: the one with the given configuration, and those whose homes are
 * next to its home, where {@code cluster init} puts them. Reports come from any of them that answers.
 */
final class LocalMembers implements AutoCloseable {
    /** The member is down, hangs, or sends something that is not a report, as a member may do while it ends. */
    private static final Set<MessageCode> NO_ANSWER =
            Set.of(MessageCode.MEMBER_NOT_RUNNING, MessageCode.OUTCOME_UNKNOWN, MessageCode.UNEXPECTED);

    private static final String LISTENER = "listener";
    private static final long MOST_BEHIND = 1000;

    private final Map<String, AdminClient> clients = new LinkedHashMap<>();

    /** @throws CommandException if the given member is not running */
    LocalMembers(Configuration given) {
        AdminClient client = new AdminClient(given.admin().socket());
        try {
            ClusterReport report = client.get(AdminRoute.STATUS);
            clients.put(report.self(), client);
            for (ClusterReport.Member member : report.members()) {
                if (!member.name().equals(report.self())) {
                    MemberConnection.siblingConfiguration(given, member.name()).ifPresent(file -> {
                        if (ConfigurationFile.read(file) instanceof ConfigurationReading.Valid valid) {
                            clients.put(
                                    member.name(),
                                    new AdminClient(
                                            valid.configuration().admin().socket()));
                        }
                    });
                }
            }
        } catch (RuntimeException failed) {
            client.close();
            throw failed;
        }
    }

    Set<String> names() {
        return clients.keySet();
    }

    Optional<AdminClient> client(String name) {
        return Optional.ofNullable(clients.get(name));
    }

    /** The report of a member that answers and knows a leader; if there is none, of any member that answers. */
    Optional<ClusterReport> status() {
        Optional<ClusterReport> leaderless = Optional.empty();
        for (String name : clients.keySet()) {
            Optional<ClusterReport> report = status(name);
            if (report.isPresent() && report.get().leader() != null) {
                return report;
            }
            leaderless = report.isPresent() ? report : leaderless;
        }
        return leaderless;
    }

    Optional<ClusterReport> status(String name) {
        return ask(clients.get(name), client -> client.get(AdminRoute.STATUS));
    }

    /** The latest votes and proposals that members answered: each knows those of every member that it can reach. */
    Optional<AnswersReport> answers() {
        return first(AdminRoute.ANSWERS);
    }

    Optional<LedgerReport> ledger() {
        return first(AdminRoute.STATE);
    }

    /** Empty if no member here answers, or keeps a record of blocks. */
    Optional<MissedReport> missed(String chainId) {
        for (AdminClient client : clients.values()) {
            try {
                return Optional.of(client.call(AdminRoute.MISSED, new MissedRequest(chainId, null)));
            } catch (CommandException _) {
                // The next member may know. The drill has taken place, so its report must not be lost.
            }
        }
        return Optional.empty();
    }

    /** The report of the first member that answers. */
    private <T> Optional<T> first(AdminRoute<Void, T> route) {
        return clients.values().stream()
                .flatMap(client -> ask(client, one -> one.get(route)).stream())
                .findFirst();
    }

    /** Which member is not ready, and why; empty if all are ready. */
    Optional<String> notReady() {
        Optional<ClusterReport> seen = status();
        if (seen.isEmpty()) {
            return Optional.of("no member on this host is reachable");
        }
        for (ClusterReport.Member member : seen.get().members()) {
            Optional<String> why = notReady(member);
            if (why.isPresent()) {
                return why.map(reason -> "member " + member.name() + " " + reason);
            }
        }
        for (String name : names()) {
            Optional<String> why = status(name)
                    .map(own -> own.assessment()
                            .unready()
                            .map(fault -> "is not ready: " + fault.cause())
                            .orElse(""))
                    .or(() -> Optional.of("is not running"))
                    .filter(reason -> !reason.isEmpty());
            if (why.isPresent()) {
                return why.map(reason -> "member " + name + " " + reason);
            }
        }
        if (seen.get().leader() == null) {
            return Optional.of("there is no leader");
        }
        Tolerance.Summary tolerance = seen.get().tolerance();
        return tolerance.neededNow().isEmpty() ? Optional.empty() : Optional.of(tolerance.sentence());
    }

    private static Optional<String> notReady(ClusterReport.Member member) {
        if (!member.reachable() || member.facts() == null) {
            return Optional.of("is unreachable");
        }
        if (member.behind() != null && member.behind() > MOST_BEHIND) {
            return Optional.of("is " + member.behind() + " entries behind");
        }
        return member.facts().keys().stream()
                .filter(key -> !key.usable() && !member.role().equals(LISTENER))
                .map(MemberFacts.Key::chainId)
                .findFirst()
                .map(chain -> "cannot sign with its key for chain " + chain);
    }

    private static <T> Optional<T> ask(AdminClient client, Function<AdminClient, T> question) {
        try {
            return Optional.of(question.apply(client));
        } catch (CommandException gone) {
            if (NO_ANSWER.contains(gone.failures().getFirst().code())) {
                return Optional.empty();
            }
            throw gone;
        }
    }

    @Override
    public void close() {
        clients.values().forEach(AdminClient::close);
    }
}
