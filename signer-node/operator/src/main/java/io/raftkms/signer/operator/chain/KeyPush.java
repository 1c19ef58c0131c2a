package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.KeyHoldersReport;
import io.raftkms.signer.admin.api.KeyHoldersReport.Holder;
import io.raftkms.signer.admin.api.KeyHoldersRequest;
import io.raftkms.signer.admin.api.KeyPayload;
import io.raftkms.signer.admin.api.KeyPushRequest;
import io.raftkms.signer.admin.api.KeyPushRequest.Confirmation;
import io.raftkms.signer.admin.api.KeyPushRequest.Delivery;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.chain.PushPlan.Item;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.TerminalQuestion;
import io.raftkms.signer.operator.text.Table;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Pushes keys through the member of this host: lists the receivers with their fingerprints, asks the operator, and has the
 * member send the keys. Every method fails with {@link CommandException}, and can then be repeated.
 *
 * @param err for the list of receivers
 * @param yes whether the operator has confirmed in advance the receivers that the member knows
 * @param to fingerprints of the other receivers that the operator has confirmed in advance
 */
public record KeyPush(MemberConnection connection, PrintWriter err, boolean yes, List<String> to, SecureRandom random) {
    private static final TerminalQuestion QUESTION = new TerminalQuestion(MessageCode.KEY_PUSH_NOT_CONFIRMED, "--yes");
    static final String PROMPT = "Type yes to send: ";
    private static final Duration LIMIT = Duration.ofMinutes(2);
    /** Below the limit of the admin socket. */
    private static final int REQUEST_BYTES = 200_000;

    /**
     * @param members the voters that are no witnesses
     * @param repairs commands that give members their missing shares
     * @param notes sentences for the operator
     */
    public record Result(boolean dryRun, List<Receiver> members, List<Repair> repairs, List<String> notes) {
        /** Names of the members that may lack keys. */
        public List<String> unreachable() {
            return members.stream()
                    .filter(one -> one.unreachable() != null)
                    .map(Receiver::name)
                    .toList();
        }

        public void print(PrintWriter out) {
            for (Receiver member : members) {
                if (member.unreachable() != null) {
                    out.println(member.name() + " is unreachable (" + member.unreachable()
                            + ") and did not receive a key. When it is running again, repeat this command.");
                } else if (!member.keys().isEmpty()) {
                    out.println(member.name()
                            + (dryRun ? " would store " : " has stored ")
                            + Text.counted(member.keys().size(), "key file")
                            + (member.encrypted() ? ", encrypted." : ", not encrypted."));
                }
            }
            for (Repair repair : repairs) {
                out.println(repair.member()
                        + " is missing key shares. Shares are never copied, so you must repair them. Run "
                        + repair.threshold() + " of these commands within 15 minutes, each on the member shown:");
                repair.commands().forEach((name, command) -> out.println("  on " + name + ": " + command));
            }
        }
    }

    /**
     * @param fingerprint null if the member is unreachable
     * @param keys addresses of the keys that it has stored now, or would store in a dry run
     * @param unreachable the cause; null if it answered
     * @param hostFingerprint null unless the member was invited and the operator has confirmed its host
     */
    public record Receiver(
            String name,
            String address,
            String fingerprint,
            boolean encrypted,
            List<String> keys,
            String unreachable,
            String hostFingerprint) {}

    /** @param commands by the name of the member on which each runs; as many as the threshold are needed */
    public record Repair(String member, int threshold, Map<String, String> commands) {}

    /** Gives the members these keys. A member that is unreachable is no failure unless a key is split. */
    public Result give(List<GivenKey> keys, boolean dryRun) {
        List<String> publicKeys =
                keys.stream().map(key -> key.publicKey().hex()).toList();
        return give(
                connection.call(AdminRoute.KEY_HOLDERS, new KeyHoldersRequest(publicKeys, List.of())), keys, dryRun);
    }

