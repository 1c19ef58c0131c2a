package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.program.Program;
import io.raftkms.signer.program.TestEnvironment;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Scripts on a running member. Its chain makes blocks from height 500 on, and the newest blocks lack the votes of the active validator. */
@Timeout(120)
@Tag("slow")
@NullMarked
class MarkOverridesTest {
    private static final String CHAIN = " --chain-id " + TestMembers.CHAIN;
    private static final String TAKE_OVER = "chain take-over " + TestMembers.CHAIN + " --no-wait --old-signer-stopped";

    @TempDir
    private Path directory;

    @AutoClose
    private TestMembers members;

    @AutoClose
    private FakeNode node;

    private String name;

    @BeforeEach
    void startAMemberThatReadsTheNode() throws Exception {
        members = new TestMembers(directory, 1, List.of("tcp://127.0.0.1:1"));
        members.start(members.names());
        name = members.leader();
        node = new FakeNode(
                TestMembers.CHAIN,
                ConsensusAddress.of(members.key().publicKey()).hex());
        node.isAt(500);
        Path file = members.configuration(name).file();
        Files.writeString(
                file, Files.readString(file).replace("[[chain]]\n", "[[chain]]\nrpc = \"" + node.uri() + "\"\n"));
        run(0, "reload");
        Files.writeString(directory.resolve("far.json"), "{\"height\":\"9000\",\"round\":0,\"step\":3}");
        Files.writeString(directory.resolve("near.json"), "{\"height\":\"500\",\"round\":0,\"step\":3}");
    }

    @ParameterizedTest
    @CsvSource({
        "ENROLMENT_REFUSED, state init --height 9000" + CHAIN,
        "IMPORT_REFUSED, state import --old-signer-stopped far.json" + CHAIN,
        "TAKE_OVER_REFUSED, " + TAKE_OVER + " --height 9000",
        "TAKE_OVER_REFUSED, " + TAKE_OVER + " --state far.json"
    })
    void firstMarkFarAboveTheChainNeedsTheOverride(MessageCode refusal, String command) {
        assertThat(run(22, command)).contains(refusal.code(), "--ignore-rpc");
        assertThat(key()).isEmpty();

        run(0, command + " --ignore-rpc");

        assertThat(key().orElseThrow().mark().height()).isEqualTo(9000);
        assertAuditedBefore("ignore_rpc", "enrol");
    }

    @Test
    void raiseFarAboveTheChainNeedsTheOverrideAlsoWithYes() {
        run(0, "state import --old-signer-stopped near.json" + CHAIN);
        String raise = "state raise --height 9000" + CHAIN;

        assertThat(run(22, raise)).contains(MessageCode.RAISE_REFUSED.code(), "--ignore-rpc");
        assertThat(run(22, raise + " --yes")).contains(MessageCode.RAISE_REFUSED.code());
        assertThat(key().orElseThrow().mark().height()).isEqualTo(500);

        run(0, raise + " --ignore-rpc");

        assertThat(key().orElseThrow().mark().height()).isEqualTo(9000);
        assertAuditedBefore("ignore_rpc", "raise");
    }

    @ParameterizedTest
    @ValueSource(strings = {"state init --height 500" + CHAIN, TAKE_OVER + " --height 500", TAKE_OVER + " --yes"})
    void missingVotesNeedTheirOwnOverride(String command) {
        for (String other : List.of("", " --ignore-rpc --ignore-higher-state --ignore-horcrux")) {
            assertThat(run(22, command + other)).contains(MessageCode.TAKE_OVER_REFUSED.code(), "--not-rolled-back");
        }
        assertThat(key()).isEmpty();

        run(0, command + " --not-rolled-back");

        assertThat(key().orElseThrow().mark().height()).isGreaterThanOrEqualTo(500);
        assertAuditedBefore("not_rolled_back", "enrol");
    }

    @Test
    void stateFileExplainsMissingVotes() {
        run(0, TAKE_OVER + " --state near.json");

        assertThat(key().orElseThrow().mark().height()).isEqualTo(500);
    }

    private void assertAuditedBefore(String statement, String entry) {
        Awaitility.await().untilAsserted(() -> {
            List<String> events = new ArrayList<>();
            for (String line : auditLines()) {
                if (line.contains("\"kind\":\"statements\"") && line.contains(statement)) {
                    events.add(statement);
                } else if (line.contains("\"command\":\"" + entry + "\"")) {
                    events.add(entry);
                }
            }
            assertThat(events).as("%s", auditLines()).containsExactly(statement, entry);
        });
    }

    private List<String> auditLines() throws IOException {
        List<String> lines = new ArrayList<>();
        try (Stream<Path> files = Files.list(members.configuration(name).audit().directory())) {
            for (Path file : files.sorted().toList()) {
                lines.addAll(Files.readAllLines(file));
            }
        }
        return lines;
    }

    private Optional<KeyState> key() {
        return members.member(name).member().ledger().key(members.key());
    }

    /** Returns everything that the command printed. */
    private String run(int exitCode, String line) {
        String[] arguments = (line + " -c " + members.configuration(name).file()).split(" ");
        StringWriter printed = new StringWriter();
        CommandLine command = Program.commandLine(
                TestEnvironment.of(Clock.systemUTC(), new SecureRandom(), Map.of(), directory), arguments);
        command.setOut(new PrintWriter(printed));
        command.setErr(new PrintWriter(printed));
        assertThat(command.execute(arguments)).as(printed::toString).isEqualTo(exitCode);
        return printed.toString();
    }
}
