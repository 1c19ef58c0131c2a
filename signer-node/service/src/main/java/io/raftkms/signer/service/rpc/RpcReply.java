package io.raftkms.signer.service.rpc;

/**
 * What a node has answered to an {@link RpcQuestion}; nothing in it has been checked.
 *
 * @param status of HTTP
 */
public record RpcReply(int status, byte[] body) {}
