package io.raftkms.signer.operator.state;

import io.raftkms.consensus.Terminal;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.KeyFloor;
import io.raftkms.signer.admin.api.RecoverReport;
import io.raftkms.signer.admin.api.RecoverRequest;
import io.raftkms.signer.admin.api.RecoveryRecord;
import io.raftkms.signer.admin.api.RelayDefinition;
import io.raftkms.signer.admin.api.RelaysReport;
import io.raftkms.signer.admin.api.RemedyReport;
import io.raftkms.signer.admin.api.ReturnReport;
import io.raftkms.signer.admin.api.ReturnReport.Chain;
import io.raftkms.signer.admin.api.ReturnRequest;
import io.raftkms.signer.admin.api.SigningTwice;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.admin.report.ConfigurationPaths;
import io.raftkms.signer.admin.report.OutdatedRelays;
import io.raftkms.signer.admin.report.RelayReport;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.TerminalQuestion;
import io.raftkms.signer.operator.text.Table;
import io.raftkms.signer.operator.text.Text;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Brings the chains of a lost cluster back: defines them, and enrolls the keys that have a margin. For the other keys it lets
 * the leader read the chains, asks the operator, and passes the answers on.
 */
public final class StateRecovery {
    private static final TerminalQuestion QUESTION = new TerminalQuestion(MessageCode.RECOVERY_NOT_FENCED, "--yes");
    private static final Duration CALL = Duration.ofSeconds(60);
    /** For a relay that was admitted a moment ago, and for a node that starts once its signer has connected. */
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private static final Duration BETWEEN_READS = Duration.ofMillis(500);

    /** Number of keys in one call, well below the limit for its body. */
    private static final int AT_ONCE = 200;

    /**
     * @param keys those with a margin
     * @param chains the others
     * @param defined whether the cluster has a definition of each chain now
     */
    public record Outcome(List<RecoverReport.Key> keys, List<Chain> chains, boolean defined) {}

    private final MemberConnection connection;
    private final RecoveryRecord record;
    private final ReturnRequest wanted;
    private final boolean yes;
    private final PrintWriter err;
    private final Map<String, Long> givenHeights;
    /** By chain id, the leader's last answer for each key. */
    private final Map<String, List<Chain>> answers = new TreeMap<>();

    /** @param yes whether the operator has confirmed the heights and the fencing in advance */
    public StateRecovery(
            MemberConnection connection, RecoveryRecord record, ReturnRequest wanted, boolean yes, PrintWriter err) {
        this.connection = connection;
        this.record = record;
        this.wanted = wanted;
        this.yes = yes;
        this.err = err;
        this.givenHeights = new HashMap<>(wanted.givenHeights());
    }

    /** @param file of the record, for the advice to run the command on the leader */
    public Outcome run(List<KeyFloor> selected, Path file) {
        List<KeyFloor> withMargin =
                selected.stream().filter(key -> key.takeOver() == null).toList();
        if (withMargin.isEmpty()) {
            record.requireFor(connection.awaitLeader().clusterId());
        } else {
            // Without keys, this call only checks that the record is for this cluster, and that its leader is reached.
            enrol(List.of(), file);
        }
        boolean defined = (record.definitions().isEmpty() && wanted.chains().isEmpty())
                || InheritedChains.ofRecovery(connection, record, this::say);
        List<RecoverReport.Key> keys = new ArrayList<>();
        for (int from = 0; from < withMargin.size(); from += AT_ONCE) {
            keys.addAll(enrol(withMargin.subList(from, Math.min(from + AT_ONCE, withMargin.size())), file));
        }
        return new Outcome(keys, returnChains(), defined);
    }

    private List<RecoverReport.Key> enrol(List<KeyFloor> keys, Path file) {
        RecoverRequest request = new RecoverRequest(
                record.newClusterId(), keys.stream().map(KeyFloor::enrolment).toList());
        Remedy same = Remedy.run("state recover").with(file);
        return connection.onLeader(AdminRoute.RECOVER, request, CALL, same).keys();
    }

    private void say(String line) {
        err.println(line);
        err.flush();
    }

    private List<Chain> returnChains() {
        call(wanted.chains(), Map.of());
        Poller.Wait wait = connection.poller().start(PATIENCE);
        if (!ids(Chain::mayPass).isEmpty()) {
            say("Waiting up to " + PATIENCE.toSeconds() + " s for the RPC of "
                    + Text.counted(ids(Chain::mayPass).size(), "chain") + ".");
        }
        while (!ids(Chain::mayPass).isEmpty() && !wait.isOver()) {
            if (yes) {
                confirm();
            }
            connection.poller().pause(BETWEEN_READS);
            call(ids(Chain::mayPass), Map.of());
        }
        confirm();
        if (!yes && Terminal.isPresent()) {
            askForHeights();
            confirm();
        }
        absentRelays().forEach(this::say);
        return lines(_ -> true);
    }

