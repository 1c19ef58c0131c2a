package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.HorcruxCosigners;
import io.raftkms.signer.admin.api.ShownPosition;
import io.raftkms.signer.admin.api.SigningTwice;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.report.ChainIdMismatch;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Words the findings about one proposal. */
@NullMarked
final class Wording {
    private static final String IF_OTHER_FILE =
            " If that file is of another key or chain, repeat the command with the override"
                    + " --ignore-higher-state. If it is not, the override lets the key sign those heights twice. "
                    + SigningTwice.SLASHING;

    private final Proposal proposal;
    private final TakeOverAdvice ways;
    private final String id;

    Wording(Proposal proposal) {
        this.proposal = proposal;
        this.ways = new TakeOverAdvice(proposal);
        this.id = proposal.key.chainId();
    }

    /** Why the command ends, if nothing waives the finding. */
    Failure refusal(Finding finding) {
        return switch (finding) {
            case Finding.HomeObjects(Failure why) -> why;
            case Finding.KeyUnusable(Failure why) -> why;
            case Finding.NodeUnreachable(Failure why) -> why;
            case Finding.RemoteUnsealing(String leader) -> Failure.of(MessageCode.NOT_THE_LEADER, leader);
            case Finding.RecoveryPending _ ->
                Failure.of(
                        proposal.intent.claim() instanceof Claim.Resumption
                                ? MessageCode.PAUSE_REFUSED
                                : MessageCode.ENROLMENT_ELSEWHERE,
                        "the recovery of chain " + id + " is not finished",
                        recover());
            case Finding.FileAtSeal _ -> fileAtSeal();
            case Finding.LedgerRefuses refused -> ledger(refused);
            case Finding.MayBeInterrupted(String why) -> refusal(new Finding.RpcFails(why));
            case Finding.RpcFails(String why) -> noTakeOver(id + " cannot be read: " + why, ways.afterRpcFailure());
            case Finding.WrongChain(ChainProbe.Mismatch mismatch) ->
                noTakeOver(
                        mismatch.seen().seen(id),
                        Advice.of(
                                proposal.has(Statement.OLD_SIGNER_STOPPED) ? "" : ChainIdMismatch.KEEP_SIGNER,
                                ways.afterMismatch(mismatch)));
            case Finding.WrongKey(String ofNode) ->
                noTakeOver(
                        "the key " + proposal.guards.address() + " is not an active validator of " + id
                                + ", but the RPC node votes with the key " + ofNode,
                        Advice.of(
                                "Keep the old signer running. If your validator is jailed or new, and the RPC node is not yours,"
                                        + " stop that signer and add --old-signer-stopped. Otherwise you have added the wrong key: a"
                                        + " node with a remote signer has an unused key file. Add the chain again with the old"
                                        + " signer's key, after you have run: ",
                                Remedy.run("chain remove").with(id)));
            case Finding.NoRpc _
            when proposal.wasInUse() ->
                Failure.of(
                        MessageCode.TAKE_OVER_UNFINISHED,
                        id + " was taken over without a state file, so only RPC can confirm its mark",
                        Advice.of(
                                "Add --rpc with the address of a node of the chain, or give the old signer's state file: ",
                                ways.withState()));
            case Finding.NoRpc _ ->
                noTakeOver(
                        id + " has no RPC address, so the cluster cannot find the chain's height",
                        ways.withFile("Add --rpc with the address of a node of the chain. Otherwise, "));
            case Finding.RelayWouldConfirm _ ->
                noTakeOver(
                        id
                                + " is read through its relay, so the relay could confirm the mark instead of the node in --rpc",
                        Advice.of(
                                "To trust only that node, set it as the chain's RPC address, and then repeat the takeover"
                                        + " without --rpc. To set the address, run: ",
                                Remedy.run("chain set").with(id, "--rpc", Placeholder.URL)));
            case Finding.FileMayBeLost(Optional<String> why) ->
                refusal(why.<Finding>map(Finding.MayHalt::new).orElseGet(Finding.NoFirstBlock::new));
            case Finding.MayHalt(String why) ->
                noTakeOver(
                        id + " may halt because it needs this validator: " + why
                                + ". Without new blocks, RPC cannot confirm a mark",
                        ways.afterMayHalt());
            case Finding.NoFirstBlock _ ->
                Failure.of(
                        MessageCode.NOT_CONFIRMED,
                        "a chain without a block cannot be taken over by its height",
                        Advice.of(
                                "Do not type 1 instead, because the key could then not vote for the first block.",
                                ways.ifNew(),
                                ways.withFile("\nOtherwise, ")));
            case Finding.HorcruxMaySign(HorcruxCosigners cosigners) ->
                Failure.of(
                        MessageCode.OLD_SIGNER_HAS_KEY,
                        "Horcrux may still sign for " + id
                                + ", because too few of its cosigners are known to have lost the key"
                                + (cosigners.left().isEmpty()
                                        ? ""
                                        : " (so far, on the hosts of: " + String.join(", ", cosigners.left()) + ")"),
                        Advice.of(
                                cosigners.howToLeave(id),
                                "\nIf that is impossible, and you know that Horcrux can never sign with this key again, repeat the"
                                        + " first command with the override --ignore-horcrux. Otherwise, the validator can double-sign."));
            case Finding.VotesMissing(long height) ->
                noTakeOver(
                        "the validator is active, but no vote of it was found in the newest blocks of " + id
                                + ", as after a rollback. " + "The key may have signed above height " + height,
                        ways.afterMissingVotes());
            case Finding.HeightUnknown _ ->
                noTakeOver(
                        id + (proposal.chain.hasRpc() ? " cannot be read" : " has no RPC address")
                                + ", and the command needs the chain's height",
                        Advice.of("Look the height up in a block explorer, and run: ", ways.withHeight()));
            case Finding.BelowStateFile(ShownPosition shown, HeightRoundStep mark) ->
                Failure.of(
                        MessageCode.MARK_BELOW_SIGNATURE,
                        says(shown) + ", but the key would sign above " + mark.asMark() + "; nothing was changed",
                        "Give the state file that the old signer wrote last, or no file. If the chain was rolled"
                                + " back, omit --chain-waits: the key can sign again when the chain has passed that position."
                                + IF_OTHER_FILE);
            case Finding.BelowSignature(ChainProbe.Signature found, HeightRoundStep mark) ->
                MarkAdvice.belowSignature(proposal.key, found, mark, MarkAdvice.afterSignature(proposal, found));
            case Finding.BelowVote(OpenVotes.Vote found, HeightRoundStep mark) ->
                MarkAdvice.belowVote(proposal, found, mark);
            case Finding.LiftedFarAbove(ShownPosition shown) ->
                Failure.of(
                        MessageCode.MARK_BELOW_SIGNATURE,
                        says(shown) + ", far above height " + proposal.requested.height() + "; nothing was changed",
                        "If the chain was rolled back, repeat the command on a terminal, or give that file with --state and"
                                + " --ignore-rpc. The validator then misses every block up to that position."
                                + IF_OTHER_FILE);
            case Finding.FarAboveChain far -> farAbove(far);
            case Finding.ClosesNeededHeight(ChainGuards.HaltWarning halt) ->
                Failure.of(
                        MessageCode.HALT_NOT_CONFIRMED,
                        halt.text(),
                        (insteadOf(halt) + " To set this mark anyway, add the override --ignore-rpc.").strip());
            case Finding.NotWaiting(String why, Advice advice) ->
                Failure.of(MessageCode.CHAIN_NOT_WAITING, why, advice);
            case Finding.EvidenceIncomplete(Ground.Missing missing) -> incomplete(missing);
            case Finding.NoEvidence(long height) ->
                Failure.of(
                        MessageCode.HALT_NOT_CONFIRMED,
                        "you have not stated that the key has never signed at height " + height + " or above",
                        Advice.of(
                                "If the chain waits, and you have the state file that the old signer wrote last, run: ",
                                ways.takeOver()
                                        .with("--chain-waits", "--state", Placeholder.STATE_FILE)
                                        .withIf(
                                                proposal.facts.hasOtherKeyOn(proposal.key),
                                                "--public-key",
                                                proposal.key.publicKey().hex()),
                                "\n" + SigningTwice.TRY_RPC));
            case Finding.HeightOfNode _ ->
                MarkAdvice.heightOfNode(
                        MessageCode.HALT_NOT_CONFIRMED,
                        proposal,
                        "The state file is no evidence, so repeat the command without --chain-waits. ");
            case Finding.HaltUnconfirmed _ ->
                Failure.of(MessageCode.HALT_NOT_CONFIRMED, "the halted height was not confirmed");
            case Finding.HeightUnconfirmed _, Finding.OldSignerMayRun _, Finding.WatchDue _ ->
                Failure.of(MessageCode.NOT_CONFIRMED, "a question of the command was not answered");
        };
    }

