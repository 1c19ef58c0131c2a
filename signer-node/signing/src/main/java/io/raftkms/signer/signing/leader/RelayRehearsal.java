package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.PrivvalReply;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.ReplyCodec;
import io.raftkms.protocol.privval.RequestCodec;
import io.raftkms.protocol.privval.UndecodableMessageException;
import io.raftkms.protocol.privval.Voter;
import io.raftkms.protocol.secretconnection.EphemeralKey;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.protocol.secretconnection.SecretConnection;
import io.raftkms.protocol.secretconnection.SecretConnectionException;
import io.raftkms.signer.signing.leader.SignatureResult.Signed;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.NullMarked;

/**
 * Runs a relay's code for a handshake and for votes in memory, until Java has loaded and compiled it. A {@link Rehearsal}
 * stands in for the cluster.
 */
@NullMarked
public final class RelayRehearsal implements RelayTargets, RelayTarget {
    private static final int HANDSHAKES = 10;
    private static final int VOTES_EACH = 10;

    private final Rehearsal member;

    private RelayRehearsal(Rehearsal member) {
        this.member = member;
    }

    /**
     * Blocks.
     *
     * @throws IllegalStateException if this process cannot relay a signature
     */
    public static void run(ScheduledExecutorService timer, SecureRandom random) {
        try (Rehearsal member = new Rehearsal(random)) {
            SignatureService service =
                    new RelaySignatureService(new RelayRehearsal(member), timer, System::nanoTime, () -> {}, () -> "");
            for (int i = 0; i < HANDSHAKES; i++) {
                converse(service, member.publicKey(), random);
            }
        } catch (SecretConnectionException | UndecodableMessageException defect) {
            throw new IllegalStateException("the warm-up failed", defect);
        }
    }

    private static void converse(SignatureService service, ConsensusPublicKey key, SecureRandom random)
            throws SecretConnectionException, UndecodableMessageException {
        SecretConnection node = new SecretConnection(IdentityKey.generate(random), EphemeralKey.generate(random));
        SecretConnection relay = new SecretConnection(IdentityKey.generate(random), EphemeralKey.generate(random));
        byte[] greeting = relay.open();
        byte[] proof = relay.receive(node.open()).toSend();
        relay.receive(node.receive(greeting).toSend());
        node.receive(proof);
        node.receive(relay.seal(ReplyCodec.pubKey(key)));
        for (long height = 1; height <= VOTES_EACH; height++) {
            PrivvalRequest.SignVote asked = Rehearsal.precommit(height);
            byte[] body = relay.receive(node.seal(RequestCodec.encode(asked))).plaintext();
            SignatureResult result = service.sign(
                            "rehearsal", 1, key, Network.stock().decode(body), System.nanoTime())
                    .join();
            if (!(result instanceof Signed signed)) {
                throw new IllegalStateException("the warm-up got no signature: " + result);
            }
            PrivvalReply.SignedVote reply = new PrivvalReply.SignedVote(
                    signed.signature(),
                    signed.timestamp(),
                    signed.extensionSignature(),
                    signed.secondExtensionSignature());
            node.receive(relay.seal(ReplyCodec.vote(asked.vote(), Voter.of(body), reply)));
        }
    }

    @Override
    public List<RelayTarget> inOrder(KeyId key) {
        return List.of(this);
    }

    @Override
    public int majority() {
        return 1;
    }

    @Override
    public Optional<ConsensusPublicKey> publicKey(String chainId, String validator) {
        return Optional.of(member.publicKey());
    }

    @Override
    public void overtaken(RelayTarget first) {}

    @Override
    public boolean answers() {
        return true;
    }

    @Override
    public CompletableFuture<byte[]> sign(byte[] request, Duration deadline) {
        return member.answer(request).thenApply(ForwardCodec::encode);
    }
}
