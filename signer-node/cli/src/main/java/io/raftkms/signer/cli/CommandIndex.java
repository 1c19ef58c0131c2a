package io.raftkms.signer.cli;

import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Groups long lists of commands by task, with one line for each command, for {@code --help} and the reference. */
public final class CommandIndex {
    private static final String PROGRAM = "raftkms";

    /** The commands of ordinary work, which the program's help shows first. */
    static final List<String> COMMON = List.of(
            "status",
            "doctor",
            "cluster init",
            "cluster invite",
            "join",
            "cluster relay invite",
            "cluster relay admit",
            "chain add",
            "chain take-over",
            "chain list",
            "chain show",
            "chain missed",
            "chain set",
            "chain remove",
            "pause",
            "resume",
            "cluster drain",
            "cluster undrain",
            "cluster replace",
            "cluster finalize-upgrade");

    public record Task(String title, List<Entry> entries) {}

    public record Entry(String name, String summary) {}

    private CommandIndex() {}

    /** Returns the subcommands by task, or an empty list if the command keeps picocli's plain list. */
    public static List<Task> tasks(CommandLine command) {
        return tasks(command.getCommandSpec().qualifiedName());
    }

    private static List<Task> tasks(String group) {
        return switch (group) {
            case PROGRAM -> rootTasks();
            case "raftkms cluster" -> clusterTasks();
            case "raftkms cluster relay" -> relayTasks();
            case "raftkms chain" -> chainTasks();
            case "raftkms state" -> stateTasks();
            default -> List.of();
        };
    }

    /** Replaces the list of commands in the help of this command and its subcommands. */
    public static void addTo(CommandLine command) {
        List<Task> tasks = tasks(command);
        if (tasks.isEmpty()) {
            return;
        }
        Map<String, IHelpSectionRenderer> sections = command.getHelpSectionMap();
        sections.remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        String name = command.getCommandSpec().qualifiedName();
        sections.put(
                UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
                _ -> (name.equals(PROGRAM) ? render(List.of(common())) : "")
                        + render(tasks)
                        + String.format("%nRun `%s COMMAND --help` for details about a command.%n", name));
        command.getSubcommands().values().forEach(CommandIndex::addTo);
    }

    private static Task common() {
        return new Task(
                "Common commands",
                COMMON.stream()
                        .map(words -> new Entry(words, summary(PROGRAM + " " + words)))
                        .toList());
    }

    private static String summary(String command) {
        int space = command.lastIndexOf(' ');
        return tasks(command.substring(0, space)).stream()
                .flatMap(task -> task.entries().stream())
                .filter(entry -> entry.name().equals(command.substring(space + 1)))
                .findFirst()
                .orElseThrow()
                .summary();
    }

    private static String render(List<Task> tasks) {
        int width = tasks.stream()
                .flatMap(task -> task.entries().stream())
                .mapToInt(entry -> entry.name().length())
                .max()
                .orElseThrow();
        StringBuilder text = new StringBuilder();
        for (Task task : tasks) {
            text.append(String.format("%n%s:%n", task.title()));
            for (Entry entry : task.entries()) {
                String padding = " ".repeat(width - entry.name().length());
                text.append(String.format("  %s%s  %s%n", entry.name(), padding, entry.summary()));
            }
        }
        return text.toString();
    }

    private static List<Task> rootTasks() {
        return List.of(
                task(
                        "Set up",
                        new Entry("demo", "Show a failover with three members on this machine"),
                        new Entry("init", "Set up a single member, also in the directory of tmkms"),
                        new Entry("cluster", "Create a cluster, and manage its members and relays"),
                        new Entry("join", "Make this host a member, with an invitation"),
                        new Entry("config", "Check or show a configuration file"),
                        new Entry("doctor", "Check this host and a member's files")),
                task(
                        "Run",
                        new Entry("start", "Run a member"),
                        new Entry("relay", "Run a relay on a validator node's host"),
                        new Entry("reload", "Reload the configuration of a running member or relay")),
                task(
                        "Manage signing",
                        new Entry("chain", "Add, take over, change and remove chains"),
                        new Entry("state", "Import, export and change high-water marks"),
                        new Entry("pause", "Pause signing on all members"),
                        new Entry("resume", "Resume signing after a pause")),
                task(
                        "Manage keys",
                        new Entry("key", "Encrypt or delete the keys that a member stores"),
                        new Entry("softsign", "Create, import, encrypt and split key files"),
                        new Entry("yubihsm", "Set up a YubiHSM 2 and manage its keys"),
                        new Entry("ledger", "Set up a Ledger hardware wallet")),
                task(
                        "Monitor and inspect",
                        new Entry("status", "Show whether every chain signs, and what to fix"),
                        new Entry("top", "Watch the cluster's status live"),
                        new Entry("notify", "Test the messages that the cluster sends to you"),
                        new Entry("audit", "Verify and read a member's audit log"),
                        new Entry("log", "Inspect a member's Raft log"),
                        new Entry("version", "Show the version")),
                task(
                        "Test",
                        new Entry("drill", "Practice failures on a live cluster"),
                        new Entry("bench", "Measure a signer's latency"),
                        new Entry("conformance", "Check that a remote signer behaves correctly")));
    }

