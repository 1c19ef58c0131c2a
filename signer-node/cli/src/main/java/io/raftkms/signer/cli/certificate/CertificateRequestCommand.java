package io.raftkms.signer.cli.certificate;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.operator.config.RelayFiles;
import io.raftkms.signer.operator.homes.CertificateRenewal;
import io.raftkms.signer.operator.homes.RelayRenewal;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raftkms cluster cert request}. */
@Command(
        name = "request",
        description = {
            "Create a new TLS key and a certificate request.",
            "Run this command on the member, then copy the request to the machine that holds the CA"
                    + " key. The TLS key never leaves the member. The current certificate stays active.",
            "For a relay, pass its relay.toml with -c, and add --print. A relay keeps its key."
        },
        exitCodeList = {
            ExitHelp.OK + "the key and the request were written",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION,
            ExitHelp.FILE + "a request is pending, or the files cannot be written",
            ExitHelp.STATE + "the home directory has no member identity"
        })
final class CertificateRequestCommand extends BaseCommand {
    @Option(
            names = "--print",
            description = "Print only the request, for a pipe into `cluster cert renew`. If a request is pending,"
                    + " keep its key.")
    private boolean print;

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
        require(!print || !result.asJson(), "give either --print or --json");
        Optional<RelayConfiguration> relay = RelayFiles.meantBy(config.given(), environment);
        if (relay.isPresent()) {
            require(print, "a relay's request is not stored; add --print");
            return printed(new RelayRenewal(relay.get()).request(environment.random()));
        }
        Configuration configuration = config.configuration();
        CertificateRenewal renewal = CertificateRenewal.of(configuration);
        try {
            if (print) {
                return printed(renewal.requestAgain(environment.random()));
            }
            renewal.request(environment.random());
        } catch (FileAlreadyExistsException _) {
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
            out.println("    " + Remedy.local("cluster cert install").with("-c", configuration.file(), name + ".pem"));
        });
        return ExitCode.OK.code();
    }

    private int printed(String request) {
        out().print(request);
        out().flush();
        return ExitCode.OK.code();
    }
}
