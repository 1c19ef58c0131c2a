package io.raftkms.signer.simulator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.Locale;
import tools.jackson.databind.node.ObjectNode;

/**
 * Records everything that nodes requested and received, for an independent checker. The file consists of JSON lines.
 * They are only ever appended, with one write for each.
 *
 * <pre>
 * event       "request" | "signature" | "refusal" | "lost"
 * validator   name of the node
 * connection  "number@node id of the signer" (tcp), "number" (unix); "" for requests and lost votes
 * kind        "vote" | "proposal" | "extension" | "raw"
 * chain_id    text
 * height      number, up to 64 bits
 * round       number
 * step        number: 1 proposal, 2 prevote, 3 precommit; of an extension that of its precommit, 3. Raw bytes have
 *             height, round and step 0
 * sign_bytes  lower-case hex: the requested bytes; in "signature" the signed bytes, which for a vote contain the returned
 *             timestamp; for raw bytes always the body of the request, without the text that is signed before it;
 *             the further requests of other forks are written in the same layout: chain id, bytes, kind
 * signature   lower-case hex, "" without one
 * public_key  lower-case hex: the key that the signer gave when the node started; "secp256k1eth:" is before a
 *             key of that type
 * begin       number: when the request was first sent, nanoseconds since the Unix epoch
 * end         number: when this was known; in "request" equal to begin
 * </pre>
 *
 * A precommit for a block leads to two lines for each event, one of them of kind "extension". A signature is recorded
 * whether it verifies or not.
 */
public final class ObservationFile implements Observer, AutoCloseable {
    private final FileChannel channel;

    public ObservationFile(Path file) throws IOException {
        channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND);
    }

    @Override
    public synchronized void observe(Observation observation) {
        ByteBuffer line = ByteBuffer.wrap((line(observation) + "\n").getBytes(StandardCharsets.UTF_8));
        try {
            while (line.hasRemaining()) {
                channel.write(line);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot write observations", failed);
        }
    }

    private String line(Observation seen) {
        HexFormat hex = HexFormat.of();
        ObjectNode node = Observation.JSON.createObjectNode();
        node.put("event", seen.event().name().toLowerCase(Locale.ROOT));
        node.put("validator", seen.validator());
        node.put("connection", seen.connection());
        node.put("kind", seen.kind().name().toLowerCase(Locale.ROOT));
        node.put("chain_id", seen.chainId());
        node.put("height", seen.at().height());
        node.put("round", seen.at().round());
        node.put("step", seen.at().step().number());
        node.put("sign_bytes", hex.formatHex(seen.signBytes().toByteArray()));
        node.put("signature", hex.formatHex(seen.signature().toByteArray()));
        node.put("public_key", seen.publicKey().hex());
        node.put("begin", seen.beginNanos());
        node.put("end", seen.endNanos());
        return node.toString();
    }

    @Override
    public synchronized void close() throws IOException {
        channel.close();
    }
}
