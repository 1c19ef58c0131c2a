package io.raftkms.signer.marks.rpc;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.async.ByteArrayFeeder;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.ByteArrayBuilder;
import tools.jackson.core.util.JsonRecyclerPools;

/**
 * Reads a node's answer as a stream, and keeps only the fields that {@link NodeAnswer} reads. Of the votes in a consensus
 * state it keeps the {@linkplain LastVotes last ones}. The result has the shape of the node's answer, so a relay can send it
 * to a member of any release, and filtering it again changes nothing.
 *
 * <p>The limits here are the only ones on the size of an answer, directly and through a relay. Not thread-safe.
 */
final class AnswerFilter {
    /** As the node sends it. A halt of 200 validators adds about 54 kB with each round. */
    static final int MAX_ANSWER = 16 * 1024 * 1024;

    /** Fits into a message of the peer port. A commit has about 230 bytes for each Ed25519 validator. */
    static final int MAX_KEPT = 1024 * 1024;

    /** Also limits the length of every list that is kept. */
    static final int MOST_VALIDATORS = 4000;

    /** For one name or value, with the white space before it. The longest signature has 4,412 characters. */
    static final int MAX_TOKEN = 16 * 1024;

    static final int MAX_DEPTH = 32;

    /** A parsed value takes about 100 bytes of the heap, however short its text is. Gno has 13 for each precommit. */
    private static final int MOST_VALUES = 16 * MOST_VALIDATORS;

    private static final int SLICE = 4096;
    private static final String VOTE_SET = "height_vote_set";
    private static final byte[] NO_JSON = "no JSON".getBytes(StandardCharsets.US_ASCII);

    /** By name at any depth, because forks nest them differently. */
    private static final Set<String> FIELDS = Set.of(String.join(
                    " ",
                    "result error code message data value response",
                    "node_info network sync_info latest_block_height latest_block_time earliest_block_height",
                    "catching_up validator_info address",
                    "signed_header header chain_id time validators_hash canonical commit height round block_id hash",
                    "proposer_address parts total signatures precommits block_id_flag validator_address timestamp signature",
                    "block_height validators voting_power",
                    "round_state height/round/step proposer " + VOTE_SET)
            .split(" "));

    /** Without a table of names, which an answer could fill, and without buffers that stay with a thread. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .recyclerPool(JsonRecyclerPools.nonRecyclingPool())
            .build();

    private final JsonParser in;
    private final ByteArrayBuilder kept = new ByteArrayBuilder();
    private final JsonGenerator out;
    private final byte[] slice = new byte[SLICE];
    private final LastVotes votes = new LastVotes();
    private Place place = Place.KEPT;
    /** The depth at which the dropped field or the vote set ends. */
    private int endDepth;

    private long received;
    private int sinceToken;
    private int values;

    private enum Place {
        KEPT,
        DROPPED,
        VOTES,
        END,
        MALFORMED
    }

    AnswerFilter() {
        in = JSON.createNonBlockingByteArrayParser(ObjectReadContext.empty());
        out = JSON.createGenerator(ObjectWriteContext.empty(), kept);
    }

    /** Takes the next bytes of the answer. */
    void feed(ByteBuffer bytes) throws IOException {
        received += bytes.remaining();
        require(received <= MAX_ANSWER, "is larger than " + MAX_ANSWER + " bytes");
        while (bytes.hasRemaining() && isOpen()) {
            int length = Math.min(SLICE, bytes.remaining());
            bytes.get(slice, 0, length);
            ((ByteArrayFeeder) in.nonBlockingInputFeeder()).feedInput(slice, 0, length);
            sinceToken += length;
            readTokens();
            require(sinceToken <= MAX_TOKEN, "has a value or a gap of more than " + MAX_TOKEN + " bytes");
            require(size() <= MAX_KEPT, "has more than " + MAX_KEPT + " bytes in the fields that raftkms reads");
        }
    }

    /** What was kept of the whole answer. If the answer is not JSON, neither is the result. */
    byte[] finish() {
        if (place != Place.END) {
            return received == 0 ? new byte[0] : NO_JSON.clone();
        }
        out.flush();
        return kept.toByteArray();
    }

