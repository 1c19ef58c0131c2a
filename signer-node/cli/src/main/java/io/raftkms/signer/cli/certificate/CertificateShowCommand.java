package io.raftkms.signer.cli.certificate;

import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.signer.admin.api.CertificateReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.home.keys.HostKeyFile;
import io.raftkms.signer.operator.certificate.ChangeGuard;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Table;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code raftkms cluster cert show}. */
@Command(
        name = "show",
        description = {
            "Show the certificates of all members and the CA.",
            "Run this command on a running member. That member gets the certificates of the other members"
                    + " through TLS handshakes. A failed handshake between two members means that they cannot"
                    + " open new connections to each other.",
            "While the CA is being replaced, the command also lists the hosts that are not done yet.",
            "The output ends with the fingerprints of this member and the CA. When you push a key to this"
                    + " member, you are asked to confirm the receiver's fingerprint. Check that it matches the"
                    + " member fingerprint that `cert show` prints here. For a member that has joined by an"
                    + " invitation, compare the host fingerprint instead."
        },
        exitCodeList = {ExitHelp.OK + "shown", ExitHelp.WRONG_USAGE, ExitHelp.BAD_CONFIGURATION, ExitHelp.NOT_RUNNING})
final class CertificateShowCommand extends BaseCommand {
    @Mixin
    private ConfigurationOption config;

    @Mixin
    private ResultOption result;

    /**
     * What {@code --json} prints: a {@link CertificateReport}, and what the command adds.
     *
     * @param caChange what is left to do for a change of the CA, one sentence each; empty if there is no change
     * @param hostFingerprint null unless the member has joined by an invitation
     */
    record Result(
            String self,
            CertificateReport.Certificate own,
            List<CertificateReport.Certificate> authorities,
            List<CertificateReport.Peer> peers,
            List<String> revoked,
            List<String> caChange,
            String hostFingerprint) {}

    CertificateShowCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        try (MemberConnection connection = new MemberConnection(config.configuration(), environment.poller(), err())) {
            CertificateReport report = connection.get(AdminRoute.CERTIFICATES);
            List<CertificateFacts> authorities = report.authorities().stream()
                    .map(one -> new CertificateFacts(
                            one.subject(),
                            one.serial(),
                            one.fingerprint(),
                            Instant.parse(one.from()),
                            Instant.parse(one.until())))
                    .toList();
            Result shown = new Result(
                    report.self(),
                    report.own(),
                    report.authorities(),
                    report.peers(),
                    report.revoked(),
                    ChangeGuard.stepsLeft(ChangeGuard.ask(connection), authorities),
                    hostFingerprint(connection.configuration()));
            result.print(shown, out -> print(shown, out));
        }
        return ExitCode.OK.code();
    }

    private String hostFingerprint(Configuration configuration) {
        try {
            return HostKeyFile.beside(configuration.tls().key(), environment.random())
                    .fingerprint()
                    .orElse(null);
        } catch (IOException e) {
            say("warning: cannot read the host key: " + Text.reason(e));
            return null;
        }
    }

    private static void print(Result report, PrintWriter out) {
        Table table = new Table("%-16s %-10s %-22s %s", "OF", "DAYS LEFT", "UNTIL", "SERIAL NUMBER");
        add(table, report.self() + " (own)", report.own());
        for (CertificateReport.Peer peer : report.peers()) {
            if (peer.certificate() == null) {
                table.row(peer.name(), "handshake failed: " + peer.error(), "", "");
            } else {
                add(table, peer.name(), peer.certificate());
            }
        }
        report.authorities().forEach(authority -> add(table, "CA", authority));
        table.print(out);
        if (!report.revoked().isEmpty()) {
            out.println("revoked: " + String.join(", ", report.revoked()));
        }
        report.caChange().forEach(out::println);
        // Not those of the other members: an operator must read each fingerprint on the member that it belongs to.
        out.println("fingerprint of this member (SHA-256): " + report.own().fingerprint());
        report.authorities()
                .forEach(authority -> out.println("fingerprint of the CA (SHA-256): " + authority.fingerprint()));
        if (report.hostFingerprint() != null) {
            out.println(HostKeyFile.line(report.self(), report.hostFingerprint()));
        }
    }

    private static void add(Table table, String of, CertificateReport.Certificate certificate) {
        table.row(of, certificate.daysLeft(), certificate.until(), certificate.serial());
    }
}
