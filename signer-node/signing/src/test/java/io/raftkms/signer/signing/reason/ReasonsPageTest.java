package io.raftkms.signer.signing.reason;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.GeneratedPage;
import io.raftkms.signer.signing.reason.Situation.Holder;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReasonsPageTest {
    private static final Set<ReasonCode> OF_RELAYS = EnumSet.of(
            ReasonCode.RELAY_REVOKED,
            ReasonCode.RELAY_LACKS_CHAIN,
            ReasonCode.RELAY_PORT_IN_USE,
            ReasonCode.RELAY_MISCONFIGURED,
            ReasonCode.KEY_NOT_CONFIGURED,
            ReasonCode.SEVERAL_KEYS,
            ReasonCode.MEMBERS_UNREACHABLE);

    @Test
    void pageIsWhatTheTableSays() throws IOException {
        StringBuilder page = new StringBuilder("""
                # Why a request got no signature

                <!-- Generated from ReasonCode; ReasonsPageTest compares. -->

                Every refusal, every request without an answer and every error of a link has a code. Codes stay the same from
                release to release; sentences can change.

                | where | the code is |
                |---|---|
                | log, and `/readyz` of a relay | in brackets after the sentence: `height regression: asked 7/0/prevote, last height 9 [height_regression]` |
                | JSON log | also the key `code` in `kvpList` |
                | `cluster status --json` | `reason` of a chain, and under `reasons` of a link |
                | [metrics](metrics.md) | the label `code` |
                | [audit](audit.md) | the field `code` of an `answer` line |

                `raftkms cluster status` prints the advice that fits your situation, with your paths and heights. The advice below
                is for an example: chain `mychain-1` runs, has no `rpc`, and its node asks member `a` or relay `node`.
                Never raise the mark to the height that the node asks for: the chain may be waiting for this validator at that height.
                """);
        section(
                page,
                "Refused by the double-sign rule",
                "The node does not ask again.",
                ReasonCode.NOT_ENROLLED,
                ReasonCode.GUESSED);
        section(
                page,
                "Refused by a link or a member",
                "The node does not ask again.",
                ReasonCode.WRONG_CHAIN,
                ReasonCode.SEVERAL_KEYS);
        section(
                page,
                "No answer",
                "The connection is closed, and the node asks again.",
                ReasonCode.NO_LEADER,
                ReasonCode.NOT_AWAITED);
        section(page, "No connection", "The link dials again.", ReasonCode.NODE_NOT_LISTENING, ReasonCode.STOPPED);
        section(page, "Other", "These can occur anywhere.", ReasonCode.DEFECT, ReasonCode.UNKNOWN);

        GeneratedPage.assertUpToDate("reasons.md", page.toString(), getClass());
    }

    private static void section(StringBuilder page, String title, String effect, ReasonCode first, ReasonCode last) {
        page.append("\n## %s\n\n%s\n\n| code | meaning | advice |\n|---|---|---|\n".formatted(title, effect));
        for (ReasonCode code : EnumSet.range(first, last)) {
            page.append("| `%s` | %s | %s |\n".formatted(code.word(), code.summary(), code.advice(example(code))));
        }
    }

    private static Situation example(ReasonCode code) {
        Holder holder = OF_RELAYS.contains(code)
                ? new Holder(HolderKind.RELAY, "node")
                : new Holder(HolderKind.THIS_MEMBER, "a");
        HeightRoundStep asked = switch (code) {
            case ROUND_REGRESSION -> new HeightRoundStep(500, 0, Step.PREVOTE);
            case STEP_REGRESSION -> new HeightRoundStep(500, 3, Step.PREVOTE);
            default -> new HeightRoundStep(400, 0, Step.PREVOTE);
        };
        return new Situation("mychain-1", "raftkms.toml", holder, RpcSituation.NONE, OptionalLong.empty())
                .about(new Situation.Request(
                        Optional.of(asked),
                        Optional.of(new HeightRoundStep(500, 3, Step.PRECOMMIT)),
                        false,
                        Optional.empty()));
    }
}
