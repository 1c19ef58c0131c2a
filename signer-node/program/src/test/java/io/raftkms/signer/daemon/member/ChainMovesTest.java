package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.CHAIN;
import static io.raftkms.signer.daemon.member.StatusScene.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.DefineChainRequest;
import io.raftkms.signer.admin.api.DefinitionsReport;
import io.raftkms.signer.admin.api.RecoveryFile;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.daemon.member.StatusScene.Run;
import io.raftkms.signer.home.keys.PushedKeys;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.simulator.SimulatedValidator.SigningOutcome;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code chain take-over}, {@code remove} and {@code rename} with real members, and what a recovery keeps of them. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("long")
class ChainMovesTest {
    private static final String STOPPED = " --yes --old-signer-stopped";

    /** The blocks of the fake node lack the validator's votes. */
    private static final String NOT_ROLLED_BACK = " --not-rolled-back";

    @TempDir
    private Path directory;

    @AutoClose
    private StatusScene scene;

    @AutoClose
    private FakeNode rpc;

    private final List<RunningMember> successors = new ArrayList<>();

    @AfterEach
    void stopSuccessors() {
        successors.forEach(RunningMember::close);
    }

    @Test
    void takesOverWithoutAFileThenRemovesAndTakesOverAgain() throws Exception {
        start(3);
        String takeOver = "chain take-over " + CHAIN + NOT_ROLLED_BACK + " --rpc " + rpc.uri();
        assertRefused(on(follower(), "chain take-over " + CHAIN + STOPPED), "RK-2545", "--height HEIGHT");
        assertRefused(on(follower(), takeOver + " --yes"), "RK-2206", "--old-signer-stopped");
        assertRefused(on(follower(), takeOver + " --old-signer-stopped"), "RK-2206", "--height HEIGHT");
        assertRefused(on(follower(), takeOver + STOPPED + " --height 9000"), "RK-2545", "RPC shows");
        assertThat(works(follower(), takeOver + " --dry-run").out()).contains("would take over");
        assertThat(scene.report(leader()).keys()).isEmpty();

        // The blocks are from long ago, so RPC confirms nothing.
        assertRefused(
                on(follower(), takeOver + STOPPED + " --wait 0"),
                "RK-2546",
                "has not signed yet",
                "priv_validator_laddr = \"tcp://127.0.0.1:");
        List.of("a", "b", "c").forEach(scene::stop);
        scene.start().startNode();
        long floor = scene.key().mark().height();
        assertThat(scene.votes(floor + 1, floor + 5)).isFalse();
        assertRefused(
                on("a", "state raise --chain-waits --yes --chain-id " + CHAIN + " --height " + floor),
                "without a state file");
        assertRefused(on("a", "state export --final --yes --out early.json --chain-id " + CHAIN), "RK-2519");

        rpc.times(height -> Instant.now());
        String asked = follower();
        CompletableFuture<Run> repeated =
                CompletableFuture.supplyAsync(() -> on(asked, takeOver + " --old-signer-stopped --wait 60"));
        soon().until(() -> scene.key().doubt().isEmpty());
        long height = scene.key().mark().height() + 1;
        rpc.haltsAfter(height - 1);
        SigningOutcome.Signed vote = (SigningOutcome.Signed) scene.ask(height, 0, Step.PRECOMMIT, StatusScene.BLOCK);
        rpc.signedIn(scene.lastVote(), vote.signature());
        rpc.isAt(height);
        assertThat(repeated.get().out()).as(repeated.get().err()).contains("vote in block " + height);
        assertThat(repeated.get().err()).contains("node connected", "mark confirmed", "first signature at " + height);

        assertRefused(on(follower(), "chain remove " + CHAIN), "RK-2507");
        assertThat(works(follower(), "chain remove --dry-run " + CHAIN).out()).contains("would remove");
        Files.writeString(directory.resolve("taken.json"), "mine");
        assertThat(on(follower(), "chain remove --yes --out taken.json " + CHAIN)
                        .err())
                .contains("already exists");
        assertThat(scene.key().sealed()).isFalse();
        works(follower(), "chain remove --yes --out final.json " + CHAIN);
        assertThat(StateFile.parse(Files.readAllBytes(directory.resolve("final.json")))
                        .at())
                .isEqualTo(new HeightRoundStep(height, 0, Step.PRECOMMIT));
        assertThat(works(follower(), "chain remove --yes " + CHAIN).out()).contains("already removed");

        soon().until(() -> definition(CHAIN).removed());
        define(definition(CHAIN).withRemoved(false));
        rpc.makes(1);
        assertThat(on(follower(), takeOver + STOPPED).err()).contains(MessageCode.NOT_THE_LEADER.code());
        assertRefused(on(leader(), "chain take-over --new-chain " + CHAIN), "RK-2545", "is sealed");
        assertRefused(
                on(leader(), "chain take-over " + CHAIN + STOPPED + " --state final.json"), "must be above the seal");
        assertThat(scene.key().sealed()).isTrue();
        works(leader(), takeOver + STOPPED + " --no-wait");
        soon().until(() -> !scene.key().sealed() && scene.key().doubt().isEmpty());
        assertThat(scene.key().mark().height()).isGreaterThan(height);
    }

