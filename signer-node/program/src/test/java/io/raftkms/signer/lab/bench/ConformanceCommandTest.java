package io.raftkms.signer.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.signer.program.Program;
import io.raftkms.signer.program.TestEnvironment;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.link.Dialer.Transport;
import io.raftkms.signer.signing.link.LinkFixture;
import io.raftkms.signer.signing.link.LinkMode;
import io.raftkms.signer.signing.link.LinkSettings;
import io.raftkms.signer.signing.link.ValidatorAddress;
import io.raftkms.signer.simulator.ConformanceList;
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
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Commands that act as a validator node; links of a member dial them. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("slow")
class ConformanceCommandTest {
    @AutoClose
    private final LinkFixture fixture = new LinkFixture();

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path directory;

    @Test
    void ownLinksAreGood() throws Exception {
        int code = run("conformance", addresses(3), "--parked", "1", "--extensions", "--throw-away-key", "--json");

        assertThat(code).as("%s%s", out, err).isZero();
        JsonNode report = new ObjectMapper().readTree(out.toString());
        assertThat(report.path("good").asBoolean()).isTrue();
        assertThat(report.path("failed").asInt()).isZero();
        assertThat(report.path("skipped").asInt()).isZero();
        assertThat(report.path("checks").findValuesAsString("name")).containsExactlyElementsOf(ConformanceList.names());
        assertThat(report.path("checks").findValuesAsString("demanded_of")).contains("every signer", "raftkms");
        assertThat(err.toString()).contains("waiting for a signer on tcp://", "1 of ");
    }

    @Test
    void signerWithoutDoubleSignProtectionIsNotGood() throws Exception {
        fixture.signatures.signAnything();
        int code = run("conformance", addresses(1), "--parked", "1", "--throw-away-key");

        assertThat(code).isEqualTo(25);
        assertThat(out.toString())
                .containsPattern("other block +every signer +failed")
                .containsPattern("proposal that differs only in time +raftkms +differs")
                .containsPattern("2 nodes, same vote +every signer +skipped +- +needs 2 nodes")
                .contains("NOT GOOD: ");
    }

    @Test
    void asksWhetherTheKeyIsAThrowAwayKey() throws Exception {
        assertThat(run("conformance", addresses(1))).isEqualTo(22);
        assertThat(err.toString()).contains("RK-2781", "no terminal", "--throw-away-key");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            conformance | --network solana                   | one of cometbft, celestia,
            conformance | --network polygon --node v0.38     | omit --node
            conformance | --network greenfield --extensions  | Greenfield nodes do not support vote extensions
            bench       | --network solana                   | one of cometbft, celestia,
            bench       | --network berachain --raw-bytes 32 | omit --network
            """)
    void optionsThatDoNotFitTheNetworkAreWrongUsage(String command, String options, String message) {
        List<String> address = List.of("unix://" + directory.resolve("node.sock"));

        assertThat(run(command, address, options.split(" ", -1))).isEqualTo(ExitCode.USAGE.code());
        assertThat(err.toString()).contains(message);
    }

    @Test
    void benchWithSeveralValidatorsAndConflictsTellsWhatWasRefused() throws Exception {
        int code = run(
                "bench",
                addresses(2),
                "--validators",
                "2",
                "--heights",
                "5",
                "--conflicts",
                "--observe",
                "seen.jsonl",
                "--json",
                "report.json");

        assertThat(code).as("%s%s", out, err).isZero();
        assertThat(out.toString())
                .contains("30 signed for 2 validators", "conflicting requests: ")
                .contains("No two different signatures for one height, round and step.");
        assertThat(Files.readString(directory.resolve("seen.jsonl"))).contains("\"bench-1\"", "\"bench-2\"");
        JsonNode report =
                new ObjectMapper().readTree(directory.resolve("report.json").toFile());
        assertThat(report.path("conflicting").path("refused").asInt()).isPositive();
        assertThat(report.path("different_signatures").asInt()).isZero();
    }

    @Test
    void benchFindsASignerThatSignsTwice() throws Exception {
        fixture.signatures.signAnything();

        assertThat(run("bench", addresses(2), "--validators", "2", "--heights", "2", "--conflicts"))
                .isEqualTo(25);
        assertThat(out.toString()).contains("DIFFERENT SIGNATURES");
    }

    private List<String> addresses(int count) throws Exception {
        List<String> addresses = new ArrayList<>();
        List<LinkSettings> links = new ArrayList<>();
        for (int port : FreePorts.take(count)) {
            addresses.add("tcp://127.0.0.1:" + port);
            links.add(fixture.link(
                    "node" + links.size(),
                    new ValidatorAddress.Tcp(Optional.empty(), "127.0.0.1", port),
                    LinkMode.ALL));
        }
        fixture.member(Transport.available(), fixture.signatures, links);
        return addresses;
    }

    private int run(String command, List<String> addresses, String... options) {
        List<String> words = new ArrayList<>(List.of(command, "--chain-id", Requests.CHAIN));
        addresses.forEach(address -> words.addAll(List.of("--listen", address)));
        words.addAll(List.of(options));
        CommandLine program =
                Program.commandLine(TestEnvironment.of(Clock.systemUTC(), new SecureRandom(), Map.of(), directory));
        program.setOut(new PrintWriter(out));
        program.setErr(new PrintWriter(err));
        return program.execute(words.toArray(String[]::new));
    }
}
