package io.raftkms.signer.signing.reason;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.signing.reason.Situation.Holder;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Generates the section of docs/reference/messages.md that lists every {@link ReasonCode}. */
public final class ReasonsSection {
    private static final String CONFIGURATION = "/var/lib/raftkms/raftkms.toml";

    /** Advice puts a complete command last, after a colon. */
    private static final Pattern COMMAND = Pattern.compile("(?<=: |^)raftkms .*$");

    private static final Pattern NEXT_CLAUSE = Pattern.compile("; (.)");

    private static final Pattern NAME = Pattern.compile(
            "raftkms (state \\w+|cluster (?:relay|cert) \\w+|chain set --relay)|\\[\\[\\w+]]|[\\w/]+\\.toml|\\baddr\\b"
                    + "|\\w+_\\w+( = [\\w\"]+)?|(?<=set )network|(?<=member )a\\b|validator-1|cosmoshub-4"
                    + "|\\bca/");

    private static final Set<ReasonCode> OF_RELAYS = EnumSet.of(
            ReasonCode.RELAY_REVOKED,
            ReasonCode.RELAY_LACKS_CHAIN,
            ReasonCode.RELAY_PORT_IN_USE,
            ReasonCode.RELAY_MISCONFIGURED,
            ReasonCode.KEY_NOT_CONFIGURED,
            ReasonCode.SEVERAL_KEYS,
            ReasonCode.MEMBERS_UNREACHABLE);

    private ReasonsSection() {}

    public static String text() {
        StringBuilder page = new StringBuilder("""
                ## Reason codes

                A reason code tells you why a request was not signed, or why the connection to a validator node failed.
                Use the codes in scripts and alerts: they are stable across releases, while the message text can change.

                | Source | Where to find the code |
                |---|---|
                | Log, and `/readyz` of a relay | In brackets after the message, for example `[height_regression]` |
                | JSON log | In the message, and as `code` in `kvpList` |
                | `raftkms cluster status --json` | In `reason` for a chain, and under `reasons` for a link |
                | [Metrics](metrics.md) | In the `code` label |
                | [Audit log](formats.md#audit-log) | In the `code` field of an `answer` line |

                Run `sudo raftkms status` to get advice for your situation, with your own paths and heights.
                The advice below assumes that chain `cosmoshub-4` is producing blocks and has no `rpc` setting.
                In the examples, the validator node is connected to a member named `a` or a relay named `validator-1`.
                The mark is at `500/3/precommit`.

                **Never raise the high-water mark to the height that the node requests.** The validator could then no
                longer sign at that height, and the chain may be waiting for its vote.
                """);
        section(
                page,
                "Refused by the double-sign rule",
                "The node receives an error and does not retry the request.",
                ReasonCode.NOT_ENROLLED,
                ReasonCode.GUESSED);
        section(
                page,
                "Refused by a link or a member",
                "The node receives an error and does not retry the request.",
                ReasonCode.WRONG_CHAIN,
                ReasonCode.SEVERAL_KEYS);
        section(
                page,
                "No response",
                "raftkms closes the connection, and the node retries the request.",
                ReasonCode.NO_LEADER,
                ReasonCode.NOT_AWAITED);
        section(
                page,
                "No connection",
                "raftkms keeps reconnecting.",
                ReasonCode.NODE_NOT_LISTENING,
                ReasonCode.STOPPED);
        section(
                page,
                "Other",
                "These codes apply to both requests and connections.",
                ReasonCode.DEFECT,
                ReasonCode.UNKNOWN);

        return page.toString();
    }

    private static void section(StringBuilder page, String title, String effect, ReasonCode first, ReasonCode last) {
        page.append("\n### %s\n\n%s\n\n| Code | Meaning | What to do |\n|---|---|---|\n".formatted(title, effect));
        for (ReasonCode code : EnumSet.range(first, last)) {
            page.append("| `%s` | %s | %s |\n"
                    .formatted(
                            code.word(),
                            markdown(code.summary()),
                            markdown(code.advice(example(code))
                                    .map(remedy -> remedy.lacksConfiguration() ? remedy.at(CONFIGURATION) : remedy)
                                    .sentence())));
        }
    }

    /** Turns terminal text into sentences with code spans and links. */
    private static String markdown(String text) {
        Matcher command = COMMAND.matcher(text);
        boolean hasCommand = command.find();
        String prose = NAME.matcher(hasCommand ? text.substring(0, command.start()) : text)
                .replaceAll("`$0`")
                .replaceAll("docs/([\\w/-]+)\\.md(#[\\w-]+)?", "[$1](../$1.md$2)");
        prose = NEXT_CLAUSE
                .matcher(prose)
                .replaceAll(next -> ". " + Character.toUpperCase(next.group(1).charAt(0)));
        String sentence = hasCommand ? prose + "`" + command.group() + "`" : prose + ".";
        return Character.toUpperCase(sentence.charAt(0)) + sentence.substring(1);
    }

    private static Situation example(ReasonCode code) {
        Holder holder = OF_RELAYS.contains(code)
                ? new Holder(HolderKind.RELAY, "validator-1")
                : new Holder(HolderKind.THIS_MEMBER, "a");
        HeightRoundStep asked = switch (code) {
            case ROUND_REGRESSION -> new HeightRoundStep(500, 0, Step.PREVOTE);
            case STEP_REGRESSION -> new HeightRoundStep(500, 3, Step.PREVOTE);
            default -> new HeightRoundStep(400, 0, Step.PREVOTE);
        };
        return new Situation("cosmoshub-4", CONFIGURATION, holder, RpcSituation.NONE, OptionalLong.empty())
                .about(new Situation.Request(
                        Optional.of(asked),
                        Optional.of(new HeightRoundStep(500, 3, Step.PRECOMMIT)),
                        false,
                        Optional.empty()));
    }
}
