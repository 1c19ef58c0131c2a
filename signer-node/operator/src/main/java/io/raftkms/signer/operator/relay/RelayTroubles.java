package io.raftkms.signer.operator.relay;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.message.RemedyPlace;
import io.raftkms.consensus.message.Verdict;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.signer.admin.api.RelayState;
import io.raftkms.signer.admin.api.RelayState.Node;
import io.raftkms.signer.admin.report.ChainState;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.admin.report.RelayChain;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.operator.relay.RelayStatus.Chain;
import io.raftkms.signer.signing.reason.HolderKind;
import io.raftkms.signer.signing.reason.ReasonCode;
import io.raftkms.signer.signing.reason.RpcSituation;
import io.raftkms.signer.signing.reason.Situation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What keeps the chains of a running relay from signing, and what to do. {@code status} and {@code doctor} both print it.
 *
 * @param defined the chains that the relay has learned from the cluster
 */
@NullMarked
public record RelayTroubles(
        RelayConfiguration configuration, RelayIdentity own, List<RelayChain> defined, RelayState state) {
    /** The advice for one of the {@link #warnings}, which usually names its cure itself. */
    public static final String READ_LOG =
            "follow this message. For details, read the relay's log: journalctl -u raftkms-relay";

    public static final String ASK_A_MEMBER = "run `" + Remedy.named("status") + "` on a member for the next step";

    /** The cure of any other reason depends on what only the members know, such as the mark or the cause of a pause. */
    private static final Set<ReasonCode> KNOWN_HERE = Set.of(
            ReasonCode.NO_LEADER,
            ReasonCode.NOT_ENROLLED,
            ReasonCode.SEVERAL_KEYS,
            ReasonCode.ABOVE_MAX_HEIGHT,
            ReasonCode.INVALID_REQUEST,
            ReasonCode.RELAY_LACKS_CHAIN,
            ReasonCode.RELAY_PORT_IN_USE,
            ReasonCode.RELAY_MISCONFIGURED,
            ReasonCode.NODE_NOT_LISTENING,
            ReasonCode.UNKNOWN_HOST,
            ReasonCode.NODE_UNREACHABLE,
            ReasonCode.NODE_CLOSED,
            ReasonCode.NO_HANDSHAKE,
            ReasonCode.CONNECTION_LOST,
            ReasonCode.NODE_SILENT,
            ReasonCode.WRONG_PORT,
            ReasonCode.WRONG_NODE,
            ReasonCode.PROTOCOL_VIOLATION);

    /** For a chain that only relay.toml names, the cure of these is in that file too. */
    private static final Set<ReasonCode> KNOWN_FROM_FILE =
            Set.of(ReasonCode.WRONG_CHAIN, ReasonCode.KEY_NOT_CONFIGURED);

    private static final Remedy.Host WITHOUT_FILE =
            new Remedy.Host(RemedyPlace.OTHER, Optional.empty(), Optional.empty());

    /**
     * The relay's warnings, except those about members.
     *
     * @param examine the advice for a warning that has none apart from its sentence
     */
    public List<Problem> warnings(String examine) {
        return state.warnings().stream()
                .filter(warning -> state.members().stream().noneMatch(member -> warning.equals(member.problem())))
                .map(warning -> ProblemKind.UNKNOWN.seen(warning, examine))
                .toList();
    }

    /** @param explained whether other problems say why members do not answer */
    public List<Problem> obstacles(boolean explained) {
        List<Problem> problems = new ArrayList<>();
        for (RelayState.Obstacle obstacle : state.obstacles()) {
            ReasonCode reason = ReasonCode.ofWord(obstacle.reason());
            if (reason != ReasonCode.MEMBERS_UNREACHABLE) {
                problems.add(ChainState.REFUSED
                        .seen(obstacle.cause(), advice(reason, obstacle.chainId()))
                        .as(reason == ReasonCode.PAUSED ? Verdict.DEGRADED : Verdict.DOWN)
                        .ofChain(obstacle.chainId()));
            } else if (!explained) {
                problems.add(ProblemKind.CONNECTION
                        .seen("no member has answered yet", "wait a few seconds, and check again")
                        .as(Verdict.DOWN));
            }
        }
        return problems;
    }

    /** The nodes that are not connected. A link that waits for its key does not dial, so it has seen nothing of its node. */
    public List<Problem> unconnected() {
        List<Chain> dialed = dialed();
        return state.nodes().stream()
                .filter(node -> Chain.of(node).isConnecting())
                .map(node -> unconnected(node, dialed))
                .toList();
    }

    private Problem unconnected(Node node, List<Chain> dialed) {
        boolean hasOther = dialed.stream()
                .anyMatch(other -> other.connected() && other.chainId().equals(node.chainId()));
        ReasonCode reason = ReasonCode.ofWord(node.reason());
        String error = node.lastError() == null ? "" : " (" + node.lastError() + ")";
        String next = advice(reason == ReasonCode.UNKNOWN ? ReasonCode.NODE_NOT_LISTENING : reason, node.chainId());
        return ProblemKind.NODE_ABSENT
                .seen("no node is connected at " + node.address() + error, next)
                .as(hasOther ? Verdict.DEGRADED : Verdict.DOWN)
                .ofChain(node.chainId());
    }

    List<Chain> dialed() {
        return state.nodes().stream().map(Chain::of).toList();
    }

    private String advice(ReasonCode reason, @Nullable String chainId) {
        boolean isDefined = defined.stream().anyMatch(chain -> chain.id().equals(chainId));
        if (!KNOWN_HERE.contains(reason) && (isDefined || !KNOWN_FROM_FILE.contains(reason))) {
            return ASK_A_MEMBER;
        }
        Situation situation = new Situation(
                Objects.requireNonNullElse(chainId, ""),
                configuration.file().toString(),
                new Situation.Holder(HolderKind.RELAY, own.name(), own.chains()),
                RpcSituation.NONE,
                OptionalLong.empty());
        Advice advice = reason.advice(isDefined ? situation.ofDefinedChain() : situation);
        boolean onAnyMember = advice.remedies().stream()
                .anyMatch(step -> step.lacksConfiguration() && step.host().place() == RemedyPlace.MEMBER);
        return (onAnyMember ? advice.mapText(text -> text.replaceFirst(": $", " (on a member): ")) : advice)
                .map(step -> step.on(WITHOUT_FILE))
                .sentence();
    }
}
