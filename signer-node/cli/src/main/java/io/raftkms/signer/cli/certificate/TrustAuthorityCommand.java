package io.raftkms.signer.cli.certificate;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.tls.CertificateSubject;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.signer.admin.api.ReloadReport;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.home.authority.AuthorityChange;
import io.raftkms.signer.home.authority.AuthorityFile;
import io.raftkms.signer.operator.certificate.TlsHome;
import io.raftkms.signer.operator.homes.UnusableMaterialException;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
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
        TlsHome home = CertificateCommand.home(config, environment);
        AuthorityFile file = home.authorities();
        X509Certificate next;
        try {
            // The other certificates are its predecessors, which must not come back.
            next = CertificateCommand.piped(this, "pipe the new CA's ca.pem into this command")
                    .authorities()
                    .get(0);
            requireSuccessor(next, file.read(), home.clusterId());
        } catch (UnusableMaterialException e) {
            throw new CommandException(
                    MessageCode.CA_UNUSABLE,
                    e.getMessage(),
                    "Use the ca.pem that " + Remedy.named("cluster cert new-ca") + " wrote last.");
        }
        boolean added = !file.read().contains(next);
        try {
            if (added) {
                file.write(file.with(next));
            }
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN, "writing " + file.file() + " failed: " + Text.reason(e), e);
        }
        Optional<ReloadReport> reload = home.reload(err());
        Result report = new Result(CertificateFacts.of(next).fingerprint(), added, reload.isPresent());
        result.print(report, out -> {
            out.println((added ? "trusted" : "already trusted") + ": CA " + report.fingerprint());
            out.println(home.effect(reload));
        });
        return ExitCode.OK.code();
    }

    private void requireSuccessor(X509Certificate next, List<X509Certificate> trusted, String clusterId)
            throws UnusableMaterialException {
        CertificateSubject subject = CertificateSubject.of(next);
        CertificateFacts facts = CertificateFacts.of(next);
        Instant now = environment.clock().instant();
        if (!subject.isOfCluster(clusterId)) {
            throw new UnusableMaterialException("the CA belongs to cluster "
                    + String.join(", ", subject.organizations()) + ", but this host belongs to cluster " + clusterId);
        }
        if (now.isBefore(facts.from()) || now.isAfter(facts.until())) {
            throw new UnusableMaterialException("the CA is valid only from " + facts.from() + " until " + facts.until()
                    + ", and this host's clock says " + now);
        }
        if (!trusted.contains(next)
                && trusted.stream().anyMatch(own -> AuthorityChange.replaces(CertificateFacts.of(own), facts))) {
            throw new UnusableMaterialException("this host already trusts a newer CA");
        }
    }
}
