package io.raftkms.signer.admin.api;

/**
 * Body of {@code AdminRoute.RELAY_READ}: one question for the node behind a relay.
 *
 * @param port of the node's RPC; the relay reads only a port of the chain's definition
 * @param method with {@code height} and {@code page}, as in {@code RpcQuestion}
 * @param limitMs how long the member waits for the answer
 */
public record RelayReadRequest(
        String relay, int port, String chainId, String method, long height, int page, long limitMs) {}
