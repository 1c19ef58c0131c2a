package io.raftkms.signer.daemon.admin;

import io.raftkms.signer.admin.api.KeyDeletionReport;
import io.raftkms.signer.admin.api.KeyDeletionRequest;
import io.raftkms.signer.admin.api.KeyEncryptionReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.daemon.keys.KeySender;
import io.vertx.ext.web.Router;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** The routes that push, delete and encrypt keys. They are never forwarded: a key goes from the asked member directly to each receiver. */
public final class KeyCommands implements RouteGroup {
    private final KeySender sender;

    public KeyCommands(KeySender sender) {
        this.sender = sender;
    }

    /** The routes that change this member's own files. Both functions block. */
    public static RouteGroup ofStoredKeys(
            Function<KeyDeletionRequest, KeyDeletionReport> delete,
            Supplier<KeyEncryptionReport> encrypt,
            Executor blocking) {
        return router -> {
            AdminRoutes.post(
                    router,
                    AdminRoute.DELETE_KEY,
                    request -> CompletableFuture.supplyAsync(() -> delete.apply(request), blocking));
            AdminRoutes.post(router, AdminRoute.ENCRYPT_KEYS, _ -> CompletableFuture.supplyAsync(encrypt, blocking));
        };
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.KEY_HOLDERS, sender::holders);
        AdminRoutes.post(router, AdminRoute.PUSH_KEYS, sender::push);
    }
}
