package io.raftkms.signer.marks.rpc;

import io.raftkms.signer.io.ExtraAuthorities;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;

/** Clients of the RPC servers that tests start. */
public final class TestRpc {
    private TestRpc() {}

    public static NodeRpc node(URI base) {
        return node(base, NodeRpc.CALL);
    }

    public static NodeRpc node(URI base, Duration limit) {
        return new NodeRpc(base, ExtraAuthorities.NONE, limit);
    }

    public static ChainRpc chain(String chainId, List<URI> addresses) {
        return chain(chainId, addresses, NodeRpc.CALL);
    }

    public static ChainRpc chain(String chainId, List<URI> addresses, Duration limit) {
        return ChainRpc.of(
                chainId,
                addresses.stream()
                        .distinct()
                        .map(address -> node(address, limit))
                        .toList());
    }

    static NodeAnswer answer(int status, byte[] body) throws IOException {
        return NodeAnswer.read("the node", new RpcReply(status, body), answer -> answer);
    }
}
