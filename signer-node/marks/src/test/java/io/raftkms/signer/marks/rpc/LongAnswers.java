package io.raftkms.signer.marks.rpc;

import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Answers of a chain with many validators, as CometBFT 0.38 writes them. */
final class LongAnswers {
    private LongAnswers() {}

    static String address(int validator) {
        return "%012X".formatted(validator) + "A".repeat(28);
    }

    /** Every validator has voted in every round. */
    static String halt(long height, int validators, int rounds) {
        String votes = list(
                validators,
                index -> "\"Vote{" + index + ":" + address(index).substring(0, 12) + " " + height
                        + "/ROUND/SIGNED_MSG_TYPE_PRECOMMIT(Precommit) 000000000000 65521B08E1F1 000000000000"
                        + " @ 2026-01-01T00:00:00.123456789Z}\"");
        return "{\"result\":{\"round_state\":{\"height/round/step\":\"" + height + "/" + rounds
                + "/1\",\"height_vote_set\":"
                + list(
                        rounds,
                        round -> ("{\"round\":ROUND,\"prevotes\":" + votes + ",\"precommits\":" + votes + "}")
                                .replace("ROUND", Integer.toString(round)))
                + "}}}";
    }

    static String commit(String chainId, long height, int validators) {
        return "{\"result\":{\"signed_header\":{\"header\":{\"chain_id\":\"" + chainId + "\",\"time\":\""
                + FakeNode.GENESIS + "\"},\"commit\":{\"height\":\"" + height + "\",\"signatures\":"
                + list(
                        validators,
                        index -> "{\"block_id_flag\":2,\"validator_address\":\"" + address(index)
                                + "\",\"timestamp\":\"2026-01-01T00:00:00.123456789Z\",\"signature\":\""
                                + "A".repeat(86) + "==\"}")
                + "}},\"canonical\":true}}";
    }

    static String list(int length, IntFunction<String> entry) {
        return IntStream.range(0, length).mapToObj(entry).collect(Collectors.joining(",", "[", "]"));
    }
}