    private static List<Task> clusterTasks() {
        return List.of(
                task(
                        "Create a cluster",
                        new Entry("init", "Create a new cluster and its CA"),
                        new Entry("invite", "Print the invitation with which a host joins"),
                        new Entry("run", "Run all members on this machine, as a trial"),
                        new Entry("recover", "Rebuild a cluster that has lost its majority")),
                task(
                        "Check and maintain",
                        new Entry("status", "List all chains, members, links and keys"),
                        new Entry("transfer", "Transfer leadership to another member"),
                        new Entry("drain", "Prepare this member for maintenance"),
                        new Entry("undrain", "Let a drained member become the leader again"),
                        new Entry("finalize-upgrade", "Finish an upgrade after all members are upgraded")),
                task(
                        "Change members",
                        new Entry("add", "Add a member"),
                        new Entry("replace", "Replace a member with a new member"),
                        new Entry("remove", "Remove a member permanently")),
                task(
                        "Manage relays, certificates and key shares",
                        new Entry("relay", "Admit, retire and revoke relays"),
                        new Entry("cert", "Show and renew the members' certificates"),
                        new Entry("shares", "Refresh and repair key shares, or change the threshold")));
    }

    private static List<Task> relayTasks() {
        return List.of(task(
                "Add and remove relays",
                new Entry("invite", "Print the command that creates a relay"),
                new Entry("admit", "Allow a relay to connect"),
                new Entry("standby", "Add a relay to all chains of another relay"),
                new Entry("retire", "Remove a relay from all chains"),
                new Entry("revoke", "Refuse a relay permanently"),
                new Entry("add", "Create a relay for chains in raftkms.toml")));
    }

    private static List<Task> chainTasks() {
        return List.of(
                task(
                        "Add a chain",
                        new Entry("add", "Send a chain's key and settings to the members"),
                        new Entry("leave-horcrux", "Check that a Horcrux cosigner has lost its shard"),
                        new Entry("take-over", "Start signing for a prepared chain")),
                task(
                        "Inspect",
                        new Entry("list", "List all chains"),
                        new Entry("show", "Show a chain's state and settings"),
                        new Entry("missed", "List missed blocks and their causes")),
                task(
                        "Change a chain",
                        new Entry("set", "Change a chain's settings"),
                        new Entry("rename", "Move a chain to a new chain id"),
                        new Entry("rotate", "Switch to a new consensus key"),
                        new Entry("push", "Send keys to members that do not have them"),
                        new Entry("remove", "Seal a chain's key and remove the chain")),
                task(
                        "Keep settings in a file",
                        new Entry("export", "Print all chain definitions as TOML"),
                        new Entry("apply", "Apply chain definitions from a TOML file"),
                        new Entry("adopt", "Move chain settings from raftkms.toml into the cluster")));
    }

    private static List<Task> stateTasks() {
        return List.of(
                task(
                        "Move a key in or out",
                        new Entry("import", "Enroll a key from a state file"),
                        new Entry("recover", "Enroll the keys of a lost cluster"),
                        new Entry("export", "Export the signing state, as a bundle or for another signer")),
                task(
                        "Change a high-water mark",
                        new Entry("init", "Set the first mark of a key whose state is lost"),
                        new Entry("confirm", "Confirm a mark by reading the chain"),
                        new Entry("raise", "Raise a mark"),
                        new Entry("lower", "Lower the mark of a paused key"),
                        new Entry("free", "Cancel a guessed vote that keeps a chain halted")),
                task(
                        "Inspect",
                        new Entry("show", "Show the enrolled keys and their marks"),
                        new Entry("inspect", "Show the contents of a data directory"),
                        new Entry("verify", "Verify an exported bundle")));
    }

    private static Task task(String title, Entry... entries) {
        return new Task(title, List.of(entries));
    }
}