    @Test
    void aChainThatNeedsTheValidatorAsksForTheStateFile() throws Exception {
        start(1);
        define(chain("keyless", new RecordedKey(7).publicKey().hex(), null, 1));
        assertRefused(on("a", "chain take-over keyless --new-chain"), "RK-2545", "missing or unusable on a");
        rpc.hasOnePartOf(3);
        String takeOver = "chain take-over " + CHAIN + STOPPED;

        assertRefused(on("a", takeOver + " --rpc " + rpc.uri()), "RK-2545", "needs this validator", "--chain-waits");
        assertThat(on("a", takeOver + " --chain-waits").err()).contains("--chain-waits needs --state");

        rpc.haltsAfter(120);
        String withFile = takeOver + " --chain-waits --state " + stateFile(120);
        works("a", withFile + " --no-wait --rpc " + rpc.uri());
        scene.startNode();
        assertThat(scene.ask(121, 0, Step.PRECOMMIT, BlockId.NIL)).isInstanceOf(SigningOutcome.Signed.class);
        assertThat(works("a", "chain take-over " + CHAIN).out()).contains("precommit signed");
    }

    @Test
    void aStateFileCanFollowATakeOverWithoutOne() throws Exception {
        start(1);
        works("a", "chain take-over " + CHAIN + STOPPED + NOT_ROLLED_BACK + " --no-wait --rpc " + rpc.uri());
        long floor = scene.key().mark().height();
        assertRefused(on("a", "chain take-over " + CHAIN), "RK-2546", "only RPC can confirm");
        assertRefused(on("a", "chain take-over " + CHAIN + " --rpc " + rpc.uri()), "RK-2206");
        String late = "chain take-over " + CHAIN + STOPPED + " --no-wait --state " + stateFile(floor);

        works("a", late);
        works("a", late);

        assertThat(scene.key().mark()).isEqualTo(HeightRoundStep.endOf(floor));
        assertThat(scene.key().lacksStateFile()).isFalse();
        assertThat(scene.key().doubt()).isPresent();
    }

    @Test
    void aThresholdKeyIsTakenOverRenamedAndRemoved() throws Exception {
        start(3, 2);
        works(follower(), "chain take-over " + CHAIN + " --new-chain --no-wait");
        scene.startNode();
        scene.signsAgain(1, 3);

        works(follower(), "chain rename " + CHAIN + " chain-2 --yes --new-chain --out first.json");
        scene.moveNodeTo("chain-2");
        scene.startNode();
        scene.signsAgain(1, 3);
        scene.commit(new Command.Seal(definition("chain-2").key()));
        works(follower(), "state export --final --yes --out final.json --chain-id chain-2");
        works(follower(), "chain remove --out final.json chain-2");

        assertThat(StateFile.parse(Files.readAllBytes(directory.resolve("first.json")))
                        .last())
                .isPresent();
        soon().until(() -> definition("chain-2").removed());
    }

    @Test
    void aRemovalContinuesAfterTheSealAndAfterTheFile() throws Exception {
        signing();
        scene.commit(new Command.Seal(scene.key().key()));
        works("a", "state export --final --yes --out final.json --chain-id " + CHAIN);

        works("a", "chain remove --out final.json " + CHAIN);

        assertThat(definition(CHAIN).removed()).isTrue();
    }

    @Test
    void aRenameContinuesAndRefusesAnIdWithAMark() throws Exception {
        signing();
        String rename = "chain rename " + CHAIN + " chain-2 --yes";
        assertRefused(on("a", rename), "--new-chain or --has-signed");
        works("a", rename + " --new-chain --dry-run");
        assertThat(scene.key().sealed()).isFalse();

        assertThat(works("a", rename + " --has-signed").out()).contains("chain take-over chain-2");
        assertThat(states("m/a")).containsExactly(CHAIN + " sealed");
        works("a", rename + " --new-chain");
        works("a", rename + " --new-chain");

        scene.moveNodeTo("chain-2");
        scene.startNode();
        scene.signsAgain(1, 3);
        assertRefused(on("a", "chain rename chain-2 " + CHAIN + " --yes --new-chain"), "already has a mark");
        assertThat(states("m/a")).containsExactly(CHAIN + " sealed", "chain-2 enrolled");
    }

