package io.raftkms.signer.cli.options;

import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.operator.homes.ClusterPlan;
import io.raftkms.signer.operator.init.NewCluster;
import java.security.SecureRandom;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options with which a new cluster gets a threshold key. */
public final class ThresholdOptions {
    @Option(
            names = "--threshold",
            paramLabel = "T",
            description = "Split --key, and give each member a key share instead of the whole key. Any T"
                    + " members can sign together. If you already have shares (for example from Horcrux),"
                    + " use --public-key instead of --key.")
    private Integer threshold;

    @Option(
            names = "--public-key",
            paramLabel = "KEY",
            description = "With --threshold: use a key that is already split into shares. Give its public key"
                    + " in hexadecimal, base64 or JSON. Each home gets an empty share file. On each"
                    + " member's host, import the member's share into that file with `softsign import`.")
    private String publicKey;

    @Mixin
    private NewShares shares;

    /**
     * Refuses options that do not fit together.
     *
     * @param withKey whether {@code --key} is given
     */
    void check(BaseCommand command, ClusterPlan plan, boolean withKey) {
        if (threshold == null) {
            command.require(
                    publicKey == null && !shares.encrypted(),
                    "--public-key, --encrypt and --passphrase-file need --threshold");
            return;
        }
        int holders = plan.withKeys().size();
        command.require(holders >= 2, "--threshold needs at least 2 members that are not witnesses");
        command.require(
                threshold >= 2 && threshold <= holders,
                "--threshold must be between 2 and " + holders + ", the number of members that are not witnesses");
        command.require(!withKey || publicKey == null, "give either --key or --public-key");
        command.require(
                withKey || publicKey != null || !shares.encrypted(),
                "there is nothing to encrypt without --key or --public-key");
        if (publicKey != null) {
            shares.publicKey(publicKey);
        }
    }

    boolean isGiven() {
        return threshold != null;
    }

    /** Empty without {@code --threshold}. */
    Optional<NewCluster.Split> split(SecureRandom random) {
        return Optional.ofNullable(threshold)
                .map(given -> new NewCluster.Split(
                        given, Optional.ofNullable(publicKey).map(shares::publicKey), shares.maker(random)));
    }
}
