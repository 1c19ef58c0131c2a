package io.raftkms.signer.cli.certificate;

import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.tls.CertificateSubject;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.home.authority.AuthorityFile;
import io.raftkms.signer.operator.certificate.IssuedCertificate;
import io.raftkms.signer.operator.certificate.PemSource;
import io.raftkms.signer.operator.homes.AuthorityDirectory;
import io.raftkms.signer.operator.homes.CertificateAuthority;
import io.raftkms.signer.operator.homes.PemText;
import io.raftkms.signer.operator.host.Environment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raftkms cluster cert renew}. */
@Command(
        name = "renew",
        description = {
            "Issue a new certificate from the request that `cluster cert request` created.",
            "Run this command on the machine that holds the CA key. `cluster init` wrote that key to"
                    + " the ca/ directory.",
            "--member or --relay must name the host that created the request, so that no host can get the"
                    + " certificate of another."
        },
        exitCodeList = {
            ExitHelp.OK + "the certificate was written",
            ExitHelp.WRONG_USAGE,
            ExitHelp.FILE + "the certificate cannot be written, or the file exists",
            ExitHelp.TLS + "the request or the CA directory cannot be used"
        })
final class CertificateRenewCommand extends BaseCommand {
    @Option(
            names = "--ca",
            required = true,
            paramLabel = "DIR",
            description = "Read ca.pem and ca.key from this directory.")
    private Path ca;

    @Option(names = "--member", paramLabel = "NAME", description = "Issue the certificate for this member.")
    private String member;

    @Option(names = "--relay", paramLabel = "NAME", description = "Issue the certificate for this relay.")
    private String relay;

    @Option(
            names = "--chain-id",
            paramLabel = "ID",
            description = "With --relay, allow the relay to request signatures for this chain. Repeat for each chain.")
    private List<String> chains = new ArrayList<>();

    @Option(
            names = "--request",
            paramLabel = "FILE",
            description = "Read the certificate request (member.csr) from this file. Default: standard input.")
    private Path request;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "Write the certificate to this new file. Default: standard output.")
    private Path out;

    @Option(
            names = "--days",
            paramLabel = "DAYS",
            defaultValue = "" + CertificateAuthority.LONGEST_DAYS,
            description = "Set the validity in days. By default, and at most, the certificate is valid for as long as"
                    + " the CA.")
    private int days;

    @Mixin
    private ResultOption result;

    /**
     * What {@code --json} prints.
     *
     * @param member the certificate's common name
     * @param host null for a relay
     */
    record Result(String file, String member, String host, String serial, String until) {}

    CertificateRenewCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        require((member == null) != (relay == null), "give either --member or --relay");
        require(relay != null || chains.isEmpty(), "--chain-id needs --relay");
        require(
                chains.stream().allMatch(chain -> chain.matches("[!-~]+")),
                "--chain-id must consist of printable ASCII characters without spaces");
        require(out != null || !result.asJson(), "--json needs --out");
        Duration term = CertificateCommand.term(this, days);
        PemSource source = () -> request == null
                ? CertificateCommand.piped(this, "give --request, or pipe the request into this command")
                : PemText.of(environment.path(request));
        CertificateAuthority authority =
                AuthorityDirectory.openNamed(environment, ca).authority();
        deliver(
                member != null
                        ? IssuedCertificate.forMember(authority, source, member, term)
                        : IssuedCertificate.forRelay(authority, source, relay, chains, term));
        return ExitCode.OK.code();
    }

    private void deliver(IssuedCertificate issued) {
        CertificateFacts facts = CertificateFacts.of(issued.chain().getFirst());
        String summary = issued.title() + ", serial number " + facts.serial() + ", valid until " + facts.until();
        if (out == null) {
            say("issued: " + summary);
            out().print(AuthorityFile.pem(issued.chain()));
            out().flush();
            return;
        }
        Path file = environment.path(out);
        issued.writeTo(file);
        String owner =
                CertificateSubject.of(issued.chain().getFirst()).commonName().orElseThrow();
        result.print(
                new Result(
                        file.toString(),
                        owner,
                        issued.host(),
                        facts.serial(),
                        facts.until().toString()),
                text -> {
                    text.println("written: " + file);
                    text.println(summary);
                });
    }
}
