package io.raftkms.signer.operator.config;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.consensus.tls.RelayTls;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationLocation;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.home.relay.RelayNodes;
import io.raftkms.signer.home.relay.RelayStart;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.signing.keys.IdentityKeyFile;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.link.LinkMode;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The files that a relay.toml names, checked as a start does. The mistakes in relay.toml itself are not repeated here.
 *
 * @param tls empty if it cannot be used
 * @param nodes those that a start would dial, with the chains that the relay knew last
 * @param faults each keeps the relay, or one of its chains, from working
 * @param warnings one sentence each
 */
public record RelayFiles(
        Optional<RelayTls> tls, List<ValidatorSettings> nodes, List<Failure> faults, List<String> warnings) {
    /**
     * The configuration, if a command for members and relays is meant for a relay: {@code -c} names its file or its
     * home, or the current directory is its home.
     *
     * @throws CommandException if no relay could start with the file
     */
    public static Optional<RelayConfiguration> meantBy(Optional<Path> given, Environment environment) {
        return fileMeantBy(given, environment).flatMap(RelayFiles::read);
    }

    /** The file that may be a relay's configuration. */
    public static Optional<Path> fileMeantBy(Optional<Path> given, Environment environment) {
        Path named = given.or(() -> packagedRelay(environment)).orElse(environment.directory());
        boolean isHome = Files.isDirectory(named);
        Path file = isHome ? named.resolve(RelayConfiguration.FILE_NAME) : named;
        boolean memberByDefault = given.isEmpty()
                && (ConfigurationLocation.inHome(named).isPresent()
                        || ConfigurationLocation.VARIABLES.stream().anyMatch(environment.variables()::containsKey));
        return Optional.of(file).filter(found -> !memberByDefault && Files.isRegularFile(found));
    }

    private static Optional<RelayConfiguration> read(Path file) {
        ConfigurationReading reading = ConfigurationFile.readEither(file);
        return switch (reading) {
            case ConfigurationReading.OfRelay relay -> Optional.of(relay.configuration());
            case ConfigurationReading.Invalid invalid
            when reading.equals(ConfigurationFile.readRelay(file)) ->
                throw new CommandException(Problem.failures(file, invalid.problems()));
            case ConfigurationReading.Valid _,
                    ConfigurationReading.Invalid _,
                    ConfigurationReading.OfChains _,
                    ConfigurationReading.OfTmkms _ -> Optional.empty();
        };
    }

    /** The home of the packaged relay, if neither the current directory nor the packaged member has a configuration. */
    private static Optional<Path> packagedRelay(Environment environment) {
        Path here = environment.directory();
        boolean hasOther = Files.exists(here.resolve(RelayConfiguration.FILE_NAME))
                || ConfigurationLocation.inHome(here).isPresent()
                || environment
                        .packagedHome()
                        .flatMap(ConfigurationLocation::inHome)
                        .isPresent();
        return environment.packagedRelayHome().filter(_ -> !hasOther);
    }

    public static RelayFiles check(RelayConfiguration configuration, Clock clock) {
        RelayTls tls;
        try {
            tls = RelayStart.loadTls(configuration, clock);
        } catch (MemberFaultException e) {
            return unusable(Failure.of(e.fault(), e.getMessage()));
        } catch (KeyFaultException e) {
            return unusable(e.failure());
        }
        RelayIdentity identity = tls.identity();
        RelayNodes plan = RelayNodes.atStart(configuration, identity);
        List<Failure> faults = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        plan.unserved().forEach((chain, why) -> {
            if (why.code() == ReasonCode.RELAY_LACKS_CHAIN) {
                faults.add(RelayStart.lacksChain(identity, chain, configuration));
            } else {
                warnings.add("according to the relay's last known chain definitions, " + chain + " is not served: "
                        + why.sentence());
            }
        });
        IdentityKeyFile identityKeys = new IdentityKeyFile(SecretFile.ofThisProcess());
        Stream.concat(configuration.validators().stream(), plan.nodes().stream())
                .forEach(node -> {
                    RelayNodes.hiddenByUnit(node.address()).ifPresent(hidden -> warnings.add(hidden.toString()));
                    try {
                        node.link(identityKeys, LinkMode.ALL, Network.stock())
                                .identity()
                                .ifPresent(IdentityKey::destroy);
                    } catch (KeyFaultException e) {
                        faults.add(e.failure());
                    }
                });
        return new RelayFiles(
                Optional.of(tls),
                plan.nodes(),
                faults.stream().distinct().toList(),
                warnings.stream().distinct().toList());
    }

    /** The home for a command that works only on a relay, also on a host that has a member too. */
    public static Path defaultHome(Environment environment) {
        Path here = environment.directory();
        return Files.exists(here.resolve(RelayConfiguration.FILE_NAME))
                ? here
                : environment.packagedRelayHome().orElse(here);
    }

    /** The failure of a command that needs the running relay. */
    public static CommandException notRunning(RelayConfiguration configuration) {
        return new CommandException(
                MessageCode.MEMBER_NOT_RUNNING,
                "no relay answers on " + configuration.socket(),
                Advice.of(
                        "If the relay is running, run this command as the relay's user, or restart the relay. If the"
                                + " relay is stopped, start it: ",
                        Remedy.local("relay").at(configuration.file())));
    }

    private static RelayFiles unusable(Failure fault) {
        return new RelayFiles(Optional.empty(), List.of(), List.of(fault), List.of());
    }
}
