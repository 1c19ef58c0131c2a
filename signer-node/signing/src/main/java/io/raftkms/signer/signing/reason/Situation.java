package io.raftkms.signer.signing.reason;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The facts from which {@link ReasonCode#advice} is built.
 *
 * @param configuration the configuration file of the member that gives the advice, ready to be pasted into a shell
 * @param holder the process that has the link
 * @param haltedAt the height that the chain is trying to decide, if the chain is halted: RPC shows it, or the node was
 *     refused and has not asked since
 * @param defined whether the cluster defines the chain, so that commands change it and not edits of files
 * @param network the name of the network that the node has shown, if the chain is not configured for it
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
     * The process that has a link, seen from the member that gives the advice.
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
     * What is known about the request that got no signature.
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

    /** Without a request, as for the error of a link. */
    public Situation(String chainId, String configuration, Holder holder, RpcSituation rpc, OptionalLong haltedAt) {
        this(chainId, configuration, holder, rpc, haltedAt, Request.NONE, false, Optional.empty());
    }

    public Situation about(Request refused) {
        return new Situation(chainId, configuration, holder, rpc, haltedAt, refused, defined, network);
    }

    /** The same for a chain that the cluster defines. */
    public Situation ofDefinedChain() {
        return new Situation(chainId, configuration, holder, rpc, haltedAt, request, true, network);
    }

    /** The same for a node that has shown the network with this name. */
    public Situation ofNetwork(String name) {
        return new Situation(chainId, configuration, holder, rpc, haltedAt, request, defined, Optional.of(name));
    }

    /** A command for the member that gives the advice. */
    String command(String name) {
        return "raftkms " + name + " -c " + configuration;
    }

    /** As {@link #command}, for this chain. */
    String chainCommand(String name) {
        return command(name) + " --chain-id " + chainId;
    }

    /** The command that changes the definition of the chain. */
    String chainSet(String options) {
        return command("chain set " + chainId) + " " + options;
    }

    /**
     * Says how to give the chain a setting.
     *
     * @param options of {@code chain set}, if the cluster defines the chain
     */
    String inChainTable(String setting, String options) {
        return defined
                ? "run: " + chainSet(options)
                : "set " + setting + " in the [[chain]] table on every member, then run on each member: "
                        + command("reload");
    }

    /** Says where to change the address of the node, and how to apply it. */
    String inLinkTable(String change) {
        return inLinkTable(
                change,
                holder.kind() == HolderKind.RELAY ? "--relay " + holder.name() + ":PORT" : "--validator ADDRESS");
    }

    /** @param options of {@code chain set}, if the cluster defines the chain */
    String inLinkTable(String change, String options) {
        if (defined) {
            return change.replaceFirst(",$", "") + ": " + chainSet(options);
        }
        return change
                + switch (holder.kind()) {
                    case THIS_MEMBER -> " in " + configuration + ", then run: " + command("reload");
                    case OTHER_MEMBER -> " in the raftkms.toml of " + holder + ", then run raftkms reload on that"
                            + " member";
                    case RELAY -> " in the relay.toml of " + holder + ", then restart the relay";
                };
    }
}
