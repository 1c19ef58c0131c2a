package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.OtherChain;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.SigningTwice;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.api.StopOrder;
import io.raftkms.signer.admin.report.ChainIdMismatch;
import io.raftkms.signer.admin.report.DefinedChain;
import io.raftkms.signer.admin.report.Holders;
import io.raftkms.signer.marks.rpc.NodeStatus;
import io.raftkms.signer.marks.rpc.ValidatorSet;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Checks that the validator will vote again after its old signer is stopped. The checks run once, before the first
 * question. A refusal is a {@link CommandException}.
 *
 * <table>
 * <caption>Checks</caption>
 * <tr><th>finding<th>the old signer runs<th>it is stopped, or the chain is new
 * <tr><td>the members cannot sign with the key<td>wait, then refuse<td>wait, then refuse
 * <tr><td>RPC reports another chain id, and no state file<td>refuse<td>refuse, if every node does
 * <tr><td>RPC reports another chain id<td>warn<td>warn
 * <tr><td>nothing would dial the node<td>wait, then refuse<td>warn
 * <tr><td>the key is no active validator, but the RPC node's key is<td>refuse<td>warn
 * <tr><td>neither key is an active validator<td>warn<td>warn
 * <tr><td>the key is sealed far above the chain<td>warn<td>warn
 * <tr><td>the key is sealed and paused<td>warn<td>warn
 * <tr><td>no state file, and the chain is unreadable<td>refuse<td>warn, and take the operator's height
 * <tr><td>no state file, and the newest blocks lack the key's vote<td>warn of a rollback<td>warn of a rollback
 * <tr><td>no state file, and the chain is halted or needs the key<td>refuse, unless the file is lost<td>the same, unless
 *     the chain looks reset
 * </table>
 */
final class TakeOverChecks {
    /** A block explorer and a node that follows the chain can be a few blocks apart. */
    static final long NEAR = 10;

    private final Intent intent;
    private final Facts facts;
    private final ChainProbe chain;
    private final ChainGuards guards;
    private final Consumer<Advice> notes;
    private final String id;

    TakeOverChecks(Intent intent, Facts facts, ChainGuards guards, Consumer<Advice> notes) {
        this.intent = intent;
        this.facts = facts;
        this.chain = facts.chain();
        this.guards = guards;
        this.notes = notes;
        this.id = intent.chainId();
    }

    /**
     * Whether to ask if the old signer is already stopped. The steps of a takeover stop the node, which is often the only RPC,
     * and it cannot start again before the key is enrolled.
     */
    boolean mayHaveBeenInterrupted() {
        return intent.isFirstPlan()
                && intent.lacks(Statement.OLD_SIGNER_STOPPED)
                && intent.lacks(Statement.ALREADY_STOPPED)
                && chain.hasRpc()
                && chain.mismatch().filter(ChainProbe.Mismatch::ofAllNodes).isEmpty()
                && whyBlind()
                        .map(why -> {
                            say(id + " cannot be read: " + why);
                            return true;
                        })
                        .orElse(false);
    }

    private Optional<String> whyBlind() {
        return chain.dependence().asOf(facts.asked()).trouble();
    }

    /** What keeps the cluster from serving the node. A member opens a key a moment after it has got the definition. */
    Optional<Failure> obstacle() {
        Holders holders = facts.holders().get();
        boolean newChain = intent.claim() instanceof Claim.FirstMark;
        boolean signerRuns = !newChain && !intent.has(Statement.OLD_SIGNER_STOPPED);
        Optional<Failure> obstacle =
                holders.unusable().or(() -> holders.unreachable().filter(any -> signerRuns));
        if (obstacle.isEmpty()) {
            chain.mismatch().ifPresent(mismatch -> checkChainId(mismatch, signerRuns));
            holders.notes().forEach(this::say);
            holders.unreachable().ifPresent(why -> say("warning: " + why.detail()));
            checkKey(signerRuns);
        }
        return obstacle;
    }

