package io.raftkms.signer.cli.state;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.ExitRequest;
import io.raftkms.signer.admin.api.ExportRequest;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.cli.options.ExitOptions;
import io.raftkms.signer.cli.state.StateCommand.KeyOption;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.marks.export.Bundle;
import io.raftkms.signer.marks.export.ExportFormat;
import io.raftkms.signer.marks.export.SignedBundle;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.connection.TmkmsStateFiles;
import io.raftkms.signer.operator.homes.AuthorityDirectory;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.host.TerminalQuestion;
import io.raftkms.signer.operator.state.ExportFile;
import io.raftkms.signer.operator.state.StateExport;
import io.raftkms.signer.operator.state.StateExport.Written;
import io.raftkms.signer.operator.text.Text;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms state export}. */
@Command(
        name = "export",
        description = {
            "Export the signing state. With --final, the command first seals the key permanently, so the key can no"
                    + " longer sign in this cluster. Another signer can continue from the exported file.",
            "Without --final, the command can write only a bundle for disaster recovery. You cannot use a bundle as"
                    + " another signer's state file."
        },
        exitCodeList = {
            ExitHelp.OK + "the file is written, or tmkms needs none because the chain was never taken over",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION_OR_CHAIN,
            ExitHelp.FILE + "the output file exists or cannot be written",
            ExitHelp.KEY + "the key cannot sign now",
            ExitHelp.NOT_RUNNING_OR_OLD_LEADER,
            ExitHelp.REFUSED + "the export was refused, or sealing the key was not confirmed",
            ExitHelp.NO_LEADER_IN_TIME
        })
final class StateExportCommand extends BaseCommand {
    @Mixin
    private ConfigurationOption config;

