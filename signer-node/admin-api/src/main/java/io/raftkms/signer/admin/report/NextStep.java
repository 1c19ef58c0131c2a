package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.signing.reason.ReasonCode;
import io.raftkms.signer.signing.reason.RpcSituation;
import io.raftkms.signer.signing.reason.Situation;
import java.util.List;
import java.util.Optional;

/**
 * What an operator does next about a key and its mark. The status prints it. Each advised command still checks its own
 * conditions.
 *
 * <table>
 * <caption>The first row that applies</caption>
 * <tr><th>key<th>chain<th>steps
 * <tr><td>sealed<td>any<td>none; the ways out and back are optional
 * <tr><td>not enrolled<td>any<td>take over, or recover if the key is from a lost cluster
 * <tr><td>paused for a second signer<td>any<td>stop that signer, raise, resume
 * <tr><td>paused by a recovery<td>any<td>recover
 * <tr><td>paused<td>any<td>resume
 * <tr><td>mark far above the chain<td>any<td>pause, lower, resume; all optional
 * <tr><td>mark at or a little above the open height<td>any<td>wait
 * <tr><td>unconfirmed, recovered<td>halted, or no RPC<td>recover
 * <tr><td>unconfirmed, no state file<td>halted<td>take over with the file
 * <tr><td>unconfirmed, no state file<td>no RPC<td>confirm with an RPC address
 * <tr><td>unconfirmed<td>halted<td>raise to the height below
 * <tr><td>unconfirmed<td>running<td>wait for RPC or the node
 * </table>
 *
 * <p>On a halted chain the last step is to restart the node, which never repeats a refused request by itself.
 *
 * @param newest the height of the chain's newest block; empty without RPC
 * @param recovered whether the mark comes from a lost cluster, and is still unconfirmed
 * @param shared whether members have shares of the key
 * @param oneOfSeveral whether the chain has other keys, so that commands must name this key
 */
public record NextStep(
        KeyReport key,
        Situation situation,
        Optional<Long> newest,
        boolean recovered,
        boolean shared,
        boolean oneOfSeveral) {
    /** Up to this many heights, waiting is quicker and safer than lowering the mark. */
    private static final long FAR_ABOVE_CHAIN = 100;

    /** A node that is this far behind normally uses block sync, and asks for nothing. */
    private static final long FAR_ABOVE_NODE = 1000;

    public static Advice takeOver(String chainId) {
        return Advice.of(Remedy.run("chain take-over").with(chainId));
    }

    public static Advice recover(String chainId) {
        return Advice.of(Remedy.run("state recover").chain(chainId));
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
        return Advice.of("remove the chain from the configuration of every member. ", wayBack(chainId))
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
            return naming(afterPause(key));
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
            default -> naming(reason.advice(situation));
        };
    }

    /** Whether the mark is now below the height that was refused. */
    private boolean wasLowered() {
        return situation
                .request()
                .asked()
                .filter(asked -> asked.height() >= key.mark().position().nextHeight())
                .isPresent();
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
        return aboveChain().orElseGet(() -> key.withoutStateFile() == null ? byChain() : withoutStateFile());
    }

    private Advice withoutStateFile() {
        if (isHalted()) {
            return recovered
                    ? recoverHalted()
                    : ifWaiting(
                            "Run this command with the old signer's state file",
                            Remedy.run("chain take-over")
                                    .with(id(), "--chain-waits", "--state", Placeholder.STATE_FILE));
        }
        if (situation.rpc() == RpcSituation.NONE) {
            return recovered
                    ? recover(id())
                    : naming(Advice.of(
                            "only RPC can confirm a mark without a state file; run this command with the URL of a"
                                    + " node's RPC endpoint: ",
                            Remedy.run("state confirm").chain(id()).with("--rpc", Placeholder.URL)));
        }
        return byChain();
    }

    private Advice byChain() {
        return naming(ReasonCode.UNCONFIRMED.advice(situation));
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
                : Advice.of("this key has never signed here, so check that " + key.address() + " is your validator's"
                                + " consensus address. If it is not, remove the chain, and add it with the right key. If it is,"
                                + " signing begins when the validator joins the set")
                        .then(Remedy.unjail(id()).asOptional());
    }

    /** Present if the chain itself is below the mark, so that it does not help if the node catches up. */
    private Optional<Advice> aboveChain() {
        if (isFarAbove()) {
            return Optional.of(naming(lowering()));
        }
        long first = key.mark().position().nextHeight();
        return newest.filter(height -> height + 1 < first)
                .map(height -> Advice.of("the mark is above the chain, which must reach height " + first
                                + " without this validator. If it" + " cannot, see docs/troubleshoot.md#lower-the-mark")
                        .then(naming(lowering()).remedies()));
    }

    /** Whether the chain or, without RPC, the refused node is so far below the mark that the mark may be wrong. */
    public boolean isFarAbove() {
        long mark = key.mark().height();
        return newest.map(height -> mark - height > FAR_ABOVE_CHAIN)
                .or(() -> situation.request().asked().map(asked -> mark - asked.height() > FAR_ABOVE_NODE))
                .orElse(false);
    }

    /** A node that syncs again looks like a chain that was reset, so only the operator can choose these steps. */
    private Advice lowering() {
        return Advice.of(
                        "signing resumes at height " + key.mark().position().nextHeight()
                                + ", far above the node's height."
                                + " Look up the chain's height in a block explorer. If only the node is behind, or the mark"
                                + " is a safety margin, wait."
                                + " If the chain was reset or the mark was mistyped, and the key has signed nothing above that height"
                                + " on the present chain, run this on the leader (docs/troubleshoot.md#lower-the-mark): ",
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
    }

    private Advice recoverHalted() {
        return ifWaiting(
                "Run this command", Remedy.run("state recover").chain(id()).with("--chain-waits"));
    }

    private Advice ifWaiting(String run, Remedy command) {
        return Advice.of(
                        "do the following only if the chain is waiting for this validator at height "
                                + situation.haltedAt().orElseThrow() + ". " + run + ", and then restart the node: ",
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
