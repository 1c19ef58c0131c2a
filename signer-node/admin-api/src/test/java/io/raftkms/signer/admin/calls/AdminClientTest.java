package io.raftkms.signer.admin.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.TransferReport;
import io.raftkms.signer.admin.report.ClusterReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A command when the process that listens on the socket does not behave like a member. */
@Timeout(60)
class AdminClientTest {
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    private Path directory;

    @AutoClose
    private ServerSocketChannel listener;

    private Path socket;

    @BeforeEach
    void listen() throws IOException {
        socket = directory.resolve("admin.sock");
        listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        listener.bind(UnixDomainSocketAddress.of(socket));
    }

    @Test
    void answerThatIsNoReportFailsWithACode() {
        CompletableFuture<Void> served = CompletableFuture.runAsync(
                () -> answer("HTTP/1.1 200 OK\r\nContent-Length: 7\r\n\r\ngarbage", () -> {}));

        try (AdminClient client = new AdminClient(socket)) {
            assertThatThrownBy(() -> client.get("/api/status", ClusterReport.class))
                    .satisfies(failed -> assertCode(failed, MessageCode.UNEXPECTED))
                    .hasMessageContaining("/api/status");
        }
        assertThat(served).succeedsWithin(PATIENCE);
    }

    @Test
    void routeThatTheMemberLacksNamesTheUpgrade() {
        CompletableFuture<Void> served = CompletableFuture.runAsync(
                () -> answer("HTTP/1.1 404 Not Found\r\nContent-Length: 6\r\n\r\n<html>", () -> {}));

        try (AdminClient client = new AdminClient(socket)) {
            assertThatThrownBy(() -> client.get("/v1/state/confirm", ClusterReport.class))
                    .satisfies(failed -> assertCode(failed, MessageCode.MEMBER_TOO_OLD));
        }
        assertThat(served).succeedsWithin(PATIENCE);
    }

    @Test
    void answerThatBeginsAndNeverEndsIsGivenUpWithItsConnection() throws Exception {
        CompletableFuture<Void> asked = new CompletableFuture<>();
        CompletableFuture<Void> dropped = CompletableFuture.runAsync(
                () -> answer("HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n{", () -> asked.complete(null)));
        CompletableFuture<?> reply;
        try (AdminClient client = new AdminClient(socket)) {
            reply = CompletableFuture.supplyAsync(
                    () -> client.post("/v1/transfer", Map.of(), TransferReport.class, Duration.ofHours(1)),
                    call -> new Thread(call).start());
            assertThat(asked).succeedsWithin(PATIENCE);
        }

        assertThat(dropped).succeedsWithin(PATIENCE);
        assertThatThrownBy(reply::join).cause().satisfies(failed -> assertCode(failed, MessageCode.OUTCOME_UNKNOWN));
    }

    @Test
    void readsAnAnswerThatIsLargerThanTheBuffers() {
        String text = "0123456789".repeat(100_000);
        CompletableFuture<Void> served = CompletableFuture.runAsync(() ->
                answer("HTTP/1.1 200 OK\r\na: b\r\ncontent-length: 1000002\r\nc: d\r\n\r\n\"" + text + '"', () -> {}));

        try (AdminClient client = new AdminClient(socket)) {
            // The answer begins before the request has been read.
            assertThat(client.post("/v1/echo", text, String.class)).isEqualTo(text);
        }
        assertThat(served).succeedsWithin(PATIENCE);
    }

    @Test
    void answerWithoutAUsableHeaderLeavesTheOutcomeUnknown() {
        for (String head : List.of(
                "garbage\r\n\r\n",
                "x".repeat(10_000),
                "HTTP/1.1 200 OK\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: 99999999999\r\n\r\n")) {
            CompletableFuture<Void> served = CompletableFuture.runAsync(() -> answer(head, () -> {}));

            try (AdminClient client = new AdminClient(socket)) {
                assertThatThrownBy(() -> client.get("/api/status", ClusterReport.class))
                        .satisfies(failed -> assertCode(failed, MessageCode.OUTCOME_UNKNOWN))
                        .hasCauseInstanceOf(IOException.class);
            }
            assertThat(served).succeedsWithin(PATIENCE);
        }
    }

    @Test
    void memberThatAcceptsNothingDoesNotHoldTheCommand() {
        try (AdminClient client = new AdminClient(socket)) {
            assertThatThrownBy(() -> client.post("/v1/transfer", Map.of(), TransferReport.class, SHORT))
                    .satisfies(failed -> assertCode(failed, MessageCode.OUTCOME_UNKNOWN));
        }
    }

    /** Answers the first connection; returns when the client has closed it. */
    private void answer(String text, Runnable answered) {
        ByteBuffer request = ByteBuffer.allocate(64 * 1024);
        try (SocketChannel channel = listener.accept()) {
            channel.read(request);
            channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)));
            answered.run();
            awaitClosed(channel);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void awaitClosed(SocketChannel channel) {
        ByteBuffer rest = ByteBuffer.allocate(1024);
        try {
            while (channel.read(rest.clear()) >= 0) {
                // Read the rest of the request.
            }
        } catch (IOException reset) {
            // The client closed the connection before it had read the whole answer.
        }
    }

    private static void assertCode(Throwable failed, MessageCode code) {
        assertThat(failed)
                .isInstanceOfSatisfying(
                        CommandException.class,
                        one -> assertThat(one.failures().get(0).code()).isEqualTo(code));
    }
}
