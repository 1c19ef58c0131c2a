package io.raftkms.signer.operator.state;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.RecoveryRecord;
import io.raftkms.signer.admin.api.RemedyReport;
import io.raftkms.signer.admin.api.ReturnReport;
import io.raftkms.signer.admin.api.ReturnReport.Chain;
import io.raftkms.signer.admin.api.ReturnRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.ConfigurationPaths;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.TerminalQuestion;
import io.raftkms.signer.operator.text.Table;
import io.raftkms.signer.operator.text.Text;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The dialogue of {@code state recover}: lets the leader read the chains, asks the operator, and passes the answers on. */
public final class ChainReturn {
    private static final TerminalQuestion QUESTION = new TerminalQuestion(MessageCode.RECOVERY_NOT_FENCED, "--yes");
    private static final Duration CALL = Duration.ofSeconds(60);
    /** For a relay that was admitted a moment ago, and for a node that starts once its signer has connected. */
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private static final Duration BETWEEN_READS = Duration.ofMillis(500);

    private final MemberConnection connection;
    private final RecoveryRecord record;
    private final ReturnRequest wanted;
    private final boolean yes;
    private final PrintWriter err;
    private final Map<String, Long> givenHeights;
    /** By chain id, the leader's last answer for each key. */
    private final Map<String, List<Chain>> answers = new TreeMap<>();

    /** @param yes whether the operator has confirmed the heights and the fencing in advance */
    public ChainReturn(
            MemberConnection connection, RecoveryRecord record, ReturnRequest wanted, boolean yes, PrintWriter err) {
        this.connection = connection;
        this.record = record;
        this.wanted = wanted;
        this.yes = yes;
        this.err = err;
        this.givenHeights = new HashMap<>(wanted.givenHeights());
    }

    public List<Chain> run() throws InterruptedException {
        call(wanted.chains(), Map.of());
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        if (!ids(Chain::mayPass).isEmpty()) {
            err.println("Waiting up to " + PATIENCE.toSeconds() + " s for the RPC of "
                    + Text.counted(ids(Chain::mayPass).size(), "chain") + ".");
            err.flush();
        }
        while (!ids(Chain::mayPass).isEmpty() && System.nanoTime() - deadline < 0) {
            if (yes) {
                confirm();
            }
            TimeUnit.MILLISECONDS.sleep(BETWEEN_READS.toMillis());
            call(ids(Chain::mayPass), Map.of());
        }
        confirm();
        if (!yes && System.console() != null) {
            askForHeights();
            confirm();
        }
        new RecoveredRelays(connection, record).absent().forEach(err::println);
        err.flush();
        return lines(chain -> true);
    }

    private void confirm() {
        List<Chain> asked = lines(chain -> chain.outcome().equals(ReturnReport.ASKED));
        if (asked.isEmpty()) {
            return;
        }
        asked.stream()
                .filter(chain -> chain.reason() != null)
                .forEach(chain -> err.println("warning: " + chain.chainId() + ": " + chain.reason()));
        err.flush();
        if (!yes) {
            Table table = new Table("%-5s  %8s  %12s", "chain", "old data", "newest block");
            asked.forEach(chain -> table.row(chain.chainId(), chain.oldHeight(), chain.height()));
            table.print(err);
            err.println("Compare these blocks with a block explorer. Each key will sign only above its chain's block.");
            record.oldMembers().forEach(member -> err.println("fenced " + member.member() + ": " + member.how()));
            new RecoveredRelays(connection, record).review().forEach(err::println);
            err.println(RecoveryRecord.WARNING);
            if (wanted.chainWaits()) {
                err.println(
                        "You also guarantee that the chain is halted, and that the old data or a node that was read has the"
                                + " key's last vote. Otherwise the key can double-sign.");
            }
            err.flush();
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
            err.println(chain.chainId() + ": " + chain.reason());
            if (wanted.chainWaits()) {
                err.println("Give the height only if that node is lost for good, and you know what the key has signed."
                        + " Otherwise the key can double-sign.");
            }
            err.flush();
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

    public static void print(List<Chain> chains, PrintWriter out) {
        Table table = new Table("%-5s  %8s  %5s  %s", "chain", "old data", "floor", "key");
        chains.forEach(chain -> table.row(chain.chainId(), chain.oldHeight(), chain.height(), chain.outcome()));
        table.print(out);
        chains.stream()
                .filter(chain -> chain.reason() != null)
                .forEach(chain -> out.println((chain.code() == null ? "" : chain.code() + " ") + chain.chainId() + ": "
                        + chain.reason() + "." + (chain.next() == null ? "" : " " + chain.next())));
        if (chains.stream().anyMatch(chain -> chain.outcome().equals(ReturnReport.RESUMED))) {
            out.println("A resumed key signs after about three new blocks.");
        }
        if (chains.stream()
                .anyMatch(
                        chain -> List.of(ReturnReport.DOWN, ReturnReport.ASKED).contains(chain.outcome()))) {
            out.println("Not every chain has returned. You can repeat this command at any time.");
        }
    }
}
