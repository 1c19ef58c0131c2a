package io.raftkms.signer.config;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.SoftsignFormat;
import io.raftkms.signer.config.Section.Entry;
import io.raftkms.signer.config.Section.Key;
import io.raftkms.signer.config.Section.Place;
import io.raftkms.signer.config.Section.Table;
import io.raftkms.signer.config.ValueTypes.HttpAddress;
import io.raftkms.signer.config.ValueTypes.ValueType;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A consensus key of the configuration, wherever it is kept: in one of the tables under {@code [providers]}. */
public sealed interface KeySettings {
    /** The name by which {@code key} in {@code [[validator]]} chooses it; no two keys have the same. */
    String name();

    /** The chains of the file on which the key signs; empty if it is only for chains that the cluster defines. */
    List<String> chainIds();

    /** {@code [providers]}, as in tmkms.toml. */
    final class Providers {
        static final Key<List<Entry<KeySettings>>> SOFTSIGN =
                keys("softsign", SoftsignSettings.TABLE, SoftsignSettings::read, "Keys in files.");
        static final Key<List<Entry<KeySettings>>> THRESHOLD =
                keys("threshold", ThresholdSettings.TABLE, ThresholdSettings::read, "Key shares in files.");
        static final Key<List<Entry<List<Entry<KeySettings>>>>> YUBIHSM = Key.unset(
                "yubihsm",
                ValueTypes.tables(YubiHsmSettings.TABLE, YubiHsmSettings::read),
                "none",
                "Keys in a YubiHSM 2.");
        static final Key<List<Entry<KeySettings>>> VAULT =
                keys("vault", VaultSettings.TABLE, VaultSettings::read, "Keys in Vault or OpenBao.");
        static final Key<List<Entry<KeySettings>>> PKCS11 =
                keys("pkcs11", Pkcs11Settings.TABLE, Pkcs11Settings::read, "Keys in devices with a PKCS#11 module.");
        static final Key<List<Entry<KeySettings>>> AWSKMS =
                keys("awskms", AwsKmsSettings.TABLE, AwsKmsSettings::read, "Keys in AWS KMS.");
        static final Key<List<Entry<KeySettings>>> GCPKMS =
                keys("gcpkms", GcpKmsSettings.TABLE, GcpKmsSettings::read, "Keys in Google Cloud KMS.");
        static final Key<List<Entry<KeySettings>>> LEDGERTM =
                keys("ledgertm", LedgerSettings.TABLE, LedgerSettings::read, "A key in a Ledger.");
        static final Key<Object> FORTANIXDSM = Key.unsupported(
                "fortanixdsm",
                MessageCode.UNSUPPORTED_PROVIDER,
                "this tmkms provider is not supported; use the device's PKCS#11 module under [[providers.pkcs11]]");

        private static final List<Key<List<Entry<KeySettings>>>> ONE_KEY_EACH =
                List.of(SOFTSIGN, THRESHOLD, VAULT, PKCS11, AWSKMS, GCPKMS, LEDGERTM);

        static final Table TABLE = new Table(
                "[providers]",
                "Where the consensus keys are stored. Each provider has its own table, described below.",
                List.of(SOFTSIGN, THRESHOLD, YUBIHSM, VAULT, PKCS11, AWSKMS, GCPKMS, LEDGERTM, FORTANIXDSM));

        /** This table, those under it, and the inline tables in them. */
        static final List<Table> ALL = List.of(
                TABLE,
                SoftsignSettings.TABLE,
                ThresholdSettings.TABLE,
                YubiHsmSettings.TABLE,
                YubiHsmSettings.ADAPTER_TABLE,
                YubiHsmSettings.AUTH_TABLE,
                YubiHsmSettings.KEYS_TABLE,
                VaultSettings.TABLE,
                Pkcs11Settings.TABLE,
                AwsKmsSettings.TABLE,
                GcpKmsSettings.TABLE,
                LedgerSettings.TABLE);

        private Providers() {}

        private static Key<List<Entry<KeySettings>>> keys(
                String name, Table table, Function<Section, Optional<KeySettings>> read, String meaning) {
            return Key.unset(name, ValueTypes.tables(table, read), "none", meaning);
        }