    /** Whether the rest of the answer cannot change the result. */
    boolean isMalformed() {
        return place == Place.MALFORMED;
    }

    long received() {
        return received;
    }

    /** About how many bytes are kept so far. */
    int size() {
        return kept.size() + out.streamWriteOutputBuffered() + votes.size();
    }

    /** How many JSON values are kept so far. */
    int values() {
        return values;
    }

    private boolean isOpen() {
        return switch (place) {
            case KEPT, DROPPED, VOTES -> true;
            case END, MALFORMED -> false;
        };
    }

    private void readTokens() throws IOException {
        try {
            while (isOpen()) {
                JsonToken token = in.nextToken();
                if (token == JsonToken.NOT_AVAILABLE) {
                    return;
                }
                sinceToken = 0;
                take(token, in.streamReadContext());
            }
        } catch (JacksonException _) {
            place = Place.MALFORMED;
        }
    }

    private void take(JsonToken token, TokenStreamContext at) throws IOException {
        int depth = at.getNestingDepth();
        require(depth <= MAX_DEPTH, "is nested more than " + MAX_DEPTH + " levels deep");
        switch (place) {
            case KEPT -> keep(token, at);
            case DROPPED -> {
                if (depth <= endDepth) {
                    place = Place.KEPT;
                }
            }
            case VOTES -> {
                if (depth > endDepth) {
                    vote(token, at);
                } else {
                    values += votes.moveTo(out);
                    requireFewValues();
                    place = Place.KEPT;
                }
            }
            case END, MALFORMED -> throw new IllegalStateException("no token is read after the end of the answer");
        }
        if (depth == 0) {
            place = Place.END;
        }
    }

    private void keep(JsonToken token, TokenStreamContext at) throws IOException {
        if (token == JsonToken.PROPERTY_NAME && !isRead(in.currentName(), at)) {
            place = Place.DROPPED;
            endDepth = at.getNestingDepth();
            return;
        }
        if (token == JsonToken.START_ARRAY && VOTE_SET.equals(at.getParent().currentName())) {
            place = Place.VOTES;
            endDepth = at.getNestingDepth() - 1;
            return;
        }
        if (token.isNumeric()) {
            // As text, so that no long number is converted.
            out.writeNumber(in.getString());
        } else {
            out.copyCurrentEvent(in);
        }
        if (token.isScalarValue() || token.isStructEnd()) {
            values++;
            requireFewValues();
            require(
                    out.streamWriteContext().getEntryCount() <= MOST_VALIDATORS,
                    "has a list of more than " + MOST_VALIDATORS + " entries");
        }
    }

    /** The envelope has an {@code id} too. */
    private static boolean isRead(String field, TokenStreamContext at) {
        return FIELDS.contains(field)
                || (field.equals("id") && "node_info".equals(at.getParent().currentName()));
    }

    /** The vote set is a list of rounds, and each round has a list of prevotes and a list of precommits. */
    private void vote(JsonToken token, TokenStreamContext at) throws IOException {
        TokenStreamContext list = token.isStructStart() ? at.getParent() : at;
        if (!token.isScalarValue() && !token.isStructStart()) {
            return;
        }
        int level = list.getNestingDepth() - endDepth;
        if (level == 1) {
            votes.beginRound();
        } else if (level == 2 && token == JsonToken.START_ARRAY) {
            votes.beginList(list.currentName());
        } else if (level == 3) {
            votes.add(list.getParent().currentName(), in.getString());
            require(votes.validators() <= MOST_VALIDATORS, "has votes of more than " + MOST_VALIDATORS + " validators");
        }
    }

    private void requireFewValues() throws UnusableAnswerException {
        require(values <= MOST_VALUES, "has more than " + MOST_VALUES + " values in the fields that raftkms reads");
    }

    private static void require(boolean holds, String otherwise) throws UnusableAnswerException {
        if (!holds) {
            throw new UnusableAnswerException("the response " + otherwise);
        }
    }
}
