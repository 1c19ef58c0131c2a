package io.raftkms.signer.operator.config;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationLocation;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.config.ConfigurationReading.Notice;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import io.raftkms.signer.config.ConfigurationReading.Spot;
import io.raftkms.signer.operator.connection.TmkmsStateFiles;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.homes.NoiseIdentities;
import io.raftkms.signer.operator.homes.NoiseIdentities.Admission;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * What is wrong with the configuration of a member or relay, and with the files that it names.
 *
 * @param lines for people: a description of a valid file, or else the warnings that may explain the failures
 */
@NullMarked
public record ConfigurationCheck(Report report, List<Failure> failures, List<String> lines) {
    /** What {@code --json} prints. */
    public record Report(
            String file,
            boolean valid,
            List<Finding> problems,
            List<Finding> notices,
            List<Admission> noise,
            List<String> shares) {}

    /** One problem or notice. For one about another file, line and column are 0. */
    public record Finding(String code, int line, int column, String text) {
        static Finding of(String code, Spot spot, String text) {
            return new Finding(code, spot.line(), spot.column(), text);
        }
    }

    public static ConfigurationCheck of(Path file, Environment environment) {
        return switch (ConfigurationFile.readEither(file)) {
            case ConfigurationReading.Valid valid -> ofMember(file, valid, environment);
            case ConfigurationReading.OfRelay relay -> ofRelay(file, relay, environment);
            case ConfigurationReading.Invalid invalid -> ofProblems(file, invalid.problems());
            case ConfigurationReading.OfChains _, ConfigurationReading.OfTmkms _ ->
                throw new IllegalStateException("not read as a member's or a relay's file");
        };
    }

    private static ConfigurationCheck ofMember(Path file, ConfigurationReading.Valid valid, Environment environment) {
        ConfiguredFiles files = new ConfiguredFiles(valid.configuration(), environment.clock());
        ConfiguredFiles.Findings found = files.check().warningOf(files.storedKeyFaults());
        List<Notice> notices = notices(valid, environment);
        List<String> warnings =
                found.warnings().stream().map(warning -> warning.cause()).toList();
        List<Failure> faults = found.faults().stream()
                .filter(fault -> fault.code() != MessageCode.IDENTITY_MISSING || !files.awaitsInit())
                .toList();
        List<String> next = files.awaitsInit()
                ? List.of("Next, add the files of raftkms. This changes no existing file: "
                        + Remedy.local("init").with(valid.configuration().home()))
                : List.of();
        Report report = report(
                file,
                faults,
                notices,
                Stream.concat(warnings.stream(), next.stream()).toList(),
                NoiseIdentities.admissions(valid.configuration()),
                found.shares());
        List<String> lines = new ArrayList<>();
        if (report.valid()) {
            lines.add(file + " is valid: " + summary(valid.configuration()));
            lines.addAll(report.shares());
            report.noise().forEach(admission -> lines.add(admission.text()));
            notices.forEach(notice -> lines.add(line(file, notice)));
            found.warnings().forEach(one -> lines.add("warning: " + one.cause() + ". To do: " + one.next()));
            lines.addAll(next);
        } else {
            // They may be the reason why a file is missing.
            notices.stream().filter(Notice::probableMistake).forEach(notice -> lines.add(line(file, notice)));
        }
        return new ConfigurationCheck(report, faults, lines);
    }

    private static ConfigurationCheck ofRelay(Path file, ConfigurationReading.OfRelay relay, Environment environment) {
        if (!relay.configuration().mistakes().isEmpty()) {
            return ofProblems(file, relay.configuration().mistakes());
        }
        RelayFiles found = RelayFiles.check(relay.configuration(), environment.clock());
        Report report = report(file, found.faults(), relay.notices(), found.warnings(), List.of(), List.of());
        List<String> lines = new ArrayList<>();
        if (report.valid()) {
            lines.add(file + " is valid: a relay; " + Text.counted(found.nodes().size(), "validator node"));
            relay.notices().forEach(notice -> lines.add(line(file, notice)));
            found.warnings().forEach(warning -> lines.add("warning: " + warning));
            found.tls()
                    .ifPresent(tls -> lines.add(
                            "to admit the relay's key for chains defined in the cluster, run once on a member: "
                                    + tls.identity().admittingCommand()));
        }
        return new ConfigurationCheck(report, found.faults(), lines);
    }

    private static ConfigurationCheck ofProblems(Path file, List<Problem> problems) {
        List<Finding> findings = problems.stream()
                .map(one -> Finding.of(one.fault().code(), one.spot(), one.text()))
                .toList();
        Report report = new Report(file.toString(), false, findings, List.of(), List.of(), List.of());
        return new ConfigurationCheck(report, failures(file, problems), List.of());
    }

    /** A change that suits raftkms, such as the removal of state_hook, can make a later start of tmkms unsafe. */
    private static List<Failure> failures(Path file, List<Problem> problems) {
        List<Failure> failures = Problem.failures(file, problems);
        if (!ConfigurationLocation.isSharedWithTmkms(file) || !Files.isReadable(file)) {
            return failures;
        }
        String inCopy = " If tmkms may use " + file + " again, leave that file unchanged. Copy it to "
                + file.resolveSibling(HomeLayout.CONFIGURATION) + ", change the copy, and give the copy to raftkms.";
        return failures.stream()
                .map(one -> Failure.of(one.code(), one.detail(), Advice.of(one.adviceOrGeneral(), inCopy)))
                .toList();
    }

    private static Report report(
            Path file,
            List<Failure> faults,
            List<Notice> notices,
            List<String> warnings,
            List<Admission> noise,
            List<String> shares) {
        List<Finding> problems = faults.stream()
                .map(one -> new Finding(one.code().code(), 0, 0, one.detail()))
                .toList();
        Stream<Finding> noted = notices.stream().map(one -> Finding.of("", one.spot(), one.text()));
        Stream<Finding> warned = warnings.stream().map(one -> new Finding("", 0, 0, one));
        return new Report(
                file.toString(),
                faults.isEmpty(),
                problems,
                Stream.concat(noted, warned).toList(),
                noise,
                shares);
    }

    private static String line(Path file, Notice notice) {
        return notice.probableMistake()
                ? file + ":" + notice.spot() + ": warning: " + notice.text()
                : note(file, notice);
    }

    private static String summary(Configuration configuration) {
        String cluster = configuration
                .cluster()
                .map(settings -> (configuration.isWitness() ? "witness " : "member ")
                        + settings.self().id().name() + " of cluster " + settings.id() + ", "
                        + Text.counted(settings.members().size(), "member"))
                .orElse("a cluster of one");
        return cluster + "; " + Text.counted(configuration.chains().size(), "chain") + ", "
                + Text.counted(configuration.validators().size(), "validator node") + ", "
                + Text.counted(configuration.keys().size(), "key");
    }

    /** @throws CommandException with one failure for each problem in the file */
    public static ConfigurationReading.Valid valid(Path file, ConfigurationReading reading) {
        return reading.requireMember(problems -> new CommandException(failures(file, problems)));
    }

    /** Notices about a valid file, in the order of the file, including where tmkms left its state. */
    public static List<Notice> notices(ConfigurationReading.Valid read, Environment environment) {
        return Stream.concat(
                        read.notices().stream(), new TmkmsStateFiles(read, environment.directory()).notices().stream())
                .sorted(Comparator.comparing(Notice::spot))
                .toList();
    }

    /** {@code FILE:LINE:COLUMN: note: text}. */
    public static String note(Path file, Notice notice) {
        return file + ":" + notice.spot() + ": note: " + notice.text();
    }
}
