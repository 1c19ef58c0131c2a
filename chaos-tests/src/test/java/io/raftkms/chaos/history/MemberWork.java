package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.Printed;
import io.raftkms.chaos.cluster.ProcessCluster.Place;
import io.raftkms.chaos.history.Operation.Result;
import java.nio.file.Files;
import java.util.concurrent.atomic.AtomicReference;

/** Maintains, upgrades, adds, replaces and removes members. */
final class MemberWork {
    private static final int PUSH_ATTEMPTS = 3;

    private MemberWork() {}

    static Result transfer(Operator operator) throws Exception {
        return Result.of(
                operator.change("cluster transfer --to " + operator.anyMember().name()));
    }

    static Result maintain(Operator operator) throws Exception {
        Member member = operator.anyMember();
        Reply drained = operator.changeOn(member, "cluster drain");
        if (drained.ok()) {
            member.stop();
            operator.site().startAll();
        }
        operator.changeOn(member, "cluster undrain").required();
        return Result.of(drained);
    }

    static Result push(Operator operator) throws Exception {
        return Result.of(operator.changeOn(operator.anyMember(), "chain push" + operator.receivers()));
    }

    static Result upgrade(Operator operator) throws Exception {
        operator.site().startAll();
        operator.shell().program = operator.newest();
        for (Member member : operator.site().members()) {
            member.stop();
            member.become(operator.newest());
            operator.site().startAll();
        }
        operator.links().updateAll();
        return Result.of(operator.change("cluster finalize-upgrade"));
    }

    static Result replace(Operator operator) throws Exception {
        Settling.followWarnings(operator);
        Member old = operator.anyMember();
        return retire(
                operator,
                old,
                "cluster replace " + old.name() + " " + join(operator).argument());
    }

    static Result replaceLost(Operator operator) throws Exception {
        Settling.followWarnings(operator);
        Member old = operator.anyMember();
        if (!operator.keys().surviveWithout(old)) {
            return Result.SKIPPED;
        }
        operator.site().lose(old);
        return retire(
                operator,
                old,
                "cluster replace " + old.name() + " " + join(operator).argument());
    }

    static Result addAndRemove(Operator operator) throws Exception {
        Settling.followWarnings(operator);
        join(operator);
        Member old = operator.anyMember();
        return retire(operator, old, "cluster remove " + old.name());
    }

    /** @param argument the member as commands take it */
    record Joined(Member member, String argument) {}

    /** Adds a member, and gives it the keys. */
    static Joined join(Operator operator) throws Exception {
        Site site = operator.site();
        Member sender = operator.anyMember();
        Place place = site.newPlaces(1).get(0);
        Member member = Invitations.join(operator, place, null);
        String nonce = Printed.find(
                "name = \"" + place.name() + "\"\nnonce = \"(\\w+)\"", Files.readString(member.configuration()));
        String argument = place.name() + "#" + nonce + "=127.0.0.1:"
                + place.ports().raft() + "," + place.ports().peer();
        operator.changeOn(sender, "cluster add " + argument).required();
        site.welcome(member);
        // The command asks to be repeated for a member that did not answer.
        for (int attempt = 0; attempt < PUSH_ATTEMPTS; attempt++) {
            Reply pushed = operator.changeOn(sender, "chain push" + operator.receivers());
            if (!pushed.text().contains(member.name() + " is unreachable")) {
                break;
            }
        }
        ShareWork.repair(operator, member);
        return new Joined(member, argument);
    }

    /** A new member needs a moment to test its keys, so the operator repeats a refused removal. */
    static Result retire(Operator operator, Member old, String command) throws Exception {
        Site site = operator.site();
        site.leaving(old);
        AtomicReference<Reply> removed = new AtomicReference<>();
        Patience.within(Patience.LONG, () -> {
            if (site.leader() == old) {
                operator.shell().run(old, "cluster transfer");
            }
            removed.set(operator.changeOn(site.cluster().other(old), command));
            return removed.get().ok();
        });
        removed.get().required();
        site.lose(old);
        operator.keys().check();
        return Result.DONE;
    }
}
