package io.raftkms.signer.admin.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Commands and members of 0.3.1 write and read these forms. */
@NullMarked
class WantedTest {
    private static final HeightRoundStep AT = new HeightRoundStep(7, 1, Step.PREVOTE);
    private static final String POSITION = "{\"height\":7,\"round\":1,\"step\":\"prevote\"}";

    static List<Arguments> forms() {
        return List.of(
                Arguments.of(
                        Wanted.inTakeOver(new Claim.FirstMark(new Enrolment.NewChain(3))),
                        form(true, "3", "null", false, "null")),
                Arguments.of(
                        Wanted.of(new Claim.FirstMark(new Enrolment.Floor(AT, Optional.empty()))),
                        form(false, "null", POSITION, false, "null")),
                Arguments.of(
                        Wanted.of(new Claim.HigherMark(Optional.of(AT))), form(false, "null", POSITION, true, "null")),
                Arguments.of(
                        Wanted.of(new Claim.HigherMark(Optional.empty())), form(false, "null", "null", true, "null")),
                Arguments.of(
                        Wanted.inTakeOver(new Claim.ChainHeight(Optional.of(9L))),
                        form(true, "null", "null", false, "9")),
                Arguments.of(
                        Wanted.inTakeOver(new Claim.ChainHeight(Optional.empty())),
                        form(true, "null", "null", false, "null")));
    }

    private static String form(
            boolean takeOver, String initialHeight, String position, boolean raise, String chainHeight) {
        return "{\"take_over\":%s,\"initial_height\":%s,\"position\":%s,\"files\":[],\"raise\":%s,\"chain_height\":%s}"
                .formatted(takeOver, initialHeight, position, raise, chainHeight);
    }

    @ParameterizedTest
    @MethodSource("forms")
    void claimKeepsItsForm(Wanted wanted, String json) {
        assertThat(new String(AdminJson.compact(wanted), UTF_8)).isEqualTo(json);
        assertThat(AdminJson.read(json.getBytes(UTF_8), Wanted.class)).isEqualTo(wanted);
    }

    @Test
    void filesKeepTheirFormWithoutTheFieldOfAGrowth() {
        String json =
                form(false, "null", "null", true, "null").replace("[]", "[{\"path\":\"a\",\"content\":\"AQ==\"}]");
        String received = json.replace("}]", ",\"handed_over_to\":null}]");

        Wanted read = AdminJson.read(received.getBytes(UTF_8), Wanted.class);

        assertThat(((Claim.FromFiles) read.claim()).mayRaise()).isTrue();
        assertThat(new String(AdminJson.compact(read), UTF_8)).isEqualTo(json);
    }
}
