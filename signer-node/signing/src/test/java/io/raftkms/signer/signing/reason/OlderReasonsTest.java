package io.raftkms.signer.signing.reason;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The sentences here are those of the last release without codes. */
class OlderReasonsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            NOT_ENROLLED        | key is not enrolled on chain c: asked 1/0/prevote; raftkms cluster status names the command that enrols it
            SEALED              | key is sealed on chain c: it was handed to another signer or cluster: asked 1/0/prevote, last height 0; if that one signs now, stop this member; to use it here again, import the other signer's newest state file: raftkms state import
            PAUSED              | key is paused on chain c, which stops raw bytes at once; run: raftkms resume -c FILE --chain-id c
            BEYOND_JUMP_LIMIT   | height is too far above the last one: asked 5000/0/prevote, last height 0; if the chain really is there, run: raftkms state raise
            UNCONFIRMED         | the chain has not confirmed the high-water mark yet: asked 9/0/prevote, last height 5; signing begins with the prevote that follows precommits for two blocks in a row; if the whole chain stands, and nobody has signed with the key at that height: raftkms state raise --chain-waits
            GUESSED             | another vote was reserved here by a member that led before, and may have been signed: asked 9/0/prevote, last 8/0/precommit; the next vote is not affected; only if the whole chain waits for this one: raftkms state free --chain-id c
            WRONG_CHAIN         | this link signs on chain c, not on "d"; asked for prevote:nil at h/r/s 1/0/2
            ABOVE_MAX_HEIGHT    | height 11 is above max_height 10; asked for prevote:nil at h/r/s 11/0/2
            INVALID_REQUEST     | height 0 is not positive; asked for prevote:nil at h/r/s 0/0/2
            RAW_BYTES_OFF       | raw bytes are not signed on chain c: the leader, a, lacks raw_bytes = true in its [[chain]] table
            KEY_CANNOT_SIGN     | the vote extension has 9000 bytes to sign, and the key is in a YubiHSM 2, which signs at most 2019
            LEADER_TOO_OLD      | request from a is not valid: only votes and proposals are forwarded
            RELAY_REVOKED       | relay node is revoked
            RELAY_LACKS_CHAIN   | the certificate of relay node does not name chain c
            KEY_NOT_CONFIGURED  | the members that answer do not have this key on chain c
            NO_LEADER           | no leader heard for 1500 ms
            LEADER_UNREACHABLE  | held for 4000 ms: call to b failed: No reply from b#01: UNAVAILABLE: io exception
            MEMBERS_UNREACHABLE | held for 4000 ms: No reply from a:26671: UNAVAILABLE: io exception
            KEY_FAILED          | held for 4000 ms: the key gave no signature: not in time
            NODE_NOT_LISTENING  | the node's socket does not exist
            NODE_UNREACHABLE    | connection timed out after 5000 ms: /10.0.0.5:26658
            NODE_CLOSED         | the validator node closed the connection
            NO_HANDSHAKE        | the validator node closed the connection without a handshake; if its priv_validator_laddr is noise://, addr must be noise://NODE-ID@host:port
            NODE_SILENT         | no data from the validator node for 10 s
            WRONG_PORT          | this is the P2P port of a node; addr needs the port of its priv_validator_laddr
            BAD_PEER_MESSAGE    | held for 4000 ms: reply without an outcome
            DEFECT              | the ledger answered a reservation with Done
            DEFECT              | the decision is about another position
            DEFECT              | an extension belongs to a precommit for a block only
            UNKNOWN             | something else
            """)
    void findsTheCodeAndDropsTheAdvice(ReasonCode code, String sentence) {
        Reason reason = OlderReasons.read(sentence);

        assertThat(reason.code()).isEqualTo(code);
        assertThat(sentence).startsWith(reason.sentence());
        assertThat(reason.sentence()).doesNotContain("raftkms");
    }

    /** An older member forwards the sentences of this release without their codes. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"RELAY_PORT_IN_USE", "NOT_AWAITED"}) // these begin with a value
    void recognizesTheSentencesOfThisRelease(ReasonCode code) {
        String sentence = code.because(1, 2, 3, 4).sentence();
        boolean hasFixedText = !sentence.equals("1");

        assertThat(OlderReasons.read(sentence).code()).isEqualTo(hasFixedText ? code : ReasonCode.UNKNOWN);
    }

    @Test
    void findsTheMark() {
        assertThat(OlderReasons.read("round regression: asked 5/0/prevote, last 5/7/precommit")
                        .mark())
                .contains(new HeightRoundStep(5, 7, Step.PRECOMMIT));
        assertThat(OlderReasons.read("height regression: asked 5/0/prevote, last height 9")
                        .mark())
                .contains(HeightRoundStep.endOf(9));
        assertThat(OlderReasons.read("height regression: asked 5/0/prevote, last 5/9999999999/prevote")
                        .mark())
                .isEqualTo(Optional.empty());
    }
}