    /** Without a state file, the mark needs RPC. With one, the usual RPC port may well be that of another chain's node. */
    private void checkChainId(ChainProbe.Mismatch mismatch, boolean signerRuns) {
        String seen = mismatch.seen().seen(id);
        Advice next = adviceFor(mismatch);
        if (intent.claim() instanceof Claim.ChainHeight && (signerRuns || mismatch.ofAllNodes())) {
            throw refused(seen, signerRuns ? Advice.of(ChainIdMismatch.KEEP_SIGNER, next) : next);
        }
        notes.accept(Advice.of("warning: " + seen + ". Check the chain id before you go on. ", next));
    }

    private Advice adviceFor(ChainProbe.Mismatch mismatch) {
        OtherChain seen = mismatch.seen();
        if (!DefinedChain.isIn(facts.ledger(), id)) {
            return Advice.of("Correct the chain id in raftkms.toml, or the RPC address.");
        }
        return chain.hasGivenNodes()
                ? new ChainIdMismatch(id, seen.reported(), mismatch.configured())
                        .beforeTakeOver(Advice.of("give a node of " + id + " with --rpc."))
                : ChainIdMismatch.ofRpc(id, seen, mismatch.configured());
    }

    /** A jailed or new validator is not in the set, and the RPC node may be a stranger's. */
    private void checkKey(boolean signerRuns) {
        String address = ConsensusAddress.of(intent.key().publicKey()).hex();
        Optional<ValidatorSet> without = chain.validators().found().filter(set -> !set.contains(address));
        if (without.isEmpty()) {
            return;
        }
        String ofNode = chain.status().found().map(NodeStatus::validator).orElse("");
        String inactive = "the key " + address + " is not an active validator of " + id;
        if (signerRuns && without.get().contains(ofNode)) {
            throw refused(
                    inactive + ", but the RPC node votes with the key " + ofNode,
                    Advice.of(
                            "Keep the old signer running. If your validator is jailed or new, and the RPC node is not yours,"
                                    + " stop that signer and add --old-signer-stopped. Otherwise you have added the wrong key: a"
                                    + " node with a remote signer has an unused key file. Add the chain again with the old"
                                    + " signer's key, after you have run: ",
                            Remedy.run("chain remove").with(id)));
        }
        say("warning: " + inactive + (address.equals(ofNode) ? ", although the RPC node uses it" : "")
                + ". Unless your validator is jailed or new, this is the wrong key"
                + (intent.claim() instanceof Claim.FirstMark ? "." : ", and you still need the old signer."));
    }

    /** Whether the key is sealed far above the chain's height. */
    boolean looksReset() {
        return facts.ledger()
                .key(intent.key())
                .filter(KeyState::sealed)
                .flatMap(state -> guards.height().filter(newest -> state.mark().height() - newest > NEAR))
                .isPresent();
    }

    /** A node that syncs again looks like a chain that was reset, so only an operator can lower the mark. */
    void warnOfReset(KeyState sealed) {
        guards.height()
                .filter(newest -> looksReset())
                .ifPresent(newest -> notes.accept(Advice.of(
                        "warning: the key is sealed at height " + sealed.mark().height() + ", but RPC shows " + id
                                + " at height " + newest
                                + ". The key will not sign below the seal. If the RPC node is only behind, use another node."
                                + " If the chain was reset, you can wait until it has passed the seal. Otherwise the key"
                                + " may sign those heights twice. " + SigningTwice.SLASHING
                                + " To accept that risk, stop the old signer, and take the chain over with"
                                + " --old-signer-stopped and --no-wait. Then run these commands on the"
                                + " leader, with the chain's height three blocks after that stop. If the chain waits for"
                                + " you, give the last position that the old signer signed on it instead:\n  ",
                        forKey(Remedy.run("pause"), sealed),
                        "\n  ",
                        forKey(Remedy.run("state lower"), sealed)
                                .with("--height", Placeholder.HEIGHT, "--forget-recent")
                                .onLeader(),
                        "\n  ",
                        forKey(Remedy.run("resume"), sealed))));
    }

