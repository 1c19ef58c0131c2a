package io.raftkms.signer.cli.keys;

import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.keys.SoftsignCommand.KeyOutput;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.keys.ShareFiles;
import io.raftkms.signer.signing.keys.KeyFaultException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code softsign set-threshold --threshold T FILE}: corrects the number with which a shard was imported. */
@Command(
        name = "set-threshold",
        description = {
            "Correct the threshold of a share imported from Horcrux.",
            "Stop the member first. The command corrects only the number recorded in the share file, and does not"
                    + " change the share. To give the key a different threshold, use `cluster shares reshare`."
        })
final class SetThresholdCommand extends BaseCommand {
    @Option(
            names = "--threshold",
            required = true,
            paramLabel = "T",
            description = "Give the correct threshold: the number of shares needed for a signature. `cluster status`"
                    + " shows this number when it warns about a wrong threshold.")
    private int threshold;

    @Option(
            names = "--passphrase-file",
            paramLabel = "FILE",
            description = "Read the passphrase of an encrypted share from this file (default: prompt).")
    private Path passphraseFile;

    @Mixin
    private KeyOutput output;

    @Parameters(paramLabel = "SHARE", description = "The share file to update.")
    private Path path;

    SetThresholdCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() throws KeyFaultException {
        output.requireUsablePrefix();
        require(ShareFiles.isThreshold(threshold), ShareFiles.THRESHOLDS);
        output.print(
                "set the threshold in " + path + " to " + threshold
                        + ". The member verifies the threshold after its next start",
                path,
                ShareFiles.correctThreshold(
                        path, threshold, Optional.ofNullable(passphraseFile), environment.random(), this::usage));
        return 0;
    }
}
