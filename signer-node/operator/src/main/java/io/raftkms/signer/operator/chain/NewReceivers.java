package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.KeyHoldersReport;
import io.raftkms.signer.admin.api.KeyHoldersReport.Holder;
import io.raftkms.signer.admin.api.KeyHoldersRequest;
import io.raftkms.signer.admin.api.KeyHolding;
import io.raftkms.signer.admin.api.KeyPushRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.home.keys.HostKeyFile;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.TerminalQuestion;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * Has the operator confirm receivers before a command needs them, and tells the member of this host. It asks at most
 * one question, and none about a known receiver. It sends no key. Every method fails with {@link CommandException}.
 *
 * @param to fingerprints that the operator has confirmed in advance; if there are any, nothing is asked
 */
public record NewReceivers(MemberConnection connection, PrintWriter err, List<String> to) {
    private static final TerminalQuestion QUESTION = new TerminalQuestion(MessageCode.KEY_PUSH_NOT_CONFIRMED, "--to");

    /** For a new member to start its services, and to learn that it is a voter. */
    private static final Duration STARTING = Duration.ofSeconds(30);

    /** Confirms a running member that is not in the cluster yet. */
    void confirmJoiner(MemberSettings.Member joiner) {
        if (!joiner.id().isWitness()) {
            KeyHoldersRequest request = new KeyHoldersRequest(
                    List.of(),
                    List.of(),
                    new KeyHoldersRequest.Joiner(joiner.id().toString(), joiner.host(), joiner.peerPort()));
            confirm(List.of(await(request, joiner.id().name())));
        }
    }

    /** Confirms a new voter, as soon as it accepts keys. */
    void confirmVoter(String name) {
        confirm(List.of(await(new KeyHoldersRequest(List.of(), List.of()), name)));
    }

    /** Confirms the member whose key share is repaired, if it was invited. */
    public void confirmForRepair(String name) {
        confirmInvited(List.of(name), (_, _) -> true);
    }

    /** Confirms the invited members among the new holders. A share that a member has already identifies its host. */
    public void confirmForResharing(List<String> holders) {
        confirmInvited(holders, (report, one) -> Comparison.isNamed(one, to) || mayLackShare(report.asked(), one));
    }

    /** The report lists no chains from raftkms.toml, so it may say nothing about shares. */
    private static boolean mayLackShare(Holder self, Holder other) {
        List<KeyHolding> own =
                self.holdings().stream().filter(held -> held.index() > 0).toList();
        return own.isEmpty()
                || own.stream()
                        .anyMatch(held -> other.holding(held.address())
                                .filter(share -> share.index() > 0)
                                .isEmpty());
    }

    private void confirmInvited(List<String> names, BiPredicate<KeyHoldersReport, Holder> needed) {
        KeyHoldersReport report;
        try {
            report = connection.call(AdminRoute.KEY_HOLDERS, new KeyHoldersRequest(List.of(), null));
        } catch (CommandException _) {
            // This only saves a refusal. The member itself deals to no invited member that was not confirmed.
            return;
        }
        List<Holder> named = report.holders().stream()
                .filter(one -> names.contains(one.name()) && !one.id().equals(report.self()))
                .toList();
        confirm(named.stream()
                .filter(one -> one.hostFingerprint() != null && needed.test(report, one))
                .toList());
    }

    private Holder await(KeyHoldersRequest request, String name) {
        Poller.Wait wait = connection.poller().start(STARTING);
        while (true) {
            Optional<Holder> found = connection.call(AdminRoute.KEY_HOLDERS, request).holders().stream()
                    .filter(one -> one.name().equals(name))
                    .findFirst();
            Optional<String> obstacle =
                    found.isEmpty() ? Optional.of(name + " is not a voter with keys") : obstacle(found.get());
            if (obstacle.isEmpty()) {
                return found.get();
            }
            if (!wait.again()) {
                throw new CommandException(MessageCode.KEY_NOT_STORED, obstacle.get());
            }
        }
    }

    private static Optional<String> obstacle(Holder one) {
        return Optional.ofNullable(one.unreachable())
                .map(why -> one.name() + " is unreachable: " + why)
                .or(() -> Optional.ofNullable(one.refusal()).map(why -> one.name() + " refuses: " + why));
    }

    private void confirm(List<Holder> receivers) {
        List<Holder> unknown = receivers.stream().filter(one -> !one.known()).toList();
        if (unknown.isEmpty()) {
            return;
        }
        if (to.isEmpty()) {
            ask(unknown);
        } else {
            for (Holder one : unknown) {
                if (!Comparison.isNamed(one, to)) {
                    throw Comparison.unconfirmed(one, to);
                }
            }
        }
        connection.call(
                AdminRoute.PUSH_KEYS,
                new KeyPushRequest(
                        List.of(),
                        unknown.stream().map(Comparison::confirmation).toList()));
    }

    private void ask(List<Holder> unknown) {
        for (Holder one : unknown) {
            err.println(Comparison.warning(one));
            err.println(
                    one.invited()
                            ? HostKeyFile.line(one.name(), one.hostFingerprint())
                            : "Certificate of " + one.name() + " (SHA-256): " + one.fingerprint());
        }
        Comparison.instructions(unknown).forEach(err::println);
        err.flush();
        QUESTION.require("yes", KeyPush.PROMPT, "yes");
    }
}
