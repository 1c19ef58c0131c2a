package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.Diagnoses;
import io.raftkms.signer.admin.report.ClusterReport.Member;
import io.raftkms.signer.admin.report.ReachFacts.Trouble;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Puts together what the members have seen of their connections to each other.
///
/// When the failed probe of a member counts:
///
/// | if                                                | it counts                   |
/// |---------------------------------------------------|-----------------------------|
/// | the member does not answer the one that was asked | always                      |
/// | the probe has failed only once                    | not yet                     |
/// | the port was opened after the probe               | no longer                   |
/// | the port is not open yet                          | unless it only looks closed |
@NullMarked
public final class Connections {
    /** The facts of two members in one report can be this far apart. */
    private static final long SKEW_MS = 3000;

    /** The same for the facts of one member, and for a call that was under way when a process ended. */
    private static final long LATE_MS = 1000;

    /** Running members call each other every two seconds. */
    private static final long RECENT_MS = 6000;

    /** The hello and the start of Raft take this long on a busy host. */
    private static final long START_MS = 30_000;

    private final String self;
    private final List<Member> members;

    /** @param self the member that was asked */
    public Connections(String self, List<Member> members) {
        this.self = self;
        this.members =
                members.stream().sorted(Comparator.comparing(Member::name)).toList();
    }

    /** Whether the member answers, or someone has heard from it since it stopped answering the asked member. */
    public boolean runs(String name) {
        Optional<Member> member = named(name);
        if (member.filter(one -> one.facts() != null).isPresent()) {
            return true;
        }
        long silentMs = named(self).stream()
                .flatMap(own -> troubles(own, name))
                .mapToLong(Trouble::sinceMs)
                .findFirst()
                .orElse(0);
        return member.map(Member::lastHeardMs)
                        .filter(heard -> heard < Math.min(RECENT_MS, silentMs - LATE_MS))
                        .isPresent()
                || members.stream()
                        .anyMatch(other -> reach(other)
                                .map(facts -> facts.heardMs().get(name))
                                .filter(heard -> heard
                                        < Math.min(
                                                RECENT_MS,
                                                silentMs - (other.name().equals(self) ? LATE_MS : SKEW_MS)))
                                .isPresent());
    }

    /** Whether the member says that its host has no processor time left. */
    boolean isStarved(String name) {
        return named(name)
                .flatMap(Connections::reach)
                .filter(ReachFacts::starved)
                .isPresent();
    }

    /** For time-outs that no probe explains: puts the load of every starved host before this advice. */
    Advice loadFirst(Advice otherwise) {
        return Diagnoses.loadFirst(
                members.stream().map(Member::name).filter(this::isStarved).toList(), otherwise);
    }

    /** Whether the member has only just opened its ports, and no connection of it is known to fail. */
    boolean isStarting(String name) {
        return around(name).isEmpty() && isYoung(name);
    }

    /** Whether the asked member has only just opened its ports, and no known fault keeps it from a leader. */
    public boolean awaitsLeader() {
        long absent = members.stream()
                .filter(one -> one.facts() == null && !to(one).isEmpty())
                .count();
        return isYoung(self)
                && 2 * absent < members.size()
                && named(self).filter(own -> to(own).isEmpty()).isPresent();
    }

    /** The Raft port opens only after the hello, for which a member may have waited for long. */
    boolean isYoung(String name) {
        return named(name)
                .flatMap(Connections::reach)
                .filter(own -> Objects.requireNonNullElse(own.raftOpenMs(), own.peerOpenMs()) < START_MS)
                .isPresent();
    }

    /** Whether the member has opened its Raft port; empty if it does not answer. */
    public Optional<Boolean> hasStartedRaft(String name) {
        return named(name).flatMap(Connections::reach).map(facts -> facts.raftOpenMs() != null);
    }

    /**
     * Present while a member is not known to answer the Raft calls of another member, although both answer for their
     * status. After a start, this lasts until the first call has succeeded.
     */
    public Optional<Problem> unproven() {
        List<String> links = members.stream()
                .flatMap(caller -> reach(caller).stream()
                        .flatMap(facts -> facts.unreached().stream())
                        .flatMap(name -> named(name).stream())
                        .filter(target -> target.facts() != null)
                        .map(target -> caller.name() + " to " + target.name() + " (" + target.address() + ")"))
                .toList();
        return links.isEmpty()
                ? Optional.empty()
                : Optional.of(ProblemKind.CONNECTION.seen(
                        "calls to the Raft port do not succeed yet from " + String.join(", from ", links),
                        "try again in a few seconds. If this persists, test the connections on each member" + " with: ",
                        Remedy.run("doctor").asOptional()));
    }

