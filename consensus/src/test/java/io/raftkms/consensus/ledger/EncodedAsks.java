package io.raftkms.consensus.ledger;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Reservation;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Encodes each request once, for speed, and remembers the content of its sign bytes for the naive model. */
final class EncodedAsks {
    private final Map<String, Map<Ask, Reservation>> byChain = new HashMap<>();
    private final Map<ByteString, Ask> contents = new HashMap<>();

    Reservation encode(KeyId key, Ask ask) {
        return byChain.computeIfAbsent(key.chainId(), chain -> new HashMap<>()).computeIfAbsent(ask, unknown -> {
            Reservation request = ask.on(key.chainId());
            contents.put(request.signBytes(), ask);
            return request;
        });
    }

    Ask content(ByteString signBytes) {
        return Objects.requireNonNull(contents.get(signBytes), "nobody asked for these bytes");
    }
}
