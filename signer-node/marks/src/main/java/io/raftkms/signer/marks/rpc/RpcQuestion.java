package io.raftkms.signer.marks.rpc;

import java.util.stream.Stream;

/**
 * One of the few reads that raftkms makes of a node. CometBFT also writes through GET, so a relay is never sent a path: it
 * builds the path from these values. The constructor throws {@link IllegalArgumentException}.
 *
 * @param height 0 if the method has none, and for the validators of the next block
 * @param page of the validators, from 1; 0 for the other methods
 */
public record RpcQuestion(RpcMethod method, long height, int page) {
    static final int MOST_PAGES = 100;

    public static final RpcQuestion STATUS = new RpcQuestion(RpcMethod.STATUS, 0, 0);
    static final RpcQuestion CONSENSUS_STATE = new RpcQuestion(RpcMethod.CONSENSUS_STATE, 0, 0);

    public RpcQuestion {
        boolean valid = method != null
                && switch (method) {
                    case STATUS, CONSENSUS_STATE -> height == 0 && page == 0;
                    case COMMIT -> height >= 0 && page == 0;
                    case VALIDATORS -> height >= 0 && page >= 1 && page <= MOST_PAGES;
                };
        if (!valid) {
            throw new IllegalArgumentException("it is not a valid RPC query");
        }
    }

    /** @param method the name of a {@link RpcMethod} */
    public static RpcQuestion of(String method, long height, int page) {
        return new RpcQuestion(
                Stream.of(RpcMethod.values())
                        .filter(one -> one.name().equals(method))
                        .findFirst()
                        .orElse(null),
                height,
                page);
    }

    String path() {
        return switch (method) {
            case STATUS -> "/status";
            case COMMIT -> "/commit?height=" + height;
            case VALIDATORS ->
                "/validators?" + (height == 0 ? "" : "height=" + height + "&") + "per_page=100&page=" + page;
            case CONSENSUS_STATE -> "/consensus_state";
        };
    }
}
