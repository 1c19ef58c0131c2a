package io.raftkms.signer.operator.relay;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.message.Verdict;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.signer.admin.api.RelayState;
import io.raftkms.signer.admin.api.RelayState.Member;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.RelayRoute;
import io.raftkms.signer.admin.report.Concern;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.admin.report.ProblemReport;
import io.raftkms.signer.admin.report.RelayChain;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.home.StartLine;
import io.raftkms.signer.home.relay.RelayNodes;
import io.raftkms.signer.home.relay.SavedChains;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.link.LinkState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What {@code status} shows on a relay's host. It judges only this relay: a chain that is down here may still sign through
 * another one.
 *
 * @param verdict the worst among the problems
 * @param admitted null if no member has said so, and for a certificate from the CA, which needs no admission
 * @param members empty unless the relay runs
 * @param problems the worst first
 */
@NullMarked
public record RelayStatus(
        Verdict verdict,
        String headline,
        String relay,
        String fingerprint,
        boolean running,
        @Nullable Boolean admitted,
        List<Member> members,
        List<Chain> chains,
        List<ProblemReport> problems) {
    /**
     * One node of a chain.
     *
     * @param address where the relay dials it
     * @param link null unless the dialing is active
     */
    @JsonPropertyOrder({"chainId", "address", "state", "connected"})
    public record Chain(
            String chainId,
            String address,
            @JsonIgnore Dialing dialing,
            @JsonIgnore @Nullable LinkState link) {
        static Chain of(RelayState.Node node) {
            return Stream.of(LinkState.values())
                    .filter(link -> link.text().equals(node.state()))
                    .findFirst()
                    .map(link -> new Chain(node.chainId(), node.address(), Dialing.ACTIVE, link))
                    .orElseGet(() -> new Chain(node.chainId(), node.address(), Dialing.UNKNOWN, null));
        }

        /** The state of the link, or else {@code inactive} or {@code unknown}. */
        @JsonProperty
        public String state() {
            return link == null ? dialing.name().toLowerCase(Locale.ROOT) : link.text();
        }

        boolean isConnecting() {
            return link == LinkState.DIALING || link == LinkState.HANDSHAKE;
        }

        @JsonProperty
        public boolean connected() {
            return link == LinkState.ADMITTED || link == LinkState.PARKED;
        }
    }

    private static ProblemReport report(Problem problem) {
        Concern concern = problem.severity() == Verdict.DOWN ? Concern.NOT_SIGNING : Concern.ATTENTION;
        return ProblemReport.of(problem, concern, problem.subject().chain(), null, problem.next());
    }

    /** Reads the relay's home, and asks its process. */
    public static RelayStatus of(RelayConfiguration configuration) throws MemberFaultException {
        RelayIdentity own = RelayIdentity.of(RelayMove.certificateIn(configuration.home()))
                .orElseThrow(() -> new CommandException(
                        MessageCode.TLS_MISMATCH, configuration.tls().certificate() + " is not a relay's certificate"));
        List<RelayChain> defined = SavedChains.of(configuration).read();
        try (AdminClient client = new AdminClient(configuration.socket())) {
            return running(configuration, own, defined, client.get(RelayRoute.STATE));
        } catch (CommandException silent) {
            if (silent.failures().getFirst().code() != MessageCode.MEMBER_NOT_RUNNING) {
                throw silent;
            }
            return stopped(
                    configuration, own, defined, silent.failures().getFirst().detail());
        }
    }

    private static RelayStatus stopped(
            RelayConfiguration configuration, RelayIdentity own, List<RelayChain> defined, String seen) {
        Stream<Chain> planned = RelayNodes.of(configuration, own, defined).nodes().stream()
                .map(node -> new Chain(node.chainId(), node.address().toString(), Dialing.UNKNOWN, null));
        Problem silent =
                ProblemKind.RELAY_SILENT.seen(seen, "start the relay: " + StartLine.ofRelay(configuration.file()));
        return new RelayStatus(
                Verdict.DOWN,
                Verdict.DOWN + ": relay " + own.name() + " is not running",
                own.name(),
                own.fingerprint(),
                false,
                null,
                List.of(),
                withInactive(planned, defined),
                List.of(report(silent.as(Verdict.DOWN))));
    }

    static RelayStatus running(
            RelayConfiguration configuration, RelayIdentity own, List<RelayChain> defined, RelayState state) {
        RelayTroubles troubles = new RelayTroubles(configuration, own, defined, state);
        List<Member> members = state.members();
        List<Chain> dialed = troubles.dialed();
        boolean answered = members.stream().anyMatch(member -> member.name() != null);
        List<Problem> problems = new ArrayList<>();
        for (Member member : members) {
            if (member.problem() != null) {
                String next = Objects.requireNonNullElse(member.next(), examine(configuration));
                problems.add(ProblemKind.CONNECTION
                        .seen(member.problem(), next)
                        .as(answered ? Verdict.DEGRADED : Verdict.DOWN));
            }
        }
        problems.addAll(troubles.obstacles(!problems.isEmpty()));
        problems.addAll(troubles.unconnected());
        problems.addAll(troubles.warnings(examine(configuration)));
        problems.sort(Comparator.comparing(Problem::severity).reversed());
        Verdict verdict = problems.isEmpty() ? Verdict.OK : problems.getFirst().severity();
        return new RelayStatus(
                verdict,
                verdict + ": relay " + own.name() + " is running, and " + connected(dialed),
                own.name(),
                own.fingerprint(),
                true,
                own.selfSigned() ? admitted(members, answered) : null,
                members,
                withInactive(dialed.stream(), defined),
                problems.stream().map(RelayStatus::report).toList());
    }

    private static @Nullable Boolean admitted(List<Member> members, boolean answered) {
        return answered || members.stream().anyMatch(RelayStatus::refuses) ? answered : null;
    }

    /** Whether the member has answered, but only to refuse the relay. */
    public static boolean refuses(Member member) {
        return ConnectionStage.CERTIFICATE_REFUSED.name().equals(member.stage());
    }

    private static String examine(RelayConfiguration configuration) {
        return "check the relay's files and connections: "
                + Remedy.run("doctor").at(configuration.file());
    }

    private static String connected(List<Chain> dialed) {
        long connected = dialed.stream().filter(Chain::connected).count();
        return dialed.isEmpty()
                ? "has no active chain"
                : "is connected to " + connected + " of " + Text.counted(dialed.size(), "node");
    }

    private static List<Chain> withInactive(Stream<Chain> dialed, List<RelayChain> defined) {
        Stream<Chain> inactive = defined.stream()
                .filter(chain -> !chain.active())
                .flatMap(chain -> chain.ports().stream()
                        .map(port -> new Chain(chain.id(), "tcp://127.0.0.1:" + port, Dialing.INACTIVE, null)));
        return Stream.concat(dialed, inactive)
                .sorted(Comparator.comparing(Chain::chainId))
                .toList();
    }

    /** As for a member, a process that does not run has a code of its own. */
    public ExitCode exitCode() {
        return switch (verdict) {
            case OK -> ExitCode.OK;
            case DEGRADED -> ExitCode.DEGRADED;
            case DOWN -> running ? ExitCode.FOUND : ExitCode.WRONG_PLACE;
        };
    }
}
