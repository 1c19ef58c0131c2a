package io.raftkms.signer.cli.console;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.signer.admin.api.FailureReport;
import io.raftkms.signer.config.ConfigurationLocation;
import io.raftkms.signer.operator.host.Environment;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;

/** Reports why a command failed. Only here is it known which configuration and chain belong into the advice. */
record FailedCommand(CommandLine command, Environment environment) {
    ExitCode report(Throwable thrown, boolean verbose) {
        List<Failure> failures =
                FailureText.failures(thrown).stream().map(this::completed).toList();
        command.getMixins().values().stream()
                .filter(ResultOption.class::isInstance)
                .map(ResultOption.class::cast)
                .forEach(result -> result.printFailure(FailureReport.of(new CommandException(failures))));
        return FailureText.print(failures, thrown, command.getErr(), verbose);
    }

    private Failure completed(Failure failure) {
        Advice advice = chainId()
                .filter(_ -> failure.toDo().isEmpty())
                .map(id -> Advice.of(failure.code().toDo(id), failure.advice()))
                .orElseGet(failure::adviceOrGeneral);
        return Failure.of(
                failure.code(),
                failure.detail(),
                configuration().map(advice::at).orElse(advice));
    }

    private Optional<String> chainId() {
        return option("--chain-id")
                .filter(option -> !option.stringValues().isEmpty())
                .or(() -> command.getCommandSpec().positionalParameters().stream()
                        .filter(operand -> operand.paramLabel().equals("ID"))
                        .findFirst())
                .map(ArgSpec::stringValues)
                .filter(given -> given.size() == 1)
                .map(given -> given.getFirst());
    }

    /** The member's configuration that the command has used. A relay's file is of no use in a member's command. */
    private Optional<Path> configuration() {
        try {
            return option("-c")
                    .filter(_ -> !List.of("relay", "check").contains(command.getCommandName()))
                    .flatMap(option -> option.stringValues().stream()
                            .findFirst()
                            .map(Path::of)
                            .or(() -> ConfigurationLocation.find(environment.variables(), environment.directory()))
                            .or(() -> environment.packagedHome().flatMap(ConfigurationLocation::inHome)))
                    .map(environment::path);
        } catch (InvalidPathException _) {
            return Optional.empty();
        }
    }

    private Optional<ArgSpec> option(String name) {
        return Optional.ofNullable(command.getCommandSpec().findOption(name));
    }
}
