package io.raftkms.signer.marks.rpc;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.io.ExtraAuthorities;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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

    /** What one of the validator's own nodes shows while it is deciding this height. */
    public static NodeVotes votes(
            String id, String address, long height, int round, Optional<HeightRoundStep> last, List<String> heard) {
        List<ConsensusState.Vote> votes = Stream.concat(
                        last.stream()
                                .map(at -> new ConsensusState.Vote(address.substring(0, 12), at.round(), at.step())),
                        heard.stream().map(other -> new ConsensusState.Vote(other.substring(0, 12), 0, Step.PREVOTE)))
                .toList();
        return new NodeVotes(
                new NodeStatus(height - 1, Instant.EPOCH, 1, false, address, id),
                new ConsensusState(height, round, 4, address, votes, true),
                address);
    }

    static NodeAnswer answer(int status, byte[] body) throws IOException {
        return NodeAnswer.read("the node", new RpcReply(status, body), answer -> answer);
    }
}
