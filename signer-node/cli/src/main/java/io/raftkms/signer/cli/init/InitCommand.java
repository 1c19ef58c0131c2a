package io.raftkms.signer.cli.init;

import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.cli.options.NewClusterCommand;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.config.KeySettings;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.operator.homes.KnownNetwork;
import io.raftkms.signer.operator.homes.NetworkChoice;
import io.raftkms.signer.operator.homes.NewChain;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.init.NewClusterReport;
import io.raftkms.signer.operator.init.SingleMember;
import io.raftkms.signer.operator.text.Text;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms init HOME}. */
@Command(
        name = "init",
        description = {
            "Create the home directory of a single member, like `tmkms init`.",
            "If the directory already contains a tmkms.toml or raftkms.toml, the command keeps that file. The"
                    + " command adds a member identity, a data directory and TLS files. Nothing is overwritten. For"
                    + " three or more members, use `raftkms cluster init`."
        },
        exitCodeList = {
            ExitHelp.OK + "the home is complete",
            ExitHelp.WRONG_USAGE,
            ExitHelp.CONFIGURATION + "the configuration in the home has errors",
            ExitHelp.FILE + "a file already exists, or cannot be written",
            ExitHelp.KEY + "the same key is configured as a consensus key and as the identity key for connections",
            ExitHelp.REFUSED + "the home belongs to a member of a cluster"
        })
public final class InitCommand extends BaseCommand {
    @Option(
            names = {"-n", "--networks"},
            split = ",",
            paramLabel = "NETWORKS",
            description = "Name the chains to configure in a new home, separated by commas. Choose from: cosmoshub"
                    + " (default), irishub, sentinelhub, osmosis, core.")
    private List<String> networkNames = List.of();

    @Option(
            names = "--chain-id",
            paramLabel = "ID",
            description = "Configure a new home for this chain id. Use this option if --networks does not offer your"
                    + " chain.")
    private String chainId;

    @Option(names = "--network", paramLabel = "NAME", description = NetworkChoice.HELP)
    private String network;

    @Parameters(paramLabel = "HOME", description = "The home directory.")
    private Path given;

    @Mixin
    private ResultOption result;

    InitCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        List<NewChain> chains = chains();
        SingleMember made = SingleMember.create(
                environment,
                environment.path(given),
                chains,
                kept -> require(
                        chainId == null,
                        "--chain-id and --network apply only to a new home; edit " + kept.file() + " instead"));
        result.print(made.report(), out -> {
            chains.forEach(chain -> chain.network().notes().forEach(out::println));
            print(made, out);
        });
        return ExitCode.OK.code();
    }

    private List<NewChain> chains() {
        if (chainId != null) {
            require(networkNames.isEmpty(), "give either -n or --chain-id");
            NewClusterCommand.requireChainId(this, chainId);
            try {
                return List.of(new NewChain(
                        chainId,
                        new KeyFormat.Hex(),
                        NetworkChoice.of(NetworkChoice.option(network), chainId, Optional.empty())));
            } catch (IllegalArgumentException e) {
                throw usage(e.getMessage());
            }
        }
        require(network == null, "--network needs --chain-id");
        if (networkNames.isEmpty()) {
            return List.of(KnownNetwork.COSMOSHUB.chain());
        }
        return networkNames.stream()
                .map(name -> KnownNetwork.named(name)
                        .orElseThrow(() -> usage("-n: unknown network " + name + "; the known networks are "
                                + String.join(", ", KnownNetwork.names()) + Text.meant(name, KnownNetwork.names())
                                + (Network.named(name).isPresent() ? "; for any other chain, give --chain-id" : ""))))
                .distinct()
                .map(KnownNetwork::chain)
                .toList();
    }

    private void print(SingleMember made, PrintWriter out) {
        Path file = Path.of(made.report().configuration());
        Configuration configuration = ConfigurationOption.read(environment, file);
        List<String> steps = new ArrayList<>();
        for (KeySettings key : configuration.keys()) {
            if (key instanceof SoftsignSettings softsign && Files.notExists(softsign.path())) {
                steps.add("Import the node's key:\n  "
                        + Remedy.local("softsign import").with("priv_validator_key.json", softsign.path()));
            }
        }
        if (made.newConfiguration()) {
            steps.add("In " + file
                    + ", check the chain id in each table, and set addr to the node's priv_validator_laddr.");
        }
        String oldSigner = made.newConfiguration() ? "" : ". Leave tmkms running until you are asked to stop it";
        steps.add("Start the member" + oldSigner + ":\n  " + Remedy.run("start").at(file));
        if (made.newConfiguration()) {
            steps.add("Set priv_validator_laddr in the node's config.toml, and restart the node.");
        }
        if (made.signedBefore()) {
            steps.add("A member has signed in this home before, so never import an old state file. The status shows"
                    + " the command that enrolls the key:\n  "
                    + Remedy.run("status").at(file));
        } else if (made.newConfiguration() && chainId == null && networkNames.isEmpty()) {
            // The operator has not chosen the chain id, and will probably change it.
            steps.add("Take the chain over. The status shows the command for your chain id:\n  "
                    + Remedy.run("status").at(file));
        } else {
            configuration
                    .chains()
                    .forEach(chain -> steps.add("Take " + chain.id() + " over:\n  "
                            + Remedy.run("chain take-over").with(chain.id()).at(file)));
        }
        out.println(
                made.newConfiguration()
                        ? "Created " + made.report().home() + "."
                        : "Added data/ and tls/ to " + made.report().home() + ". No existing file was changed.");
        made.report().noise().forEach(admission -> out.println(admission.text()));
        NewClusterReport.printSteps(out, 1, steps);
    }
}
