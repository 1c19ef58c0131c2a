package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.SigningTwice;
import io.raftkms.signer.signing.reason.HeightLookup;
import io.raftkms.signer.signing.reason.ReasonCode;
import io.raftkms.signer.signing.reason.RpcSituation;
import io.raftkms.signer.signing.reason.Situation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// What an operator does next about a key and its mark. The status prints it. Each advised command still checks its own
/// conditions.
///
/// The first row that applies:
///
/// | key                                      | chain                  | steps                                       |
/// |------------------------------------------|------------------------|---------------------------------------------|
/// | sealed                                   | any                    | none; the ways out and back are optional    |
/// | not enrolled                             | any                    | take over, or recover if the key is from a  |
/// |                                          |                        |   lost cluster                              |
/// | paused for a second signer               | any                    | stop that signer, raise, resume             |
/// | paused by a recovery                     | any                    | recover                                     |
/// | paused                                   | any                    | resume                                      |
/// | mark at or above the open height         | any                    | wait; pause, lower and resume are optional, |
/// |                                          |                        |   and come with their risk                  |
/// | unconfirmed, and stated to be waited for | at the stated height   | only the restart                            |
/// | unconfirmed, recovered                   | halted, or no RPC      | recover                                     |
/// | unconfirmed, no state file               | halted                 | take over with the file                     |
/// | unconfirmed, no state file               | no RPC                 | confirm with an RPC address                 |
/// | unconfirmed, and not new                 | halted before a first  | take over with the file, or an override     |
/// |                                          |   block above height 1 |                                             |
/// | unconfirmed                              | halted                 | raise to the height below                   |
/// | unconfirmed                              | running                | wait for RPC or the node                    |
///
/// On a halted chain the last step is to restart the node, which never repeats a refused request by itself.
///
/// @param newest the height of the chain's newest block; empty without RPC
/// @param blockInterval the measured time between two blocks; empty if it is unknown, or the chain makes no blocks
/// @param recovered whether the mark comes from a lost cluster, and is still unconfirmed
/// @param shared whether members have shares of the key
/// @param oneOfSeveral whether the chain has other keys, so that commands must name this key
/// @param withoutBlock whether RPC shows that the chain has no block yet
public record NextStep(
        KeyReport key,
        Situation situation,
        Optional<Long> newest,
        Optional<Duration> blockInterval,
        boolean recovered,
        boolean shared,
        boolean oneOfSeveral,
        boolean withoutBlock) {
    /** Up to this many heights, waiting is so quick that the advice only links to the steps of a lowering. */
    private static final long FAR_ABOVE_CHAIN = 100;

    /** A node that is this far behind normally uses block sync, and asks for nothing. */
    private static final long FAR_ABOVE_NODE = 1000;

    /** For a key that {@code cluster grow} has sealed on a single member. Only earlier releases read what it handed over. */
    public static Advice finishGrowth() {
        return Advice.of("install raftkms 0.3.1 on every member, finish the growth there, and then upgrade again."
                + " If this cluster has already signed with the key, see docs/recover.md");
    }

    public static Advice takeOver(String chainId) {
        return Advice.of(Remedy.run("chain take-over").with(chainId));
    }

    public static Advice recover(String chainId) {
        return Advice.of(Remedy.run("state recover").chain(chainId));
    }

    /** For a chain whose height no RPC node shows. */
    public static Advice recoverWithoutRpc(String chainId) {
        Remedy recover = Remedy.run("state recover").chain(chainId);
        return Advice.of(
                "check the node and its relay. To use another node, run: ",
                recover.with("--rpc", Placeholder.URL),
                "\nIf no node serves RPC, only an override can help, and a height that is too low can cause a double signature."
                        + " Look up the newest block in a block explorer. If the chain was rolled back, take the greatest height"
                        + " that it ever had. Then run: ",
                recover.with("--height", Placeholder.HEIGHT).asOptional());
    }

    private Advice recover() {
        return situation.rpc() == RpcSituation.NONE ? recoverWithoutRpc(id()) : recover(id());
    }

    public static Remedy acceptLowering(String chainId) {
        return Remedy.run("cluster shares accept-lowering").chain(chainId).with("--height", Placeholder.HEIGHT);
    }

    /**
     * For a sealed key of a chain that the cluster defines.
     *
     * @param supply how members get the key, if some lack it
     */
    public static Advice movedOut(String chainId, Optional<Advice> supply) {
        return Advice.of(
                        "nothing to do while another signer uses the key; ",
                        Remedy.run("chain remove").with(chainId),
                        " removes this line. ",
                        supply.map(first -> Advice.of("To sign here again, the members need the key: ", first))
                                .orElseGet(() -> wayBack(chainId)))
                .map(Remedy::asOptional);
    }

    /** For a sealed key of a chain that is still in configuration files. */
    public static Advice movedOutOfFile(String chainId) {
        return Advice.of(
                        "remove the chain from the configuration of every member, unless the other signer reads the same file. ",
                        wayBack(chainId))
                .map(Remedy::asOptional);
    }

    private static Advice wayBack(String chainId) {
        return Advice.of(
                        "To sign here again, stop the other signer, and run this on the leader with that signer's"
                                + " newest state file: ",
                        Remedy.run("chain take-over")
                                .with(chainId, "--state", Placeholder.STATE_FILE)
                                .onLeader())
                .after(Remedy.stopOtherSigner(chainId));
    }

    /** For a paused key, if nothing is known about its chain. */
    public static Advice afterPause(KeyReport key) {
        if (key.secondSigner() != null) {
            return afterSecondSigner(key.chainId());
        }
        return key.recovering() != null
                ? recover(key.chainId())
                : Advice.of(Remedy.run("resume").chain(key.chainId()));
    }

    /** For a key that is paused because another signer has used it, on a chain that makes blocks. */
    public static Advice afterSecondSigner(String chainId) {
        return Advice.of(
                        "find the other signer, and stop it permanently. Wait for three new blocks. Then raise the"
                                + " mark to the chain's latest height, and resume: ",
                        Remedy.run("state raise").chain(chainId).with("--height", Placeholder.HEIGHT),
                        " && ",
                        Remedy.run("resume").chain(chainId))
                .after(Remedy.stopOtherSigner(chainId));
    }

    /** For a paused key. */
    public Advice paused() {
        if (key.secondSigner() != null && isFarAbove()) {
            return naming(Advice.of(
                            "find the other signer, and stop it permanently. Wait for three new blocks. If a block explorer"
                                    + " then shows the chain above the mark, run ",
                            Remedy.run("state raise")
                                    .chain(id())
                                    .with("--height", Placeholder.HEIGHT)
                                    .asOptional(),
                            " with that height. Then run: ",
                            Remedy.run("resume").chain(id()))
                    .after(Remedy.stopOtherSigner(id())));
        }
        if (!isHalted()) {
            return key.recovering() != null && key.secondSigner() == null ? recover() : naming(afterPause(key));
        }
        Remedy resume = Remedy.run("resume").chain(id());
        if (key.secondSigner() != null) {
            // The other signer may have voted at the open height, and no block will close it.
            return naming(Advice.of(
                            "find the other signer, and stop it permanently. Then import its state file: ",
                            Remedy.run("state import").chain(id()).with("--raise", Placeholder.STATE_FILE),
                            ". The import is refused if the mark already covers the file, which is fine. Then run"
                                    + " this command, and restart the node: ",
                            resume)
                    .after(Remedy.stopOtherSigner(id()))
                    .then(restart()));
        }
        if (key.recovering() != null) {
            return aboveChain().isPresent() ? recover(id()) : recoverHalted();
        }
        return naming(Advice.of("run this command, and then restart the node: ", resume)
                .then(restart()));
    }

    /** For a request that was refused for this reason. */
    public Advice afterRefusal(ReasonCode reason) {
        return switch (reason) {
            case NOT_ENROLLED, SEALED -> resolved();
            case PAUSED -> key.state().equals("paused") ? paused() : resolved();
            case UNCONFIRMED -> unconfirmed();
            case HEIGHT_REGRESSION ->
                wasLowered() ? resolved() : aboveChain().orElseGet(() -> reason.advice(situation));
            // The last heights below the mark still have their reservations, so a new block conflicts with them.
            case CONFLICT, ROUND_REGRESSION, STEP_REGRESSION ->
                aboveChain()
                        .filter(_ -> asksForClosedHeight())
                        .or(this::stuckAtPrevote)
                        .orElseGet(() -> naming(reason.advice(situation)));
            default -> naming(reason.advice(situation));
        };
    }

    /**
     * CometBFT counts prevotes only when one arrives after its own prevote step. A node that had them all before, with the
     * key's earlier prevote among them, stays in that step, and replays the same order from its WAL.
     *
     * <p>The steps change no mark, so the key still signs no second prevote. The node has signed nothing in that WAL at this
     * round, and gets every vote in it from its peers again.
     */
    private Optional<Advice> stuckAtPrevote() {
        HeightRoundStep mark = key.mark().position();
        boolean stuck = isHalted()
                && key.unconfirmed() != null
                && mark.step() == Step.PREVOTE
                && situation.request().asked().equals(Optional.of(mark));
        return Optional.of(Advice.of("keep the mark: the key has cast its prevote at " + mark + ", and signs again when"
                        + " the node moves on. If the node's /consensus_state stays at " + mark.height() + "/"
                        + mark.round()
                        + "/4 with more than two thirds of the prevotes, it has received them too early to count them."
                        + " Then start it once without its WAL and peers: see"
                        + " docs/troubleshoot.md#if-the-node-stays-at-the-prevote-step"))
                .filter(_ -> stuck);
    }

    private boolean asksForClosedHeight() {
        return asked().filter(height -> height < firstOpenHeight()).isPresent();
    }

    private Optional<Long> asked() {
        return situation.request().asked().map(HeightRoundStep::height);
    }

    private long firstOpenHeight() {
        return key.mark().position().nextHeight();
    }

    /** Whether the mark is now below the height that was refused. */
    private boolean wasLowered() {
        return asked().filter(height -> height >= firstOpenHeight()).isPresent();
    }

    /** The key has been enrolled, unsealed, lowered or resumed since the refusal. */
    private Advice resolved() {
        return isHalted()
                ? halted(false)
                : Advice.of("wait for the next block. If the refusals go on, the node uses another key than "
                        + key.address());
    }

    /** For an unconfirmed mark. */
    public Advice unconfirmed() {
        return aboveChain()
                .or(this::alreadyOpen)
                .orElseGet(() -> key.withoutStateFile() == null ? byChain() : withoutStateFile());
    }

    private Optional<Advice> alreadyOpen() {
        return situation.haltedAt().stream()
                .boxed()
                .findFirst()
                .or(this::asked)
                .filter(key::isOpenAt)
                .map(height -> Advice.of(
                                "restart the node, because it never repeats a request that was refused. The key"
                                        + " may now sign at height " + height)
                        .then(restart()));
    }

    private Advice withoutStateFile() {
        if (isHalted()) {
            return recovered
                    ? recoverHalted()
                    : ifWaiting(
                            "Without the old signer's state file, only new blocks of the other validators can help. Run this command with that file",
                            Remedy.run("chain take-over")
                                    .with(id(), "--chain-waits", "--state", Placeholder.STATE_FILE));
        }
        if (situation.rpc() == RpcSituation.NONE) {
            return recovered
                    ? recover()
                    : naming(Advice.of(
                            "only RPC can confirm a mark without a state file; run this command with the URL of a"
                                    + " node's RPC endpoint: ",
                            Remedy.run("state confirm").chain(id()).with("--rpc", Placeholder.URL)));
        }
        return byChain();
    }

    private Advice byChain() {
        boolean isNew = key.mark().height() == 0 && key.openHeight() != null;
        if (!listsNoValidators() || isNew) {
            return naming(ReasonCode.UNCONFIRMED.advice(situation));
        }
        return naming(Advice.of(
                ifWaiting(
                        "Run this command with the old signer's state file",
                        Remedy.run("chain take-over").with(id(), "--chain-waits", "--state", Placeholder.STATE_FILE)),
                "\nWithout that file, ",
                override(Remedy.run("state raise"), Placeholder.HEIGHT, "--ignore-rpc")));
    }

    /** Before a first block above height 1, no node lists the validators, so their votes cannot be evidence. */
    private boolean listsNoValidators() {
        return withoutBlock && situation.haltedAt().orElse(0) > 1;
    }

    private Advice override(Remedy command, Object... height) {
        long open = situation.haltedAt().orElseThrow();
        return Advice.of(
                        "only an override can help if the chain waits for this validator, because no node lists the validators"
                                + " before the first block. " + HeightLookup.ofBlockBefore(open)
                                + SigningTwice.beforeOverride(open),
                        command.chain(id())
                                .with("--chain-waits", "--height")
                                .with(height)
                                .asOptional(),
                        "\nThen restart the node.")
                .then(restart().asOptional());
    }

    /**
     * For a halted chain, when no link remembers a refusal.
     *
     * @param answered whether the node's last request is known to be signed
     */
    public Advice halted(boolean answered) {
        if (answered) {
            return Advice.of("the signer needs no action. Keep the node running. If the chain has halted for"
                    + " an upgrade, upgrade the node");
        }
        return aboveChain()
                .orElseGet(() -> key.unconfirmed() != null
                        ? unconfirmed()
                        : Advice.of(
                                        "restart the node once, because it never repeats a request that was refused. If the chain has"
                                                + " halted for an upgrade, upgrade the node")
                                .then(restart()));
    }

    /** For a halted chain whose node has not asked this key for a vote, although it got the votes of the key before it. */
    public Advice afterMissedSwitch() {
        return Advice.of("restart the node. It has missed the switch to key " + key.address()
                        + ", and asks for its key again only after a block or a restart")
                .then(restart());
    }

    /**
     * For a key outside the validator set. A wrong key looks like a jailed one, unless it is known to have voted.
     *
     * @param seenInSet whether RPC has shown the key in an earlier set, or the chain has signed with its predecessor
     */
    public Advice outsideTheSet(boolean seenInSet) {
        return seenInSet || recovered || key.reservations() > 0
                ? Advice.of("if the validator is jailed, send its unjail transaction. If the validator is inactive, it"
                                + " needs more stake")
                        .then(Remedy.unjail(id()))
                : Advice.of(
                                "if " + key.address()
                                        + " is your validator's consensus address, signing begins when the validator joins the set")
                        .then(Remedy.unjail(id()).asOptional());
    }

    /**
     * Present if the chain seems to be below the mark. A node that lags or syncs again looks like a chain that was rolled
     * back. Waiting is right in both cases, so it comes first, and only the operator can choose the lowering.
     */
    private Optional<Advice> aboveChain() {
        return newest.or(() -> asked().filter(_ -> isHalted() || isFarAbove()).map(height -> height - 1))
                .filter(height -> height + 1 < firstOpenHeight())
                .map(height -> naming(Advice.of(
                        waiting(height),
                        ". This counts from block " + height + ", the newest that "
                                + (newest.isPresent() ? "RPC shows" : "the node has")
                                + ". If a block explorer shows the chain above the mark, only that node is behind: keep"
                                + " the mark, and check the node. ",
                        risk(height),
                        lowering())));
    }

    private String waiting(long height) {
        if (isHalted()) {
            return "the chain must make " + (key.mark().height() - height) + " more blocks without this validator to"
                    + " pass the mark, but no new block is seen. If the other validators can go on alone, wait: signing"
                    + " resumes above the mark. Missed blocks can get the validator jailed";
        }
        boolean needsConfirmation = key.withoutStateFile() != null && situation.rpc() != RpcSituation.CONFIRMS;
        return new WaitForMark(height, key.mark().height(), blockInterval).advice()
                + (needsConfirmation ? ". Before signing resumes, the mark must also be confirmed through RPC" : "");
    }

    /** What a lowering to this height may cost. A vote stays valid under its chain id, whatever the chain has discarded. */
    private String risk(long height) {
        String slashed = ", and anyone with the old votes can have the validator slashed until the evidence expires";
        Long reserved = key.reservedHeight();
        if (reserved != null && reserved > height) {
            return "If the chain was rolled back, and you cannot wait, you can lower the mark. The key may then sign "
                    + heights(height + 1, reserved) + " twice" + slashed;
        }
        if (reserved != null && isOnlyRaised()) {
            return "The mark was raised, and this cluster has signed nothing above height " + reserved
                    + ". If the raise"
                    + " was mistyped, and no other signer has used the key since, you can lower the mark to the chain's height";
        }
        return "If the mark was mistyped, or the chain was rolled back, you can lower the mark. But if any signer has used"
                + " the key above height " + height + " under this chain id, the key may sign those heights twice"
                + slashed;
    }

    /**
     * Whether the mark is a typed height above this cluster's own signatures, none of which was forgotten. A single
     * reservation can come from the old signer's state file. RPC also confirms a mark above the chain, so that says nothing.
     */
    private boolean isOnlyRaised() {
        boolean forgot = key.lowering() != null
                && key.lowering().forgotRecent()
                && key.lowering().from().height() > key.reservedHeight();
        return key.mark().position().endsHeight() && key.reservations() > 1 && !recovered && !forgot;
    }

    private static String heights(long first, long last) {
        return first == last ? "height " + first : "heights " + first + " to " + last;
    }

    /** Whether the chain or, without RPC, the refused node is so far below the mark that the mark may be wrong. */
    public boolean isFarAbove() {
        long mark = key.mark().height();
        return newest.map(height -> mark - height > FAR_ABOVE_CHAIN)
                .or(() -> asked().map(height -> mark - height > FAR_ABOVE_NODE))
                .orElse(false);
    }

    private Advice lowering() {
        Advice steps = Advice.of(
                        Remedy.run("pause").chain(id()).onLeader(),
                        " && ",
                        Remedy.run("state lower")
                                .chain(id())
                                .with("--height", Placeholder.HEIGHT, "--forget-recent")
                                .onLeader(),
                        " && ",
                        Remedy.run("resume").chain(id()).onLeader())
                .then(shared ? List.of(acceptLowering(id()).onEveryMember()) : List.of())
                .then(isHalted() ? List.of(restart()) : List.of())
                .map(Remedy::asOptional);
        String page = "docs/troubleshoot.md#lower-the-mark";
        return isFarAbove()
                ? Advice.of(". To lower the mark, read " + page + ", and run this on the leader: ", steps)
                : Advice.of(". See " + page).then(steps.remedies());
    }

    private Advice recoverHalted() {
        if (listsNoValidators()) {
            return override(Remedy.run("state recover"), Placeholder.HEIGHT.after(id() + "="));
        }
        return ifWaiting(
                "Run this command", Remedy.run("state recover").chain(id()).with("--chain-waits"));
    }

    private Advice ifWaiting(String run, Remedy command) {
        return Advice.of(
                        "do the following only if the chain is waiting for this validator at height "
                                + situation.haltedAt().orElseThrow()
                                + ", and was not rolled back from a greater height. " + run
                                + ", and then restart the node: ",
                        command)
                .then(restart());
    }

    /** Adds the key to the commands that change one key. */
    private Advice naming(Advice advice) {
        List<String> ofOneKey =
                List.of("pause", "resume", "state raise", "state lower", "state import", "state confirm");
        return advice.map(remedy -> remedy.withIf(
                oneOfSeveral && ofOneKey.contains(String.join(" ", remedy.command())),
                "--public-key",
                key.publicKey()));
    }

    private boolean isHalted() {
        return situation.haltedAt().isPresent();
    }

    private Remedy restart() {
        return Remedy.restartNode(id());
    }

    private String id() {
        return key.chainId();
    }
}
