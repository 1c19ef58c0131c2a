package io.raftkms.signer.devices.vault;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.privval.PrintableText;
import io.raftkms.signer.config.KeySettings.VaultSettings;
import io.raftkms.signer.devices.KeyDevice;
import io.raftkms.signer.devices.vault.TokenRenewal.VaultToken;
import io.raftkms.signer.devices.vault.VaultServer.VaultAnswer;
import io.raftkms.signer.signing.keys.ConsensusKey.KeyTraits;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** A key in the transit engine of Vault or OpenBao, by their HTTP API. */
public final class VaultDevice implements KeyDevice {
    private static final Logger LOG = LoggerFactory.getLogger(VaultDevice.class);
    /** Vault takes JSON texts up to 1 MiB, and base64 makes four bytes of three. */
    private static final int LARGEST = 786_000;

    private static final KeyTraits TRAITS =
            new KeyTraits("Vault", LARGEST, true, Duration.ofSeconds(1), Duration.ofSeconds(10));
    /** The first calls of a process also load classes, which takes long while everything starts. */
    private static final Duration FIRST = Duration.ofSeconds(10);

    private final VaultSettings settings;
    private final VaultServer server;
    private final TokenRenewal token;
    private final VaultKey key;
    private boolean tried;
    private boolean open;

    public VaultDevice(VaultSettings settings, SecretFile secrets) {
        this(settings, secrets, System::nanoTime);
    }

    /** @param nanoTime as {@link System#nanoTime}, for the end of the token */
    VaultDevice(VaultSettings settings, SecretFile secrets, LongSupplier nanoTime) {
        this.settings = settings;
        this.server = new VaultServer(settings, secrets);
        this.token = new TokenRenewal(server, settings.tokenFile(), secrets, nanoTime);
        this.key = new VaultKey("the key " + settings.key() + " in " + server, settings.version());
    }

    @Override
    public KeyTraits traits() {
        return TRAITS;
    }

    @Override
    public ConsensusPublicKey open() throws KeyUnusableException {
        Duration limit = tried ? TRAITS.deadline() : FIRST;
        tried = true;
        server.prepare();
        VaultToken found = token.open(limit);
        VaultAnswer answer =
                server.get(settings.mount() + "/keys/" + settings.key(), server.caller(found.text()), limit);
        if (!answer.isOk()) {
            throw server.refusedToRead(answer, token.isValid());
        }
        ConsensusPublicKey publicKey = key.publicKey(answer.data());
        if (!found.known()) {
            LOG.warn(
                    "cannot renew the token for {} in {} or check when the token expires. The token's policy lacks"
                            + " {} and {}",
                    server,
                    settings.tokenFile(),
                    VaultServer.policy("auth/token/lookup-self", "read"),
                    VaultServer.policy("auth/token/renew-self", "update"));
        }
        open = true;
        return publicKey;
    }

    @Override
    public ByteString sign(ByteString bytes) throws KeyUnusableException {
        if (!open) {
            throw new KeyUnusableException(server + " is not open");
        }
        String json = "{\"input\":\"" + Base64.getEncoder().encodeToString(bytes.toByteArray()) + "\",\"key_version\":"
                + settings.version() + "}";
        VaultAnswer answer = server.post(
                settings.mount() + "/sign/" + settings.key(), json, server.caller(token.text()), TRAITS.deadline());
        if (!answer.isOk()) {
            throw server.refusedToSign(answer);
        }
        ByteString signature = key.signature(answer.data());
        token.check();
        return signature;
    }

    @Override
    public Optional<String> expiry() {
        return token.expiry();
    }

    @Override
    public void close() {
        open = false;
        server.close();
    }

    /**
     * One version of a key in the transit engine.
     *
     * @param name as messages name it
     */
    record VaultKey(String name, int version) {
        private static final String TYPE = "ed25519";

        /** The public key, if this version can sign for a validator. */
        ConsensusPublicKey publicKey(JsonNode key) throws KeyUnusableException {
            String type = key.path("type").asString("");
            if (!type.equals(TYPE)) {
                throw wrong("has type " + PrintableText.quote(type)
                        + ": raftkms supports only keys with type=ed25519 in Vault");
            }
            if (key.path("derived").asBoolean(false)) {
                throw wrong("is derived, so it has a different public key for each context: create a key with"
                        + " derived=false");
            }
            if (key.path("soft_deleted").asBoolean(false)) {
                throw wrong("is deleted, but can be restored");
            }
            JsonNode found = key.path("keys").path(Integer.toString(version));
            if (found.isMissingNode()) {
                throw missing(key);
            }
            int lowest = key.path("min_encryption_version").asInt(0);
            if (version < lowest) {
                throw wrong("cannot sign, because Vault allows only version " + lowest
                        + " and later: set min_encryption_version to " + version);
            }
            try {
                byte[] bytes =
                        Base64.getDecoder().decode(found.path("public_key").asString(""));
                return new ConsensusPublicKey(KeyType.ED25519, ByteString.copyFrom(bytes));
            } catch (IllegalArgumentException _) {
                throw wrong("has no Ed25519 public key");
            }
        }

        private KeyUnusableException missing(JsonNode key) {
            int lowest = key.path("min_decryption_version").asInt(0);
            return version < lowest
                    ? wrong("is archived: lower min_decryption_version from " + lowest + " to " + version)
                    : wrong("does not exist: the latest is version "
                            + key.path("latest_version").asInt(0) + ". Correct key_version in [[providers.vault]]");
        }

        /** The signature in an answer, if this version made it. */
        ByteString signature(JsonNode answer) throws KeyUnusableException {
            String text = answer.path("signature").asString("");
            String prefix = "vault:v" + version + ":";
            if (!text.startsWith(prefix)) {
                throw wrong("was requested, but the response is not a signature from that version: "
                        + PrintableText.quote(text));
            }
            try {
                return ByteString.copyFrom(Base64.getDecoder().decode(text.substring(prefix.length())));
            } catch (IllegalArgumentException _) {
                throw wrong("returned a signature that is not base64");
            }
        }

        private KeyUnusableException wrong(String what) {
            return new KeyUnusableException("version " + version + " of " + name + " " + what);
        }
    }
}
