package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.SigningTwice;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.marks.rpc.ChainSignatures;
import io.raftkms.signer.signing.reason.HeightLookup;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Words the findings about a mark: that it is below a signature, or on which {@link Ground} the key signs above it. */
@NullMarked
final class MarkAdvice {
    static final Advice NEWEST_BLOCK =
            Advice.of("Give the chain's newest block with --height, and not the height at which it waits.");

    private static final String IMPORT = "import the state file of the signer that ran last";

    private static final String READ_EVERY_NODE =
            "Start each of your nodes and its relay, wait until the node is in sync"
                    + " and connected to the other validators, and repeat the command. Add --rpc for each of your nodes that the chain's settings do not"
                    + " read. Restart a node that still reports the key from before a rotation.";

    private static final String AWAIT_OTHER_VOTES =
            "Connect your node to the other validators, wait until they have voted, and repeat the command.";

    private static final String ONLY_AN_OVERRIDE =
            "\nIf that is impossible, only an override can replace this evidence, and the"
                    + " validator can double-sign if you are wrong. ";

    private static final String CONDITIONS_OF_OVERRIDE = "Make sure that a lost node never starts again, and ask the"
            + " other validators whether /consensus_state on their nodes has a vote of this key. Only if no node has such"
            + " a vote, and the key has never signed a later height under this chain id, run this command, and keep every --rpc that you gave: ";

    private MarkAdvice() {}

    /** @param doubts see {@link OpenVotes#doubts} */
    static String mayHoldVote(List<String> doubts, long height) {
        return "a node that may hold the key's last vote does not show its votes for height " + height + ": "
                + String.join("; ", doubts);
    }

    /** @param next what to do once no other signer runs */
    static Failure belowSignature(KeyId key, ChainProbe.Signature found, HeightRoundStep mark, Advice next) {
        String seen = "the commit of block " + found.at().height() + " on chain " + key.chainId()
                + " contains a signature from "
                + ConsensusAddress.of(key.publicKey()).hex() + ChainSignatures.caveat(found.onlyClaimed()) + " at node "
                + found.node();
        return below(key, seen, mark, next);
    }

    static Failure belowVote(Proposal proposal, OpenVotes.Vote vote, HeightRoundStep mark) {
        String id = proposal.key.chainId();
        Advice distrust = Advice.of(
                "\nIf you know that the node behind the relay is wrong, stop reading the relays' nodes: ",
                Remedy.run("chain set").with(id, "--no-relay-rpc").asOptional());
        return below(
                proposal.key,
                "node " + vote.node() + " of chain " + id + " has a vote by " + proposal.guards.address() + " at "
                        + vote.at(),
                mark,
                Advice.of(
                        afterVote(proposal.intent, proposal.facts, vote.at()),
                        vote.trusted() ? Advice.NONE : distrust));
    }

    private static Failure below(KeyId key, String found, HeightRoundStep mark, Advice next) {
        String start =
                mark.equals(HeightRoundStep.ZERO) ? "start as if it had never signed" : "sign above " + mark.asMark();
        return Failure.of(
                MessageCode.MARK_BELOW_SIGNATURE,
                found + ", but the key would " + start + ", and could double-sign at that height; nothing was changed",
                Advice.of("stop every other signer of the key; then ", next)
                        .after(Remedy.stopOtherSigner(key.chainId())));
    }

    static ChainGuards.HaltWarning nodeWaits(long asked, HeightRoundStep mark) {
        return new ChainGuards.HaltWarning(
                "the node has asked for nothing above height " + asked + ", and the key would sign only above "
                        + mark.height() + ". If the chain needs this validator's vote, it stays halted.",
                true);
    }

    static Failure heightOfNode(MessageCode code, Proposal proposal, String first) {
        boolean overrides = proposal.has(Statement.IGNORE_RPC);
        return Failure.of(
                code,
                "--chain-waits --yes needs --height, because a node may be stuck at an earlier height than the chain",
                Advice.of(
                        first + "Look up the chain's newest block in a block explorer. ",
                        overrides
                                ? "Only if the key has never signed above that block under this chain id, run: "
                                : "Then run: ",
                        Remedy.run("state raise")
                                .chain(proposal.key.chainId())
                                .with("--height", Placeholder.HEIGHT, "--chain-waits")
                                .withIf(overrides, "--ignore-rpc")));
    }

    /** Leaves the chain's other keys alone: they may sign here, or be paused because they sign elsewhere. */
    static Remedy forKey(Remedy command, Proposal proposal) {
        KeyId key = proposal.key;
        return command.chain(key.chainId())
                .withIf(
                        proposal.facts.hasOtherKeyOn(key),
                        "--public-key",
                        key.publicKey().hex());
    }

    static String tooFewVotes(long height, long unheard, long total) {
        return "none of your nodes shows enough votes of other validators at height " + height + ": the votes of "
                + percent(unheard, total) + " of the voting power are missing. A node that is cut off from the other"
                + " validators cannot show a vote of the key that it has forgotten";
    }

    /** Rounds up, so that 0 % means nobody. */
    private static String percent(long part, long total) {
        return (long) Math.ceil(100.0 * part / total) + " %";
    }

