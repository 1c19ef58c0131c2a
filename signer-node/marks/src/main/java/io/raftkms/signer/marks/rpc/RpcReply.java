package io.raftkms.signer.marks.rpc;

/**
 * What a node has answered to an {@link RpcQuestion}; nothing in it has been checked. The body is what the {@link
 * AnswerFilter} kept or, from an older relay, all that the node sent.
 *
 * @param status of HTTP
 */
public record RpcReply(int status, byte[] body) {}