    /** What the operator reads before the finding's question, or when a statement waives the finding. */
    Optional<Advice> warning(Finding finding) {
        Advice advice = switch (finding) {
            case Finding.MayBeInterrupted(String why) -> Advice.of(id + " cannot be read: " + why);
            case Finding.FileMayBeLost(Optional<String> why) ->
                why.map(text -> Advice.of(id + " may halt without this validator: " + text + "."))
                        .orElse(Advice.NONE);
            case Finding.NodeUnreachable(Failure why) -> Advice.of("warning: " + why.detail());
            case Finding.WrongKey _ -> Remarks.inactive(proposal);
            case Finding.RpcFails(String why) ->
                Advice.of(
                        "warning: " + id + " cannot be read: " + why
                                + ". The key signs nothing before RPC has confirmed its mark, and nothing at or below the"
                                + " height that you give. RPC usually returns when the node has started. If the chain was"
                                + " rolled back, give the greatest height that it ever had.\n",
                        ways.otherNode(),
                        "Without RPC, or if the chain cannot make blocks without this validator, do not go on. Give the old signer's state file: ",
                        ways.withState().asOptional(),
                        ways.ifLostAndNeeded());
            case Finding.HorcruxMaySign _, Finding.FarAboveChain _ ->
                Advice.of("warning: " + refusal(finding).detail() + ".");
            case Finding.VotesMissing(long height) ->
                Advice.of("warning: " + refusal(finding).detail() + ". " + SigningTwice.from(height + 1));
            case Finding.HeightUnconfirmed _
            when !proposal.needsRpc() && !proposal.has(Statement.CHAIN_HEIGHT) -> beforeTypedHeight();
            case Finding.BelowStateFile(ShownPosition shown, HeightRoundStep mark) ->
                Advice.of("warning: " + says(shown) + ", but an override lets the key sign below that. "
                        + SigningTwice.between(mark.nextHeight(), shown.at().height()));
            case Finding.LiftedFarAbove(ShownPosition shown)
            when !proposal.has(Statement.ACCEPT_HALT) ->
                Advice.of("warning: " + says(shown) + ", far above height " + proposal.requested.height()
                        + ", as after a rollback. The key will sign"
                        + " only above that position, and the validator misses every block until then."
                        + IF_OTHER_FILE);
            case Finding.ClosesNeededHeight(ChainGuards.HaltWarning halt) ->
                Advice.of("warning: " + halt.text() + insteadOf(halt));
            case Finding.OldSignerMayRun _
            when proposal.steps.isEmpty() && !proposal.has(Statement.OLD_SIGNER_STOPPED) ->
                Advice.of(id + " is enrolled, and signs as soon as RPC has confirmed its mark.");
            case Finding.NoEvidence _
            when Stream.of(finding.rule().unless()).noneMatch(proposal::has) && proposal.intent.isDryRun() ->
                Advice.of("note: the command will ask for that override, and a script needs --ignore-rpc");
            case Finding.RecoveryPending _,
                    Finding.RemoteUnsealing _,
                    Finding.FileAtSeal _,
                    Finding.HomeObjects _,
                    Finding.LedgerRefuses _,
                    Finding.KeyUnusable _,
                    Finding.WrongChain _,
                    Finding.NoRpc _,
                    Finding.RelayWouldConfirm _,
                    Finding.MayHalt _,
                    Finding.HeightUnknown _,
                    Finding.HeightUnconfirmed _,
                    Finding.NoFirstBlock _,
                    Finding.BelowSignature _,
                    Finding.BelowVote _,
                    Finding.LiftedFarAbove _,
                    Finding.OldSignerMayRun _,
                    Finding.WatchDue _,
                    Finding.NotWaiting _,
                    Finding.EvidenceIncomplete _,
                    Finding.NoEvidence _,
                    Finding.HeightOfNode _,
                    Finding.HaltUnconfirmed _ -> Advice.NONE;
        };
        return Optional.of(advice).filter(_ -> !advice.equals(Advice.NONE));
    }

