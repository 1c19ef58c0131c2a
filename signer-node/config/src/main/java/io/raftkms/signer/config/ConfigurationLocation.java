package io.raftkms.signer.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the configuration file for a command that was given none: {@code RAFTKMS_CONFIG_FILE}, then
 * {@code TMKMS_CONFIG_FILE}, then raftkms.toml and tmkms.toml in the current directory.
 */
public final class ConfigurationLocation {
    /** Environment variables, in the order in which they are tried. */
    public static final List<String> VARIABLES = List.of("RAFTKMS_CONFIG_FILE", "TMKMS_CONFIG_FILE");

    /** File names in a home, in the order in which they are tried. */
    public static final List<String> NAMES = List.of("raftkms.toml", "tmkms.toml");

    /** The home of the member that the package installs. */
    public static final String PACKAGED_HOME = "/var/lib/raftkms";

    private ConfigurationLocation() {}

    /**
     * The file that a variable names, whether it exists or not; else the file in the current directory, if there is
     * one.
     */
    public static Optional<Path> find(Map<String, String> environment, Path currentDirectory) {
        Stream<Path> named = VARIABLES.stream()
                .map(variable -> environment.getOrDefault(variable, ""))
                .filter(value -> !value.isEmpty())
                .map(currentDirectory::resolve);
        return Stream.concat(named, inHome(currentDirectory).stream()).findFirst();
    }

    /**
     * The configuration files of all homes in a directory that {@code cluster init} has written; empty if there are
     * none.
     */
    public static List<Path> inHomesOf(Path directory) {
        try (Stream<Path> homes = Files.list(directory)) {
            return homes.flatMap(home -> inHome(home).stream()).sorted().toList();
        } catch (IOException _) {
            return List.of();
        }
    }

    /** Whether tmkms may read this file too. In a home that raftkms has created, tmkms.toml is only a link. */
    public static boolean isSharedWithTmkms(Path file) {
        return file.endsWith("tmkms.toml")
                && !(Files.isSymbolicLink(file) && Files.exists(file.resolveSibling("raftkms.toml")));
    }

    /** The configuration file of a home, if there is one. */
    public static Optional<Path> inHome(Path home) {
        return NAMES.stream().map(home::resolve).filter(Files::exists).findFirst();
    }
}
