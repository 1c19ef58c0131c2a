package io.raftkms.signer.cli.certificate;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.operator.homes.AuthorityDirectory;
import io.raftkms.signer.operator.homes.CertificateAuthority;
import io.raftkms.signer.operator.homes.PemText;
import io.raftkms.signer.operator.homes.UnusableMaterialException;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raftkms cluster cert new-ca}. */
@Command(
        name = "new-ca",
        description = {
            "Create a new CA for the cluster. The old CA's key is not needed.",
            "Next, run `cluster cert trust` with the new ca.pem on every member and relay. Then renew the members'"
                    + " certificates with the new CA. When the last member is renewed, all members and relays stop"
                    + " trusting the old CA. See docs/members.md#replace-a-lost-ca."
        },
        exitCodeList = {
            ExitHelp.OK + "the new CA was created",
            ExitHelp.WRONG_USAGE,
            ExitHelp.FILE + "the directory is not empty or cannot be written",
            ExitHelp.TLS + "the old CA certificate cannot be used"
        })
final class NewAuthorityCommand extends BaseCommand {
    @Option(
            names = "--ca",
            paramLabel = "DIR",
            description = "Read the old ca.pem from this directory. By default, read a member's tls/ca.pem from"
                    + " standard input.")
    private Path ca;

    @Option(
            names = "--out",
            required = true,
            paramLabel = "DIR",
            description = "Write the new CA to this directory, which must be new or empty.")
    private Path out;

    @Option(
            names = "--days",
            paramLabel = "DAYS",
            defaultValue = "" + CertificateAuthority.LONGEST_DAYS,
            description = "Set the validity of the CA in days (default: ${DEFAULT-VALUE}).")
    private int days;

    @Mixin
    private ResultOption result;

    /** What {@code --json} prints. */
    record Result(String directory, String fingerprint, String until) {}

    NewAuthorityCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        Path directory = environment.path(out);
        CertificateAuthority next = write(directory, CertificateCommand.term(this, days));
        Result report = new Result(
                directory.toString(),
                next.credential().fingerprint(),
                next.credential().certificate().getNotAfter().toInstant().toString());
        result.print(report, text -> {
            text.println("written: " + directory);
            text.println("CA fingerprint (SHA-256): " + report.fingerprint() + ", valid until " + report.until());
            text.println("Pipe " + directory.resolve("ca.pem") + " into " + Remedy.named("cluster cert trust")
                    + " on every member and every relay. Then renew each member's certificate with this CA. See"
                    + " docs/members.md#replace-a-lost-ca.");
            text.println("Afterward, export a new bundle: the new CA cannot verify an older bundle.");
        });
        return ExitCode.OK.code();
    }

    private CertificateAuthority write(Path directory, Duration term) {
        Optional<Path> oldDirectory = Optional.ofNullable(environment.path(ca));
        try {
            PemText old = oldDirectory.isPresent()
                    ? AuthorityDirectory.certificatesIn(oldDirectory.get())
                    : CertificateCommand.piped(this, "give --ca, or pipe a member's tls/ca.pem into this command");
            return AuthorityDirectory.writeSuccessor(
                    old, oldDirectory, directory, term, environment.clock(), environment.random());
        } catch (UnusableMaterialException e) {
            throw new CommandException(
                    MessageCode.CA_UNUSABLE,
                    e.getMessage(),
                    "Use the old CA directory, or pipe a member's tls/ca.pem into this command.");
        } catch (IOException e) {
            throw Text.notWritten(directory, e);
        }
    }
}
