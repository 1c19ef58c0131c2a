package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExportSignaturesTest {
    private final KeyId id = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private final FakeMember member = new FakeMember();
    private final List<KeyId> asked = new ArrayList<>();
    private final ExportSignatures signatures = new ExportSignatures(
            key -> {
                asked.add(key);
                return Optional.empty();
            },
            member::ledger,
            null,
            new SecureRandom());

    @BeforeEach
    void reserveAVote() {
        member.lead(1);
        member.commitAtOnce();
        member.commit(new Command.Enrol(id, new Enrolment.NewChain(1)));
        member.commit(new Command.Reserve(id, prevote(5)));
    }

    @Test
    void asksTheKeyForAReservationOfTheLedger() {
        assertThat(signatures.sign(id, prevote(5))).isDone();

        assertThat(asked).containsExactly(id);
    }

    @Test
    void refusesEveryOtherReservationWithoutAskingTheKey() {
        Reservation otherBytes = new Reservation(prevote(5).at(), prevote(6).signBytes());

        assertThat(signatures.sign(id, otherBytes)).isCompletedExceptionally();
        assertThat(signatures.sign(id, prevote(6))).isCompletedExceptionally();
        assertThat(signatures.sign(new KeyId("chain-2", id.publicKey()), prevote(5)))
                .isCompletedExceptionally();
        assertThat(asked).isEmpty();
    }

    private static Reservation prevote(long height) {
        Vote vote = new Vote(Step.PREVOTE.messageType(), height, 0, BlockId.NIL, Instant.EPOCH, ByteString.EMPTY);
        return new Reservation(new HeightRoundStep(height, 0, Step.PREVOTE), SignBytes.vote("chain-1", vote));
    }
}
