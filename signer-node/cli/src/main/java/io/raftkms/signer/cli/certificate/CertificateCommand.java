package io.raftkms.signer.cli.certificate;

import io.raftkms.consensus.Terminal;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.operator.homes.CertificateAuthority;
import io.raftkms.signer.operator.homes.PemText;
import io.raftkms.signer.operator.homes.UnusableMaterialException;
import java.time.Duration;
import picocli.CommandLine.Command;

/** {@code raftkms cluster cert …}. */
@Command(
        name = "cert",
        description = {
            "Show and renew certificates, and replace the CA.",
            "To renew a member's certificate, run this line on the machine that holds the CA key. No restart is"
                    + " needed.",
            "  ssh HOST sudo raftkms cluster cert request --print |",
            "    raftkms cluster cert renew --ca ca --member a |",
            "    ssh HOST sudo raftkms cluster cert install"
        },
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            CertificateShowCommand.class,
            CertificateRequestCommand.class,
            CertificateRenewCommand.class,
            CertificateInstallCommand.class,
            NewAuthorityCommand.class,
            TrustAuthorityCommand.class,
        })
public final class CertificateCommand extends CommandGroup {
    static Duration term(BaseCommand command, int days) {
        command.require(
                days >= 1 && days <= CertificateAuthority.LONGEST_DAYS,
                "--days must be from 1 to " + CertificateAuthority.LONGEST_DAYS);
        return Duration.ofDays(days);
    }

    /** Reads standard input to its end. Refuses a terminal, where the command would seem to hang. */
    static PemText piped(BaseCommand command, String otherwise) throws UnusableMaterialException {
        command.require(!Terminal.isPresent(), otherwise);
        return PemText.ofPipe(System.in);
    }
}
