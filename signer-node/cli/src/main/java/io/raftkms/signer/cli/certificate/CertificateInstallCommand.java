package io.raftkms.signer.cli.certificate;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.signer.admin.api.ReloadReport;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.operator.certificate.TlsHome;
import io.raftkms.signer.operator.homes.UnusableMaterialException;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms cluster cert install}. */
@Command(
        name = "install",
        description = {
            "Install a renewed certificate and reload the member.",
            "The command first checks that the cluster's CA issued the certificate for this member"
                    + " and for its new TLS key. If the CA is new, the command also checks that no member or relay"
                    + " would be cut off. Signing is not interrupted.",
            "For a relay, pass its relay.toml with -c. The relay then also trusts the CA of its new certificate."
        },
        exitCodeList = {
            ExitHelp.OK + "the certificate was installed; a stopped member uses it from its next start",
            ExitHelp.WRONG_USAGE,
            ExitHelp.CONFIGURATION + "the configuration has errors; the certificate was installed but not loaded",
            ExitHelp.FILE + "a file cannot be read or written",
            ExitHelp.TLS + "the certificate does not match, another host is not ready for its CA, or the running"
                    + " member refused to load it",
            ExitHelp.STATE + "the home directory has no member identity"
        })
final class CertificateInstallCommand extends BaseCommand {
    @Parameters(
            paramLabel = "CERTIFICATE",
            arity = "0..1",
            description = "The certificate that `cluster cert renew` wrote. Default: standard input.")
    private Path certificate;

    @Option(
            names = "--allow-absent",
            description = "Change to a new CA even if a member or relay is unreachable. Such"
                    + " a host may be cut off until it trusts the new CA. This option is implied if you name a file.")
    private boolean allowAbsent;

    @Mixin
    private ConfigurationOption config;

    @Mixin
    private ResultOption result;

    /** What {@code --json} prints. */
    record Result(boolean reloaded, List<String> changed) {}

    CertificateInstallCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() throws MemberFaultException {
        TlsHome home = TlsHome.of(config.given(), config::configuration, environment, err());
        // All commands of a pipe start together. The pending key exists only when the input has ended.
        List<X509Certificate> chain = certificate == null ? piped() : read(environment.path(certificate));
        String source = certificate == null
                ? "standard input"
                : environment.path(certificate).toString();
        Optional<ReloadReport> reload = home.install(chain, source, allowAbsent || certificate != null);
        result.print(
                new Result(reload.isPresent(), reload.map(ReloadReport::changed).orElse(List.of())), out -> {
                    out.println("installed: " + home.certificate());
                    out.println(home.effect(reload));
                });
        return ExitCode.OK.code();
    }

    private List<X509Certificate> piped() {
        try {
            List<X509Certificate> chain = CertificateCommand.piped(
                            this, "name the certificate's file, or pipe the certificate into this command")
                    .certificates();
            if (chain.isEmpty()) {
                throw new UnusableMaterialException("standard input holds no certificate");
            }
            return chain;
        } catch (UnusableMaterialException e) {
            throw new CommandException(
                    MessageCode.TLS_INVALID,
                    e.getMessage(),
                    "Pipe the output of " + Remedy.named("cluster cert renew") + " into this command.");
        }
    }

    /** Said here, because the advice for an unreadable file of {@code [tls]} does not fit this one. */
    private static List<X509Certificate> read(Path file) throws MemberFaultException {
        try {
            return PemFiles.certificates(file);
        } catch (MemberFaultException e) {
            if (e.getCause() instanceof NoSuchFileException) {
                throw new CommandException(
                        MessageCode.FILE_MISSING,
                        file + " does not exist",
                        "Specify the certificate file that `cluster cert renew` wrote.");
            }
            if (e.getCause() instanceof IOException failure) {
                throw new CommandException(
                        MessageCode.FILE_UNREADABLE,
                        file + ": " + Text.reason(failure),
                        "Make the file readable for this user, or use a readable copy.");
            }
            throw e;
        }
    }
}
