package io.raftkms.signer.marks.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AnswerFilterTest {
    private static final String STATE =
            "{\"result\":{\"round_state\":{\"height/round/step\":\"9/3/4\",\"height_vote_set\":%s}}}";

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 4096})
    void keepsOnlyKnownFieldsHoweverTheBytesArrive(int piece) throws IOException {
        String answer = """
                {"id": -1, "result": {"peers": [{"height": 1}, []], "height": 12, "x": null,
                 "data": ["\\u00e9\u00e9", 1.5, true, null], "y": {}}}
                """;

        assertThat(filter(answer, piece))
                .isEqualTo("{\"result\":{\"height\":12,\"data\":[\"\u00e9\u00e9\",1.5,true,null]}}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            {"result":"  | x
            {"unused":"  | x
            {"           | x
            {"unused":   | [
            {"result":   | {"data":
            {"result":[  | {},
            {            | "code":1,
            {            | ' '
            """)
    void endlessPartIsRefusedEarly(String start, String repeated) {
        AnswerFilter filter = new AnswerFilter();

        assertThatThrownBy(() -> {
                    filter.feed(ByteBuffer.wrap(start.getBytes(UTF_8)));
                    while (!filter.isMalformed()) {
                        filter.feed(ByteBuffer.wrap(repeated.repeat(100).getBytes(UTF_8)));
                    }
                })
                .isInstanceOf(UnusableAnswerException.class);
        assertThat(filter.received()).isLessThan(64 * 1024);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "0.", "1e"})
    void parserItselfRefusesAnEndlessNumber(String start) throws IOException {
        AnswerFilter filter = new AnswerFilter();

        filter.feed(ByteBuffer.wrap(("{\"unused\":" + start + "1".repeat(AnswerFilter.MAX_TOKEN)).getBytes(UTF_8)));

        assertThat(filter.isMalformed()).isTrue();
    }

    @Test
    void commitOfTheMostValidatorsIsRead() throws IOException {
        int most = AnswerFilter.MOST_VALIDATORS;

        assertThat(parse(LongAnswers.commit("c", 5, most)).commit("c", 5).signers())
                .hasSize(most);
        assertThatThrownBy(() -> parse(LongAnswers.commit("c", 5, most + 1)))
                .isInstanceOf(UnusableAnswerException.class);
    }

    @Test
    void whatIsKeptOfAHaltDoesNotGrowWithItsRounds() throws IOException {
        String kept = filter(LongAnswers.halt(9, 200, 90), 16_384);

        assertThat(kept).hasSameSizeAs(filter(LongAnswers.halt(9, 200, 20), 16_384));
        assertThat(filter(kept, 100)).hasSameSizeAs(kept);
    }

    @Test
    void highestRoundCountsInAnyOrder() throws IOException {
        String rounds = """
                [{"prevotes":["Vote{0:aaaaaaaaaaaa 9/03/x"],"precommits":[]},{"prevotes":["Vote{0:AAAAAAAAAAAA 9/01/x"],
                  "precommits":[],"prevotes_bit_array":"BA{1:x}"}]""";

        assertThat(parse(STATE.formatted(rounds)).consensusState().votesOf("A".repeat(40)))
                .containsExactly(new HeightRoundStep(9, 3, Step.PREVOTE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"Ballot{0}\"", "{\"round\":1}", "[]", "null", "7"})
    void voteInAnUnknownFormatIsNotSkipped(String vote) throws IOException {
        String relayed = filter(STATE.formatted("[{\"precommits\":[\"nil-Vote\"," + vote + "]}]"), 5);

        assertThatThrownBy(() -> parse(relayed).consensusState()).hasMessageContaining("unknown format");
    }

    @ParameterizedTest
    @ValueSource(strings = {"<html>", "{\"result\":{\"height\":1}", "{\"result\":}"})
    void malformedAnswerStaysMalformed(String answer) throws IOException {
        String relayed = filter(answer, 3);

        assertThatThrownBy(() -> parse(relayed)).hasMessageEndingWith("no JSON");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[]",
                "[{}]",
                "[null]",
                "[[[]]]",
                "[{'prevotes':[]}]",
                "[{'prevotes':null,'precommits':[]}]",
                "[{'precommits':[]},{'prevotes':[],'precommits':[]}]"
            })
    void missingListOfVotesIsNotAnEmptyList(String rounds) throws IOException {
        String relayed = filter(STATE.formatted(rounds.replace('\'', '"')), 5);

        assertThat(parse(relayed).consensusState().showsVotes()).isFalse();
    }

    @Test
    void addressInAStatusIsShortAndPrintable() throws IOException {
        String status = """
                {"result":{"node_info":{"network":"c"},"validator_info":{"address":"\\u001b[2J%s"},
                "sync_info":{"latest_block_height":"6","latest_block_time":"2024-01-01T00:00:00Z"}}}""";

        assertThat(parse(status.formatted("x".repeat(9000))).status("c").validator())
                .matches("[ -~]{1,100}");
    }

    private static NodeAnswer parse(String answer) throws IOException {
        return TestRpc.answer(200, answer.getBytes(UTF_8));
    }

    private static String filter(String answer, int piece) throws IOException {
        byte[] bytes = answer.getBytes(UTF_8);
        AnswerFilter filter = new AnswerFilter();
        for (int at = 0; at < bytes.length; at += piece) {
            filter.feed(ByteBuffer.wrap(bytes, at, Math.min(piece, bytes.length - at)));
        }
        return new String(filter.finish(), UTF_8);
    }
}