    /** What the operator must know before typing the height of a chain that RPC cannot confirm. */
    private Advice beforeTypedHeight() {
        return Advice.of(proposal.facts.holders().get().refusedHeights().stream()
                        .max(Comparator.naturalOrder())
                        .map(asked -> "The node has last asked to sign at height " + asked
                                + ". That block did not exist yet, so the chain's height was below " + asked + ".\n")
                        .orElse("")
                + "The key will sign only above the height that you type. If the chain was rolled back, or restarted under this"
                + " chain id, type the greatest height that it ever had, or the key signs those heights twice. "
                + SigningTwice.SLASHING + " Type 0 only if the chain has never had a block.");
    }

    private Failure farAbove(Finding.FarAboveChain far) {
        boolean ofFile = proposal.source == Proposal.Source.STATE_FILE;
        long height = proposal.requested.height();
        return Failure.of(
                proposal.intent.takeOver() ? MessageCode.TAKE_OVER_REFUSED : code(),
                (ofFile ? "the state file is at height " : "the mark would be at height ") + height + ", but "
                        + (far.byRpc()
                                ? "RPC shows " + id + " at height "
                                : "RPC does not show the height of " + id
                                        + ", and the cluster knows of no height above ")
                        + far.known() + ". The validator would miss every block up to " + height,
                (ofFile ? "Check that the file belongs to this chain." : "Check the height.")
                        + (far.byRpc()
                                ? " If the RPC node is behind, or the chain was rolled back from that height,"
                                : " If it is right,")
                        + " add the override --ignore-rpc.");
    }

