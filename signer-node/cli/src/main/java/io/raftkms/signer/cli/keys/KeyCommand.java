package io.raftkms.signer.cli.keys;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.AdminRequest;
import io.raftkms.signer.admin.api.KeyDeletionReport;
import io.raftkms.signer.admin.api.KeyDeletionRequest;
import io.raftkms.signer.admin.api.KeyEncryptionReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.MemberCommand;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms key}: the commands that change the key files of one running member. */
@Command(
        name = "key",
        description = "Encrypt or delete the keys that a running member stores.",
        subcommands = {KeyCommand.Encrypt.class, KeyCommand.Delete.class})
public final class KeyCommand extends CommandGroup {
    /** Both commands may wait for a reload, or for a push that is under way. */
    private static final Duration LIMIT = Duration.ofMinutes(3);

    /** {@code raftkms key encrypt}. */
    @Command(
            name = "encrypt",
            description = {
                "Encrypt all key files and share files of this member.",
                "The member reloads its configuration, and encrypts each file with the passphrase that is configured"
                        + " for it. It checks each new file before it replaces the old one, and keeps signing."
            },
            exitCodeList = {
                ExitHelp.OK + "every file is encrypted",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.FILE + "a file was not encrypted",
                ExitHelp.KEY + "a passphrase is missing or wrong; nothing was encrypted",
                ExitHelp.NOT_RUNNING
            })
    static final class Encrypt extends MemberCommand<KeyEncryptionReport> {
        Encrypt(Environment environment) {
            super(environment);
        }

        @Override
        protected KeyEncryptionReport ask(MemberConnection connection) {
            return connection.call(AdminRoute.ENCRYPT_KEYS, new AdminRequest(), LIMIT);
        }

        @Override
        protected void print(KeyEncryptionReport report, PrintWriter out) {
            report.encrypted().forEach(file -> out.println("encrypted " + file));
            out.println("Files encrypted now: " + report.encrypted().size() + ". Already encrypted: "
                    + report.alreadyEncrypted().size() + ".");
            if (!report.encrypted().isEmpty()) {
                out.println("Back up the passphrase. Earlier backups of this home still contain unencrypted keys.");
            }
        }

        @Override
        protected void finish(KeyEncryptionReport report) {
            if (!report.problems().isEmpty()) {
                throw new CommandException(
                        MessageCode.FILE_NOT_WRITTEN,
                        "not every file was encrypted: " + String.join("; ", report.problems()),
                        "Fix the cause, and run the command again.");
            }
        }
    }

    /** {@code raftkms key delete ADDRESS}. */
    @Command(
            name = "delete",
            description = {
                "Delete a key that no chain uses from this member.",
                "The command deletes the whole key or this member's share. Run it on each member. A deleted key is"
                        + " not pushed to this member again, unless a chain needs it.",
                "After `raftkms chain set --threshold` or `--whole`, the command deletes only the form of the key"
                        + " that no longer signs."
            },
            exitCodeList = {
                ExitHelp.OK + "this member no longer stores the key",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.FILE + "a file cannot be read or deleted",
                ExitHelp.KEY + "the member does not know this address",
                ExitHelp.NOT_RUNNING,
                ExitHelp.REFUSED + "the key is in use, or you did not state that a backup exists",
                ExitHelp.NO_LEADER + "the member is behind the leader or cannot reach it"
            })
    static final class Delete extends MemberCommand<KeyDeletionReport> {
        private static final String BACKUP = "a backup is the whole key, or as many shares as the threshold, all of"
                + " one generation and kept apart";

        @Parameters(paramLabel = "ADDRESS", description = "The key's address, as 40 hexadecimal digits.")
        private String address;

        @Option(
                names = "--backup-exists",
                description = "State that the key has a backup outside the cluster: " + BACKUP + ".")
        private boolean backupExists;

        @Option(names = "--dry-run", description = "Check and list the files, but delete nothing.")
        private boolean dryRun;

        Delete(Environment environment) {
            super(environment);
        }

        @Override
        protected void check(Configuration configuration) {
            // The value is not repeated, because it could be a key that was pasted by mistake.
            require(address.matches("(0x)?[0-9A-Fa-f]{40}"), "ADDRESS must be 40 hexadecimal digits");
            address = address.replace("0x", "").toUpperCase(Locale.ROOT);
        }

        @Override
        protected KeyDeletionReport ask(MemberConnection connection) {
            // Without the statement, the dry run shows any other obstacle first.
            KeyDeletionReport report = connection.call(
                    AdminRoute.DELETE_KEY,
                    new KeyDeletionRequest(address, backupExists, dryRun || !backupExists),
                    LIMIT);
            if (!backupExists && !dryRun) {
                throw new CommandException(
                        MessageCode.KEY_DELETION_REFUSED,
                        "nothing was deleted, because you have not stated that key " + address + " has a backup",
                        "A deletion cannot be undone. Check your backup first: " + BACKUP
                                + ". Then run the command again with --backup-exists.");
            }
            return report;
        }

        @Override
        protected void print(KeyDeletionReport report, PrintWriter out) {
            report.deleted().forEach(file -> out.println((report.dryRun() ? "would delete " : "deleted ") + file));
            report.kept()
                    .forEach(file -> out.println(
                            file + " is outside the home, so raftkms does not delete it. It still contains the key."));
            out.println(
                    report.dryRun()
                            ? "Nothing was deleted, because this was a dry run."
                            : (report.inUse()
                                            ? "This member has deleted the unused form of key "
                                            : "This member no longer stores key ")
                                    + report.address()
                                    + ". Each other member keeps its copy until you run the command there.");
        }
    }
}
