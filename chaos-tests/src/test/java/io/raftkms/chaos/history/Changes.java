package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.faults.Fault;
import io.raftkms.chaos.faults.Nemesis;
import io.raftkms.chaos.history.SocketTap.Moment;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Runs the commands that change something, lets one of them meet the step's fault, and checks {@link Check#REPEATS}. */
final class Changes {
    private static final Pattern HAS_DRY_RUN =
            Pattern.compile("chain .*|state import|cluster relay (admit|standby|retire)");
    private static final Duration PARTITION = Duration.ofSeconds(3);

    private static final int REFUSALS = 3;
    private static final String MARK_UNCONFIRMED = "RK-2519";

    private final Site site;
    private final Shell shell;
    private final Journal journal;
    private Mishap mishap = Mishap.NONE;
    private int commandsBefore;
    private int changesBefore;
    private int questionsBefore;

    Changes(Site site, Shell shell, Journal journal) {
        this.site = site;
        this.shell = shell;
        this.journal = journal;
    }

    /**
     * Chooses the command that meets the fault, and the request within that command. An interruption strikes the question
     * that the pick counts to.
     */
    void expect(Step step, SplittableRandom random) {
        mishap = step.mishap().sickness().isEmpty() ? step.mishap() : Mishap.NONE;
        commandsBefore = random.nextInt(Math.max(1, step.operation().commands()));
        changesBefore = random.nextInt(4) / 3;
        questionsBefore = step.pick() % Math.max(1, step.operation().questions());
    }

    /** Moves the fault to any of the first changes that a long command sends. */
    void strikeAnyOf(int changes, SplittableRandom random) {
        changesBefore = random.nextInt(changes);
    }

    boolean willInterrupt() {
        return mishap == Mishap.INTERRUPTED;
    }

    /** Lets the following commands run without a fault. */
    void calm() {
        mishap = Mishap.NONE;
    }

    /**
     * Runs a command, and repeats it if it was interrupted.
     *
     * @param again the member for a repetition
     */
    Reply run(Member member, Supplier<Member> again, String line) throws Exception {
        return run(member, again, line, Reply::ok);
    }

    /** @param done whether the command has gone as far as it can */
    Reply run(Member member, Supplier<Member> again, String scripted, Predicate<Reply> done) throws Exception {
        String line = asTyped(scripted);
        Set<String> before = site.settings();
        Optional<Reply> dry = Optional.empty();
        if (HAS_DRY_RUN.matcher(Shell.nameOf(line)).matches()) {
            dry = Optional.of(shell.run(member, line + " --dry-run")).filter(reply -> !reply.asksToRepeat());
            requireUnchanged(before, "changed by a dry run of " + Shell.nameOf(line));
        }
        Attempt first = mishap == Mishap.INTERRUPTED
                ? interruptible(Optional.of(member), line)
                : attempt(member, line, commandsBefore-- == 0 ? mishap : Mishap.NONE);
        AtomicReference<Reply> last = new AtomicReference<>(first.reply());
        if (!done.test(first.reply()) && (first.disturbed() || first.reply().asksToRepeat())) {
            // A member that has just started may refuse for a moment, until it has tested its keys.
            AtomicInteger refusals = new AtomicInteger();
            Patience.within(Patience.LONG, () -> {
                site.awaitAgreement();
                last.set(shell.run(again.get(), line));
                return done.test(last.get()) || (!last.get().asksToRepeat() && refusals.incrementAndGet() == REFUSALS);
            });
        }
        Reply reply = last.get();
        journal.count("command: " + reply.command() + (done.test(reply) ? "" : ", refused"));
        if (!done.test(reply)) {
            requireUnchanged(
                    before, (first.disturbed() ? "cannot be repeated: " : "changed by a refused ") + reply.kind());
        }
        if (dry.isPresent() && dry.get().ok() != reply.ok()) {
            // The chain moves between two runs. A second dry run tells whether that explains a refusal.
            // A real run cannot be taken back, so it may only overtake the one refusal that new blocks end.
            boolean moved = reply.ok()
                    ? dry.get().kind().endsWith(MARK_UNCONFIRMED)
                    : !shell.run(again.get(), line + " --dry-run").ok();
            if (!moved) {
                Reply refusal = reply.ok() ? dry.get() : reply;
                journal.found(new Finding(
                        Check.REPEATS,
                        (reply.ok() ? "only the dry run fails: " : "only the real run fails: ") + refusal.kind(),
                        refusal.text()));
            }
        }
        return reply;
    }

