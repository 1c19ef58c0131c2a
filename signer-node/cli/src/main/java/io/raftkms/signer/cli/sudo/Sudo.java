package io.raftkms.signer.cli.sudo;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.signing.keys.ProcessGroups;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.ParseResult;

/**
 * The step between parsing a command and running it. If root runs a command on the home of another user, the process
 * becomes that user. A configuration can name a PKCS#11 module, and a home can contain links, so root must read neither.
 */
public final class Sudo {
    /** No file belongs to this user id. */
    private static final int NO_OWNER = -1;

    private final Environment process;
    private final KeyWarnings warnings;
    private volatile UnaryOperator<Path> access = UnaryOperator.identity();

    public Sudo(Environment process) {
        this.process = process;
        this.warnings = new KeyWarnings(Caller.of(process.variables()));
    }

    /** The environment for the commands. Its paths reach the caller's files after the change of user. */
    public Environment environment() {
        return process.withAccess(path -> access.apply(path));
    }

    /**
     * Adds this step to a command line that was created with {@link #environment}.
     *
     * @param commands the first words of the program's commands
     */
    public void addTo(CommandLine program, Collection<String> commands) {
        IExecutionStrategy run = program.getExecutionStrategy();
        program.setExecutionStrategy(parsed -> {
            List<CommandLine> path = parsed.asCommandLineList();
            CommandLine command = path.getLast();
            if (asksForHelp(parsed)) {
                return run.execute(parsed);
            }
            try {
                PathArguments arguments = new PathArguments(command.getCommandSpec(), process);
                if (process.variables().containsKey("SUDO_UID")) {
                    arguments
                            .with(PathRole.INPUT)
                            .forEach(input -> Descriptors.requireOpen(input, command.getCommandSpec()));
                }
                if (command.getCommand() instanceof ReadsAsCaller reader) {
                    reader.readAsCaller();
                }
                boolean changed = Account.isRoot() && becomeOwner(command, arguments);
                if (changed || isServiceUserUnderSudo()) {
                    prefixAdvice(command, commands);
                }
            } catch (CommandException e) {
                throw new ExecutionException(command, e.getMessage(), e);
            }
            try {
                return run.execute(parsed);
            } finally {
                command.getOut().flush();
                command.getErr().flush();
            }
        });
    }

    private static boolean asksForHelp(ParseResult parsed) {
        return parsed.isUsageHelpRequested()
                || parsed.isVersionHelpRequested()
                || (parsed.hasSubcommand() && asksForHelp(parsed.subcommand()));
    }

    private boolean becomeOwner(CommandLine command, PathArguments arguments) {
        Optional<Account> owner = arguments.owner().map(Account::new);
        try {
            if (owner.isPresent()) {
                owner.get().joinGroups();
                serveOwner(command, arguments, owner.get().uid());
            } else {
                serveRoot(command, arguments);
            }
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_UNREADABLE, "cannot prepare to open your files as root: " + e.getMessage(), e);
        }
        owner.ifPresent(account -> account.become(process.variables()));
        return owner.isPresent();
    }

    private void serveOwner(CommandLine command, PathArguments arguments, int owner) throws IOException {
        List<Grant> grants = grants(arguments, owner);
        if (PathRoles.WRITES_HERE.contains(PathRoles.name(command.getCommandSpec()))) {
            grants.add(new Grant(Grant.Kind.WRITE_REPORT, process.directory()));
        }
        for (Path key : arguments.with(PathRole.KEY_OUTPUT)) {
            if (grants.contains(new Grant(Grant.Kind.WRITE_KEY, key))) {
                warnings.foreignDirectory(key).ifPresent(command.getErr()::println);
            } else if (!arguments.selectsHome(key)) {
                warnings.writtenBy(owner, key).ifPresent(command.getErr()::println);
            }
        }
        serve(arguments, owner, grants);
    }

    /**
     * A command that stays root gives each new file to the owner of its directory. Under sudo, the server therefore writes
     * the keys that go into another user's directory. Without sudo, root may be working for that user, as in a container.
     */
    private void serveRoot(CommandLine command, PathArguments arguments) throws IOException {
        if (Caller.of(process.variables()).uid() == Account.ROOT) {
            return;
        }
        List<Grant> grants = new ArrayList<>();
        for (Path key : arguments.with(PathRole.KEY_OUTPUT)) {
            warnings.foreignDirectory(key).ifPresent(warning -> {
                command.getErr().println(warning);
                grants.add(new Grant(Grant.Kind.WRITE_KEY, key));
            });
        }
        serve(arguments, NO_OWNER, grants);
    }

    private void serve(PathArguments arguments, int owner, List<Grant> grants) throws IOException {
        if (!grants.isEmpty()) {
            Process server = FileServer.start(owner, grants);
            CallerFiles files = new CallerFiles(server.getInputStream(), server.getOutputStream());
            access = path -> isNamed(path, grants) ? files.view(path) : path;
            arguments.replaceAll(typed -> isNamed(process.path(typed), grants) ? files.view(typed) : typed);
        }
    }

    private static boolean isNamed(Path path, List<Grant> grants) {
        return grants.stream().anyMatch(grant -> grant.names(path));
    }

    /** Paths that the owner controls get no grant, so the command opens them as the owner. */
    private static List<Grant> grants(PathArguments arguments, int owner) throws IOException {
        Set<Integer> groups = ProcessGroups.ofThisProcess().ids();
        List<Grant> grants = new ArrayList<>();
        for (PathRole role : List.of(PathRole.INPUT, PathRole.INDEX, PathRole.OUTPUT, PathRole.KEY_OUTPUT)) {
            for (Path path : arguments.with(role)) {
                if (Descriptors.isDescriptor(path)) {
                    Descriptors.sharePipe(path, owner);
                } else if (!isControlled(path, owner, groups)) {
                    grants.add(new Grant(kind(role, path, owner), path));
                }
            }
        }
        return grants;
    }

    private static Grant.Kind kind(PathRole role, Path path, int owner) {
        return switch (role) {
            case OUTPUT -> Grant.Kind.WRITE;
            case KEY_OUTPUT -> Grant.Kind.WRITE_KEY;
            case INDEX -> ownerWrote(path, owner) ? Grant.Kind.READ : Grant.Kind.READ_ANY;
            case HOME, DATA, INPUT -> Grant.Kind.READ;
        };
    }

    private static boolean ownerWrote(Path index, int owner) {
        return Stream.of(index, index.resolve("tmkms.toml"), index.resolve("config.yaml"))
                .flatMap(file -> Inode.find(file).stream())
                .anyMatch(inode -> inode.uid() == owner);
    }

    private static boolean isControlled(Path path, int owner, Set<Integer> groups) {
        try {
            return PathWalk.of(path, true, (_, inode) -> FileServer.isControlled(inode, owner, groups))
                    .stopped();
        } catch (IOException _) {
            return false;
        }
    }

    /** {@code sudo -u raftkms raftkms}: the caller needs the prefix too. */
    private boolean isServiceUserUnderSudo() {
        String caller = process.variables().get("SUDO_USER");
        String user = System.getProperty("user.name");
        return caller != null && !caller.equals(user) && !Account.isRoot();
    }

    /** JSON stays as it is. */
    private static void prefixAdvice(CommandLine command, Collection<String> commands) {
        boolean json = command.getMixins().values().stream()
                .anyMatch(mixin -> mixin instanceof ResultOption result && result.asJson());
        if (!json) {
            command.setOut(SudoAdvice.before(commands, command.getOut()));
        }
        command.setErr(SudoAdvice.before(commands, command.getErr()));
    }
}
