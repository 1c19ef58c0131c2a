package io.raftkms.signer.admin.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class FailureReportTest {
    private static final Advice ADVICE =
            Advice.of("run: ", Remedy.run("resume").chain("one")).after(Remedy.stopOtherSigner("one"));
    private static final String JSON =
            AdminJson.text(FailureReport.of(new CommandException(MessageCode.COPIED_KEY, "found", ADVICE)));

    @Test
    void remediesArriveAndStillTakeAPath() {
        assertThat(read(JSON).at("a.toml")).isEqualTo(ADVICE.at("a.toml"));
    }

    @Test
    void noStepIsKeptIfANewerMemberSendsAnUnknownOne() {
        assertThat(read(JSON.replace("stop_other_signer", "not_invented_yet"))).isEqualTo(Advice.of(ADVICE.sentence()));
    }

    private static Advice read(String json) {
        return AdminJson.read(json.getBytes(StandardCharsets.UTF_8), FailureReport.class)
                .toException()
                .failures()
                .get(0)
                .advice();
    }
}
