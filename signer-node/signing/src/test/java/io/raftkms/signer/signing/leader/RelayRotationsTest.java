package io.raftkms.signer.signing.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A relay changes keys on a member's word, before its regular question tells it of the change. */
class RelayRotationsTest implements RelayTargets {
    private static final String CHAIN = "chain-1";
    private static final ConsensusPublicKey OLD = ConsensusPublicKey.ofHex("11".repeat(32));
    private static final KeyId NEW = new KeyId(CHAIN, ConsensusPublicKey.ofHex("22".repeat(32)));

    private final RelayRotations keys = new RelayRotations(this, () -> 0);
    private final List<byte[]> questions = new ArrayList<>();
    private List<RelayTarget> members = List.of();
    private List<ConsensusPublicKey> defined = List.of(OLD, NEW.publicKey());

    @Test
    void showsTheNewKeyOnlyWhenAMemberSaysThatTheRotationIsDone() throws ForwardFormatException {
        for (RotationState state : List.of(RotationState.NOT_DUE, RotationState.DUE)) {
            members = List.of(says(ForwardCodec.encode(state)), says(ForwardCodec.encode(RotationState.DONE)));
            assertThat(keys.followRotation(NEW)).isCompletedWithValue(state);
            assertThat(keys.publicKey(CHAIN, "node")).contains(OLD);
            assertThat(keys.nextKey(CHAIN)).contains(NEW.publicKey());
        }

        members = List.of(says(ForwardCodec.encode(RotationState.DONE)));
        assertThat(keys.followRotation(NEW)).isCompletedWithValue(RotationState.DONE);

        assertThat(ForwardCodec.decodeRotationQuestion(questions.get(0))).contains(NEW);
        assertThat(keys.publicKey(CHAIN, "node")).contains(NEW.publicKey());
        assertThat(keys.nextKey(CHAIN)).isEmpty();
        defined = List.of(NEW.publicKey());
        assertThat(keys.publicKey(CHAIN, "node")).contains(NEW.publicKey());
        defined = List.of(OLD);
        assertThat(keys.publicKey(CHAIN, "node"))
                .as("added again with the old key")
                .contains(OLD);
    }

    @Test
    void asksTheNextMemberAfterAFailureOrARefusal() {
        members = List.of(
                new Member(CompletableFuture.failedFuture(new IOException("killed")), questions),
                says(ForwardCodec.encode(SignatureResult.Refused.byMember(ReasonCode.STOPPED.because()))),
                says(new byte[] {(byte) 0xff}));
        assertThat(keys.followRotation(NEW)).isCompletedWithValue(RotationState.NOT_DUE);
        assertThat(questions).hasSize(3);

        members = List.of(members.get(0), says(ForwardCodec.encode(RotationState.DONE)));
        assertThat(keys.followRotation(NEW)).isCompletedWithValue(RotationState.DONE);
    }

    private RelayTarget says(byte[] reply) {
        return new Member(CompletableFuture.completedFuture(reply), questions);
    }

    private record Member(CompletableFuture<byte[]> reply, List<byte[]> questions) implements RelayTarget {
        @Override
        public boolean answers() {
            return true;
        }

        @Override
        public CompletableFuture<byte[]> sign(byte[] request, Duration deadline) {
            questions.add(request);
            return reply;
        }
    }

    @Override
    public List<RelayTarget> inOrder(KeyId key) {
        return members;
    }

    @Override
    public int majority() {
        return 2;
    }

    @Override
    public Optional<ConsensusPublicKey> publicKey(String chainId, String validator) {
        return Optional.of(OLD);
    }

    @Override
    public List<ConsensusPublicKey> definedKeys(String chainId) {
        return defined;
    }

    @Override
    public void overtaken(RelayTarget first) {
        throw new AssertionError("a rotation does not change the order of members");
    }
}
