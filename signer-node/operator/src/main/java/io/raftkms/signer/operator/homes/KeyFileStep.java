package io.raftkms.signer.operator.homes;

import io.raftkms.protocol.network.Network;

/** What to do with a node's own key file and state file when the cluster becomes its signer. */
public final class KeyFileStep {
    private KeyFileStep() {}

    public static String of(Network network, String chainId) {
        String files = network.keyFile() + " and " + network.stateFile();
        return network.keyFileUse(chainId)
                .map(use -> "Keep " + files + " on the node. " + use + " The node does not start with a key file but no"
                        + " state file.\nNever start the node without " + network.signerSettingName()
                        + ". It would vote with its key file, and could double-sign.")
                .orElse("Move " + files + " out of the node's home, even if the node already uses a remote signer."
                        + "\nA node that loses its signer setting votes with a leftover key file.");
    }
}
