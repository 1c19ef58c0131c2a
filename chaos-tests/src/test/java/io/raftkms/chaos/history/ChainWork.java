package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.history.Operation.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/** Changes a chain's settings, its id or its key. */
final class ChainWork {
    private static final List<String> SETTINGS = List.of(
            "--guess-votes",
            "--no-guess-votes",
            "--stop-on-foreign-signature",
            "--max-height 900000000",
            "--address-prefix testvalcons");

    private ChainWork() {}

    static Result set(Operator operator, Validator validator) throws Exception {
        return Result.of(operator.change("chain set " + validator.id() + " " + operator.pick(SETTINGS)));
    }

    static Result apply(Operator operator, Validator validator) throws Exception {
        String exported = operator.shell()
                .run(operator.site().leader(), "chain export")
                .required()
                .text();
        String id = "id = \"" + validator.id() + "\"\n";
        Path file = Files.writeString(
                validator.newFile("chains.toml"),
                exported.replaceAll("(?m)^max_height.*\n", "").replace(id, id + "max_height = \"800000000\"\n"));
        return Result.of(operator.change("chain apply --yes " + file));
    }

    static Result adopt(Operator operator, Validator validator) throws Exception {
        if (!validator.inFile) {
            return Result.SKIPPED;
        }
        if (!operator.change("chain adopt --yes " + validator.id()).ok()) {
            return Result.REFUSED;
        }
        validator.inFile = false;
        operator.links().writeFileChains(operator);
        operator.change("chain set " + validator.id() + operator.links().options(validator))
                .required();
        for (Member member : operator.site().members()) {
            operator.fileChains().write(member);
            if (member.isAlive()) {
                operator.changeOn(member, "reload").required();
            }
        }
        return Result.DONE;
    }

    static Result rename(Operator operator, Validator validator) throws Exception {
        if (!operator.change("chain rename " + validator.id() + " " + validator.nextId() + " --new-chain --yes --out "
                        + validator.newFile("final.json"))
                .ok()) {
            return Result.REFUSED;
        }
        validator.moveToNextId();
        // The successor's nodes have other ports, and the old RPC address of an adopted chain is gone.
        operator.change("chain set " + validator.id() + operator.links().options(validator)
                        + (operator.site().has(Trait.RELAY) ? " --no-rpc" : ""))
                .required();
        validator.chain.start();
        validator.startWithCluster();
        return Result.DONE;
    }

    static Result rotate(Operator operator, Validator validator) throws Exception {
        if (!validator.votesWithin(Patience.SHORT)) {
            return Result.SKIPPED;
        }
        ConsensusKey next = validator.newKey();
        if (!beginRotation(operator, validator, next)) {
            return Result.REFUSED;
        }
        validator.chain.rotate(next.publicKey());
        validator.key = next;
        validator.given = next;
        validator.forgetState();
        if (!Patience.within(
                Patience.LONG,
                () -> operator.site().enrolment(validator).has("mark")
                        && !operator.site().isRotating(validator))) {
            throw new Finding.Fatal(Check.LIVENESS, "rotation does not finish", validator.chain.describe());
        }
        return Result.DONE;
    }

    static Result cancelRotation(Operator operator, Validator validator) throws Exception {
        if (!beginRotation(operator, validator, validator.newKey())) {
            return Result.REFUSED;
        }
        return Result.of(
                operator.change("chain rotate " + validator.id() + " --cancel").required());
    }

    private static boolean beginRotation(Operator operator, Validator validator, ConsensusKey next) throws Exception {
        Site site = operator.site();
        Member host = operator.anyMember();
        String command = "chain rotate " + validator.id() + " --never-signed";
        boolean memberDown = site.running().size() < site.members().size();
        Predicate<Reply> awaitsMember = reply ->
                memberDown && reply.text().contains("RK-2531") && reply.text().contains(" is pending, ");
        Reply begun =
                operator.changes().run(host, () -> host, command + operator.giving(next), awaitsMember.or(Reply::ok));
        if (awaitsMember.test(begun)) {
            // The rotation stays pending, and the command withholds the transaction until every member has the key.
            if (begun.text().contains("rotate-cons-pub-key")) {
                throw new Finding.Fatal(Check.KEYS, "a transaction for a key that a member lacks", begun.text());
            }
            site.startAll();
            begun = operator.changeOn(host, command + operator.giving(next)).required();
        }
        if (begun.ok()) {
            operator.keys().add(validator, next);
        }
        return begun.ok();
    }
}