        static Optional<List<Entry<KeySettings>>> read(Section section) {
            List<Entry<KeySettings>> keys = new ArrayList<>();
            ONE_KEY_EACH.forEach(provider -> section.read(provider).ifPresent(keys::addAll));
            section.read(YUBIHSM).stream()
                    .flatMap(List::stream)
                    .flatMap(device -> Stream.of(device.value()))
                    .forEach(keys::addAll);
            return Optional.of(keys);
        }
    }

    /**
     * What a key in a device is used for, by the keys that every table under {@code [providers]} has.
     *
     * @param name the name by which a validator node chooses it
     * @param chainIds the chains on which it signs
     * @param type how the key signs; a device knows only the curve, which several types share
     * @param publicKey the public key that the device must have, of that type
     */
    record KeyUse(String name, List<String> chainIds, KeyType type, Optional<ConsensusPublicKey> publicKey) {
        private static final String PUBLIC_KEY_FORM = "a public key in hexadecimal digits";

        static final Key<List<String>> CHAIN_IDS = Key.optional(
                "chain_ids",
                ValueTypes.listOf(ChainSettings.CHAIN_ID, 0, 1000),
                List.of(),
                "Ids of the `[[chain]]` tables that use this key. You do not need to list chains that you added with"
                        + " `raftkms chain add`. Their definitions already say which key to use.");
        static final Key<String> NAME = Key.unset(
                "name",
                ValueTypes.matching("1-200 characters without spaces", "[^\\s\\x00-\\x1f\\x7f]{1,200}"),
                "derived from the other settings of this table",
                "A name for this key. Use the name in the `key` setting of a `[[validator]]` table.");
        static final Key<ConsensusPublicKey> PUBLIC_KEY = Key.unset(
                "public_key",
                ValueTypes.matching(PUBLIC_KEY_FORM, "(\\w{1,40}:)?[0-9A-Fa-f]{2,4000}")
                        .then(PUBLIC_KEY_FORM, KeyUse::publicKey, ConsensusPublicKey::hex),
                "read from the device at startup",
                "The expected public key. Without this setting, the member must read the public key from the device,"
                        + " so the device must be reachable at the member's first start.");
        static final Key<KeyType> ALGORITHM = algorithm(
                type -> type == KeyType.ED25519 || type.onSecp256k1(),
                "The [key type](networks.md#key-types). raftkms cannot detect the type, because a device reports the same"
                        + " curve for all three secp256k1 types.");
        static final Key<KeyType> ONLY_ED25519 =
                algorithm(type -> type == KeyType.ED25519, "The key type. This provider supports only one type.");

        public KeyUse {
            chainIds = List.copyOf(chainIds);
        }

        /** For a key of the public key's type, or for any Ed25519 key. */
        public KeyUse(String name, List<String> chainIds, Optional<ConsensusPublicKey> publicKey) {
            this(name, chainIds, publicKey.map(ConsensusPublicKey::type).orElse(KeyType.ED25519), publicKey);
        }

        /** The key {@code algorithm}, named as in the configuration of cosmos/kms. */
        private static Key<KeyType> algorithm(Predicate<KeyType> supported, String meaning) {
            String names = Stream.of(KeyType.values())
                    .filter(supported)
                    .map(type -> ValueTypes.quoted(type.wireName()))
                    .collect(Collectors.joining(" or "));
            ValueType<KeyType> value = ValueTypes.text(40)
                    .then(
                            names.replace('"', '`'),
                            (text, place) -> KeyType.named(text)
                                    .filter(supported)
                                    .or(() -> place.refuse(
                                            MessageCode.CONFIGURATION_BAD_VALUE,
                                            "this provider supports " + names + ", not " + ValueTypes.quoted(text)
                                                    + KeyType.named(text)
                                                            .map(KeyUse::otherPlaces)
                                                            .orElse(""))),
                            type -> ValueTypes.quoted(type.wireName()));
            return Key.optional("algorithm", value, KeyType.ED25519, meaning);
        }

        private static String otherPlaces(KeyType type) {
            return "; store this type of key in a file"
                    + (type.onSecp256k1() ? ", a PKCS#11 device, AWS KMS or Google Cloud KMS" : "");
        }

