package io.raftkms.signer.operator.init;

import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import io.raftkms.signer.operator.text.Table;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * What a change of members means for Prometheus. A forgotten target raises a false alert, and a missing target leaves a
 * member unwatched. Only a member itself knows its HTTP address, so the address of a lost member is at most a guess, and
 * is printed as one.
 *
 * @param staying the members that were there before, and still are
 */
@NullMarked
public record ScrapeTargets(List<Target> removed, List<Target> added, List<Target> staying) {
    /**
     * One member.
     *
     * @param host where the other members reach it; empty if that is not known
     * @param listen where its HTTP server listens; empty if that is not known
     */
    public record Target(String member, Optional<String> host, Optional<SocketAddressText> listen) {
        public static Target of(MemberPlan plan) {
            return new Target(plan.id().name(), Optional.of(plan.host()), Optional.of(plan.httpListen()));
        }

        /** The address for Prometheus. */
        Optional<SocketAddressText> address() {
            return listen.flatMap(at -> SocketAddressText.isEveryAddress(at.host())
                    ? host.map(name -> new SocketAddressText(name, at.port()))
                    : Optional.of(at));
        }

        /** Whether other hosts can reach the HTTP server. */
        boolean isOpen() {
            return listen.filter(at -> !at.loopback()).isPresent();
        }

        private boolean isSame(Target other) {
            return address().isPresent() && address().equals(other.address()) && (isOpen() || host.equals(other.host));
        }

        private String name() {
            return "member " + member
                    + host.filter(name -> !isOpen() && !SocketAddressText.isLoopback(name))
                            .map(name -> (listen.isPresent() ? ", only from its host " : " on ") + name)
                            .orElse("");
        }
    }

    /** Prints one row for each target. */
    public void print(PrintWriter out) {
        Table table = new Table("  %-6s  %-1s  %s");
        for (Target old : removed) {
            if (added.stream().noneMatch(old::isSame)) {
                table.row("remove", old.address().map(Object::toString).orElse("?"), old.name() + remark(old));
            }
        }
        for (Target fresh : added) {
            table.row(
                    removed.stream().anyMatch(fresh::isSame) ? "keep" : "add",
                    fresh.address().map(Object::toString).orElse("?"),
                    fresh.name() + remark(fresh));
        }
        out.println("If Prometheus monitors the cluster, update its scrape targets:");
        table.print(out);
        if (added.stream().anyMatch(Target::isOpen)) {
            out.println("These addresses have no authentication. In the firewall, open them only to Prometheus.");
        }
        out.flush();
    }

    private String remark(Target target) {
        if (target.address().isPresent()) {
            return "";
        }
        Optional<SocketAddressText> guess = guess(target);
        Optional<Target> heir = added.stream()
                .filter(fresh -> guess.isPresent() && fresh.address().equals(guess))
                .findFirst();
        return "; its HTTP address is not known"
                + heir.map(fresh -> ". If it is the same as that of " + fresh.member() + ", keep the target")
                        .or(() -> guess.map(at -> ". If it is set up like the other members, the target is " + at))
                        .orElse("");
    }

    /** Present if the members that are known agree on a port that is open, and each had a host to itself. */
    private Optional<SocketAddressText> guess(Target target) {
        List<Target> before = Stream.concat(removed.stream(), staying.stream()).toList();
        List<Target> known =
                before.stream().filter(one -> one.address().isPresent()).toList();
        List<Integer> ports = known.stream()
                .flatMap(one -> one.address().stream())
                .map(SocketAddressText::port)
                .distinct()
                .toList();
        boolean alike = ports.size() == 1
                && known.stream().allMatch(Target::isOpen)
                && before.stream()
                        .noneMatch(one -> !one.equals(target) && one.host().equals(target.host()));
        return target.host().filter(_ -> alike).map(host -> new SocketAddressText(host, ports.getFirst()));
    }
}
