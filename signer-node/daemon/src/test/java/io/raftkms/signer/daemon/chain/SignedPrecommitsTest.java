package io.raftkms.signer.daemon.chain;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Lowering;
import io.raftkms.consensus.rule.RecentReservations;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.daemon.chain.WatchedKey.SignedPrecommits;
import org.junit.jupiter.api.Test;

class SignedPrecommitsTest {
    private static final KeyId KEY = new KeyId("chain-1", new RecordedKey(1).publicKey());

    private final SignedPrecommits signed = new SignedPrecommits();
    private KeyState state = KeyState.enrolled(KEY, new Enrolment.NewChain(1));

    @Test
    void remembersMoreThanTheLedger() {
        int last = 3 * RecentReservations.CAPACITY;
        for (long height = 1; height <= last; height++) {
            sign(height);
            signed.remember(state);
        }

        assertThat(signed.has(precommit(1), bytes(1))).isTrue();
        assertThat(signed.has(precommit(1), bytes(2))).isFalse();
        assertThat(signed.has(last)).isTrue();
        assertThat(signed.has(last + 1)).isFalse();
        assertThat(signed.isComplete(1)).isTrue();
        assertThat(signed.isCertain(precommit(1))).isTrue();
    }

    @Test
    void forgetsTheOldestAndKnowsIt() {
        for (long height = 1; height <= SignedPrecommits.KEPT + 1; height++) {
            sign(height);
            signed.remember(state);
        }

        assertThat(signed.has(1)).isFalse();
        assertThat(signed.isComplete(1)).isFalse();
        assertThat(signed.isCertain(precommit(1))).isFalse();
        assertThat(signed.isCertain(precommit(2))).isTrue();
    }

    @Test
    void isNotCertainOfWhatWasSignedWhileNobodyLooked() {
        sign(1);
        signed.remember(state);
        int last = 2 * RecentReservations.CAPACITY;
        for (long height = 2; height <= last; height++) {
            sign(height);
        }
        signed.remember(state);

        assertThat(signed.isCertain(precommit(2))).isFalse();
        long forgotten = last - RecentReservations.CAPACITY;
        assertThat(signed.isCertain(precommit(forgotten))).isFalse();
        assertThat(signed.isCertain(precommit(forgotten + 1))).isTrue();
    }

    @Test
    void beginsAgainAtALoweredMark() {
        sign(1);
        sign(2);
        state = state.lowered(new Lowering(9, precommit(2), precommit(1), true, "restarted"));
        signed.remember(state);

        assertThat(signed.has(2)).isFalse();
        assertThat(signed.isCertain(precommit(1))).isFalse();
        assertThat(signed.isCertain(precommit(2))).isTrue();
    }

    private void sign(long height) {
        state = state.reserved(new Reservation(precommit(height), bytes(height)));
    }

    private static HeightRoundStep precommit(long height) {
        return new HeightRoundStep(height, 0, Step.PRECOMMIT);
    }

    private static ByteString bytes(long height) {
        return ByteString.copyFromUtf8("precommit " + height);
    }
}