        private static Optional<ConsensusPublicKey> publicKey(String text, Place place) {
            try {
                return Optional.of(ConsensusPublicKey.ofHex(text));
            } catch (IllegalArgumentException _) {
                return place.refuse(
                        MessageCode.CONFIGURATION_BAD_VALUE,
                        ValueTypes.quoted(ConsensusPublicKey.brief(text)) + " is not " + PUBLIC_KEY_FORM
                                + ": an Ed25519 key has 64 digits, and a secp256k1 key has 66 or 130");
            }
        }

        /** As {@link #read(Section, String, Key)}, for a provider of Ed25519 keys. */
        static KeyUse read(Section section, String derived) {
            return read(section, derived, ONLY_ED25519);
        }

        /**
         * Reads all of them, and reports a public key of another type.
         *
         * @param derived the name of a key that has none of its own
         * @param algorithm the one that the table has
         */
        static KeyUse read(Section section, String derived, Key<KeyType> algorithm) {
            KeyType type = section.value(algorithm);
            // Other tools print a secp256k1eth key without its type, and it then looks like a secp256k1 key.
            Optional<ConsensusPublicKey> given = section.read(PUBLIC_KEY)
                    .map(key -> key.type() == KeyType.SECP256K1 && type == KeyType.SECP256K1_ETH
                            ? new ConsensusPublicKey(type, key.bytes())
                            : key);
            given.map(ConsensusPublicKey::type)
                    .filter(other -> other != type)
                    .ifPresent(other -> section.problem(
                            PUBLIC_KEY, MessageCode.CONFIGURATION_CONFLICT, mismatch(other, type, algorithm)));
            return new KeyUse(section.read(NAME).orElse(derived), section.value(CHAIN_IDS), type, given);
        }

        private static String mismatch(KeyType found, KeyType configured, Key<KeyType> algorithm) {
            String fault = "looks like a key of type " + found;
            return found == KeyType.ED25519 || (found.onSecp256k1() && algorithm.equals(ALGORITHM))
                    ? fault + ", but algorithm is \"" + configured + "\"; set algorithm to the key type of the chain,"
                            + " or correct the public key"
                    : fault + ", which this provider does not support" + otherPlaces(found);
        }

        /** The same, with this name if it has none of its own. */
        KeyUse named(String derived) {
            return name.isEmpty() ? new KeyUse(derived, chainIds, type, publicKey) : this;
        }
    }

    /**
     * A consensus key in a file, {@code [[providers.softsign]]}, as in tmkms.toml.
     *
     * @param name the name by which a validator node chooses it: the path, unless the configuration gives another one
     * @param chainIds the chains on which the key signs
     * @param format format of the key file
     * @param path the key file, absolute
     * @param passphraseFile the file that has the passphrase of an encrypted key, absolute
     * @param publicKey the public key that the file must have
     */
    record SoftsignSettings(
            String name,
            List<String> chainIds,
            SoftsignFormat format,
            Path path,
            Optional<Path> passphraseFile,
            Optional<ConsensusPublicKey> publicKey)
            implements KeySettings {
        enum Use {
            CONSENSUS,
            ACCOUNT
        }

        static final Key<Use> KEY_TYPE = Key.optional(
                "key_type",
                ValueTypes.oneOf(Use.class),
                Use.CONSENSUS,
                "The purpose of the key. raftkms ignores `account` keys, which sign transactions.");
        /** The same in the tables of devices. */
        static final Key<Use> TYPE = Key.optional(
                "type",
                ValueTypes.oneOf(Use.class),
                Use.CONSENSUS,
                "The purpose of the key. raftkms ignores `account` keys.");

        static final Key<SoftsignFormat> KEY_FORMAT = Key.optional(
                "key_format",
                ValueTypes.oneOf(SoftsignFormat.class),
                SoftsignFormat.BASE64,
                "Format of the key file. Use `base64` for a 32-byte seed, as written by `softsign import`. Use"
                        + " `json` for a `priv_validator_key.json`. Encrypted files are detected automatically.");
        static final Key<Path> PATH = Key.required(
                "path", ValueTypes.path(), "The key file. If other users can access it, the member does not start.");
        static final Key<Path> PASSPHRASE_FILE = Key.unset(
                "passphrase_file",
                ValueTypes.path(),
                "a systemd credential, or a prompt at startup",
                "File containing the passphrase of an [encrypted key](../keys.md#encrypt-key-files). This file needs"
                        + " the same permissions as the key file.");
        static final Key<ConsensusPublicKey> PUBLIC_KEY = Key.unset(
                "public_key",
                KeyUse.PUBLIC_KEY.type(),
                "read from the file",
                "The expected public key, as printed by `raftkms softsign show`. The member does not start if the"
                        + " file contains a different key.");

        static final Table TABLE = new Table(
                "[[providers.softsign]]",
                "A consensus key stored in a [file](../keys.md#key-files). Every member holds the same key.",
                List.of(KeyUse.CHAIN_IDS, KeyUse.NAME, KEY_TYPE, KEY_FORMAT, PATH, PASSPHRASE_FILE, PUBLIC_KEY));

        public SoftsignSettings {
            chainIds = List.copyOf(chainIds);
        }

        /** Empty for an account key, too. */
        static Optional<KeySettings> read(Section section) {
            Optional<KeySettings> key = section.ifSound(() -> new SoftsignSettings(
                    section.read(KeyUse.NAME).orElse(section.value(PATH).toString()),
                    section.value(KeyUse.CHAIN_IDS),
                    section.value(KEY_FORMAT),
                    section.value(PATH),
                    section.read(PASSPHRASE_FILE),
                    section.read(PUBLIC_KEY)));
            if (section.read(KEY_TYPE).equals(Optional.of(Use.ACCOUNT))) {
                section.notice(KEY_TYPE, "raftkms ignores this key: account keys sign transactions");
                return Optional.empty();
            }
            return key;
        }
    }

