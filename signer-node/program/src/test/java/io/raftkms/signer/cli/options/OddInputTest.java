package io.raftkms.signer.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.program.Home;
import io.raftkms.signer.program.PipedInput;
import io.raftkms.signer.program.Program;
import io.raftkms.signer.program.RelayCommand;
import io.raftkms.signer.program.TestEnvironment;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Whatever an operator types as an option or argument, the answer must be a message about it. Each command has a line
 * here that gets as far as possible without a running member. Each value in the line is replaced by every odd value; so
 * is each option that the line leaves out.
 */
@Tag("long")
class OddInputTest {
    /** HOME is a member's home, CLUSTER the directory with all homes, NEW a path that does not exist yet. */
    private static final List<String> LINES = List.of(
            "audit conflicts HOME/data/audit",
            "audit export HOME/data/audit",
            "audit verify HOME/data/audit",
            "bench --listen unix://HOME/none/socket --chain-id chain-1",
            "chain add chain-2 --key CLUSTER/key --relay node -c HOME/raftkms.toml",
            "chain adopt chain-1 -c HOME/raftkms.toml",
            "chain apply NEW -c HOME/raftkms.toml",
            "chain export -c HOME/raftkms.toml",
            "chain leave-horcrux chain-1 NEW -c HOME/raftkms.toml",
            "chain list -c HOME/raftkms.toml",
            "chain push chain-1 -c HOME/raftkms.toml",
            "chain remove chain-1 -c HOME/raftkms.toml",
            "chain rename chain-1 chain-2 -c HOME/raftkms.toml",
            "chain rotate chain-1 --backup NEW -c HOME/raftkms.toml",
            "chain set chain-1 --max-height 5 -c HOME/raftkms.toml",
            "chain missed chain-1 -c HOME/raftkms.toml",
            "chain show chain-1 -c HOME/raftkms.toml",
            "chain take-over chain-1 -c HOME/raftkms.toml",
            "cluster add d=127.0.0.1:11930 -c HOME/raftkms.toml",
            "cluster cert install NEW -c HOME/raftkms.toml",
            "cluster cert new-ca --ca CLUSTER/ca --out NEW",
            "cluster cert renew --ca CLUSTER/ca --member a --request NEW --out NEW",
            "cluster cert request -c HOME/raftkms.toml",
            "cluster cert show -c HOME/raftkms.toml",
            "cluster cert trust -c HOME/raftkms.toml",
            "cluster drain -c HOME/raftkms.toml",
            "cluster finalize-upgrade -c HOME/raftkms.toml",
            "cluster init --chain-id chain-1 --member a=127.0.0.1 --validator tcp://127.0.0.1:1 --out NEW",
            "cluster invite d=127.0.0.1:11930 --ca CLUSTER/ca",
            "cluster recover --from HOME/data --margin 9 --chain-id chain-1 --member a=127.0.0.1 --validator tcp://127.0.0.1:1"
                    + " --out NEW",
            "cluster relay add node --ca CLUSTER/ca --member 127.0.0.1 --chain-id chain-1 --validator tcp://127.0.0.1:1"
                    + " --out NEW",
            "cluster relay admit node --fingerprint " + "ab".repeat(32) + " -c HOME/raftkms.toml",
            "cluster relay invite node -c HOME/raftkms.toml",
            "cluster relay retire node -c HOME/raftkms.toml",
            "cluster relay standby other --for node -c HOME/raftkms.toml",
            "cluster relay revoke node -c HOME/raftkms.toml",
            "softsign timing --samples 1",
            "cluster shares refresh -c HOME/raftkms.toml",
            "cluster shares repair b -c HOME/raftkms.toml",
            "cluster shares reshare --threshold 2 --holders a,b,c -c HOME/raftkms.toml",
            "cluster shares accept-lowering -c HOME/raftkms.toml --chain-id test --height 5",
            "cluster remove c -c HOME/raftkms.toml",
            "cluster replace c d=127.0.0.1:11930 -c HOME/raftkms.toml",
            "cluster run HOME",
            "cluster status -c HOME/raftkms.toml",
            "cluster transfer -c HOME/raftkms.toml",
            "cluster undrain -c HOME/raftkms.toml",
            "config check HOME/raftkms.toml",
            "config show -c HOME/raftkms.toml",
            "conformance --listen unix://HOME/none/socket --chain-id chain-1 --throw-away-key",
            "demo --heights 1",
            "doctor -c HOME/raftkms.toml",
            "drill failover -c HOME/raftkms.toml --yes",
            "drill site fra --for 5 -c HOME/raftkms.toml --yes",
            "init NEW",
            "join CLUSTER/key --home NEW",
            "ledger init --height 5 -c HOME/raftkms.toml",
            "key delete " + "AB".repeat(20) + " --backup-exists -c HOME/raftkms.toml",
            "key encrypt -c HOME/raftkms.toml",
            "log inspect HOME/data",
            "notify test -c HOME/raftkms.toml",
            "relay -c NEW",
            "relay update -c NEW",
            "relay init node --member 127.0.0.1:1 --ca-fingerprint " + "ab".repeat(32) + " --out NEW",
            "reload -c HOME/raftkms.toml",
            "softsign combine CLUSTER/key --out NEW",
            "softsign decrypt CLUSTER/key NEW --passphrase-file CLUSTER/key",
            "softsign empty-share --threshold 2 --public-key " + "ab".repeat(32) + " NEW",
            "softsign encrypt CLUSTER/key NEW --passphrase-file CLUSTER/key",
            "softsign export CLUSTER/key NEW",
            "softsign import CLUSTER/key NEW",
            "softsign keygen NEW",
            "softsign set-threshold --threshold 2 CLUSTER/key",
            "softsign show CLUSTER/key",
            "softsign split --threshold 2 --shares 3 CLUSTER/key NEW",
            "start -c NEW",
            "state confirm --chain-id chain-1 --rpc http://127.0.0.1:1 -c HOME/raftkms.toml",
            "state export --chain-id chain-1 --out NEW -c HOME/raftkms.toml",
            "state import --chain-id chain-1 HOME/data/identity.json -c HOME/raftkms.toml",
            "state init --chain-id chain-1 --new-chain -c HOME/raftkms.toml",
            "state inspect HOME/data",
            "state free --chain-id chain-1 -c HOME/raftkms.toml",
            "state lower --chain-id chain-1 --height 5 -c HOME/raftkms.toml",
            "pause --chain-id chain-1 -c HOME/raftkms.toml",
            "state raise --chain-id chain-1 --height 5 -c HOME/raftkms.toml",
            "state recover NEW -c HOME/raftkms.toml",
            "resume --chain-id chain-1 -c HOME/raftkms.toml",
            "state show -c HOME/raftkms.toml",
            "state verify CLUSTER/key --ca CLUSTER/ca/ca.pem",
            "status -c HOME/raftkms.toml",
            "top -c HOME/raftkms.toml",
            "version",
            "yubihsm detect -c HOME/raftkms.toml",
            "yubihsm keys export --id 1 NEW -c HOME/raftkms.toml",
            "yubihsm keys generate 1 -c HOME/raftkms.toml",
            "yubihsm keys import --id 1 CLUSTER/key -c HOME/raftkms.toml",
            "yubihsm keys list -c HOME/raftkms.toml",
            "yubihsm setup --out NEW -c HOME/raftkms.toml",
            "yubihsm test -c HOME/raftkms.toml");

