package io.raftkms.signer.signing.reason;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The facts from which {@link ReasonCode#advice} is built.
 *
 * @param configuration the configuration file of the member that gives the advice
 * @param holder the process that holds the link
 * @param haltedAt the height that the chain is trying to decide, if the chain is halted. A halt is detected through
 *     RPC, or because the node was refused and has not asked since
 * @param defined whether the cluster defines the chain, so that it is changed with commands instead of by editing files
 * @param network the name of the network detected from the node's requests, if the chain is not configured for it
 */
public record Situation(
        String chainId,
        String configuration,
        Holder holder,
        RpcSituation rpc,
        OptionalLong haltedAt,
        Request request,
        boolean defined,
        Optional<String> network) {
    /**
     * The process that holds a link, from the perspective of the member that gives the advice.
     *
     * @param chains for a relay, the chains that its certificate names, as far as they are known
     */
    public record Holder(HolderKind kind, String name, List<String> chains) {
        public Holder(HolderKind kind, String name) {
            this(kind, name, List.of());
        }

        @Override
        public String toString() {
            return (kind == HolderKind.RELAY ? "relay " : "member ") + name;
        }
    }

    /**
     * Details of the request that got no signature.
     *
     * @param asked its position; empty for raw bytes and the public key
     * @param mark the position against which the rule refused it
     * @param onlyNil whether the node's recent votes were mostly for nil, so that they do not confirm a mark
     * @param otherChain the chain that it named, if that is not the chain of the link
     */
    public record Request(
            Optional<HeightRoundStep> asked,
            Optional<HeightRoundStep> mark,
            boolean onlyNil,
            Optional<String> otherChain) {
        public static final Request NONE = new Request(Optional.empty(), Optional.empty(), false, Optional.empty());
    }

    /** Creates a situation without a request, for example for a link error. */
    public Situation(String chainId, String configuration, Holder holder, RpcSituation rpc, OptionalLong haltedAt) {
        this(chainId, configuration, holder, rpc, haltedAt, Request.NONE, false, Optional.empty());
    }

    public Situation about(Request refused) {
        return new Situation(chainId, configuration, holder, rpc, haltedAt, refused, defined, network);
    }

    /** Returns a copy for a chain that is defined in the cluster. */
    public Situation ofDefinedChain() {
        return new Situation(chainId, configuration, holder, rpc, haltedAt, request, true, network);
    }

    /** The command that changes the definition of the chain. */
    Remedy chainSet() {
        return Remedy.run("chain set").with(chainId);
    }

    /** What the node's configuration calls the address on which it waits for its signer. */
    public String signerSetting() {
        return Network.ofNode(network.flatMap(Network::named), chainId).signerSettingName();
    }

    /** What a node needs if it has a network of its own. The signer port has no authentication. */
    String inContainer() {
        return "A node in a container must listen on 0.0.0.0, and its port must be published "
                + (holder.kind() == HolderKind.RELAY ? "on 127.0.0.1 only" : "to the members only");
    }

    /**
     * Returns instructions for changing a setting of the chain.
     *
     * @param options the options for {@code chain set}, used if the chain is defined in the cluster
     */
    Advice inChainTable(String setting, Object... options) {
        return defined
                ? Advice.of("run: ", chainSet().with(options))
                : Advice.of(
                        "set " + setting + " in the [[chain]] table on every member, then run on each member: ",
                        Remedy.run("reload").onEveryMember());
    }

    /** Returns instructions for changing the node's address and applying the change. */
    Advice inLinkTable(String change) {
        return holder.kind() == HolderKind.RELAY
                ? inLinkTable(change, "--relay", Placeholder.PORT.after(holder.name() + ":"))
                : inLinkTable(change, "--validator", Placeholder.ADDRESS);
    }

    /** @param options the options for {@code chain set}, used if the chain is defined in the cluster */
    Advice inLinkTable(String change, Object... options) {
        if (defined) {
            return Advice.of(change.replaceFirst(",$", "") + ": ", chainSet().with(options));
        }
        return switch (holder.kind()) {
            case THIS_MEMBER -> Advice.of(change + " in " + configuration + ", then run: ", Remedy.run("reload"));
            case OTHER_MEMBER ->
                Advice.of(
                        change + " in the raftkms.toml of " + holder + ", then run on that member: ",
                        Remedy.run("reload").onMember(holder.name()));
            case RELAY ->
                Advice.of(
                        change + " in the relay.toml of " + holder + ", then run " + Remedy.named("reload") + " there");
        };
    }
}
