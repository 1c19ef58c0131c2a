package io.raftkms.signer.config;

import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_BAD_VALUE;
import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_CONFLICT;
import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_MISSING_KEY;
import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_OUT_OF_RANGE;
import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_SYNTAX;
import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_UNKNOWN_KEY;
import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_UNREADABLE;
import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_WRONG_TYPE;
import static io.raftkms.consensus.message.MessageCode.KEY_PERMISSIONS;
import static io.raftkms.consensus.message.Verdict.DEGRADED;
import static io.raftkms.consensus.message.Verdict.DOWN;
import static io.raftkms.consensus.message.Verdict.OK;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class NotifyFileTest {
    /** Every secret contains it, and no word of a message does. */
    private static final String MARK = "zq";

    private static final String TOKEN = "123456:zqzqzq-zqzq_zq";
    private static final String KEY = "zq".repeat(16);
    private static final String ALL = """
            [[telegram]]
            token = "123456:zqzqzq-zqzq_zq"
            chat_id = -1001234567890

            [[telegram]]
            token = "123456:zqzqzq-zqzq_zq"
            chat_id = "@zqzqzq"
            api_url = "http://127.0.0.1:8081/"
            min_severity = "DOWN"

            [[discord]]
            url = "https://discord.com/api/webhooks/1/zqzq?thread_id=2"

            [[slack]]
            url = "https://hooks.slack.com/services/T0/B0/zqzq"

            [[pagerduty]]
            routing_key = "zqzqzqzqzqzqzqzqzqzqzqzqzqzqzqzq"

            [[webhook]]
            url = "http://zqzq.internal:9000/hook"
            bearer_token = "zqzq=="

            [[heartbeat]]
            url = "https://kuma.example/api/push/zqzq?status=up&msg=OK&ping="
            """;

    @TempDir
    private Path home;

    @Test
    void readsEveryServiceWithItsDefaults() throws IOException {
        assertThat(read(ALL))
                .containsExactly(
                        new NotifyTarget.Telegram(
                                "telegram", DEGRADED, URI.create("https://api.telegram.org"), TOKEN, "-1001234567890"),
                        new NotifyTarget.Telegram(
                                "telegram #2", DOWN, URI.create("http://127.0.0.1:8081"), TOKEN, "@zqzqzq"),
                        new NotifyTarget.Discord(
                                "discord", DEGRADED, URI.create("https://discord.com/api/webhooks/1/zqzq?thread_id=2")),
                        new NotifyTarget.Slack(
                                "slack", DEGRADED, URI.create("https://hooks.slack.com/services/T0/B0/zqzq")),
                        new NotifyTarget.PagerDuty(
                                "pagerduty", DOWN, URI.create("https://events.pagerduty.com/v2/enqueue"), KEY),
                        new NotifyTarget.Webhook(
                                "webhook",
                                DEGRADED,
                                URI.create("http://zqzq.internal:9000/hook"),
                                Optional.of("zqzq==")),
                        new NotifyTarget.Heartbeat(
                                "heartbeat", URI.create("https://kuma.example/api/push/zqzq?status=up&msg=OK&ping=")));
    }

    @Test
    void absentOrEmptyFileHasNoTargets() throws IOException {
        assertThat(NotifyFile.read(home)).isEmpty();
        assertThat(read("")).isEmpty();
        assertThat(read("# [[slack]]\n")).isEmpty();
    }

    @Test
    void readsWhatWindowsEditorsSave() throws IOException {
        List<NotifyTarget> expected = read(ALL);

        assertThat(read("\uFEFF" + ALL.replace("\n", "\r\n"))).isEqualTo(expected);
        write(ALL.getBytes(UTF_16));
        assertThat(NotifyFile.read(home)).isEqualTo(expected);
    }

    @Test
    void targetWantsItsSeverityAndWorse() throws IOException {
        List<NotifyTarget> targets = read(ALL);

        assertThat(targets).noneMatch(target -> target.wants(OK));
        assertThat(targets.stream().filter(target -> target.wants(DEGRADED)).map(NotifyTarget::name))
                .containsExactly("telegram", "discord", "slack", "webhook");
        assertThat(targets.stream().filter(target -> !target.wants(DOWN)).map(NotifyTarget::name))
                .containsExactly("heartbeat");
    }

    @Test
    void targetPrintsOnlyItsName() throws IOException {
        assertThat(read(ALL)).allSatisfy(target -> assertThat(target).hasToString(target.name()));
    }

    @Test
    void fingerprintDependsOnEverySetting() throws IOException {
        List<String> before = fingerprints(ALL);
        assertThat(before).doesNotHaveDuplicates().allMatch(digits -> digits.matches("[0-9a-f]{8}"));

        assertThat(fingerprints(ALL.replace("zq", "qz"))).doesNotContainAnyElementsOf(before);
        for (String changed : List.of(
                ALL.replace("-100", "-200"),
                ALL.replace("8081", "8082"),
                ALL.replace("\"DOWN\"", "\"degraded\""),
                ALL.replace("zqzq==", "other"),
                ALL.replace("[[slack]]", "[[slack]]\nmin_severity = \"down\""),
                ALL.replace("[[pagerduty]]", "[[pagerduty]]\nurl = \"https://eu.example/v2/enqueue\""))) {
            assertThat(fingerprints(changed))
                    .filteredOn(digits -> !before.contains(digits))
                    .hasSize(1);
        }
    }

    @Test
    void fingerprintIgnoresOrderAndSpelling() throws IOException {
        String first = "[[telegram]]\ntoken = '" + TOKEN + "'\nchat_id = 7\n";
        String second = first.replace("= 7", "= 8");
        String firstInFull = first.replace("= 7", "= \"7\"") + "min_severity = \"degraded\"\n";

        assertThat(fingerprints(second + firstInFull))
                .isEqualTo(fingerprints(first + second).reversed());
    }

    static Stream<Arguments> mistakes() {
        String telegram = "[[telegram]]\nchat_id = 7\n";
        String bot = "[[telegram]]\ntoken = '" + TOKEN + "'\n";
        String hook = "[[webhook]]\nurl = 'https://zq.example/zq'\n";
        return Stream.of(
                arguments(telegram + "token = 'bot" + TOKEN + "'", CONFIGURATION_BAD_VALUE, 3),
                arguments(telegram + "token = '" + TOKEN + " '", CONFIGURATION_BAD_VALUE, 3),
                arguments(telegram + "token = '" + TOKEN + "\u200B'", CONFIGURATION_BAD_VALUE, 3),
                arguments(telegram + "token = '" + TOKEN + "/../zq'", CONFIGURATION_BAD_VALUE, 3),
                arguments(telegram + "token = 'zqzq'", CONFIGURATION_BAD_VALUE, 3),
                arguments(telegram + "token = ''", CONFIGURATION_BAD_VALUE, 3),
                arguments(telegram + "token = '1:" + "zq".repeat(3000) + "'", CONFIGURATION_BAD_VALUE, 3),
                arguments(telegram + "token = ['" + TOKEN + "']", CONFIGURATION_WRONG_TYPE, 3),
                arguments(telegram + "token = " + TOKEN, CONFIGURATION_SYNTAX, 3),
                arguments(telegram + "token = \u201C" + TOKEN + "\u201D", CONFIGURATION_SYNTAX, 3),
                arguments(telegram + "token = \"1:\\zq\"", CONFIGURATION_SYNTAX, 3),
                arguments(telegram + TOKEN, CONFIGURATION_SYNTAX, 3),
                arguments(telegram, CONFIGURATION_MISSING_KEY, 1),
                arguments(bot + "chat_id = '" + TOKEN + "'", CONFIGURATION_BAD_VALUE, 3),
                arguments(bot + "chat_id = 123456", CONFIGURATION_BAD_VALUE, 3),
                arguments(bot + "chat_id = 1.5", CONFIGURATION_WRONG_TYPE, 3),
                arguments(bot + "chat_id = 7\napi_url = 'https://zq.example/bot'", CONFIGURATION_BAD_VALUE, 4),
                arguments(bot + "chat_id = 7\napi_url = 'http://zq.example'", CONFIGURATION_BAD_VALUE, 4),
                arguments("[slack]\nurl = 'https://zq.example/zq'", CONFIGURATION_WRONG_TYPE, 1),
                arguments("slack = 'https://zq.example/zq'", CONFIGURATION_WRONG_TYPE, 1),
                arguments("[[slack]]\nurl = 'hooks.slack.com/zq'", CONFIGURATION_BAD_VALUE, 2),
                arguments("[[slack]]\nurl = 'http://hooks.slack.com/zq'", CONFIGURATION_BAD_VALUE, 2),
                arguments("[[discord]]\nurl = 'https://discord.com/channels/1/zq'", CONFIGURATION_BAD_VALUE, 2),
                arguments("[[discord]]\nurl = 'https://zq.example/webhooks/1/zq/slack'", CONFIGURATION_BAD_VALUE, 2),
                arguments("[[pagerduty]]\nrouting_key = 'u+zqzqzqzqzqzqzqzqzq'", CONFIGURATION_BAD_VALUE, 2),
                arguments("[[webhook]]\nurl = 'https://zq:zq@zq.example/'", CONFIGURATION_BAD_VALUE, 2),
                arguments("[[webhook]]\nurl = 'https://zq.example/<zq>'", CONFIGURATION_BAD_VALUE, 2),
                arguments("[[webhook]]\nurl = 'https://zq.example/#zq'", CONFIGURATION_BAD_VALUE, 2),
                arguments("[[webhook]]\nurl = 'https://zq.example:70000/'", CONFIGURATION_BAD_VALUE, 2),
                arguments("[[webhook]]\nurl = 'http://zq_zq/'", CONFIGURATION_BAD_VALUE, 2),
                arguments("[[webhook]]\nurl = 'https:///zq'", CONFIGURATION_BAD_VALUE, 2),
                arguments(hook + "bearer_token = 'Bearer zq'", CONFIGURATION_BAD_VALUE, 3),
                arguments(hook + "bearer_token = \"zq\\r\\nzq: zq\"", CONFIGURATION_BAD_VALUE, 3),
                arguments(hook + "min_severity = 'zq'", CONFIGURATION_BAD_VALUE, 3),
                arguments(hook + "min_severity = 'ok'", CONFIGURATION_BAD_VALUE, 3),
                arguments(hook + KEY + " = 'zq'", CONFIGURATION_UNKNOWN_KEY, 3),
                arguments(hook + "zq = 1\nzq = 2", CONFIGURATION_SYNTAX, 4),
                arguments(hook + "[[" + KEY + "]]", CONFIGURATION_UNKNOWN_KEY, 3),
                arguments(hook + hook, CONFIGURATION_CONFLICT, 3),
                arguments("# zq\n".repeat(50) + hook + "zq", CONFIGURATION_SYNTAX, 53),
                arguments("zq = " + "[".repeat(100), CONFIGURATION_SYNTAX, 1),
                arguments("[[heartbeat]]\nurl = 'http://zq/'\nmin_severity = 'down'", CONFIGURATION_UNKNOWN_KEY, 3));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void mistakeIsReportedAtItsLineWithoutItsText(String text, MessageCode code, int line) throws IOException {
        write((text + "\n").getBytes(UTF_8));

        assertThat(refusal().failures()).singleElement().satisfies(failure -> {
            assertThat(failure.code()).isEqualTo(code);
            assertThat(failure.detail()).startsWith(file() + ":" + line + ":");
        });
    }

    @Test
    void reportsAllMistakesAndSuggestsTheKey() throws IOException {
        write("[[slack]]\nulr = 'zq'\n[[pagerduty]]\nrouting-key = 'zq'\n".getBytes(UTF_8));

        List<Failure> failures = refusal().failures();

        assertThat(failures)
                .extracting(Failure::code)
                .containsExactly(
                        CONFIGURATION_MISSING_KEY,
                        CONFIGURATION_UNKNOWN_KEY,
                        CONFIGURATION_MISSING_KEY,
                        CONFIGURATION_UNKNOWN_KEY);
        assertThat(failures.getLast().detail()).contains("\"routing_key\"");
    }

    @Test
    void damagedFileNeverShowsItsTextAndFailsInNoOtherWay() {
        String characters = "\"'\\[]{}=.,#:@/ \n\u0001\u00e9";
        Random random = new Random(1);
        for (int run = 0; run < 300; run++) {
            StringBuilder text = new StringBuilder(ALL);
            int at = random.nextInt(ALL.length());
            text.replace(at, at + random.nextInt(3), "" + characters.charAt(random.nextInt(characters.length())));

            CommandException failure =
                    catchThrowableOfType(CommandException.class, () -> NotifyFile.parse(text.toString(), file()));

            if (failure != null) {
                assertShowsNoSecret(failure);
            }
        }
    }

    @Test
    void refusesTooManyTargets() throws IOException {
        write(IntStream.rangeClosed(0, NotifyTables.MAX_TARGETS)
                .mapToObj(number -> "[[heartbeat]]\nurl = 'http://zq/" + number + "'\n")
                .collect(Collectors.joining())
                .getBytes(UTF_8));

        assertThat(refusal().failures()).extracting(Failure::code).containsExactly(CONFIGURATION_OUT_OF_RANGE);
    }

    @Test
    void refusesFileThatOthersCanRead() throws IOException {
        write(ALL.getBytes(UTF_8));
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-r--r--"));

        assertThat(refusal().failures()).extracting(Failure::code).containsExactly(KEY_PERMISSIONS);
    }

    @Test
    void refusesWhatIsNoSmallTextFile() throws IOException {
        write(new byte[] {'z', 'q', (byte) 0xff, 0});
        assertUnreadable();

        write("# zq\n".repeat(20_000).getBytes(UTF_8));
        assertUnreadable();

        Files.createSymbolicLink(file(), home.resolve("gone"));
        assertUnreadable();

        Files.createDirectory(file());
        assertUnreadable();
    }

    private void assertUnreadable() throws IOException {
        assertThat(refusal().failures()).extracting(Failure::code).containsExactly(CONFIGURATION_UNREADABLE);
        Files.delete(file());
    }

    private CommandException refusal() {
        CommandException failure = catchThrowableOfType(CommandException.class, () -> NotifyFile.read(home));
        assertThat(failure).isNotNull();
        assertShowsNoSecret(failure);
        return failure;
    }

    private void assertShowsNoSecret(CommandException failure) {
        assertThat(failure).hasNoCause();
        assertThat((failure.getMessage() + failure.failures()).replace(home.toString(), ""))
                .doesNotContain(MARK);
    }

    private List<String> fingerprints(String text) throws IOException {
        return read(text).stream().map(NotifyTarget::fingerprint).toList();
    }

    private List<NotifyTarget> read(String text) throws IOException {
        write(text.getBytes(UTF_8));
        return NotifyFile.read(home);
    }

    private void write(byte[] content) throws IOException {
        Files.write(file(), content);
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-------"));
    }

    private Path file() {
        return home.resolve(NotifyFile.NAME);
    }
}
