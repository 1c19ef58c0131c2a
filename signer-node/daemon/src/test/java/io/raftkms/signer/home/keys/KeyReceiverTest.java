package io.raftkms.signer.home.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.EncryptedKeyFile;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.KeyPayload;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.config.KeySettings;
import io.raftkms.signer.daemon.calls.PeerCalls.GivenKeys;
import io.raftkms.signer.daemon.keys.KeyDeletion;
import io.raftkms.signer.daemon.keys.KeyReceiver;
import io.raftkms.signer.devices.KeyStores;
import io.raftkms.signer.signing.keys.ConsensusKey;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyReceiverTest {
    private static final MemberId OTHER = new MemberId("z", "00000000000000ff");

    @TempDir
    private Path home;

    private final SecureRandom random = new SecureRandom();
    private final SecretSeed key = SecretSeed.random(random);
    private final SecretFile secrets = SecretFile.ofThisProcess();
    private final FakeMember member = new FakeMember();
    private final Map<String, ChainDefinition> chains = new HashMap<>();
    private final List<String> audit = new ArrayList<>();

    @Test
    void aMemberThatWasStartedWithoutKeysOrHasNoVoteStoresNothing() throws Exception {
        Configuration configuration = configuration("");

        List<String> keyless = give(configuration, true, OTHER, KeyPayload.whole(key), KeyPayload.whole(key));
        member.listens(FakeMember.SELF);
        List<String> listener = give(configuration, false, OTHER, KeyPayload.whole(key));

        assertThat(keyless).isEqualTo(listener).singleElement().asString().contains("is a witness");
        assertThat(PushedKeys.directory(configuration)).doesNotExist();
        assertThat(audit).containsExactly("refused", "refused");
    }

    @Test
    void aKeyIsStoredOnlyInTheFormThatItsChainUses() throws Exception {
        Configuration configuration = configuration("");
        List<KeyShare> split = Shares.split(key.copy(), 2, 3, random);

        Files.createDirectories(configuration.dataDirectory());
        KeyInventory.read(configuration, secrets)
                .saveWithout(ConsensusAddress.of(key.publicKey()).hex());
        assertThat(give(configuration, false, OTHER, KeyPayload.emptyShare(key.publicKey(), 2)))
                .singleElement()
                .asString()
                .contains("has deleted the key");
        chains.put("c", chain(key, null));
        assertThat(give(configuration, false, OTHER, KeyPayload.share(split.get(0), split, null)))
                .singleElement()
                .asString()
                .contains("as a whole key");
        chains.put("c", chain(key, 2));
        assertThat(give(configuration, false, OTHER, KeyPayload.whole(key)))
                .singleElement()
                .asString()
                .contains("threshold key");
        assertThat(PushedKeys.directory(configuration)).doesNotExist();
    }

    @Test
    void theOtherFormIsStoredBesideAChainsKeyOnceAndIsDeletedAlone() throws Exception {
        Configuration configuration = configuration("");
        Files.createDirectories(configuration.dataDirectory());
        List<KeyShare> split = Shares.split(key.copy(), 2, 3, random);
        List<KeyShare> another = Shares.split(key.copy(), 2, 3, random);
        chains.put("c", chain(key, null));
        assertThat(give(configuration, false, OTHER, KeyPayload.whole(key))).isEmpty();

        assertThat(give(configuration, false, OTHER, KeyPayload.emptyShare(key.publicKey(), 2)))
                .hasSize(1);
        assertThat(give(configuration, false, OTHER, KeyPayload.share(split.get(0), split, null)))
                .isEmpty();
        assertThat(give(configuration, false, OTHER, KeyPayload.share(another.get(0), another, null)))
                .hasSize(1);
        assertThat(give(configuration, false, OTHER, KeyPayload.whole(key))).isEmpty();
        assertThat(audit).containsExactly("stored", "refused", "stored", "refused");

        KeyDeletion.ofUnusedForm(
                        ConsensusAddress.of(key.publicKey()).hex(), false, configuration, configuration, secrets)
                .carryOut();
        KeyInventory left = KeyInventory.read(configuration, secrets);
        assertThat(left.files()).extracting(StoredKey::isShare).containsExactly(true);
        assertThat(left.deleted()).isEmpty();
    }

    @Test
    @Tag("slow")
    void twoHundredEncryptedKeysAndSharesHaveTwoSaltsAndOpenWithOnePassphrase() throws Exception {
        Path passphrase = Files.writeString(home.resolve("pass"), "open sesame\r\n");
        Files.setPosixFilePermissions(passphrase, PosixFilePermissions.fromString("rw-------"));
        Configuration configuration = configuration("[pushed_keys]\npassphrase_file = \"pass\"\n");
        List<ChainDefinition> defined = new ArrayList<>();
        List<KeyPayload> gifts = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            SecretSeed one = SecretSeed.random(random);
            boolean split = i % 50 == 0;
            defined.add(chain(one, split ? 2 : null));
            gifts.add(
                    split
                            ? KeyPayload.share(
                                    Shares.split(one.copy(), 2, 3, random).get(0), List.of(), null)
                            : KeyPayload.whole(one));
        }

        assertThatIllegalArgumentException().isThrownBy(() -> new GivenKeys(gifts));
        for (int from = 0; from < gifts.size(); from += 50) {
            List<KeyPayload> part = gifts.subList(from, from + 50);
            assertThat(give(configuration, false, FakeMember.SELF, part.toArray(KeyPayload[]::new)))
                    .isEmpty();
        }

        assertThat(gifts).allSatisfy(payload -> assertThat(payload.secret()).containsOnly(0));
        KeyStores stores = KeyStores.forCommands(secrets, configuration.dataDirectory());
        Set<ByteString> salts = new HashSet<>();
        for (ChainDefinition chain : defined) {
            KeySettings settings =
                    PushedKeys.settingsOf(configuration, secrets, chain).orElseThrow();
            try (ConsensusKey opened = stores.open(settings)) {
                assertThat(opened.publicKey()).isEqualTo(chain.key().publicKey());
            }
            byte[] content = Files.readAllBytes(Path.of(settings.name()));
            salts.add((chain.threshold() == null
                            ? EncryptedKeyFile.parse(content).lockSalt()
                            : ShareFile.parse(content).salt())
                    .orElseThrow());
        }
        assertThat(salts).hasSize(2);
        Passphrases passphrases = Passphrases.stored(secrets);
        assertThat(salts)
                .allSatisfy(salt ->
                        assertThat(passphrases.lock(passphrase, salt)).isSameAs(passphrases.lock(passphrase, salt)));
    }

    @Test
    void aDamagedFileIsNamedAndKeptAndDoesNotStopOtherKeys() throws Exception {
        Configuration configuration = configuration("");
        give(configuration, false, OTHER, KeyPayload.whole(key));
        Path file = Path.of(PushedKeys.settingsOf(configuration, secrets, chain(key, null))
                .orElseThrow()
                .name());
        Files.writeString(file, "damaged");

        List<String> refusals =
                give(configuration, false, OTHER, KeyPayload.whole(key), KeyPayload.whole(SecretSeed.random(random)));

        assertThat(refusals).singleElement().asString().contains(file.toString());
        assertThat(file).hasContent("damaged");
        Files.delete(file);
        assertThat(give(configuration, false, OTHER, KeyPayload.whole(key))).isEmpty();
        assertThat(audit).containsExactly("stored", "refused", "stored", "stored");
    }

    @Test
    void onlyTheOwnOperatorFillsAnEmptyShareFile() throws Exception {
        Configuration configuration = configuration("");
        List<KeyShare> split = Shares.split(key.copy(), 2, 3, random);
        chains.put("c", chain(key, 2));
        assertThat(give(configuration, false, OTHER, KeyPayload.emptyShare(key.publicKey(), 2)))
                .isEmpty();

        assertThat(give(configuration, false, OTHER, KeyPayload.share(split.get(0), split, null)))
                .hasSize(1);
        assertThat(give(configuration, false, FakeMember.SELF, KeyPayload.share(split.get(0), List.of(), null)))
                .isEmpty();
        assertThat(give(configuration, false, FakeMember.SELF, KeyPayload.share(split.get(1), List.of(), null)))
                .singleElement()
                .asString()
                .contains("never overwritten");
    }

    @Test
    void noPlainKeyIsStoredWhileAConfiguredKeyFileCannotBeRead() throws Exception {
        Configuration configuration =
                configuration("[[chain]]\nid = \"c\"\n[[providers.softsign]]\nchain_ids = [\"c\"]\npath = \"own\"\n");
        Path own = Files.createDirectory(home.resolve("own"));

        assertThat(give(configuration, false, OTHER, KeyPayload.whole(key)))
                .singleElement()
                .asString()
                .contains("may be encrypted");
        Files.delete(own);
        assertThat(give(configuration, false, OTHER, KeyPayload.whole(key))).isEmpty();
    }

    private List<String> give(Configuration configuration, boolean keyless, MemberId from, KeyPayload... gifts) {
        KeyReceiver receiver = new KeyReceiver(
                member,
                keyless,
                new PushedKeys(() -> configuration, secrets, random),
                List::of,
                () -> chains,
                (action, other, publicKey, detail) -> audit.add(action),
                Runnable::run);
        return receiver.take(from, new GivenKeys(List.of(gifts))).join().refusals();
    }

    private Configuration configuration(String text) throws IOException {
        Path file = Files.writeString(home.resolve("raftkms.toml"), text + "[log]\nlevel = \"info\"\n");
        return ((ConfigurationReading.Valid) ConfigurationFile.read(file)).configuration();
    }

    private static ChainDefinition chain(SecretSeed key, Integer threshold) {
        return new ChainDraft("c", key.publicKey().hex(), threshold).definition();
    }
}