    private void confirm() {
        List<Chain> asked = lines(chain -> chain.outcome().equals(ReturnReport.ASKED));
        if (asked.isEmpty()) {
            return;
        }
        asked.stream()
                .filter(chain -> chain.reason() != null)
                .forEach(chain -> say("warning: " + chain.chainId() + ": " + chain.reason()));
        if (!yes) {
            Table table = new Table("%-5s  %8s  %12s", "chain", "old data", "newest block");
            asked.forEach(chain -> table.row(chain.chainId(), chain.oldHeight(), chain.height()));
            table.print(err);
            say("Compare these blocks with a block explorer. Each key will sign only above its chain's block.");
            record.oldMembers().forEach(member -> say("fenced " + member.member() + ": " + member.how()));
            admittedRelays().forEach(this::say);
            say(RecoveryRecord.WARNING);
            say(
                    "If a chain was rolled back, its key may have signed above that block, and can sign those heights twice. "
                            + SigningTwice.SLASHING);
            if (wanted.chainWaits()) {
                say("You also guarantee that the chain is halted, and that the old data or a node that was read has the"
                        + " key's last vote. Otherwise the key can double-sign.");
            }
            QUESTION.require(
                    "fenced",
                    "Type \"fenced\" if the heights are right and every old member is fenced: ",
                    "\"fenced\"");
        }
        Map<String, Long> heights = asked.stream().collect(Collectors.toMap(Chain::chainId, Chain::height, Math::max));
        call(List.copyOf(heights.keySet()), heights);
    }

    private void askForHeights() {
        List<String> typed = new ArrayList<>();
        for (Chain chain : lines(line -> MessageCode.WATCH_NOT_DONE.code().equals(line.code()))) {
            // On a halted chain, the height overrides a check. Only the option is deliberate enough for that.
            if (wanted.chainWaits()) {
                continue;
            }
            say(chain.chainId() + ": " + chain.reason());
            String height;
            do {
                height = QUESTION.ask("Newest block of " + chain.chainId() + " in a block explorer (Enter to skip): ");
            } while (!height.matches("[0-9]{0,18}"));
            if (!height.isEmpty()) {
                givenHeights.put(chain.chainId(), Long.valueOf(height));
                typed.add(chain.chainId());
            }
        }
        call(typed, Map.of());
    }

    private void call(List<String> chains, Map<String, Long> confirmed) {
        if (!chains.isEmpty()) {
            ReturnReport report = connection.onLeader(
                    AdminRoute.RETURN_CHAINS,
                    new ReturnRequest(
                            chains, givenHeights, confirmed, wanted.chainWaits(), wanted.rpc(), wanted.rpcCa()),
                    CALL,
                    Remedy.run("state recover"));
            answers.putAll(
                    report.chains().stream().map(this::withOwnFile).collect(Collectors.groupingBy(Chain::chainId)));
        }
    }

    private Chain withOwnFile(Chain chain) {
        String file = connection.configuration().file().toString();
        Advice advice = RemedyReport.advice(chain.next(), chain.remedies()).at(file);
        return new Chain(
                chain.chainId(),
                chain.publicKey(),
                chain.outcome(),
                chain.oldHeight(),
                chain.height(),
                chain.mayPass(),
                chain.code(),
                chain.reason(),
                chain.next() == null ? null : ConfigurationPaths.fill(chain.next(), file),
                RemedyReport.of(advice));
    }

    private List<Chain> lines(Predicate<Chain> which) {
        return answers.values().stream().flatMap(List::stream).filter(which).toList();
    }

    private List<String> ids(Predicate<Chain> which) {
        return lines(which).stream().map(Chain::chainId).distinct().toList();
    }

    /** The old data may lack a revocation, so the operator reviews the admitted relays before a key signs for them. */
    private List<String> admittedRelays() {
        List<RelayDefinition> admitted = record.admissions().isEmpty()
                ? List.of()
                : connection.get(AdminRoute.RELAYS).admitted();
        return admitted.stream()
                .map(relay -> "relay " + relay.name() + " (key " + relay.fingerprint() + ") gets signatures. "
                        + sentence(OutdatedRelays.revoke(relay.name())))
                .toList();
    }

    /** The steps for the relays that a chain names, and that no member hears. The old data may lack a later move of a node. */
    private List<String> absentRelays() {
        Set<String> names = new TreeSet<>();
        connection.get(AdminRoute.DEFINITIONS).chains().stream()
                .filter(chain -> !chain.removed())
                .forEach(chain -> chain.relays().forEach(node -> names.add(node.relay())));
        if (!names.isEmpty()) {
            connection.status().relays().stream()
                    .filter(RelayReport::reachable)
                    .forEach(relay -> names.remove(relay.name()));
        }
        if (names.isEmpty()) {
            return List.of();
        }
        RelaysReport cluster = connection.get(AdminRoute.RELAYS);
        List<String> lines = new ArrayList<>();
        lines.add("These relays have not connected yet: " + String.join(", ", names)
                + ". A relay connects only after you have moved it to this cluster.");
        lines.add("  " + sentence(OutdatedRelays.bringIn()));
        for (String name : names) {
            lines.add("  " + sentence(OutdatedRelays.replace(name)));
            if (cluster.admits(name)) {
                lines.add("  " + sentence(OutdatedRelays.revoke(name)));
            }
        }
        return lines;
    }

    private String sentence(Advice advice) {
        return advice.at(connection.configuration().file()).sentence();
    }
}
