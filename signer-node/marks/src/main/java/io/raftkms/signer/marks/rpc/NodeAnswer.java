package io.raftkms.signer.marks.rpc;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.files.Bech32;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.PrintableText;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.GoTime;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.io.Json;
import io.raftkms.signer.signing.link.LinkReasons;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A JSON-RPC answer of a validator node. An unexpected answer leads to an {@link IOException}. The answer of a
 * fork is first {@linkplain Network#toStockAnswer rewritten} to the shape that upstream gives it.
 *
 * @param result the answer without its envelope
 */
record NodeAnswer(JsonNode result) {
    private static final int OK = 200;
    /** {@code BlockIDFlagAbsent}: the commit contains no vote of this validator. */
    private static final int ABSENT = 1;

    /** The Cosmos SDK's codes for a store and for a query that the chain lacks. */
    private static final Set<Integer> UNKNOWN_REQUEST = Set.of(4, 6);

    private static final int MAX_REASON_CHARS = 300;

    /** By how many blocks the application's state may differ from the newest block that was seen, which can be a minute old. */
    private static final int MOST_BEHIND = 5;

    private static final int MOST_AHEAD = 500;

    private static final Pattern POSITION = Pattern.compile("([0-9]{1,18})/([0-9]{1,9})/([0-9]{1,3})");
    private static final Pattern UNPRINTABLE = Pattern.compile("[^0-9A-Za-z]");
    /** Longer than any address or hash. */
    private static final int MAX_NAME_CHARS = 100;

    /** Reads only an answer that is within all limits of the filter, and too small to wait for its turn. */
    private static final JsonMapper SMALL = Json.lenientWithin(StreamReadConstraints.builder()
            .maxTokenCount(LargeAnswers.VALUES)
            .maxNestingDepth(AnswerFilter.MAX_DEPTH)
            .maxStringLength(AnswerFilter.MAX_TOKEN)
            .maxNameLength(MAX_NAME_CHARS)
            .build());

    /** Takes from an answer what is needed, so that the answer itself is not held. */
    interface Reading<T> {
        T of(NodeAnswer answer) throws IOException;
    }

    /**
     * Reads a response. A relay may have passed it on as the node sent it, so a large one is filtered first. So is a
     * consensus state, whose votes the filter rewrites.
     *
     * @param source what was asked, for messages
     */
    static <T> T read(String source, RpcReply reply, Reading<T> reading) throws IOException {
        boolean large = reply.body().length > LargeAnswers.BYTES;
        Optional<JsonNode> small = large ? Optional.empty() : parse(SMALL, reply.body());
        if (small.filter(answer -> !answer.path("result").has("round_state")).isPresent()) {
            return reading.of(unwrap(source, reply.status(), small));
        }
        AnswerFilter filter = new AnswerFilter();
        byte[] kept = LargeAnswers.inTurnIf(large, () -> {
            filter.feed(ByteBuffer.wrap(reply.body()));
            return filter.finish();
        });
        return LargeAnswers.inTurnIf(
                large || filter.values() > LargeAnswers.VALUES,
                () -> reading.of(unwrap(source, reply.status(), parse(Json.LENIENT, kept))));
    }

    private static Optional<JsonNode> parse(JsonMapper mapper, byte[] body) {
        try {
            return Optional.of(Network.toStockAnswer(mapper.readTree(body)));
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }

    /** CometBFT sends errors with a reason in the body, with status 500; older versions use status 200. */
    private static NodeAnswer unwrap(String source, int status, Optional<JsonNode> parsed) throws IOException {
        String returned = source + " returned status " + status;
        JsonNode answer = parsed.orElseThrow(() -> new IOException(returned + " and no JSON"));
        if (answer.hasNonNull("error")) {
            throw new IOException(returned + " and the error " + reason(answer.path("error")));
        }
        if (status != OK || !answer.has("result")) {
            throw new IOException(returned + (status == OK ? " and no result" : ""));
        }
        return new NodeAnswer(answer.path("result"));
    }

    /** In an error, {@code message} is only its kind, usually Internal error; {@code data} says what happened. */
    private static String reason(JsonNode error) {
        String text = error.isValueNode()
                ? error.asString("")
                : Stream.of("message", "data")
                        .map(field -> error.path(field).asString(""))
                        .filter(part -> !part.isBlank())
                        .collect(Collectors.joining(": "));
        return PrintableText.quote(text, MAX_REASON_CHARS);
    }

    /** The chain that an answer to {@code /status} names; empty if it names none. */
    String network() {
        return result.path("node_info").path("network").asString("");
    }

    /** @throws IOException also if the node is on another chain: an {@link OtherChainException} if nothing else is wrong */
    NodeStatus status(String chainId) throws IOException {
        JsonNode sync = result.path("sync_info");
        NodeStatus status = new NodeStatus(
                height(sync, "latest_block_height"),
                time(sync, "latest_block_time"),
                Math.max(0, sync.path("earliest_block_height").asLong(0)),
                sync.path("catching_up").asBoolean(true),
                address(result.path("validator_info").path("address")),
                address(result.path("node_info").path("id")));
        String named = result.path("node_info").path("network").stringValue(null);
        if (LinkReasons.isPlainChainId(named) && !named.equals(chainId)) {
            throw OtherChainException.of(named, chainId);
        }
        requireChain(chainId, network());
        return status;
    }

    /** @throws IOException if the answer is not this commit of this chain */
    boolean isFinalCommit(String chainId, long height) throws IOException {
        JsonNode commit = result.path("signed_header").path("commit");
        if (height(commit, "height") != height || !commit.path("signatures").isArray()) {
            throw new IOException("the answer is not the commit of height " + height);
        }
        requireChain(
                chainId,
                result.path("signed_header").path("header").path("chain_id").asString(""));
        return result.path("canonical").asBoolean(false);
    }

    /** @throws IOException also if the header names another chain */
    Commit commit(String chainId, long height) throws IOException {
        boolean isFinal = isFinalCommit(chainId, height);
        JsonNode header = result.path("signed_header").path("header");
        JsonNode commit = result.path("signed_header").path("commit");
        Instant time = time(header, "time");
        Map<String, Optional<Precommit>> precommits = new HashMap<>();
        Map<String, Instant> seconds = new HashMap<>();
        Optional<BlockId> block = Precommit.readableBlockId(commit);
        for (JsonNode one : commit.path("signatures")) {
            if (one.path("block_id_flag").asInt(0) != ABSENT) {
                precommits.put(
                        address(one.path("validator_address")),
                        Precommit.parse(height, time, commit, block, one, seconds));
            }
        }
        String proposer = header.path("proposer_address").asString("");
        return new Commit(
                height,
                commit.path("round").asInt(0),
                block.orElse(BlockId.NIL),
                time,
                precommits,
                isFinal,
                commit.path("signatures").size(),
                shortened(header.path("validators_hash").asString("")),
                proposer.matches("\\w{1,64}") ? proposer : "");
    }

    /**
     * Adds the voting power of each validator on this page, by its address in upper-case hex.
     *
     * @return the number of validators on all pages
     */
    long validators(Map<String, Long> powers) throws IOException {
        for (JsonNode one : result.path("validators")) {
            powers.put(address(one.path("address")), height(one, "voting_power"));
        }
        long total = height(result, "total");
        if (Math.max(total, powers.size()) > AnswerFilter.MOST_VALIDATORS) {
            throw new IOException("the answer has more than " + AnswerFilter.MOST_VALIDATORS + " validators");
        }
        return total;
    }

    /** The height of an answer to {@code /validators}. */
    long validatorsHeight() throws IOException {
        return height(result, "block_height");
    }

    /**
     * An answer to {@code /abci_query}. It names no chain, so only its height shows that it is a current one of this chain.
     *
     * @return empty if the application does not know the query, or has no value
     */
    Optional<StateValue> stateValue(long newest) throws IOException {
        JsonNode response = result.path("response");
        String value = response.path("value").asString("");
        int code = response.path("code").asInt(0);
        if (code != 0 && !UNKNOWN_REQUEST.contains(code)) {
            // As from a node that is starting.
            throw new IOException("the application returned the code " + code);
        }
        if (code != 0 || value.isEmpty()) {
            return Optional.empty();
        }
        long height = height(response, "height");
        if (height < newest - MOST_BEHIND || height - MOST_AHEAD > newest) {
            throw new IOException("the answer is of block " + height + ", but the newest block is " + newest);
        }
        try {
            return Optional.of(new StateValue(
                    height, ByteString.copyFrom(Base64.getDecoder().decode(value))));
        } catch (IllegalArgumentException e) {
            throw new IOException("the answer's value is not Base64", e);
        }
    }

    ConsensusState consensusState() throws IOException {
        JsonNode state = result.path("round_state");
        Matcher position = POSITION.matcher(state.path("height/round/step").asString(""));
        JsonNode rounds = state.path("height_vote_set");
        if (!position.matches() || !(rounds.isArray() || rounds.isNull())) {
            throw new IOException("the answer is not a consensus state");
        }
        List<ConsensusState.Vote> votes = new ArrayList<>();
        for (JsonNode round : rounds) {
            votes(round.path(LastVotes.PREVOTES), Step.PREVOTE, votes);
            votes(round.path(LastVotes.PRECOMMITS), Step.PRECOMMIT, votes);
        }
        return new ConsensusState(
                Long.parseLong(position.group(1)),
                Integer.parseInt(position.group(2)),
                Integer.parseInt(position.group(3)),
                address(state.path("proposer").path("address")),
                votes,
                rounds.isArray());
    }

    /** A vote in an unknown format fails the answer: to skip it would hide a signature. */
    private static void votes(JsonNode texts, Step step, List<ConsensusState.Vote> votes) throws IOException {
        for (JsonNode text : texts) {
            Matcher vote = LastVotes.VOTE.matcher(text.asString(""));
            if (vote.lookingAt()) {
                votes.add(new ConsensusState.Vote(
                        vote.group(1).toUpperCase(Locale.ROOT), Integer.parseInt(vote.group(2)), step));
            } else if (!text.asString("").equals(LastVotes.NO_VOTE)) {
                throw new IOException(
                        "the answer has a vote in an unknown format: " + PrintableText.quote(text.asString("")));
            }
        }
    }

    private static void requireChain(String chainId, String named) throws IOException {
        if (named.isEmpty()) {
            throw new IOException("the answer contains no chain id");
        }
        if (!named.equals(chainId)) {
            throw new IOException("the node is on chain " + PrintableText.quote(named) + ", not " + chainId);
        }
    }

    /** Upper-case hex, from hex or bech32. */
    private static String address(JsonNode written) {
        String text = shortened(written.asString(""));
        int digits = 0;
        while (digits < text.length() && HexFormat.isHexDigit(text.charAt(digits))) {
            digits++;
        }
        String hex = digits == text.length()
                ? text
                : Bech32.decode(text)
                        .flatMap(Bech32::bytes)
                        .map(bytes -> HexFormat.of().formatHex(bytes.toByteArray()))
                        .orElseGet(() -> UNPRINTABLE.matcher(text).replaceAll("?"));
        return hex.toUpperCase(Locale.ROOT);
    }

    private static String shortened(String text) {
        return text.substring(0, Math.min(text.length(), MAX_NAME_CHARS));
    }

    private static Instant time(JsonNode parent, String field) throws IOException {
        try {
            Instant time = Instant.parse(parent.path(field).asString(""));
            if (GoTime.isEncodable(time)) {
                return time;
            }
        } catch (DateTimeException e) {
            throw new IOException("the answer has no " + field, e);
        }
        throw new IOException("the answer has an invalid " + field);
    }

    private static long height(JsonNode parent, String field) throws IOException {
        try {
            long height = Long.parseLong(parent.path(field).asString(""));
            if (height >= 0) {
                return height;
            }
        } catch (NumberFormatException e) {
            throw new IOException("the answer has no " + field, e);
        }
        throw new IOException("the answer has a negative " + field);
    }
}
