package io.raftkms.signer.operator.cluster;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.signer.admin.api.GroupReport;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.KeyTable;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.homes.HomeLayout;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Watches the shares for a limited time after a change of membership, and prints their {@link ShareOutlook}. The change is
 * made by then, so nothing here fails the command.
 */
final class ShareFollowUp {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final MemberConnection connection;
    private final ClusterReport before;
    private final KeyTable sharesBefore;
    private final PrintWriter out;

    /** @param before the status before the change */
    ShareFollowUp(MemberConnection connection, ClusterReport before, PrintWriter out) {
        this.connection = connection;
        this.before = before;
        this.sharesBefore = before.assessment().keys();
        this.out = out;
    }

    /** A member that has just caught up can be slow to answer, and the advice depends on its answer. */
    void afterAdding(String name, GroupReport change) {
        List<String> running = Stream.concat(
                        Stream.of(name), before.answering().stream().map(ClusterReport.Member::name))
                .toList();
        follow(change, outlook -> outlook.knowsSharesOf(running), ShareOutlook::guarantees);
    }

    void afterRemoving(String name, GroupReport change) {
        if (before.members().stream().anyMatch(one -> one.name().equals(name) && (one.witness() || one.listener()))) {
            follow(change, _ -> true, ShareOutlook::guarantees);
            return;
        }
        follow(
                change,
                outlook -> outlook.isSettled(name, sharesBefore),
                outlook -> Stream.concat(
                                outlook.guarantees().stream(), outlook.removedShare(name, sharesBefore).stream())
                        .toList());
    }

    private void follow(
            GroupReport change, Predicate<ShareOutlook> settled, Function<ShareOutlook, List<String>> text) {
        if (sharesBefore.shares().isEmpty()) {
            return;
        }
        await(change, settled)
                .map(text)
                .orElse(List.of("WARNING: this member cannot determine the state of the shares."
                        + " Repeat the command on another member."))
                .forEach(out::println);
        out.flush();
    }

    /** A follower learns of a change a moment later, and a removed member gets no more answers. */
    private static boolean shows(ClusterReport now, GroupReport change) {
        List<String> voters =
                now.voters().stream().map(ClusterReport.Member::name).sorted().toList();
        return voters.equals(change.voters())
                && (voters.contains(now.self()) || change.listeners().contains(now.self()));
    }

    /** Empty if the member that is asked has exited, or does not know of the change. */
    private Optional<ShareOutlook> await(GroupReport change, Predicate<ShareOutlook> settled) {
        Configuration own = connection.configuration();
        String file =
                own.isKeyless() ? HomeLayout.PACKAGED_CONFIGURATION : own.file().toString();
        Poller.Wait wait = connection.poller().start(LIMIT);
        try {
            Optional<ShareOutlook> outlook;
            do {
                outlook = Optional.of(connection.status())
                        .filter(now -> shows(now, change))
                        .map(now -> new ShareOutlook(now, file));
            } while (outlook.filter(settled).isEmpty() && wait.again());
            return outlook;
        } catch (CommandException _) {
            return Optional.empty();
        }
    }
}
