package io.raftkms.signer.marks.rpc;

/**
 * What a node has answered to an {@link RpcQuestion}; nothing in it has been checked. The body is what the {@link
 * AnswerFilter} kept.
 *
 * @param status of HTTP
 */
public record RpcReply(int status, byte[] body) {}
