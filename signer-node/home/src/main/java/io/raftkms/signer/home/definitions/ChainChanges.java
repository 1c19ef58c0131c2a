package io.raftkms.signer.home.definitions;

import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.report.DefinedChain;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Which changes of a chain's definition are allowed. A command asks before it pushes a key, and the member asks again. */
public final class ChainChanges {
    /** Where the manual describes two validators on one chain id. */
    public static final String SECOND_VALIDATOR = "docs/other-setups.md#a-second-validator";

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
            String differs = wanted.id() + " is defined with " + keyOf(before.get()) + ", not with " + keyOf(wanted);
            if (before.get().publicKey().equals(wanted.publicKey())
                    && (before.get().threshold() == null || wanted.threshold() == null)) {
                throw new CommandException(
                        MessageCode.DEFINITION_REFUSED,
                        differs,
                        Advice.of(
                                "This command cannot turn a key into shares or back. For that, see: ",
                                Remedy.local("chain set").with("--help").asOptional()));
            }
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    differs,
                    Advice.of(
                            "This command cannot change a chain's key. If the key was rotated, give the new key, or"
                                    + " export the file again. For a second validator on this chain, use a second"
                                    + " cluster, or put both keys in raftkms.toml; see " + SECOND_VALIDATOR
                                    + ". Remove the chain only if its key is wrong and has never signed."
                                    + " To change the key of an active chain, see: ",
                            Remedy.local("chain rotate").with("--help").asOptional()));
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

    /// As the other method, with the rules of a rotation, for which the ledger is needed.
    ///
    /// | Change of a chain that is not removed    | Allowed                                          |
    /// |------------------------------------------|--------------------------------------------------|
    /// | to [ChainDefinition#rotated]             | once the ledger has switched to that key         |
    /// | `next` is set                            | to a key that no other chain and no mark has (1) |
    /// | `next` is cancelled or dropped           | until the ledger has switched                    |
    /// | `cancelled` changes                      | until the ledger has switched                    |
    /// | only the key's form changes              | without a pending rotation (2)                   |
    /// | `next` is replaced                       | never                                            |
    /// | the chain is removed while it has `next` | never                                            |
    ///
    /// 1. Or to the key to which the ledger has switched already.
    /// 2. And only if no chain in a member's file has the key.
    public static void requireAllowed(Collection<ChainDefinition> all, ChainDefinition wanted, LedgerState ledger) {
        Optional<ChainDefinition> found = all.stream()
                .filter(one -> one.id().equals(wanted.id()) && !one.removed())
                .findFirst();
        Optional<ChainDefinition> rotated = found.flatMap(ChainDefinition::rotated);
        boolean switched = rotated.filter(after -> signs(ledger, after)).isPresent();
        if (switched && rotated.get().equals(wanted)) {
            return;
        }
        if (found.filter(before -> converts(before, wanted)).isPresent()) {
            requireNoRotation(found.get());
            requireOnlyDefined(all, wanted, ledger);
            return;
        }
        requireAllowed(all, wanted);
        if (found.isEmpty()) {
            return; // A recovery brings a pending rotation along.
        }
        ChainDefinition before = found.get();
        boolean sameRotations = Objects.equals(before.next(), wanted.next())
                && before.cancelled().equals(wanted.cancelled());
        if (switched && (wanted.removed() || !sameRotations)) {
            throw new CommandException(
                    MessageCode.ROTATION_REFUSED,
                    "the cluster has already switched " + before.id() + " to its new key",
                    "A completed rotation cannot be canceled. For any other change, try again in a moment.");
        }
        if (wanted.removed() || (wanted.next() != null && !wanted.next().equals(before.next()))) {
            requireNoRotation(before);
        }
        if (before.next() == null && wanted.next() != null) {
            requireNew(all, before, wanted.rotated().orElseThrow(), ledger);
        }
    }

    private static boolean converts(ChainDefinition before, ChainDefinition wanted) {
        return (before.threshold() == null) != (wanted.threshold() == null)
                && before.publicKey().equals(wanted.publicKey())
                && new ChainDraft(wanted)
                        .key(before.publicKey(), before.threshold())
                        .definition()
                        .equals(before);
    }

    /** A member signs with one form of a key, and a chain in its file would keep the old form. */
    private static void requireOnlyDefined(
            Collection<ChainDefinition> all, ChainDefinition wanted, LedgerState ledger) {
        ledger.keys().stream()
                .filter(state -> !state.sealed())
                .map(KeyState::key)
                .filter(used -> used.publicKey().equals(wanted.key().publicKey()))
                .filter(used -> all.stream()
                        .noneMatch(chain -> !chain.removed() && chain.key().equals(used)))
                .findFirst()
                .ifPresent(used -> {
                    throw new CommandException(
                            MessageCode.DEFINITION_REFUSED,
                            used.chainId() + " uses the same key as " + wanted.id()
                                    + ", and is not defined in the cluster",
                            Advice.of(
                                    "Move it into the cluster first: ",
                                    Remedy.run("chain adopt").with(used.chainId())));
                });
    }

    /** @throws CommandException if a rotation of the chain is pending: its transaction may be on its way */
    public static void requireNoRotation(ChainDefinition chain) {
        if (chain.next() != null) {
            throw new CommandException(
                    MessageCode.ROTATION_REFUSED,
                    "a rotation of " + chain.id() + " is pending",
                    Advice.of(
                            "Wait until the chain has changed its key, or cancel the rotation first: ",
                            Remedy.run("chain rotate")
                                    .with(chain.id(), "--cancel")
                                    .asOptional()));
        }
    }

    private static void requireNew(
            Collection<ChainDefinition> all, ChainDefinition before, ChainDefinition after, LedgerState ledger) {
        if (signs(ledger, after) && !signs(ledger, before)) {
            return;
        }
        ConsensusPublicKey key = after.key().publicKey();
        // The key of the chain's own cancelled rotation can be taken up again.
        Stream<KeyId> defined = all.stream()
                .map(chain -> chain.equals(before) ? chain.without(after.publicKey()) : chain)
                .flatMap(chain -> chain.keys().stream());
        Stream.concat(ledger.keys().stream().map(KeyState::key), defined)
                .filter(used -> used.publicKey().equals(key))
                .findFirst()
                .ifPresent(used -> {
                    throw keyInUse(key, used.chainId());
                });
    }

    private static boolean signs(LedgerState ledger, ChainDefinition chain) {
        return DefinedChain.isTakenOver(ledger, chain.key());
    }

    public static CommandException keyInUse(ConsensusPublicKey key, String chainId) {
        return new CommandException(
                MessageCode.ROTATION_REFUSED,
                "key " + ConsensusAddress.of(key) + " is a current or former key of " + chainId,
                "A rotation needs a new key.");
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
                        chain.validators().stream().map(ChainChanges::definedNode),
                        chain.relays().stream().map(relay -> node(relay.relay(), relay.port())))
                .toList();
    }

    /** The node behind an address that members dial; empty for a unix socket. */
    public static Optional<String> node(String address) {
        return ValidatorAddress.parse(address, Path.of("/"))
                .filter(ValidatorAddress.Tcp.class::isInstance)
                .map(tcp -> definedNode(tcp.toString()));
    }

    /** A definition has each address in the form of {@link ValidatorAddress}. Parsing it again would make a change of all chains slow. */
    private static String definedNode(String address) {
        int host = Math.max(address.lastIndexOf('@'), address.lastIndexOf('/')) + 1;
        int colon = address.lastIndexOf(':');
        return "port " + address.substring(colon + 1) + " on "
                + address.substring(host, colon)
                        .replace("[", "")
                        .replace("]", "")
                        .toLowerCase(Locale.ROOT);
    }

    /** The node on a port of a relay's host. */
    public static String node(String relay, int port) {
        return "port " + port + " of relay " + relay;
    }

    public static CommandException nodeInUse(String node, String chainId) {
        return new CommandException(
                MessageCode.DEFINITION_REFUSED,
                node + " belongs to the node of " + chainId,
                "Choose a different port. Each node needs its own signer port.");
    }

    private static String keyOf(ChainDefinition chain) {
        return "the key " + chain.publicKey()
                + (chain.threshold() == null ? " (whole)" : " (threshold " + chain.threshold() + ")");
    }

    /** The nodes that one definition of a chain has and the other lacks; null stands for no definition. */
    public static List<String> nodesOnlyOf(ChainDefinition one, ChainDefinition other) {
        List<String> nodes = new ArrayList<>(one == null ? List.of() : ChainChanges.nodes(one));
        nodes.removeAll(other == null ? List.of() : ChainChanges.nodes(other));
        return nodes;
    }
}
