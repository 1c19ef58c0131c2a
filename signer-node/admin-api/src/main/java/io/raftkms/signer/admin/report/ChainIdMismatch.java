package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.OtherChain;
import io.raftkms.signer.config.Suggestion;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// What to do if a node names another chain id. Either the id is wrong, or the address leads to the node of another
/// chain, as on a host with several nodes. No advice here stops a signer.
///
/// The first row that applies:
///
/// | if                                         | advice                                         |
/// |--------------------------------------------|------------------------------------------------|
/// | the cluster has a chain with the node's id | correct the address; a rename would be refused |
/// | the two ids are similar                    | rename, or else correct the address            |
/// | otherwise                                  | correct the address, or else rename            |
///
/// @param reported the id that the node names
/// @param configured whether the cluster has a chain with that id
@NullMarked
public record ChainIdMismatch(String chainId, String reported, boolean configured) {
    /** Comes before the advice while the old signer is taken to run. */
    public static final String KEEP_SIGNER = "Keep the old signer running. ";

    private static final String OR_IF = "\nIf ";

    /** For a defined chain whose key does not sign here yet. */
    public static Advice ofRpc(String chainId, OtherChain seen, boolean configured) {
        return new ChainIdMismatch(chainId, seen.reported(), configured).beforeTakeOver(otherRpc(chainId, seen));
    }

    /** For a defined chain whose key is enrolled. A rename seals the key, so the operator decides. */
    static Advice ofRpcAfterTakeOver(String chainId, OtherChain seen, boolean configured) {
        Advice otherRpc = otherRpc(chainId, seen);
        Advice advice =
                configured ? otherRpc : new ChainIdMismatch(chainId, seen.reported(), false).eitherCause(otherRpc);
        return inOneLine(advice.map(Remedy::asOptional));
    }

    private static Advice otherRpc(String chainId, OtherChain seen) {
        Remedy set = Remedy.run("chain set").with(chainId);
        return seen.relayed()
                ? Advice.of(
                        "give the RPC port of the node of " + chainId + ": ", set.with("--relay-rpc", Placeholder.PORT))
                : Advice.of("give the RPC address of a node of " + chainId + ": ", set.with("--rpc", Placeholder.URL));
    }

    /** @param otherAddress how to read the right node; begins in lower case */
    public Advice beforeTakeOver(Advice otherAddress) {
        return configured
                ? Advice.of(
                        "The cluster has the chain " + reported + " too, and this is probably its node. In that case, ",
                        otherAddress,
                        OR_IF + "you have added " + chainId + " by mistake, remove it: ",
                        Remedy.run("chain remove").with(chainId).asOptional())
                : eitherCause(otherAddress);
    }

    /**
     * For a node that asks a link of a defined chain for another chain. A rename seals the key, so the operator decides.
     *
     * @param otherAddress how to dial the right node; begins in lower case
     */
    Advice ofRequests(Advice otherAddress) {
        Advice advice = configured
                ? Advice.of(
                        "a node of " + reported + " listens on the signer port of another chain. Give each node the"
                                + " address of its own chain. To see that of " + reported + ", run: ",
                        Remedy.run("chain show").with(reported))
                : eitherCause(otherAddress);
        return inOneLine(advice.map(Remedy::asOptional));
    }

    /** Whether a member has a chain with this id that is not removed. */
    static boolean isConfigured(ClusterReport report, String id) {
        return report.assessment().evidence().stream()
                .anyMatch(chain -> chain.id().equals(id)
                        && (chain.isDefined() || !chain.held().isEmpty()));
    }

    /** The status has one line for a piece of advice. A semicolon does not change the command before it. */
    static Advice inOneLine(Advice advice) {
        return advice.mapText(text -> text.replace(OR_IF, "; if "));
    }

    private Advice eitherCause(Advice otherAddress) {
        Advice wrongId = Advice.of(
                reported + " is your validator's chain, correct the id: ",
                Remedy.run("chain rename").with(chainId, reported));
        Advice wrongNode = Advice.of("that node belongs to another chain, ", otherAddress);
        return Suggestion.nearest(chainId, List.of(reported)).isPresent()
                ? Advice.of("If ", wrongId, OR_IF, wrongNode.map(Remedy::asOptional))
                : Advice.of("If ", wrongNode, OR_IF, wrongId.map(Remedy::asOptional));
    }
}
