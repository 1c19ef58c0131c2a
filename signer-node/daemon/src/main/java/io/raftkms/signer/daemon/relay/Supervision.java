package io.raftkms.signer.daemon.relay;

import io.raftkms.signer.daemon.Systemd;
import io.raftkms.signer.home.OwnProgram;
import io.raftkms.signer.home.OwnProgram.ListedProcess;
import io.raftkms.signer.home.relay.UpdateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * What waits for a relay's exit. A manager that does not follow the new process of an update kills that process, or starts
 * a second relay beside it. So an update is safe only in these cases, and a fact that cannot be read supports none of them.
 *
 * <pre>
 * the relay                                                  why the new process lives on
 * is itself the result of an update                          the process that was started has exited already
 * is the main process of a unit that takes notifications     systemd is told the new main process
 * is a job of an interactive shell                           the shell outlives its jobs
 * was started by hand, outside containers and service units  nothing ends with the relay
 * </pre>
 *
 * @param lineage the relay, then its ancestors as far as they can be read. Our unit hides all ancestors.
 * @param controlGroup the path in systemd's hierarchy; empty if there is none
 * @param hostProcesses whether the relay is known to be in the kernel's initial PID namespace
 */
@NullMarked
record Supervision(
        Map<String, String> variables, List<ListedProcess> lineage, String controlGroup, boolean hostProcesses) {
    /** PROC_PID_INIT_INO in the kernel. A file such as /.dockerenv also exists on machines that were made from an image. */
    private static final String INITIAL_NAMESPACE = "pid:[4026531836]";

    private static final String SYSTEMD = "systemd";
    private static final String MAIN_PROCESS = "SYSTEMD_EXEC_PID";
    private static final String INVOCATION = "INVOCATION_ID";
    private static final Set<String> SHELLS = Set.of("sh", "ash", "bash", "dash", "ksh", "zsh", "fish", "csh", "tcsh");

    /** These start a command for a user, as a shell does. Java starts the relay of the demo. */
    private static final Set<String> STARTERS =
            Set.of("sudo", "su", "runuser", "sshd", "sshd-session", "tmux: server", "screen", "java", SYSTEMD);

    /** A shell above or below one of these is no sign of a start by hand. The kernel keeps 15 letters of a name. */
    private static final Set<String> SUPERVISORS = Set.of(
            "runsv",
            "supervise",
            "s6-supervise",
            "supervise-daemo",
            "supervisord",
            "tini",
            "tini-static",
            "dumb-init",
            "docker-init",
            "catatonit",
            "containerd-shim",
            "conmon");

    /** Every value but the first is a refusal, and only chooses the advice. */
    enum Finding {
        SAFE,
        CONTAINER,
        UNIT,
        UNKNOWN
    }

    static Supervision ofThisProcess() {
        try {
            String namespace =
                    Files.readSymbolicLink(Path.of("/proc/self/ns/pid")).toString();
            return new Supervision(
                    System.getenv(),
                    OwnProgram.lineage(),
                    OwnProgram.controlGroup(),
                    namespace.equals(INITIAL_NAMESPACE));
        } catch (IOException _) {
            return new Supervision(System.getenv(), OwnProgram.lineage(), "", false);
        }
    }

    Finding finding() {
        if (lineage.isEmpty()) {
            return Finding.UNKNOWN;
        }
        if (variables.containsKey(UpdateFile.VARIABLE) || systemdFollows() || isInteractiveJob()) {
            return Finding.SAFE;
        }
        if (isInServiceUnit()) {
            return Finding.UNIT;
        }
        if (!isOnHost()) {
            return Finding.CONTAINER;
        }
        return wasStartedByHand() ? Finding.SAFE : Finding.UNKNOWN;
    }

    /** The children of a wrapper inherit the socket, and so can a container, but systemd may ignore their messages. */
    private boolean systemdFollows() {
        ListedProcess relay = lineage.getFirst();
        boolean childOfSystemd = lineage.size() > 1 ? lineage.get(1).name().equals(SYSTEMD) : relay.parent() == 1;
        // systemd names the main process since version 248.
        boolean main = variables.containsKey(MAIN_PROCESS)
                ? Long.toString(relay.id()).equals(variables.get(MAIN_PROCESS))
                : variables.containsKey(INVOCATION) && relay.group() == relay.id();
        return variables.containsKey(Systemd.SOCKET) && childOfSystemd && main;
    }

    private boolean isInteractiveJob() {
        for (int i = 1;
                i < lineage.size() && !SUPERVISORS.contains(lineage.get(i).name());
                i++) {
            ListedProcess ancestor = lineage.get(i);
            boolean runsNoScript = ancestor.arguments().stream().allMatch(word -> word.matches("-[il]+|--[a-z]+"));
            boolean controlsJobs = ancestor.hasTerminal()
                    && ancestor.group() != lineage.get(i - 1).group();
            if (SHELLS.contains(ancestor.name()) && runsNoScript && controlsJobs) {
                return true;
            }
        }
        return false;
    }

    /** A scope, such as a login session, has no main process. A unit can hide its control group, and a wrapper the variables. */
    private boolean isInServiceUnit() {
        return !controlGroup.endsWith(".scope")
                && (controlGroup.contains(".service")
                        || variables.containsKey(INVOCATION)
                        || variables.containsKey(MAIN_PROCESS));
    }

    /** A container that boots systemd behaves like a host. A machine whose first process is a script ends with that script. */
    private boolean isOnHost() {
        ListedProcess top = lineage.getLast();
        String init = top.id() == 1 ? top.name() : "";
        return init.equals(SYSTEMD) || (hostProcesses && !SHELLS.contains(init));
    }

    private boolean wasStartedByHand() {
        List<String> names = lineage.stream().skip(1).map(ListedProcess::name).toList();
        boolean allRead = lineage.stream().anyMatch(process -> process.parent() == 1);
        boolean detached = lineage.getFirst().parent() == 1;
        return allRead
                && names.stream().noneMatch(SUPERVISORS::contains)
                && (detached || names.stream().anyMatch(name -> SHELLS.contains(name) || STARTERS.contains(name)));
    }
}
