package io.raftkms.signer.admin.report;

import io.raftkms.consensus.Silence;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The limits of a site drill, and whether the cluster can sign without a site. */
@NullMarked
public final class SiteLoss {
    public static final long FEWEST_SECONDS = 5;

    public static final long MOST_SECONDS = Silence.LONGEST.toSeconds();

    /** From the call that begins a drill to the silence, so that the answer to that call still leaves. */
    public static final Duration LEAD = Duration.ofMillis(250);

    private SiteLoss() {}

    /**
     * The names of a site's members, if the cluster can sign without them.
     *
     * @throws CommandException {@code DRILL_REFUSED}
     */
    public static List<String> membersToTakeAway(ClusterReport report, String site) {
        for (ClusterReport.Member one : report.members()) {
            if (one.facts() == null) {
                throw new CommandException(MessageCode.DRILL_REFUSED, "member " + one.name() + " does not answer");
            }
            if (one.facts().drill() != null) {
                throw refused("another drill is running: " + one.facts().drill().sentence(), "wait for it to finish");
            }
        }
        List<ClusterReport.Member> away = report.members().stream()
                .filter(one -> site.equals(one.facts().site()))
                .toList();
        if (away.isEmpty()) {
            String sites = report.members().stream()
                    .map(one -> one.name() + ": "
                            + Objects.requireNonNullElse(one.facts().site(), "none"))
                    .collect(Collectors.joining(", "));
            throw refused(
                    "no member is in site " + site + "; the known sites are " + sites,
                    "on each member, set site in the member's own [[cluster.member]] table, and run "
                            + Remedy.named("reload"));
        }

        List<String> names = away.stream().map(ClusterReport.Member::name).toList();
        Tolerance tolerance = report.assessment().tolerance();
        List<Tolerance.Need> unmet = tolerance.mayFail() < 0 ? List.of(tolerance.tightest()) : tolerance.without(names);
        if (!unmet.isEmpty()) {
            throw refused(
                    "without site " + site + ", signing would stop: "
                            + unmet.getFirst().sentence(),
                    "this cluster would not survive the loss of that site. Spread the members over three sites,"
                            + " and give the key or a key share to more members in other sites");
        }
        return names;
    }

    public static CommandException refused(String why, String toDo) {
        return new CommandException(MessageCode.DRILL_REFUSED, why, toDo);
    }
}
