package io.raftkms.signer.program;

import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.FailureReport;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.MembersReport;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A member's admin socket that gives prepared answers, one connection after the other. */
public final class AdminAnswers implements AutoCloseable {
    private static final Pattern LENGTH = Pattern.compile("(?i)\r\ncontent-length: *([0-9]+)");

    private final ServerSocketChannel server;
    private final Map<String, Object> answers;

    /**
     * @param answers the report for each path, as {@code /api/status}; a {@link FailureReport} refuses the call
     */
    public AdminAnswers(Path socket, Map<String, Object> answers) throws IOException {
        this.answers = Map.copyOf(answers);
        this.server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        server.bind(UnixDomainSocketAddress.of(socket));
        Thread thread = new Thread(this::serve, "admin answers");
        thread.setDaemon(true);
        thread.start();
    }

    /** An answer that depends on the body of the request. */
    public interface Computed {
        Object answer(byte[] body);
    }

    private void serve() {
        while (server.isOpen()) {
            try (SocketChannel channel = server.accept()) {
                answer(channel);
            } catch (IOException closed) {
                // By the command, or by the end of the test.
            }
        }
    }

    /** A command first looks whether somebody listens: it connects and says nothing. */
    private void answer(SocketChannel channel) throws IOException {
        ByteBuffer request = ByteBuffer.allocate(65_536);
        String text = "";
        while (!text.contains("\r\n\r\n")) {
            if (channel.read(request) < 0) {
                return;
            }
            text = new String(request.array(), 0, request.position(), StandardCharsets.US_ASCII);
        }
        Matcher length = LENGTH.matcher(text);
        int end = text.indexOf("\r\n\r\n") + 4 + (length.find() ? Integer.parseInt(length.group(1)) : 0);
        while (request.position() < end) {
            if (channel.read(request) < 0) {
                return;
            }
        }
        String path = text.split(" ")[1];
        Object answer = answerTo(path);
        if (answer instanceof Computed computed) {
            answer = computed.answer(Arrays.copyOfRange(request.array(), text.indexOf("\r\n\r\n") + 4, end));
        }
        byte[] body = AdminJson.bytes(answer);
        String status = answer instanceof FailureReport ? "409 Conflict" : "200 OK";
        String head = "HTTP/1.1 " + status + "\r\nConnection: close\r\nContent-Length: " + body.length + "\r\n\r\n";
        ByteBuffer reply = ByteBuffer.allocate(head.length() + body.length);
        reply.put(head.getBytes(StandardCharsets.US_ASCII)).put(body).flip();
        while (reply.hasRemaining()) {
            channel.write(reply);
        }
    }

    /** Commands find the leader with a short form of the status. */
    private Object answerTo(String path) {
        return path.equals("/v1/members") && answers.get("/api/status") instanceof ClusterReport status
                ? answers.getOrDefault(path, MembersReport.of(status))
                : answers.get(path);
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