    /**
     * A pause outlives the seal, and a recovery pauses every key that was sealed. Resuming is safe while the
     * key is sealed. The pause for a second signer is left to the resumption afterward, which searches the chain.
     */
    void warnOfPause(KeyState sealed) {
        if (sealed.paused() && !sealed.pause().orElseThrow().copiedKey()) {
            notes.accept(Advice.of(
                    "warning: the key is also paused, and would stay paused. To sign without a delay, first run: ",
                    forKey(Remedy.run("resume"), sealed)));
        }
    }

    /** Leaves the chain's other keys alone: they may sign here, or be paused because they sign elsewhere. */
    private Remedy forKey(Remedy command, KeyState key) {
        return command.chain(id)
                .withIf(
                        facts.hasOtherKeyOn(key.key()),
                        "--public-key",
                        key.key().publicKey().hex());
    }

    void warnIfNeeded() {
        chain.dependence()
                .found()
                .ifPresent(why -> say("warning: " + id + " may need this validator: " + why
                        + ". If the chain halts, repeat this command with --chain-waits."));
    }

    /**
     * RPC needs new blocks to confirm a mark. Refuses if RPC cannot be used for that.
     *
     * @return why the chain may make no blocks without the key; empty if the takeover can go on
     */
    Optional<String> whyItMayHalt(long stated) {
        if (!chain.hasRpc()) {
            throw refused(
                    id + " has no RPC address, so the cluster cannot find the chain's height",
                    withFile("Add --rpc with the address of a node of the chain. Otherwise, "));
        }
        // The leader reads a chain's own sources at once, before it is told of the given nodes.
        if (chain.hasGivenNodes() && chain.usesRelays()) {
            throw refused(
                    id + " is read through its relay, so the relay could confirm the mark instead of the node in --rpc",
                    Advice.of(
                            "To trust only that node, set it as the chain's RPC address, and then repeat the takeover"
                                    + " without --rpc. To set the address, run: ",
                            Remedy.run("chain set").with(id, "--rpc", Placeholder.URL)));
        }
        // The key returns at its seal, and signs nothing on such a chain until an operator lowers the mark.
        if (looksReset() && intent.has(Statement.OLD_SIGNER_STOPPED) && stated - shownHeight() <= NEAR) {
            return Optional.empty();
        }
        if (intent.has(Statement.OLD_SIGNER_STOPPED) && whyBlind().isPresent()) {
            guards.height().ifPresent(newest -> requireNear(stated, newest));
            notes.accept(Advice.of(
                    "warning: " + id + " cannot be read: " + whyBlind().get()
                            + ". The key signs nothing before RPC has confirmed its mark, and nothing at or below the"
                            + " height that you give. RPC usually returns when the node has started. If the chain was"
                            + " rolled back, give the greatest height that it ever had.\n",
                    otherNode(),
                    "Without RPC, or if the chain cannot make blocks without this validator, do not go on. Give the old signer's state file: ",
                    Remedy.run("chain take-over")
                            .with(id, "--state", Placeholder.STATE_FILE)
                            .asOptional(),
                    ifLostAndNeeded()));
            return Optional.empty();
        }
        Optional<String> mayHalt = readable(chain.dependence()).or(() -> halt(stated));
        if (mayHalt.isPresent()) {
            return mayHalt;
        }
        long newest = shownHeight();
        requireNear(stated, newest);
        say(id + " is at height " + newest
                + ", and its recent commits have more than two thirds of the voting power without this key");
        warnOfRollback(newest);
        return Optional.empty();
    }

