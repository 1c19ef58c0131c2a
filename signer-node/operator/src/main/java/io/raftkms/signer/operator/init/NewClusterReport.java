package io.raftkms.signer.operator.init;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.operator.homes.ClusterHomes;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import io.raftkms.signer.operator.homes.ClusterPlan;
import io.raftkms.signer.operator.homes.FirstMembers;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.homes.HostScripts;
import io.raftkms.signer.operator.homes.KeyFileStep;
import io.raftkms.signer.operator.homes.NoiseIdentities;
import io.raftkms.signer.operator.homes.NoiseIdentities.Admission;
import io.raftkms.signer.operator.homes.RelayHome.RelayPlan;
import io.raftkms.signer.operator.text.Text;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What a new cluster needs: for each host what to copy, verify and shred, then how to move the validator there.
 *
 * @param fingerprint of the CA's certificate
 * @param keyImported whether every home has its consensus key, or its share
 * @param shared present for a threshold key
 * @param invited whether the members get invitations instead of homes
 */
public record NewClusterReport(
        ClusterPlan plan,
        Path directory,
        String fingerprint,
        boolean keyImported,
        Optional<SharedKey> shared,
        boolean invited) {
    /** For an operator whose other voters are all witnesses. */
    public static final String ONE_WITH_KEY =
            "Only one member has the key. While that member is down, nothing is signed.";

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

    /** A member of {@link Json}. Its home is null if the member is invited. */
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
                        invited ? null : home(member).toString(),
                        member.host(),
                        member.raftPort(),
                        member.peerPort(),
                        member.httpListen().toString(),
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

    public void print(PrintWriter out) {
        printHomes(out);
        List<ScrapeTargets.Target> targets = scrapeTargets();
        if (targets.stream().anyMatch(ScrapeTargets.Target::isOpen)) {
            out.println();
            new ScrapeTargets(List.of(), targets, List.of()).print(out);
        }
        if (invited) {
            out.println();
            out.println(startStep());
            return;
        }
        if (isLocal()) {
            out.println("To run all members in the foreground: "
                    + Remedy.local("cluster run").with(directory));
        } else if (HostScripts.fit(plan) && (shared.isEmpty() || keyImported)) {
            // The script starts the members, which would come before their shares and before Horcrux has stopped.
            out.println("To install and start the members on all hosts at once (PACKAGE is the raftkms .deb or"
                    + " .tar.gz): "
                    + Text.shellWord(directory.resolve(HostScripts.INSTALL))
                    + (plan.relay().isPresent() ? " --relay NODE-HOST" : "") + " PACKAGE");
        }
        printMovingIn(out);
    }

    /** Where the members will serve their metrics. */
    public List<ScrapeTargets.Target> scrapeTargets() {
        return plan.members().stream().map(ScrapeTargets.Target::of).toList();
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
            out.println(evenNumber(plan.members().size()));
        }
        long withKeys = plan.members().stream()
                .filter(member -> !member.id().isWitness())
                .count();
        if (withKeys == 1 && plan.members().size() > 1) {
            out.println(NewClusterReport.ONE_WITH_KEY);
        }
        shared.ifPresent(key -> key.print(plan, out));
        plan.members().forEach(member -> printMember(out, member));
        plan.relayPlan().ifPresent(relay -> {
            out.println();
            printRelayHome(out, relay, directory.resolve(ClusterHomes.RELAY_DIRECTORY));
        });
        Path ca = directory.resolve(ClusterHomes.CA_DIRECTORY);
        out.println();
        out.println("Anyone with the CA key, " + ca.resolve("ca.key") + ", can create new members. Keep " + ca
                + " offline, and never store it on a member.");
        NoiseIdentities.admissions(plan, directory).forEach(node -> out.println(System.lineSeparator() + node.text()));
    }

    private void printMember(PrintWriter out, MemberPlan member) {
        String home = Text.shellWord(home(member));
        String target = copiedHome(member);
        String role = member.id().isWitness() ? "Witness " : "Member ";
        if (!invited) {
            out.println();
        }
        if (SocketAddressText.isLoopback(member.host())) {
            out.println(role + member.id().name() + " on this machine: uses ports " + member.raftPort() + " and "
                    + member.peerPort() + " on loopback" + (invited ? "" : "; leave its home in " + home));
            return;
        }
        out.println(role + member.id().name() + " on " + member.host() + ": open ports " + member.raftPort()
                + " and " + member.peerPort() + " to the other members only"
                + ((plan.relay().isPresent() || plan.chainId() == null)
                                && !member.id().isWitness()
                        ? ", and " + member.peerPort() + " to the relay"
                        : ""));
        if (invited) {
            return;
        }
        out.println("  copy    scp -rp " + home + " "
                + Text.shellWord(SocketAddressText.bracketed(member.host()) + ":" + target));
        out.println("  verify  on that host: chmod -R go= " + target + " && openssl x509 -in " + target
                + "/tls/ca.pem -noout -fingerprint -sha256");
        out.println("          must print " + fingerprint);
        out.println("          " + Remedy.local("config check").with(target + "/raftkms.toml"));
        out.println("  shred   on this machine, once the member is running: find " + home
                + " -type f -exec shred -u {} + && rm -r " + home);
    }

    private void printMovingIn(PrintWriter out) {
        out.println();
        if (plan.chainId() == null) {
            out.println("The cluster has no chain yet. Start the members, and then follow docs/move-in.md.");
            return;
        }
        if (shared.isPresent() && !keyImported) {
            out.println(
                    "To move the validator to this cluster, follow docs/move-in.md or" + " docs/threshold-keys.md.");
            return;
        }
        List<String> preparation = preparation();
        out.println("Prepare the cluster while the validator keeps running:");
        printSteps(out, 1, preparation);
        out.println();
        out.println("Then move the validator. It is down only during these steps:");
        printSteps(out, 1 + preparation.size(), switchOver());
    }

    /** Returns the steps that are safe while the old signer runs: a key signs nothing until it is enrolled. */
    private List<String> preparation() {
        boolean scripts = HostScripts.fit(plan);
        List<String> steps = new ArrayList<>();
        if (!keyImported) {
            steps.add("Copy the node's priv_validator_key.json, or the key file of tmkms, to this machine. Import it:"
                    + plan.withKeys().stream()
                            .map(member -> "\n  "
                                    + Remedy.local("softsign import")
                                            .with(
                                                    "priv_validator_key.json",
                                                    home(member).resolve(plan.keyPath())))
                            .collect(Collectors.joining()));
        }
        // Members and relays dial the node even before the key is enrolled, and then refuse every vote.
        if (plan.relay().isPresent()) {
            steps.add("If the node already uses a remote signer, such as tmkms, do not start the relay yet."
                    + "\nOtherwise the relay can take that signer's place too early."
                    + (scripts ? " Omit --relay from install.sh for now." : ""));
        } else {
            steps.add("If the node already uses a remote signer, such as tmkms, block the members' access to its"
                    + "\nsigner port for now. Otherwise a member can take that signer's place too early.");
        }
        steps.add(startStep());
        MemberPlan first = firstWithKeys();
        steps.add("On member " + first.id().name() + ", check that a member leads, and that all members answer:"
                + "\n  " + Remedy.run("status").at(configuration(first))
                + (scripts ? "\nIf you used install.sh, omit -c and run commands with `sudo -u raftkms`." : ""));
        return steps;
    }

    /** Returns the step that starts the members, with one command for each member. */
    public String startStep() {
        if (invited) {
            return "Invite each member:"
                    + plan.members().stream().map(this::invitation).collect(Collectors.joining());
        }
        return (isLocal()
                        ? "Start the members, each in its own terminal:"
                        : "Copy the homes as shown above, and start each member on its host:")
                + plan.members().stream()
                        .map(member -> "\n  " + Remedy.run("start").at(configuration(member)))
                        .collect(Collectors.joining());
    }

    /** The lines that make one host a member. Key files that a recovery has made travel apart from the invitation. */
    private String invitation(MemberPlan member) {
        String name = member.id().name();
        Remedy invite = Remedy.local("cluster invite").with(name, "--ca", directory.resolve(ClusterHomes.CA_DIRECTORY));
        Path keys = directory.resolve(FirstMembers.keyDirectory(name));
        boolean hasKeys = Files.isDirectory(keys);
        Remedy join = Remedy.local("join");
        if (SocketAddressText.isLoopback(member.host())) {
            return "\n  " + invite + " | " + join.with("--home", home(member)).withIf(hasKeys, "--keys", keys);
        }
        String copy = "\n  scp -rp " + Text.shellWord(keys) + " "
                + Text.shellWord(SocketAddressText.bracketed(member.host()) + ":");
        return (hasKeys ? copy : "") + "\n  " + invite + " | ssh " + member.host() + " sudo "
                + join.withIf(hasKeys, "--keys", keys.getFileName());
    }

    /** Returns the member on which the printed steps run their commands. */
    public MemberPlan firstWithKeys() {
        return plan.withKeys().getFirst();
    }

    private List<String> switchOver() {
        Network network = Network.ofNode(plan.network().network(), plan.chainId());
        MemberPlan first = firstWithKeys();
        Path file = configuration(first);
        boolean relayed = plan.relay().isPresent();
        return List.of(
                "Stop the validator node. If it uses a remote signer, then stop that signer permanently.",
                KeyFileStep.of(network, plan.chainId()) + "\nIn the node's config.toml, set "
                        + network.signerSettingName() + "."
                        + (network.signerList().isPresent()
                                ? " For the rest of that table, see docs/reference/networks.md."
                                : "")
                        + (relayed ? "\nThe relay" : "\nThe members") + " must now be able to reach the node at "
                        + String.join(", ", plan.validators()) + "."
                        + (NoiseIdentities.admissions(plan, directory).isEmpty()
                                ? ""
                                : "\nFor noise://, use the priv_validator_laddr line shown above. That line"
                                        + " contains the members' peer id."),
                (relayed ? "Start the relay, then the node." : "Start the node.")
                        + "\nThe node exits if no signer connects within 3 s. Configure the node's service to"
                        + " restart automatically.",
                "On member " + first.id().name() + ", take the chain over:\n  "
                        + Remedy.run("chain take-over").with(plan.chainId()).at(file));
    }

    /** Prints a numbered list. A step may have several lines. */
    public static void printSteps(PrintWriter out, int firstNumber, List<String> steps) {
        for (int i = 0; i < steps.size(); i++) {
            out.printf("%3s. %s%n", firstNumber + i, steps.get(i).replace("\n", "\n     "));
        }
    }

    /** The member's configuration file, as commands on its host name it. */
    public Path configuration(MemberPlan member) {
        if (invited && !SocketAddressText.isLoopback(member.host())) {
            return Path.of(HomeLayout.PACKAGED_CONFIGURATION);
        }
        Path home = SocketAddressText.isLoopback(member.host()) ? home(member) : Path.of(copiedHome(member));
        return home.resolve(HomeLayout.CONFIGURATION);
    }

    private boolean isLocal() {
        return plan.members().stream().allMatch(member -> SocketAddressText.isLoopback(member.host()));
    }

    private static String copiedHome(MemberPlan member) {
        return "raftkms-" + member.id().name();
    }

    private Path home(MemberPlan member) {
        return directory.resolve(member.id().name());
    }

    /** A sentence for an operator who is about to have an even number of members. */
    public static String evenNumber(int members) {
        return members == 2
                ? "2 members tolerate no more failures than 1: if either stops, nothing is signed until it is back."
                : members + " members tolerate no more failures than " + (members - 1) + ": in both cases, "
                        + (members / 2 - 1) + " may fail.";
    }

    /** Prints what to do with the new home of a relay. */
    public static void printRelayHome(PrintWriter out, RelayPlan plan, Path home) {
        out.println("Relay " + plan.name() + ", for the validator node's host: allow that host to connect to "
                + plan.members().stream().map(SocketAddressText::toString).collect(Collectors.joining(", ")));
        out.println("  copy    scp -rp " + Text.shellWord(home) + " NODE:raftkms-relay");
        out.println("  start   on that host: chmod -R go= raftkms-relay && "
                + Remedy.local("relay").at("raftkms-relay/" + RelayConfiguration.FILE_NAME));
        out.println("          To run it as a service, see docs/other-setups.md");
    }
}
