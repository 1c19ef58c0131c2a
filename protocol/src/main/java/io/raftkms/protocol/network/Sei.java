package io.raftkms.protocol.network;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.privval.Dialect;
import io.raftkms.protocol.privval.Fields;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.PrivvalRequest.SignProposal;
import io.raftkms.protocol.privval.RequestCodec;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sei (sei-chain v6.6.2) signs as upstream does. Its proposals have fields 8 to 12, which are neither signed nor
 * echoed, and its RPC responses have a different structure.
 */
record Sei() implements Network {
    /**
     * A vote in {@code /consensus_state} labels its index, and contains the full address instead of the first six
     * bytes.
     */
    private static final Pattern VOTE = Pattern.compile("^Vote\\{index=([0-9]+:[0-9A-F]{12})[0-9A-F]*");

    @Override
    public String name() {
        return "sei";
    }

    @Override
    public String title() {
        return "Sei";
    }

    @Override
    public Optional<String> addressPrefix(String chainId) {
        return Optional.of("seivalcons");
    }

    @Override
    public boolean hasChainId(String chainId) {
        return List.of("pacific-1", "atlantic-2", "arctic-1").contains(chainId);
    }

    @Override
    public String signerSettingName() {
        return "laddr under [priv-validator]";
    }

    @Override
    public List<String> signerSetting(String chainId, String address) {
        return List.of("[priv-validator]", "laddr = \"" + address + "\"");
    }

    /** Sei responds to a GET request with the result or the error alone, without a JSON-RPC envelope. */
    @Override
    public JsonNode stockAnswer(JsonNode answer) {
        ObjectNode envelope = JsonNodeFactory.instance.objectNode();
        if (answer.has("code") && answer.has("message")) {
            return envelope.set("error", answer);
        }
        return Stream.of("node_info", "signed_header", "validators", "round_state")
                        .anyMatch(answer::has)
                ? envelope.set("result", answer)
                : answer;
    }

    @Override
    public String stockVote(String vote) {
        return vote.startsWith("Vote{index=") ? VOTE.matcher(vote).replaceFirst("Vote{$1") : vote;
    }

    @Override
    public SimulatedNode node() {
        return new Node();
    }

    private record Node() implements SimulatedNode {
        /** Sei has no vote extensions. */
        @Override
        public Dialect dialect() {
            return Dialect.V0_34;
        }

        @Override
        public byte[] encode(PrivvalRequest request, ByteString validatorAddress) {
            byte[] stock = RequestCodec.encode(request, validatorAddress);
            if (!(request instanceof SignProposal)) {
                return stock;
            }
            ByteString transactionKey = Fields.of(8, Fields.of(1, ByteString.copyFrom(new byte[32])));
            ByteString more = transactionKey
                    .concat(transactionKey)
                    .concat(Fields.of(11, ByteString.EMPTY))
                    .concat(Fields.of(12, validatorAddress));
            return Fields.append(ByteString.copyFrom(stock), more, 5, 1).toByteArray();
        }
    }
}
