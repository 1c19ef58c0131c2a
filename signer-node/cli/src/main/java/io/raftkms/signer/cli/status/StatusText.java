package io.raftkms.signer.cli.status;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.FittingShares;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.MemberPlace;
import io.raftkms.signer.admin.report.NotReady;
import io.raftkms.signer.admin.report.RelayReport;
import io.raftkms.signer.admin.report.StoredKeyHolders;
import io.raftkms.signer.admin.report.Tolerance;
import io.raftkms.signer.admin.report.UnusedKey;
import io.raftkms.signer.operator.text.Table;
import io.raftkms.signer.operator.text.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The text of {@code cluster status}.
 *
 * <p>Released copies of {@code upgrade.sh} and of the pods' script read some of it: the first line {@code READY}, the third
 * line, warnings that begin with {@code WARNING: member}, and the table from {@code MEMBER} to the next empty line.
 * {@code upgrade.sh} also reads the line {@code tolerance:}, the lines below it, and {@code answer and fit: too few}.
 */
final class StatusText {
    private StatusText() {}

    /** The whole status. */
    static List<String> of(ClusterReport report) {
        List<String> lines = new ArrayList<>();
        lines.add(report.assessment().unready().map(NotReady::line).orElse("READY"));
        lines.add(report.summary().sentence());
        lines.add(health(report));
        lines.addAll(warnings(report));
        lines.add("");
        List<ChainStatus> chains = report.chains();
        lines.addAll(ChainTable.lines(chains));
        lines.add("");
        lines.add("cluster " + report.clusterId() + ", asked member " + report.self() + ", term " + report.term()
                + ", committed " + report.commitIndex() + ", applied " + report.appliedIndex());
        lines.add("");
        lines.addAll(members(report));
        addPlaces(report, lines);
        lines.add("");
        lines.addAll(links(chains));
        lines.add("");
        lines.addAll(keys(report.keys(), chains));
        addShares(report, lines);
        lines.add("");
        addTolerance(report.tolerance(), lines);
        return lines;
    }

    /** The status of one chain, with its links and keys. */
    static List<String> of(ClusterReport report, ChainStatus chain) {
        List<String> lines = new ArrayList<>(List.of(chain.sentence(), ""));
        lines.addAll(ChainTable.lines(List.of(chain), _ -> List.of()));
        lines.add("");
        lines.addAll(links(List.of(chain)));
        lines.add("");
        lines.addAll(keys(
                report.keys().stream()
                        .filter(key -> key.chainId().equals(chain.chainId()))
                        .toList(),
                List.of(chain)));
        return lines;
    }

    /** {@code HEALTHY: …}, or {@code NOT HEALTHY: CAUSE: COMMAND}. */
    static String health(ClusterReport report) {
        return report.health()
                .fault()
                .map(why -> "NOT HEALTHY: " + why.cause() + ": " + why.next())
                .orElseGet(() -> "HEALTHY: " + report.leader() + " leads, and "
                        + report.answering().size() + " of " + report.members().size() + " members answer"
                        + (isAtRisk(report) ? "; another failure can stop signing" : ""));
    }

    private static boolean isAtRisk(ClusterReport report) {
        return report.answering().size() < report.members().size()
                && report.tolerance().mayFail() == 0;
    }

    /** What needs attention soon, although votes may be signed now. */
    static List<String> warnings(ClusterReport report) {
        List<String> lines = new ArrayList<>();
        // These can be alarms, and top shows only the first lines.
        lines.addAll(report.assessment().commitLines());
        // The leader's own alarm ends with its process. The pause lasts.
        report.keys().stream()
                .filter(key -> key.secondSigner() != null)
                .forEach(key -> lines.add("ALARM: " + MessageCode.COPIED_KEY + " key " + key.address() + " of chain "
                        + key.chainId() + " is paused, because another signer has used it"));
        report.verdict().warnings().forEach(warning -> lines.add("WARNING: " + warning));
        for (ClusterReport.Member member : report.answering()) {
            MemberFacts facts = member.facts();
            String begin = "WARNING: member " + member.name() + ": ";
            if (facts.certificate() != null && facts.certificate().warning() != null) {
                lines.add(begin + facts.certificate().warning());
            }
            if (facts.disk() != null && facts.disk().warning() != null) {
                lines.add(begin + facts.disk().warning());
            }
            facts.warnings().forEach(warning -> lines.add(begin + warning));
        }
        // Enrolled keys that no member signs with. Nothing depends on them.
        for (UnusedKey key : report.unusedKeys()) {
            lines.add("UNUSED: key " + key.address() + " is enrolled on chain " + key.chainId()
                    + ", but no reachable member has it. If the chain has ended or has a new id,"
                    + " retire the key on that chain:");
            lines.add("  " + key.retirement());
        }
        StoredKeyHolders.all(report).stream()
                .filter(key -> !key.used())
                .forEach(key -> lines.add("STORED: no chain uses key " + key.address() + ". "
                        + (key.shared() ? "Its shares are" : "It is") + " kept on " + String.join(", ", key.holders())
                        + " until you run " + Remedy.named("key delete") + " there."));
        return lines;
    }

