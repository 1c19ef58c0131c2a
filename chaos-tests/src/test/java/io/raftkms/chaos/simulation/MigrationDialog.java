package io.raftkms.chaos.simulation;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.Observation;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.marks.evidence.RpcProbe;
import io.raftkms.signer.marks.plan.ChainProbe;
import io.raftkms.signer.marks.plan.Facts;
import io.raftkms.signer.marks.plan.Gate;
import io.raftkms.signer.marks.plan.Intent;
import io.raftkms.signer.marks.plan.Plan;
import io.raftkms.signer.marks.plan.Planned;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * Runs one command of a {@link Migration} as the cluster does: the asked member plans until no question is left, the leader
 * judges the same intent again, and the ledger takes one entry after the other.
 */
@NullMarked
final class MigrationDialog {
    private static final int CARELESS_ONE_IN = 4;
    private static final int MAX_DELAY_TICKS = 10;

    /** The names of the findings that have decided a plan. */
    final Set<String> findings = new TreeSet<>();

    private final World world;
    private final Operator operator;
    private final OldSigner oldSigner;
    private final MigrationJudge judge;
    private final Random random;
    private final int killedAfter;
    private int entries;

    /** @param killedAfter the number of the history's entry after which its command is killed; 0 for none */
    MigrationDialog(World world, OldSigner oldSigner, MigrationJudge judge, Random random, int killedAfter) {
        this.world = world;
        this.operator = new Operator(world);
        this.oldSigner = oldSigner;
        this.judge = judge;
        this.random = random;
        this.killedAfter = killedAfter;
    }

    /** The number of entries that all commands have appended. */
    int entries() {
        return entries;
    }

    boolean wasKilled(Plan end) {
        return operator.submissions.wasKilled(end);
    }

    /** The chain's newest block as an operator types it: sometimes from the manual, or with a digit too many or too few. */
    long typeHeight() {
        long height = world.chain.height();
        return switch (random.nextInt(12)) {
            case 0 -> 26_000_000;
            case 1 -> height * 10;
            case 2 -> height + 100;
            case 3 -> height / 10;
            case 4 -> height - 1 - random.nextInt(3);
            default -> height;
        };
    }

    /** @param stalled whether the chain makes no new block */
    Plan run(Intent given, boolean stalled) {
        if (given.claim() instanceof Claim.FromFiles claim) {
            claim.files().forEach(file -> world.show(file.content()));
        }
        MigrationJudge.Sight sight = judge.sight();
        Intent intent = given;
        Planned planned = planOnMember(intent, stalled);
        while (planned.plan() instanceof Plan.Ask ask) {
            Violation.require(!intent.replies().containsKey(ask.statement()), "no question is asked twice");
            Optional<String> reply = intent.has(Statement.NO_TERMINAL)
                    ? Optional.of("").filter(_ -> ask.statement().isDeclinedByScripts())
                    : Optional.of(reply(ask));
            world.note(ask.statement() + " " + ask.height() + "? " + reply.orElse("no terminal"));
            if (reply.isEmpty()) {
                return ask;
            }
            intent = intent.answering(ask, reply.get());
            planned = planOnMember(intent, stalled);
        }
        if (!(planned.plan() instanceof Gate.Cleared ofMember)) {
            return planned.plan();
        }
        boolean delayed = random.nextInt(4) == 0;
        if (delayed) {
            world.run(1 + random.nextInt(MAX_DELAY_TICKS));
        }
        Plan plan = planOnLeader(intent, planned.observation(), stalled);
        Violation.require(
                delayed || (plan instanceof Gate.Cleared same && same.commands().equals(ofMember.commands())),
                "the leader agrees with the asked member if no time has passed");
        return plan instanceof Gate.Cleared ofLeader ? append(ofLeader, intent, sight) : plan;
    }

    private Planned planOnMember(Intent intent, boolean stalled) {
        Planned planned = Gate.plan(intent, facts(world.rpc.probe(intent.key(), stalled)));
        planned.open().ifPresent(open -> findings.add(open.finding().getClass().getSimpleName()));
        return planned;
    }

    /** The leader may be unable to reach the asked member's node, or may not know its address. */
    private Plan planOnLeader(Intent intent, Optional<Observation> seen, boolean stalled) {
        int reach = seen.isEmpty() ? 0 : random.nextInt(3);
        world.rpc.setOpen(reach != 1);
        ChainProbe probe = reach == 2
                ? RpcProbe.of(intent.key(), RpcAddresses.NONE, Clock.fixed(world.now, ZoneOffset.UTC))
                : world.rpc.probe(intent.key(), stalled);
        Facts own = Facts.of(world.leader.ledger, probe, world.now);
        Plan plan = Gate.plan(intent, seen.map(own::after).orElseGet(() -> facts(probe)))
                .unattended();
        world.rpc.setOpen(true);
        return plan;
    }

    private Facts facts(ChainProbe probe) {
        return operator.facts(probe).showing(world.shown(), oldSigner.cosigners());
    }

    private Plan append(Gate.Cleared cleared, Intent intent, MigrationJudge.Sight sight) {
        if (intent.has(Statement.IGNORE_HIGHER_STATE)) {
            world.overrideFiles();
        }
        for (Command command : cleared.commands()) {
            Violation.require(world.leader.submit(command).isEmpty(), "the ledger takes what the gate has cleared");
            world.fileMayRun = false;
            world.note("entry " + ++entries + ": " + world.leader.describe());
            judge.afterEntry(intent, sight);
            if (entries == killedAfter) {
                return new Plan.Refuse(MessageCode.OUTCOME_UNKNOWN, "killed");
            }
        }
        return new Plan.Done();
    }

    private String reply(Plan.Ask ask) {
        boolean careless = random.nextInt(CARELESS_ONE_IN) == 0;
        return switch (ask.statement()) {
            case OLD_SIGNER_STOPPED -> {
                oldSigner.stop(random);
                yield Statement.STOPPED;
            }
            case ALREADY_STOPPED -> oldSigner.signs() ? "no" : Statement.STOPPED;
            case NO_STATE_FILE -> random.nextBoolean() ? Statement.LOST : "";
            case CHAIN_HEIGHT -> String.valueOf(typeHeight());
            case HALTED_HEIGHT -> String.valueOf(world.chain.openHeight());
            case ACCEPT_HALT -> careless ? Statement.CONTINUE : "";
            case NEVER_SIGNED -> careless || world.highestSigned().height() < ask.height() ? Statement.NEVER : "";
            case NOT_ROLLED_BACK ->
                careless || world.highestSigned().height() <= world.chain.openHeight() ? Statement.NEVER : "";
            default -> throw new Violation("the simulation can answer " + ask.statement());
        };
    }
}