    /** Runs a command on the admin's host, and repeats it if the operator was interrupted. */
    Reply runOffline(String scripted) throws Exception {
        String line = asTyped(scripted);
        Attempt first = interruptible(Optional.empty(), line);
        return first.disturbed() ? shell.run(line) : first.reply();
    }

    private String asTyped(String scripted) {
        String asking = Dialogue.asking(scripted);
        return mishap == Mishap.INTERRUPTED && !asking.equals(scripted) ? asking + Shell.AT_TERMINAL : scripted;
    }

    /** The questions are counted across the commands of a step. */
    private Attempt interruptible(Optional<Member> member, String line) throws Exception {
        Dialogue dialogue =
                shell.dialogue(line, mishap == Mishap.INTERRUPTED ? questionsBefore : Dialogue.UNINTERRUPTED);
        Reply reply = shell.run(member, line, dialogue);
        questionsBefore -= dialogue.questions();
        if (dialogue.wasInterrupted()) {
            journal.count("fault: interrupted at a question of " + reply.command());
            journal.note("the operator was interrupted at that question");
        }
        return new Attempt(reply, dialogue.wasInterrupted());
    }

    private void requireUnchanged(Set<String> before, String kind) {
        Set<String> after = site.settings();
        if (!after.equals(before)) {
            throw new Finding.Fatal(
                    Check.REPEATS,
                    kind,
                    "before: "
                            + before.stream()
                                    .filter(fact -> !after.contains(fact))
                                    .toList() + "\nafter: "
                            + after.stream()
                                    .filter(fact -> !before.contains(fact))
                                    .toList());
        }
    }

    private record Attempt(Reply reply, boolean disturbed) {}

    private Attempt attempt(Member member, String line, Mishap now) throws Exception {
        Attempt attempt = switch (now) {
            case SECOND_OPERATOR -> {
                Shell.Running second = shell.start(member, line);
                Reply own = shell.run(member, line);
                Reply other = shell.await(second);
                yield new Attempt(own.ok() ? own : other, true);
            }
            case REPLY_LOST -> tapped(member, line, Moment.INSTEAD_OF_REPLY, command -> {}, () -> null);
            case COMMAND_KILLED -> tapped(member, line, Moment.INSTEAD_OF_REPLY, ChildProcess::kill9, () -> null);
            case LEADER_KILLED -> {
                Member leader = site.leader();
                Attempt killed = tapped(
                        member,
                        line,
                        Moment.AFTER_REQUEST,
                        command -> leader.process().kill9(),
                        () -> null);
                site.startAll();
                yield killed;
            }
            case PARTITION -> {
                Nemesis cut = site.nemesis(Fault.CUT);
                yield tapped(member, line, Moment.BEFORE_REQUEST, command -> cut.begin(), () -> {
                    cut.heal();
                    return null;
                });
            }
            default -> new Attempt(shell.run(member, line), false);
        };
        if (attempt.disturbed()) {
            journal.count("fault: " + Words.of(now));
            journal.note("that command met the fault " + Words.of(now));
        }
        return attempt;
    }

    @FunctionalInterface
    private interface Strike {
        void at(ChildProcess command) throws Exception;
    }

    private Attempt tapped(Member member, String line, Moment moment, Strike strike, Callable<?> heal)
            throws Exception {
        CompletableFuture<ChildProcess> started = new CompletableFuture<>();
        SocketTap tap = new SocketTap(member.data().resolve("admin.sock"), changesBefore, moment, () -> {
            strike.at(started.get());
            return null;
        });
        Reply reply;
        try (tap) {
            Shell.Running command = shell.start(member, line);
            started.complete(command.process());
            Patience.within(
                    Patience.LONG, () -> tap.hasStruck() || !command.process().isAlive());
            Patience.within(PARTITION, () -> !command.process().isAlive());
            heal.call();
            reply = shell.await(command);
        }
        return new Attempt(reply, tap.hasStruck());
    }
}
