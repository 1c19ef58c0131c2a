package io.raftkms.signer.signing.reason;

import io.raftkms.consensus.rule.RefusalReason;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.signing.reason.Situation.Holder;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The table of all reasons why a request gets no signature or a link has no connection. Each row has a summary, the
 * sentence, and the advice. The {@link #word} of a code is in peer messages, JSON, logs and metrics: never change it.
 *
 * <p>Two rules hold for every row. A sentence advises nothing, because it goes to the validator node's log, and to older
 * members that take commands out of it. And no advice puts the mark at or above the height that the node asks for, since
 * the chain may be waiting for this validator at that height.
 */
public enum ReasonCode {
    // Refusals by the double-sign rule. The detail of each sentence is the chain id.
    NOT_ENROLLED(
            "the key is not enrolled",
            "key is not enrolled on chain %s",
            s -> "enrol the key with raftkms state import, or with raftkms state init if it has never signed on "
                    + s.chainId() + " (docs/life-cycle.md)"),
    SEALED(
            "the key is sealed",
            "key is sealed on chain %s and was handed to another signer or cluster",
            s -> "if the other signer signs now, remove the chain from the configuration; to use the key here again,"
                    + " stop that signer and import its newest state file with raftkms state import"),
    PAUSED("the key is paused", "key is paused on chain %s", s -> s.chainCommand("resume")),
    CONFLICT(
            "the request conflicts with an earlier signature",
            "conflicting data: other bytes were signed at this height, round and step",
            s -> "look for a second node with the key; this names the node that asked: "
                    + s.command("audit conflicts")),
    HEIGHT_REGRESSION("the node asks for a height below the mark", "height regression", ReasonCode::belowMark),
    ROUND_REGRESSION("the node asks for a round below the mark", "round regression", ReasonCode::belowMark),
    STEP_REGRESSION("the node asks for a step below the mark", "step regression", ReasonCode::belowMark),
    BEYOND_JUMP_LIMIT(
            "the node asks for a height far above the mark",
            "height is too far above the last one",
            s -> confirming("the height", false, s)),
    MALFORMED(
            "the request is malformed",
            "sign bytes do not decode to this chain and position",
            ReasonCode::reportDefect),
    UNCONFIRMED(
            "the mark is unconfirmed",
            "the chain has not confirmed the high-water mark yet",
            s -> confirming("the mark", true, s)),
    GUESSED(
            "an earlier leader may have signed another vote there",
            "another vote was reserved here by a member that led before, and may have been signed",
            s -> "the next vote is not affected; only if the chain is halted and waits for this vote, run this and then"
                    + " restart the node: " + s.chainCommand("state free")),

    // Refusals by a link, or by one member.
    WRONG_CHAIN(
            "the node asks for another chain", "this link signs on chain %s, not on %s", ReasonCode::forAnotherChain),
    INVALID_REQUEST(
            "the request is invalid",
            "the request is invalid: %s",
            s -> "check that the node runs a supported version of CometBFT; the log of " + s.holder()
                    + " has each refusal"),
    ABOVE_MAX_HEIGHT(
            "the node asks for a height above max_height",
            "height %s is above max_height %s",
            s -> s.inLinkTable("if the chain continues, raise or remove max_height", "--max-height HEIGHT")),
    WRONG_NETWORK(
            "the node belongs to another network than the chain's setting names",
            "chain %s has a node of %s, and %s lacks network = \"%s\"",
            ReasonCode::setNetwork),
    RAW_BYTES_OFF(
            "raw bytes are not allowed on the chain",
            "raw bytes are not signed on chain %s: %s lacks %s in its [[chain]] table",
            ReasonCode::allowRawBytes),
    RAW_BYTES_TOO_EARLY(
            "the node asks for raw bytes of a height far above the mark",
            "the raw bytes of %s belong to a height far above the last signed height, %s",
            s -> "nothing to do if the node has missed blocks: they are signed again after its next vote; otherwise"
                    + " check who controls the node"),
    UPGRADE_NOT_FINAL(
            "the log version is too old for the chain's network",
            "the votes of %s need log entries of version %s, and this cluster still writes an older version",
            s -> "once all members are upgraded: " + s.command("cluster finalize-upgrade")),
    KEY_CANNOT_SIGN(
            "the key cannot sign this kind or size of message",
            "%s",
            s -> "move the key to a provider that can sign these messages (docs/keys.md)"),
    LEADER_TOO_OLD(
            "the leader's release does not sign raw bytes",
            "the leader, %s, runs an older release, which does not sign raw bytes",
            s -> "upgrade all members"),
    RELAY_REVOKED(
            "the members refuse the relay",
            "%s",
            s ->
                    "if the relay is revoked, create one with another name, with raftkms cluster relay add (docs/relay.md)"),
    RELAY_LACKS_CHAIN(
            "the relay's certificate does not name the chain",
            "the certificate of relay %s does not name chain %s",
            s -> renewing(s.holder(), s.chainId())),
    RELAY_PORT_IN_USE(
            "two chains name one port on the relay's host",
            "%s belongs to the node of chain %s",
            s -> "give the node of " + s.chainId() + " another port, in its priv_validator_laddr and in the --relay of"
                    + " raftkms chain set; or delete the other chain's [[validator]] from the relay.toml of "
                    + s.holder()),
    RELAY_MISCONFIGURED(
            "the relay cannot use a table or an identity key",
            "%s",
            s -> "correct the relay.toml of " + s.holder() + ", or the file that it names, and reload the relay"),
    KEY_NOT_CONFIGURED(
            "the members do not have the relay's key",
            "no member that answers has %s on chain %s",
            s -> "if the chain has a new id, set it in the relay.toml of " + s.holder()
                    + " and issue a certificate for it"
                    + " with raftkms cluster relay renew; otherwise add the chain and its key to every member's"
                    + " configuration, then run on each: " + s.command("reload")),
    SEVERAL_KEYS(
            "the relay does not know which key its node has",
            "chain %s has %s keys",
            s -> s.inLinkTable("set key to the address of the node's key")),

    // Requests without an answer. The node asks again.
    NO_LEADER(
            "the cluster has no leader",
            "no leader %s",
            s -> "start a majority of the members; if they run, this tests their ports: " + s.command("doctor")),
    LEADER_UNREACHABLE(
            "the leader does not answer",
            "call to the leader failed: %s",
            s -> "open the leader's peer port to the other members; this tests the ports: " + s.command("doctor")),
    MEMBERS_UNREACHABLE(
            "no member answers the relay",
            "no member answers%s",
            s -> "start the members, or open their peer ports to " + s.holder()),
    NOT_COMMITTED(
            "the leader cannot commit the request",
            "%s",
            s -> "check that a majority of the members runs, and test their disks and ports: " + s.command("doctor")),
    KEY_UNUSABLE("the leader has no usable key", "this member has no usable key for chain %s", ReasonCode::testKey),
    KEY_FAILED("the key gives no signature", "the key gave no signature: %s", ReasonCode::testKey),
    TOO_LATE(
            "the leader takes too long",
            "no time was left to sign",
            s -> "measure the leader's disk and network, on the leader: " + s.command("doctor")),
    DISK_FAILED(
            "the leader cannot write to its disk",
            "the record of guesses could not be written: %s",
            s -> "check the leader's disk, on the leader: " + s.command("doctor")),
    BAD_PEER_MESSAGE(
            "a member or relay sent an unusable message",
            "%s",
            s -> "run the same release on all members and relays; if they do, " + reportDefect(s)),
    NOT_AWAITED(
            "the answer came after its connection had ended",
            "%s no longer waits",
            s -> "nothing to do: the node asks again, or has its answer from another member"),

    // Why a link has no connection. A request that was outstanding at that moment has the same reason.
    NODE_NOT_LISTENING("the node does not listen", "%s", s -> "start the node, or check its priv_validator_laddr"),
    UNKNOWN_HOST("the node's host name is unknown", "%s", s -> s.inLinkTable("correct addr")),
    NODE_UNREACHABLE(
            "the node is unreachable",
            "%s",
            s -> "check that the node's host runs, and that " + s.holder()
                    + " may connect to its priv_validator_laddr"),
    NODE_CLOSED(
            "the node closed the connection",
            "the validator node closed the connection",
            s -> "start the node if it has exited; its log has the cause"),
    NO_HANDSHAKE(
            "the node closed the connection without a handshake",
            "the validator node closed the connection without a handshake; if its priv_validator_laddr is noise://,"
                    + " addr must be noise://NODE-ID@host:port",
            s -> s.inLinkTable("if the node runs, make addr match its priv_validator_laddr")),
    CONNECTION_LOST(
            "the connection to the node was lost",
            "connection lost: %s",
            s -> "start the node if it has exited; otherwise check the network between it and " + s.holder()),
    NODE_SILENT(
            "the node is connected and sends nothing",
            "no data from the validator node for %s s",
            s -> "check whether the node's process hangs, and restart it if so"),
    WRONG_PORT(
            "addr is not the node's port for signers",
            "%s",
            s -> s.inLinkTable("make addr match the node's priv_validator_laddr")),
    WRONG_NODE(
            "the node and the link do not accept each other's id",
            "%s",
            s -> s.inLinkTable("correct the id in addr, or secret_key,")),
    PROTOCOL_VIOLATION(
            "the node violates the protocol",
            "%s",
            s -> "check that addr is the priv_validator_laddr of a node with a supported version of CometBFT"),
    KEY_WITHHELD(
            "the key is not the enrolled one",
            "this member's key for chain %s is not the enrolled key; not offering it to the node",
            s -> "put the enrolled key in its place, then run on that member: " + s.command("reload")),
    STEPPED_DOWN("the member no longer leads", "this member is no longer the leader", ReasonCode::anotherTakesOver),
    OTHER_IS_NEARER("another member is nearer to the node", "%s", ReasonCode::anotherTakesOver),
    STOPPED("the link was stopped", "this member is shutting down", ReasonCode::anotherTakesOver),

    DEFECT("raftkms has a defect", "unexpected failure: %s", ReasonCode::reportDefect),
    /** The code of a newer release, or a sentence of an older one that {@link OlderReasons} does not know. */
    UNKNOWN("another release reports a failure", "%s", s -> "read the log of " + s.holder());

    private final String summary;
    private final String sentence;

    @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
    private final Function<Situation, String> advice;

    ReasonCode(String summary, String sentence, Function<Situation, String> advice) {
        this.summary = summary;
        this.sentence = sentence;
        this.advice = advice;
    }

    public static ReasonCode of(RefusalReason reason) {
        return switch (reason) {
            case NOT_ENROLLED -> NOT_ENROLLED;
            case SEALED -> SEALED;
            case PAUSED -> PAUSED;
            case CONFLICT -> CONFLICT;
            case HEIGHT_REGRESSION -> HEIGHT_REGRESSION;
            case ROUND_REGRESSION -> ROUND_REGRESSION;
            case STEP_REGRESSION -> STEP_REGRESSION;
            case BEYOND_JUMP_LIMIT -> BEYOND_JUMP_LIMIT;
            case MALFORMED -> MALFORMED;
            case UNCONFIRMED -> UNCONFIRMED;
            case GUESSED -> GUESSED;
        };
    }

    /** The code with this {@link #word}; {@link #UNKNOWN} for any other text, and for null. */
    public static ReasonCode ofWord(String word) {
        return Arrays.stream(values())
                .filter(code -> code.word().equals(word))
                .findFirst()
                .orElse(UNKNOWN);
    }

    /** The stable name of the code: {@code height_regression}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** A few words without details, for a headline. */
    public String summary() {
        return summary;
    }

    /** @param details what the sentence of this row leaves open, in its order */
    public Reason because(Object... details) {
        return new Reason(this, String.format(Locale.ROOT, sentence, details), Optional.empty());
    }

    /** What the operator should do. If there is a command to paste, it comes last. */
    public String advice(Situation situation) {
        return advice.apply(situation);
    }

    /** The chain confirms an unconfirmed mark and a jump beyond the limit in the same ways.
     *
     * @param byNodeInOldLog whether the node's requests confirm it in a log before version 4, too
     */
    private static String confirming(String what, boolean byNodeInOldLog, Situation s) {
        if (s.haltedAt().isPresent()) {
            long height = s.haltedAt().getAsLong();
            return "only if the chain waits for this validator at height " + height + ", and nobody has signed with the"
                    + " key at that height, run this and then restart the node: " + s.chainCommand("state raise")
                    + " --height " + (height - 1) + " --chain-waits";
        }
        String byNode = "nothing to do: the node confirms " + what + " with precommits for two blocks in a row";
        return switch (s.rpc()) {
            case CONFIRMS -> "nothing to do: the chain's RPC confirms " + what + " in about two blocks";
            case NEEDS_UPGRADE ->
                "let the chain's RPC confirm " + what + ", once all members are upgraded: "
                        + s.command("cluster finalize-upgrade");
            case NONE ->
                s.request().onlyNil()
                        ? "the node votes for nil, which does not confirm " + what + "; run this with the URL of a"
                                + " node's RPC: " + s.chainCommand("state confirm") + " --rpc URL"
                        : byNode;
            case NONE_AND_OLD_LOG ->
                byNodeInOldLog && !s.request().onlyNil()
                        ? byNode
                        : "the chain can confirm " + what + " only after the upgrade; once all members are upgraded: "
                                + s.command("cluster finalize-upgrade");
        };
    }

    private static String setNetwork(Situation s) {
        return s.network().isPresent()
                ? s.inChainTable(
                        "network = \"" + s.network().get() + "\"",
                        "--network " + s.network().get())
                : "choose the node's network (docs/networks.md), and " + s.inChainTable("network", "--network NAME");
    }

    private static String allowRawBytes(Situation s) {
        if (s.network().isPresent()) {
            return setNetwork(s);
        }
        return "if " + s.chainId() + " is a " + Network.ofRawBytes().title() + " chain, "
                + s.inChainTable(
                        "raw_bytes = true", "--network " + Network.ofRawBytes().name());
    }

    private static String belowMark(Situation s) {
        if (s.request().mark().isEmpty() || s.request().asked().isEmpty()) {
            return "let the node catch up with the chain; signing resumes above the mark";
        }
        HeightRoundStep mark = s.request().mark().get();
        HeightRoundStep asked = s.request().asked().get();
        boolean wholeHeight = mark.equals(HeightRoundStep.endOf(mark.height()));
        if (asked.height() == mark.height() && !wholeHeight) {
            // A node that restarts during a long halt begins again at round 0. The height is not lost.
            return asked.round() < mark.round()
                    ? "nothing to do: signing resumes at this height when the node reaches round " + mark.round()
                    : "nothing to do: signing resumes at this height after the node's " + mark.step();
        }
        String resumes = "signing resumes at height " + (wholeHeight ? mark.height() + 1 : mark.height());
        return s.haltedAt().isPresent()
                ? resumes + ", so the chain must get there without this validator; only if the chain was restarted at a"
                        + " lower height, lower the mark (docs/life-cycle.md)"
                : "let the node catch up with the chain; " + resumes;
    }

    private static String forAnotherChain(Situation s) {
        if (s.holder().kind() != HolderKind.RELAY) {
            return s.inLinkTable("correct the chain id, or the address of the node,");
        }
        String chain = s.request().otherChain().orElse("ID");
        return "if the node is on the right chain, set chain_id = \"" + chain + "\" in the relay.toml of " + s.holder()
                + "; if its certificate lacks that chain, " + renewing(s.holder(), chain);
    }

    /** The CA is kept offline, so no member knows its path. The new certificate keeps the relay's other chains. */
    private static String renewing(Holder relay, String chainId) {
        String chains = Stream.concat(relay.chains().stream(), Stream.of(chainId))
                .distinct()
                .map(chain -> " --chain-id " + chain)
                .collect(Collectors.joining());
        return "issue a new certificate in the directory that holds the cluster's ca directory, copy renewed/tls to the"
                + " relay's home, and restart the relay: raftkms cluster relay renew " + relay.name()
                + " --ca ca --out renewed" + chains;
    }

    private static String testKey(Situation s) {
        return "read the leader's log, and test the key on the leader: " + s.command("doctor");
    }

    private static String anotherTakesOver(Situation unused) {
        return "nothing to do: the node turns to another member";
    }

    private static String reportDefect(Situation s) {
        return "report this as a defect, with the logs of the leader and of " + s.holder();
    }
}
