package io.raftkms.signer.service.admin;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.service.api.ChainDefinition;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Which changes of a chain's definition are allowed. A command asks before it pushes a key, and the member asks again. */
public final class ChainChanges {
    private ChainChanges() {}

    /**
     * Only a node that the change adds is compared with the other chains, so a conflict can always be fixed.
     *
     * @param all the present definitions
     * @throws CommandException if the change replaces the key of a chain in use, or takes the node of another chain
     */
    public static void requireAllowed(Collection<ChainDefinition> all, ChainDefinition wanted) {
        Optional<ChainDefinition> before = all.stream()
                .filter(one -> one.id().equals(wanted.id()) && !one.removed())
                .findFirst();
        if (before.isPresent() && !hasSameKey(before.get(), wanted)) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    wanted.id() + " is defined with " + keyOf(before.get()) + ", not with " + keyOf(wanted),
                    "The key of a chain cannot be changed. To replace a wrong key, remove the chain and add it again.");
        }
        List<String> kept = before.map(ChainChanges::nodes).orElse(List.of());
        List<String> added =
                nodes(wanted).stream().filter(node -> !kept.contains(node)).toList();
        for (ChainDefinition other : all) {
            if (!added.isEmpty() && !other.id().equals(wanted.id())) {
                nodes(other).stream().filter(added::contains).findFirst().ifPresent(node -> {
                    throw nodeInUse(node, other.id());
                });
            }
        }
    }

    public static boolean hasSameKey(ChainDefinition one, ChainDefinition other) {
        return one.publicKey().equals(other.publicKey()) && Objects.equals(one.threshold(), other.threshold());
    }

    /** Where the nodes of a chain listen, in a form that can be compared; empty for a removed chain. */
    public static List<String> nodes(ChainDefinition chain) {
        if (chain.removed()) {
            return List.of();
        }
        return Stream.concat(
                        chain.validators().stream().flatMap(address -> node(address).stream()),
                        chain.relays().stream().map(relay -> node(relay.relay(), relay.port())))
                .toList();
    }

    /** The node behind an address that members dial; empty for a unix socket. */
    public static Optional<String> node(String address) {
        return ValidatorAddress.parse(address, Path.of("/"))
                .filter(ValidatorAddress.Tcp.class::isInstance)
                .map(ValidatorAddress.Tcp.class::cast)
                .map(tcp -> "port " + tcp.port() + " on " + tcp.host().toLowerCase(Locale.ROOT));
    }

    /** The node on a port of a relay's host. */
    public static String node(String relay, int port) {
        return "port " + port + " of relay " + relay;
    }

    public static CommandException nodeInUse(String node, String chainId) {
        return new CommandException(
                MessageCode.DEFINITION_REFUSED,
                node + " belongs to the node of " + chainId,
                "Choose another port: each node needs its own priv_validator_laddr.");
    }

    private static String keyOf(ChainDefinition chain) {
        return "the key " + chain.publicKey()
                + (chain.threshold() == null ? " (whole)" : " (threshold " + chain.threshold() + ")");
    }
}
