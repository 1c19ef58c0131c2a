package io.raftkms.signer.cli.options;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.operator.homes.CertificateAuthority;
import io.raftkms.signer.operator.homes.ClusterHomes;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import io.raftkms.signer.operator.homes.ClusterPlan;
import io.raftkms.signer.operator.homes.NetworkChoice;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.init.HttpArgument;
import io.raftkms.signer.operator.init.MemberArgument;
import io.raftkms.signer.operator.init.MemberPlans;
import io.raftkms.signer.operator.init.NewCluster;
import io.raftkms.signer.operator.init.NewClusterReport;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of commands that make a cluster, and the homes that follow from them. */
public abstract class NewClusterCommand extends BaseCommand {

    private static final int MAX_MEMBERS = 9;

    @Option(
            names = "--chain-id",
            paramLabel = "ID",
            description = "Sign for this chain. `cluster init` does not require this option: you can add chains"
                    + " later with `chain add`.")
    private String chainId;

    @Option(names = "--network", paramLabel = "NAME", description = NetworkChoice.HELP)
    private String network;

    @Option(
            names = "--member",
            required = true,
            paramLabel = MemberArgument.FORM,
            description = "Define a member; repeat for each member. HOST is the address at which the other"
                    + " members reach it. RAFT is the Raft port (default: 26670). PEER is the peer port"
                    + " (default: the Raft port plus 1). BIND is the address to listen on, if it differs"
                    + " from HOST. SITE is the member's data center, which `drill site` uses. A witness"
                    + " takes part in Raft votes, but has no key and no link to a node.")
    private List<String> members;

    @Option(
            names = "--validator",
            paramLabel = "ADDRESS",
            description = "Connect to the validator node's priv_validator_laddr at this address: "
                    + ValidatorAddress.FORM + ". Repeat for several nodes of the same validator.")
    private List<String> validators = List.of();

