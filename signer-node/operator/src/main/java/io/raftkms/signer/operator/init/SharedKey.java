package io.raftkms.signer.operator.init;

import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.report.Quorum;
import io.raftkms.signer.operator.homes.ClusterPlan;
import java.io.PrintWriter;
import org.jspecify.annotations.NullMarked;

/**
 * The threshold key of a new cluster.
 *
 * @param inHomes whether the homes have their shares
 */
@NullMarked
public record SharedKey(Quorum quorum, boolean inHomes, boolean encrypted) {
    void print(ClusterPlan plan, PrintWriter out) {
        out.println("Each member" + (quorum.holders() < quorum.voters() ? " except the witnesses" : "")
                + " signs with its own share of the key: " + quorum + ".");
        if (!inHomes) {
            out.println(
                    "The homes contain no shares yet. Before you start a member, import its share on" + " its host:");
            out.println("  "
                    + Remedy.local("softsign import")
                            .with("--threshold", quorum.threshold())
                            .withIf(encrypted, "--encrypt")
                            .with(Placeholder.FILE, "HOME/" + plan.sharePath()));
            out.println("  FILE is that host's Horcrux shard (CHAIN_shard.json) or a share file,"
                    + " and HOME is the member's home directory. Never put two shares on one host.");
        }
        if (encrypted) {
            out.println("The shares are encrypted. Set passphrase_file under [[providers.threshold]], or give the"
                    + " service the credential " + plan.chainId() + "-consensus.share.pass.");
        }
        if (inHomes) {
            out.println("An attacker can still steal the key from the original key file, or from a copy of"
                    + " these homes. Take the key file offline once the cluster"
                    + " signs.");
        }
    }
}
