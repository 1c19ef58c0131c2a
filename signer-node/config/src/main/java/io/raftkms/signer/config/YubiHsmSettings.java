package io.raftkms.signer.config;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.config.ConfigurationListing.TomlText;
import io.raftkms.signer.config.KeySettings.DeviceSettings;
import io.raftkms.signer.config.KeySettings.KeyUse;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.config.Section.Entry;
import io.raftkms.signer.config.Section.Key;
import io.raftkms.signer.config.Section.Place;
import io.raftkms.signer.config.Section.Table;
import java.net.URI;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A consensus key in a YubiHSM 2, {@code [[providers.yubihsm]]}, as in tmkms.toml.
 *
 * @param connector address of the yubihsm-connector
 * @param serial serial number that the device must have
 * @param authKey id of the authentication key
 * @param password its password
 * @param key id of the key that signs
 */
public record YubiHsmSettings(
        KeyUse use, URI connector, Optional<String> serial, int authKey, Password password, int key)
        implements DeviceSettings {
    private static final String CONNECTOR = "tcp://127.0.0.1:12345";
    private static final URI DEFAULT = URI.create(CONNECTOR.replaceFirst("^tcp:", "http:"));
    private static final int HIGHEST_ID = 0xffff;

    enum AdapterType {
        HTTP,
        USB
    }

    static final Key<AdapterType> TYPE = Key.required(
            "type",
            ValueTypes.oneOf(AdapterType.class),
            "raftkms always connects through yubihsm-connector. The value `usb` selects the connector on the"
                    + " member's own host.");
    static final Key<URI> ADDR = Key.unset(
            "addr",
            ValueTypes.matching("`tcp://host:port`", "(tcp|https?)://[^/@?#\\s]{1,300}/?")
                    .then("`tcp://host:port` or `https://host:port`", YubiHsmSettings::readConnector, URI::toString),
            "`" + CONNECTOR + "`",
            "Address of the yubihsm-connector.");
    static final Key<Integer> TIMEOUT_MS = Key.unused(
            "timeout_ms",
            ValueTypes.integer(0, Integer.MAX_VALUE),
            "This setting has no effect. raftkms uses a" + " fixed timeout of 1 s for signing.");
    static final Table ADAPTER_TABLE = new Table(
            "adapter = { … }", "An inline table in `[[providers.yubihsm]]`.", List.of(TYPE, ADDR, TIMEOUT_MS));
    static final Key<URI> ADAPTER = Key.required(
            "adapter",
            ValueTypes.table(ADAPTER_TABLE, YubiHsmSettings::readAdapter),
            "How to connect to the device. See below.");

    static final Key<Integer> AUTH_KEY =
            Key.required("key", ValueTypes.integer(1, HIGHEST_ID), "Id of the authentication key.");
    static final Key<Path> PASSWORD_FILE = Key.unset(
            "password_file",
            ValueTypes.path(),
            "",
            "File containing the password of the authentication key (mode 0600).");
    static final Key<String> PASSWORD = Key.unset(
            "password",
            ValueTypes.secret(1024),
            "",
            "The password in plain text, for compatibility with tmkms. Use `password_file` instead.");
    static final Table AUTH_TABLE = new Table(
            "auth = { … }", "An inline table in `[[providers.yubihsm]]`.", List.of(AUTH_KEY, PASSWORD_FILE, PASSWORD));
    static final Key<Auth> AUTH = Key.required(
            "auth", ValueTypes.table(AUTH_TABLE, YubiHsmSettings::readAuth), "Credentials for the device. See below.");

    static final Key<Integer> KEY =
            Key.required("key", ValueTypes.integer(1, HIGHEST_ID), "Id of the key in the device.");
    static final Table KEYS_TABLE = new Table(
            "keys = [{ … }]",
            "Inline tables in `[[providers.yubihsm]]`, one per key.",
            List.of(KEY, KeyUse.CHAIN_IDS, KeyUse.NAME, KeyUse.ONLY_ED25519, KeyUse.PUBLIC_KEY, SoftsignSettings.TYPE));
    static final Key<List<Entry<OneKey>>> KEYS = Key.unset(
            "keys",
            ValueTypes.tables(KEYS_TABLE, YubiHsmSettings::readKey),
            "none",
            "The keys in the device. See below. You can omit this setting until you have created the first key.");

    static final Key<String> SERIAL_NUMBER = Key.unset(
            "serial_number",
            ValueTypes.matching("1-10 digits", "[0-9]{1,10}"),
            "any device",
            "The expected serial number of the device.");
    static final Key<Object> CONNECTOR_SERVER = Key.unused(
            "connector_server",
            ValueTypes.anything(),
            "This setting has no effect, because raftkms has no built-in connector. Other programs can reach the"
                    + " device through yubihsm-connector.");

    static final Table TABLE = new Table(
            "[[providers.yubihsm]]",
            "Keys in a [YubiHSM 2](../keys.md#yubihsm-2).",
            List.of(ADAPTER, AUTH, KEYS, SERIAL_NUMBER, CONNECTOR_SERVER));

    /** The authentication key. Its text is what `config show` may print. */
    record Auth(int key, Password password) {
        @Override
        public String toString() {
            return "{ key = " + key + ", " + password + " }";
        }
    }

    /** One element of {@code keys}; not for consensus if it signs transactions. */
    record OneKey(KeyUse use, int key, boolean consensus) {
        /** The same key, on the chains of both. */
        OneKey mergedWith(OneKey more) {
            List<String> chains = Stream.concat(use.chainIds().stream(), more.use.chainIds().stream())
                    .distinct()
                    .toList();
            return new OneKey(new KeyUse(use.name(), chains, use.publicKey()), key, consensus);
        }
    }

    /**
     * Where the password is; one of the two is present. Its text never shows the password.
     *
     * @param inline the password itself, as tmkms allows it in its configuration
     */
    public record Password(Optional<Path> file, Optional<String> inline) {
        @Override
        public String toString() {
            return file.map(path -> "password_file = " + TomlText.quoted(path.toString()))
                    .orElse("password = \"...\"");
        }
    }

    /**
     * How commands reach a YubiHSM 2, which may have no key yet.
     *
     * @param connector address of the yubihsm-connector
     * @param authKey id of the authentication key
     * @param password its password
     * @param keys ids of the consensus keys in the configuration
     */
    public record YubiHsmAccess(URI connector, int authKey, Password password, List<Integer> keys) {
        public YubiHsmAccess {
            keys = List.copyOf(keys);
        }
    }

    static Optional<List<Entry<KeySettings>>> read(Section section) {
        List<Entry<OneKey>> keys = merged(section.read(KEYS).orElse(List.of()));
        return section.ifSound(() -> {
            URI connector = section.value(ADAPTER);
            Auth auth = section.value(AUTH);
            List<Integer> ids = keys.stream().map(one -> one.value().key()).toList();
            section.reading().yubiHsm(new YubiHsmAccess(connector, auth.key(), auth.password(), ids));
            String device = connector.equals(DEFAULT) ? "" : connector.getAuthority() + "/";
            return keys.stream()
                    .map(one -> new Entry<KeySettings>(
                            one.section(),
                            new YubiHsmSettings(
                                    one.value()
                                            .use()
                                            .named("yubihsm:" + device
                                                    + one.value().key()),
                                    connector,
                                    section.read(SERIAL_NUMBER),
                                    auth.key(),
                                    auth.password(),
                                    one.value().key())))
                    .toList();
        });
    }

    /** The consensus keys. In tmkms, one key may have an entry for each of its chains. */
    private static List<Entry<OneKey>> merged(List<Entry<OneKey>> keys) {
        Map<OneKey, Entry<OneKey>> merged = new LinkedHashMap<>();
        for (Entry<OneKey> next : keys) {
            if (next.value().consensus()) {
                KeyUse use = next.value().use();
                OneKey same = new OneKey(
                        new KeyUse(use.name(), List.of(), use.publicKey()),
                        next.value().key(),
                        true);
                merged.merge(
                        same,
                        next,
                        (first, more) ->
                                new Entry<>(first.section(), first.value().mergedWith(more.value())));
            }
        }
        return List.copyOf(merged.values());
    }

    private static Optional<URI> readConnector(String text, Place place) {
        String http = text.replaceFirst("^tcp:", "http:");
        try {
            return Optional.of(URI.create(http));
        } catch (IllegalArgumentException _) {
            return place.refuse(
                    MessageCode.CONFIGURATION_BAD_VALUE, ValueTypes.quoted(text) + " is not a valid address");
        }
    }

    private static Optional<URI> readAdapter(Section section) {
        URI address = section.read(ADDR).orElse(DEFAULT);
        if (section.read(TYPE).equals(Optional.of(AdapterType.USB))) {
            section.notice(
                    TYPE,
                    "raftkms does not open USB devices directly: start yubihsm-connector on this host, and set"
                            + " adapter = { type = \"http\", addr = \"tcp://" + address.getAuthority() + "\" }");
        }
        return section.ifSound(() -> address);
    }

    private static Optional<Auth> readAuth(Section section) {
        if (section.has(PASSWORD_FILE) == section.has(PASSWORD)) {
            section.problem(
                    PASSWORD_FILE, MessageCode.CONFIGURATION_MISSING_KEY, "set either password_file or password");
        } else if (section.has(PASSWORD)) {
            section.notice(
                    PASSWORD,
                    "anyone who can read this file can see the password. Move the password to a file with mode 0600,"
                            + " and set password_file");
        }
        return section.ifSound(() ->
                new Auth(section.value(AUTH_KEY), new Password(section.read(PASSWORD_FILE), section.read(PASSWORD))));
    }

    private static Optional<OneKey> readKey(Section section) {
        return section.ifSound(() -> new OneKey(
                KeyUse.read(section, ""),
                section.value(KEY),
                section.value(SoftsignSettings.TYPE) == SoftsignSettings.Use.CONSENSUS));
    }
}