    private String insteadOf(ChainGuards.HaltWarning halt) {
        if (!halt.halted() || proposal.replacesSigner) {
            return "";
        }
        return proposal.before.isEmpty()
                ? " In that case import the old signer's state file with --chain-waits."
                : " In that case give --chain-waits, not --height.";
    }

    private Failure fileAtSeal() {
        String path = proposal.file.orElseThrow().file().path();
        return Failure.of(
                MessageCode.IMPORT_REFUSED,
                "the key is sealed at " + proposal.before.orElseThrow().mark()
                        + ": another signer may be using it. The position in the file must be above the seal",
                Advice.of(
                        "If another signer has used the key, give that signer's newest state file. If none has, run on the leader: ",
                        Remedy.run("state import")
                                .chain(id)
                                .with("--public-key", proposal.key.publicKey().hex(), "--never-used-elsewhere")
                                .withIf(proposal.has(Statement.OLD_SIGNER_STOPPED), "--old-signer-stopped")
                                .withIf(proposal.has(Statement.CHAIN_WAITS), "--chain-waits")
                                .with(path.isEmpty() ? Placeholder.STATE_FILE : path)
                                .onLeader()
                                .asOptional()));
    }

    /** The ledger's own reason, unless the facts allow better advice. */
    private Failure ledger(Finding.LedgerRefuses refused) {
        KeyState key = proposal.after().orElse(null);
        boolean opens = refused.command() instanceof Command.Raise raise && raise.chainWaits();
        if (key == null || proposal.source == Proposal.Source.INHERITED) {
            return Failure.of(code(refused.command()), refused.reason());
        }
        if (key.sealed() && proposal.source == Proposal.Source.NEW_CHAIN && proposal.intent.takeOver()) {
            return noTakeOver(
                    "the key of " + id + " is sealed, so another signer may have signed with it",
                    Advice.of(
                            "Omit --new-chain. Give --rpc, or give the other signer's newest state file with --state."
                                    + " If no other signer has used the key, import the file that this cluster exported: ",
                            ways.withExport()));
        }
        if (refused.command() instanceof Command.Unseal
                && proposal.requested.compareTo(key.mark()) < 0
                && proposal.looksReset()) {
            return Failure.of(
                    MessageCode.IMPORT_REFUSED,
                    "the key is sealed at " + key.mark() + ", above the state file and far above the chain",
                    Advice.of(
                            "If the chain was reset, take it over without a file. Then wait until the chain has passed the seal,"
                                    + " or lower the mark, which lets the key sign those heights twice: ",
                            ways.takeOver().with("--no-wait").onLeader()));
        }
        if (opens
                && key.lacksStateFile()
                && key.seal().isEmpty()
                && proposal.facts.home().get().isRecovered(proposal.key)) {
            return Failure.of(
                    MessageCode.RAISE_REFUSED,
                    "the key of chain " + id + " was recovered without a state file",
                    recover());
        }
        if (opens
                && proposal.changes()
                && key.mark().height() > proposal.floor().nextHeight()) {
            return Failure.of(
                    MessageCode.RAISE_REFUSED,
                    "the mark would be at " + key.mark().asMark() + ", but the chain waits at height "
                            + proposal.floor().nextHeight() + "; nothing was changed",
                    "If the chain was reset, and the old signer has signed since, give the state file that it wrote last. Never give a file from a backup.");
        }
        if (!opens
                && code() == MessageCode.RAISE_REFUSED
                && key.pausedForSecondSigner()
                && key.mark().compareTo(proposal.requested) > 0) {
            return Failure.of(
                    MessageCode.RAISE_REFUSED,
                    "the high-water mark is already at " + key.mark().asMark() + ", above the requested "
                            + proposal.requested.asMark(),
                    Advice.of(
                            "If that is the chain's latest height, and the other signer is stopped, run: ",
                            Remedy.run("resume").chain(id)));
        }
        return Failure.of(opens ? MessageCode.RAISE_REFUSED : code(refused.command()), refused.reason());
    }

