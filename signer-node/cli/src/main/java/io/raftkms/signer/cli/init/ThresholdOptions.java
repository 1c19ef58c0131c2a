package io.raftkms.signer.cli.init;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.home.ClusterPlan;
import io.raftkms.signer.cli.keys.NewShares;
import io.raftkms.signer.service.report.Quorum;
import io.raftkms.signer.signing.keys.KeyFaultException;
import java.io.PrintWriter;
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
            description = "Give each member a share instead of the key: any T of them sign together. Splits --key; for"
                    + " shares that exist already, such as the shards of Horcrux, give --public-key instead.")
    private Integer threshold;

    @Option(
            names = "--public-key",
            paramLabel = "KEY",
            description =
                    "With --threshold: the key's public key, in hexadecimal, base64 or JSON. Each home gets a share file"
                            + " without a share, which `softsign import` fills on the member's own host.")
    private String publicKey;

    @Mixin
    private NewShares shares;

    /**
     * The threshold key of a new cluster.
     *
     * @param inHomes whether the homes have their shares
     */
    public record SharedKey(Quorum quorum, boolean inHomes, boolean encrypted) {
        void print(ClusterPlan plan, PrintWriter out) {
            out.println("Each member" + (quorum.holders() < quorum.voters() ? " but the witnesses" : "")
                    + " signs with its own share of the key: " + quorum + ".");
            if (!inHomes) {
                out.println("The homes have no shares yet. Before a member starts, import its own on its host:");
                out.println("  raftkms softsign import --threshold " + quorum.threshold()
                        + (encrypted ? " --encrypt" : "") + " FILE HOME/" + plan.sharePath());
                out.println(
                        "  FILE is that host's CHAIN_shard.json of Horcrux, or a share file. Never bring two shares to"
                                + " one host.");
            }
            if (encrypted) {
                out.println("The shares are encrypted. Set passphrase_file under [[providers.threshold]], or give the"
                        + " service the credential " + plan.chainId() + "-consensus.share.pass.");
            }
            if (inHomes) {
                out.println(
                        "Shares protect nothing while a copy of the whole key, or of these homes, is within reach: take"
                                + " the key file offline once the cluster signs.");
            }
        }
    }

    /**
     * Refuses options that do not fit together.
     *
     * @param withKey whether {@code --key} is given
     */
    void check(BaseCommand command, ClusterPlan plan, boolean withKey) {
        if (threshold == null) {
            command.require(
                    publicKey == null && !shares.encrypted(),
                    "--public-key, --encrypt and --passphrase-file go with --threshold");
            return;
        }
        int holders = plan.withKeys().size();
        command.require(holders >= 2, "--threshold needs at least 2 members that are no witnesses");
        command.require(
                threshold >= 2 && threshold <= holders,
                "--threshold is at least 2, and at most the number of members that are no witnesses, " + holders);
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
