package io.raftkms.protocol.network;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.privval.Dialect;
import io.raftkms.protocol.privval.PrivvalReply;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.ReplyCodec;
import io.raftkms.protocol.privval.UndecodableMessageException;
import io.raftkms.protocol.privval.Voter;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * gno.land ({@code tm2/pkg/bft/privval/upstream}) signs as upstream does, but rejects a reply that does not echo the
 * request. raftkms always echoes the request, so no setting is needed. The RPC responses of gno.land have a different
 * structure.
 */
record GnoLand() implements Network {
    private static final int ABSENT = 1;
    private static final int PRESENT = 2;
    private static final String SIGNER_TABLE = "[consensus.priv_validator.tmkms_listener]";

    @Override
    public String name() {
        return "gno.land";
    }

    @Override
    public String title() {
        return "gno.land";
    }

    @Override
    public Optional<String> addressPrefix(String chainId) {
        return Optional.of("g");
    }

    @Override
    public boolean hasChainId(String chainId) {
        return chainId.matches("gnoland-?[0-9]+");
    }

    @Override
    public String signerSettingName() {
        return "listen_addr under " + SIGNER_TABLE;
    }

    @Override
    public List<String> signerSetting(String chainId, String address) {
        return List.of(
                SIGNER_TABLE,
                "chain_id = \"" + chainId + "\"",
                "protocol_version = \"v0.34\"",
                "listen_addr = \"" + address + "\"");
    }

    @Override
    public Optional<String> signerList() {
        return Optional.of("allowed_kms_pubkeys");
    }

    @Override
    public String keyFile() {
        return "secrets/priv_validator_key.json";
    }

    @Override
    public String stateFile() {
        return "secrets/priv_validator_state.json";
    }

    /**
     * On gno.land, a commit lists complete votes, the validator set is not paginated, and the consensus state contains
     * no votes.
     */
    @Override
    public JsonNode stockAnswer(JsonNode answer) {
        JsonNode result = answer.path("result");
        if (result.path("signed_header").path("commit") instanceof ObjectNode commit
                && commit.path("precommits").isArray()) {
            rewrite(commit);
        }
        if (result instanceof ObjectNode set && set.path("validators").isArray() && !set.has("total")) {
            set.put("total", set.path("validators").size());
        }
        if (result.path("round_state") instanceof ObjectNode state
                && state.path("height_vote_set").isObject()) {
            state.putNull("height_vote_set");
        }
        return answer;
    }

    /** Each vote keeps its own block id: unlike upstream, a commit may contain a vote for a different block. */
    private static void rewrite(ObjectNode commit) {
        hashesToHex(commit.path("block_id"));
        ArrayNode signatures = commit.putArray("signatures");
        for (JsonNode one : commit.path("precommits")) {
            if (one instanceof ObjectNode vote) {
                commit.set("height", vote.get("height"));
                commit.set("round", vote.get("round"));
                hashesToHex(vote.path("block_id"));
                signatures.add(vote.put("block_id_flag", PRESENT));
            } else {
                signatures.addObject().put("block_id_flag", ABSENT);
            }
        }
    }

    private static void hashesToHex(JsonNode blockId) {
        for (JsonNode parent : List.of(blockId, blockId.path("parts"))) {
            if (parent instanceof ObjectNode hashed) {
                hashed.put("hash", hex(hashed.path("hash").asString("")));
            }
        }
    }

    private static String hex(String base64) {
        try {
            return HexFormat.of().formatHex(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException _) {
            return "not base64";
        }
    }

    @Override
    public SimulatedNode node() {
        return new Node();
    }

    private record Node() implements SimulatedNode {
        @Override
        public Dialect dialect() {
            return Dialect.V0_34;
        }

        @Override
        public PrivvalReply decode(PrivvalRequest asked, ByteString validatorAddress, byte[] body)
                throws UndecodableMessageException {
            PrivvalReply reply = ReplyCodec.decode(body);
            boolean signed = switch (reply) {
                case PrivvalReply.SignedVote _, PrivvalReply.SignedProposal _ -> true;
                case PrivvalReply.Pong _, PrivvalReply.PubKey _, PrivvalReply.RawBytes _, PrivvalReply.Error _ -> false;
            };
            if (signed && !ReplyCodec.repeats(body, asked, new Voter(validatorAddress, 0))) {
                throw UndecodableMessageException.malformed("the reply does not echo the request");
            }
            return reply;
        }
    }
}
