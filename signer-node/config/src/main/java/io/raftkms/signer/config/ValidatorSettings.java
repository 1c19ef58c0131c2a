package io.raftkms.signer.config;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.signer.config.Section.Key;
import io.raftkms.signer.config.Section.Place;
import io.raftkms.signer.config.Section.Table;
import io.raftkms.signer.signing.keys.IdentityKeyFile;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.link.LinkMode;
import io.raftkms.signer.signing.link.LinkSettings;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One validator node, {@code [[validator]]}, as in tmkms.toml.
 *
 * @param secretKey absolute path of the identity key for the encrypted connection to the node; not used for a unix socket
 * @param key name of the consensus key that signs for the node, if the configuration names one
 * @param maxHeight the last height that is signed for the node
 */
public record ValidatorSettings(
        ValidatorAddress address, String chainId, Path secretKey, Optional<String> key, OptionalLong maxHeight) {
    /** The identity key of links that name no other one, relative to the home. */
    public static final Path DEFAULT_SECRET_KEY = Path.of("secrets/kms-identity.key");

    static final Key<ValidatorAddress> ADDR = Key.required(
            "addr",
            ValueTypes.matching("`" + ValidatorAddress.FORM + "`", "(?s).{1,4200}")
                    .then("`" + ValidatorAddress.FORM + "`", ValidatorSettings::readAddress, Object::toString),
            "Address at which this member reaches the node's `priv_validator_laddr`. If the address contains `id@`,"
                    + " the member accepts only a node with that id. With `tcp://`, you normally omit the id,"
                    + " because a standard node chooses a new id at every start. With `noise://` (CometBFT v0.40),"
                    + " the id is required. It can be the node id (40 hex digits) or the libp2p peer id.");
    static final Key<String> CHAIN_ID =
            Key.required("chain_id", ChainSettings.CHAIN_ID, "Id of the `[[chain]]` that the node belongs to.");
    static final Key<Path> SECRET_KEY = Key.optional(
            "secret_key",
            ValueTypes.path(),
            DEFAULT_SECRET_KEY,
            "File containing the identity key for the encrypted TCP connection: 32 bytes in base64, as written by"
                    + " `init`. Do not use a consensus key. With `noise://`, all members need the same identity"
                    + " key.");
    static final Key<String> KEY = Key.unset(
            "key",
            ValueTypes.matching("name of a key, or path of a key file", "[^\\x00]{1,4096}"),
            "the chain's only key",
            "The key to use for this node if the chain has several keys. Give the key's `name`, or the `path` of"
                    + " its file.");
    static final Key<Long> MAX_HEIGHT = Key.unset(
            "max_height", ValueTypes.quotedHeight(), "no limit", "Refuse this node's requests above this height.");
    static final Key<Boolean> RECONNECT = Key.unused("reconnect", ValueTypes.bool(), "raftkms always reconnects.");
    static final Key<Integer> TIMEOUT = Key.unused(
            "timeout",
            ValueTypes.integer(0, 65_535),
            "This setting has no effect. raftkms uses built-in timeouts that suit the node's time limits.");
    static final Key<String> PROTOCOL_VERSION = Key.unused(
            "protocol_version",
            ValueTypes.text(32),
            "This setting has no effect. The CometBFT version is detected automatically. Some forks need `network`"
                    + " in `[[chain]]`.");

    static final Table TABLE = new Table(
            "[[validator]]",
            "A validator node to connect to. Add one table per node.",
            List.of(ADDR, CHAIN_ID, SECRET_KEY, KEY, MAX_HEIGHT, RECONNECT, TIMEOUT, PROTOCOL_VERSION));

    /** Other ports of a node, by their numbers in its first configuration. */
    private static final Map<Integer, String> OTHER_PORTS =
            Map.of(26656, "its P2P port", 26657, "its RPC port", 26660, "its metrics port");

    static Optional<ValidatorSettings> read(Section section) {
        if (section.read(ADDR).orElse(null) instanceof ValidatorAddress.Tcp node) {
            doubt(node).ifPresent(text -> section.notice(ADDR, text));
        }
        return section.ifSound(() -> new ValidatorSettings(
                section.value(ADDR),
                section.value(CHAIN_ID),
                section.value(SECRET_KEY),
                section.read(KEY),
                section.read(MAX_HEIGHT).map(OptionalLong::of).orElseGet(OptionalLong::empty)));
    }

    /** What is probably meant otherwise, though it can be right. */
    private static Optional<String> doubt(ValidatorAddress.Tcp node) {
        if (OTHER_PORTS.containsKey(node.port())) {
            return Optional.of("port " + node.port() + " of a node is usually " + OTHER_PORTS.get(node.port())
                    + "; use the port from the node's priv_validator_laddr");
        }
        return SocketAddressText.isEveryAddress(node.host())
                ? Optional.of(
                        node.host() + " is a wildcard listen address; raftkms assumes that the node is on the same"
                                + " host as this member")
                : Optional.empty();
    }

    private static Optional<ValidatorAddress> readAddress(String text, Place place) {
        Optional<ValidatorAddress> address =
                ValidatorAddress.parse(text, place.reading().home());
        if (address.isEmpty()) {
            place.problem(
                    MessageCode.CONFIGURATION_BAD_VALUE,
                    ValueTypes.quoted(text) + " " + ValidatorSettings.addressRefusal(text));
            return address;
        }
        switch (address.get()) {
            case ValidatorAddress.Unix(Path path)
            when !SocketPath.fits(path) -> place.problem(MessageCode.SOCKET_PATH_TOO_LONG, SocketPath.tooLong(path));
            case ValidatorAddress.Unix _ -> Placeholder.reportInPath(text.substring("unix://".length()), place);
            case ValidatorAddress.Tcp _ -> Placeholder.reportInName(text, place);
        }
        return address;
    }

    /**
     * The link to this node.
     *
     * @throws KeyFaultException if its identity key cannot be read
     */
    public LinkSettings link(IdentityKeyFile identities, LinkMode mode, Network network) throws KeyFaultException {
        Optional<IdentityKey> identity = Optional.empty();
        if (address instanceof ValidatorAddress.Tcp) {
            try (SecretSeed seed = address.isNoise() ? identities.readShared(secretKey) : identities.read(secretKey)) {
                identity = Optional.of(IdentityKeyFile.keyOf(seed));
            }
        }
        return link(identity, mode, network);
    }

    /** The link to this node, with an identity key that was read before; a unix socket needs none. */
    public LinkSettings link(Optional<IdentityKey> identity, LinkMode mode, Network network) {
        return new LinkSettings(address.toString(), address, chainId, maxHeight, identity, mode, network);
    }

    /** Why {@link ValidatorAddress#parse} does not accept a text as an address; this ends a sentence about the text. */
    public static String addressRefusal(String text) {
        if (text.startsWith(ValidatorAddress.NOISE)) {
            int at = text.indexOf('@');
            if (at >= 0
                    && ValidatorAddress.readNoisePin(text.substring(ValidatorAddress.NOISE.length(), at))
                            .isPresent()) {
                return ValueTypes.addressRefusal(
                        text,
                        ValidatorAddress.NOISE + "id@host:port",
                        ValidatorAddress.NOISE + "12D3KooW...@10.0.0.5:26658");
            }
            return "is missing the node's id in noise://id@host:port. Use the output of \"cometbft show-node-id"
                    + " --libp2p\" on the node (12D3KooW and 44 more characters). That command needs an Ed25519"
                    + " node_key.json. You can also use the 40 hex digits after \"P2P Node ID\" in the node's log";
        }
        Matcher scheme =
                Pattern.compile("(?s)([A-Za-z][A-Za-z0-9+.-]{0,30}://).*").matcher(text);
        if (!scheme.matches() || List.of("tcp://", "unix://").contains(scheme.group(1))) {
            return ValueTypes.addressRefusal(text, ValidatorAddress.FORM, "tcp://10.0.0.5:26658");
        }
        return "cannot be used: " + scheme.group(1) + " is not supported. Configure the node to listen on tcp://,"
                + " noise:// or unix:// (priv_validator_laddr), and give that address as " + ValidatorAddress.FORM;
    }

    /** Whether one of the nodes waits for its signer on this TCP port. It would take any caller for its signer. */
    public static boolean isSignerPort(List<ValidatorSettings> nodes, int port) {
        return nodes.stream().anyMatch(node -> node.address instanceof ValidatorAddress.Tcp tcp && tcp.port() == port);
    }

    /** The same, with the key's own name for the key. */
    ValidatorSettings choosing(String name) {
        return new ValidatorSettings(address, chainId, secretKey, Optional.of(name), maxHeight);
    }
}