    /**
     * This member's share of a consensus key, {@code [[providers.threshold]]}.
     *
     * @param name the name by which a validator node chooses it: the path, unless the configuration gives another one
     * @param chainIds the chains on which the key signs
     * @param path the share file, absolute
     * @param passphraseFile the file that has the passphrase of an encrypted share, absolute
     */
    record ThresholdSettings(String name, List<String> chainIds, Path path, Optional<Path> passphraseFile)
            implements KeySettings {
        static final Key<Path> PATH = Key.required(
                "path",
                ValueTypes.path(),
                "The share file. If other users can access it, the member does not start. Refreshing the shares"
                        + " replaces this file.");

        static final Table TABLE = new Table(
                "[[providers.threshold]]",
                "A share of a [threshold key](../threshold-keys.md). Each member holds a different share.",
                List.of(KeyUse.CHAIN_IDS, KeyUse.NAME, PATH, SoftsignSettings.PASSPHRASE_FILE));

        public ThresholdSettings {
            chainIds = List.copyOf(chainIds);
        }

        static Optional<KeySettings> read(Section section) {
            return section.ifSound(() -> new ThresholdSettings(
                    section.read(KeyUse.NAME).orElse(section.value(PATH).toString()),
                    section.value(KeyUse.CHAIN_IDS),
                    section.value(PATH),
                    section.read(SoftsignSettings.PASSPHRASE_FILE)));
        }
    }

    /** A consensus key in a device or service, which signs by itself and never shows the private key. */
    sealed interface DeviceSettings extends KeySettings
            permits YubiHsmSettings, VaultSettings, Pkcs11Settings, AwsKmsSettings, GcpKmsSettings, LedgerSettings {
        /** What all of them have. */
        KeyUse use();

        @Override
        default String name() {
            return use().name();
        }

        @Override
        default List<String> chainIds() {
            return use().chainIds();
        }

        default KeyType type() {
            return use().type();
        }

        /** The public key that the device must have. Without it, whatever the device has at the start counts. */
        default Optional<ConsensusPublicKey> publicKey() {
            return use().publicKey();
        }
    }

