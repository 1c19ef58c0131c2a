package io.raftkms.signer.simulator;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.SignatureVerifier;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.RequestCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Checks an observation file after a run: no key may have signatures over different bytes for one height, round and
 * step, and every signature must be valid. The check uses only the file, not the cluster.
 *
 * @param signatures number of checked signatures of votes and proposals
 * @param violations what is wrong, one sentence each
 */
public record ObservationCheck(int signatures, List<String> violations) {
    public static ObservationCheck of(Path file) throws IOException {
        Map<String, String> signed = new LinkedHashMap<>();
        List<String> violations = new ArrayList<>();
        int signatures = 0;
        for (String line : Files.readAllLines(file)) {
            JsonNode seen = parse(file, line);
            if (!seen.get("event").asString("").equals("signature")) {
                continue;
            }
            verify(seen, violations);
            if (List.of("extension", "raw").contains(seen.get("kind").asString(""))) {
                continue;
            }
            signatures++;
            String bytes = seen.get("sign_bytes").asString("");
            String before = signed.putIfAbsent(position(seen), bytes);
            if (before != null && !before.equals(bytes)) {
                violations.add("signed twice with different bytes: " + position(seen));
            }
        }
        return new ObservationCheck(signatures, List.copyOf(violations));
    }

    private static String position(JsonNode seen) {
        return seen.get("public_key").asString("") + " " + seen.get("chain_id").asString("") + " "
                + seen.get("height").asLong(0) + "/" + seen.get("round").asInt(0) + "/"
                + seen.get("step").asInt(0);
    }

    private static void verify(JsonNode seen, List<String> violations) {
        ConsensusPublicKey key = ConsensusPublicKey.ofHex(seen.get("public_key").asString(""));
        if (!SignatureVerifier.of(key).verifies(signBytes(seen), bytes(seen, "signature"))) {
            violations.add("invalid signature: " + position(seen));
        }
    }

    /** For raw bytes the file has the request, whose kind says which network makes the sign bytes. */
    private static ByteString signBytes(JsonNode seen) {
        ByteString bytes = bytes(seen, "sign_bytes");
        if (!seen.get("kind").asString("").equals("raw")) {
            return bytes;
        }
        return RequestCodec.celestia(new PrivvalRequest.RawBytes(bytes))
                .map(request -> Network.of(request).signBytes(request))
                .orElse(bytes);
    }

    private static ByteString bytes(JsonNode seen, String field) {
        return ByteString.copyFrom(HexFormat.of().parseHex(seen.get(field).asString("")));
    }

    private static JsonNode parse(Path file, String line) throws IOException {
        try {
            return Observation.JSON.readTree(line);
        } catch (JacksonException e) {
            throw new IOException(file + " has a line that is not JSON", e);
        }
    }
}