    private static final List<String> ODD = List.of(
            "", "/", "HOME/raftkms.toml/below", "-1", "9223372036854775807", "x".repeat(5000), "a=[::1]:0", "http://[");

    /** An odd value that is valid for this command: `init` would write into the root directory. */
    private static final Set<String> WORKS = Set.of("init/");

    @TempDir
    private static Path directory;

    private static int made;

    @BeforeAll
    static void makeACluster() throws IOException {
        Home.cluster(directory.resolve("cluster"));
    }

    static Stream<String> lines() {
        return LINES.stream();
    }

    @ParameterizedTest
    @MethodSource("lines")
    @Timeout(value = 2, unit = TimeUnit.MINUTES)
    void isAnsweredWithAMessageOfItsOwn(String line, @TempDir Path place) {
        List<String> unexpected = new ArrayList<>();
        for (List<String> arguments : variants(List.of(line.split(" ")))) {
            String[] filled = arguments.stream().map(OddInputTest::filled).toArray(String[]::new);
            CommandRun run = PipedInput.with("no certificate", () -> CommandRun.in(place, filled));
            if (run.exitCode() == 1
                    || run.err().contains("RK-0001")
                    || run.err().contains("Exception")) {
                unexpected.add(
                        shown(arguments) + "\n    " + run.err().lines().limit(2).collect(Collectors.joining(" ")));
            }
        }
        assertThat(unexpected).isEmpty();
    }