    /**
     * A consensus key in the transit engine of Vault or OpenBao, {@code [[providers.vault]]}.
     *
     * @param address of the server
     * @param mount path of the transit engine
     * @param key name of the key there
     * @param version the version of the key that signs; a rotation does not change it
     * @param tokenFile the file that has the token
     * @param ca the certificate that the server's must be issued by; empty for those that Java trusts
     * @param client for a server that asks for a certificate
     * @param namespace empty for the root namespace
     */
    record VaultSettings(
            KeyUse use,
            URI address,
            String mount,
            String key,
            int version,
            Path tokenFile,
            Optional<Path> ca,
            Optional<ClientCertificate> client,
            Optional<String> namespace)
            implements DeviceSettings {
        private static final ValueType<String> NAME_THERE =
                ValueTypes.matching("1-200 letters, digits, dots, hyphens and underscores", "[A-Za-z0-9_.-]{1,200}");

        static final Key<URI> ADDRESS = Key.required(
                "address",
                HttpAddress.TYPE,
                "Address of the server. TLS is required unless the server is on the same host.");
        static final Key<String> MOUNT = Key.optional(
                "mount",
                ValueTypes.matching("path", "[A-Za-z0-9_.-]+(/[A-Za-z0-9_.-]+)*"),
                "transit",
                "Path of the transit engine.");
        static final Key<String> KEY = Key.required("key", NAME_THERE, "Name of the key in the transit engine.");
        static final Key<Integer> KEY_VERSION = Key.optional(
                "key_version",
                ValueTypes.integer(1, Integer.MAX_VALUE),
                1,
                "Key version to use. If you rotate the key in Vault, raftkms keeps using this version.");
        static final Key<Path> TOKEN_FILE =
                Key.required("token_file", ValueTypes.path(), "File containing the token (mode 0600).");
        static final Key<Path> CA = Key.unset(
                "ca",
                ValueTypes.path(),
                "Java's trust store",
                "PEM certificate of the CA that issued the server's certificate.");
        static final Key<Path> CLIENT_CERT = Key.unset(
                "client_cert", ValueTypes.path(), "none", "PEM client certificate, if the server requires one.");
        static final Key<Path> CLIENT_KEY = Key.unset(
                "client_key",
                ValueTypes.path(),
                "none",
                "Private key of the client certificate (PKCS#8 PEM, mode 0600).");
        static final Key<String> NAMESPACE = Key.unset(
                "namespace",
                ValueTypes.matching("path", "[A-Za-z0-9_./-]{1,200}"),
                "none",
                "Vault namespace that contains the transit engine.");

        static final Table TABLE = new Table(
                "[[providers.vault]]",
                "A key in the transit engine of [Vault or OpenBao](../keys.md#vault-and-openbao).",
                List.of(
                        KeyUse.CHAIN_IDS,
                        KeyUse.NAME,
                        KeyUse.ONLY_ED25519,
                        KeyUse.PUBLIC_KEY,
                        ADDRESS,
                        MOUNT,
                        KEY,
                        KEY_VERSION,
                        TOKEN_FILE,
                        CA,
                        CLIENT_CERT,
                        CLIENT_KEY,
                        NAMESPACE));

        /** The certificate of this member, or a chain, and its key; PEM files. */
        public record ClientCertificate(Path certificate, Path key) {}

        static Optional<KeySettings> read(Section section) {
            HttpAddress.requireSafe(section, ADDRESS, "the token would be sent unencrypted");
            if (section.has(CLIENT_CERT) != section.has(CLIENT_KEY)) {
                section.problem(
                        section.has(CLIENT_CERT) ? CLIENT_CERT : CLIENT_KEY,
                        MessageCode.CONFIGURATION_MISSING_KEY,
                        "client_cert and client_key must be set together");
            }
            return section.ifSound(() -> {
                String namespace =
                        section.read(NAMESPACE).map(name -> name + "/").orElse("");
                int version = section.value(KEY_VERSION);
                String derived = "vault:" + section.value(ADDRESS).getAuthority() + "/" + namespace
                        + section.value(MOUNT) + "/" + section.value(KEY) + (version > 1 ? ":v" + version : "");
                return new VaultSettings(
                        KeyUse.read(section, derived),
                        section.value(ADDRESS),
                        section.value(MOUNT),
                        section.value(KEY),
                        version,
                        section.value(TOKEN_FILE),
                        section.read(CA),
                        section.read(CLIENT_CERT)
                                .map(certificate -> new ClientCertificate(certificate, section.value(CLIENT_KEY))),
                        section.read(NAMESPACE));
            });
        }
    }

