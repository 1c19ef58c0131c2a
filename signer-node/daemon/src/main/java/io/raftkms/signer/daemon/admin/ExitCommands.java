package io.raftkms.signer.daemon.admin;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.ExitReport;
import io.raftkms.signer.admin.api.ExitRequest;
import io.raftkms.signer.admin.api.ExportRequest;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.SealRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.daemon.status.ClusterView;
import io.raftkms.signer.marks.exit.ExitRule;
import io.raftkms.signer.marks.export.ExportFormat;
import io.raftkms.signer.marks.export.FinalState;
import io.raftkms.signer.marks.plan.Plan;
import io.vertx.ext.web.Router;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Carries out {@link ExitRule}: {@link AdminRoute#EXIT}. The call is forwarded to the leader. If the leader's release
 * lacks the route, the asked member decides, and has the leader only seal the key and repeat its last signature.
 */
public final class ExitCommands implements RouteGroup {
    private static final Duration LEADER_LIMIT = Duration.ofSeconds(8);
    private static final Duration APPLY_LIMIT = Duration.ofSeconds(3);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(20);

    private final ClusterMember member;
    private final ClusterView view;
    private final LedgerCommands ledger;
    private final ExportCommands exports;
    private final Predicate<KeyId> held;

    /** @param held whether this member has a key, even if the key cannot sign now */
    public ExitCommands(
            ClusterMember member,
            ClusterView view,
            LedgerCommands ledger,
            ExportCommands exports,
            Predicate<KeyId> held) {
        this.member = member;
        this.view = view;
        this.ledger = ledger;
        this.exports = exports;
        this.held = held;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.EXIT, this::exit);
    }

    /** Fails with {@link CommandException}. */
    public CompletableFuture<ExitReport> exit(ExitRequest request) {
        if (request.chainId() == null || request.need() == null) {
            throw new CommandException(MessageCode.USAGE, "the chain or the need is missing");
        }
        // A chain can be removed even if no member has ever had its key.
        KeyId key = request.publicKey() == null || request.need().equals(ExitRequest.FILE)
                ? ledger.configuredOrEnrolled(request.chainId(), request.publicKey())
                : Arguments.usage(() -> new KeyId(request.chainId(), ConsensusPublicKey.ofHex(request.publicKey())));
        return new Exit(key, request).run();
    }

    /** One call. */
    private final class Exit {
        private final KeyId key;
        private final ExitRequest request;
        private final ExportFormat format;
        private final List<FinalState> given;
        private final Optional<KeyState> before;

        Exit(KeyId key, ExitRequest request) {
            this.key = key;
            this.request = request;
            this.format = ExportFormat.named(request.format())
                    .filter(ExportFormat::readByOtherSigners)
                    .orElseThrow(() -> new CommandException(
                            MessageCode.USAGE, "--format must be filepv, amino or tmkms, not " + request.format()));
            this.given = FinalState.read(key, request.files());
            this.before = member.ledger().key(key);
        }

        CompletableFuture<ExitReport> run() {
            Optional<ExitRule> planned = before.map(this::allowed);
            boolean signs = planned.flatMap(ExitRule::state)
                    .filter(state -> state.lacksSignature(format))
                    .isPresent();
            CompletableFuture<?> able = signs && leads() && held.test(key)
                    ? exports.requireKey(key, format)
                    : CompletableFuture.completedFuture(null);
            if (request.dryRun()) {
                return able.thenApply(
                        _ -> planned.map(rule -> report(rule, rule.state())).orElseGet(this::notEnrolled));
            }
            SealRequest seal = new SealRequest(key.chainId(), key.publicKey().hex());
            return able.thenCompose(_ -> onLeader(AdminRoute.SEAL, seal, exports::seal))
                    .thenCompose(done -> done.mark() == null
                            ? CompletableFuture.completedFuture(notEnrolled())
                            : awaitSeal(done.mark(), System.nanoTime() + APPLY_LIMIT.toNanos())
                                    .thenCompose(this::finish));
        }

        private ExitRule allowed(KeyState state) {
            ExitRule rule = new ExitRule(state, exports.home(key), request.need(), given, request.acceptUnconfirmed());
            if (rule.plan() instanceof Plan.Refuse refused) {
                throw refused.toException();
            }
            return rule;
        }

        /** A follower applies the seal after the leader. */
        private CompletableFuture<KeyState> awaitSeal(LedgerReport.Mark at, long deadline) {
            Optional<KeyState> sealed = member.ledger()
                    .key(key)
                    .filter(state -> state.sealed() && state.mark().equals(at.position()));
            if (sealed.isPresent()) {
                return CompletableFuture.completedFuture(sealed.get());
            }
            if (System.nanoTime() - deadline > 0) {
                throw new CommandException(
                        MessageCode.OUTCOME_UNKNOWN,
                        "the key was sealed, but this member's ledger does not show that seal");
            }
            return new CompletableFuture<Void>()
                    .completeOnTimeout(null, CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
                    .thenCompose(_ -> awaitSeal(at, deadline));
        }

        /** Decides again, because the key has signed until it was sealed. */
        private CompletableFuture<ExitReport> finish(KeyState sealed) {
            ExitRule rule = allowed(sealed);
            Optional<FinalState> state = rule.state();
            if (state.filter(last -> last.lacksSignature(format)).isEmpty()) {
                return CompletableFuture.completedFuture(report(rule, state));
            }
            ExportRequest export =
                    new ExportRequest(key.chainId(), key.publicKey().hex(), format.toString(), true, true);
            return onLeader(AdminRoute.EXPORT, export, exports::export).handle((exported, failure) -> {
                if (failure == null) {
                    FinalState signed = FinalState.read(
                                    key, List.of(new ExitRequest.File("the export", exported.content())))
                            .getFirst();
                    return report(rule, Optional.of(FinalState.highest(List.of(state.get(), signed))));
                }
                // Members close the key of a removed chain. The position alone is safe.
                if (!held.test(key)) {
                    return report(rule, state);
                }
                throw failure instanceof CompletionException known ? known : new CompletionException(failure);
            });
        }

        private ExitReport report(ExitRule rule, Optional<FinalState> state) {
            boolean already = before.filter(KeyState::sealed).isPresent();
            return new ExitReport(
                    key.publicKey().hex(),
                    LedgerReport.Mark.of(rule.key().closed().mark()),
                    already,
                    state.map(last -> LedgerReport.Mark.of(last.at())).orElse(null),
                    state.filter(_ -> !request.dryRun())
                            .map(last -> last.encode(format))
                            .orElse(null),
                    state.flatMap(FinalState::signBytes)
                            .map(ByteString::toByteArray)
                            .orElse(null),
                    rule.warnings(already));
        }

        private ExitReport notEnrolled() {
            if (ExitRule.withoutMark(key, exports.home(key), request.need()) instanceof Plan.Refuse refused) {
                throw refused.toException();
            }
            return new ExitReport(
                    key.publicKey().hex(),
                    null,
                    false,
                    null,
                    null,
                    null,
                    given.isEmpty()
                            ? List.of()
                            : List.of("no state file is written, because this cluster has never signed with the key"));
        }
    }

    private boolean leads() {
        return view.leader().filter(member.self()::equals).isPresent();
    }

    private <Q, R> CompletableFuture<R> onLeader(
            AdminRoute<Q, R> route, Q request, Function<Q, CompletableFuture<R>> here) {
        Optional<MemberId> other = view.leader().filter(leader -> !leader.equals(member.self()));
        if (other.isEmpty()) {
            return here.apply(request);
        }
        return CommandForwarding.ask(member, other.get(), route, request, LEADER_LIMIT);
    }
}
