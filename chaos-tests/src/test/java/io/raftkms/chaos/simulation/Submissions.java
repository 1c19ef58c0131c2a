package io.raftkms.chaos.simulation;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.signer.marks.plan.Gate;
import io.raftkms.signer.marks.plan.Plan;
import java.util.List;
import java.util.Optional;

/** Carries out the plans of a command, and checks that an interruption after any ledger entry does no harm. */
final class Submissions {
    private static final int MOST_ENTRIES = 12;

    /** A command whose questions are answered. It returns a question that the operator cannot truthfully answer. */
    interface Planning {
        /** @param repeated whether the running command has lost the reply to a submission */
        Plan next(boolean repeated);
    }

    private final World world;
    private boolean triesInterruptions = true;
    private int entries;
    private int killedAfter = MOST_ENTRIES;

    Submissions(World world) {
        this.world = world;
    }

    /** Commands are killed after this many entries, and the history goes on without their remaining entries. */
    void killAfter(int count) {
        killedAfter = count;
    }

    /** Saves most of a command's time. */
    void skipInterruptions() {
        triesInterruptions = false;
    }

    void stopKilling() {
        killedAfter = MOST_ENTRIES;
    }

    boolean wasKilled(Plan end) {
        return failure(end).map(Failure::code).equals(Optional.of(MessageCode.OUTCOME_UNKNOWN));
    }

    /** @param untilDone whether the command plans again after a submission */
    Plan run(String name, boolean untilDone, Planning command) {
        Leader leader = world.leader;
        LedgerState before = leader.ledger;
        // The questions are answered once, because an answer can stop the node that the first plan has read.
        Plan first = command.next(false);
        Plan end = carryOut(first, command, untilDone, false, MOST_ENTRIES);
        Violation.require(entries < MOST_ENTRIES, name + " ends");
        LedgerState after = leader.ledger;
        String expected = leader.describe();
        boolean pausesOnlyInBetween = List.of("state init", "take-over").contains(name) && !leader.is(KeyState::paused);
        int total = entries;
        for (int cut = 1; triesInterruptions && cut <= total && end instanceof Plan.Done; cut++) {
            leader.ledger = before;
            carryOut(first, command, untilDone, false, cut);
            LedgerState interrupted = leader.ledger;
            for (boolean sameProcess : List.of(true, false)) {
                leader.ledger = interrupted;
                Plan again = carryOut(command.next(sameProcess), command, untilDone, sameProcess, MOST_ENTRIES);
                if (pausesOnlyInBetween && cut < total && leader.is(KeyState::paused)) {
                    // The repeated command reports this pause, and advises the resumption.
                    leader.submit(new Command.Resume(new KeySelection.One(world.fixtures.key)));
                }
                Optional<MessageCode> code = failure(again).map(Failure::code);
                boolean lateFile = name.equals("state import")
                        && !sameProcess
                        && code.equals(Optional.of(MessageCode.IMPORT_REFUSED))
                        && before.key(world.fixtures.key)
                                .filter(KeyState::lacksStateFile)
                                .isPresent();
                if (lateFile) {
                    world.risks.add(Risk.REPEATED_LATE_FILE);
                }
                // Without RPC, the uninterrupted takeover does not get beyond its submission either.
                boolean unfinished = code.equals(Optional.of(MessageCode.TAKE_OVER_UNFINISHED)) && !world.rpc.answers();
                if (!(again instanceof Plan.Done || lateFile || unfinished)
                        || !leader.describe().equals(expected)) {
                    world.note((sameProcess ? "reply lost" : "killed") + " after entry " + cut + " of " + total + ": "
                            + describe(again) + "; expected " + expected);
                    throw new Violation("a repeated " + name + " ends like an uninterrupted one");
                }
            }
        }
        leader.ledger = after;
        if (killedAfter < total) {
            leader.ledger = before;
            end = carryOut(first, command, untilDone, false, killedAfter);
        }
        world.note(name + ": " + describe(end));
        return end;
    }

    private Plan carryOut(Plan first, Planning command, boolean untilDone, boolean repeated, int limit) {
        entries = 0;
        Plan plan = first;
        while (plan instanceof Gate.Cleared submit) {
            for (Command entry : submit.commands()) {
                if (entries == limit) {
                    return new Plan.Refuse(MessageCode.OUTCOME_UNKNOWN, "killed after entry " + limit);
                }
                entries++;
                Optional<String> refusal = world.leader.submit(entry);
                if (refusal.isPresent()) {
                    return new Plan.Refuse(MessageCode.RAISE_REFUSED, "the ledger says: " + refusal.get());
                }
            }
            plan = untilDone ? command.next(repeated) : new Plan.Done();
        }
        return plan;
    }

    static Optional<Failure> failure(Plan end) {
        if (end instanceof Plan.Wait wait) {
            return Optional.of(wait.reason());
        }
        return end instanceof Plan.Refuse refuse ? Optional.of(refuse.failure()) : Optional.empty();
    }

    static String describe(Plan end) {
        return failure(end)
                .map(failure -> failure.code() + " " + failure.detail())
                .orElse(end instanceof Plan.Ask ask ? "cannot state " + ask.statement() : "done");
    }
}