    /**
     * A consensus key in a device that has a PKCS#11 module, {@code [[providers.pkcs11]]}. The key is found by its label,
     * its id or both.
     *
     * @param module the device's shared library
     * @param token label of the token
     * @param label label of the key
     * @param id id of the key
     * @param pinFile the file that has the user's PIN
     */
    record Pkcs11Settings(
            KeyUse use, Path module, String token, Optional<String> label, Optional<ByteString> id, Path pinFile)
            implements DeviceSettings {
        private static final int LABEL = 32;

        static final Key<Path> MODULE =
                Key.required("module", ValueTypes.path(), "The PKCS#11 shared library from the device's vendor.");
        static final Key<String> TOKEN = Key.required("token", ValueTypes.text(LABEL), "Label of the token.");
        static final Key<String> LABEL_OF_KEY =
                Key.unset("label", ValueTypes.text(200), "any", "Label of the key. Required unless `id` is set.");
        static final Key<ByteString> ID = Key.unset(
                "id",
                ValueTypes.matching("hexadecimal digits", "([0-9A-Fa-f]{2}){1,64}")
                        .then(
                                "hexadecimal digits",
                                (text, _) -> Optional.of(
                                        ByteString.copyFrom(HexFormat.of().parseHex(text.toLowerCase(Locale.ROOT)))),
                                id -> HexFormat.of().formatHex(id.toByteArray())),
                "any",
                "Id of the key.");
        static final Key<Path> PIN_FILE =
                Key.required("pin_file", ValueTypes.path(), "File containing the user PIN (mode 0600).");

        static final Table TABLE = new Table(
                "[[providers.pkcs11]]",
                "A key in a device with a [PKCS#11](../keys.md#pkcs11) module.",
                List.of(
                        KeyUse.CHAIN_IDS,
                        KeyUse.NAME,
                        KeyUse.ALGORITHM,
                        KeyUse.PUBLIC_KEY,
                        MODULE,
                        TOKEN,
                        LABEL_OF_KEY,
                        ID,
                        PIN_FILE));

        static Optional<KeySettings> read(Section section) {
            if (!section.has(LABEL_OF_KEY) && !section.has(ID)) {
                section.problem(
                        LABEL_OF_KEY, MessageCode.CONFIGURATION_MISSING_KEY, "set the key's label, its id or both");
            }
            return section.ifSound(() -> {
                String derived = Stream.of(
                                section.read(TOKEN),
                                section.read(LABEL_OF_KEY),
                                section.read(ID).map(ID.type().show()))
                        .flatMap(Optional::stream)
                        .collect(Collectors.joining("/", "pkcs11:", ""));
                return new Pkcs11Settings(
                        KeyUse.read(section, derived, KeyUse.ALGORITHM),
                        section.value(MODULE),
                        section.value(TOKEN),
                        section.read(LABEL_OF_KEY),
                        section.read(ID),
                        section.value(PIN_FILE));
            });
        }
    }

    /**
     * A consensus key in AWS KMS, {@code [[providers.awskms]]}. Credentials are found where the AWS SDK looks for them.
     *
     * @param key its ARN, id or alias
     * @param region empty if the ARN or the environment names it
     * @param endpoint another address than that of the region, as for a VPC endpoint
     */
    record AwsKmsSettings(KeyUse use, String key, Optional<String> region, Optional<URI> endpoint)
            implements DeviceSettings {
        static final Key<String> KEY = Key.required(
                "key",
                ValueTypes.matching("ARN, id or `alias/NAME`", "[A-Za-z0-9:/_-]{1,2048}"),
                "The KMS key. Its key spec must be `ECC_NIST_EDWARDS25519` or `ECC_SECG_P256K1`.");
        static final Key<String> REGION = Key.unset(
                "region",
                ValueTypes.matching("name of a region", "[a-z0-9-]{1,40}"),
                "from the ARN, otherwise from the environment",
                "Region of the key.");
        static final Key<URI> ENDPOINT = Key.unset(
                "endpoint", HttpAddress.TYPE, "the region's endpoint", "Custom endpoint, such as a VPC endpoint.");

        static final Table TABLE = new Table(
                "[[providers.awskms]]",
                "A key in [AWS KMS](../keys.md#aws-kms).",
                List.of(KeyUse.CHAIN_IDS, KeyUse.NAME, KeyUse.ALGORITHM, KeyUse.PUBLIC_KEY, KEY, REGION, ENDPOINT));

        static Optional<KeySettings> read(Section section) {
            HttpAddress.requireSafe(section, ENDPOINT, "an attacker on the network could answer with a different key");
            return section.ifSound(() -> {
                Optional<String> region = section.read(REGION);
                String derived = "awskms:" + region.map(name -> name + "/").orElse("") + section.value(KEY);
                return new AwsKmsSettings(
                        KeyUse.read(section, derived, KeyUse.ALGORITHM),
                        section.value(KEY),
                        region,
                        section.read(ENDPOINT));
            });
        }
    }

