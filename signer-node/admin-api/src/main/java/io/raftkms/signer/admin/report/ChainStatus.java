package io.raftkms.signer.admin.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkms.consensus.message.Problem;
import io.raftkms.signer.admin.api.ChainUpgrade;
import io.raftkms.signer.admin.api.JailDistance;
import io.raftkms.signer.admin.api.RemedyReport;
import java.util.List;
import java.util.Objects;

/**
 * A chain's line in the status. The JSON form is final: fields may be added, but never changed or removed.
 *
 * @param state the {@link ChainState#word}
 * @param canSign whether a vote that arrived now would be signed; also true while no node asks
 * @param position the last position that was signed, or the mark from which signing begins; null if no key is enrolled
 * @param lastSignedMs age of the last signature; null if no running member or relay has sent one since its start
 * @param missedBlocks how many of the last {@code checkedBlocks} commits lack the validator's vote; null without RPC,
 *     and while RPC fails or may be stuck
 * @param nodes the hosts of the chain's validator nodes
 * @param reason the {@link io.raftkms.signer.signing.reason.ReasonCode#word} of the refusal or link error behind the
 *     state; null if there is none
 * @param headline the cause in a few words; null while the chain signs
 * @param cause why the chain does not sign; null while it signs
 * @param next what to do, with the command last; null while the chain signs
 * @param remedies the steps of {@code next}, in order
 * @param links those of the members and relays that answer
 * @param nextKey the address of the key of a pending rotation; else null, and absent from the JSON
 * @param network the name in the chain's setting; else null, and absent from the JSON
 * @param addresses the validator's address for each of the chain's keys
 * @param rpcTrouble why the leader cannot read the chain's RPC; else null, and absent from the JSON
 * @param code that of the problem, which can say more than the state; null while the chain signs, unless it {@link
 *     #votesNil}
 * @param waits whether the chain has no use for a vote now, so that none is lost although nothing is signed
 * @param losesVotes whether the chain is {@code DOWN} for a fault that costs votes now, or may do so
 * @param missedCause the measured cause of most of the latest misses, while blocks are missed; else absent from the JSON
 * @param newestBlock the height of the newest block that RPC shows; absent from the JSON while RPC fails
 * @param slashing the distance to jail; absent from the JSON unless it is known
 * @param atRisk whether the validator is jailed or near jail, or has missed a fifth of the checked blocks, even if it signs
 * @param upgrade the chain's next one; absent from the JSON unless it is known
 */
public record ChainStatus(
        String chainId,
        String state,
        boolean canSign,
        String position,
        Long lastSignedMs,
        Long missedBlocks,
        Long checkedBlocks,
        List<String> nodes,
        String reason,
        String headline,
        String cause,
        String next,
        List<RemedyReport> remedies,
        List<Link> links,
        @JsonInclude(JsonInclude.Include.NON_NULL) String nextKey,
        @JsonInclude(JsonInclude.Include.NON_NULL) String network,
        List<Address> addresses,
        @JsonInclude(JsonInclude.Include.NON_NULL) String rpcTrouble,
        String code,
        boolean waits,
        boolean losesVotes,
        @JsonInclude(JsonInclude.Include.NON_NULL) String missedCause,
        @JsonInclude(JsonInclude.Include.NON_NULL) Long newestBlock,
        @JsonInclude(JsonInclude.Include.NON_NULL) JailDistance slashing,
        boolean atRisk,
        @JsonInclude(JsonInclude.Include.NON_NULL) ChainUpgrade upgrade) {
    public ChainStatus {
        addresses = addresses == null ? List.of() : addresses;
        remedies = remedies == null ? List.of() : remedies;
    }

    /**
     * A consensus address.
     *
     * @param hex as nodes show it
     * @param bech32 as explorers show it; null if the chain's prefix is unknown
     */
    public record Address(String hex, String bech32) {}

    /**
     * A row of the table of links; {@link LinkFacts} describes the other fields.
     *
     * @param holder the member or relay; differs between two copies of one relay
     * @param host of the validator node
     */
    public record Link(
            String holder,
            String host,
            String validator,
            String state,
            long sinceSeconds,
            Double roundTripMs,
            String lastAsked,
            String lastError) {}

    public ChainState chainState() {
        return ChainState.ofWord(state);
    }

    /** The addresses as explorers show them; empty if the chain's prefix is unknown. */
    public List<String> bech32Addresses() {
        return addresses.stream().map(Address::bech32).filter(Objects::nonNull).toList();
    }

    /** Whether a recent vote was signed, and nothing has gone wrong since. */
    @JsonProperty("signs")
    public boolean signs() {
        return chainState() == ChainState.SIGNING;
    }

    /** The state for people. */
    @JsonProperty("label")
    public String label() {
        if (ProblemKind.RESUMED.word().equals(code)) {
            return "resumed";
        }
        return votesNil() ? "voting nil" : chainState().label();
    }

    /** Whether the votes are signed, but all recent ones are for nil instead of the block. */
    boolean votesNil() {
        return ProblemKind.NIL_VOTES.word().equals(code);
    }

    boolean missesBlocks() {
        return ProblemKind.MISSED_BLOCKS.word().equals(code);
    }

    /** See {@link ChainState#retired}. */
    @JsonProperty("retired")
    public boolean retired() {
        return chainState().retired();
    }

    /** {@code SIGNING: CHAIN at POSITION}, or {@code NOT SIGNING: CAUSE: ADVICE}. */
    public String sentence() {
        return signs()
                ? "SIGNING: " + chainId + " at " + position + (votesNil() ? ", but only votes for nil" : "")
                : "NOT SIGNING: " + cause + ": " + next;
    }

    /** Only for a chain that does not sign. */
    public Problem why() {
        return ProblemReport.read(code, headline, cause, RemedyReport.advice(next, remedies))
                .ofChain(chainId);
    }
}
