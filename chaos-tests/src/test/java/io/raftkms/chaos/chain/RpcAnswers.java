package io.raftkms.chaos.chain;

import io.raftkms.chaos.judge.Canonical.Block;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.protocol.Sha256;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Answers {@code /status}, {@code /commit}, {@code /validators} and {@code /consensus_state} for a {@link ChainModel}, in
 * the format of CometBFT v0.38. Our validator's signatures are those that the model received. The keys and signatures of
 * the other validators are filler bytes. Not thread-safe.
 */
public final class RpcAnswers {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final Pattern HEIGHT = Pattern.compile("(?:^|&)height=(-?[0-9]{1,18})");
    private static final int OTHERS = ChainModel.OTHERS;
    private static final int ADDRESS_BYTES = 20;
    private static final int FLAG_ABSENT = 1;
    private static final int FLAG_COMMIT = 2;
    private static final int FLAG_NIL = 3;
    private static final String FILLER_SIGNATURE = "5a".repeat(64);
    private static final String NO_VOTE = "nil-Vote";

    /** An HTTP status and a JSON-RPC body. */
    public record Response(int status, String body) {}

    /** The validator {@code number} 0 is ours. */
    private record Validator(int number, String publicKey, long power) {
        boolean isOurs() {
            return number == 0;
        }

        String address() {
            return HEX.formatHex(addressOf(publicKey));
        }
    }

    private final ChainModel chain;

    /** Empty for the independent node. */
    private final Optional<NodeModel> node;

    /** The answers of an independent node, which always runs and has peers. */
    public RpcAnswers(ChainModel chain) {
        this(chain, Optional.empty());
    }

    private RpcAnswers(ChainModel chain, Optional<NodeModel> node) {
        this.chain = chain;
        this.node = node;
    }

    /** The answer of one of our nodes, from its own view; empty unless the node {@linkplain ChainModel#isUp is up}. */
    public static Optional<Response> ofNode(ChainModel chain, int node, URI uri) {
        return Optional.of(chain.node(node))
                .filter(NodeModel::isUp)
                .map(up -> new RpcAnswers(chain, Optional.of(up)).get(uri));
    }

    private View view() {
        return node.map(NodeModel::view).orElseGet(chain::view);
    }

    private long newest() {
        return view().blocks().newest();
    }

    private boolean isSyncing() {
        return node.filter(NodeModel::isSyncing).isPresent();
    }

    static byte[] addressOf(String publicKey) {
        return Arrays.copyOf(Sha256.of(HEX.parseHex(publicKey)), ADDRESS_BYTES);
    }

    /** Answers a GET request such as {@code /commit?height=7}. */
    public Response get(URI uri) {
        return switch (uri.getPath()) {
            case "/status" -> result(status());
            case "/commit" -> atHeight(uri, newest(), this::commit);
            // A node takes the open height from its block store, which is wrong before a first block above height 1.
            case "/validators" ->
                newest() == 0 && view().round().height > 1
                        ? error("could not find validator set for height #1")
                        : atHeight(uri, view().round().height, this::validators);
            case "/consensus_state" -> result(consensusState());
            default -> new Response(404, "404 page not found");
        };
    }

    private Response atHeight(URI uri, long highest, LongFunction<ObjectNode> answer) {
        Matcher given = HEIGHT.matcher(Objects.requireNonNullElse(uri.getQuery(), ""));
        long height = given.find() ? Long.parseLong(given.group(1)) : highest;
        long lowest = newest() == 0 ? highest : view().blocks().earliest();
        if (height <= 0) {
            return error("height must be greater than 0, but got " + height);
        }
        if (height > highest) {
            return error(
                    "height " + height + " must be less than or equal to the current blockchain height " + highest);
        }
        if (height < lowest) {
            return error("height " + height + " is not available, lowest height is " + lowest);
        }
        return result(answer.apply(height));
    }

    private ObjectNode status() {
        ObjectNode result = object();
        String id = BlockStore.hash("node " + node.map(chain::numberOf).orElse(-1));
        result.putObject("node_info")
                .put("id", id.substring(0, 2 * ADDRESS_BYTES))
                .put("network", chain.settings().id())
                .put("version", "0.38.26");
        ObjectNode sync = result.putObject("sync_info").put("catching_up", isSyncing());
        putBlock(sync, "latest", newest());
        putBlock(sync, "earliest", view().blocks().earliest());
        String key = node.map(NodeModel::key).orElse(id);
        boolean active = view().activeKey().filter(key::equals).isPresent();
        putValidator(result.putObject("validator_info"), new Validator(0, key, active ? ourPower() : 0));
        return result;
    }

