package io.raftkms.signer.daemon.member;

import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.daemon.admin.KeyCommands;
import io.raftkms.signer.daemon.admin.RouteGroup;
import io.raftkms.signer.daemon.keys.KeyAudit;
import io.raftkms.signer.daemon.keys.KeyEntrance;
import io.raftkms.signer.daemon.keys.KeyReceiver;
import io.raftkms.signer.daemon.keys.KeySender;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Connects both ends of a key push: the peer calls that receive keys, and the routes that send them. */
final class KeyPushParts {
    private KeyPushParts() {}

    /** @return the routes for the admin socket */
    static RouteGroup serve(Startup startup, KeyParts loaded, MemberParts parts) {
        ClusterParts cluster = parts.cluster();
        MemberKeys keys = loaded.keys();
        Executor blocking = parts.links().blocking();
        Supplier<Map<String, ChainDefinition>> chains = cluster.definitions().accepted()::chains;
        KeyAudit audit = (action, other, key, detail) ->
                cluster.audit().ifPresent(log -> log.keyPushed(action, other, key, detail));
        KeyReceiver receiver = new KeyReceiver(
                cluster.member(),
                startup.configuration().isKeyless(),
                loaded.pushed(),
                () -> keys.current().file().ring().keys(),
                chains,
                audit,
                blocking);
        new KeyEntrance(cluster.member().self(), cluster.hosts(), receiver::held, receiver::take, blocking)
                .serve(cluster.calls());
        return new KeyCommands(new KeySender(
                cluster.member(),
                receiver,
                loaded.pushed(),
                () -> keys.current().configuration(),
                loaded.withoutPrompt(),
                chains,
                () -> keys.inventory().unused(),
                cluster.hosts(),
                audit,
                blocking));
    }
}
