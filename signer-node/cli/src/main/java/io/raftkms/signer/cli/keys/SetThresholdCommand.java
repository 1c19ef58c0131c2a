package io.raftkms.signer.cli.keys;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.ShareLock;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.keys.SoftsignCommand.KeyOutput;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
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
    /** A share that raftkms has split is longer, because it includes the seed. */
    private static final int SHARD_BYTES = 32;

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
        require(ShareCommands.isThreshold(threshold), ShareCommands.THRESHOLDS);
        ShareFile before = ShareCommands.shareFile(path);
        Optional<ShareLock> lock = before.salt().isPresent()
                ? Optional.of(Passphrases.storedOrTyped(SecretFile.ofThisProcess())
                        .unlock(path, before, Optional.ofNullable(passphraseFile)))
                : Optional.empty();
        try {
            ShareFile after = ShareFile.of(
                    before.publicKey(), threshold, List.of(corrected(before.shares(lock))), lock, environment.random());
            ShareKeyFile.replace(path, after);
            output.print(
                    "set the threshold in " + path + " to " + threshold
                            + ". The member verifies the threshold after its next start",
                    path,
                    after);
        } catch (FileFormatException e) {
            throw KeyFaultException.of(path, e);
        } catch (IOException e) {
            throw new KeyFaultException(MessageCode.FILE_NOT_WRITTEN, path + " cannot be written: " + e.getMessage());
        }
        return 0;
    }

    private KeyShare corrected(List<KeyShare> shares) throws KeyFaultException {
        require(!shares.isEmpty(), path + " contains no share");
        KeyShare share = shares.get(0);
        byte[] value = share.value();
        try {
            if (share.generation() != 1 || value.length != SHARD_BYTES) {
                throw new KeyFaultException(
                        MessageCode.THRESHOLD_WRONG,
                        "the share in " + path + " was created by raftkms, so its threshold " + share.threshold()
                                + " is correct",
                        "To change the number of shares needed to sign, use `" + Remedy.named("cluster shares reshare")
                                + "`.");
            }
            return KeyShare.of(share.publicKey(), threshold, share.index(), share.generation(), value);
        } finally {
            Arrays.fill(value, (byte) 0);
        }
    }
}
