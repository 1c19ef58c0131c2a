package io.raftkms.signer.daemon.keys;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.signer.admin.api.KeyPayload;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.calls.PeerCalls.AskedKeys;
import io.raftkms.signer.daemon.calls.PeerCalls.GivenKeys;
import io.raftkms.signer.daemon.calls.PeerCalls.HeldKeys;
import io.raftkms.signer.daemon.calls.PeerCalls.SealingOffer;
import io.raftkms.signer.daemon.calls.PeerCalls.TakenKeys;
import io.raftkms.signer.signing.peer.PeerDispatcher;
import io.raftkms.signer.signing.peer.PeerService;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Answers the peer calls of a push, and hands the keys to the {@link KeyReceiver}. An invited member accepts only sealed
 * keys.
 */
public final class KeyEntrance {
    private final MemberId self;
    private final InvitedHost host;
    private final PeerService<AskedKeys, HeldKeys> held;
    private final PeerService<GivenKeys, TakenKeys> take;
    private final Executor blocking;

    public KeyEntrance(
            MemberId self,
            InvitedHost host,
            PeerService<AskedKeys, HeldKeys> held,
            PeerService<GivenKeys, TakenKeys> take,
            Executor blocking) {
        this.self = self;
        this.host = host;
        this.held = held;
        this.take = take;
        this.blocking = blocking;
    }

    public void serve(PeerDispatcher calls) {
        calls.serve(PeerCalls.SEALED_KEYS, this::takeSealed);
        calls.serve(PeerCalls.SEALING_KEY, (_, _) -> offer());
        calls.serve(PeerCalls.GIVE_KEYS, this::takePlain);
        calls.serve(PeerCalls.HELD_KEYS, held);
    }

    CompletableFuture<SealingOffer> offer() {
        return CompletableFuture.supplyAsync(host::offer, blocking);
    }

    CompletableFuture<TakenKeys> takePlain(MemberId caller, GivenKeys given) {
        if (self.isInvited()) {
            given.gifts().forEach(KeyPayload::wipe);
            return refused("it joined with an invitation, and accepts only sealed keys");
        }
        return take.answer(caller, given);
    }

    CompletableFuture<TakenKeys> takeSealed(MemberId caller, ByteString sealed) {
        return CompletableFuture.supplyAsync(() -> host.open(sealed), blocking)
                .thenCompose(opened -> opened.map(given -> take.answer(caller, given))
                        .orElseGet(
                                () -> refused("it cannot decrypt the keys, probably because it has just restarted")));
    }

    private static CompletableFuture<TakenKeys> refused(String why) {
        return CompletableFuture.completedFuture(new TakenKeys(List.of(why)));
    }
}
