package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.config.NetworkSetting;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.operator.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A chain's definition as text: its TOML, and the difference to another definition. */
public final class ChainText {
    public static final String DRY_RUN = "This was a dry run: nothing was changed.";

    private ChainText() {}

    /** The lines of the chain's {@code [[chain]]} table, without the settings that have their default. */
    public static List<String> toml(ChainDefinition chain) {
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
        chain.namedStop().ifPresent(stops -> lines.add("stop_on_foreign_signature = " + stops));
        return lines;
    }

    /**
     * The lines of TOML that go and come, each after {@code -} or {@code +}.
     *
     * @param before null for a new chain
     */
    public static List<String> difference(ChainDefinition before, ChainDefinition after) {
        List<String> old = before == null ? List.of() : lines(before, ChainText::fingerprints);
        List<String> now = lines(after, ChainText::fingerprints);
        return Stream.concat(
                        old.stream().filter(line -> !now.contains(line)).map(line -> "- " + line),
                        now.stream().filter(line -> !old.contains(line)).map(line -> "+ " + line))
                .toList();
    }

    /** The last line of a command that changes several chains. */
    public static String summary(int changes, boolean dryRun) {
        if (changes == 0) {
            return "There is nothing to change.";
        }
        return dryRun ? DRY_RUN : "Changed " + Text.counted(changes, "chain") + ".";
    }

    private static String fingerprints(String pem) {
        return ExtraAuthorities.ofPem(pem).certificates().stream()
                .map(one -> "SHA-256 " + CertificateFacts.of(one).fingerprint())
                .collect(Collectors.joining(", "));
    }

    /** Each as {@link RelayNode#text}. */
    public static List<String> relays(ChainDefinition chain) {
        return chain.relays().stream().map(RelayNode::text).toList();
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
