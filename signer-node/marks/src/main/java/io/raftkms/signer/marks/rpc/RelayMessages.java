package io.raftkms.signer.marks.rpc;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * How a relay fetches the questions of a member, and answers them. A relay only dials out, so both are calls of the relay.
 * They use the method for its status, with a marker that no report begins with. Numbers are big-endian, and a text has its
 * length in two bytes before it.
 *
 * <pre>
 * call      request                                         reply
 * fetch     marker, mailbox (8), known methods (1)          for each question: id (8), chain, port (2), method,
 *                                                           height (8), page (4), and the address if the method has one
 * answer    marker, mailbox (8), id (8), status (2), body   nothing
 * </pre>
 *
 * <p>The relay chooses the number of its mailbox at random. Status 0 means that the body says why the node was not read:
 * a sentence, or a marker and the id of the chain that the node has reported. Every reader throws {@link IllegalArgumentException}.
 */
public final class RelayMessages {
    /** A member holds a fetch for this long if it has no question. */
    public static final Duration HOLD = Duration.ofSeconds(5);

    static final int MAX_BODY = AnswerFilter.MAX_KEPT;

    static final int MOST_QUESTIONS = 512;

    private static final byte[] FETCH = "rpc-fetch ".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] ANSWER = "rpc-answer ".getBytes(StandardCharsets.US_ASCII);
    /** Members parse it, also those of 0.3.1, so it must not change. */
    private static final String OTHER_CHAIN = "the node reports the chain id ";

    private static final int NOT_READ = 0;
    private static final int LONGEST_REASON = 200;

    private RelayMessages() {}

    /** A question as the relay gets it. */
    public record Asked(long id, String chainId, int port, RpcQuestion question) {}

    /** A call of a relay. */
    sealed interface Call {
        long mailbox();
    }

    /** @param methods how many {@link RpcMethod}s the relay knows */
    record Fetch(long mailbox, int methods) implements Call {}

    record Answer(long mailbox, long id, RpcReply reply) implements Call {
        /** Why the node of this chain was not read, fit for a terminal; empty if it has answered. */
        Optional<IOException> failure(String chainId) {
            if (reply.status() != NOT_READ) {
                return Optional.empty();
            }
            int length = Math.min(reply.body().length, LONGEST_REASON);
            String why = new String(reply.body(), 0, length, StandardCharsets.UTF_8).replaceAll("\\p{C}", "?");
            return Optional.of(
                    why.startsWith(OTHER_CHAIN)
                            ? OtherChainException.of(why.substring(OTHER_CHAIN.length()), chainId)
                            : new IOException(why));
        }
    }

    /** Whether a request of a relay is one of these calls, and not its report. */
    public static boolean isCall(byte[] request) {
        return begins(request, FETCH) || begins(request, ANSWER);
    }

    public static byte[] fetch(long mailbox) {
        return ByteBuffer.allocate(FETCH.length + Long.BYTES + 1)
                .put(FETCH)
                .putLong(mailbox)
                .put((byte) RpcMethod.values().length)
                .array();
    }

    public static byte[] answer(long mailbox, long id, RpcReply reply) {
        return ByteBuffer.allocate(ANSWER.length + 2 * Long.BYTES + Short.BYTES + reply.body().length)
                .put(ANSWER)
                .putLong(mailbox)
                .putLong(id)
                .putShort((short) reply.status())
                .put(reply.body())
                .array();
    }

    /** The answer that says why the node was not read. */
    public static byte[] failure(long mailbox, long id, String why) {
        return answer(mailbox, id, new RpcReply(NOT_READ, why.getBytes(StandardCharsets.UTF_8)));
    }

    /** As {@link #failure(long, long, String)}, for a read that has failed with a message that may be passed on. */
    public static byte[] failure(long mailbox, long id, IOException why) {
        return failure(
                mailbox,
                id,
                why instanceof OtherChainException other ? OTHER_CHAIN + other.reported() : why.getMessage());
    }

    static Call readCall(byte[] request) {
        if (!isCall(request)) {
            throw new IllegalArgumentException("it is neither a fetch nor an answer");
        }
        boolean fetches = begins(request, FETCH);
        ByteBuffer in = ByteBuffer.wrap(request).position(fetches ? FETCH.length : ANSWER.length);
        try {
            long mailbox = in.getLong();
            if (fetches) {
                return new Fetch(mailbox, in.hasRemaining() ? in.get() : RpcMethod.ALWAYS_KNOWN);
            }
            long id = in.getLong();
            int status = Short.toUnsignedInt(in.getShort());
            if (in.remaining() > MAX_BODY) {
                throw new IllegalArgumentException("the answer is too long");
            }
            return new Answer(
                    mailbox, id, new RpcReply(status, Arrays.copyOfRange(request, in.position(), request.length)));
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the call is incomplete", e);
        }
    }

    static byte[] questions(List<Asked> questions) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            for (Asked one : questions) {
                out.writeLong(one.id());
                out.writeUTF(one.chainId());
                out.writeShort(one.port());
                out.writeUTF(one.question().method().name());
                out.writeLong(one.question().height());
                out.writeInt(one.question().page());
                if (one.question().method().hasAddress()) {
                    out.writeUTF(one.question().address());
                }
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("the chain id is too long", e);
        }
        return bytes.toByteArray();
    }

    /** Refuses the whole reply if one question is not in the fixed list. */
    public static List<Asked> readQuestions(byte[] reply) {
        List<Asked> questions = new ArrayList<>();
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(reply))) {
            while (in.available() > 0) {
                if (questions.size() == MOST_QUESTIONS) {
                    throw new IllegalArgumentException("there are too many queries");
                }
                questions.add(new Asked(in.readLong(), in.readUTF(), in.readUnsignedShort(), readQuestion(in)));
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("a query is incomplete", e);
        }
        return questions;
    }

    private static RpcQuestion readQuestion(DataInputStream in) throws IOException {
        RpcMethod method = RpcQuestion.methodNamed(in.readUTF());
        return new RpcQuestion(method, in.readLong(), in.readInt(), method.hasAddress() ? in.readUTF() : "");
    }

    private static boolean begins(byte[] request, byte[] marker) {
        return request.length >= marker.length && Arrays.equals(request, 0, marker.length, marker, 0, marker.length);
    }
}
