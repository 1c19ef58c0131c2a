package io.raftkms.chaos.history;

import io.raftkms.chaos.history.Operation.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Moves a validator back to its own signer, whose old state file is still in place. */
final class WaysOut {
    private WaysOut() {}

    static Result remove(Operator operator, Validator validator) throws Exception {
        return leave(
                operator,
                validator,
                "chain remove " + validator.id(),
                validator.inFile ? Custody.PREPARED : Custody.OUTSIDE);
    }

    static Result export(Operator operator, Validator validator) throws Exception {
        return leave(operator, validator, "state export --final --chain-id " + validator.id(), Custody.PREPARED);
    }

    /** The operator passes the old state file only if asked, and installs a new one only if the command writes it. */
    private static Result leave(Operator operator, Validator validator, String command, Custody next) throws Exception {
        Path file = validator.newFile("final.json");
        String line = command + " --yes --out " + file;
        Reply left = operator.change(line);
        if (!left.ok() && !left.all("--state ").isEmpty()) {
            left = operator.change(line + " --state " + validator.state);
        }
        if (!left.ok()) {
            return Result.REFUSED;
        }
        if (validator.isInCluster()) {
            validator.chain.stopNodes();
            if (Files.exists(file) && validator.given.equals(validator.key)) {
                Files.copy(file, validator.state, StandardCopyOption.REPLACE_EXISTING);
            }
            validator.startOwnSigner();
        }
        validator.custody = next;
        return Result.DONE;
    }
}
