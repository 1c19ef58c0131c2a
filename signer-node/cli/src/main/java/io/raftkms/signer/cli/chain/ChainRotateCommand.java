package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.SigningTwice;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.ChangingCommand;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.ChainRotation;
import io.raftkms.signer.operator.chain.ChainText;
import io.raftkms.signer.operator.chain.CommandRun;
import io.raftkms.signer.operator.chain.KeyBackup;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.host.TerminalQuestion;
import java.io.PrintWriter;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms chain rotate}. */
@Command(
        name = "rotate",
        description = {
            "Prepare a new consensus key for an active chain, and print the transaction that"
                    + " switches the validator to that key.",
            "The cluster starts signing with the new key at the height where the chain activates"
                    + " that key. The cluster needs RPC to detect that height. Repeat the command to finish"
                    + " an interrupted run, or to print the transaction again."
        },
        exitCodeList = {
            ExitHelp.OK + "all members except witnesses and listeners have the new key, or the rotation is"
                    + " canceled",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION,
            ExitHelp.FILE + "the backup exists or cannot be written",
            ExitHelp.KEY + "you did not confirm, or the key could not be stored: repeat the command",
            ExitHelp.NOT_RUNNING,
            ExitHelp.REFUSED + "the key cannot be rotated, or a member lacks the new key; do not send a transaction",
            ExitHelp.NO_LEADER_IN_TIME
        })
final class ChainRotateCommand extends ChangingCommand<ChainRotation.Result> {

    @Parameters(paramLabel = "ID", description = "The chain id.")
    private String id;

    @Option(
            names = "--backup",
            paramLabel = "FILE",
            description = "Write the new key to this file (mode 0600). An existing file is never overwritten. Without a"
                    + " passphrase, the file has the format of a priv_validator_key.json.")
    private Path backup;

    @Option(
            names = "--backup-passphrase-file",
            paramLabel = "FILE",
            description = "Encrypt the backup with the passphrase in this file.")
    private Path passphraseFile;

    @Option(names = "--no-backup", description = "Do not write a backup. The new key then exists only on the members.")
    private boolean noBackup;

    @Mixin
    private KeyOptions key;

    @Option(
            names = "--whole",
            description = "Give every member the whole new key. By default, the new key has the same form as the"
                    + " current key: whole, or split into shares.")
    private boolean whole;

    @Option(
            names = "--never-signed",
            description = "With --key or --public-key: confirm that this key has never signed on the"
                    + " chain, and that no other signer has it.")
    private boolean neverSigned;

    @Option(
            names = "--cancel",
            description = "Cancel a pending key rotation. The members keep the new key, and still switch to it if the"
                    + " chain does.")
    private boolean cancel;

    @Option(
            names = "--forget",
            description = "With --cancel: never switch to the key of any canceled rotation, so that you can delete that"
                    + " key or use it elsewhere. If its transaction was sent, the validator misses every block.")
    private boolean forget;

    /** Scripts for 0.4.0 give this option, where {@code --cancel} read the chain. */
    @Option(names = "--ignore-rpc", hidden = true)
    private boolean ignoreRpc;

    /** Null unless the chain still needs the mark of an earlier cluster. */
    private Remedy nextStep;

    private Path file;

    ChainRotateCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected void check(Configuration configuration) {
        file = configuration.file();
        require(backup == null || !noBackup, "give --backup or --no-backup, not both");
        require(backup != null || passphraseFile == null, "--backup-passphrase-file needs --backup");
        require(
                !(key.isGiven() || cancel) || (backup == null && !noBackup),
                "--backup and --no-backup are only for a key that this command generates");
        key.checkThreshold();
        require(!whole || key.threshold() == null, "give --whole or --threshold, not both");
        require(!ignoreRpc || cancel, "--ignore-rpc needs --cancel");
        require(!forget || cancel, "--forget needs --cancel");
        require(!neverSigned || key.isGiven(), "--never-signed needs --key or --public-key");
        require(
                !cancel || !(key.isGiven() || whole || key.threshold() != null),
                "--cancel cannot be combined with a key, --threshold or --whole");
    }

