package io.raftkms.signer.operator.join;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.home.StartLine;
import io.raftkms.signer.operator.host.RootCommand;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The systemd unit that runs a member or a relay.
 *
 * @param systemctl the command that controls systemd
 * @param limit how long the process may take to answer
 */
public record MemberService(String unit, List<String> systemctl, Duration limit) {
    /** A JVM on a busy host needs most of this. */
    private static final Duration START = Duration.ofSeconds(60);

    /** Empty if no unit runs this configuration, or if this process is not allowed to start the unit. */
    public static Optional<MemberService> of(Path configuration) {
        return StartLine.unitOf(configuration)
                .filter(_ -> isRoot())
                .map(unit -> new MemberService(unit, List.of("systemctl"), START));
    }

    public static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    /** Call this while the process is still root. */
    public RootCommand prepareStart() throws IOException {
        return RootCommand.prepare(command("enable", "--now", unit));
    }

    /**
     * Enables and starts the unit. With an older copy of the unit, systemd reports success as soon as the process
     * exists, so this also waits for an answer. A unit that is active is not restarted.
     *
     * @param role "member" or "relay"
     * @throws CommandException {@code MEMBER_NOT_RUNNING} if the process exits or does not answer
     */
    void start(RootCommand prepared, Poller poller, String role, BooleanSupplier answers) {
        try {
            if (prepared.run() != 0) {
                throw notRunning("systemctl failed");
            }
            Poller.Wait wait = poller.start(limit);
            while (!answers.getAsBoolean()) {
                if (hasFailed()) {
                    throw notRunning("the " + role + " exited");
                }
                if (!wait.again()) {
                    throw notRunning("the " + role + " did not answer within " + limit.toSeconds() + " s");
                }
            }
        } catch (IOException e) {
            throw notRunning(Text.reason(e));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw notRunning("this command was interrupted");
        }
    }

    private boolean hasFailed() throws IOException, InterruptedException {
        return new ProcessBuilder(command("is-failed", "--quiet", unit))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor()
                == 0;
    }

    private List<String> command(String... arguments) {
        List<String> command = new ArrayList<>(systemctl);
        command.addAll(List.of(arguments));
        return command;
    }

    private CommandException notRunning(String why) {
        return new CommandException(
                MessageCode.MEMBER_NOT_RUNNING,
                "the home is complete, but the service " + unit + " did not start: " + why,
                "find the cause with `sudo journalctl -u " + unit
                        + "`. If the service still runs from an earlier home, restart it. Then run this command again.");
    }
}
