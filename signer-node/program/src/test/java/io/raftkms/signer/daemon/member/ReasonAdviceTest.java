package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.CHAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.admin.report.LinkFactsBuilder;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.signing.link.LinkReasons;
import io.raftkms.signer.signing.link.UnsignedRequests;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Walks every reason through the status, and runs the command that the status prints against a real member. Most reasons
 * need a broken disk, network or program, so each is put into the link of the member's own report. {@link ChainStatesTest}
 * produces those that an operator meets in ordinary events.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("slow")
class ReasonAdviceTest {
    private static final long ASKED = 500_000;

    private final Map<String, StatusScene.Run> runs = new HashMap<>();
    private StatusScene scene;
    private ClusterReport real;
    private Path homes;

    /** The command with which the advice ends; empty if it has none. A new code does not compile without a case. */
    private static String commandOf(ReasonCode code) {
        return switch (code) {
            case CONFLICT -> "audit conflicts";
            case BEYOND_JUMP_LIMIT, UNCONFIRMED -> "state raise";
            case GUESSED -> "state free";
            case RELAY_LACKS_CHAIN -> "cluster cert renew";
            case WRONG_CHAIN,
                    SEVERAL_KEYS,
                    ABOVE_MAX_HEIGHT,
                    WRONG_NETWORK,
                    RAW_BYTES_OFF,
                    KEY_NOT_CONFIGURED,
                    UNKNOWN_HOST,
                    NO_HANDSHAKE,
                    WRONG_PORT,
                    WRONG_NODE,
                    KEY_WITHHELD -> "reload";
            case NO_LEADER, LEADER_UNREACHABLE, NOT_COMMITTED, KEY_UNUSABLE, KEY_FAILED, TOO_LATE, DISK_FAILED ->
                "doctor";
            case NOT_ENROLLED,
                    SEALED,
                    PAUSED,
                    HEIGHT_REGRESSION,
                    ROUND_REGRESSION,
                    STEP_REGRESSION,
                    MALFORMED,
                    INVALID_REQUEST,
                    RAW_BYTES_TOO_EARLY,
                    ABOVE_OLD_MARK,
                    KEY_CANNOT_SIGN,
                    RELAY_REVOKED,
                    RELAY_PORT_IN_USE,
                    RELAY_MISCONFIGURED,
                    MEMBERS_UNREACHABLE,
                    BAD_PEER_MESSAGE,
                    NOT_AWAITED,
                    OVER_BUDGET,
                    NODE_NOT_LISTENING,
                    NODE_UNREACHABLE,
                    NODE_CLOSED,
                    CONNECTION_LOST,
                    NODE_SILENT,
                    PROTOCOL_VIOLATION,
                    STEPPED_DOWN,
                    OTHER_IS_NEARER,
                    STOPPED,
                    DEFECT,
                    UNKNOWN -> "";
        };
    }

    @BeforeAll
    void startAMember(@TempDir Path directory) throws Exception {
        scene = new StatusScene(directory, 1, "").signing();
        real = scene.report("a");
        homes = directory.resolve("m");
    }

    @AfterAll
    void signsTheHeightThatWasAskedFor() throws Exception {
        try (StatusScene closed = scene) {
            long next = Math.max(4, closed.key().mark().height() + 1);
            assertThat(next).isLessThanOrEqualTo(ASKED);
            closed.signsAgain(next, next);
        }
    }