    /** @param holders what the members have of these keys */
    Result give(KeyHoldersReport holders, List<GivenKey> keys, boolean dryRun) {
        try (PushPlan plan = new PushPlan(holders, _ -> true, random)) {
            keys.forEach(plan::add);
            requireNone(refusals(plan), "Nothing was sent. Fix the cause, and repeat the command.");
            Result result = confirmAndSend(plan, dryRun, keys.stream().anyMatch(GivenKey::piped));
            requireNone(plan.problems(), null);
            return result;
        }
    }

    /**
     * Gives the members the keys that they lack, from this member's own files. A member that is unreachable is no
     * failure: it is often the one that is being replaced.
     *
     * @param chains null for all
     * @param partly gets the result before a failure, if only some keys could be sent
     */
    public Result complete(List<String> chains, boolean dryRun, Consumer<Result> partly) {
        return complete(chains, _ -> true, dryRun, partly);
    }

    /**
     * Has the operator confirm a running member before it is added, so that a thief gets no Raft vote either. Asks
     * nothing about a known member or a witness. {@code --yes} does not count.
     */
    public void confirmNewMember(MemberSettings.Member joiner) {
        new NewReceivers(connection, err, to).confirmJoiner(joiner);
    }

    /** Gives one new voter all keys. Asks only if the operator has not confirmed that member yet. */
    public Result toNewMember(String name) {
        new NewReceivers(connection, err, to).confirmVoter(name);
        Result result = new KeyPush(connection, err, true, to, random)
                .complete(null, one -> one.name().equals(name), false, _ -> {});
        if (result.unreachable().contains(name)) {
            throw new CommandException(MessageCode.KEY_NOT_STORED, name + " is unreachable");
        }
        return new Result(
                false,
                result.members().stream().filter(one -> one.name().equals(name)).toList(),
                result.repairs(),
                result.notes());
    }

    private Result complete(List<String> chains, Predicate<Holder> receives, boolean dryRun, Consumer<Result> partly) {
        KeyHoldersReport holders = connection.call(AdminRoute.KEY_HOLDERS, new KeyHoldersRequest(List.of(), chains));
        try (PushPlan plan = new PushPlan(holders, receives, random)) {
            plan.report().chains().forEach(plan::add);
            plan.report().unused().forEach(plan::addUnused);
            plan.problems().addAll(refusals(plan));
            plan.items().removeIf(item -> item.to().refusal() != null);
            int known = plan.problems().size();
            Result result = confirmAndSend(plan, dryRun, false);
            if (known > 0 && plan.problems().size() == known) {
                partly.accept(result);
            }
            requireNone(plan.problems(), null);
            return result;
        }
    }

    /** Runs a push, and adds to its failure what the command has therefore left undone. */
    public static Result orElse(Supplier<Result> push, String undone) {
        try {
            return push.get();
        } catch (CommandException e) {
            throw new CommandException(
                    e.failures().stream().map(one -> withUndone(one, undone)).toList());
        }
    }

    private static Failure withUndone(Failure one, String undone) {
        Object toDo = one.toDo().isPresent() ? one.advice() : "Fix this, and repeat the command.";
        return one.code() == MessageCode.KEY_NOT_STORED
                ? Failure.of(one.code(), one.detail(), Advice.of(undone + " ", toDo))
                : one;
    }

    private static List<String> refusals(PushPlan plan) {
        return plan.items().stream()
                .map(Item::to)
                .filter(holder -> holder.refusal() != null)
                .map(holder -> holder.name() + " refuses: " + holder.refusal())
                .distinct()
                .toList();
    }