    /** Sets of these members in which all can call each other over Raft. Every largest such set is among them. */
    Set<List<String>> raftGroups(List<String> names) {
        Set<List<String>> groups = new LinkedHashSet<>(List.of(names));
        for (Member caller : members) {
            for (String target : unreachedBy(caller)) {
                List<String> ends = List.of(caller.name(), target);
                for (List<String> group : List.copyOf(groups)) {
                    if (group.containsAll(ends)) {
                        groups.remove(group);
                        ends.forEach(end -> groups.add(
                                group.stream().filter(name -> !name.equals(end)).toList()));
                    }
                }
            }
        }
        return groups;
    }

    /** Only a probe of the port shows that another member answers there. */
    private List<String> unreachedBy(Member caller) {
        List<String> reported = reach(caller).map(ReachFacts::unreached).orElse(List.of());
        return members.stream()
                .filter(target -> reported.contains(target.name())
                        || seen(target).stream()
                                .anyMatch(one -> one.from().equals(caller.name())
                                        && one.to().raft()
                                        && !one.connected()))
                .map(Member::name)
                .toList();
    }

    /** The faults of the connections to one member. */
    Diagnoses to(Member target) {
        return judged(seen(target));
    }

    /** The faults of the connections from and to one member. */
    Diagnoses around(String name) {
        return judged(members.stream()
                .flatMap(target -> seen(target).stream()
                        .filter(one -> target.name().equals(name) || one.from().equals(name)))
                .toList());
    }

    /** The members that do not answer, and show no sign of life. */
    List<String> missing() {
        return members.stream()
                .map(Member::name)
                .filter(name -> !runs(name))
                .sorted()
                .toList();
    }

    /** Adds every fault to the cause. Without any fault or missing member, only a starved host changes the advice. */
    Problem explain(Problem why) {
        Diagnoses all =
                judged(members.stream().flatMap(target -> seen(target).stream()).toList());
        List<String> unexplained = missing().stream()
                .filter(name -> named(name).map(this::to).orElseThrow().isEmpty())
                .toList();
        if (all.isEmpty()) {
            return why.with(loadFirst(unexplained.isEmpty() ? why.advice() : unprobed(unexplained)));
        }
        return why.and(
                "; " + all.sentence(),
                unexplained.isEmpty() ? all.advice() : Advice.of(all.advice(), ". Also: ", unprobed(unexplained)));
    }

    /** For the first seconds of a silence. */
    static Advice unprobed(List<String> silent) {
        return Advice.of(
                        "if " + String.join(" or ", silent)
                                + " is starting, wait. If it is stopped, start it on its host (systemctl start raftkms, or ",
                        Remedy.run("start").asOptional(),
                        " as the member's user). Otherwise, test the connections with: ",
                        Remedy.run("doctor").asOptional())
                .then(silent.stream().map(Remedy::startMember).toList());
    }

    private Diagnoses judged(List<ConnectionDiagnosis> seen) {
        return new Diagnoses(seen, port -> port.member().filter(this::runs).isPresent(), this::isStarved);
    }

    private List<ConnectionDiagnosis> seen(Member target) {
        List<ConnectionDiagnosis> seen = new ArrayList<>();
        for (Member caller : members) {
            troubles(caller, target.name())
                    .forEach(trouble -> trouble.ports().stream()
                            .flatMap(port -> port.diagnosis(caller.name(), Optional.of(target.name())).stream())
                            .filter(one -> target.facts() == null || holds(target, trouble, one))
                            .forEach(seen::add));
        }
        return seen;
    }

    private boolean holds(Member answering, Trouble trouble, ConnectionDiagnosis seen) {
        // The asked member collects its own facts before this answer arrives.
        boolean disproved = seen.from().equals(self) && trouble.ports().stream().anyMatch(port -> !port.raft());
        return trouble.repeated()
                && !disproved
                && reach(answering)
                        .flatMap(own -> Optional.ofNullable(
                                seen.to().raft() ? own.raftOpenMs() : Long.valueOf(own.peerOpenMs())))
                        .map(openMs -> trouble.probedMs() + SKEW_MS < openMs)
                        .orElse(!seen.stage().looksClosed());
    }

    private static Stream<Trouble> troubles(Member caller, String target) {
        return reach(caller).stream()
                .flatMap(facts -> facts.troubles().stream())
                .filter(trouble -> target.equals(trouble.member()));
    }

    private static Optional<ReachFacts> reach(Member member) {
        return Optional.ofNullable(member.facts()).map(MemberFacts::reach);
    }

    private Optional<Member> named(String name) {
        return members.stream().filter(one -> one.name().equals(name)).findFirst();
    }

    /** The site drill that runs, as the first member that knows of it reports it. */
    Optional<MemberFacts.Drill> drill() {
        return members.stream()
                .filter(member -> member.facts() != null && member.facts().drill() != null)
                .map(member -> member.facts().drill())
                .findFirst();
    }
}
