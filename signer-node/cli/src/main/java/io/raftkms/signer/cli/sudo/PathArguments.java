package io.raftkms.signer.cli.sudo;

import io.raftkms.signer.config.ConfigurationLocation;
import io.raftkms.signer.operator.config.RelayFiles;
import io.raftkms.signer.operator.host.Environment;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** The paths of a parsed command by role, and the user that root must become for them. */
final class PathArguments {
    private final CommandSpec command;
    private final Environment environment;
    private final Map<PathRole, List<Path>> paths = new EnumMap<>(PathRole.class);

    PathArguments(CommandSpec command, Environment environment) {
        this.command = command;
        this.environment = environment;
        for (ArgSpec argument : command.args()) {
            if (isGivenPath(argument)) {
                Object value = argument.getValue();
                PathRole role = PathRoles.of(command, argument).orElse(PathRole.INPUT);
                Stream<?> given = value instanceof Collection<?> several ? several.stream() : Stream.ofNullable(value);
                given.map(Path.class::cast)
                        .filter(path ->
                                role == PathRole.HOME || !path.toString().equals("-"))
                        .forEach(path -> paths.computeIfAbsent(role, _ -> new ArrayList<>())
                                .add(environment.directory().resolve(path).normalize()));
            }
        }
        List<String> keys = PathRoles.KEYS_IN_DIRECTORY.get(PathRoles.name(command));
        if (keys != null) {
            Path out = environment
                    .directory()
                    .resolve(command.findOption("--out").<Path>getValue())
                    .normalize();
            paths.put(PathRole.KEY_OUTPUT, keys.stream().map(out::resolve).toList());
        }
    }

    /** Replaces the paths in the command's fields, for commands that use them as they were typed. */
    void replaceAll(UnaryOperator<Path> change) {
        for (ArgSpec argument : command.args()) {
            if (isGivenPath(argument)) {
                Object value = argument.getValue();
                if (value instanceof Path path) {
                    argument.setValue(change.apply(path));
                } else if (value instanceof List<?> several) {
                    argument.setValue(
                            several.stream().map(Path.class::cast).map(change).toList());
                }
            }
        }
    }

    private static boolean isGivenPath(ArgSpec argument) {
        return PathRoles.isPath(argument) && !argument.originalStringValues().isEmpty();
    }

    List<Path> with(PathRole role) {
        return paths.getOrDefault(role, List.of());
    }

    /** Whether the command works on a home only because this path lies in it, as a key file for a member does. */
    boolean selectsHome(Path path) {
        return command.findOption("-c") == null && homes().ownerAround(path).isPresent();
    }

    private Homes homes() {
        return new Homes(Caller.of(environment.variables()), environment.packagedHome());
    }

    /** Empty if the command stays root. */
    Optional<Inode> owner() {
        Homes homes = homes();
        String name = PathRoles.name(command);
        if (PathRoles.KEEPS_ROOT.contains(name)) {
            return Optional.empty();
        }
        if (!with(PathRole.DATA).isEmpty()) {
            return homes.commonOwner(with(PathRole.DATA));
        }
        Optional<Path> home = with(PathRole.HOME).stream().findFirst().or(() -> defaultHome(name));
        return home.isPresent()
                ? homes.ownerOf(home.get())
                : paths.values().stream()
                        .flatMap(List::stream)
                        .flatMap(path -> homes.ownerAround(path).stream())
                        .findFirst();
    }

    /** Where the command looks without an argument. A packaged home counts even if it is empty, since it may not stay so. */
    private Optional<Path> defaultHome(String name) {
        Path here = environment.directory();
        Optional<Path> packaged =
                environment.packagedHome().filter(home -> Inode.find(home).isPresent());
        Optional<Path> packagedRelay =
                environment.packagedRelayHome().filter(home -> Inode.find(home).isPresent());
        if (name.equals("relay init")) {
            return packagedRelay;
        }
        if (name.equals("relay update")) {
            return Optional.of(RelayFiles.defaultHome(environment));
        }
        if (name.equals("relay")) {
            return Optional.of(here);
        }
        if (command.findOption("-c") == null) {
            return Optional.empty();
        }
        return namedByVariable()
                .or(() -> Optional.of(here).filter(Homes::hasConfiguration))
                .or(() -> packaged.filter(Homes::hasConfiguration))
                .or(() -> packagedRelay.filter(Homes::hasConfiguration))
                .or(() -> packaged);
    }

    private Optional<Path> namedByVariable() {
        try {
            return ConfigurationLocation.VARIABLES.stream()
                    .map(variable -> environment.variables().getOrDefault(variable, ""))
                    .filter(value -> !value.isEmpty())
                    .findFirst()
                    .map(value -> environment.directory().resolve(value).normalize());
        } catch (InvalidPathException _) {
            return Optional.empty();
        }
    }
}
