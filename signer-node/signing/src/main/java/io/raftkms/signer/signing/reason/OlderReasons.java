package io.raftkms.signer.signing.reason;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes the messages of members and relays that run a release without {@link ReasonCode}. This is the only code
 * that makes decisions based on the text of raftkms' own messages. An older member also forwards the messages of newer
 * members without their codes, so current messages must keep matching these patterns.
 */
public final class OlderReasons {
    /** The end of the response that a release without support for raw bytes sends to a request for them. */
    private static final String VOTES_ONLY = "only votes and proposals are forwarded";

    private static final Pattern HELD = Pattern.compile("^held for \\d+ ms: ");
    private static final Pattern OTHER_CHAIN = Pattern.compile("this link signs on chain \\S+, not on \"([^\"]*)\"");
    private static final Pattern MARK = Pattern.compile(", last (?:height (\\d{1,18})|([^ ;]+))");

    /** The first row that matches the beginning of a sentence applies. */
    private static final List<Map.Entry<Pattern, ReasonCode>> SENTENCES = List.of(
            row("key (of chain \\S+ )?is not enrolled", ReasonCode.NOT_ENROLLED),
            row("key (of chain \\S+ )?is sealed", ReasonCode.SEALED),
            row("key (of chain \\S+ )?is paused", ReasonCode.PAUSED),
            row("conflicting data", ReasonCode.CONFLICT),
            row("height regression", ReasonCode.HEIGHT_REGRESSION),
            row("round regression", ReasonCode.ROUND_REGRESSION),
            row("step regression", ReasonCode.STEP_REGRESSION),
            row("height is too far above", ReasonCode.BEYOND_JUMP_LIMIT),
            row("sign bytes do not decode", ReasonCode.MALFORMED),
            row("the chain has not confirmed", ReasonCode.UNCONFIRMED),
            row("another vote was reserved", ReasonCode.GUESSED),
            row("the mark was lowered", ReasonCode.ABOVE_OLD_MARK),
            row("this link signs on chain", ReasonCode.WRONG_CHAIN),
            row("height \\d+ is above max_height", ReasonCode.ABOVE_MAX_HEIGHT),
            row("chain \\S+ has a node of ", ReasonCode.WRONG_NETWORK),
            row("the raw bytes of \\S+ belong to a height", ReasonCode.RAW_BYTES_TOO_EARLY),
            row("raw bytes are not signed", ReasonCode.RAW_BYTES_OFF),
            row("the request is invalid|the(se)? raw bytes |.*; asked for ", ReasonCode.INVALID_REQUEST),
            row("(.* bytes to sign, and )?the key is in ", ReasonCode.KEY_CANNOT_SIGN),
            row("the leader, .* runs an older release|.*" + VOTES_ONLY + "$", ReasonCode.LEADER_TOO_OLD),
            row("relay \\S+ is revoked|member \\S+ serves no relay", ReasonCode.RELAY_REVOKED),
            row("the certificate of relay", ReasonCode.RELAY_LACKS_CHAIN),
            row("the members that answer do not have|no member that answers has", ReasonCode.KEY_NOT_CONFIGURED),
            row("chain \\S+ has \\d+ keys", ReasonCode.SEVERAL_KEYS),
            row("no leader|ping received while|the cluster has no leader|this member leads but", ReasonCode.NO_LEADER),
            row("call to ", ReasonCode.LEADER_UNREACHABLE),
            row("no member (has answered|answers)|No reply from", ReasonCode.MEMBERS_UNREACHABLE),
            row("the vote was guessed|no attempt yet|the leader has not answered", ReasonCode.NOT_COMMITTED),
            row("(the node|the relay) no longer waits|the connection is gone", ReasonCode.NOT_AWAITED),
            row("this member has no (usable|such) key", ReasonCode.KEY_UNUSABLE),
            row("the key gave no signature", ReasonCode.KEY_FAILED),
            row("no time was left", ReasonCode.TOO_LATE),
            row("the waiting requests of chain", ReasonCode.OVER_BUDGET),
            row("the record of guesses", ReasonCode.DISK_FAILED),
            row("(the )?request .*is not valid|undecodable|the leader's signature", ReasonCode.BAD_PEER_MESSAGE),
            row("connection refused|the node's socket does not exist|the port accepts", ReasonCode.NODE_NOT_LISTENING),
            row("unknown host", ReasonCode.UNKNOWN_HOST),
            row("(?i).*(connection timed out|no route to host|network is unreachable)", ReasonCode.NODE_UNREACHABLE),
            row("the validator node closed the connection without", ReasonCode.NO_HANDSHAKE),
            row("the validator node (has (peer )?id|closed the connection right after)", ReasonCode.WRONG_NODE),
            row("the validator node closed", ReasonCode.NODE_CLOSED),
            row("connection lost", ReasonCode.CONNECTION_LOST),
            row("no data from the validator node", ReasonCode.NODE_SILENT),
            row("this is the P2P port|an HTTP server answers|addr is noise", ReasonCode.WRONG_PORT),
            row("a second request|bad (frame|message)|Secret Connection:|Noise:", ReasonCode.PROTOCOL_VIOLATION),
            row("this member's key for chain", ReasonCode.KEY_WITHHELD),
            row("this member is no longer the leader", ReasonCode.STEPPED_DOWN),
            row(".* nearer", ReasonCode.OTHER_IS_NEARER),
            row("this member is shutting down", ReasonCode.STOPPED),
            row("reply without an outcome", ReasonCode.BAD_PEER_MESSAGE),
            row("the ledger answered a reservation|the decision is about|an extension belongs to", ReasonCode.DEFECT),
            row("unexpected failure|signing failed", ReasonCode.DEFECT));

    /**
     * Matches the advice that older releases append to refusals by the rule. Following some of that advice would
     * prevent signing at the height at which a halted chain is waiting.
     */
    private static final Pattern ADVICE =
            Pattern.compile("; (raftkms cluster status|if that one signs|run: |if the chain really|signing begins"
                    + "|the next vote is not).*");

    private OlderReasons() {}

    private static Map.Entry<Pattern, ReasonCode> row(String beginning, ReasonCode code) {
        return Map.entry(Pattern.compile(beginning), code);
    }

    /** Returns the reason that a message describes, without the advice that the older release appended. */
    public static Reason read(String sentence) {
        String cause = HELD.matcher(sentence).replaceFirst("");
        ReasonCode code = SENTENCES.stream()
                .filter(row -> row.getKey().matcher(cause).lookingAt())
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(ReasonCode.UNKNOWN);
        return new Reason(code, ADVICE.matcher(sentence).replaceFirst(""), mark(sentence));
    }

    /** The chain that the node asked for, if the sentence belongs to {@link ReasonCode#WRONG_CHAIN}. */
    public static Optional<String> otherChain(String sentence) {
        Matcher other = OTHER_CHAIN.matcher(sentence);
        return other.lookingAt() ? Optional.of(other.group(1)) : Optional.empty();
    }

    private static Optional<HeightRoundStep> mark(String sentence) {
        Matcher mark = MARK.matcher(sentence);
        if (!mark.find()) {
            return Optional.empty();
        }
        return mark.group(1) == null
                ? PositionText.read(mark.group(2))
                : Optional.of(HeightRoundStep.endOf(Long.parseLong(mark.group(1))));
    }
}