    @Test
    void variableThatHoldsNoPathIsNamed() {
        Environment environment = TestEnvironment.of(
                Clock.systemUTC(), new SecureRandom(), Map.of("RAFTKMS_CONFIG_FILE", "a\u0000b"), directory);

        assertThatThrownBy(() -> new ConfigurationOption(environment).load())
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("RK-1001")
                .hasMessageContaining("RAFTKMS_CONFIG_FILE");
    }

    @Test
    void everyCommandHasALine() {
        Set<String> commands = new TreeSet<>();
        addLeaves(Program.commandLine(Environment.ofProcess()), commands);

        assertThat(LINES)
                .hasSameSizeAs(commands)
                .allMatch(line -> commands.stream().anyMatch(line::startsWith));
    }

    private static void addLeaves(CommandLine command, Set<String> names) {
        if (command.getSubcommands().isEmpty() || command.getCommand() instanceof RelayCommand) {
            names.add(command.getCommandSpec().qualifiedName().replaceFirst("raftkms ", ""));
        }
        command.getSubcommands().values().forEach(each -> addLeaves(each, names));
    }

    private static List<List<String>> variants(List<String> line) {
        CommandLine command = Program.commandLine(Environment.ofProcess());
        int words = 0;
        while (words < line.size() && command.getSubcommands().containsKey(line.get(words))) {
            command = command.getSubcommands().get(line.get(words++));
        }
        List<List<String>> variants = new ArrayList<>(List.of(line));
        for (String odd : ODD) {
            for (int i = words; i < line.size(); i++) {
                boolean listens = Set.of("--listen", "--load").contains(line.get(i - 1));
                if (!line.get(i).startsWith("-")
                        && !(listens && couldBeBound(odd))
                        && !WORKS.contains(line.get(0) + odd)) {
                    List<String> changed = new ArrayList<>(line);
                    changed.set(i, line.get(0).equals("softsign") ? absolute(odd) : odd);
                    variants.add(changed);
                }
            }
            for (OptionSpec option : leftOut(command.getCommandSpec(), line)) {
                if (!(option.longestName().equals("--load") && couldBeBound(odd))) {
                    List<String> longer = new ArrayList<>(line);
                    longer.add(option.longestName() + "=" + odd);
                    variants.add(longer);
                }
            }
        }
        return variants;
    }

    /**
     * Makes a relative path absolute, for commands that resolve it against the directory of the process. This is not
     * the test's directory.
     */
    private static String absolute(String odd) {
        return odd.startsWith("/") || odd.startsWith("HOME") ? odd : "NEW" + odd;
    }

    private static List<OptionSpec> leftOut(CommandSpec command, List<String> line) {
        return command.options().stream()
                .filter(option -> option.arity().max() > 0)
                .filter(option -> Arrays.stream(option.names()).noneMatch(line::contains))
                .sorted(Comparator.comparing(OptionSpec::longestName))
                .toList();
    }

    /** With such an address, the command would wait for a signer. */
    private static boolean couldBeBound(String address) {
        return ValidatorAddress.parse(address, directory).isPresent();
    }

    private static String filled(String argument) {
        return argument.replace("HOME", directory.resolve("cluster/a").toString())
                .replace("CLUSTER", directory.resolve("cluster").toString())
                .replace("NEW", directory.resolve("new" + made++).toString());
    }

    private static String shown(List<String> arguments) {
        return arguments.stream()
                .map(each -> each.length() > 100 ? each.substring(0, 20) + "..." : each)
                .collect(Collectors.joining(" "));
    }
}
