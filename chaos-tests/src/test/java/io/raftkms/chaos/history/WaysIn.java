package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.history.Operation.Result;
import java.nio.file.Files;
import java.nio.file.Path;

/** Moves a validator from its own signer into the cluster. After a refusal, the operator starts that signer again. */
final class WaysIn {
    private WaysIn() {}

    static Result add(Operator operator, Validator validator) throws Exception {
        return add(operator, validator, validator.key);
    }

    /** Every node with a remote signer has an unused key file. */
    static Result addWrongKey(Operator operator, Validator validator) throws Exception {
        return add(operator, validator, validator.newKey());
    }

    private static Result add(Operator operator, Validator validator, ConsensusKey key) throws Exception {
        Reply added = operator.changeOn(
                operator.anyMember(),
                "chain add " + validator.id() + operator.giving(key)
                        + operator.links().options(validator));
        if (added.ok()) {
            validator.given = key;
            validator.custody = Custody.PREPARED;
            operator.keys().add(validator, key);
        }
        return Result.of(added);
    }

    /**
     * The operator stops the old signer when the command says so. In a script, the dry run stands for the part of the command
     * that comes before that.
     */
    static Result takeOver(Operator operator, Validator validator) throws Exception {
        String command = "chain take-over " + validator.id() + " --yes --no-wait";
        Reply dryRun = operator.shell().run(operator.site().leader(), command + " --dry-run");
        // To an independent node, a wrong key looks like that of a jailed validator, so the command can only warn.
        boolean warned = !validator.given.equals(validator.key)
                && !validator.chain.jailed()
                && !operator.site().has(Trait.OWN_RPC)
                && dryRun.text().contains(validator.given.address() + " is not an active validator");
        if (!dryRun.ok() || warned) {
            return validator.isNeeded() ? takeOverWithState(operator, validator) : Result.REFUSED;
        }
        if (!validator.given.equals(validator.key) && !validator.chain.jailed()) {
            throw new Finding.Fatal(
                    Check.LIVENESS, "told to stop the signer for a wrong key", validator.chain.describe());
        }
        if (operator.changes().willInterrupt() || operator.random().nextBoolean()) {
            return enrol(operator, validator, Dialogue.asking(command) + Shell.AT_TERMINAL);
        }
        validator.chain.stopNodes();
        String height = operator.links().readsOwnNodes(validator) ? " --height " + validator.chain.height() : "";
        return enrol(operator, validator, command + " --old-signer-stopped" + height);
    }

    static Result takeOverWithState(Operator operator, Validator validator) throws Exception {
        validator.chain.stopNodes();
        return withFile(operator, validator, validator.state, validator.isNeeded() ? " --chain-waits" : "");
    }

    static Result takeOverWithStaleState(Operator operator, Validator validator) throws Exception {
        validator.chain.stopNodes();
        return withFile(operator, validator, validator.staleState, "");
    }

    private static Result withFile(Operator operator, Validator validator, Path file, String statement)
            throws Exception {
        int way = operator.random().nextInt(3);
        if (way == 1 && !validator.inFile && Files.exists(file)) {
            leaveHorcrux(operator, validator, file);
        }
        String command = way == 0
                ? "state import --chain-id " + validator.id() + " " + file
                : "chain take-over " + validator.id() + " --no-wait --state " + file;
        return enrol(operator, validator, command + " --old-signer-stopped --yes" + statement);
    }

    /** The old signer was a Horcrux with the whole key. The operator has stopped it and moved the key out of its home. */
    private static void leaveHorcrux(Operator operator, Validator validator, Path state) throws Exception {
        Path home = validator.newFile("horcrux");
        Path states = Files.createDirectories(home.resolve("state"));
        Files.copy(state, states.resolve(validator.id() + "_priv_validator_state.json"));
        Files.writeString(home.resolve("config.yaml"), "signMode: single\n");
        operator.change("chain leave-horcrux " + validator.id() + " " + home).required();
    }

    /** The manual asks for the chain's height three blocks after the old signer has stopped. */
    static Result enrolAtHeight(Operator operator, Validator validator) throws Exception {
        if (validator.isNeeded()) {
            return Result.SKIPPED;
        }
        validator.chain.stopNodes();
        long height = validator.chain.height() + 3;
        Patience.within(Patience.LONG, () -> validator.chain.height() >= height);
        return enrol(operator, validator, "state init --chain-id " + validator.id() + " --height " + height);
    }

    /** The status asks the operator to compare the key's address, and to add the chain again if the key is wrong. */
    static void correctKey(Operator operator, Validator validator) throws Exception {
        operator.change("chain remove " + validator.id() + " --retire --yes").required();
        validator.custody = Custody.OUTSIDE;
        validator.startOwnSigner();
        add(operator, validator);
        takeOver(operator, validator);
    }

    /** If the key was paused before its seal, the dry run advises to resume it first. */
    private static Result enrol(Operator operator, Validator validator, String command) throws Exception {
        boolean returns = !command.startsWith("state init")
                && operator.site().enrolment(validator).has("mark");
        if (returns
                && operator.shell()
                        .run(operator.site().leader(), command + " --dry-run")
                        .text()
                        .contains("first run: raftkms resume")) {
            operator.change("resume --chain-id " + validator.id()).required();
        }
        Reply enrolled = operator.change(command);
        if (enrolled.ok()) {
            validator.startWithCluster();
        } else if (validator.stoppedAsTold && !command.contains(" --state ")) {
            throw new Finding.Fatal(
                    Check.REPEATS, "refused after the old signer was stopped: " + enrolled.kind(), enrolled.text());
        } else {
            validator.startOwnSigner();
        }
        return Result.of(enrolled);
    }
}
