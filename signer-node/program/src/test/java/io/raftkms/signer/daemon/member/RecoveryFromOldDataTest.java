package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.CHAIN;
import static io.raftkms.signer.daemon.member.StatusScene.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.DefinitionsReport;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.daemon.member.StatusScene.Run;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.marks.rpc.FakeNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Recoveries from data that lacks the cluster's last changes, with real members and the commands that they advise. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("long")
class RecoveryFromOldDataTest {
    private static final String BUNDLE = " --bundle bundle.json --sealed-since none";

    @TempDir
    private Path directory;

    @AutoClose
    private StatusScene scene;

    @AutoClose
    private FakeNode rpc;

    private final List<RunningMember> successors = new ArrayList<>();

    @AfterEach
    void stopSuccessors() {
        TestMembers.closeAll(successors);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            whole,  bundle,   '',                chain rotate
            whole,  bundle,   --margin 9000000,  chain add
            shares, bundle,   '',                chain add
            shares, survivor, '',                chain rotate
            shares, survivor, --keys backups,    ''
            """)
    void theNewKeyOfAPendingRotationIsEnoughOnceTheChainHasSwitched(
            String form, String source, String options, String supply) throws Exception {
        List<String> old = form.equals("shares") ? List.of("a", "b", "c") : List.of("a");
        KeyId before = signing(old.size(), form.equals("shares") ? "--threshold 2" : "");
        Files.createDirectory(directory.resolve("backups"));
        scene.works("chain rotate " + CHAIN + " --yes --backup backups/new.json -c m/a/raftkms.toml");
        KeyId next = definitions("m/a")
                .chain(CHAIN)
                .orElseThrow()
                .rotated()
                .orElseThrow()
                .key();
        scene.works("state export --chain-id " + CHAIN + " --out bundle.json -c m/a/raftkms.toml");
        old.forEach(scene::stop);
        recover(old, (source.equals("bundle") ? BUNDLE + oldMembers(old) : " --survivor m/a") + " " + options);

        if (!supply.isEmpty()) {
            assertThat(onX("state recover --yes --chain-id " + CHAIN).err())
                    .contains(MessageCode.CONFIGURATION_NO_KEY.code());
            assertThat(works(supply + " " + CHAIN + " --yes --key backups/new.json")
                            .out())
                    .contains("state recover")
                    .doesNotContain("rotate-cons-pub-key");
        }
        onX("state recover --yes");
        assertThat(ledger().keys()).as("the chain still uses the old key").isEmpty();

        rpc.validators(Map.of(ConsensusAddress.of(next.publicKey()).hex(), 1L, FakeNode.OTHER, 9L));
        soon().until(() ->
                onX("state recover --yes").exitCode() == 0 && ledger().key(next).isPresent());
        if (options.contains("--margin")) {
            works("resume --chain-id " + CHAIN);
        }

        soon().until(() -> !ledger().key(next).orElseThrow().paused());
        assertThat(ledger().key(before).orElseThrow().sealed()).isTrue();
        assertThat(ledger().key(next)
                        .orElseThrow()
                        .doubt()
                        .orElseThrow()
                        .trust()
                        .allowsSigning())
                .isFalse();
        assertThat(ledger().key(next).orElseThrow().mark().height()).isGreaterThanOrEqualTo(FakeNode.FIRST);
        assertThat(FirstMarks.of(directory.resolve("new/x")).isRecovered(next)).isTrue();
        soon().until(() -> definitions("new/x").chain(CHAIN).orElseThrow().key().equals(next));
    }

    @Test
    void aRelayThatWasReplacedSinceTheBundleGivesWayToItsSuccessor() throws Exception {
        signing(3, "");
        scene.works("cluster relay admit gone --fingerprint " + "ab".repeat(32) + " -c m/a/raftkms.toml");
        scene.works("chain set " + CHAIN + " --no-validator --relay gone:1,rpc=2 -c m/a/raftkms.toml");
        scene.works("state export --chain-id " + CHAIN + " --out bundle.json -c m/a/raftkms.toml");
        Files.copy(
                directory.resolve("key"),
                Files.createDirectory(directory.resolve("backups")).resolve("key"),
                StandardCopyOption.COPY_ATTRIBUTES);
        List<String> old = List.of("a", "b", "c");
        old.forEach(scene::stop);
        assertThat(recover(old, BUNDLE + oldMembers(old) + " --keys backups"))
                .contains("cluster relay revoke gone", "cluster relay invite NAME");

        assertThat(onX("state recover").err()).contains("ab".repeat(32), MessageCode.RECOVERY_NOT_FENCED.code());
        List<String> advised = works("state recover --yes")
                .err()
                .lines()
                .filter(line -> line.contains(" gone "))
                .flatMap(line -> StatusScene.commands(line).stream())
                .toList();
        works("cluster relay admit later --fingerprint " + "cd".repeat(32));
        advised.forEach(command -> scene.works(command.replace("NAME", "later")));
        works("state recover --yes");

        assertThat(definitions("new/x").chain(CHAIN).orElseThrow().relays())
                .containsExactly(new ChainDefinition.RelayNode("later", 1, 2));
        soon().until(() -> definitions("new/x").relay("gone").orElseThrow().removed());
    }

    private KeyId signing(int members, String options) throws Exception {
        scene = new StatusScene(directory, members, options).start();
        scene.works("state init --new-chain --chain-id " + CHAIN + " -c m/a/raftkms.toml");
        scene.works("chain adopt --yes -c m/a/raftkms.toml");
        KeyId key = scene.key().key();
        scene.commit(new Command.Confirm(key, scene.key().awaitsConfirmation().orElseThrow(), 5));
        rpc = new FakeNode(CHAIN, ConsensusAddress.of(key.publicKey()).hex());
        rpc.waitsForTransactions();
        scene.works("chain set " + CHAIN + " --rpc " + rpc.uri() + " -c m/a/raftkms.toml");
        return key;
    }

    private static String oldMembers(List<String> old) {
        return old.stream()
                .map(name -> " --old-member " + name + "=127.0.0.1:1")
                .collect(Collectors.joining());
    }

    /** Starts as many new members as there were old ones, and returns the printed steps. */
    private String recover(List<String> old, String options) throws Exception {
        List<String> names = List.of("x", "y", "z").subList(0, old.size());
        Iterator<Integer> ports = FreePorts.take(3 * names.size()).iterator();
        StringBuilder line = new StringBuilder("cluster recover --old-ca m/a/tls/ca.pem --out new " + options);
        old.forEach(name -> line.append(" --fenced " + name + "=destroyed-for-good"));
        names.forEach(name -> line.append(
                " --member %s=127.0.0.1:%d,%d,http=%d".formatted(name, ports.next(), ports.next(), ports.next())));
        String steps = scene.works(line.toString());
        for (String name : names) {
            Path file = directory.resolve("new/" + name + "/raftkms.toml");
            Files.writeString(file, Files.readString(file).replace("profile = \"lan\"", "profile = \"continent\""));
            successors.add(RunningMember.start(
                    configuration("new/" + name),
                    UpgradeFloor.VERSION,
                    (fault, detail, cause) -> {},
                    Clock.systemUTC(),
                    new SecureRandom(),
                    level -> {},
                    /* warmUp= */ false));
        }
        soon().until(() ->
                successors.stream().anyMatch(one -> one.member().leadership().ready())
                        && successors.stream().allMatch(one -> one.member().caughtUp()));
        return steps;
    }

    private LedgerState ledger() {
        return successors.get(0).member().ledger();
    }

    private DefinitionsReport definitions(String home) {
        try (AdminClient client = new AdminClient(configuration(home).admin().socket())) {
            return client.get(AdminRoute.DEFINITIONS);
        }
    }

    private Configuration configuration(String home) {
        return ((ConfigurationReading.Valid)
                        ConfigurationFile.read(directory.resolve(home).resolve("raftkms.toml")))
                .configuration();
    }

    private Run onX(String line) {
        Run run = scene.run(line + " -c new/x/raftkms.toml");
        TestMembers.settle(successors);
        return run;
    }

    private Run works(String line) {
        Run run = onX(line);
        assertThat(run.exitCode()).as("%s%n%s%s", line, run.out(), run.err()).isZero();
        return run;
    }
}