    /**
     * A consensus key in Google Cloud KMS, {@code [[providers.gcpkms]]}.
     *
     * @param key resource name of the key version
     * @param credentials the file that has the credentials; empty for those of the environment
     * @param endpoint another address than Google's, as for private access
     */
    record GcpKmsSettings(KeyUse use, String key, Optional<Path> credentials, Optional<URI> endpoint)
            implements DeviceSettings {
        private static final String FORM = "`projects/…/locations/…/keyRings/…/cryptoKeys/…/cryptoKeyVersions/…`";

        static final Key<String> KEY = Key.required(
                "key",
                ValueTypes.matching(
                        FORM,
                        "projects/[^/\\s]+/locations/[^/\\s]+/keyRings/[^/\\s]+/cryptoKeys/[^/\\s]+/cryptoKeyVersions/[0-9]+"),
                "Resource name of the key version. Its algorithm must be `EC_SIGN_ED25519` or"
                        + " `EC_SIGN_SECP256K1_SHA256`.");
        static final Key<Path> CREDENTIALS = Key.unset(
                "credentials_file",
                ValueTypes.path(),
                "credentials from the host or environment",
                "The service account's key file (mode 0600).");
        static final Key<URI> ENDPOINT = Key.unset(
                "endpoint", HttpAddress.TYPE, "Google's endpoint", "Custom endpoint, for example for private access.");

        static final Table TABLE = new Table(
                "[[providers.gcpkms]]",
                "A key in [Google Cloud KMS](../keys.md#google-cloud-kms).",
                List.of(
                        KeyUse.CHAIN_IDS,
                        KeyUse.NAME,
                        KeyUse.ALGORITHM,
                        KeyUse.PUBLIC_KEY,
                        KEY,
                        CREDENTIALS,
                        ENDPOINT));

        static Optional<KeySettings> read(Section section) {
            HttpAddress.requireSafe(section, ENDPOINT, "the token would be sent unencrypted");
            return section.ifSound(() -> new GcpKmsSettings(
                    KeyUse.read(section, "gcpkms:" + section.value(KEY), KeyUse.ALGORITHM),
                    section.value(KEY),
                    section.read(CREDENTIALS),
                    section.read(ENDPOINT)));
        }
    }

    /**
     * A consensus key in the validator app of a Ledger, {@code [[providers.ledgertm]]}, as in tmkms.toml.
     *
     * @param device its HID device file; empty for the only Ledger of this host
     */
    record LedgerSettings(KeyUse use, Optional<Path> device) implements DeviceSettings {
        static final Key<Path> DEVICE = Key.unset(
                "device",
                ValueTypes.path(),
                "the only Ledger connected to this host",
                "HID device file, such as `/dev/hidraw0`.");

        static final Table TABLE = new Table(
                "[[providers.ledgertm]]",
                "A key in the validator app of a [Ledger](../keys.md#ledger). According to the tmkms"
                        + " documentation, the app fails with Tendermint v0.34 and later.",
                List.of(KeyUse.CHAIN_IDS, KeyUse.NAME, KeyUse.ONLY_ED25519, KeyUse.PUBLIC_KEY, DEVICE));

        static Optional<KeySettings> read(Section section) {
            return section.ifSound(() -> {
                Optional<Path> device = section.read(DEVICE);
                String derived = "ledgertm" + device.map(file -> ":" + file).orElse("");
                return new LedgerSettings(KeyUse.read(section, derived), device);
            });
        }
    }
}