    private MessageCode code(Command refused) {
        return refused instanceof Command.Enrol && proposal.source != Proposal.Source.INHERITED
                ? MessageCode.ENROLMENT_REFUSED
                : code();
    }

    private MessageCode code() {
        return switch (proposal.intent.claim()) {
            case Claim.FirstMark _ -> MessageCode.ENROLMENT_REFUSED;
            case Claim.FromFiles _, Claim.ChainHeight _ -> MessageCode.IMPORT_REFUSED;
            case Claim.HigherMark _ -> MessageCode.RAISE_REFUSED;
            case Claim.Resumption _ -> MessageCode.PAUSE_REFUSED;
            case Claim.Inheritance _ -> MessageCode.RECOVERY_REFUSED;
        };
    }

    private Failure incomplete(Ground.Missing missing) {
        boolean ofFile = proposal.source == Proposal.Source.STATE_FILE;
        Remedy again = ofFile ? ways.withState() : Remedy.run("state raise").chain(id);
        boolean detected = proposal.opening.filter(Proposal.Opening::detected).isPresent();
        Remedy raise = detected ? again.with("--height", Placeholder.HEIGHT) : MarkAdvice.raise(id, proposal.floor());
        Remedy override = (ofFile ? again : raise)
                .with("--chain-waits", "--ignore-rpc")
                .withIf(proposal.chain.hasGivenNodes(), "--rpc", Placeholder.URL);
        if (!ofFile
                && Set.of(Ground.Gap.TOO_FEW_VOTES, Ground.Gap.VALIDATORS_UNREAD, Ground.Gap.NO_BLOCK)
                        .contains(missing.gap())) {
            proposal.say("note: if you have the newest state file of the signer that ran last, give that file to `"
                    + Remedy.named("chain take-over") + "` with --state and --chain-waits. Never give an older copy.");
        }
        return MarkAdvice.refusal(
                missing, again.with("--chain-waits"), override, OpenVotes.heightAfter(proposal.floor()));
    }

    private Advice recover() {
        return Advice.of(
                "Run: ",
                Remedy.run("state recover").chain(id).withIf(proposal.has(Statement.CHAIN_WAITS), "--chain-waits"));
    }

    private static Failure noTakeOver(String why, Advice next) {
        return Failure.of(MessageCode.TAKE_OVER_REFUSED, why, next);
    }

    private static String says(ShownPosition shown) {
        return "the old signer's state file " + shown.path() + " said " + shown.at();
    }
}
