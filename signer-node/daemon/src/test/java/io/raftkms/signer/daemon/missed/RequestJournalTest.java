package io.raftkms.signer.daemon.missed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.signing.leader.ForwardCodec;
import io.raftkms.signer.signing.leader.LeaderRequest;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.leader.SignatureResult;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RequestJournalTest {
    private final ConsensusPublicKey key = new RecordedKey(1).publicKey();
    private long nanos;
    private final RequestJournal journal = new RequestJournal(new MissWorld(), () -> nanos);

    @Test
    void requestThatAPeerHasForwardedCountsToo() {
        LeaderRequest request = LeaderRequest.of(key, "node", 1, Requests.request(Requests.prevote(5)));
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        journal.noteForwarded(ForwardCodec.encode(request, ""), reply);
        nanos += TimeUnit.SECONDS.toNanos(1);
        reply.complete(new byte[0]);

        assertThat(journal.votesWait()).isTrue();
        assertThat(journal.requests(Requests.CHAIN)).isEmpty();
    }

    @Test
    void oneSlowRequestIsNoOverloadButManyAre() {
        answer(10, 5);
        answer(1, 900);
        assertThat(journal.votesWait()).isFalse();

        answer(10, 900);
        assertThat(journal.votesWait()).isTrue();
        assertThat(journal.votesWait()).as("without further requests").isFalse();
    }

    @Test
    void deviceThatIsAlwaysSlowIsNoOverload() {
        answer(300, 300);
        journal.votesWait();

        answer(10, 320);
        assertThat(journal.votesWait()).isFalse();
    }

    @Test
    void instantAnswerDoesNotTurnDistanceIntoOverload() {
        answer(100, 100);
        answer(1, 1);
        journal.votesWait();

        answer(10, 100);
        assertThat(journal.votesWait()).isFalse();
    }

    private void answer(int requests, long millis) {
        for (int height = 1; height <= requests; height++) {
            var open = journal.sign(
                    "node", 1, key, Requests.request(new Proposal(height, 0, -1, Requests.BLOCK, Requests.TIME)), 0);
            nanos += TimeUnit.MILLISECONDS.toNanos(millis);
            open.complete(new SignatureResult.Signed(ByteString.EMPTY, Requests.TIME, Optional.empty()));
        }
    }
}
