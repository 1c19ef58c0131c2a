package io.raftkms.signer.signing.reason;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.RefusalReason;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.signing.reason.Situation.Holder;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The table of all reasons why a request gets no signature or a link has no connection. Each row has a summary, the
 * sentence, and the advice. The {@link #word} of a code appears in peer messages, JSON, logs and metrics: never change
 * it.
 *
 * <p>Two rules apply to every row. First, the sentence contains no advice, because it is sent to the validator node's
 * log. Second, advice never sets the mark at or above the height
 * that the node requests, because the chain may be waiting for this validator at that height.
 */
public enum ReasonCode {
    // Refusals by the double-sign rule. The argument of each sentence is the chain id.
    NOT_ENROLLED(
            "the key is not enrolled",
            "key is not enrolled on chain %s",
            s -> Advice.of(
                    "take the chain over: ", Remedy.run("chain take-over").with(s.chainId()))),
    SEALED(
            "the key is sealed",
            "key is sealed on chain %s because it was handed over to another signer or cluster",
            s -> Advice.of(
                    "if another signer now uses the key, remove the chain from the configuration, unless that signer"
                            + " reads the same file; to use the key here"
                            + " again, stop that signer and import its latest state file: ",
                    Remedy.run("chain take-over")
                            .with(s.chainId(), "--state", Placeholder.STATE_FILE)
                            .onLeader()
                            .asOptional())),
    PAUSED(
            "the key is paused",
            "key is paused on chain %s",
            s -> Advice.of(Remedy.run("resume").chain(s.chainId()))),
    CONFLICT(
            "the request conflicts with an earlier signature",
            "conflicting data: different bytes were already signed at this height, round and step",
            _ -> Advice.of(
                    "unless the chain was rolled back, check whether a second node uses the key; to see which node sent the request, run: ",
                    Remedy.run("audit conflicts").asOptional())),
    HEIGHT_REGRESSION("the node asks for a height below the mark", "height regression", ReasonCode::belowMark),
    ROUND_REGRESSION("the node asks for a round below the mark", "round regression", ReasonCode::belowMark),
    STEP_REGRESSION("the node asks for a step below the mark", "step regression", ReasonCode::belowMark),
    BEYOND_JUMP_LIMIT(
            "the node asks for a height far above the mark",
            "height is too far above the high-water mark",
            s -> confirming("the jump in height", s)),
    MALFORMED(
            "the request is malformed",
            "sign bytes do not decode to this chain and position",
            ReasonCode::reportDefect),
    UNCONFIRMED(
            "the mark is unconfirmed",
            "the chain has not confirmed the high-water mark yet",
            s -> confirming("the mark", s)),
    GUESSED(
            "a previous leader may have signed a different vote at this position",
            "another vote was reserved at this position by a previous leader and may have been signed",
            s -> Advice.of(
                            "the refusal does not affect the next vote; act only if the chain is halted and waiting for this"
                                    + " vote; in that case, run this command and then restart the node: ",
                            Remedy.run("state free").chain(s.chainId()))
                    .then(Remedy.restartNode(s.chainId()))),

    // Refusals by a link, or by one member.
    WRONG_CHAIN(
            "the node asks for a different chain",
            "this link signs on chain %s, not on %s",
            ReasonCode::forAnotherChain),
    INVALID_REQUEST(
            "the request is invalid",
            "the request is invalid: %s",
            s -> Advice.of("check that the node runs a supported version of CometBFT; the log of " + s.holder()
                    + " lists each refused request")),
    ABOVE_MAX_HEIGHT(
            "the node asks for a height above max_height",
            "height %s is above max_height %s",
            s -> s.inLinkTable(
                    "to keep signing on this chain, raise or remove max_height", "--max-height", Placeholder.HEIGHT)),
    WRONG_NETWORK(
            "the chain's network setting does not match the node",
            "chain %s has a node of the %s network, but %s is not configured with network = \"%s\"",
            ReasonCode::setNetwork),
    RAW_BYTES_OFF(
            "raw bytes are not allowed on the chain",
            "raw bytes are not signed on chain %s: %s does not set %s in its [[chain]] table",
            ReasonCode::allowRawBytes),
    RAW_BYTES_TOO_EARLY(
            "the node asks to sign raw bytes for a height far above the mark",
            "the raw bytes of %s belong to a height far above the last signed height, %s",
            _ -> Advice.of(
                    "nothing to do if the node has missed blocks; its next vote will advance the mark, and raftkms will"
                            + " then sign raw bytes again; if the node has missed no blocks, check whether the node is"
                            + " compromised")),
    ABOVE_OLD_MARK(
            "one of several nodes asks for a height from before the mark was lowered",
            "the mark was lowered, and no other node has reached height %s",
            _ -> Advice.of("if the chain was reset or rolled back, stop this node, and reset it too; if the chain is at"
                    + " this height, start another node, or wait up to ten minutes and restart this node")),
    KEY_CANNOT_SIGN(
            "the key cannot sign this kind or size of message",
            "%s",
            _ -> Advice.of("move the key to a provider that can sign these messages (docs/keys.md)")),
    RELAY_REVOKED(
            "the members refuse the relay",
            "%s",
            _ -> Advice.of(
                    "if the relay is revoked, create a replacement with a different name, and assign the chain to the"
                            + " replacement (docs/members.md); if the relay is not admitted yet, or the chain"
                            + " is not assigned to it, finish the steps in docs/start.md")),
    RELAY_LACKS_CHAIN(
            "the relay's certificate does not list the chain",
            "the certificate of relay %s does not list chain %s",
            s -> renewing(s.holder(), s.chainId())),
    RELAY_PORT_IN_USE(
            "two chains use the same port on the relay's host",
            "%s is already used by the node of chain %s",
            s -> Advice.of("give the node of " + s.chainId() + " a different port in its " + s.signerSetting()
                    + ", then set the same port with " + Remedy.named("chain set --relay")
                    + "; alternatively, free the port if the other chain no longer needs"
                    + " it; to do so, delete the other chain's [[validator]] table from the relay.toml of "
                    + s.holder())),
    RELAY_MISCONFIGURED(
            "the relay cannot use part of its configuration or an identity key",
            "%s",
            s -> Advice.of("fix the error in the identity key file or in the relay.toml of " + s.holder()
                    + ", then reload the relay")),
    KEY_NOT_CONFIGURED(
            "the members do not have the key that the relay asks for",
            "no member that answers has %s on chain %s",
            s -> Advice.of(
                    "if the chain has a new id, set that id in the relay.toml of " + s.holder()
                            + " and renew the relay's certificate with " + Remedy.named("cluster cert renew")
                            + "; if the id has"
                            + " not changed, add the chain and its key to every member's configuration, then run on"
                            + " each member: ",
                    Remedy.run("reload").onEveryMember())),
    SEVERAL_KEYS(
            "the relay does not know which key its node uses",
            "chain %s has %s keys",
            s -> s.inLinkTable("look up the address of the node's consensus key, and enter it as \"key\"")),

    // Requests without an answer. The node asks again.
    NO_LEADER(
            "the cluster has no leader",
            "no leader %s",
            _ -> Advice.of(
                    "start a majority of the members; if they are already running, test their ports: ",
                    Remedy.run("doctor").asOptional())),
    LEADER_UNREACHABLE(
            "the leader is unreachable",
            "call to the leader failed: %s",
            _ -> Advice.of(
                    "allow the other members to connect to the leader's peer port; to test the ports, run: ",
                    Remedy.run("doctor").asOptional())),
    MEMBERS_UNREACHABLE(
            "the relay cannot reach any member",
            "no member answers%s",
            s -> Advice.of("start the members, or allow connections to their peer ports from " + s.holder())),
    NOT_COMMITTED(
            "the leader cannot commit the request",
            "%s",
            _ -> Advice.of(
                    "check that a majority of the members are running, and test their disks and ports: ",
                    Remedy.run("doctor").asOptional())),
    KEY_UNUSABLE("the leader has no usable key", "this member has no usable key for chain %s", ReasonCode::testKey),
    KEY_FAILED("the key failed to sign", "the key gave no signature: %s", ReasonCode::testKey),
    TOO_LATE(
            "the leader takes too long",
            "no time was left to sign",
            _ -> Advice.of(
                    "test the disk and the network by running this command on the leader: ",
                    Remedy.run("doctor").asOptional().onLeader())),
    OVER_BUDGET(
            "too many requests of the chain are waiting",
            "the waiting requests of chain %s have used up its part of the memory",
            _ -> Advice.of("check whether the node reconnects in a loop, or sends very large vote extensions")),
    DISK_FAILED(
            "the leader cannot write to its disk",
            "the record of guesses could not be written: %s",
            _ -> Advice.of(
                    "check the disk by running this command on the leader: ",
                    Remedy.run("doctor").asOptional().onLeader())),
    BAD_PEER_MESSAGE(
            "a member or relay sent an invalid message",
            "%s",
            s -> Advice.of(
                    "run the same release on all members and relays; if the releases already match, ",
                    reportDefect(s))),
    NOT_AWAITED(
            "the connection closed before the response was ready",
            "%s no longer waits for the response",
            _ -> Advice.of(
                    "nothing to do: the node retries the request or already has a response from another member")),

    // Why a link has no connection. A request that was outstanding at that moment has the same reason.
    NODE_NOT_LISTENING(
            "the node is not listening",
            "%s",
            s -> Advice.of("start the node, or check its " + s.signerSetting() + ". " + s.inContainer())
                    .then(Remedy.startNode(s.chainId()))),
    UNKNOWN_HOST("the node's host name cannot be resolved", "%s", s -> s.inLinkTable("fix the host name of the node")),
    NODE_UNREACHABLE(
            "the node is unreachable",
            "%s",
            s -> Advice.of("check that the node's host is running, and that " + s.holder()
                            + " is allowed to connect to the node's " + s.signerSetting())
                    .then(Remedy.startNode(s.chainId()))),
    NODE_CLOSED(
            "the node closed the connection",
            "the validator node closed the connection",
            s -> Advice.of("start the node if it has exited, and check its log for the cause")
                    .then(Remedy.startNode(s.chainId()))),
    NO_HANDSHAKE(
            "the node closed the connection without a handshake",
            "the validator node closed the connection without a handshake; if its priv_validator_laddr is noise://,"
                    + " addr must be noise://NODE-ID@host:port",
            s -> s.inLinkTable("if the node is running, check its " + s.signerSetting() + " and set a matching addr")),
    CONNECTION_LOST(
            "the connection to the node was lost",
            "connection lost: %s",
            s -> Advice.of("start the node if it has exited; otherwise check the network between the node and "
                            + s.holder())
                    .then(Remedy.startNode(s.chainId()))),
    NODE_SILENT(
            "the node is connected but sends nothing",
            "no data from the validator node for %s s",
            s -> Advice.of("if the node has hung, restart the node").then(Remedy.restartNode(s.chainId()))),
    WRONG_PORT(
            "addr does not point to the node's remote signer port",
            "%s",
            s -> s.inLinkTable("check the node's " + s.signerSetting() + " and set a matching addr")),
    WRONG_NODE(
            "the node or the signer has an unexpected id",
            "%s",
            s -> s.inLinkTable("if the node has an unexpected id, fix the addr setting; if the node rejects the"
                    + " signer's id, set secret_key to the correct identity key file; make the change")),
    PROTOCOL_VIOLATION(
            "the node violates the protocol",
            "%s",
            s -> Advice.of("check that addr points to the node's " + s.signerSetting()
                    + ", and that the node runs a supported" + " version of CometBFT")),
    KEY_WITHHELD(
            "the configured key is not the enrolled key",
            "this member's key for chain %s is not the enrolled key, so the member does not offer it to the node",
            s -> Advice.of(
                    "if the enrolled key is your validator's, put it in place of the configured key, then run on that member: ",
                    Remedy.run("reload").onMember(s.holder().name()))),
    STEPPED_DOWN(
            "the member is no longer the leader", "this member is no longer the leader", ReasonCode::anotherTakesOver),
    OTHER_IS_NEARER(
            "the member gave up its link because another member is closer to the node",
            "%s",
            ReasonCode::anotherTakesOver),
    STOPPED("the link was stopped", "this member is shutting down", ReasonCode::anotherTakesOver),

    DEFECT("an internal error occurred in raftkms", "unexpected failure: %s", ReasonCode::reportDefect),
    /** A code from a newer release. */
    UNKNOWN(
            "another member runs a different raftkms version and sent an error that this version"
                    + " does not recognize",
            "%s",
            s -> Advice.of("read the log of " + s.holder()));

    private static final String IF_NOT_RISING =
            "If the height does not rise, the node is stuck, or the whole chain is halted";

    private final String summary;
    private final String sentence;

    @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
    private final Function<Situation, Advice> advice;

    ReasonCode(String summary, String sentence, Function<Situation, Advice> advice) {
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

    /** @param details the values for the placeholders in this row's sentence, in order */
    public Reason because(Object... details) {
        return new Reason(this, String.format(Locale.ROOT, sentence, details), Optional.empty());
    }

    /** Returns the advice for the operator. If there is a command to paste, it comes last. */
    public Advice advice(Situation situation) {
        return advice.apply(situation);
    }

    /**
     * Returns the advice for an unconfirmed mark or a jump beyond the limit. The chain confirms both in the same ways.
     */
    private static Advice confirming(String what, Situation s) {
        if (s.haltedAt().isPresent()) {
            long height = s.haltedAt().getAsLong();
            return Advice.of(
                            "act only if the chain is waiting for this validator at height " + height
                                    + " and the key has never signed"
                                    + " at that height under this chain id, not even before a rollback. "
                                    + HeightLookup.ofBlockBefore(height)
                                    + "Run this command, and then restart the node: ",
                            Remedy.run("state raise")
                                    .chain(s.chainId())
                                    .with("--height", Placeholder.HEIGHT, "--chain-waits"))
                    .then(Remedy.restartNode(s.chainId()));
        }
        Advice byNode = Advice.of("nothing to do: " + what
                + " will be confirmed when the node requests precommits for two blocks" + " in a row");
        return switch (s.rpc()) {
            case CONFIRMS ->
                Advice.of("nothing to do: the chain's RPC will confirm " + what
                        + " in about two blocks, unless the status warns that it cannot");
            case NONE ->
                s.request().onlyNil()
                        ? Advice.of(
                                "the node votes for nil, which does not confirm " + what
                                        + "; run this command with the URL" + " of a node's RPC endpoint: ",
                                Remedy.run("state confirm").chain(s.chainId()).with("--rpc", Placeholder.URL))
                        : byNode;
        };
    }

    private static Advice setNetwork(Situation s) {
        return s.network().isPresent()
                ? s.inChainTable(
                        "network = \"" + s.network().get() + "\"",
                        "--network",
                        s.network().get())
                : Advice.of(
                        "look up the node's network in docs/reference/networks.md; ",
                        s.inChainTable("network", "--network", Placeholder.NAME));
    }

    private static Advice allowRawBytes(Situation s) {
        if (s.network().isPresent()) {
            return setNetwork(s);
        }
        return Advice.of(
                "if " + s.chainId() + " is a " + Network.ofRawBytes().title() + " chain, ",
                s.inChainTable(
                        "raw_bytes = true", "--network", Network.ofRawBytes().name()));
    }

    private static Advice belowMark(Situation s) {
        if (s.request().mark().isEmpty() || s.request().asked().isEmpty()) {
            return Advice.of(
                    "wait while the node's height rises; signing resumes by itself above the mark. " + IF_NOT_RISING);
        }
        HeightRoundStep mark = s.request().mark().get();
        HeightRoundStep asked = s.request().asked().get();
        boolean wholeHeight = mark.equals(HeightRoundStep.endOf(mark.height()));
        if (asked.height() == mark.height() && !wholeHeight) {
            // A node that restarts during a long halt begins again at round 0. The height is not lost.
            return asked.round() < mark.round()
                    ? Advice.of(
                            "nothing to do: signing resumes at this height when the node reaches round " + mark.round())
                    : Advice.of("nothing to do: signing resumes at this height when the node moves past the "
                            + mark.step() + " step");
        }
        long first = mark.nextHeight();
        String resumes = "signing resumes by itself at height " + first + " (blocks to go: " + (first - asked.height())
                + "). Missed blocks can get the validator jailed. ";
        return s.haltedAt().isPresent()
                ? Advice.of(resumes + "The chain must reach that height without this validator")
                : Advice.of("wait while the node's height rises; " + resumes + IF_NOT_RISING);
    }

    private static Advice forAnotherChain(Situation s) {
        if (s.holder().kind() != HolderKind.RELAY) {
            return s.inLinkTable("fix the chain id or the node's address");
        }
        String chain = s.request().otherChain().orElse("ID");
        return Advice.of(
                "if the node is on the correct chain, set chain_id = \"" + chain + "\" in the relay.toml of "
                        + s.holder() + "; if the relay's certificate does not list that chain, ",
                renewing(s.holder(), chain));
    }

    /** The CA is kept offline, so no member knows its path. The new certificate keeps the relay's other chains. */
    private static Advice renewing(Holder relay, String chainId) {
        List<String> chains = Stream.concat(relay.chains().stream(), Stream.of(chainId))
                .distinct()
                .flatMap(chain -> Stream.of("--chain-id", chain))
                .toList();
        return Advice.of(
                "renew the relay's certificate as docs/other-setups.md#a-relay-with-a-ca-certificate shows, and restart"
                        + " the relay; in the directory that contains the cluster's ca/ directory, pipe the relay's"
                        + " request into: ",
                Remedy.local("cluster cert renew").with("--ca", "ca", "--relay", relay.name(), chains));
    }

    private static Advice testKey(Situation s) {
        return Advice.of(
                "read the leader's log, and test the key by running this command on the leader: ",
                Remedy.run("doctor").asOptional().onLeader());
    }

    private static Advice anotherTakesOver(Situation unused) {
        return Advice.of("nothing to do: the node switches to another member");
    }

    private static Advice reportDefect(Situation s) {
        return Advice.of("report this as a bug, and include the logs of the leader and of " + s.holder());
    }
}
