package io.raftkms.signer.cli.certificate;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.signer.cli.certificate.CertificateCommand.CertificateInstallCommand;
import io.raftkms.signer.cli.certificate.CertificateCommand.CertificateRenewCommand;
import io.raftkms.signer.cli.certificate.CertificateCommand.CertificateRequestCommand;
import io.raftkms.signer.cli.certificate.CertificateCommand.CertificateShowCommand;
import io.raftkms.signer.cli.certificate.CertificateCommand.NewAuthorityCommand;
import io.raftkms.signer.cli.connection.ConfigurationOption;
import io.raftkms.signer.cli.connection.MemberCommand;
import io.raftkms.signer.cli.connection.MemberConnection;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.console.Environment;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.console.Table;
import io.raftkms.signer.cli.console.Text;
import io.raftkms.signer.cli.home.AuthorityDirectory;
import io.raftkms.signer.cli.home.CertificateAuthority;
import io.raftkms.signer.cli.home.CertificateRenewal;
import io.raftkms.signer.cli.home.CertificateRequest;
import io.raftkms.signer.cli.home.Credential;
import io.raftkms.signer.cli.home.NewFiles;
import io.raftkms.signer.cli.home.UnusableMaterialException;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.service.api.CertificateReport;
import io.raftkms.signer.service.api.ReloadReport;
import io.raftkms.signer.service.calls.AdminRoute;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms cluster cert …}. */
@Command(
        name = "cert",
        description = {
            "Show and renew the certificates of members.",
            "To renew a certificate: `request` on the member creates a key, which stays there, and a request; `renew`"
                    + " on the machine with the CA key issues the certificate; `install` on the member activates both"
                    + " without a restart."
        },
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            CertificateShowCommand.class,
            CertificateRequestCommand.class,
            CertificateRenewCommand.class,
            CertificateInstallCommand.class,
            NewAuthorityCommand.class,
        })
public final class CertificateCommand extends CommandGroup {
    private static final int MAX_DAYS = 36_500;

    /** {@code raftkms cluster cert show}. */
    @Command(
            name = "show",
            description = {
                "Show the certificates of a running member: its own, the CA's, and the one that every other member presents"
                        + " now.",
                "It makes a TLS handshake with each of them: if that fails here, a lost connection could not be restored"
                        + " either.",
                "The last lines are the fingerprints of this member, to compare before a key is pushed to it, and of the CA."
            },
            exitCodeList = {
                ExitHelp.OK + "shown",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.NOT_RUNNING
            })
    static final class CertificateShowCommand extends MemberCommand<CertificateReport> {
        CertificateShowCommand(Environment environment) {
            super(environment);
        }

        @Override
        protected CertificateReport ask(MemberConnection connection) {
            return connection.get(AdminRoute.CERTIFICATES);
        }

        @Override
        protected void print(CertificateReport report, PrintWriter out) {
            Table table = new Table("%-16s %-10s %-22s %s", "OF", "DAYS LEFT", "UNTIL", "SERIAL NUMBER");
            add(table, report.self() + " (own)", report.own());
            for (CertificateReport.Peer peer : report.peers()) {
                if (peer.certificate() == null) {
                    table.row(peer.name(), "no handshake: " + peer.error(), "", "");
                } else {
                    add(table, peer.name(), peer.certificate());
                }
            }
            report.authorities().forEach(authority -> add(table, "CA", authority));
            table.print(out);
            if (!report.revoked().isEmpty()) {
                out.println("revoked: " + String.join(", ", report.revoked()));
            }
            // Not those of the other members: an operator must read each fingerprint on the member that it belongs to.
            out.println("fingerprint of this member (SHA-256): " + report.own().fingerprint());
            report.authorities()
                    .forEach(authority -> out.println("fingerprint of the CA (SHA-256): " + authority.fingerprint()));
        }

