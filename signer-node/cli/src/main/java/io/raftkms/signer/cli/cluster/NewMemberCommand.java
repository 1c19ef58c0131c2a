package io.raftkms.signer.cli.cluster;

import io.raftkms.consensus.message.ExitCode;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.chain.KeyPush;
import io.raftkms.signer.operator.cluster.JoinGoal;
import io.raftkms.signer.operator.cluster.MembershipChange;
import io.raftkms.signer.operator.cluster.NewMemberHome;
import io.raftkms.signer.operator.cluster.NewMemberSteps;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.homes.CertificateAuthority;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.init.JoiningMember;
import io.raftkms.signer.operator.init.MemberArgument;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * What {@code cluster add} and {@code cluster replace} share: their three forms. A member that is given without its
 * id is left to {@link MembershipChange#finish}, which finishes the job. The two older forms never ask and never wait, because scripts
 * use them: with {@code --ca} and {@code --out}, the command makes a home where the CA is, and with the member's id it
 * only changes the membership.
 */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
abstract class NewMemberCommand extends MembershipCommand {
    static final String NEW_MEMBER =
            "The new member, as in its invitation: NAME=HOST, or NAME=HOST:RAFT,PEER for other ports.";
    static final String OLDER_FORMS = "The older way, without an invitation: with --ca and --out, the command"
            + " creates a home for a MEMBER of the form " + MemberArgument.FORM + ", and prints the next steps. For a"
            + " MEMBER of the form " + JoiningMember.FORM + ", it only changes the membership.";

    @Option(
            names = "--ca",
            paramLabel = "DIR",
            description = "Use this CA directory from `cluster init` to create the new member's home."
                    + " Never store this directory on a member.")
    private @Nullable Path authority;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Create the new member's home in this directory. The directory must be new or" + " empty.")
    private @Nullable Path out;

    @Option(
            names = "--certificate-days",
            paramLabel = "DAYS",
            defaultValue = "" + CertificateAuthority.LONGEST_DAYS,
            description = "Issue the new member's certificate for this many days. Default: as long as the CA.")
    private int certificateDays;

    @Option(
            names = "--listener",
            description = "Add the member as a listener. A listener only keeps a copy of the log: it does not"
                    + " vote in Raft, hold keys or connect to nodes.")
    protected boolean listener;

    @Mixin
    private JoinOptions joining;

    @Mixin
    private ConfigurationOption config;

    @Mixin
    private ResultOption result;

    NewMemberCommand(Environment environment) {
        super(environment);
    }

    abstract JoinGoal goal();

    @Override
    public Integer call() {
        require((authority == null) == (out == null), "--ca and --out must be used together");
        try {
            Configuration configuration = config.configuration();
            JoinGoal goal = goal();
            if (authority != null && out != null) {
                joining.requireAbsent(this);
                NewMemberHome home = new NewMemberHome(goal, configuration, environment);
                require(certificateDays >= 1 && certificateDays <= 36_500, "--certificate-days must be 1 to 36500");
                NewMemberHome.Created created = home.create(authority, out, Duration.ofDays(certificateDays));
                result.print(created.made(), text -> new NewMemberSteps(goal, configuration).print(created, text));
            } else if (goal.argument().contains("#")) {
                joining.requireAbsent(this);
                JoiningMember joiner = JoiningMember.parse(goal.argument());
                try (MemberConnection connection = connect(configuration)) {
                    change(connection, result).admit(goal, joiner);
                }
            } else {
                joining.requireValid(goal, this);
                try (MemberConnection connection = connect(configuration)) {
                    KeyPush push = new KeyPush(connection, err(), false, joining.receivers(), environment.random());
                    change(connection, result).finish(goal, joining.waiting(), push, environment.clock());
                }
            }
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
        return ExitCode.OK.code();
    }
}
