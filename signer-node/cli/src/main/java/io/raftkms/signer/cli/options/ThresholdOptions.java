package io.raftkms.signer.cli.options;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.signer.admin.report.Quorum;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.operator.homes.ClusterPlan;
import io.raftkms.signer.operator.init.SharedKey;
import io.raftkms.signer.signing.keys.KeyFaultException;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options with which a new cluster gets a threshold key, and what the operator is told about it. */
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
    Optional<SharedKey> sharedKey(ClusterPlan plan, boolean withKey) {
        return Optional.ofNullable(threshold)
                .map(t -> new Quorum(t, plan.withKeys().size(), plan.members().size()))
                .map(quorum -> new SharedKey(quorum, withKey, shares.encrypted()));
    }

    /** A file for each member with keys; none if neither the key nor its public key is given. */
    List<ShareFile> files(ClusterPlan plan, Optional<SecretSeed> key, SecureRandom random) {
        int holders = plan.withKeys().size();
        try {
            if (key.isPresent()) {
                return shares.split(key.get(), threshold, holders, random);
            }
            if (publicKey == null) {
                return List.of();
            }
            ConsensusPublicKey known = shares.publicKey(publicKey);
            return Collections.nCopies(holders, shares.file(known, threshold, List.of(), random));
        } catch (KeyFaultException e) {
            throw new CommandException(List.of(e.failure()));
        }
    }
}