        private static void add(Table table, String of, CertificateReport.Certificate certificate) {
            table.row(of, certificate.daysLeft(), certificate.until(), certificate.serial());
        }
    }

    /** {@code raftkms cluster cert request}. */
    @Command(
            name = "request",
            description = {
                "Create a new key for this member's certificate, and a request to copy to the machine with the CA key.",
                "Run it on the member: the key never leaves it. The current certificate stays active."
            },
            exitCodeList = {
                ExitHelp.OK + "key and request are written",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.FILE + "a request is pending, or the files cannot be written",
                ExitHelp.STATE + "this home has no identity"
            })
    static final class CertificateRequestCommand extends BaseCommand {
        @Mixin
        private ConfigurationOption config;

        @Mixin
        private ResultOption result;

        /** What {@code --json} prints. */
        record Result(String request, String member) {}

        CertificateRequestCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() throws MemberFaultException {
            Configuration configuration = config.configuration();
            CertificateRenewal renewal = renewal(configuration);
            try {
                renewal.request(environment.random());
            } catch (FileAlreadyExistsException e) {
                throw new CommandException(
                        MessageCode.FILE_EXISTS,
                        renewal.pendingKey() + " exists: the request " + renewal.requestFile() + " is pending",
                        "install its certificate; or remove " + renewal.pendingKey() + " to begin again");
            } catch (IOException e) {
                throw new CommandException(
                        MessageCode.FILE_NOT_WRITTEN, "writing the request failed: " + Text.reason(e), e);
            }
            String name = configuration
                    .cluster()
                    .map(cluster -> cluster.self().id().name())
                    .orElse("NAME");
            result.print(new Result(renewal.requestFile().toString(), name), out -> {
                out.println("written: " + renewal.requestFile());
                out.println("Copy it to the machine with the CA key, and run there:");
                out.println("    raftkms cluster cert renew --ca ca --member " + name + " --request "
                        + renewal.requestFile().getFileName() + " --out " + name + ".pem");
                out.println("Copy " + name + ".pem back, and run here:");
                out.println("    raftkms cluster cert install -c " + Text.shellWord(configuration.file()) + " " + name
                        + ".pem");
            });
            return ExitCode.OK.code();
        }
    }

    /** {@code raftkms cluster cert renew}. */
    @Command(
            name = "renew",
            description = {
                "Issue a certificate for a member's request. Run it on the machine with the CA key, in the directory ca/ of"
                        + " `cluster init`.",
                "--member must name the member that made the request, otherwise the request is refused."
            },
            exitCodeList = {
                ExitHelp.OK + "the certificate is written",
                ExitHelp.WRONG_USAGE,
                ExitHelp.FILE + "the certificate cannot be written, or the file exists",
                ExitHelp.TLS + "the request or the CA directory cannot be used"
            })
    static final class CertificateRenewCommand extends BaseCommand {
        @Option(names = "--ca", required = true, paramLabel = "DIR", description = "Directory with ca.pem and ca.key.")
        private Path ca;

        @Option(
                names = "--member",
                required = true,
                paramLabel = "NAME",
                description = "The member that made the request.")
        private String member;

        @Option(names = "--request", required = true, paramLabel = "FILE", description = "Its request, member.csr.")
        private Path request;

        @Option(names = "--out", required = true, paramLabel = "FILE", description = "The certificate; a new file.")
        private Path out;

        @Option(
                names = "--days",
                paramLabel = "DAYS",
                defaultValue = "730",
                description = "Validity: ${DEFAULT-VALUE} days, at most that of the CA.")
        private int days;

        @Mixin
        private ResultOption result;

        /** What {@code --json} prints. */
        record Result(String file, String member, String host, String serial, String until) {}

        CertificateRenewCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() {
            require(days >= 1 && days <= MAX_DAYS, "--days is 1 to " + MAX_DAYS);
            CertificateAuthority authority = openAuthority(environment, ca).authority();
            CertificateRequest asked = asked(authority);
            X509Certificate certificate = authority.certify(asked, Duration.ofDays(days));
            Path file = environment.path(out);
            try {
                NewFiles.writeReadable(file, new Credential(certificate, null).certificatePem());
            } catch (FileAlreadyExistsException e) {
                throw new CommandException(MessageCode.FILE_EXISTS, file + " exists", e);
            } catch (IOException e) {
                throw new CommandException(
                        MessageCode.FILE_NOT_WRITTEN, "writing " + file + " failed: " + Text.reason(e), e);
            }
            Result report = new Result(
                    file.toString(),
                    asked.member().toString(),
                    asked.host(),
                    certificate.getSerialNumber().toString(16),
                    certificate.getNotAfter().toInstant().toString());
            result.print(report, text -> {
                text.println("written: " + file);
                text.println((asked.member().isWitness() ? "witness " : "member ") + report.member() + " at "
                        + report.host() + ", serial number " + report.serial() + ", until " + report.until());
            });
            return ExitCode.OK.code();
        }

        private CertificateRequest asked(CertificateAuthority authority) {
            CertificateRequest asked;
            try {
                asked = CertificateRequest.read(environment.path(request));
            } catch (UnusableMaterialException e) {
                throw new CommandException(MessageCode.CERTIFICATE_REQUEST_UNUSABLE, e.getMessage(), e);
            }
            if (!asked.member().name().equals(member)) {
                throw refused("is of member " + asked.member().name() + ", not of " + member);
            }
            if (!asked.clusterId().equals(authority.clusterId())) {
                throw refused("is for cluster " + asked.clusterId() + ", and this CA is of " + authority.clusterId());
            }
            return asked;
        }

        private CommandException refused(String why) {
            return new CommandException(MessageCode.CERTIFICATE_REQUEST_UNUSABLE, "the request " + request + " " + why);
        }
    }

    /** {@code raftkms cluster cert install}. */
    @Command(
            name = "install",
            description = {
                "Install the certificate that was issued for this member's request, with its key, and reload.",
                "First checks that CA, certificate, key and member match. No call is interrupted."
            },
            exitCodeList = {
                ExitHelp.OK + "installed; active now if the member is running, otherwise from its next start",
                ExitHelp.WRONG_USAGE,
                ExitHelp.CONFIGURATION + "the configuration has errors; installed, but not reloaded",
                ExitHelp.FILE + "a file cannot be read or written",
                ExitHelp.TLS + "the certificate does not fit, or the running member refused to load it",
                ExitHelp.STATE + "this home has no identity"
            })
    static final class CertificateInstallCommand extends BaseCommand {
        @Parameters(paramLabel = "CERTIFICATE", description = "The certificate that `cluster cert renew` wrote.")
        private Path certificate;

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
            Configuration configuration = config.configuration();
            Path file = environment.path(certificate);
            requireReadable(file);
            try {
                renewal(configuration).install(file, environment.clock());
            } catch (IOException e) {
                throw new CommandException(
                        MessageCode.FILE_NOT_WRITTEN, "installing the certificate failed: " + Text.reason(e), e);
            }
            Result report = reload(configuration);
            result.print(report, out -> {
                out.println("installed: " + configuration.tls().certificate());
                out.println(
                        report.reloaded()
                                ? "in use: " + String.join("; ", report.changed())
                                : "the member is not running; it will use the certificate from its next start");
            });
            return ExitCode.OK.code();
        }

        /** Said here, because the advice for an unreadable file of {@code [tls]} does not fit this one. */
        private static void requireReadable(Path file) throws MemberFaultException {
            try {
                PemFiles.certificates(file);
            } catch (MemberFaultException e) {
                if (e.getCause() instanceof NoSuchFileException) {
                    throw new CommandException(
                            MessageCode.FILE_MISSING,
                            file + " does not exist",
                            "name the certificate that `cluster cert renew` wrote");
                }
                if (e.getCause() instanceof IOException failure) {
                    throw new CommandException(
                            MessageCode.FILE_UNREADABLE,
                            file + ": " + Text.reason(failure),
                            "name a file that this user can read, such as a copy of this one");
                }
                throw e;
            }
        }