    @Test
    void recoveryKeepsDefinitionsSealsAndAMissingStateFile() throws Exception {
        List<ChainDefinition> before = renamedRemovedAndRotated();
        rpc.network("prepared");
        works("a", "chain take-over prepared --no-wait --rpc " + rpc.uri() + STOPPED);
        works("a", "state export --chain-id chain-2 --out bundle.json");
        scene.stop("a");
        scene.works("cluster recover --bundle bundle.json --old-ca m/a/tls/ca.pem --sealed-since none --margin 9000000"
                + " --chain-id chain-2 --validator tcp://127.0.0.1:1 --fenced a=destroyed-for-good --out other/new"
                + members("w"));
        assertThat(RecoveryFile.decode(Files.readAllBytes(directory.resolve("other/new/recovery.json")))
                        .chains())
                .isEqualTo(before);
        String recover = "cluster recover --from m/a/data --margin 9000000 --fenced a=destroyed-for-good --out new"
                + members("x");
        assertRefused(scene.run(recover), "--old-ca");
        assertThat(scene.works(recover + " --old-ca m/a/tls/ca.pem"))
                .containsPattern("(?m)^gone .* removed")
                .containsPattern("(?m)^chain-2 +[0-9A-F]{8} ")
                .containsPattern("(?m)^aged .* raftkms chain rotate aged --key ");
        startSuccessors("x");
        String enrol = "state recover new/recovery.json -c new/x/raftkms.toml";

        Run lacking = scene.run(enrol);
        assertThat(lacking.exitCode()).isNotZero();
        assertThat(lacking.err())
                .contains("prepared is defined, but its key "
                        + definitions("new/x").chain("prepared").orElseThrow().publicKey());
        String added = scene.works("chain add chain-2 --key key --yes -c new/x/raftkms.toml");
        String advised = "state recover";
        assertThat(added).contains("raftkms " + advised).doesNotContain("take-over", "take it over");
        // The other chains still lack their keys, so the command fails after it has enrolled this key.
        scene.run(added.substring(added.indexOf(advised)).lines().findFirst().orElseThrow());
        assertThat(states("new/x")).contains("chain-2 paused");
        successors.remove(0).close();
        try (Stream<Path> keys = Files.list(directory.resolve("m/a/pushed-keys"))) {
            for (Path key : keys.toList()) {
                Files.move(key, directory.resolve("new/x/pushed-keys").resolve(key.getFileName()));
            }
        }
        startSuccessors("x");
        scene.works(enrol);

        assertThat(definitions("new/x").chains()).isEqualTo(before);
        assertThat(states("new/x"))
                .containsExactly(
                        "aged paused",
                        "aged sealed",
                        CHAIN + " sealed",
                        "chain-2 paused",
                        "gone sealed",
                        "prepared paused");
        assertThat(successors.get(0).member().ledger().keys())
                .filteredOn(KeyState::lacksStateFile)
                .extracting(key -> key.key().chainId())
                .containsExactly("prepared");
    }

    /**
     * A renamed chain, one that was removed after its enrolment, one that was removed before, a prepared one, and one with a
     * finished and a pending rotation.
     */
    private List<ChainDefinition> renamedRemovedAndRotated() throws Exception {
        signing();
        works("a", "chain rename " + CHAIN + " chain-2 --yes --new-chain");
        definePushed("gone");
        works("a", "chain take-over gone --new-chain --no-wait");
        works("a", "chain remove gone --yes");
        definePushed("never");
        works("a", "chain remove never");
        definePushed("prepared");
        definePushed("aged");
        works("a", "chain take-over aged --new-chain --no-wait");
        // Its id sorts first.
        KeyState first = scene.key();
        scene.commit(new Command.Confirm(first.key(), first.awaitsConfirmation().orElseThrow(), 5));
        KeyId second = beginRotation("aged");
        ChainDefinition pending = definition("aged");
        scene.commit(new Command.Rotate(pending.key(), second.publicKey(), false));
        scene.define(pending.rotated().orElseThrow());
        soon().until(() -> definition("aged").key().equals(second));
        beginRotation("aged");
        return definitions("m/a").chains();
    }

