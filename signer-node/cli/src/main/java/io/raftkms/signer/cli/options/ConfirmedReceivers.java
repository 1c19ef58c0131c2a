package io.raftkms.signer.cli.options;

import java.util.List;
import picocli.CommandLine.Option;

/** The option with which a script confirms a new receiver of keys or key shares. */
public final class ConfirmedReceivers {
    @Option(
            names = "--to",
            paramLabel = "FINGERPRINT",
            description = "Allow the member with this fingerprint to receive keys. Give the host fingerprint that"
                    + " `raftkms join` printed, or the certificate's fingerprint if the member did not join with an"
                    + " invitation. Repeat for several members. This member remembers each confirmed receiver.")
    private List<String> to = List.of();

    /** The fingerprints that the operator has confirmed in advance. */
    public List<String> to() {
        return to;
    }
}
