package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.devices.DeviceNotes;
import io.raftkms.signer.devices.KeyStores;
import io.raftkms.signer.home.ReusedKey;
import io.raftkms.signer.home.definitions.AcceptedDefinitions;
import io.raftkms.signer.home.keys.PushedKeys;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.OpenKeys;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.ProcessGroups;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys of a member, and what a reload needs to open them again.
 *
 * @param unlocked encrypted keys that need no passphrase again
 * @param withoutPrompt opens keys, and asks nobody for a passphrase
 */
record KeyParts(
        MemberKeys keys,
        SecretFile secrets,
        OpenKeys unlocked,
        KeyStores withoutPrompt,
        PushedKeys pushed,
        ChainLoader loader) {
    private static final Logger LOG = LoggerFactory.getLogger(KeyParts.class);

    /** Opens every key, and may ask for a passphrase. Nothing has been sent to another member yet. */
    static KeyParts load(Startup startup, AcceptedDefinitions saved) throws KeyFaultException {
        Configuration configuration = startup.configuration();
        SecretFile secrets = new SecretFile(ProcessGroups.ofThisProcess());
        secrets.requirePrivate(configuration.tls().key());
        OpenKeys unlocked = startup.open().add(new OpenKeys());
        Function<Passphrases, KeyStores> storesWith = passphrases -> new KeyStores(
                new SoftsignKeyFile(secrets, unlocked.orElse(passphrases)),
                secrets,
                DeviceNotes.of(configuration.dataDirectory()),
                unlocked.sharesOrElse(passphrases));

        ChainLoader loader = new ChainLoader(configuration.isKeyless(), secrets, startup.random());
        LoadedChains loaded =
                loader.first(configuration, saved.chains(), storesWith.apply(Passphrases.storedOrTyped(secrets)));
        KeyStores withoutPrompt = storesWith.apply(Passphrases.stored(secrets));
        MemberKeys keys = startup.open().add(new MemberKeys(loaded, startup.metrics(), secrets, withoutPrompt));
        loaded.file().reused().forEach(ReusedKey::warn);
        for (KeyId key : keys.ids()) {
            ChainSettings chain = loaded.chainsById().get(key.chainId());
            LOG.info("key of chain {}: {}", chain.id(), chain.keyFormat().text(key.publicKey()));
        }
        PushedKeys pushed = new PushedKeys(() -> keys.current().configuration(), secrets, startup.random());
        return new KeyParts(keys, secrets, unlocked, withoutPrompt, pushed, loader);
    }
}