    private void start(int members) throws Exception {
        start(members, null);
    }

    private void start(int members, Integer threshold) throws Exception {
        scene = new StatusScene(directory, members, threshold == null ? "" : "--threshold " + threshold);
        scene.start();
        String publicKey =
                scene.report("a").answering().get(0).facts().keys().get(0).publicKey();
        define(chain(
                CHAIN, publicKey, threshold, ((InetSocketAddress) scene.node().address()).getPort()));
        rpc = new FakeNode(
                CHAIN, ConsensusAddress.of(ConsensusPublicKey.ofHex(publicKey)).hex());
    }

    private void signing() throws Exception {
        start(1);
        works("a", "chain take-over " + CHAIN + " --new-chain --no-wait");
        scene.startNode();
        scene.signsAgain(1, 3);
    }

    private void definePushed(String id) throws Exception {
        define(chain(id, pushedKey(), null, FreePorts.take(1).get(0)));
    }

    private KeyId beginRotation(String id) throws Exception {
        define(new ChainDraft(definition(id))
                .next(new ChainDefinition.NextKey(pushedKey(), null))
                .definition());
        return definition(id).rotated().orElseThrow().key();
    }

    private String pushedKey() throws Exception {
        try (SecretSeed seed = SecretSeed.random(new SecureRandom())) {
            Path keys = PushedKeys.directory(scene.configuration("a"));
            if (!Files.isDirectory(keys)) {
                DurableFiles.createDirectory(keys);
            }
            DurableFiles.create(
                    keys.resolve(ConsensusAddress.of(seed.publicKey()).hex() + ".key"), SoftsignKey.encode(seed));
            return seed.publicKey().hex();
        }
    }

    private static ChainDefinition chain(String id, String publicKey, Integer threshold, int port) {
        return new ChainDraft(id, publicKey, threshold)
                .validators(List.of("tcp://127.0.0.1:" + port))
                .definition();
    }

    /** Returns when every member has the definition. */
    private void define(ChainDefinition chain) {
        try (AdminClient client = client("m/" + leader())) {
            client.call(AdminRoute.DEFINE_CHAIN, new DefineChainRequest(definition(chain.id()), chain, false));
        }
        soon().until(() -> scene.report("a").members().stream()
                .allMatch(member -> definitions("m/" + member.name()).chains().contains(chain)));
    }

    private ChainDefinition definition(String id) {
        return definitions("m/" + leader()).chain(id).orElse(null);
    }

    private DefinitionsReport definitions(String home) {
        try (AdminClient client = client(home)) {
            return client.get(AdminRoute.DEFINITIONS);
        }
    }

    private List<String> states(String home) {
        try (AdminClient client = client(home)) {
            return client.get(AdminRoute.STATE).keys().stream()
                    .map(key -> key.chainId() + " " + key.state())
                    .sorted()
                    .toList();
        }
    }

    private AdminClient client(String home) {
        return new AdminClient(configuration(home).admin().socket());
    }

    private Configuration configuration(String home) {
        return ((ConfigurationReading.Valid)
                        ConfigurationFile.read(directory.resolve(home).resolve("raftkms.toml")))
                .configuration();
    }

    private static String members(String... names) throws IOException {
        Iterator<Integer> ports = FreePorts.take(3 * names.length).iterator();
        return Stream.of(names)
                .map(name -> " --member %s=127.0.0.1:%d,%d,http=%d"
                        .formatted(name, ports.next(), ports.next(), ports.next()))
                .collect(Collectors.joining());
    }

    private void startSuccessors(String... names) throws Exception {
        for (String name : names) {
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
    }

    private Path stateFile(long height) throws IOException {
        return Files.write(
                directory.resolve("state.json"),
                new StateFile.TmkmsStateFile(new HeightRoundStep(height, 0, Step.PRECOMMIT), StatusScene.BLOCK)
                        .encode());
    }

    private String leader() {
        return soon().until(() -> scene.report("a").leader(), Objects::nonNull);
    }

    private String follower() {
        return leader().equals("a") ? "b" : "a";
    }

    private Run on(String member, String line) {
        return scene.run(line + " -c " + scene.file(member));
    }

    private Run works(String member, String line) {
        Run run = on(member, line);
        assertThat(run.exitCode()).as("%s%n%s%s", line, run.out(), run.err()).isZero();
        return run;
    }

    private static void assertRefused(Run run, String... texts) {
        assertThat(run.err()).contains(texts);
        assertThat(run.exitCode()).as(run.err()).isEqualTo(22);
    }
}
