package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.signer.cli.home.NoiseIdentities;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.NetworkSetting;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.service.api.ChainDefinition;
import io.raftkms.signer.service.api.ChainDefinition.RelayNode;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A chain's definition as text: its TOML, the difference to another definition, and the lines for its nodes. */
final class ChainText {
    static final String DRY_RUN = "This was a dry run: nothing was changed.";

    private ChainText() {}

    /** The lines of the chain's {@code [[chain]]} table, without the settings that have their default. */
    static List<String> toml(ChainDefinition chain) {
        return lines(chain, pem -> "'''\n" + pem + "'''").stream()
                .flatMap(String::lines)
                .toList();
    }

    /** @param certificates writes the value of {@code rpc_ca} */
    private static List<String> lines(ChainDefinition chain, UnaryOperator<String> certificates) {
        List<String> lines = new ArrayList<>();
        lines.add("id = " + quoted(chain.id()));
        lines.add("public_key = " + quoted(chain.publicKey()));
        if (chain.threshold() != null) {
            lines.add("threshold = " + chain.threshold());
        }
        addList(lines, "validators", chain.validators());
        addList(lines, "relays", relays(chain));
        addList(lines, "rpc", chain.rpc());
        if (chain.rpcCa() != null) {
            lines.add("rpc_ca = " + certificates.apply(chain.rpcCa()));
        }
        if (chain.maxHeight() != null) {
            lines.add("max_height = " + quoted(chain.maxHeight().toString()));
        }
        addFlag(lines, "shared_key", chain.sharedKey());
        chain.namedNetwork().map(NetworkSetting::line).ifPresent(lines::add);
        if (chain.addressPrefix() != null) {
            lines.add("address_prefix = " + quoted(chain.addressPrefix()));
        }
        addFlag(lines, "guess_votes", chain.guessVotes());
        addFlag(lines, "stop_on_foreign_signature", chain.stopOnForeignSignature());
        return lines;
    }

    /**
     * The lines of TOML that go and come, each after {@code -} or {@code +}.
     *
     * @param before null for a new chain
     */
    static List<String> difference(ChainDefinition before, ChainDefinition after) {
        List<String> old = before == null ? List.of() : lines(before, ChainText::fingerprints);
        List<String> now = lines(after, ChainText::fingerprints);
        return Stream.concat(
                        old.stream().filter(line -> !now.contains(line)).map(line -> "- " + line),
                        now.stream().filter(line -> !old.contains(line)).map(line -> "+ " + line))
                .toList();
    }

    private static String fingerprints(String pem) {
        return ExtraAuthorities.ofPem(pem).certificates().stream()
                .map(one -> "SHA-256 " + CertificateFacts.of(one).fingerprint())
                .collect(Collectors.joining(", "));
    }

    /** Each as {@link RelayNode#text}. */
    static List<String> relays(ChainDefinition chain) {
        return chain.relays().stream().map(RelayNode::text).toList();
    }

    /** @param merged the configuration of the asked member with this chain in it, for the identity of a Noise link */
    static List<NodeLine> nodeLines(ChainDefinition chain, Configuration merged) {
        List<NodeLine> lines = new ArrayList<>();
        for (RelayNode node : chain.relays()) {
            lines.add(new NodeLine("the host of relay " + node.relay(), listen("127.0.0.1", node.port())));
        }
        for (ValidatorSettings node : merged.validators()) {
            if (node.chainId().equals(chain.id()) && node.address() instanceof ValidatorAddress.Tcp tcp) {
                line(tcp, node.secretKey()).ifPresent(line -> lines.add(new NodeLine(tcp.host(), line)));
            }
        }
        return lines;
    }

    /**
     * What a node needs in its config.toml.
     *
     * @param host where the node runs, in words
     */
    public record NodeLine(String host, String line) {
        void print(PrintWriter out) {
            out.println("  In config.toml of the node on " + host + ":");
            out.println("    " + line);
        }
    }

    /** A node listens only on an IP address, so a host name becomes every address of that host. */
    private static Optional<String> line(ValidatorAddress.Tcp node, Path identity) {
        if (node.isNoise()) {
            return NoiseIdentities.peerId(identity).map(node::listenLine);
        }
        String host = node.host();
        if (!SocketAddressText.isLiteral(host) || host.contains("%")) {
            host = SocketAddressText.isLoopback(host) ? "127.0.0.1" : "0.0.0.0";
        }
        return Optional.of(listen(host, node.port()));
    }

    private static String listen(String host, int port) {
        return "priv_validator_laddr = \"tcp://" + new SocketAddressText(host, port) + "\"";
    }

    private static void addList(List<String> lines, String key, List<String> values) {
        if (!values.isEmpty()) {
            lines.add(values.stream().map(ChainText::quoted).collect(Collectors.joining(", ", key + " = [", "]")));
        }
    }

    private static void addFlag(List<String> lines, String key, boolean value) {
        if (value) {
            lines.add(key + " = true");
        }
    }

    private static String quoted(String value) {
        return '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