    @Override
    protected ChainRotation.Result run(ChainClient cluster) {
        CommandRun run = with(cluster);
        ChainRotation.Request request = new ChainRotation.Request(
                id, key, whole, new KeyBackup(run, id, backup, passphraseFile, this::requireNoBackup));
        if (forget) {
            return ChainRotation.forget(run, request, this::requireNotSent);
        }
        return cancel
                ? ChainRotation.cancel(run, request)
                : ChainRotation.prepare(run, request, this::requireNeverSigned, next -> nextStep = next);
    }

    private void requireNotSent() {
        if (!key.yes()) {
            new TerminalQuestion(MessageCode.CHANGE_NOT_CONFIRMED, "--yes")
                    .require(
                            "not sent",
                            "Type \"not sent\" if nobody has sent or will send a transaction with a canceled key, to forget those keys: ",
                            "\"not sent\"");
        }
    }

    private void requireNoBackup() {
        if (noBackup) {
            return;
        }
        if (dryRun()) {
            say("note: without --backup or --no-backup, the command asks whether to continue without a backup");
            return;
        }
        new TerminalQuestion(MessageCode.ROTATION_REFUSED, "--backup or --no-backup")
                .require(
                        "no backup",
                        "Without a backup, the new key is lost if the members' disks are lost."
                                + " Repeat the command with --backup FILE, or type \"no backup\" to continue: ",
                        "\"no backup\"; nothing was changed");
    }

    private void requireNeverSigned() {
        if (neverSigned) {
            return;
        }
        if (dryRun()) {
            say("note: without --never-signed, the command asks whether the key has ever signed on " + id);
            return;
        }
        new TerminalQuestion(MessageCode.ROTATION_REFUSED, "--never-signed")
                .require(
                        "never",
                        "The cluster does not import a state file for the new key. If that key has signed under this chain"
                                + " id, it can sign those heights twice. " + SigningTwice.SLASHING + "\nType \"never\""
                                + " if the key has never signed on " + id + ", and no other signer has it: ",
                        "\"never\"; nothing was changed");
    }

    @Override
    protected void print(ChainRotation.Result result, PrintWriter out) {
        if (result.keys() != null) {
            result.keys().print(out);
        }
        String form = result.threshold() == null ? "whole" : "in shares with threshold " + result.threshold();
        switch (result.state()) {
            case ChainRotation.PLANNED ->
                out.println(id + " would rotate to a new key, " + form
                        + (result.backup() == null ? "." : ", with a backup in " + result.backup() + "."));
            case ChainRotation.PENDING ->
                out.println(id + (dryRun() || nextStep != null ? " has a pending rotation" : " is ready to rotate")
                        + " to key " + result.address() + ", " + form + ".");
            case ChainRotation.SWITCHED ->
                out.println("The cluster already signs for " + id + " with the new key " + result.address()
                        + ". Do not send a transaction.");
            case ChainRotation.CANCELLED -> {
                out.println("The rotation of " + id + " to key " + result.address() + (dryRun() ? " would be" : " is")
                        + " canceled. The members keep that key, and still switch to it if the chain does.");
                out.println("Before you delete that key or use it elsewhere, run: "
                        + Remedy.run("chain rotate")
                                .with(id, "--cancel", "--forget")
                                .at(file));
            }
            case ChainRotation.FORGOTTEN -> {
                out.println("The cluster " + (dryRun() ? "would no longer switch " : "no longer switches ") + id
                        + " to key " + result.address() + ", or to any other canceled key. No key file is deleted.");
                out.println("To take up that rotation again, run:");
                out.println("  " + result.undo());
            }
            default -> out.println("No rotation of " + id + " is pending.");
        }
        if (nextStep != null) {
            out.println("The chain has not returned yet. Next, run: " + nextStep);
        }
        if (result.transaction() != null) {
            if (result.backup() != null) {
                out.println("The backup is " + result.backup() + ". Move it off this host before you continue.");
            }
            out.println("Send this transaction. Replace DAEMON with the chain's binary and OPERATOR"
                    + " with the validator's account:");
            out.println("  " + result.transaction());
            out.println("The cluster switches keys when the chain does. Leave the node running. To check the"
                    + " progress: " + Remedy.run("chain show").with(id).at(file));
        }
        if (dryRun()) {
            out.println(ChainText.DRY_RUN);
        }
    }
}