        private Result reload(Configuration configuration) {
            try (MemberConnection connection = new MemberConnection(configuration, err())) {
                ReloadReport report = connection.reload();
                return new Result(true, report.changed());
            } catch (CommandException failed) {
                if (failed.failures().get(0).code() == MessageCode.MEMBER_NOT_RUNNING) {
                    return new Result(false, List.of());
                }
                say(
                        "The certificate is installed, but the running member refused to load it, and keeps the old one until"
                                + " its next start:");
                throw failed;
            }
        }
    }

    /** {@code raftkms cluster cert new-ca}. */
    @Command(
            name = "new-ca",
            description = {
                "Create a new CA for the same cluster in a new directory. Its ca.pem also contains the old CA's"
                        + " certificate.",
                "First copy that ca.pem to tls/ of every member and reload each. Then renew their certificates with the new"
                        + " CA, one by one. Finally, remove the old certificate from every ca.pem and reload."
            },
            exitCodeList = {
                ExitHelp.OK + "the directory is complete",
                ExitHelp.WRONG_USAGE,
                ExitHelp.FILE + "the directory is not empty or cannot be written",
                ExitHelp.TLS + "the old CA directory cannot be used"
            })
    static final class NewAuthorityCommand extends BaseCommand {
        @Option(names = "--ca", required = true, paramLabel = "DIR", description = "The old CA's directory.")
        private Path ca;

        @Option(
                names = "--out",
                required = true,
                paramLabel = "DIR",
                description = "Output directory; must be new or empty.")
        private Path out;

        @Option(
                names = "--days",
                paramLabel = "DAYS",
                defaultValue = "3650",
                description = "Validity of the CA: ${DEFAULT-VALUE} days.")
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
            require(days >= 1 && days <= MAX_DAYS, "--days is 1 to " + MAX_DAYS);
            AuthorityDirectory old = openAuthority(environment, ca);
            Path directory = environment.path(out);
            CertificateAuthority next = write(old, directory);
            Result report = new Result(
                    directory.toString(),
                    next.credential().fingerprint(),
                    next.credential().certificate().getNotAfter().toInstant().toString());
            result.print(report, text -> {
                text.println("written: " + directory);
                text.println("CA fingerprint (SHA-256): " + report.fingerprint() + ", until " + report.until());
                text.println(
                        "Copy ca.pem to tls/ of every member and reload each before you renew the first certificate"
                                + " with this CA.");
            });
            return ExitCode.OK.code();
        }

        private CertificateAuthority write(AuthorityDirectory old, Path directory) {
            try {
                return old.writeSuccessor(directory, Duration.ofDays(days), environment.clock(), environment.random());
            } catch (IOException e) {
                throw Text.notWritten(directory, e);
            }
        }
    }

    private static CertificateRenewal renewal(Configuration configuration) throws MemberFaultException {
        Identity identity = Identity.read(new DataDirectory(configuration.dataDirectory()));
        return new CertificateRenewal(configuration.memberSettings(identity.clusterId(), identity.member()));
    }

    /** The CA directory that the option {@code --ca} names. */
    public static AuthorityDirectory openAuthority(Environment environment, Path directory) {
        try {
            return AuthorityDirectory.open(environment.path(directory), environment.clock(), environment.random());
        } catch (UnusableMaterialException e) {
            throw new CommandException(MessageCode.CA_UNUSABLE, e.getMessage(), e);
        }
    }

    /** The CA certificate in a file. */
    public static X509Certificate authority(Path file) {
        try {
            return PemFiles.certificates(file).get(0);
        } catch (MemberFaultException e) {
            throw new CommandException(e.fault(), e.getMessage(), e);
        }
    }
}
