package io.raftkms.signer.marks.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.signer.admin.api.RelayPort;
import io.raftkms.signer.marks.rpc.RelayMessages.Asked;
import io.raftkms.signer.marks.rpc.RelayQuestions.Caller;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class RelayQuestionsTest {
    private static final RelayPort NODE = new RelayPort("host", 7);
    private static final RpcReply REPLY = new RpcReply(200, new byte[] {1, 2});

    private final AtomicLong nanos = new AtomicLong();
    private final Set<String> allowed = new HashSet<>(Set.of("c"));
    private final Caller relay = new Caller("host", "aa", allowed::contains);
    private final RelayQuestions questions = new RelayQuestions(nanos::get);

    @Test
    void aQuestionLeavesAtOnceAndTheNextOneWaitsForTheNextFetch() {
        CompletableFuture<byte[]> fetch = fetch(relay, 1);
        CompletableFuture<RpcReply> first = ask();
        assertThat(fetch).isCompleted();
        CompletableFuture<RpcReply> second = ask();

        answer(relay, 1, asked(fetch(relay, 1)));

        assertThat(second.join().body()).isEqualTo(REPLY.body());
        assertThat(first).isNotDone();
        assertThat(asked(fetch)).isEqualTo(new Asked(1, "c", 7, RpcQuestion.STATUS));
    }

    @Test
    void failsAtOnceWithoutARelayThatMayReadTheChain() {
        assertFails(ask(), "not connected");
        CompletableFuture<byte[]> fetch = fetch(relay, 1);
        allowed.clear();

        assertFails(ask(), "not connected");
        fetch.cancel(false);
    }

    @Test
    void aRelayGetsOnlyQuestionsThatItKnows() {
        RpcQuestion info = new RpcQuestion(RpcMethod.SIGNING_INFO, 0, 0, "AB".repeat(20));
        byte[] call = RelayMessages.fetch(1);
        CompletableFuture<byte[]> older = questions.answer(relay, Arrays.copyOf(call, call.length - 1));

        assertThat(questions.ask(NODE, "c", info, Duration.ofSeconds(30))).isCompletedExceptionally();
        assertThat(older).isNotDone();

        CompletableFuture<byte[]> newer = fetch(relay, 2);
        assertThat(questions.ask(NODE, "c", info, Duration.ofSeconds(30))).isNotDone();
        assertThat(asked(newer).question()).isEqualTo(info);
        assertThat(older).isNotDone();
    }

    @ParameterizedTest
    @CsvSource({
        "SIGNING_INFO, ''",
        "OPERATOR, AB",
        "STAKING_RECORD, ABABABABABABABABABABABABABABABABABABABAB&path=x",
        "STATUS, AB"
    })
    void anAddressCannotChangeTheQuery(RpcMethod method, String address) {
        assertThatThrownBy(() -> new RpcQuestion(method, 0, 0, address)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void theCopyWhoseNodeAnswersCounts() {
        CompletableFuture<byte[]> broken = fetch(relay, 1);
        CompletableFuture<byte[]> working = fetch(relay, 2);
        CompletableFuture<RpcReply> reply = ask();

        questions
                .answer(relay, RelayMessages.failure(1, asked(broken).id(), "refused"))
                .join();
        answer(relay, 2, asked(working));

        assertThat(reply.join().status()).isEqualTo(200);
    }

    @Test
    void noOtherRelayOrKeyCanAnswerAndNeitherCanARevokedOne() {
        CompletableFuture<byte[]> fetch = fetch(relay, 1);
        CompletableFuture<RpcReply> reply = ask();

        answer(new Caller("other", "aa", chain -> true), 1, asked(fetch));
        answer(new Caller("host", "bb", chain -> true), 1, asked(fetch));
        allowed.clear();
        answer(relay, 1, asked(fetch));

        assertFails(reply, "no longer authorized");
    }

    @Test
    void aReasonIsShortAndHasNoControlCharacters() {
        CompletableFuture<byte[]> fetch = fetch(relay, 1);
        CompletableFuture<RpcReply> reply = ask();

        questions
                .answer(relay, RelayMessages.failure(1, asked(fetch).id(), "\u001b" + "x".repeat(999)))
                .join();

        assertThatThrownBy(reply::join).cause().hasMessage("?" + "x".repeat(199));
    }

    @ParameterizedTest
    @CsvSource({
        "the node reports the chain id other-1, other-1",
        "the node reports the chain id other-1 --yes,",
        "the node reports the chain id c,",
        "the port belongs to a node of a different chain,"
    })
    void memberChecksTheChainIdOfANewOldOrHostileRelay(String sent, String reported) {
        CompletableFuture<byte[]> fetch = fetch(relay, 1);
        CompletableFuture<RpcReply> reply = ask();

        questions
                .answer(relay, RelayMessages.failure(1, asked(fetch).id(), sent))
                .join();

        assertThatThrownBy(reply::join)
                .cause()
                .satisfies(failure -> assertThat(failure instanceof OtherChainException other ? other.reported() : null)
                        .isEqualTo(reported));
    }

    @Test
    void questionsEndWithTheirLimitTheirConnectionOrTheirRelay() {
        CompletableFuture<byte[]> fetch = fetch(relay, 1);
        CompletableFuture<RpcReply> open = ask();
        assertThat(fetch).isCompleted();
        fetch(relay, 1).cancel(false);
        assertFails(open, "connection was closed");

        fetch = fetch(relay, 2);
        assertFails(questions.ask(NODE, "c", RpcQuestion.STATUS, Duration.ofMillis(1)), "no complete answer");
        assertThat(fetch).isCompleted();

        nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        assertFails(ask(), "not connected");
    }

    @Test
    void aRelayCannotOpenMailboxesWithoutEnd() {
        CompletableFuture<byte[]> oldest = fetch(relay, 0);

        List<CompletableFuture<byte[]>> others = IntStream.rangeClosed(1, RelayQuestions.MOST_MAILBOXES)
                .mapToObj(mailbox -> fetch(relay, mailbox))
                .toList();

        assertThat(oldest).isCompletedWithValueMatching(bytes -> bytes.length == 0);
        assertThat(ask()).isNotDone();
        assertThat(others).allMatch(fetch -> asked(fetch).id() == 1);
    }

    @Test
    void incompleteAndOversizedMessagesAreRefused() {
        byte[] answer = RelayMessages.answer(1, 1, new RpcReply(200, new byte[0]));
        byte[] batch = RelayMessages.questions(List.of(new Asked(1, "c", 7, RpcQuestion.STATUS)));

        for (int length = 1; length < answer.length; length++) {
            byte[] cut = Arrays.copyOf(answer, length);
            assertThatThrownBy(() -> RelayMessages.readCall(cut)).isInstanceOf(IllegalArgumentException.class);
        }
        for (int length = 1; length < batch.length; length++) {
            byte[] cut = Arrays.copyOf(batch, length);
            assertThatThrownBy(() -> RelayMessages.readQuestions(cut)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(
                        () -> RelayMessages.readCall(Arrays.copyOf(answer, answer.length + RelayMessages.MAX_BODY + 1)))
                .hasMessageContaining("too long");
    }

    @ParameterizedTest
    @CsvSource({
        "broadcast_tx_sync, 0, 0",
        "/status, 0, 0",
        "STATUS, 1, 0",
        "COMMIT, -1, 0",
        "VALIDATORS, 1, 0",
        "VALIDATORS, 1, 101"
    })
    void onlyTheFixedQuestionsExist(String method, long height, int page) {
        assertThatThrownBy(() -> RpcQuestion.of(method, height, page)).isInstanceOf(IllegalArgumentException.class);
    }

    private CompletableFuture<RpcReply> ask() {
        return questions.ask(NODE, "c", RpcQuestion.STATUS, Duration.ofMinutes(1));
    }

    private CompletableFuture<byte[]> fetch(Caller caller, long mailbox) {
        return questions.answer(caller, RelayMessages.fetch(mailbox));
    }

    private void answer(Caller caller, long mailbox, Asked asked) {
        questions
                .answer(caller, RelayMessages.answer(mailbox, asked.id(), REPLY))
                .join();
    }

    private static Asked asked(CompletableFuture<byte[]> fetch) {
        return RelayMessages.readQuestions(fetch.join()).get(0);
    }

    private static void assertFails(CompletableFuture<RpcReply> reply, String why) {
        assertThatThrownBy(reply::join).cause().isInstanceOf(IOException.class).hasMessageContaining(why);
    }
}
