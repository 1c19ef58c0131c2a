package io.raftkms.signer.marks.rpc;

import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One of the few reads that raftkms makes of a node. CometBFT also writes through GET, so a relay is never sent a path: it
 * builds the path from these values. The constructor throws {@link IllegalArgumentException}.
 *
 * @param height 0 if the method has none, and for the validators of the next block
 * @param page of the validators, from 1; 0 for the other methods
 * @param address upper-case hex; empty if the method has none
 */
public record RpcQuestion(RpcMethod method, long height, int page, String address) {
    static final int MOST_PAGES = 100;

    private static final String INVALID = "it is not a valid RPC query";
    private static final Pattern ADDRESS = Pattern.compile("([0-9A-F]{2}){20,32}");

    public static final RpcQuestion STATUS = new RpcQuestion(RpcMethod.STATUS, 0, 0);
    static final RpcQuestion CONSENSUS_STATE = new RpcQuestion(RpcMethod.CONSENSUS_STATE, 0, 0);

    public RpcQuestion {
        boolean valid = method != null
                && (method.hasAddress() ? ADDRESS.matcher(address).matches() : address.isEmpty())
                && switch (method) {
                    case STATUS,
                            CONSENSUS_STATE,
                            SLASHING_PARAMS,
                            SIGNING_INFO,
                            OPERATOR,
                            STAKING_RECORD,
                            CONSUMER_PORT,
                            UPGRADE_PLAN -> height == 0 && page == 0;
                    case COMMIT -> height >= 0 && page == 0;
                    case VALIDATORS -> height >= 0 && page >= 1 && page <= MOST_PAGES;
                };
        if (!valid) {
            throw new IllegalArgumentException(INVALID);
        }
    }

    public RpcQuestion(RpcMethod method, long height, int page) {
        this(method, height, page, "");
    }

    /** @param method the name of a {@link RpcMethod} that has no address */
    public static RpcQuestion of(String method, long height, int page) {
        return new RpcQuestion(methodNamed(method), height, page);
    }

    static RpcMethod methodNamed(String name) {
        return Stream.of(RpcMethod.values())
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(INVALID));
    }

    String path() {
        return switch (method) {
            case STATUS -> "/status";
            case COMMIT -> "/commit?height=" + height;
            case VALIDATORS ->
                "/validators?" + (height == 0 ? "" : "height=" + height + "&") + "per_page=100&page=" + page;
            case CONSENSUS_STATE -> "/consensus_state";
            case SLASHING_PARAMS -> "/abci_query?path=%22/cosmos.slashing.v1beta1.Query/Params%22";
            case SIGNING_INFO -> stored("slashing", 0x01);
            case OPERATOR -> stored("staking", 0x22);
            case STAKING_RECORD -> stored("staking", 0x21);
            case CONSUMER_PORT -> "/abci_query?path=%22/store/ccvconsumer/key%22&data=0x00";
            case UPGRADE_PLAN -> "/abci_query?path=%22/cosmos.upgrade.v1beta1.Query/CurrentPlan%22";
        };
    }

    /**
     * Reads a key of a module's store, as the Cosmos SDK has built them since 0.43. The module's own query would need the chain's
     * bech32 prefix, which is often unknown.
     */
    private String stored(String module, int prefix) {
        return String.format(
                Locale.ROOT,
                "/abci_query?path=%%22/store/%s/key%%22&data=0x%02X%02X%s",
                module,
                prefix,
                address.length() / 2,
                address);
    }
}
