package io.raftkms.signer.operator.chain;

import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.operator.homes.NetworkChoice;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The settings of a chain that the command line gives. A setting that is left out changes nothing. */
@NullMarked
public interface GivenSettings {
    /**
     * The chain with these settings. A list that is given replaces the chain's list.
     *
     * @param defaultPort by name, for relays that are given without a port, and that the chain does not name yet
     * @throws IllegalArgumentException with a sentence for operators
     */
    ChainDefinition applyTo(ChainDefinition chain, RelayPorts defaultPort);

    /**
     * The network of a chain that is being added, and to which these settings have been applied.
     *
     * @throws IllegalArgumentException with a sentence for operators
     */
    NetworkChoice chooseNetwork(ChainDefinition chain);

    boolean namesNodes();

    /** Whether an option names the address of a node, which only one chain can have. */
    boolean namesAddress();

    /** The given options, for a command that repeats them. */
    List<String> words();

    /** The options of {@code chain set} that turn a definition into what {@link #applyTo} made of it. */
    List<String> between(ChainDefinition from, ChainDefinition to);
}
