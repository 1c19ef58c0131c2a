package io.raftkms.signer.signing.link;

import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.noise.PeerId;
import io.raftkms.protocol.secretconnection.NodeId;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Where a validator node listens for its signer. {@code toString()} is the form of the configuration file. */
public sealed interface ValidatorAddress {
    /**
     * Over TCP: with Secret Connection for {@code tcp://}, or with Noise for {@code noise://}.
     *
     * @param pin node id with which the node must authenticate. On {@code tcp://}, unmodified nodes create a new
     *     identity at every start, so a pin is valid only until the next start. On {@code noise://} they keep it, and
     *     there is always a pin
     * @param host name or IP address; an IPv6 address without its brackets
     * @param port 1 to 65535
     * @param noisePin for {@code noise://}, the pin as it is written: a peer id, or the node id of the same key
     */
    record Tcp(Optional<NodeId> pin, String host, int port, Optional<String> noisePin) implements ValidatorAddress {
        public Tcp {
            if (noisePin.isPresent() && (pin.isEmpty() || !pin.equals(readNoisePin(noisePin.get())))) {
                throw new IllegalArgumentException(noisePin.get() + " does not match the pinned id " + pin);
            }
        }

        /** A {@code tcp://} address. */
        public Tcp(Optional<NodeId> pin, String host, int port) {
            this(pin, host, port, Optional.empty());
        }

        @Override
        public boolean isNoise() {
            return noisePin.isPresent();
        }

        /** Returns the config.toml line that lets a node accept a signer over Noise, which only upstream CometBFT has. */
        public String listenLine(PeerId signer) {
            return Network.stock()
                    .signerSetting("", NOISE + signer + "@" + listenAddress())
                    .getFirst();
        }

        /**
         * Where a node at this address listens. A node can listen only on an IP address without a zone, so any other host
         * is replaced with the wildcard address, or with 127.0.0.1 if it is a loopback host.
         */
        public SocketAddressText listenAddress() {
            String listens = SocketAddressText.isLiteral(host) && !host.contains("%")
                    ? host
                    : SocketAddressText.isLoopback(host) ? "127.0.0.1" : "0.0.0.0";
            return new SocketAddressText(listens, port);
        }

        @Override
        public String toString() {
            String start = noisePin.map(id -> NOISE + id + "@")
                    .orElse("tcp://" + pin.map(id -> id + "@").orElse(""));
            return start + new SocketAddressText(host, port);
        }
    }

    /** Over a unix socket, unencrypted. */
    record Unix(Path path) implements ValidatorAddress {
        @Override
        public String toString() {
            return "unix://" + path;
        }
    }

    /** The form of an address, for messages. */
    String FORM = "tcp://[id@]host:port, noise://id@host:port or unix://path";

    String NOISE = "noise://";

    /** Whether this is a {@code noise://} address. */
    default boolean isNoise() {
        return false;
    }

    /**
     * Reads an address. Without a scheme it is a TCP address, as in the node's own configuration.
     *
     * @param home directory against which a relative socket path is resolved
     * @return empty if the text does not have the form {@link #FORM}
     */
    static Optional<ValidatorAddress> parse(String text, Path home) {
        if (text.startsWith("unix://")) {
            return unix(text.substring("unix://".length()), home);
        }
        if (text.startsWith(NOISE)) {
            return noise(text.substring(NOISE.length()));
        }
        String rest = text.startsWith("tcp://") ? text.substring("tcp://".length()) : text;
        Matcher matcher = Pattern.compile("(?:([0-9A-Fa-f]{40})@)?([^@/]+)").matcher(rest);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        Optional<NodeId> pin = Optional.ofNullable(matcher.group(1)).map(NodeId::parse);
        return SocketAddressText.parse(matcher.group(2))
                .filter(address -> address.port() > 0)
                .map(address -> new Tcp(pin, address.host(), address.port()));
    }

    private static Optional<ValidatorAddress> noise(String text) {
        String[] parts = text.split("@", 2);
        Optional<NodeId> pin = readNoisePin(parts[0]);
        if (parts.length < 2 || pin.isEmpty()) {
            return Optional.empty();
        }
        return SocketAddressText.parse(parts[1])
                .filter(address -> address.port() > 0)
                .map(address -> new Tcp(pin, address.host(), address.port(), Optional.of(parts[0])));
    }

    /** A node id is a hash of the key in the peer id, so either pins that key. */
    static Optional<NodeId> readNoisePin(String text) {
        return text.matches("[0-9A-Fa-f]{40}")
                ? Optional.of(NodeId.parse(text))
                : PeerId.parse(text).map(PeerId::nodeId);
    }

    private static Optional<ValidatorAddress> unix(String path, Path home) {
        try {
            return path.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Unix(home.resolve(path).normalize()));
        } catch (InvalidPathException _) {
            return Optional.empty();
        }
    }
}