    @Mixin
    private KeyOption key;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "Write this format: filepv (CometBFT's priv_validator_state.json), amino (the same for"
                    + " gno.land), tmkms, or bundle (a signed record of all keys). Default: filepv with"
                    + " --final, otherwise bundle.")
    private String format;

    @Option(
            names = "--final",
            description =
                    "Seal the key permanently before the export. The key can then no longer sign in this cluster.")
    private boolean last;

    @Option(names = "--yes", description = "Seal the key without asking.")
    private boolean yes;

    @Mixin
    private ExitOptions exit;

    @Option(
            names = "--out",
            required = true,
            paramLabel = "FILE",
            description = "Write to this file (mode 0600), which must not exist yet.")
    private Path out;

    @Mixin
    private ResultOption result;

    StateExportCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        ConfigurationReading.Valid read = config.load();
        Configuration configuration = read.configuration();
        requireKnown(configuration);
        ExportFormat form = form();
        require(!exit.hasFiles() || form.readByOtherSigners(), "--state needs --final, and a format other than bundle");
        ExportFile file = new ExportFile(environment.path(out), form);
        file.check(form.readByOtherSigners());
        try (MemberConnection connection = new MemberConnection(configuration, environment.poller(), err())) {
            ExportRequest request =
                    new ExportRequest(key.chainId(), key.publicKey(), form.toString(), last, exit.acceptsUnconfirmed());
            TmkmsStateFiles tmkms = new TmkmsStateFiles(read, environment.directory());
            Written written = new StateExport(
                            connection, file, tmkms, environment.random(), sameCommand(), this::confirm, this::say)
                    .run(
                            request,
                            () -> exit.request(
                                    environment, key.chainId(), key.publicKey(), form.toString(), ExitRequest.FILE));
            connection.bundleNote(environment.clock().instant()).ifPresent(result::note);
            result.print(written, to -> print(written, to));
        }
        return ExitCode.OK.code();
    }

    /** Accepts a chain that is no longer in the configuration if its key is still enrolled. */
    private void requireKnown(Configuration configuration) {
        try {
            key.requireConfigured(configuration);
        } catch (CommandException notConfigured) {
            if (!isEnrolled(configuration)) {
                throw notConfigured;
            }
        }
    }

    private boolean isEnrolled(Configuration configuration) {
        try (MemberConnection connection = new MemberConnection(configuration, environment.poller(), err())) {
            return connection.ledger().keys().stream()
                    .anyMatch(one -> one.chainId().equals(key.chainId()));
        } catch (CommandException _) {
            return false;
        }
    }

    private Remedy sameCommand() {
        Remedy same = Remedy.run("state export")
                .chain(key.chainId())
                .withIf(key.publicKey() != null, "--public-key", key.publicKey())
                .with("--format", form())
                .withIf(last, "--final")
                .withIf(yes, "--yes")
                .with("--out", out);
        return exit.addTo(same);
    }

    private ExportFormat form() {
        if (format == null) {
            return last ? ExportFormat.FILEPV : ExportFormat.BUNDLE;
        }
        ExportFormat form = ExportFormat.named(format)
                .orElseThrow(() -> usage("--format must be one of " + ExportFormat.names() + ", not " + format));
        if (form.readByOtherSigners() && !last) {
            throw new CommandException(
                    MessageCode.EXPORT_NOT_FINAL, "the key of chain " + key.chainId() + " can still sign here");
        }
        return form;
    }

    private void confirm() {
        if (yes) {
            return;
        }
        TerminalQuestion question = new TerminalQuestion(MessageCode.EXPORT_NOT_CONFIRMED, "--yes");
        Console console = question.console();
        console.printf("Once it is sealed, the key of chain %s can no longer sign on any member.%n", key.chainId());
        console.printf("To use the key here again, you need the next signer's state file, with a position above"
                + " the sealed mark.%n");
        question.require(key.chainId(), "Type the chain id to continue: ", "the chain id");
    }

    private static void print(Written report, PrintWriter to) {
        if (report.file() == null) {
            to.println(report.chainId() + " has not been taken over, so no file was written, and no key was sealed.");
            to.println("tmkms continues with its own state file: do not replace that file. If you take the chain over"
                    + " later, repeat this command before you start tmkms.");
            return;
        }
        to.println(report.file() + ": " + report.format() + " of chain " + report.chainId()
                + (report.mark() == null ? "" : ", mark " + Text.mark(report.mark())));
        to.println(
                report.sealed()
                        ? "the key " + ConsensusPublicKey.brief(report.publicKey())
                                + " is sealed: it can no longer sign here"
                        : "the key can still sign here: do not give the file to another signer");
        if (report.sealed()
                && ExportFormat.named(report.format())
                        .filter(ExportFormat::isNodeFile)
                        .isPresent()) {
            to.println(
                    "Replace the node's data/priv_validator_state.json with this file before the"
                            + " node gets the key. The node's own state file lacks this cluster's votes. If the node starts"
                            + " with that file, it can double-sign. If the node's own file is above this mark, repeat the export with --state and that file.");
        }
        if (report.note() != null) {
            to.println("note: " + report.note());
        }
    }

    /** {@code raftkms state verify}. */
    @Command(
            name = "verify",
            description = "Verify a bundle from `state export` against the cluster's CA certificate, and"
                    + " show its contents. This command works offline.",
            exitCodeList = {
                ExitHelp.OK + "the bundle is intact, and was signed by a member of the cluster",
                ExitHelp.WRONG_USAGE,
                ExitHelp.FILE + "a file is missing or unreadable",
                ExitHelp.TLS + "the CA certificate cannot be used",
                ExitHelp.REFUSED + "the file is not a bundle of this cluster, or it was changed"
            })
    static final class StateVerifyCommand extends BaseCommand {
        @Parameters(paramLabel = "BUNDLE", description = "The file written by `state export --format bundle`.")
        private Path bundle;

        @Option(
                names = "--ca",
                required = true,
                paramLabel = "CA.pem",
                description = "Verify against this CA certificate.")
        private Path ca;

        @Mixin
        private ResultOption result;

        StateVerifyCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() {
            byte[] content = read(environment.path(bundle));
            X509Certificate authority = AuthorityDirectory.readCertificate(environment.path(ca));
            try {
                Bundle held = SignedBundle.verify(content, authority);
                Verified verified = new Verified(
                        held.clusterId(),
                        held.member(),
                        held.madeAt(),
                        held.index(),
                        held.ledgerHash(),
                        held.keys(),
                        held.state().keys().stream()
                                .filter(key -> key.doubt().isPresent())
                                .map(key -> key.key().chainId())
                                .distinct()
                                .toList());
                result.print(verified, out -> print(verified, out));
                return ExitCode.OK.code();
            } catch (IllegalArgumentException e) {
                throw new CommandException(MessageCode.BUNDLE_REFUSED, bundle + ": " + e.getMessage(), e);
            }
        }

        private static byte[] read(Path file) {
            try {
                return SignedBundle.content(file);
            } catch (NoSuchFileException e) {
                throw new CommandException(MessageCode.FILE_MISSING, file + " does not exist", e);
            } catch (IOException e) {
                throw new CommandException(MessageCode.FILE_UNREADABLE, file + ": " + Text.reason(e), e);
            }
        }

        private static void print(Verified bundle, PrintWriter out) {
            out.println("bundle of member " + bundle.member() + " of cluster " + bundle.clusterId() + ", created at "
                    + bundle.madeAt());
            out.println("ledger at index " + bundle.index() + ", hash " + bundle.ledgerHash());
            for (Bundle.Key key : bundle.keys()) {
                out.println("chain " + key.chainId() + ", key " + key.address() + ", mark " + key.mark() + ": "
                        + key.use());
            }
            bundle.unconfirmedChains()
                    .forEach(chain -> out.println(
                            "chain " + chain + " had not confirmed its mark: the key may have signed above it"));
        }

        /** What {@code --json} prints: the bundle without the encoded ledger. */
        record Verified(
                String clusterId,
                String member,
                String madeAt,
                long index,
                String ledgerHash,
                List<Bundle.Key> keys,
                List<String> unconfirmedChains) {}
    }
}
