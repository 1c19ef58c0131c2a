package io.raftkms.signer.config;

import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.storage.ProcessFile;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import io.raftkms.signer.config.Section.Entry;
import io.raftkms.signer.config.Section.Key;
import io.raftkms.signer.config.Section.Table;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * A relay.toml with which a relay can run. All paths are absolute. A {@code [[validator]]} table with a mistake is left
 * out, so that it does not stop the other chains.
 *
 * @param file the configuration file; its directory is the relay's home
 * @param members peer ports of the members that the relay asks first; it learns of the others from them
 * @param http where it serves health and metrics
 * @param validators their {@code key} is the address of a consensus key, in upper-case hex
 * @param mistakes in the tables that were left out
 * @param brokenChains the chains that those tables name
 */
public record RelayConfiguration(
        Path file,
        List<SocketAddressText> members,
        SocketAddressText http,
        LogSettings log,
        List<ValidatorSettings> validators,
        List<Problem> mistakes,
        Set<String> brokenChains) {
    public static final String FILE_NAME = "relay.toml";
    public static final String CA = "tls/ca.pem";
    public static final String CERTIFICATE = "tls/relay.pem";
    public static final String CERTIFICATE_KEY = "tls/relay.key";

    /** Members that share a host have the ports from 26680 on. */
    private static final SocketAddressText DEFAULT_HTTP = new SocketAddressText("127.0.0.1", 26679);

    static final Key<List<SocketAddressText>> MEMBERS = Key.required(
            "members",
            ValueTypes.listOf(ValueTypes.hostAndPort("`host:port`", "10.0.0.11:26671"), 1, 32),
            "Host and peer port of one or more members, such as `10.0.0.1:26671`. Each host must match the"
                    + " certificate of its member. The relay discovers the other members through these addresses and"
                    + " saves the list in `members.json`.");
    static final Key<SocketAddressText> HTTP = Key.optional(
            "http",
            HttpSettings.LISTEN.type(),
            DEFAULT_HTTP,
            "Address of `/healthz`, `/readyz` and `/metrics`. If the default port is in use, the relay selects a"
                    + " free port and logs it.");
    static final Table TABLE = new Table(
            "[relay]",
            "This table is valid only in the `relay.toml` of a [relay](../how-it-works.md#relays)."
                    + " That file also accepts `[log]` and `[[validator]]`. In a relay's `[[validator]]`"
                    + " table, the `key` setting takes the address of a consensus key. `cluster status`"
                    + " shows that address. `raftkms reload` applies changes to `[[validator]]`. Other"
                    + " changes need a restart.",
            List.of(MEMBERS, HTTP));

    /** What {@code [relay]} says. */
    private record Own(List<SocketAddressText> members, SocketAddressText http) {
        static Optional<Own> read(Section section) {
            return section.ifSound(() -> new Own(section.value(MEMBERS), section.value(HTTP)));
        }
    }

    private static final Key<Own> RELAY_TABLE = Key.required("relay", ValueTypes.table(TABLE, Own::read), "");
    private static final Key<List<Entry<Optional<ValidatorSettings>>>> VALIDATOR = Key.unset(
            "validator",
            ValueTypes.tables(ValidatorSettings.TABLE, table -> Optional.of(readValidator(table))),
            "none",
            "");
    static final Table FILE = new Table("a relay's file", "", List.of(RELAY_TABLE, Configuration.LOG, VALIDATOR));

    public RelayConfiguration {
        members = List.copyOf(members);
        validators = List.copyOf(validators);
        mistakes = List.copyOf(mistakes);
        brokenChains = Set.copyOf(brokenChains);
    }

    public Path home() {
        return file.getParent();
    }

    public MemberSettings.Tls tls() {
        return new MemberSettings.Tls(home().resolve(CA), home().resolve(CERTIFICATE), home().resolve(CERTIFICATE_KEY));
    }

    /** Where the running relay takes commands. */
    public Path socket() {
        return socketIn(home());
    }

    /** The {@link #socket} of the relay that has this home. */
    public static Path socketIn(Path home) {
        return home.resolve("relay.sock");
    }

    /** Names the process that has started last in this home. */
    public ProcessFile process() {
        return new ProcessFile(home().resolve("relay.process"));
    }

    /** See {@link HttpSettings#isChosen}. */
    public boolean isHttpChosen() {
        return !http.equals(DEFAULT_HTTP);
    }

    static Optional<RelayConfiguration> read(Section file) {
        Optional<Own> own = file.read(RELAY_TABLE);
        Optional<LogSettings> log = file.read(Configuration.LOG);
        boolean usable = file.reading().problemCount() == 0;

        List<ValidatorSettings> validators = new ArrayList<>();
        Set<String> broken = new HashSet<>();
        Set<String> addresses = new HashSet<>();
        for (Entry<Optional<ValidatorSettings>> entry : file.read(VALIDATOR).orElse(List.of())) {
            Optional<ValidatorSettings> node = entry.value();
            if (node.isPresent() && addresses.add(node.get().address().toString())) {
                validators.add(node.get());
                continue;
            }
            if (node.isPresent()) {
                entry.section()
                        .problem(
                                ValidatorSettings.ADDR,
                                MessageCode.CONFIGURATION_CONFLICT,
                                "this node is configured twice");
            }
            entry.section().read(ValidatorSettings.CHAIN_ID).ifPresent(broken::add);
        }
        return own.filter(_ -> usable)
                .map(relay -> new RelayConfiguration(
                        file.reading().file(),
                        relay.members(),
                        relay.http(),
                        log.orElseThrow(),
                        validators,
                        file.reading().problems(),
                        broken));
    }

    private static Optional<ValidatorSettings> readValidator(Section table) {
        if (!table.read(ValidatorSettings.KEY)
                .map(key -> key.matches("[0-9A-Fa-f]{40}"))
                .orElse(true)) {
            table.problem(
                    ValidatorSettings.KEY,
                    MessageCode.CONFIGURATION_BAD_VALUE,
                    "a relay identifies a key by its address: the 40 hex digits that cluster status shows");
        }
        return ValidatorSettings.read(table)
                .map(node -> node.key()
                        .map(key -> node.choosing(key.toUpperCase(Locale.ROOT)))
                        .orElse(node));
    }
}
