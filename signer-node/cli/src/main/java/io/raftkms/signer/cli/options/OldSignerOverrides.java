package io.raftkms.signer.cli.options;

import io.raftkms.signer.admin.api.Statement;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;

/** The overrides of the commands that take a key from another signer. */
@NullMarked
public final class OldSignerOverrides {
    @Option(
            names = "--not-rolled-back",
            description =
                    "Continue without a state file although the newest blocks lack the validator's votes. The validator"
                            + " can double-sign if the chain was rolled back or restarted since the key's last vote.")
    private boolean notRolledBack;

    @Option(
            names = "--ignore-horcrux",
            description =
                    "Continue although too few cosigners of Horcrux are known to have lost the key. The validator can"
                            + " double-sign if Horcrux ever signs with the key again.")
    private boolean ignoreHorcrux;

    public Set<Statement> statements() {
        Set<Statement> stated = EnumSet.noneOf(Statement.class);
        if (notRolledBack) {
            stated.add(Statement.NOT_ROLLED_BACK);
        }
        if (ignoreHorcrux) {
            stated.add(Statement.IGNORE_HORCRUX);
        }
        return stated;
    }
}
