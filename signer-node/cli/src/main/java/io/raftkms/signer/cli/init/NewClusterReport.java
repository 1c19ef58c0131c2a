package io.raftkms.signer.cli.init;

import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.cli.console.Text;
import io.raftkms.signer.cli.home.ClusterHomes;
import io.raftkms.signer.cli.home.ClusterHomes.MemberPlan;
import io.raftkms.signer.cli.home.ClusterPlan;
import io.raftkms.signer.cli.home.HostScripts;
import io.raftkms.signer.cli.home.NoiseIdentities;
import io.raftkms.signer.cli.home.NoiseIdentities.Admission;
import io.raftkms.signer.cli.init.ThresholdOptions.SharedKey;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What a new cluster needs: for each host what to copy, verify and shred, then how to move the validator there.
 *
 * @param fingerprint of the CA's certificate
 * @param keyImported whether every home has its consensus key, or its share
 * @param shared present for a threshold key
 */
public record NewClusterReport(
        ClusterPlan plan, Path directory, String fingerprint, boolean keyImported, Optional<SharedKey> shared) {
    /**
     * What {@code --json} prints.
     *
     * @param network the chain's setting; null if it has none
     */
    public record Json(
            String clusterId,
            String directory,
            String caFingerprint,
            List<Member> members,
            List<Admission> noise,
            String network) {}

    /** A member of {@link Json}. */
    public record Member(
            String name,
            String nonce,
            String home,
            String host,
            int raftPort,
            int peerPort,
            String httpListen,
            String site,
            boolean witness) {}

    public Json json() {
        List<Member> members = plan.members().stream()
                .map(member -> new Member(
                        member.id().name(),
                        member.id().nonce(),
                        home(member).toString(),
                        member.host(),
                        member.raftPort(),
                        member.peerPort(),
                        "127.0.0.1:" + member.httpPort(),
                        member.site().orElse(null),
                        member.id().isWitness()))
                .toList();
        return new Json(
                plan.clusterId(),
                directory.toString(),
                fingerprint,
                members,
                NoiseIdentities.admissions(plan, directory),
                plan.network().network().map(Network::name).orElse(null));
    }

    void print(PrintWriter out) {
        printHomes(out);
        if (plan.members().stream().allMatch(member -> SocketAddressText.isLoopback(member.host()))) {
            out.println("All members at once, in the foreground: raftkms cluster run " + Text.shellWord(directory));
        } else if (HostScripts.fit(plan) && (shared.isEmpty() || keyImported)) {
            // The script starts the members, which would come before their shares and before Horcrux has stopped.
            out.println("All hosts at once, instead of copy, verify and start: "
                    + Text.shellWord(directory.resolve(HostScripts.INSTALL))
                    + (plan.relay().isPresent() ? " --relay NODE-HOST" : "") + " PACKAGE");
        }
        printMovingIn(out);
    }

    /** Prints everything except how to move the validator. */
    public void printHomes(PrintWriter out) {
        out.println("Cluster " + plan.clusterId() + " with "
                + Text.counted(plan.members().size(), "member") + " is in " + directory + ".");
        plan.network().notes().forEach(out::println);
        if (plan.members().size() == 1) {
            out.println("One member works, but if it fails, the validator stops. Three or more members tolerate a"
                    + " failure.");
        } else if (plan.members().size() % 2 == 0) {
            out.println(NewClusterCommand.evenNumber(plan.members().size()));
        }
        long withKeys = plan.members().stream()
                .filter(member -> !member.id().isWitness())
                .count();
        if (withKeys == 1 && plan.members().size() > 1) {
            out.println(NewClusterCommand.ONE_WITH_KEY);
        }
        shared.ifPresent(key -> key.print(plan, out));
        plan.members().forEach(member -> printMember(out, member));
        plan.relayPlan().ifPresent(relay -> {
            out.println();
            NewClusterCommand.printRelayHome(out, relay, directory.resolve(ClusterHomes.RELAY_DIRECTORY));
        });
        Path ca = directory.resolve(ClusterHomes.CA_DIRECTORY);
        out.println();
        out.println("The CA key, " + ca.resolve("ca.key") + ", can create new members: keep " + ca
                + " offline, never on a member.");
        NoiseIdentities.admissions(plan, directory).forEach(node -> out.println(System.lineSeparator() + node.text()));
    }

    private void printMember(PrintWriter out, MemberPlan member) {
        String home = Text.shellWord(home(member));
        String target = "raftkms-" + member.id().name();
        String role = member.id().isWitness() ? "Witness " : "Member ";
        out.println();
        if (SocketAddressText.isLoopback(member.host())) {
            out.println(role + member.id().name() + " on this machine: ports " + member.raftPort() + " and "
                    + member.peerPort() + " on loopback; its home " + home + " stays where it is");
            return;
        }
        out.println(role + member.id().name() + " on " + member.host() + ": ports " + member.raftPort()
                + " and " + member.peerPort() + " open to the other members only"
                + (plan.relay().isPresent() && !member.id().isWitness()
                        ? ", and " + member.peerPort() + " to the relay"
                        : ""));
        out.println("  copy    scp -rp " + home + " "
                + Text.shellWord(SocketAddressText.bracketed(member.host()) + ":" + target));
        out.println("  verify  there: chmod -R go= " + target + " && openssl x509 -in " + target
                + "/tls/ca.pem -noout -fingerprint -sha256");
        out.println("          must print " + fingerprint);
        out.println("          raftkms config check " + target + "/raftkms.toml");
        out.println(
                "  shred   here, once it runs there: find " + home + " -type f -exec shred -u {} + && rm -r " + home);
    }

    private void printMovingIn(PrintWriter out) {
        out.println();
        if (plan.chainId() == null) {
            out.println("The cluster has no chain yet. Start the members, then follow docs/chains.md.");
            return;
        }
        String chain = Text.shellWord(plan.chainId());
        if (shared.isPresent() && !keyImported) {
            out.println("To move the validator to this cluster, follow docs/horcrux.md, or \"Make the shares\" in"
                    + " docs/threshold.md.");
            return;
        }
        out.println("To move the validator to this cluster:");
        int step = 1;
        out.println("  " + step++ + ". Stop the validator node, and keep it stopped.");
        out.println(
                "  " + step++ + ". Copy its priv_validator_key.json and priv_validator_state.json to this machine.");
        out.println("     If another signer, such as tmkms, signs for it, copy that signer's key and state file. The"
                + " node's own are outdated.");
        if (!keyImported) {
            out.println("  " + step++ + ". Import the key into each home before you copy it: raftkms softsign import"
                    + " priv_validator_key.json HOME/" + plan.keyPath());
            if (plan.members().stream().anyMatch(member -> member.id().isWitness())) {
                out.println("     A witness gets no key.");
            }
        }
        out.println("  " + step++ + ". Copy the homes as above, and start the members: raftkms start -c"
                + " HOME/raftkms.toml");
        out.println("  " + step++ + ". On any member"
                + (plan.members().stream().anyMatch(member -> member.id().isWitness()) ? " with the key" : "")
                + ": raftkms state import -c HOME/raftkms.toml --chain-id " + chain + " priv_validator_state.json");
        out.println("     If the key has never signed: raftkms state init -c HOME/raftkms.toml --chain-id " + chain
                + " --new-chain");
        out.println("  " + step++ + ". raftkms cluster status -c HOME/raftkms.toml says READY.");
        out.println("  " + step++
                + ". Remove both the key and the state file from the node. In its config.toml, set"
                + " priv_validator_laddr so that "
                + (plan.relay().isPresent() ? "the relay reaches" : "the members reach") + " it at "
                + String.join(", ", plan.validators())
                + (NoiseIdentities.admissions(plan, directory).isEmpty()
                        ? "."
                        : ". For noise://, take the line above: it has the members' peer id, not the node's."));
        out.println("  " + step + (plan.relay().isPresent() ? ". Start the relay, then the node." : ". Start the node.")
                + " It exits if no signer connects within 3 s: let its service unit restart it.");
    }

    private Path home(MemberPlan member) {
        return directory.resolve(member.id().name());
    }
}
