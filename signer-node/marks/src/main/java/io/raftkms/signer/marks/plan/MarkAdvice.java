package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.report.HandedOverMarks;
import java.util.List;
import java.util.Optional;

/** What to do about a mark that is below a signature, once no other signer runs. */
final class MarkAdvice {
    private static final int QUIET_BLOCKS = 3;
    private static final String IMPORT = "import the state file of the signer that ran last";

    /** What to do about {@link #mayHoldVote}. The command that does without the node follows. */
    static final String READ_EVERY_NODE = "Start that node and its relay, or wait until it is in sync, and repeat the"
            + " command. Add --rpc for each of your nodes that the chain's settings do not read. Restart a node that"
            + " still reports the key from before a rotation.\nYou can do without a node if it does not exist, or if"
            + " /consensus_state on its host has no vote of this key. If the node is lost for good, make sure that it never"
            + " starts again, and that no other validator has received a vote of this key for that height. Then run this"
            + " command for the chain's last block, and keep every --rpc that you gave: ";

    private MarkAdvice() {}

    /** @param doubts see {@link OpenVotes#doubts} */
    static String mayHoldVote(List<String> doubts, long height) {
        return "a node that may hold the key's last vote does not show its votes for height " + height + ": "
                + String.join("; ", doubts);
    }

    /** The way past a node behind a relay whose word is wrong. */
    static Advice distrust(String chainId) {
        return Advice.of(
                "If you know that the node behind the relay is wrong, stop reading the relays' nodes: ",
                Remedy.run("chain set").with(chainId, "--no-relay-rpc").asOptional());
    }

    /** A stuck node looks like a halted chain, so no mark is advised while another node is further. */
    static Failure nodeIsAhead(List<String> ahead, long height, Remedy withOtherNode) {
        return Failure.of(
                MessageCode.WATCH_NOT_DONE,
                "the chain may not be halted at height " + height + ": " + String.join("; ", ahead),
                Advice.of(
                        "The key may have voted at the later height. Check the chain's height in a block explorer, and use"
                                + " a node that has its newest block: ",
                        withOtherNode));
    }

    static Remedy raise(String chainId, HeightRoundStep mark) {
        return Remedy.run("state raise")
                .chain(chainId)
                .with("--height", mark.height())
                .withIf(!mark.endsHeight(), "--round", mark.round(), "--step", mark.step());
    }

    /** The advised mark has no margin, because the chain may wait for this validator at the next height. */
    static Advice afterSignature(KeyId key, Facts facts, ChainProbe.Signature found) {
        LedgerState ledger = facts.ledger();
        Optional<KeyState> state = ledger.key(key);
        if (state.isEmpty() && facts.home().get().isGrown(key)) {
            return afterGrowth(key);
        }
        if (state.filter(one -> !one.sealed()).isEmpty()
                && (ledger.hasConfirmations() || ledger.keys().isEmpty())) {
            return Advice.of(
                    IMPORT + ". If that file is lost, let RPC find the mark: ",
                    Remedy.run("chain take-over").with(key.chainId()));
        }
        if (state.filter(KeyState::sealed).isPresent()) {
            return Advice.of(IMPORT + ". If that file is lost, leave the key sealed here");
        }
        // Right above such a mark the key signs at once, so the other signer must have stopped some blocks ago.
        boolean atOnce = state.isEmpty() || ledger.version() < KnownVersions.firstWithUnconfirmedMarks();
        if (atOnce && found.newest() - found.at().height() < QUIET_BLOCKS) {
            return Advice.of(IMPORT + ". If that file is lost, wait for " + QUIET_BLOCKS
                    + " new blocks, and run this command again");
        }
        if (state.isEmpty()) {
            return Advice.of(
                    IMPORT + ". If that file is lost, run: ",
                    Remedy.run("state init").chain(key.chainId()).with("--height", found.newest()));
        }
        String lowered = state.get().lowering().isEmpty()
                ? ""
                : " If the chain was restarted at a lower height, `rpc` and every relay must lead to a node of the restarted chain.";
        return Advice.of(
                IMPORT + " (with --raise)." + lowered + " If that file is lost, run: ",
                Remedy.run("state raise").chain(key.chainId()).with("--height", found.newest()));
    }

    /** A grown cluster takes no mark without the file that the growth wrote. */
    private static Advice afterGrowth(KeyId key) {
        return Advice.of(
                "give the state file of the signer that ran last, beside the file that the growth wrote: ",
                Remedy.run("state import")
                        .chain(key.chainId())
                        .with(HandedOverMarks.handedOverFile(key), Placeholder.STATE_FILE),
                ". If that file is lost, take the chain over again on the single member, and repeat the growth");
    }

    /** Only the operator can know whether the vote was the key's last, so the command is optional. */
    static Advice afterVote(Intent intent, Facts facts, HeightRoundStep vote) {
        Optional<KeyState> state = facts.ledger().key(intent.key());
        if (state.isEmpty() && facts.home().get().isGrown(intent.key())) {
            return afterGrowth(intent.key());
        }
        if (state.filter(one -> one.sealed() || one.lacksStateFile()).isPresent()) {
            return Advice.of(IMPORT);
        }
        Remedy remedy = state.isEmpty()
                ? Remedy.run("state init")
                        .chain(intent.chainId())
                        .with("--height", vote.height(), "--round", vote.round(), "--step", vote.step())
                : raise(intent.chainId(), vote)
                        .withIf(intent.has(Statement.CHAIN_WAITS), "--chain-waits")
                        .withIf(intent.has(Statement.IGNORE_RPC), "--ignore-rpc");
        return Advice.of(
                IMPORT
                        + ". If that file is lost, make sure that the key has signed nothing after this vote. Then run: ",
                remedy.asOptional(),
                facts.chain().hasGivenNodes() && state.isPresent() ? "\nKeep every --rpc that you gave." : "");
    }
}