    /** @param mayBeLost whether the key can be enrolled without the file */
    CommandException needsFile(String why, boolean mayBeLost) {
        Advice withFile = withFile(
                "This takeover needs a state file, and also --chain-waits if the chain is halted by then. So ");
        return refused(
                id + " may halt because it needs this validator: " + why
                        + ". Without new blocks, RPC cannot confirm a mark",
                mayBeLost
                        ? Advice.of(
                                withFile,
                                "\nIf that file is lost, repeat the first command on a terminal, and type \""
                                        + Statement.LOST + "\".",
                                guards.isBeforeFirstBlock() ? ifNew() : ifLostAndNeeded())
                        : withFile);
    }

    /** A mark that only RPC can confirm would keep such a chain halted for good. Empty for a key that the ledger has,
     * and if only {@code --rpc} shows the chain: {@code state init} would then read no node. */
    private Advice ifLostAndNeeded() {
        if (facts.ledger().key(intent.key()).isPresent() || !chain.hasRpc() || chain.hasGivenNodes()) {
            return Advice.NONE;
        }
        return Advice.of(
                "\nIf the chain needs this validator and the state file is lost, stop the old signer permanently. "
                        + StopOrder.NODE_FIRST + " Run this with the"
                        + " chain's newest block or, after a rollback, with the greatest height that it ever had. Then start the"
                        + " node, and follow the status: ",
                Remedy.run("state init")
                        .chain(id)
                        .with("--height", Placeholder.HEIGHT)
                        .asOptional());
    }

    private Advice ifNew() {
        return Advice.of(
                "\nIf the chain has no block, and the key has never signed under this chain id, use this override with the"
                        + " initial_height of the genesis file: ",
                Remedy.run("chain take-over")
                        .with(id, "--new-chain", "--initial-height", Placeholder.NUMBER)
                        .asOptional());
    }

    /** The ways to enroll a key whose state file says nothing. */
    CommandException withEmptyFile(Failure refusal) {
        return new CommandException(
                refusal.code(),
                refusal.detail(),
                Advice.of(
                        "A node resets its own state file while it uses a remote signer. Give the file of the signer that used the key last.",
                        ifNew(),
                        ifLostAndNeeded(),
                        "\nOtherwise run this on a terminal, without the file: ",
                        Remedy.run("chain take-over")
                                .with(id, "--old-signer-stopped")
                                .asOptional()));
    }

    /** For a script that is about to open this height. Without RPC, only the nodes' requests show that it is outdated. */
    void requireNoRequestAbove(long open) {
        Holders holders = facts.holders().get();
        Stream.concat(holders.refusedHeights().stream(), holders.waitingHeights().stream())
                .filter(asked -> asked > open)
                .findFirst()
                .ifPresent(asked -> {
                    throw new CommandException(
                            MessageCode.CHAIN_NOT_WAITING,
                            "chain " + id + " is not halted at height " + open + ": a node has asked to sign at height "
                                    + asked,
                            "Look up the chain's newest block again, and give it with --height.");
                });
    }

    /** What the operator must know before typing the height of a chain that RPC cannot confirm. */
    void describeHeight() {
        facts.holders().get().refusedHeights().stream()
                .max(Comparator.naturalOrder())
                .ifPresent(asked -> say("The node has last asked to sign at height " + asked
                        + ". That block did not exist yet, so the chain's height was below " + asked + "."));
        say(
                "The key will sign only above the height that you type. If the chain was rolled back, or restarted under this"
                        + " chain id, type the greatest height that it ever had, or the key signs those heights twice. "
                        + SigningTwice.SLASHING + " Type 0 only if the chain has never had a block.");
    }

    /** Present if a mark at the end of this height may close the height at which the chain waits, or looks mistyped. */
    Optional<String> whyTooHigh(long height) {
        Holders holders = facts.holders().get();
        return Stream.concat(
                        holders.waitingHeights().stream(),
                        holders.refusedHeights().stream().filter(asked -> height - asked > NEAR))
                .filter(asked -> asked <= height)
                .findFirst()
                .map(asked ->
                        "the node has asked for nothing above height " + asked + ", and the key would sign only above "
                                + height + ". If the chain needs this validator's vote, it stays halted.")
                .or(() -> guards.haltBelow(HeightRoundStep.endOf(height)).map(ChainGuards.HaltWarning::text));
    }

