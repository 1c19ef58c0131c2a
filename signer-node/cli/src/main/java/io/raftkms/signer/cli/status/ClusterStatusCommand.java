package io.raftkms.signer.cli.status;

import io.raftkms.consensus.message.ExitCode;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.ConfigurationPaths;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code raftkms cluster status}. */
@Command(
        name = "status",
        description = {
            "List all chains, members, links and keys. Run this command on any running member. For a short verdict,"
                    + " use `raftkms status`.",
            "The first line is READY if the cluster is healthy and at least one chain can sign."
                    + " Otherwise it is NOT READY, with the cause and the command to run next. The second"
                    + " line says how many chains are signing. The third line says whether the cluster is"
                    + " healthy. A table then shows the state of each chain. If a chain is not signing, the"
                    + " table gives the cause and what to do."
        },
        exitCodeList = {
            ExitHelp.OK + "the status was shown, even if it is NOT READY. With --health, 0 means that the cluster"
                    + " is healthy. With --chain-id, 0 means that the chain is signing",
            ExitHelp.USAGE + "invalid options or arguments, or an unknown chain",
            ExitHelp.BAD_CONFIGURATION,
            ExitHelp.NOT_RUNNING,
            ExitHelp.FOUND + "the cluster is not healthy (with --health), or the chain is not signing (with --chain-id)"
        })
public final class ClusterStatusCommand extends BaseCommand {
    @Mixin
    private ConfigurationOption config;

    @Mixin
    private ResultOption result;

    @Option(
            names = "--health",
            description = "Show only the cluster's health. The exit code is 25 if the cluster is not healthy.")
    private boolean health;

    @Option(
            names = "--chain-id",
            paramLabel = "ID",
            description = "Show only this chain. The exit code is 25 if the cluster is not signing for the chain.")
    private String chainId;

    ClusterStatusCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        require(!health || chainId == null, "give either --health or --chain-id");
        Configuration configuration = config.configuration();
        ClusterReport report;
        try (MemberConnection connection = new MemberConnection(configuration, environment.poller(), err())) {
            report = connection.status();
        }
        if (health) {
            print(report.health(), List.of(StatusText.health(report)), configuration);
            return (report.health().healthy() ? ExitCode.OK : ExitCode.FOUND).code();
        }
        if (chainId != null) {
            ChainStatus chain = report.chain(chainId).orElseThrow(() -> unknownChain(report));
            print(chain, StatusText.of(report, chain), configuration);
            return (chain.signs() ? ExitCode.OK : ExitCode.FOUND).code();
        }
        print(report, StatusText.of(report), configuration);
        return ExitCode.OK.code();
    }

    private ParameterException unknownChain(ClusterReport report) {
        List<String> known = report.chains().stream().map(ChainStatus::chainId).toList();
        return usage("the cluster has no chain " + chainId + Text.meant(chainId, known));
    }

    /** Some advice leaves the configuration file to the command. */
    private void print(Object json, List<String> lines, Configuration configuration) {
        String file = configuration.file().toString();
        result.print(json, out -> lines.forEach(line -> out.println(ConfigurationPaths.fill(line, file))));
    }
}