    static List<String> members(ClusterReport report) {
        Table members =
                new Table("%-10s %-10s %-16s %-8s %-7s %s", "MEMBER", "ROLE", "ADDRESS", "HEARD", "BEHIND", "VERSION");
        for (ClusterReport.Member member : report.members()) {
            MemberFacts facts = member.facts();
            members.row(
                    member.name(),
                    role(member),
                    member.address(),
                    heard(member),
                    member.behind(),
                    facts == null ? null : facts.version());
        }
        for (RelayReport relay : report.relays()) {
            members.row(
                    relay.title(),
                    relay.reachable() ? "relay" : "no answer",
                    relay.address(),
                    relay.heardMs() + " ms",
                    null,
                    relay.version());
        }
        return members.lines();
    }

    private static List<String> links(List<ChainStatus> chains) {
        Table links = new Table(
                "%-10s %-10s %-12s %-12s %-24s %-6s %-8s %-16s %s",
                "LINK OF", "STATE", "CHAIN", "HOST", "VALIDATOR", "FOR", "AWAY", "ASKED", "ERROR");
        for (ChainStatus chain : chains) {
            for (ChainStatus.Link link : chain.links()) {
                links.row(
                        link.holder(),
                        link.state(),
                        chain.chainId(),
                        link.host(),
                        link.validator(),
                        link.sinceSeconds() + " s",
                        away(link),
                        link.lastAsked(),
                        link.lastError());
            }
        }
        return links.lines();
    }

    private static List<String> keys(List<KeyReport> all, List<ChainStatus> chains) {
        Map<List<String>, String> bech32 = new HashMap<>();
        chains.forEach(chain -> chain.addresses().stream()
                .filter(address -> address.bech32() != null)
                .forEach(address -> bech32.put(List.of(chain.chainId(), address.hex()), address.bech32())));
        Table keys = new Table(
                "%-16s %-10s %-41s %-18s %s",
                "KEY OF", "STATE", "ADDRESS", "MARK", bech32.isEmpty() ? "" : "IN EXPLORERS");
        for (KeyReport key : all) {
            String note = key.pausedFrom() == null ? "" : "from height " + key.pausedFrom() + " on";
            String shown = bech32.getOrDefault(List.of(key.chainId(), key.address()), "");
            keys.row(key.chainId(), key.state(), key.address(), Text.mark(key.mark()), (shown + " " + note).strip());
        }
        return keys.lines();
    }

    /** For each threshold key who has which share, and how many more members may fail. */
    private static void addShares(ClusterReport report, List<String> lines) {
        Tolerance tolerance = report.assessment().tolerance();
        for (FittingShares key : report.assessment().keys().shares()) {
            int spare = tolerance.mayFail(key);
            lines.add("key " + key.address() + ": any " + key.threshold()
                    + " shares sign, " + key.fitting().size() + " answer and fit: "
                    + (spare < 0 ? "too few" : spare == 0 ? "no member may fail" : spare + " may fail"));
            for (ClusterReport.Member member : report.answering()) {
                member.facts()
                        .share(key.publicKey())
                        .map(own -> own.index() == 0
                                ? "no share"
                                : "share " + own.index() + ", generation " + own.generation())
                        .ifPresent(share -> lines.add("  " + member.name() + ": " + share));
            }
        }
    }

    private static void addTolerance(Tolerance.Summary tolerance, List<String> lines) {
        lines.add("tolerance: " + tolerance.sentence());
        addNames("needed until the others are back or repaired", tolerance.neededNow(), lines);
        addNames("needed always", tolerance.neededAlways(), lines);
        addNames("needed sites", tolerance.neededSites(), lines);
    }

    private static void addNames(String title, List<String> names, List<String> lines) {
        if (!names.isEmpty()) {
            lines.add("  " + title + ": " + String.join(", ", names));
        }
    }

    private static String role(ClusterReport.Member member) {
        boolean drained = member.facts() != null && member.facts().drained();
        return (member.reachable() ? member.role() + (drained ? ",drain" : "") : "no answer")
                + (member.witness() ? ",witness" : "");
    }

    private static String heard(ClusterReport.Member member) {
        return member.lastHeardMs() == null ? null : member.lastHeardMs() + " ms";
    }

    static String away(ChainStatus.Link link) {
        return link.roundTripMs() == null ? null : String.format(Locale.ROOT, "%.1f ms", link.roundTripMs());
    }

    /** Adds who leads and why, which members never lead, and what differs between members. */
    private static void addPlaces(ClusterReport report, List<String> lines) {
        Map<String, MemberPlace> places = new LinkedHashMap<>();
        for (ClusterReport.Member member : report.answering()) {
            if (member.facts().place() != null) {
                places.put(member.name(), member.facts().place());
            }
        }
        places.forEach((name, place) -> {
            if (place.whyLeader() != null && name.equals(report.leader())) {
                lines.add(name + " leads: " + place.whyLeader());
            }
            if (place.guesses() != null) {
                place.guesses()
                        .forEach(one -> lines.add("votes guessed by " + name + " on chain " + one.chainId() + ": "
                                + one.right() + " right, " + one.late() + " late, " + one.wrong() + " wrong"));
            }
            if (place.neverLeader()) {
                lines.add(name + " leads only if no other member can: never_leader is set in its raftkms.toml");
            }
        });
        Map<String, List<String>> sites = new TreeMap<>();
        places.forEach((name, place) -> {
            if (place.site() != null) {
                sites.computeIfAbsent(place.site(), _ -> new ArrayList<>()).add(name);
            }
        });
        sites.forEach((site, names) -> lines.add("site " + site + ": " + String.join(", ", names)));
        places.forEach((name, place) -> place.drift().forEach(one -> lines.add("on " + name + ": " + one)));
    }
}
