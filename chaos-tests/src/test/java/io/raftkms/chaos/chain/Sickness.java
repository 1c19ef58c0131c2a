package io.raftkms.chaos.chain;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import io.raftkms.protocol.privval.Delimited;
import io.raftkms.protocol.privval.PrivvalReply;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.RequestCodec;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.signer.simulator.SimulatedValidator;
import io.raftkms.signer.simulator.SimulatedValidator.AbandonedHandshake;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A way in which a chain's RPC server or node misbehaves. None of them may cost another chain a vote. */
public enum Sickness {
    RPC_HANGS,
    /** Sends five bytes a second, without end. */
    RPC_DRIPS,
    /** Answers with random bytes, with half of the answer, or with a million nested arrays. */
    RPC_GARBLES,
    /** Pads each answer to 7 MB of valid JSON, with values that are far larger as objects than as text. */
    RPC_LARGE,
    /** Pads each answer to 100 MB. */
    RPC_HUGE,
    /** Asks for new votes as fast as they are signed. */
    NODE_FLOODS,
    /** Does the same with vote extensions of 1 MiB. */
    NODE_EXTENDS,
    /** Sends random bytes, broken handshakes, and requests with fields of 1 MiB. */
    NODE_GARBLES,
    NODE_NEVER_READS,
    /** Sends a vote with an extension of 1 MiB on each connection, and leaves before the answer. */
    NODE_RECONNECTS;

    private static final int MIB = 1 << 20;
    private static final ByteString LARGE = ByteString.copyFrom(new byte[MIB]);
    private static final BlockId BLOCK = new BlockId(LARGE.substring(0, 32), 1, LARGE.substring(0, 32));
    /** Above the rounds of the healthy node, so that no request conflicts with an earlier vote. */
    private static final int FIRST_ROUND = 100;

    private static final Duration MOMENT = Duration.ofMillis(200);
    private static final byte[] PADDING = "{},".repeat(10_000).getBytes(StandardCharsets.UTF_8);

    boolean isOfRpc() {
        return compareTo(NODE_FLOODS) < 0;
    }

    /** Answers one RPC request, whose healthy answer is the JSON object {@code body}. */
    void answer(HttpExchange exchange, String body, BooleanSupplier lasts) throws IOException, InterruptedException {
        if (this != RPC_HANGS) {
            exchange.sendResponseHeaders(200, 0);
        }
        OutputStream out = exchange.getResponseBody();
        if (this == RPC_GARBLES) {
            out.write(garbage(body));
            return;
        }
        if (this == RPC_LARGE || this == RPC_HUGE) {
            out.write("{\"padding\":[".getBytes(StandardCharsets.UTF_8));
            for (int left = this == RPC_LARGE ? 7_000_000 : 100_000_000; left > 0; left -= PADDING.length) {
                out.write(PADDING);
            }
            out.write(("{}]," + body.substring(1)).getBytes(StandardCharsets.UTF_8));
            return;
        }
        while (lasts.getAsBoolean()) {
            if (this == RPC_DRIPS) {
                out.write(' ');
                out.flush();
            }
            TimeUnit.MILLISECONDS.sleep(MOMENT.toMillis());
        }
    }

    private static byte[] garbage(String body) {
        Random random = new Random(body.hashCode());
        byte[] noise = new byte[MIB];
        random.nextBytes(noise);
        return switch (random.nextInt(3)) {
            case 0 -> body.substring(0, body.length() / 2).getBytes(StandardCharsets.UTF_8);
            case 1 -> ("{\"result\":" + "[".repeat(MIB)).getBytes(StandardCharsets.UTF_8);
            default -> noise;
        };
    }

    /**
     * Makes one move of a sick node.
     *
     * @param move counts the moves from 0
     * @return whether the move has reached a signer; for a vote, whether it was signed
     */
    boolean act(SimulatedValidator node, long height, int move) throws IOException, InterruptedException {
        String chain = node.chainId();
        switch (this) {
            case NODE_FLOODS, NODE_EXTENDS -> {
                ByteString extension = this == NODE_FLOODS ? ByteString.EMPTY : LARGE;
                return node.ask(vote(chain, height, move, BLOCK, extension)) instanceof PrivvalReply.SignedVote;
            }
            case NODE_GARBLES -> garble(node, height, move);
            case NODE_NEVER_READS -> {
                node.send(message(new PrivvalRequest.PubKey(chain)));
                // Two requests in one read would end the connection before its buffers are full.
                TimeUnit.MILLISECONDS.sleep(1);
            }
            case NODE_RECONNECTS -> {
                node.send(message(vote(chain, height, move, BLOCK, LARGE)));
                node.disconnect(false);
            }
            default -> throw new IllegalStateException(this + " is not a sickness of a node");
        }
        return true;
    }

    private static void garble(SimulatedValidator node, long height, int move) throws IOException {
        Random random = new Random(move);
        switch (move % 4) {
            case 0 -> node.ask(new PrivvalRequest.PubKey("x".repeat(MIB)));
            case 1 ->
                node.ask(vote(node.chainId(), height, move, new BlockId(LARGE, 1, ByteString.EMPTY), ByteString.EMPTY));
            default -> {
                byte[] noise = new byte[1 + random.nextInt(MIB)];
                random.nextBytes(noise);
                node.abandonNextHandshake(
                        AbandonedHandshake.values()[random.nextInt(AbandonedHandshake.values().length)]);
                node.endsAfter(move % 4 == 2 ? noise : Delimited.frame(noise), MOMENT);
            }
        }
    }

    private static PrivvalRequest vote(String chain, long height, int move, BlockId block, ByteString extension) {
        return new PrivvalRequest.SignVote(
                chain, new SignBytes.Vote(2, height, FIRST_ROUND + move, block, Instant.now(), extension), false);
    }

    private static byte[] message(PrivvalRequest request) {
        return Delimited.frame(RequestCodec.encode(request));
    }
}