    @ParameterizedTest
    @EnumSource
    void statusShowsTheReasonAndItsAdviceRuns(ReasonCode code) {
        ChainStatus refused = lineWith("admitted", new LinkReasons(null, unsigned(code, true), null, null));
        ChainStatus unanswered = lineWith("admitted", new LinkReasons(null, unsigned(code, false), null, null));
        ChainStatus unconnected = lineWith("dialing", new LinkReasons(code.word(), null, null, null));

        assertThat(List.of(refused, unanswered, unconnected)).allSatisfy(chain -> {
            assertThat(chain.signs()).isFalse();
            assertThat(chain.reason()).isEqualTo(code.word());
            assertThat(chain.headline()).endsWith(code.summary());
            assertThat(chain.cause()).contains("the details");
            assertThat(chain.next()).isNotBlank().doesNotContain(" FILE");
        });
        List<String> commands = StatusScene.commands(refused.next());
        assertThat(commands).as(refused.next()).hasSize(commandOf(code).isEmpty() ? 0 : 1);
        for (String command : commands) {
            assertThat(command).startsWith(commandOf(code) + " ");
            StatusScene.Run run = runs.computeIfAbsent(command, this::runWithOverrideIfAsked);
            // What doctor finds depends on the machine.
            List<Integer> expected = commandOf(code).equals("doctor") ? List.of(0, 25) : List.of(0);
            assertThat(run.exitCode())
                    .as("%s%n%s%s", command, run.out(), run.err())
                    .isIn(expected);
        }
    }

    /** The chain has no RPC, so a halted height opens only with an override that the operator chooses. */
    private StatusScene.Run runWithOverrideIfAsked(String printed) {
        String command = printed.replace("HEIGHT", String.valueOf(ASKED - 1));
        StatusScene.Run run =
                scene.runIn(homes, command.startsWith("cluster cert renew") ? withRelaysRequest(command) : command);
        if (!command.contains("--chain-waits")) {
            return run;
        }
        assertThat(run.exitCode()).as("without an override: %s", command).isEqualTo(22);
        return scene.runIn(homes, command + " --ignore-rpc");
    }

    /** The operator pipes the request into the command. */
    private String withRelaysRequest(String command) {
        scene.runIn(
                homes,
                "cluster relay add a --ca ca --member 127.0.0.1 --chain-id old --validator tcp://127.0.0.1:1 --out r");
        String request = scene.works("cluster cert request --print -c " + homes.resolve("r/relay.toml"));
        try {
            return command + " --request " + Files.writeString(homes.resolve("r.csr"), request);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The node has not asked for 20 s since. */
    private static UnsignedRequests unsigned(ReasonCode code, boolean refused) {
        return new UnsignedRequests(
                code.word(),
                "the details",
                "vote",
                refused,
                2,
                20_000,
                ASKED + "/0/prevote",
                "3/0/precommit",
                false,
                null);
    }

    private ChainStatus lineWith(String state, LinkReasons reasons) {
        ClusterReport.Member member = real.members().get(0);
        MemberFacts own = member.facts();
        LinkFacts link = new LinkFactsBuilder(CHAIN, own.links().get(0).validator(), state)
                .sinceSeconds(60)
                .requests(9)
                .lastAsked(ASKED + "/0/prevote")
                .lastError(reasons.errorCode() == null ? null : "the details")
                .answers(new MemberFacts.Answers(50_000L, 0, 0, null, false, null))
                .reasons(reasons)
                .build();
        MemberFacts facts = new MemberFactsBuilder(own.version())
                .links(List.of(link))
                .keys(own.keys())
                .disk(own.disk())
                .place(own.place())
                .certificate(own.certificate())
                .commits(own.commits())
                .timeMs(own.timeMs())
                .warnings(own.warnings())
                .follows(own.follows())
                .relays(own.relays())
                .configuration(own.configuration())
                .chains(own.chains())
                .build();
        ClusterReport report = new ClusterReport(
                true,
                null,
                null,
                real.clusterId(),
                "a",
                "a",
                1,
                1,
                1,
                List.of(new ClusterReport.Member(
                        "a", member.nonce(), member.address(), "leader", true, null, null, facts, false)),
                real.keys(),
                List.of(),
                real.health(),
                null);
        return AdminJson.read(AdminJson.bytes(report), ClusterReport.class)
                .chain(CHAIN)
                .orElseThrow();
    }
}
