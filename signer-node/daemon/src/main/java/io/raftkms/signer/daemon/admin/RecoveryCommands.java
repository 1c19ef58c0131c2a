package io.raftkms.signer.daemon.admin;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.RecoverReport;
import io.raftkms.signer.admin.api.RecoverRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.DefinedChain;
import io.raftkms.signer.marks.plan.RecoveryRule;
import io.raftkms.signer.signing.reason.PositionText;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Enrols keys whose floors have a margin, on the leader: {@link AdminRoute#RECOVER} of {@link RecoverRequest} to
 * {@link RecoverReport}. One entry enrols a key as paused. If the key was sealed, the next entry seals it, so that
 * nothing is signed in between. Repeating the call does only what is still to be done; a key that was resumed or
 * unsealed since stays as it is.
 */
public final class RecoveryCommands implements RouteGroup {
    /**
     * Sealed secp256k1 keys come before the others, the lowest floor first, because the ledger takes a second form of a key
     * only if the first is sealed at or below it.
     */
    static final Comparator<RequestedKey> ORDER = Comparator.comparingLong(
            one -> one.sealed() && one.key().publicKey().type().onSecp256k1()
                    ? one.floor().at().height()
                    : Long.MAX_VALUE);

    private final ClusterMember member;
    private final LedgerCommands ledger;
    private final String clusterId;
    private final Supplier<List<KeyId>> configured;
    private final Function<KeyId, CompletableFuture<Optional<KeyId>>> successors;

    record RequestedKey(KeyId key, Enrolment.Floor floor, boolean sealed, boolean withoutFile) {}

    /** @param successors see {@link ReturningChains#successor} */
    public RecoveryCommands(
            ClusterMember member,
            LedgerCommands ledger,
            String clusterId,
            Supplier<List<KeyId>> configured,
            Function<KeyId, CompletableFuture<Optional<KeyId>>> successors) {
        this.successors = successors;
        this.member = member;
        this.ledger = ledger;
        this.clusterId = clusterId;
        this.configured = configured;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.RECOVER, this::recover);
        AdminRoutes.post(router, AdminRoute.INHERIT_SEALS, this::inheritSeals);
    }

    /** As {@link #recover}, for keys that stay sealed. None of them can sign afterwards, so another member may ask. */
    public CompletableFuture<RecoverReport> inheritSeals(RecoverRequest request) {
        if (!wanted(request).stream().allMatch(RequestedKey::sealed)) {
            throw new CommandException(MessageCode.USAGE, "one of the keys is not sealed");
        }
        return recover(request);
    }

    /** Fails with {@link CommandException}. */
    public CompletableFuture<RecoverReport> recover(RecoverRequest request) {
        if (!clusterId.equals(request.clusterId())) {
            throw new CommandException(
                    MessageCode.RECOVERY_OTHER_CLUSTER,
                    "the recovery is for cluster " + request.clusterId() + ", but this cluster is " + clusterId);
        }
        List<RequestedKey> wanted = wanted(request);
        ledger.requireLeader();
        wanted.forEach(this::requireSameEnrolment);
        CompletableFuture<List<RecoverReport.Key>> done = CompletableFuture.completedFuture(new ArrayList<>());
        for (RequestedKey one : wanted) {
            done = done.thenCompose(keys -> enrol(one).thenApply(key -> {
                keys.add(key);
                return keys;
            }));
        }
        return done.thenApply(RecoverReport::new);
    }

    private static List<RequestedKey> wanted(RecoverRequest request) {
        try {
            return request.keys().stream()
                    .map(RecoveryCommands::wanted)
                    .sorted(ORDER)
                    .toList();
        } catch (IllegalArgumentException | NullPointerException e) {
            throw new CommandException(MessageCode.USAGE, "the recovery file has an invalid key: " + e.getMessage(), e);
        }
    }

    static RequestedKey wanted(RecoverRequest.Key key) {
        KeyType type = KeyType.named(key.keyType())
                .orElseThrow(() -> new IllegalArgumentException("unknown key type " + key.keyType()));
        ByteString bytes = ConsensusPublicKey.ofHex(key.publicKey()).bytes();
        HeightRoundStep floor = key.floorWithin() == null
                ? HeightRoundStep.endOf(key.floorHeight())
                : PositionText.read(key.floorWithin())
                        .filter(at -> at.height() == key.floorHeight())
                        .orElseThrow(() ->
                                new IllegalArgumentException(key.floorWithin() + " is not at the height of the floor"));
        return new RequestedKey(
                new KeyId(key.chainId(), new ConsensusPublicKey(type, bytes)),
                new Enrolment.Floor(floor, Optional.empty()),
                key.sealed(),
                key.withoutStateFile());
    }

    /** Checked before anything changes; the ledger decides again when it applies the enrolment. */
    private void requireSameEnrolment(RequestedKey one) {
        Optional<KeyState> now = member.ledger().key(one.key());
        if (now.isPresent() && !now.get().enrolment().equals(one.floor())) {
            throw new CommandException(
                    MessageCode.RECOVERY_REFUSED,
                    "the key of chain " + one.key().chainId() + " is enrolled as "
                            + now.get().enrolment() + ", not as " + one.floor());
        }
    }

    /** A run can end between the enrollment and the rotation, so an enrolled key may also still need its successor. */
    private CompletableFuture<RecoverReport.Key> enrol(RequestedKey one) {
        boolean sealed = one.sealed()
                || member.ledger().key(one.key()).filter(KeyState::sealed).isPresent();
        if (sealed || configured.get().contains(one.key())) {
            return enrolItself(one);
        }
        return successors
                .apply(one.key())
                .thenCompose(next -> next.map(key -> submit(one, next).thenApply(_ -> report(key, false)))
                        .orElseGet(() -> enrolItself(one)));
    }

    private CompletableFuture<RecoverReport.Key> enrolItself(RequestedKey one) {
        boolean already = member.ledger().key(one.key()).isPresent();
        if (!already && !one.sealed() && !configured.get().contains(one.key())) {
            // A member that lacks an enrolled key does not stand for election: enrolling this one could cost the
            // cluster its leader.
            String fix = DefinedChain.isPrepared(member.ledger(), one.key())
                    ? "Send the key's backup to the members with " + Remedy.named("chain add")
                    : "Add the chain and its key to raftkms.toml on every member, and restart the members";
            return CompletableFuture.completedFuture(
                    leftOut(one, "this member has no such key. " + fix + ". Then run this command again"));
        }
        return submit(one, Optional.empty()).thenApply(_ -> report(one.key(), already));
    }

    private static RecoverReport.Key leftOut(RequestedKey one, String reason) {
        return new RecoverReport.Key(one.key().chainId(), one.key().publicKey().hex(), null, null, false, reason);
    }

    private CompletableFuture<Void> submit(RequestedKey one, Optional<KeyId> next) {
        KeyId key = one.key();
        return RecoveryRule.withMargin(
                        member.ledger(),
                        ledger.planning().noChain(key),
                        key,
                        one.floor(),
                        one.sealed(),
                        one.withoutFile(),
                        next)
                .requireCleared()
                .map(cleared -> ledger.submit(key, cleared))
                .orElse(CompletableFuture.completedFuture(null));
    }

    private RecoverReport.Key report(KeyId key, boolean already) {
        KeyReport now = KeyReport.of(member.ledger()
                .key(key)
                .orElseThrow(() -> new CommandException(
                        MessageCode.OUTCOME_UNKNOWN, "this member has not applied the enrollment yet")));
        return new RecoverReport.Key(key.chainId(), key.publicKey().hex(), now.state(), now.mark(), already, null);
    }
}
