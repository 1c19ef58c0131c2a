package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.report.ProblemReport;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.devices.DeviceNotes;
import io.raftkms.signer.devices.KeyStores;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.ProcessGroups;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import io.raftkms.signer.signing.link.LinkSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a change opens again, and what a member's file can add to a defined chain. No member runs. */
class ChainLoaderTest {
    private static final String NODE = "tcp://127.0.0.1:26659";

    private final SecureRandom random = new SecureRandom();
    private final SecretFile secrets = new SecretFile(ProcessGroups.ofThisProcess());
    private final KeyStores stores = new KeyStores(new SoftsignKeyFile(secrets), secrets, DeviceNotes.NONE);
    private final ChainLoader loader = new ChainLoader(false, secrets, random);
    private final SortedMap<String, ChainDefinition> defined = new TreeMap<>();

    @TempDir
    private Path home;

    @BeforeEach
    void createDirectories() throws Exception {
        Files.createDirectory(home.resolve("pushed-keys"));
        Files.createDirectory(home.resolve("secrets"));
    }

    @Test
    void changeKeepsTheKeysAndLinksOfOtherChains() throws Exception {
        KeyId pushed = define("pushed", push(), List.of(NODE));
        KeyId provided = define("provided", write("own.key"), List.of());
        LoadedChains before = change(loader.first(file("[[providers.softsign]]\npath = \"own.key\""), copy(), stores));
        Files.delete(home.resolve("own.key"));
        Files.delete(home.resolve("secrets/kms-identity.key"));

        KeyId added = define("added", push(), List.of());
        LoadedChains next = change(before);

        assertThat(next.ids()).containsExactlyInAnyOrder(pushed, provided, added);
        assertThat(next.byId().get(pushed)).isSameAs(before.byId().get(pushed));
        assertThat(next.byId().get(provided)).isSameAs(before.byId().get(provided));
        assertThat(next.plan().settings()).hasSize(1);
        assertThat(next.plan().differing(before.plan())).isEmpty();
    }

    @Test
    void rotationOpensTheNextKeyAndNeverReconnectsTheNode() throws Exception {
        KeyId old = define("rotating", push(), List.of(NODE));
        LoadedChains before = change(loader.first(file(""), copy(), stores));
        KeyId next = new KeyId("rotating", push());
        ChainDefinition.NextKey announced =
                new ChainDefinition.NextKey(next.publicKey().hex(), null);

        defined.put(
                "rotating",
                new ChainDraft(defined.get("rotating")).next(announced).definition());
        LoadedChains pending = change(before);
        defined.put("rotating", defined.get("rotating").rotated().orElseThrow());
        LoadedChains after = change(pending);

        assertThat(pending.ids()).containsExactly(old, next);
        assertThat(after.ids()).containsExactly(next);
        assertThat(after.byId().get(next)).isSameAs(pending.byId().get(next));
        assertThat(before.plan().differing(pending.plan())).isEmpty();
        assertThat(pending.plan().differing(after.plan())).isEmpty();
        assertThat(after.plan().differing(pending.plan())).isEmpty();
        assertThat(before.plan().differing(after.plan()))
                .as("a key that was not announced")
                .hasSize(1);
    }

    @Test
    void keyThatIsPushedAfterTheDefinitionIsOpened() throws Exception {
        SecretSeed seed = SecretSeed.random(random);
        KeyId key = define("late", seed.publicKey(), List.of());
        LoadedChains before = loader.first(file(""), copy(), stores);
        assertThat(before.ids()).isEmpty();

        stores.files().create(pushedFile(seed), seed);

        assertThat(loader.changed(before, copy(), Set.of(), true, stores).ids()).containsExactly(key);
    }

    @Test
    void keyWithTheSameBytesAndAnotherTypeIsNamedAndNotUsed() throws Exception {
        SecretSeed seed = SecretSeed.random(KeyType.SECP256K1, random);
        stores.files().create(home.resolve("own.key"), seed);
        define(
                "eth",
                new ConsensusPublicKey(KeyType.SECP256K1_ETH, seed.publicKey().bytes()),
                List.of());

        LoadedChains loaded =
                loader.first(file("[[providers.softsign]]\npath = \"own.key\"\nkey_format = \"json\""), copy(), stores);

        assertThat(loaded.ids()).isEmpty();
        assertThat(loaded.facts().get(0).fault()).contains("algorithm = \"secp256k1eth\"");
    }

