package io.raftkms.signer.cli.certificate;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.operator.certificate.TlsHome;
import io.raftkms.signer.operator.host.Environment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code raftkms cluster cert trust}. */
@Command(
        name = "trust",
        description = {
            "Make this member or relay trust a new CA.",
            "Pipe the ca.pem that `cluster cert new-ca` wrote into this command. For a relay, pass its relay.toml"
                    + " with -c. No restart is needed.",
            "The old CA stays trusted until every member has a certificate from the new CA."
        },
        exitCodeList = {
            ExitHelp.OK + "the CA is trusted",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION,
            ExitHelp.FILE + "tls/ca.pem cannot be written",
            ExitHelp.TLS + "the input is not a new CA of this cluster",
            ExitHelp.STATE + "the home directory has no member identity"
        })
final class TrustAuthorityCommand extends BaseCommand {
    @Mixin
    private ConfigurationOption config;

    @Mixin
    private ResultOption result;

    /**
     * What {@code --json} prints.
     *
     * @param added false if the CA was trusted already
     */
    record Result(String fingerprint, boolean added, boolean reloaded) {}

    TrustAuthorityCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() throws MemberFaultException {
        TlsHome home = TlsHome.of(config.given(), config::configuration, environment, err());
        TlsHome.Trusted trusted =
                home.trust(() -> CertificateCommand.piped(this, "pipe the new CA's ca.pem into this command"));
        Result report = new Result(
                trusted.fingerprint(), trusted.added(), trusted.reload().isPresent());
        result.print(report, out -> {
            out.println((trusted.added() ? "trusted" : "already trusted") + ": CA " + report.fingerprint());
            out.println(home.effect(trusted.reload()));
        });
        return ExitCode.OK.code();
    }
}