    @Option(
            names = "--relay",
            paramLabel = "NAME",
            description = "Also create a home for a relay with this name. The relay runs on the validator"
                    + " node's host and passes the node's requests to the members. With a relay,"
                    + " --validator is usually tcp://127.0.0.1:26658.")
    private String relay;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description = "Import this key into the home of every member except witnesses. Use a"
                    + " priv_validator_key.json or a tmkms softsign key file.")
    private Path key;

    @Mixin
    private ThresholdOptions threshold;

    @Option(
            names = "--allow-even",
            description = "Allow an even number of members. The extra member adds no fault tolerance: four"
                    + " members survive one failure, and so do three.")
    private boolean allowEven;

    @Option(
            names = "--out",
            required = true,
            paramLabel = "DIR",
            description = "Write to this directory, which must be new or empty.")
    private Path out;

    @Option(
            names = "--invite",
            description = "Create no homes. Each host creates its own home with `join`, from the output of `cluster"
                    + " invite`. This is the recommended way.")
    private boolean invite;

    @Option(
            names = "--http-listen",
            paramLabel = HttpArgument.FORM,
            description =
                    "Serve the metrics, the status and the web UI of every member on this address: 0.0.0.0 for all"
                            + " addresses, or `" + HttpArgument.OWN
                            + "` for the address of the member's other ports. This address"
                            + " has no authentication, so open it only to Prometheus. Later members inherit it. Default:"
                            + " 127.0.0.1:26680; a recovery keeps the setting of the lost cluster if it is known.")
    private String httpListen;

    @Option(
            names = "--ca-days",
            paramLabel = "DAYS",
            defaultValue = "" + CertificateAuthority.LONGEST_DAYS,
            description = "Issue the CA certificate for this many days. Default: ${DEFAULT-VALUE}.")
    private int caDays;

    @Option(
            names = "--certificate-days",
            paramLabel = "DAYS",
            description = "Issue the members' certificates for this many days. Default: as long as the CA.")
    private Integer givenCertificateDays;

    @Mixin
    protected ResultOption result;

    public NewClusterCommand(Environment environment) {
        super(environment);
    }

    /** The cluster that the options describe, with a new cluster id; fails if they contradict each other. */
    public final ClusterPlan plan() {
        require(!invite || chainId == null, "omit --chain-id with --invite, and add the chain later with `chain add`");
        require(
                !invite || givenCertificateDays == null,
                "with --invite, give --certificate-days to `cluster invite`, which issues the certificates");
        if (chainId == null) {
            require(canBeginWithoutChain(), "Missing required option: '--chain-id=ID'");
            require(
                    validators.isEmpty() && relay == null && key == null && !threshold.isGiven(),
                    "--validator, --relay, --key and --threshold need --chain-id");
            require(network == null, "--network needs --chain-id");
        } else {
            requireChainId(this, chainId);
            require(!validators.isEmpty(), "Missing required option: '--validator=ADDRESS'");
        }
        requireValidators(this, validators);
        require(members.size() <= MAX_MEMBERS, "a cluster can have at most " + MAX_MEMBERS + " members");
        int certificateDays = givenCertificateDays == null ? caDays : givenCertificateDays;
        require(
                certificateDays >= 1 && certificateDays <= caDays && caDays <= CertificateAuthority.LONGEST_DAYS,
                "--certificate-days must be between 1 and --ca-days, and --ca-days must be at most" + " 36500");
        if (members.size() % 2 == 0 && !allowEven) {
            throw new CommandException(MessageCode.EVEN_CLUSTER, NewClusterReport.evenNumber(members.size()));
        }
        if (relay != null) {
            require(
                    RelayIdentity.NAME.matcher(relay).matches(),
                    "--relay must be 1-32 lower-case letters, digits and hyphens");
            NewClusterCommand.requireNoNoise(this, validators);
            require(members.size() > 1, "--relay needs a cluster of several members");
            require(
                    members.stream().noneMatch(member -> member.startsWith(ClusterHomes.RELAY_DIRECTORY + "=")),
                    "with --relay, no member can have the name " + ClusterHomes.RELAY_DIRECTORY);
        }
        byte[] suffix = new byte[4];
        environment.random().nextBytes(suffix);
        ClusterPlan plan = new ClusterPlan(
                Objects.requireNonNullElse(chainId, "raftkms") + "-"
                        + HexFormat.of().formatHex(suffix),
                chainId,
                memberPlans(),
                validators,
                allowEven && members.size() % 2 == 0,
                Duration.ofDays(caDays),
                Duration.ofDays(certificateDays),
                Optional.ofNullable(relay),
                network(Optional.empty()));
        threshold.check(this, plan, key != null);
        return plan;
    }

    private List<MemberPlan> memberPlans() {
        List<MemberPlan> plain = plainPlans();
        if (httpListen == null) {
            return plain;
        }
        try {
            HttpArgument http = HttpArgument.parse(httpListen);
            return new MemberPlans(environment.random(), invite)
                            .plan(http.withPorts(members).stream()
                                    .map(MemberArgument::parse)
                                    .toList())
                            .stream()
                            .map(http::applyTo)
                            .toList();
        } catch (IllegalArgumentException e) {
            throw usage("--http-listen: " + e.getMessage());
        }
    }

    /** Whether {@code --http-listen} was given. */
    protected final boolean choosesHttp() {
        return httpListen != null;
    }

    private NetworkChoice network(Optional<ConsensusPublicKey> publicKey) {
        try {
            return chainId == null
                    ? NetworkChoice.NONE
                    : NetworkChoice.of(NetworkChoice.option(network), chainId, publicKey);
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
    }

    /** Whether {@code --chain-id} may be left out. */
    protected boolean canBeginWithoutChain() {
        return false;
    }

    private List<MemberPlan> plainPlans() {
        try {
            return new MemberPlans(environment.random(), invite)
                    .plan(members.stream().map(MemberArgument::parse).toList());
        } catch (IllegalArgumentException e) {
            throw usage("--member: " + e.getMessage());
        }
    }

    public static void requireChainId(BaseCommand command, String chainId) {
        command.require(
                chainId.matches("[A-Za-z0-9_.-]{1,50}"),
                "--chain-id must be 1-50 letters, digits, hyphens, underscores and dots");
    }

    public static void requireValidators(BaseCommand command, List<String> validators) {
        for (String validator : validators) {
            command.require(
                    ValidatorAddress.parse(validator, Path.of("/")).isPresent(),
                    "--validator " + validator + " " + ValidatorSettings.addressRefusal(validator));
            command.require(
                    !validator.startsWith("unix://") || validator.startsWith("unix:///"),
                    "--validator " + validator + " needs an absolute path: unix:///path");
        }
        command.require(
                validators.stream().distinct().count() == validators.size(), "the same --validator is given twice");
    }

    public static void requireNoNoise(BaseCommand command, List<String> validators) {
        command.require(
                validators.stream().noneMatch(address -> address.startsWith(ValidatorAddress.NOISE)),
                "a relay runs on the node's host and does not need noise://; configure the node to"
                        + " listen on tcp://127.0.0.1:26658, or on unix://");
    }

    /** The procedure that writes the homes. Call {@link #plan} first, which checks the options. */
    public final NewCluster newCluster() {
        return new NewCluster(
                environment,
                environment.path(out),
                invite,
                Optional.ofNullable(environment.path(key)),
                threshold.split(environment.random()),
                this::network);
    }
}