    /** After a rollback, the old signer refuses the heights that it has signed, so the newest blocks lack its votes. */
    private void warnOfRollback(long newest) {
        HeightRoundStep recent = HeightRoundStep.endOf(Math.max(0, newest - NEAR));
        if (!looksReset() && chain.signatureAbove(recent).found().isEmpty()) {
            notes.accept(Advice.of(
                    "warning: no vote of the key was found in the newest blocks. " + SigningTwice.from(newest + 1)
                            + " If the chain was rolled back, give the old signer's state file: ",
                    Remedy.run("chain take-over")
                            .with(id, "--state", Placeholder.STATE_FILE)
                            .asOptional()));
        }
    }

    private void requireNear(long stated, long newest) {
        if (stated - newest > NEAR) {
            throw refused(
                    "--height is " + stated + ", but RPC shows " + id + " at height " + newest,
                    Advice.of("Check the height. If the height is right, the RPC node is behind. In that case, give a"
                            + " different node with --rpc."));
        }
    }

    /** Once the old signer is stopped, a block that this check waits for is a missed block. */
    private Optional<String> halt(long stated) {
        return intent.has(Statement.OLD_SIGNER_STOPPED) && chain.isOnTime(stated)
                ? Optional.empty()
                : readable(chain.halt()).map(halt -> halt.doubt().orElse("it is halted at height " + halt.waitsAt()));
    }

    /**
     * The lowest mark that RPC allows; 0 if it has shown no block, and the operator gives the height.
     *
     * @param stated whether the operator has given a height as an option
     */
    long height(boolean stated) {
        if (shownHeight() == 0 && guards.height().isEmpty() && !stated && !isHeightTyped()) {
            throw refused(
                    id + (chain.hasRpc() ? " cannot be read" : " has no RPC address")
                            + ", and the command needs the chain's height",
                    Advice.of("Look the height up in a block explorer, and run: ", withHeight()));
        }
        return shownHeight();
    }

    private boolean isHeightTyped() {
        return intent.reply(Statement.CHAIN_HEIGHT).isPresent() || intent.lacks(Statement.CHAIN_HEIGHT);
    }

    /** The highest block that RPC has shown, or 0. After a question the old signer may be stopped, so a read may fail. */
    private long shownHeight() {
        return Stream.concat(
                        guards.height().stream(),
                        intent.replies().values().stream().map(PlanRequest.Reply::shown))
                .max(Comparator.naturalOrder())
                .orElse(0L);
    }

    /** The height that the operator has typed, or 0. The chain has gone on since the question. */
    long typedHeight() {
        Optional<PlanRequest.Reply> reply = intent.reply(Statement.CHAIN_HEIGHT);
        if (reply.isEmpty()) {
            return 0;
        }
        String digits = reply.get().typed().strip();
        long typed = digits.matches("[0-9]{1,18}") ? Long.parseLong(digits) : -1;
        boolean isBlind = shownHeight() == 0 && guards.height().isEmpty();
        if (isBlind && typed < 0) {
            throw new CommandException(
                    MessageCode.NOT_CONFIRMED,
                    "your answer was not a height",
                    "Run the command again, and type the height with digits only.");
        }
        // Without a state file, a greater height is the only protection after a rollback. It gets a warning instead.
        boolean tooHigh = typed - shownHeight() > NEAR && !intent.has(Statement.NO_STATE_FILE);
        if (!isBlind && (typed < 0 || reply.get().shown() - typed > NEAR || tooHigh)) {
            throw new CommandException(
                    MessageCode.NOT_CONFIRMED,
                    "RPC showed height "
                            + (reply.get().shown() == 0
                                    ? shownHeight()
                                    : reply.get().shown()) + ", but your answer was not a number close to that height",
                    "Run the command again, and type the height with digits only. If the explorer is far behind,"
                            + " reload its page or use a different explorer. If the explorer is far ahead, wait until"
                            + " the RPC node is in sync, or use a different RPC node.");
        }
        return typed;
    }