    private Result confirmAndSend(PushPlan plan, boolean dryRun, boolean piped) {
        if (plan.needsConfirmation()) {
            list(plan);
        }
        plan.notes().forEach(err::println);
        err.flush();
        requireKnown(plan);
        if (!dryRun && !plan.items().isEmpty()) {
            if (!yes && plan.needsConfirmation()) {
                Comparison.instructions(plan.items().stream()
                                .map(Item::to)
                                .filter(one -> !(one.invited() && one.known()))
                                .toList())
                        .forEach(err::println);
                err.flush();
                confirm(piped);
            }
            send(plan);
        }
        List<Receiver> members = plan.report().holders().stream()
                .map(one -> new Receiver(
                        one.name(),
                        one.address(),
                        one.fingerprint(),
                        one.encrypts(),
                        itemsOf(one, plan.items()).stream().map(Item::address).toList(),
                        one.unreachable(),
                        confirmedHost(plan, one, dryRun).orElse(null)))
                .toList();
        return new Result(dryRun, members, repairs(plan, dryRun), List.copyOf(plan.notes()));
    }

    /** Only a confirmed value may appear in an advised command. */
    private static Optional<String> confirmedHost(PushPlan plan, Holder one, boolean dryRun) {
        return Optional.ofNullable(one.hostFingerprint())
                .filter(_ -> one.known() || (!dryRun && newReceivers(plan).contains(one)));
    }

    private void list(PushPlan plan) {
        List<String> keys = plan.items().stream()
                .map(item -> item.address() + (item.chain() == null ? "" : " (" + item.chain() + ")"))
                .distinct()
                .toList();
        err.println((keys.size() == 1 ? "Key: " : "Keys:\n  ") + String.join("\n  ", keys));
        String heading =
                plan.report().holders().stream().anyMatch(Holder::invited) ? "fingerprint" : "certificate (SHA-256)";
        Table table = new Table("%-6s  %-7s  %-4s  %-9s  %s", "member", "address", "gets", "encrypted", heading);
        for (Holder holder : plan.report().holders()) {
            List<Item> items = itemsOf(holder, plan.items());
            String gets = items.isEmpty()
                    ? "nothing"
                    : items.size() == 1 ? items.getFirst().what() : Text.counted(items.size(), "key");
            table.row(
                    holder.name(),
                    holder.address(),
                    gets,
                    items.isEmpty() ? null : holder.encrypts() ? "yes" : "no",
                    shown(holder, plan.report().self()));
        }
        table.print(err);
        newReceivers(plan).forEach(one -> err.println(Comparison.warning(one)));
        if (plan.report().asked().encrypts()
                && plan.items().stream().anyMatch(item -> !item.to().encrypts())) {
            err.println("This member encrypts its pushed keys, but a receiver does not. To encrypt the keys there too,"
                    + " first set passphrase_file under [pushed_keys] on the receiver.");
        }
    }

    private static String shown(Holder holder, String self) {
        if (holder.unreachable() != null) {
            return "unreachable";
        }
        if (holder.invited() && holder.known()) {
            return holder.id().equals(self) ? "this member" : "confirmed earlier";
        }
        return Comparison.value(holder);
    }

    private static List<Holder> newReceivers(PushPlan plan) {
        return plan.report().holders().stream()
                .filter(one -> !one.known() && !itemsOf(one, plan.items()).isEmpty())
                .toList();
    }

    /** Nobody reads the list in a script, and a modified witness can forge the membership. */
    private void requireKnown(PushPlan plan) {
        for (Holder one : newReceivers(plan)) {
            boolean mustBeNamed = yes || (one.invited() && !to.isEmpty());
            if (mustBeNamed && !Comparison.isNamed(one, to)) {
                throw Comparison.unconfirmed(one, to);
            }
        }
    }

    /** Java has no console if standard input is a pipe, although the operator may have a terminal. */
    private void confirm(boolean piped) {
        if (!piped) {
            QUESTION.require("yes", PROMPT, "yes");
            return;
        }
        String answer;
        try (RandomAccessFile terminal = new RandomAccessFile("/dev/tty", "rw")) {
            terminal.writeBytes(PROMPT);
            answer = terminal.readLine();
        } catch (IOException _) {
            throw new CommandException(
                    QUESTION.unconfirmed(),
                    "cannot ask for confirmation: there is no terminal, and --yes was not given");
        }
        if (answer == null || !answer.strip().equals("yes")) {
            throw new CommandException(QUESTION.unconfirmed(), "the answer was not yes");
        }
    }

