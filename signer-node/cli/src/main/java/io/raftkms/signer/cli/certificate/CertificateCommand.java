package io.raftkms.signer.cli.certificate;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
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
            "Show and renew member certificates.",
            "To renew a certificate, first run `request` on the member. Then run `renew` on the machine"
                    + " that holds the CA key. Finally, run `install` on the member. No restart is needed."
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
                "Show the certificates of all members and the CA.",
                "Run this command on a running member. That member gets the certificates of the other members"
                        + " through TLS handshakes. A failed handshake between two members means that they cannot"
                        + " open new connections to each other.",
                "The command cannot show the certificate of an unreachable member. If you need the serial number to"
                        + " revoke that certificate, see docs/operate/certificates.md.",
                "The output ends with the fingerprints of this member and the CA. When you push a key to this"
                        + " member, you are asked to confirm the receiver's fingerprint. Check that it matches the"
                        + " member fingerprint that `cert show` prints here."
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
                "Create a new TLS key and a certificate request.",
                "Run this command on the member, then copy the request to the machine that holds the CA"
                        + " key. The TLS key never leaves the member. The current certificate stays active."
            },
            exitCodeList = {
                ExitHelp.OK + "the key and the request were written",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.FILE + "a request is pending, or the files cannot be written",
                ExitHelp.STATE + "the home directory has no member identity"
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
                        "Install the certificate for the pending request, or remove " + renewal.pendingKey()
                                + " to start over.");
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
                out.println("Copy the request to the machine that holds the CA key, and run this command there:");
                out.println("    "
                        + Remedy.local("cluster cert renew")
                                .with(
                                        "--ca",
                                        "ca",
                                        "--member",
                                        name,
                                        "--request",
                                        renewal.requestFile().getFileName().toString(),
                                        "--out",
                                        name + ".pem"));
                out.println("Copy " + name + ".pem back to this member, and run:");
                out.println(
                        "    " + Remedy.local("cluster cert install").with("-c", configuration.file(), name + ".pem"));
            });
            return ExitCode.OK.code();
        }
    }

    /** {@code raftkms cluster cert renew}. */
    @Command(
            name = "renew",
            description = {
                "Issue a member's new certificate from the file that `cluster cert request` wrote.",
                "Run this command on the machine that holds the CA key. `cluster init` wrote that key to"
                        + " the ca/ directory.",
                "--member must name the member on which you ran `cluster cert request`."
            },
            exitCodeList = {
                ExitHelp.OK + "the certificate was written",
                ExitHelp.WRONG_USAGE,
                ExitHelp.FILE + "the certificate cannot be written, or the file exists",
                ExitHelp.TLS + "the request or the CA directory cannot be used"
            })
    static final class CertificateRenewCommand extends BaseCommand {
        @Option(
                names = "--ca",
                required = true,
                paramLabel = "DIR",
                description = "Read ca.pem and ca.key from this directory.")
        private Path ca;

        @Option(
                names = "--member",
                required = true,
                paramLabel = "NAME",
                description = "Issue the certificate for this member.")
        private String member;

        @Option(
                names = "--request",
                required = true,
                paramLabel = "FILE",
                description = "Read the certificate request (member.csr) from this file.")
        private Path request;

        @Option(
                names = "--out",
                required = true,
                paramLabel = "FILE",
                description = "Write the certificate to this new file.")
        private Path out;

        @Option(
                names = "--days",
                paramLabel = "DAYS",
                defaultValue = "730",
                description = "Set the validity in days (default: ${DEFAULT-VALUE}). The certificate expires no later"
                        + " than the CA.")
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
            require(days >= 1 && days <= MAX_DAYS, "--days must be from 1 to " + MAX_DAYS);
            CertificateAuthority authority = openAuthority(environment, ca).authority();
            CertificateRequest asked = asked(authority);
            X509Certificate certificate = authority.certify(asked, Duration.ofDays(days));
            Path file = environment.path(out);
            try {
                NewFiles.writeReadable(file, new Credential(certificate, null).certificatePem());
            } catch (FileAlreadyExistsException e) {
                throw new CommandException(MessageCode.FILE_EXISTS, file + " already exists", e);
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
                        + report.host() + ", serial number " + report.serial() + ", valid until " + report.until());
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
                throw refused("is for member " + asked.member().name() + ", not for " + member);
            }
            if (!asked.clusterId().equals(authority.clusterId())) {
                throw refused("is for cluster " + asked.clusterId() + ", but this CA belongs to cluster "
                        + authority.clusterId());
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
                "Install a renewed certificate and reload the member.",
                "The command first checks that the cluster's CA issued the certificate for this member"
                        + " and for its new TLS key. Signing is not interrupted."
            },
            exitCodeList = {
                ExitHelp.OK + "the certificate was installed; a stopped member uses it from its next start",
                ExitHelp.WRONG_USAGE,
                ExitHelp.CONFIGURATION + "the configuration has errors; the certificate was installed but not loaded",
                ExitHelp.FILE + "a file cannot be read or written",
                ExitHelp.TLS + "the certificate does not match, or the running member refused to load it",
                ExitHelp.STATE + "the home directory has no member identity"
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
                                ? "in use: "
                                        + (report.changed().isEmpty()
                                                ? "already loaded"
                                                : String.join("; ", report.changed()))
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

        private Result reload(Configuration configuration) {
            try (MemberConnection connection = new MemberConnection(configuration, err())) {
                ReloadReport report = connection.reload();
                return new Result(true, report.changed());
            } catch (CommandException failed) {
                if (failed.failures().get(0).code() == MessageCode.MEMBER_NOT_RUNNING) {
                    return new Result(false, List.of());
                }
                say("The certificate was installed, but the running member refused to load it. The"
                        + " member keeps the old certificate until its next start:");
                throw failed;
            }
        }
    }

    /** {@code raftkms cluster cert new-ca}. */
    @Command(
            name = "new-ca",
            description = {
                "Create a new CA for the cluster.",
                "The new ca.pem contains both the new and the old CA certificate.",
                "First copy the new ca.pem to tls/ on every member, and reload each member. Next, make"
                        + " every relay trust the new CA. Then renew the member certificates with the new CA, one"
                        + " at a time. Finally, remove the old CA certificate from every member and relay. For the"
                        + " commands, see docs/operate/certificates.md."
            },
            exitCodeList = {
                ExitHelp.OK + "the new CA was created",
                ExitHelp.WRONG_USAGE,
                ExitHelp.FILE + "the directory is not empty or cannot be written",
                ExitHelp.TLS + "the old CA directory cannot be used"
            })
    static final class NewAuthorityCommand extends BaseCommand {
        @Option(
                names = "--ca",
                required = true,
                paramLabel = "DIR",
                description = "Read the old CA from this directory.")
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
                defaultValue = "3650",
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
            require(days >= 1 && days <= MAX_DAYS, "--days must be from 1 to " + MAX_DAYS);
            AuthorityDirectory old = openAuthority(environment, ca);
            Path directory = environment.path(out);
            CertificateAuthority next = write(old, directory);
            Result report = new Result(
                    directory.toString(),
                    next.credential().fingerprint(),
                    next.credential().certificate().getNotAfter().toInstant().toString());
            result.print(report, text -> {
                text.println("written: " + directory);
                text.println("CA fingerprint (SHA-256): " + report.fingerprint() + ", valid until " + report.until());
                text.println("Before you renew any certificate with this CA, copy ca.pem to tls/ on every member and"
                        + " reload each member. Also make every relay trust the new CA, or the relay cannot"
                        + " connect to a renewed member. See docs/operate/certificates.md.");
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