    private void putBlock(ObjectNode sync, String prefix, long height) {
        Optional<BlockStore.Committed> block = view().blocks().at(height);
        sync.put(
                        prefix + "_block_hash",
                        block.map(found -> upper(found.id().hash())).orElse(""))
                .put(prefix + "_block_height", String.valueOf(height))
                .put(
                        prefix + "_block_time",
                        block.map(BlockStore.Committed::time)
                                .orElse(Instant.EPOCH)
                                .toString());
    }

    private ObjectNode commit(long height) {
        BlockStore.Committed block = view().blocks().at(height).orElseThrow();
        List<Validator> set = set(block.ourKey());
        boolean canonical = height < newest();
        ObjectNode result = object().put("canonical", canonical);
        ObjectNode signed = result.putObject("signed_header");
        signed.putObject("header")
                .put("chain_id", chain.settings().id())
                .put("height", String.valueOf(height))
                .put("time", block.time().toString())
                .put("validators_hash", upper(BlockStore.hash(set.toString())));
        ObjectNode commit =
                signed.putObject("commit").put("height", String.valueOf(height)).put("round", block.round());
        commit.putObject("block_id")
                .put("hash", upper(block.id().hash()))
                .putObject("parts")
                .put("total", block.id().total())
                .put("hash", upper(block.id().partHash()));
        ArrayNode signatures = commit.putArray("signatures");
        for (Validator validator : set) {
            Optional<SignedMessage> vote = validator.isOurs()
                    ? block.ourPrecommit()
                    : Optional.of(filler(validator, block.precommitPosition(), block.id(), block.decided()));
            putPrecommit(
                    signatures.addObject(),
                    validator,
                    vote.filter(any -> canonical || validator.number() != slowest(block)));
        }
        return result;
    }

    /** The validator whose precommit came after the first two thirds, so that only the canonical commit has it. */
    private int slowest(BlockStore.Committed block) {
        boolean forBlock = block.ourPrecommit()
                .filter(vote -> !vote.message().block().isNil())
                .isPresent();
        return forBlock && (chain.settings().isNeeded() || block.height() % 2 == 0) ? OTHERS : 0;
    }

    private static void putPrecommit(ObjectNode entry, Validator validator, Optional<SignedMessage> vote) {
        if (vote.isEmpty()) {
            entry.put("block_id_flag", FLAG_ABSENT)
                    .put("validator_address", "")
                    .put("timestamp", "0001-01-01T00:00:00Z")
                    .putNull("signature");
            return;
        }
        Message message = vote.get().message();
        entry.put("block_id_flag", message.block().isNil() ? FLAG_NIL : FLAG_COMMIT)
                .put("validator_address", validator.address())
                .put("timestamp", message.time().toString())
                .put("signature", HEX.parseHex(vote.get().signature()));
    }

    private ObjectNode validators(long height) {
        List<Validator> set =
                set(view().blocks().at(height).map(BlockStore.Committed::ourKey).orElseGet(view()::activeKey));
        ObjectNode result = object().put("block_height", String.valueOf(height));
        ArrayNode list = result.putArray("validators");
        set.forEach(validator -> putValidator(list.addObject().put("proposer_priority", "0"), validator));
        return result.put("count", String.valueOf(set.size())).put("total", String.valueOf(set.size()));
    }

    private static void putValidator(ObjectNode entry, Validator validator) {
        entry.put("address", validator.address())
                .put("voting_power", String.valueOf(validator.power()))
                .putObject("pub_key")
                .put("type", "tendermint/PubKeyEd25519")
                .put("value", HEX.parseHex(validator.publicKey()));
    }