    /** What the operator must know before the key signs on this ground. */
    static Optional<String> caveat(Ground ground, long height) {
        return switch (ground) {
            case Ground.StateFile(List<String> unread) ->
                unread.isEmpty() ? Optional.empty() : Optional.of(mayHoldVote(unread, height));
            case Ground.NetworkHeard(long unheard, long total, boolean soleValidator) ->
                Optional.of((soleValidator
                                ? "the key is the chain's sole validator, so only its own nodes were read"
                                : "the votes of " + percent(unheard, total) + " of the voting power are missing")
                        + ". A node that is down or cut off can still hold a vote of the key. "
                        + SigningTwice.from(height));
            case Ground.OperatorsWord _ ->
                word(ground, height).map(override -> override + ". " + SigningTwice.from(height));
            case Ground.Settled _, Ground.Missing _ -> Optional.empty();
        };
    }

    /** Present for an override. The output and the audit log get this sentence. */
    static Optional<String> word(Ground ground, long height) {
        return ground instanceof Ground.OperatorsWord word
                ? Optional.of("the key may sign at height " + height + " because of an override. Its earlier votes"
                        + " were not checked in full: " + word.unchecked())
                : Optional.empty();
    }

    /**
     * The refusal, with the next safe step. No override is offered while a node is further or still learns votes.
     *
     * @param again the command without a height
     * @param override the command with the override
     * @param open the height at which the key would sign
     */
    static Failure refusal(Ground.Missing missing, Remedy again, Remedy override, long open) {
        String lookup = override.placeholders().contains(Placeholder.HEIGHT) ? HeightLookup.ofBlockBefore(open) : "";
        Advice lastResort = Advice.of(ONLY_AN_OVERRIDE + lookup + CONDITIONS_OF_OVERRIDE, override.asOptional());
        Advice next = switch (missing.gap()) {
            case NODE_AHEAD ->
                Advice.of(
                        "The key may have voted at the later height. Check the chain's height in a block explorer, and use"
                                + " a node that has its newest block: ",
                        again.with("--rpc", Placeholder.URL));
            case VOTES_HIDDEN ->
                Advice.of(
                        "Give the address of another node with --rpc. If you have no other node, and you know"
                                + " that the key has never signed at or above that height under this chain id, add --ignore-rpc.");
            case NODE_UNREAD -> Advice.of(READ_EVERY_NODE, lastResort);
            case VALIDATORS_UNREAD -> Advice.of("Repeat the command.", lastResort);
            case NO_BLOCK ->
                Advice.of(
                        "On a chain with an initial_height above 1, no node can list the validators before the first"
                                + " block. So give the newest state file of the signer that ran last.",
                        lastResort);
            case TOO_FEW_VOTES -> Advice.of(AWAIT_OTHER_VOTES, lastResort);
            case STILL_CHANGING -> Advice.of("Repeat the command.");
        };
        return Failure.of(MessageCode.WATCH_NOT_DONE, missing.observed(), next);
    }

    static Remedy raise(String chainId, HeightRoundStep mark) {
        return Remedy.run("state raise")
                .chain(chainId)
                .with("--height", mark.height())
                .withIf(!mark.endsHeight(), "--round", mark.round(), "--step", mark.step());
    }

    /** The advised mark has no margin, because the chain may wait for this validator at the next height. */
    static Advice afterSignature(Proposal proposal, ChainProbe.Signature found) {
        KeyId key = proposal.key;
        Optional<KeyState> state = proposal.before;
        if (state.filter(one -> !one.sealed()).isEmpty()) {
            return Advice.of(
                    IMPORT + ". If that file is lost, let RPC find the mark: ",
                    Remedy.run("chain take-over").with(key.chainId()));
        }
        String lowered = state.get().lowering().isEmpty()
                ? ""
                : " If the chain was restarted at a lower height, `rpc` and every relay must lead to a node of the restarted chain.";
        return Advice.of(
                IMPORT + " (with --raise)." + lowered + " If that file is lost, run: ",
                Remedy.run("state raise").chain(key.chainId()).with("--height", found.newest()));
    }

    /** Only the operator can know whether the vote was the key's last, so the command is optional. */
    private static Advice afterVote(Intent intent, Facts facts, HeightRoundStep vote) {
        Optional<KeyState> state = facts.ledger().key(intent.key());
        if (state.filter(one -> one.sealed() || one.lacksStateFile()).isPresent()) {
            return Advice.of(IMPORT);
        }
        boolean overrides = state.isPresent()
                && (intent.has(Statement.IGNORE_RPC)
                        || (intent.has(Statement.CHAIN_WAITS)
                                && facts.chain().openVotes().listsNoValidatorsAt(vote.height())));
        // After a plain raise, the key signs nothing until the chain has confirmed the mark.
        boolean opensHeight = state.isEmpty() || intent.has(Statement.CHAIN_WAITS);
        Object height = opensHeight ? Placeholder.HEIGHT : vote.height();
        Remedy remedy = state.isEmpty()
                ? Remedy.run("state init")
                        .chain(intent.chainId())
                        .with("--height", height, "--round", vote.round(), "--step", vote.step())
                : Remedy.run("state raise")
                        .chain(intent.chainId())
                        .with("--height", height, "--round", vote.round(), "--step", vote.step())
                        .withIf(intent.has(Statement.CHAIN_WAITS), "--chain-waits")
                        .withIf(overrides, "--ignore-rpc");
        return Advice.of(
                IMPORT + ". If that file is lost, make sure that the key has signed nothing after this vote. ",
                overrides ? "If it has, the validator can double-sign. " : "",
                opensHeight ? HeightLookup.ofVoteAt(vote.height()) : "",
                overrides ? "Then use this override: " : "Then run: ",
                remedy.asOptional(),
                facts.chain().hasGivenNodes() && state.isPresent() ? "\nKeep every --rpc that you gave." : "");
    }
}
