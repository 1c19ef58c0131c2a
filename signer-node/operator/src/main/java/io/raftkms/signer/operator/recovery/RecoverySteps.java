package io.raftkms.signer.operator.recovery;

import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.RecoveryRecord;
import io.raftkms.signer.admin.report.OutdatedRelays;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import io.raftkms.signer.operator.init.NewClusterReport;
import io.raftkms.signer.operator.init.ScrapeTargets;
import io.raftkms.signer.operator.relay.RelayMove;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What {@code cluster recover} prints: what it found, for the operator's review, and the remaining steps.
 *
 * @param file where the record was written
 * @param oldMembers all members of the lost cluster
 * @param missingKeys the chains for which the new homes have no key
 * @param waitingRpc with {@code --chain-waits}, the options that name the RPC node; else empty
 */
public record RecoverySteps(
        RecoveryRecord record,
        Path file,
        NewClusterReport homes,
        List<Survivor> survivors,
        List<OldMember> oldMembers,
        List<String> missingKeys,
        String waitingRpc) {

    /** What {@code --json} prints. */
    public record Json(
            String file,
            RecoveryRecord recovery,
            NewClusterReport.Json cluster,
            Map<String, String> relayCommands,
            List<String> missingKeys) {}

    public Json json() {
        return new Json(file.toString(), record, homes.json(), relayCommands(), missingKeys);
    }

    /** By the relay's name, the command that moves it to the new cluster. */
    private Map<String, String> relayCommands() {
        Map<String, String> commands = new TreeMap<>();
        record.admissions()
                .forEach(relay -> commands.put(relay.name(), move(relay.name()).toString()));
        return commands;
    }

    private Remedy move(String relay) {
        return RelayMove.command(
                relay,
                homes.plan().withKeys().stream()
                        .map(member -> SocketAddressText.join(member.host(), member.peerPort()))
                        .toList(),
                List.of(homes.fingerprint()));
    }

    public void print(PrintWriter out) {
        out.println("Recovery of cluster " + record.oldClusterId() + " as " + record.newClusterId());
        for (RecoveryRecord.SourceUsed source : record.sources()) {
            out.println("source   " + source.path() + ": " + source.kind() + " of " + source.member() + ", up to "
                    + source.upTo() + (source.damages().isEmpty() ? "" : ", DAMAGED"));
        }
        record.oldMembers().forEach(member -> out.println("fenced   " + member.member() + ": " + member.how()));
        survivors.forEach(
                old -> out.println("retired  " + old.home() + " can never start again. Keep its key files until"
                        + " every chain signs. The keys of removed chains were not copied."
                        + " If the home is a copy, you must still fence the original."));
        for (RecoveryRecord.LostMark mark : record.unnamedMarks()) {
            out.println("LOST     an unidentified key with the high-water mark " + mark.mark()
                    + " is not recovered (name " + mark.name() + ")");
        }
        record.admissions()
                .forEach(relay -> out.println("relay    " + relay.name() + ": its key " + relay.fingerprint()
                        + " will be admitted, unless you revoke the relay in the new cluster first"));
        out.println();
        new RecoveredChains(
                        record,
                        missingKeys,
                        Optional.ofNullable(homes.plan().chainId()).filter(_ -> !waitingRpc.isEmpty()))
                .print(out);
        out.println();
        homes.printHomes(out);
        out.println();
        out.println("Then:");
        NewClusterReport.printSteps(out, 1, steps());
        printLaterChanges(out);
        new ScrapeTargets(oldMembers.stream().map(this::target).toList(), homes.scrapeTargets(), List.of()).print(out);
        out.println(
                homes.invited()
                        ? "When every chain signs, shred the directories NAME.keys, here and on the hosts, if there are any."
                        : "To run a member as a service, move its home to /var/lib/raftkms, and enable the unit raftkms.");
        out.println("Keep " + file + ": it records who confirmed that each old member is destroyed or fenced.");
    }

    /** No source shows what the lost cluster did after it was written. */
    private void printLaterChanges(PrintWriter out) {
        if (record.definitions().stream().allMatch(ChainDefinition::removed)) {
            return;
        }
        Path configuration = homes.configuration(homes.firstWithKeys());
        out.println("The chains have the nodes and relays that they had when the sources were written.");
        record.admissions()
                .forEach(relay -> out.println("  "
                        + OutdatedRelays.revoke(relay.name()).at(configuration).sentence()));
        out.println("  " + OutdatedRelays.bringIn().at(configuration).sentence()
                + " Once the last step has defined the chains, give them their present nodes with `"
                + Remedy.named("chain set") + "`, and repeat that step.");
    }

    /** Only the home of a survivor shows where an old member served its metrics. */
    private ScrapeTargets.Target target(OldMember old) {
        for (Survivor survivor : survivors) {
            Optional<MemberSettings.Member> self = survivor.configuration()
                    .cluster()
                    .map(ClusterSettings::self)
                    .filter(member -> member.id().toString().equals(old.name()));
            if (self.isPresent()) {
                return new ScrapeTargets.Target(
                        old.shortName(),
                        Optional.of(self.get().host()),
                        Optional.of(survivor.configuration().http().listen()));
            }
        }
        return new ScrapeTargets.Target(
                old.shortName(),
                old.addresses().stream().map(OldMember.PeerAddress::host).findFirst(),
                Optional.empty());
    }

    private List<String> steps() {
        MemberPlan first = homes.firstWithKeys();
        Path configuration = homes.configuration(first);
        List<String> steps = new ArrayList<>(List.of(RecoveryRecord.WARNING, homes.startStep()));
        relayCommands().forEach((relay, command) -> steps.add("On the host of relay " + relay + ": " + command));
        Remedy recover = Remedy.run("state recover").at(configuration);
        if (record.keys().stream().allMatch(key -> key.takeOver() != null)) {
            steps.add("On " + first.id().name() + ", confirm the chains' heights and resume signing: " + recover);
            return steps;
        }
        String chainId = homes.plan().chainId();
        steps.add("On the leader's host, enroll the keys. If the leader is "
                + first.id().name() + ": " + recover);
        steps.add("Point the validator node at the new members"
                + (waitingRpc.isEmpty() ? ", and wait until the chain is above the floor." : "."));
        steps.add(
                chainId == null
                        ? "Resume each chain with the command that the enrollment prints."
                        : Remedy.run("resume").chain(chainId).at(configuration).toString());
        if (!waitingRpc.isEmpty()) {
            steps.add(Remedy.run("state raise")
                            .chain(chainId)
                            .with("--chain-waits")
                            .at(configuration)
                    + waitingRpc);
            steps.add("Restart the validator node.");
        }
        return steps;
    }
}
