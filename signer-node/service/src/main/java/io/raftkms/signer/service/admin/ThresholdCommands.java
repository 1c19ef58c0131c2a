package io.raftkms.signer.service.admin;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.service.api.LoweringRequest;
import io.raftkms.signer.service.api.SharesOutcome;
import io.raftkms.signer.service.api.SharesReport;
import io.raftkms.signer.service.api.SharesRequest;
import io.raftkms.signer.service.calls.AdminRoute;
import io.raftkms.signer.signing.threshold.ThresholdKeys;
import io.vertx.ext.web.Router;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Commands about threshold keys. The member that is asked carries a command out
 * itself: each member must hear a consent from its own operator, never from the leader.
 */
public final class ThresholdCommands implements RouteGroup {
    private final ThresholdKeys shares;

    public ThresholdCommands(ThresholdKeys shares) {
        this.shares = shares;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.REFRESH_SHARES, this::refresh);
        AdminRoutes.post(router, AdminRoute.REPAIR_SHARE, this::repair);
        AdminRoutes.post(router, AdminRoute.ACCEPT_LOWERING, this::acceptLowering);
    }

    private CompletableFuture<SharesReport> refresh(SharesRequest request) {
        return forEach(
                request,
                key -> shares.refresh(key).thenApply(done -> new SharesOutcome(address(key), done, null, null)));
    }

    private CompletableFuture<SharesReport> repair(SharesRequest request) {
        return forEach(
                request,
                key -> shares.repair(key, String.valueOf(request.member()))
                        .thenApply(done -> new SharesOutcome(address(key), null, done, null)));
    }

    private CompletableFuture<SharesReport> acceptLowering(LoweringRequest request) {
        HeightRoundStep to =
                LedgerCommands.usage(() -> LedgerCommands.position(request.height(), request.round(), request.step()));
        String chain = String.valueOf(request.chainId());
        requireKeys(chain);
        return shares.acceptLowering(chain, to)
                .thenApply(keys -> new SharesReport(keys.stream()
                        .map(key -> new SharesOutcome(address(key), null, null, to.asMark()))
                        .toList()));
    }

    /**
     * A key that signs on several chains has one set of shares, so it counts once.
     *
     * @param chainId null for all chains
     */
    private Collection<KeyId> requireKeys(String chainId) {
        Map<ConsensusPublicKey, KeyId> keys = new LinkedHashMap<>();
        shares.ids().stream()
                .filter(key -> chainId == null || key.chainId().equals(chainId))
                .forEach(key -> keys.putIfAbsent(key.publicKey(), key));
        if (keys.isEmpty()) {
            throw new CommandException(
                    MessageCode.USAGE,
                    "this member has no [[providers.threshold]]" + (chainId == null ? "" : " for chain " + chainId));
        }
        return keys.values();
    }

    private CompletableFuture<SharesReport> forEach(
            SharesRequest request, Function<KeyId, CompletableFuture<SharesOutcome>> command) {
        List<CompletableFuture<SharesOutcome>> outcomes =
                requireKeys(request.chainId()).stream().map(command).toList();
        return CompletableFuture.allOf(outcomes.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> new SharesReport(
                        outcomes.stream().map(CompletableFuture::join).toList()));
    }

    private static String address(KeyId key) {
        return ConsensusAddress.of(key.publicKey()).toString();
    }
}