    /** The lowest mark that a takeover by height can give is the end of height 1. */
    CommandException withoutFirstBlock() {
        return new CommandException(
                MessageCode.NOT_CONFIRMED,
                "a chain without a block cannot be taken over by its height",
                Advice.of(
                        "Do not type 1 instead, because the key could then not vote for the first block.",
                        ifNew(),
                        withFile("\nOtherwise, ")));
    }

    private <T> Optional<T> readable(Evidence<T> evidence) {
        evidence.asOf(facts.asked()).trouble().ifPresent(why -> {
            throw unreadable(why);
        });
        return evidence.found();
    }

    private Advice otherNode() {
        return chain.usesRelays()
                ? Advice.of(
                        "The node must serve RPC on 127.0.0.1 of the relay's host. In a container, it must listen on"
                                + " 0.0.0.0, and the port must be published on 127.0.0.1 only.\nIf the RPC has another port, run: ",
                        Remedy.run("chain set")
                                .with(id, "--relay-rpc", Placeholder.NUMBER)
                                .asOptional(),
                        "\nTo read another node, run: ",
                        Remedy.run("chain set")
                                .with(id, "--rpc", Placeholder.URL)
                                .asOptional(),
                        "\n")
                : Advice.of("Give another node with --rpc. ");
    }

    /** A wrong port is more likely than a node without RPC, and is no reason to stop a signer that runs. */
    private CommandException unreadable(String why) {
        boolean signerRuns = !intent.has(Statement.OLD_SIGNER_STOPPED);
        Advice withFile = withFile("Only if the chain needs this validator, or no node of the chain can serve RPC, ");
        return refused(
                id + " cannot be read: " + why,
                Advice.of(
                        signerRuns ? ChainIdMismatch.KEEP_SIGNER : "",
                        otherNode(),
                        "If the old signer is already stopped, and the chain goes on without it, run: ",
                        withHeight().asOptional(),
                        "\n",
                        signerRuns ? withFile.map(Remedy::asOptional) : withFile,
                        ifLostAndNeeded()));
    }

    private Remedy withHeight() {
        return Remedy.run("chain take-over").with(id, "--old-signer-stopped", "--height", Placeholder.HEIGHT);
    }

    /** A sealed key may have had no other signer, as after a rename that was called off. */
    private Advice withFile(String introduction) {
        Advice advice = Advice.of(
                        introduction + "stop the old signer. " + StopOrder.NODE_FIRST
                                + " Then copy the signer's state file, and run: ",
                        Remedy.run("chain take-over")
                                .with(id, "--state", Placeholder.STATE_FILE)
                                // Only a command without a terminal accepts a halt in advance, and it cannot ask for
                                // this statement.
                                .withIf(intent.stated().contains(Statement.ACCEPT_HALT), "--old-signer-stopped"))
                .after(Remedy.stopOtherSigner(id));
        if (facts.ledger().key(intent.key()).filter(KeyState::sealed).isEmpty()) {
            return advice;
        }
        return Advice.of(
                advice,
                "\nIf no other signer has used the key since its seal, import the file that this cluster wrote at the"
                        + " seal: ",
                Remedy.run("state import")
                        .chain(id)
                        .with("--never-used-elsewhere", Placeholder.FILE)
                        .onLeader()
                        .asOptional());
    }

    private void say(String line) {
        notes.accept(Advice.of(line));
    }

    private static CommandException refused(String why, Advice next) {
        return new CommandException(MessageCode.TAKE_OVER_REFUSED, why, next);
    }
}
