package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.LoweringRequest;
import io.raftkms.signer.admin.api.ReshareRequest;
import io.raftkms.signer.admin.api.SharesOutcome;
import io.raftkms.signer.admin.api.SharesReport;
import io.raftkms.signer.admin.api.SharesRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.threshold.Reshared;
import io.raftkms.signer.signing.threshold.ThresholdKeys;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * Commands about threshold keys. The member that is asked carries a command out
 * itself: each member must hear a consent from its own operator, never from the leader.
 */
public final class ThresholdCommands implements RouteGroup {
    private final ClusterMember member;
    private final ThresholdKeys shares;

    public ThresholdCommands(ClusterMember member, ThresholdKeys shares) {
        this.member = member;
        this.shares = shares;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.REFRESH_SHARES, this::refresh);
        AdminRoutes.post(router, AdminRoute.REPAIR_SHARE, this::repair);
        AdminRoutes.post(router, AdminRoute.RESHARE, this::reshare);
        AdminRoutes.post(router, AdminRoute.ACCEPT_LOWERING, this::acceptLowering);
    }

    private CompletableFuture<SharesReport> refresh(SharesRequest request) {
        return forEach(
                request.chainId(),
                key -> shares.refresh(key)
                        .thenApply(plan -> outcome(key, plan, SharesOutcome.Refreshed.of(plan), null)));
    }

    private CompletableFuture<SharesReport> repair(SharesRequest request) {
        String name = String.valueOf(request.member());
        return forEach(
                request.chainId(),
                key -> shares.repair(key, name)
                        .thenApply(plan -> outcome(key, plan, null, SharesOutcome.Repaired.of(plan, name))));
    }

    private CompletableFuture<SharesReport> reshare(ReshareRequest request) {
        List<String> holders = Objects.requireNonNullElse(request.holders(), List.<String>of());
        int threshold = request.threshold();
        if (holders.stream().distinct().count() < holders.size()) {
            throw new CommandException(MessageCode.USAGE, "--holders names a member twice");
        }
        if (threshold < 2 || threshold > holders.size()) {
            throw new CommandException(
                    MessageCode.USAGE,
                    "--threshold must be at least 2, and at most the number of holders, which is " + holders.size());
        }
        if (threshold == holders.size() && !request.allowNoSpare()) {
            throw new CommandException(
                    MessageCode.SHARES_TOO_FEW,
                    "with " + threshold + " of " + threshold
                            + " shares, signing stops if one member fails, and the key is lost if one share is lost",
                    "Name one more holder, or add --allow-no-spare.");
        }
        return forEach(
                request.chainId(),
                key -> shares.reshare(key, threshold, holders).thenApply(plan -> outcome(key, plan, null, null)));
    }

    private SharesOutcome outcome(
            KeyId key, Reshared plan, SharesOutcome.Refreshed refreshed, SharesOutcome.Repaired repaired) {
        return new SharesOutcome(
                address(key),
                refreshed,
                repaired,
                null,
                plan,
                member.group().voters().size());
    }

    private CompletableFuture<SharesReport> acceptLowering(LoweringRequest request) {
        HeightRoundStep to =
                Arguments.usage(() -> Arguments.position(request.height(), request.round(), request.step()));
        String chain = String.valueOf(request.chainId());
        requireKeys(chain);
        return shares.acceptLowering(chain, to)
                .thenApply(keys -> new SharesReport(keys.stream()
                        .map(key -> new SharesOutcome(address(key), null, null, to.asMark(), null, null))
                        .toList()));
    }

    /**
     * A key that signs on several chains has one set of shares, so it counts once.
     *
     * @param chainId null for all stored keys
     */
    private Collection<KeyId> requireKeys(String chainId) {
        Map<ConsensusPublicKey, KeyId> keys = new LinkedHashMap<>();
        shares.ids().stream()
                .filter(key -> chainId == null || key.chainId().equals(chainId))
                .forEach(key -> keys.putIfAbsent(key.publicKey(), key));
        if (chainId == null) {
            // Only a holder can help with a key that has no chain. Its address takes the place of the chain id.
            shares.status().files().stream()
                    .filter(file -> !file.shares().isEmpty())
                    .map(ShareKeyFile::publicKey)
                    .forEach(key -> keys.putIfAbsent(
                            key, new KeyId(ConsensusAddress.of(key).hex(), key)));
        }
        if (keys.isEmpty()) {
            throw new CommandException(
                    MessageCode.USAGE,
                    "this member has no [[providers.threshold]]" + (chainId == null ? "" : " for chain " + chainId));
        }
        return keys.values();
    }

    /** A key that fails does not stop the others. The error names each key that failed. */
    private CompletableFuture<SharesReport> forEach(
            String chainId, Function<KeyId, CompletableFuture<SharesOutcome>> command) {
        Map<KeyId, CompletableFuture<SharesOutcome>> outcomes = new LinkedHashMap<>();
        requireKeys(chainId)
                .forEach(key ->
                        outcomes.put(key, CompletableFuture.completedFuture(key).thenCompose(command)));
        return CompletableFuture.allOf(outcomes.values().toArray(CompletableFuture<?>[]::new))
                .handle((_, _) -> report(outcomes));
    }

    private static SharesReport report(Map<KeyId, CompletableFuture<SharesOutcome>> outcomes) {
        List<SharesOutcome> done = new ArrayList<>();
        Map<String, List<String>> chainsByReason = new LinkedHashMap<>();
        outcomes.forEach((key, outcome) -> {
            try {
                done.add(outcome.join());
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof CommandException refused)) {
                    throw e;
                }
                chainsByReason
                        .computeIfAbsent(refused.failures().getFirst().detail(), _ -> new ArrayList<>())
                        .add(
                                key.chainId()
                                                .equals(ConsensusAddress.of(key.publicKey())
                                                        .hex())
                                        ? "unused key " + key.chainId()
                                        : "chain " + key.chainId());
            }
        });
        if (chainsByReason.isEmpty()) {
            return new SharesReport(done);
        }
        List<String> lines = new ArrayList<>();
        chainsByReason.forEach((why, chains) -> lines.add(String.join(", ", chains) + ": " + why));
        if (!done.isEmpty()) {
            lines.add("the command succeeded for the other keys (" + done.size() + " of " + outcomes.size() + ")");
        }
        throw new CommandException(MessageCode.SHARES_NOT_RENEWED, String.join("; ", lines));
    }

    private static String address(KeyId key) {
        return ConsensusAddress.of(key.publicKey()).toString();
    }
}