    private void send(PushPlan plan) {
        List<Item> part = new ArrayList<>();
        int bytes = 0;
        List<Confirmation> hosts = newReceivers(plan).stream()
                .filter(Holder::invited)
                .map(Comparison::confirmation)
                .toList();
        if (!hosts.isEmpty()) {
            connection.call(AdminRoute.PUSH_KEYS, new KeyPushRequest(List.of(), hosts));
        }
        try (AdminClient member =
                new AdminClient(connection.configuration().admin().socket())) {
            // Only the asked member's own share names the split for a repetition, so it is stored first.
            Predicate<Item> first = item -> item.payload() != null
                    && item.payload().splitId() != null
                    && item.to().id().equals(plan.report().self());
            for (Item item : plan.items().stream().filter(first).toList()) {
                send(member, plan, List.of(item));
                requireNone(plan.problems(), null);
            }
            for (Item item : plan.items().stream().filter(first.negate()).toList()) {
                int size = size(item);
                if (bytes + size > REQUEST_BYTES) {
                    send(member, plan, part);
                    part.clear();
                    bytes = 0;
                }
                part.add(item);
                bytes += size;
            }
            send(member, plan, part);
        }
    }

    /** An upper bound of its JSON. */
    private static int size(Item item) {
        KeyPayload payload = item.payload();
        return payload == null
                ? 60
                : 300
                        + payload.publicKey().length()
                        + 2 * payload.secretLength()
                        + 70 * payload.publicShares().size();
    }

    private static void send(AdminClient member, PushPlan plan, List<Item> part) {
        List<Delivery> deliveries = new ArrayList<>();
        for (Holder holder : plan.report().holders()) {
            List<Item> items = itemsOf(holder, part);
            if (!items.isEmpty()) {
                deliveries.add(new Delivery(
                        holder.id(),
                        holder.fingerprint(),
                        items.stream()
                                .map(Item::payload)
                                .filter(Objects::nonNull)
                                .toList(),
                        items.stream()
                                .filter(item -> item.payload() == null)
                                .map(Item::address)
                                .toList()));
            }
        }
        plan.problems()
                .addAll(member.call(AdminRoute.PUSH_KEYS, new KeyPushRequest(deliveries), LIMIT)
                        .problems());
    }

    private List<Repair> repairs(PushPlan plan, boolean dryRun) {
        List<Repair> repairs = new ArrayList<>();
        Configuration own = connection.configuration();
        plan.repairs().forEach((lacking, threshold) -> {
            Map<String, String> commands = new LinkedHashMap<>();
            for (Holder helper : plan.report().holders()) {
                if (helper.holdings().stream().anyMatch(held -> held.index() > 0) && !helper.equals(lacking)) {
                    Path file = MemberConnection.siblingConfiguration(own, helper.name())
                            .orElse(own.file());
                    commands.put(
                            helper.name(),
                            repair(lacking.name(), confirmedHost(plan, lacking, dryRun))
                                    .at(file)
                                    .toString());
                }
            }
            repairs.add(new Repair(lacking.name(), threshold, commands));
        });
        return repairs;
    }

    private static Remedy repair(String name, Optional<String> hostFingerprint) {
        Remedy repair = Remedy.run("cluster shares repair").with(name);
        return hostFingerprint.map(host -> repair.with("--to", host)).orElse(repair);
    }

    private static List<Item> itemsOf(Holder holder, List<Item> items) {
        return items.stream().filter(item -> item.to().id().equals(holder.id())).toList();
    }

    /** @param toDo null for the general advice */
    private static void requireNone(Collection<String> problems, String toDo) {
        if (!problems.isEmpty()) {
            throw new CommandException(problems.stream()
                    .map(why -> new Failure(MessageCode.KEY_NOT_STORED, why, Optional.ofNullable(toDo)))
                    .toList());
        }
    }
}
