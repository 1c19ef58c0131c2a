package io.raftkms.signer.cli.cluster;

import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.operator.cluster.RunningMembers;
import io.raftkms.signer.operator.host.Environment;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code raftkms cluster run}. */
@Command(
        name = "run",
        description = {
            "Run a whole cluster in the foreground. Give the directory that `cluster init`"
                    + " created. Each log line starts with the member's name.",
            "If a member exits, the command shows its exit code or signal, and what to do. The"
                    + " other members keep running.",
            "Use this command only to try out a cluster on one machine: if that machine fails, all members fail. To"
                    + " create such a cluster, give each member its own ports in `cluster init`, such as"
                    + " `--member a=127.0.0.1:28670,http=28672 --member b=127.0.0.1:28680,http=28682`."
        },
        exitCodeList = {
            ExitHelp.OK + "all members shut down normally",
            ExitHelp.WRONG_USAGE,
            ExitHelp.FILE + "the directory has no members",
            "other:the exit code of the first member that failed (137 after kill -9)"
        })
public final class ClusterRunCommand extends BaseCommand {
    @Parameters(paramLabel = "DIR", description = "The --out directory of `cluster init`.")
    private Path given;

    public ClusterRunCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() throws IOException {
        return RunningMembers.run(environment.path(given), out());
    }
}