    private ObjectNode consensusState() {
        // A node replays its WAL only when it leaves block sync.
        List<Round> known = isSyncing()
                ? List.of(new Round(view().round().height, 0, view().rounds().get(0).begins))
                : view().rounds();
        Round open = known.get(known.size() - 1);
        List<Validator> set = set(view().activeKey());
        ObjectNode result = object();
        ObjectNode state = result.putObject("round_state")
                .put("height/round/step", open.height + "/" + open.number + "/" + roundStepType(open))
                .put("start_time", known.get(0).begins.toString())
                .put("proposal_block_hash", upper(open.proposal.hash()));
        ArrayNode rounds = state.putArray("height_vote_set");
        for (Round round : known) {
            ObjectNode votes = rounds.addObject().put("round", round.number);
            putVotes(votes, "prevotes", set, round, Position.PREVOTE);
            putVotes(votes, "precommits", set, round, Position.PRECOMMIT);
        }
        if (open.step != Round.WAITING) {
            // A node that enters a round also makes room for the votes of the next round.
            Round next = new Round(open.height, open.number + 1, open.begins);
            ObjectNode votes = rounds.addObject().put("round", next.number);
            putVotes(votes, "prevotes", set, next, Position.PREVOTE);
            putVotes(votes, "precommits", set, next, Position.PRECOMMIT);
        }
        int number = (open.wePropose || chain.settings().isSoleValidator())
                        && view().activeKey().isPresent()
                ? 0
                : 1;
        Validator proposer = set.stream()
                .filter(validator -> validator.number() == number)
                .findFirst()
                .orElseThrow();
        state.putObject("proposer").put("address", proposer.address()).put("index", set.indexOf(proposer));
        return result;
    }

    private static int roundStepType(Round round) {
        return switch (round.step) {
            case Round.WAITING -> round.number == 0 ? 1 : 2;
            case Position.PROPOSAL -> 3;
            case Position.PREVOTE -> 4;
            default -> 6;
        };
    }

    private void putVotes(ObjectNode votes, String name, List<Validator> set, Round round, int step) {
        ArrayNode texts = votes.putArray(name);
        StringBuilder bits = new StringBuilder();
        long voted = 0;
        for (Validator validator : set) {
            Optional<SignedMessage> vote = Optional.empty();
            if (validator.isOurs()) {
                vote = round.ourSignature(step);
            } else if (!isSyncing() && view().hasVoteOf(validator.number(), round, step)) {
                Block block = step == Position.PREVOTE ? round.proposal : round.polka;
                vote = Optional.of(filler(validator, round.position(step), block, round.begins));
            }
            texts.add(vote.map(signed -> voteText(set.indexOf(validator), validator, signed))
                    .orElse(NO_VOTE));
            bits.append(vote.isPresent() ? 'x' : '_');
            voted += vote.isPresent() ? validator.power() : 0;
        }
        long total = set.stream().mapToLong(Validator::power).sum();
        votes.put(
                name + "_bit_array",
                String.format(
                        Locale.ROOT, "BA{%d:%s} %d/%d = %.2f", set.size(), bits, voted, total, (double) voted / total));
    }

    /** CometBFT's {@code Vote.String()}. */
    private static String voteText(int index, Validator validator, SignedMessage vote) {
        Message message = vote.message();
        return String.format(
                Locale.ROOT,
                "Vote{%d:%.12s %d/%02d/SIGNED_MSG_TYPE_%s %.12S %.12S 000000000000 @ %s}",
                index,
                validator.address(),
                message.at().height(),
                message.at().round(),
                message.at().step() == Position.PREVOTE ? "PREVOTE(Prevote)" : "PRECOMMIT(Precommit)",
                message.block().isNil() ? "000000000000" : message.block().hash(),
                vote.signature(),
                message.time());
    }

    private SignedMessage filler(Validator validator, Position at, Block block, Instant time) {
        return new SignedMessage(
                new Message(chain.settings().id(), at, block, time), validator.publicKey(), FILLER_SIGNATURE);
    }

    /** The validators, the most powerful first. */
    private List<Validator> set(Optional<String> ourKey) {
        List<Validator> set = new ArrayList<>();
        ourKey.ifPresent(key -> set.add(new Validator(0, key, ourPower())));
        for (int number = 1; number <= OTHERS && !chain.settings().isSoleValidator(); number++) {
            set.add(new Validator(
                    number,
                    BlockStore.hash(chain.settings().id() + " " + number),
                    100L - chain.settings().powerPercent()));
        }
        set.sort(Comparator.comparingLong(Validator::power).reversed());
        return set;
    }

    private long ourPower() {
        return (long) OTHERS * chain.settings().powerPercent();
    }

    private static Response result(ObjectNode result) {
        return respond(200, "result", result);
    }

    private static Response error(String reason) {
        return respond(
                500,
                "error",
                object().put("code", -32603).put("message", "Internal error").put("data", reason));
    }

    private static Response respond(int status, String field, ObjectNode value) {
        ObjectNode envelope = object().put("jsonrpc", "2.0").put("id", -1);
        envelope.set(field, value);
        return new Response(status, envelope.toString());
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    private static String upper(String hex) {
        return hex.toUpperCase(Locale.ROOT);
    }
}
