package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.signer.admin.api.SigningTwice;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** What an operator should know about a proposal, although it is no evidence of a danger. */
@NullMarked
final class Remarks {
    private Remarks() {}

    static void addTo(Proposal proposal) {
        Optional<KeyState> before = proposal.before;
        if (proposal.source == Proposal.Source.HEIGHT
                && proposal.commands().stream().anyMatch(Command.Enrol.class::isInstance)
                && before.filter(key -> key.paused() && key.unused() && !key.sealed())
                        .isPresent()) {
            proposal.notes.add(Advice.of(
                    "warning: the key is paused. If an interrupted enrollment left it paused, run: ",
                    Remedy.run("resume").chain(proposal.key.chainId()).asOptional()));
        }
        if (proposal.announced.isPresent() && proposal.enters()) {
            // The raise that follows may ask nothing, so its warning must come before this plan's last question.
            long open = proposal.mark().nextHeight();
            proposal.say("warning: --chain-waits lets the key sign at height " + open + ". " + SigningTwice.from(open));
        }
        if (!proposal.isFirst()
                || proposal.wasInUse()
                || !proposal.source.replacesMark()
                || proposal.commands().stream().allMatch(Command.Raise.class::isInstance)) {
            return;
        }
        before.ifPresent(key -> onSeal(proposal, key));
        if (!proposal.intent.takeOver()) {
            proposal.facts.holders().get().unusable().ifPresent(why -> proposal.say("warning: " + why.detail()));
        } else if (proposal.enters()) {
            onTakeOver(proposal);
        }
    }

    /** For the last line of {@code state init}. */
    static Optional<String> onResult(Proposal proposal) {
        boolean untrusted = proposal.enters()
                && !proposal.replacesSigner
                && !proposal.opens()
                && proposal.source == Proposal.Source.HEIGHT;
        return Optional.of("the key may have voted above this mark, so it signs only after new blocks."
                        + " If the chain waits for this validator, start the node, and run `"
                        + Remedy.named("state raise") + "` with the same options and --chain-waits")
                .filter(_ -> untrusted);
    }

    private static void onTakeOver(Proposal proposal) {
        String id = proposal.key.chainId();
        ChainProbe chain = proposal.chain;
        chain.mismatch()
                .filter(seen -> !TakeOverChecks.refusesOtherChain(proposal, seen))
                .ifPresent(seen -> proposal.notes.add(Advice.of(
                        "warning: " + seen.seen().seen(id) + ". Check the chain id before you go on. ",
                        new TakeOverAdvice(proposal).afterMismatch(seen))));
        proposal.facts.holders().get().notes().forEach(proposal::say);
        // A jailed or new validator is not in the set either.
        boolean inactive = chain.validators()
                .found()
                .filter(set -> !set.contains(proposal.guards.address()))
                .isPresent();
        if (inactive && TakeOverChecks.otherActiveKey(proposal).isEmpty()) {
            proposal.notes.add(inactive(proposal));
        }
        if (proposal.source == Proposal.Source.STATE_FILE && proposal.opening.isEmpty()) {
            chain.dependence()
                    .found()
                    .ifPresent(why -> proposal.say("warning: " + id + " may need this validator: " + why
                            + ". If the chain halts, repeat this command with --chain-waits."));
        }
        if (proposal.needsRpc() && chain.dependence() instanceof Evidence.Absent) {
            proposal.say(id + " is at height " + proposal.newest
                    + ", and its recent commits have more than two thirds of the voting power without this key");
        }
    }

    static Advice inactive(Proposal proposal) {
        String address = proposal.guards.address();
        boolean ofNode = proposal.chain
                .status()
                .found()
                .filter(node -> node.validator().equals(address))
                .isPresent();
        return Advice.of("warning: the key " + address + " is not an active validator of " + proposal.key.chainId()
                + (ofNode ? ", although the RPC node uses it" : "")
                + ". Unless your validator is jailed or new, this is the wrong key"
                + (proposal.source == Proposal.Source.NEW_CHAIN ? "." : ", and you still need the old signer."));
    }

    /**
     * A node that syncs again looks like a chain that was reset, so only an operator can lower the mark. A pause outlives the
     * seal, and resuming is safe while the key is sealed. The pause for a second signer is left to a later resumption, which
     * searches the chain.
     */
    private static void onSeal(Proposal proposal, KeyState sealed) {
        if (proposal.looksReset()) {
            proposal.notes.add(Advice.of(
                    "warning: the key is sealed at height " + sealed.mark().height() + ", but RPC shows "
                            + proposal.key.chainId() + " at height "
                            + proposal.rpcHeight().orElseThrow()
                            + ". The key will not sign below the seal. If the RPC node is only behind, use another node."
                            + " If the chain was reset, you can wait until it has passed the seal. Otherwise the key"
                            + " may sign those heights twice. " + SigningTwice.SLASHING
                            + " To accept that risk, stop the old signer, and take the chain over with"
                            + " --old-signer-stopped and --no-wait. Then run these commands on the"
                            + " leader, with the chain's height three blocks after that stop. If the chain waits for"
                            + " you, give the last position that the old signer signed on it instead:\n  ",
                    MarkAdvice.forKey(Remedy.run("pause"), proposal),
                    "\n  ",
                    MarkAdvice.forKey(Remedy.run("state lower"), proposal)
                            .with("--height", Placeholder.HEIGHT, "--forget-recent")
                            .onLeader(),
                    "\n  ",
                    MarkAdvice.forKey(Remedy.run("resume"), proposal)));
        }
        if (proposal.enters()
                && sealed.paused()
                && !sealed.pause().orElseThrow().copiedKey()) {
            proposal.notes.add(Advice.of(
                    "warning: the key is also paused, and would stay paused. To sign without a delay, first run: ",
                    MarkAdvice.forKey(Remedy.run("resume"), proposal)));
        }
    }
}