    @Test
    void brokenProviderFailsOnlyIfAChainOfTheFileNeedsIt() throws Exception {
        String provider = "[[providers.softsign]]\npath = \"own.key\"\n";
        KeyId key = define("provided", write("own.key"), List.of());
        LoadedChains before = loader.first(file(provider), copy(), stores);
        Files.writeString(home.resolve("own.key"), "damaged");

        LoadedChains reloaded = loader.reloaded(before, file(provider), stores);
        LoadedChains restarted = loader.first(file(provider), copy(), stores);

        assertThat(reloaded.byId().get(key)).isSameAs(before.byId().get(key));
        assertThat(reloaded.facts().get(0).fault()).contains("only in memory");
        assertThat(restarted.ids()).isEmpty();
        assertThat(restarted.file().ring().unopened()).hasSize(1);
        assertThat(loader.reloaded(reloaded, file(""), stores).ids()).isEmpty();
        Configuration needing = file(provider + "chain_ids = [\"own\"]\n[[chain]]\nid = \"own\"");
        assertThatThrownBy(() -> loader.first(needing, copy(), stores)).isInstanceOf(KeyFaultException.class);
    }

    @Test
    void socketOfTheFileIsNotServedWithAnotherKeyOrAsAnUndeclaredSecondNode() throws Exception {
        write("own.key");
        define("other-key", push(), List.of());
        define("second-node", push(), List.of(NODE));
        Configuration file = file("""
                chain = [{ id = "other-key" }, { id = "second-node", in_cluster = true }]
                validator = [
                  { chain_id = "other-key", addr = "unix://a" }, { chain_id = "second-node", addr = "unix://b" }]
                [[providers.softsign]]
                chain_ids = ["other-key"]
                path = "own.key"
                """);

        LoadedChains loaded = change(loader.first(file, copy(), stores));

        assertThat(loaded.plan().settings()).extracting(LinkSettings::name).containsExactly(NODE);
        assertThat(loaded.facts().get(0).fault()).contains("different key");
        assertThat(loaded.facts().get(0).problems())
                .extracting(ProblemReport::code)
                .containsExactly("chain_not_loaded");
        assertThat(loaded.facts().get(1).fault()).contains("shared_key");
    }

    @Test
    void fileAddsOnlyRpcAddressesThatADefinitionCannotName() throws Exception {
        define("one", push(), List.of());
        Configuration file = file("[[chain]]\nid = \"one\"\nraw_bytes = true\n"
                + "rpc = [\"http://127.0.0.1:26657\", \"http://127.0.0.1:26657/token\"]");

        ChainSettings chain = loader.first(file, copy(), stores).chains().get(0);

        assertThat(chain.namedNetwork()).isEmpty();
        assertThat(chain.commits().orElseThrow().addresses())
                .singleElement()
                .asString()
                .contains("/token");
    }

    private LoadedChains change(LoadedChains before) {
        return loader.changed(before, copy(), Set.copyOf(defined.keySet()), false, stores);
    }

    private SortedMap<String, ChainDefinition> copy() {
        return new TreeMap<>(defined);
    }

    private KeyId define(String id, ConsensusPublicKey key, List<String> nodes) {
        ChainDefinition chain =
                new ChainDraft(id, key.hex(), null).validators(nodes).definition();
        defined.put(id, chain);
        return chain.key();
    }

    private ConsensusPublicKey push() throws KeyFaultException {
        SecretSeed seed = SecretSeed.random(random);
        stores.files().create(pushedFile(seed), seed);
        return seed.publicKey();
    }

    private Path pushedFile(SecretSeed seed) {
        return home.resolve(
                "pushed-keys/" + ConsensusAddress.of(seed.publicKey()).hex() + ".key");
    }

    private ConsensusPublicKey write(String name) throws KeyFaultException {
        SecretSeed seed = SecretSeed.random(random);
        stores.files().create(home.resolve(name), seed);
        return seed.publicKey();
    }

    private Configuration file(String text) {
        ConfigurationReading reading = ConfigurationFile.parse(text, home.resolve("raftkms.toml"));
        assertThat(reading).isInstanceOf(ConfigurationReading.Valid.class);
        return ((ConfigurationReading.Valid) reading).configuration();
    }
}
