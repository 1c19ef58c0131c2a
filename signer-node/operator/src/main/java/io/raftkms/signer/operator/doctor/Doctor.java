package io.raftkms.signer.operator.doctor;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.RemovalMark;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.Connections;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.home.OwnProgram;
import io.raftkms.signer.home.definitions.AcceptedDefinitions;
import io.raftkms.signer.home.definitions.DefinedChains;
import io.raftkms.signer.home.relay.SavedChains;
import io.raftkms.signer.operator.config.RelayFiles;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.doctor.FileChecks.DataDirectoryCheck;
import io.raftkms.signer.operator.doctor.FileChecks.DiskChecks;
import io.raftkms.signer.operator.doctor.FileChecks.EnrolmentChecks;
import io.raftkms.signer.operator.doctor.MachineChecks.ClockCheck;
import io.raftkms.signer.operator.doctor.MachineChecks.ProcessLimits;
import io.raftkms.signer.operator.doctor.MachineChecks.SystemProgram;
import io.raftkms.signer.operator.doctor.PeerChecks.Profile;
import io.raftkms.signer.operator.doctor.PeerChecks.WrongHostCheck;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs all checks of a member or relay, and of its machine. Changes nothing. */
@NullMarked
public record Doctor(Environment environment, PrintWriter err) {
    /** A file that is no configuration at all can have thousands of errors. */
    private static final int MOST_ERRORS = 20;

    /**
     * What {@code raftkms doctor} found.
     *
     * @param profile the {@code profile} that fits the round trips to the other members; null if none was measured
     */
    public record Report(List<Finding> findings, @Nullable String profile) {
        /** The exit code of the first FAIL; 0 without one. */
        public ExitCode worst() {
            return findings.stream()
                    .filter(finding -> finding.level() == FindingLevel.FAIL)
                    .findFirst()
                    .flatMap(finding -> ExitCode.of(finding.exitCode()))
                    .orElse(ExitCode.OK);
        }
    }

    /**
     * @param given the value of {@code -c}, which may name a relay
     * @param ofMember reads the member's configuration
     */
    public Report examine(Optional<Path> given, Supplier<Configuration> ofMember, NodeKeyFiles nodeKeys) {
        List<Finding> findings = new ArrayList<>();
        Configuration configuration;
        try {
            Optional<RelayConfiguration> relay = RelayFiles.meantBy(given, environment);
            if (relay.isPresent()) {
                findings.addAll(RelayChecks.of(relay.get(), environment.clock()));
                findings.addAll(nodeKeys.findings(SavedChains.of(relay.get()).read()));
                findings.add(new ClockCheck(SystemProgram::output).finding());
                relay.get()
                        .process()
                        .writer()
                        .flatMap(process -> compiler(process.pid()))
                        .ifPresent(findings::add);
                return new Report(findings, null);
            }
            configuration = ofMember.get();
        } catch (CommandException unusable) {
            add(findings, "configuration", unusable);
            findings.addAll(machine(Optional.empty()));
            return new Report(findings, null);
        }
        findings.add(Finding.pass("configuration", configuration.file().toString()));
        Path data = configuration.dataDirectory();
        // The other checks would advise how to make this member work again.
        if (new RemovalMark(new DataDirectory(data)).isSet()) {
            findings.add(Finding.fail(
                    "membership",
                    Failure.of(MessageCode.MEMBER_REMOVED, "the member has exited because the cluster removed it")));
            return new Report(findings, null);
        }
        findings.addAll(new FileChecks(configuration, environment.clock()).findings());
        if (Files.isDirectory(data)) {
            findings.add(DataDirectoryCheck.of(data));
            findings.addAll(DiskChecks.of(data, configuration.disk()));
        }
        Map<String, ChainDefinition> defined =
                AcceptedDefinitions.read(new DataDirectory(data)).chains();
        findings.addAll(SecondSignerCheck.findings(configuration, defined));
        // The tables in the file are those of the first start; members and chains may have come and gone since.
        Configuration present = DefinedChains.addPresentTo(configuration.withSavedMembers(), defined);
        if (!configuration.isKeyless()) {
            findings.addAll(
                    NodeNameCheck.ofMember(DefinedChains.addTo(configuration, defined), InetAddress::getAllByName));
        }
        Optional<RunningMember> running = running(configuration, findings);
        running.ifPresent(member ->
                findings.addAll(new EnrolmentChecks(configuration).against(member.status(), defined.keySet())));
        running.ifPresent(member -> findings.addAll(nodeKeys.findingsFor(member.status().keys().stream()
                .filter(key -> !key.sealed())
                .map(key -> new KeyId(key.chainId(), ConsensusPublicKey.ofHex(key.publicKey())))
                .toList())));

        present.cluster().flatMap(WrongHostCheck::finding).ifPresent(findings::add);
        String profile = present.cluster()
                .flatMap(cluster -> others(present, cluster, defined, running, findings))
                .map(Profile::toString)
                .orElse(null);
        findings.addAll(machine(running));
        return new Report(findings, profile);
    }

    /**
     * What the running member says about itself.
     *
     * @param pid number of its process
     */
    private record RunningMember(ClusterReport status, long pid) {}

    /** Asks over the admin socket; empty if no member runs here, or if it does not answer. */
    private Optional<RunningMember> running(Configuration configuration, List<Finding> findings) {
        try (MemberConnection connection = new MemberConnection(configuration, environment.poller(), err)) {
            return Optional.of(new RunningMember(
                    connection.status(), connection.get(AdminRoute.PROCESS).pid()));
        } catch (CommandException silent) {
            if (silent.failures().getFirst().code() == MessageCode.MEMBER_NOT_RUNNING) {
                findings.add(Finding.warn(
                        "enrolment",
                        "not checked, because the member is not running",
                        "run this command again when the member has started"));
            } else {
                add(findings, "cluster", silent);
            }
            return Optional.empty();
        }
    }

    /** The profile that fits the round trips; empty if no other voter answered. */
    private Optional<Profile> others(
            Configuration configuration,
            ClusterSettings cluster,
            Map<String, ChainDefinition> defined,
            Optional<RunningMember> running,
            List<Finding> findings) {
        Connections known = new Connections(
                cluster.self().id().name(),
                running.map(member -> member.status().members()).orElse(List.of()));
        PeerChecks others = new PeerChecks(configuration, cluster, environment.clock(), known);
        findings.addAll(others.measure());
        Optional<Duration> farthest = others.farthest();
        farthest.ifPresent(time -> findings.add(Profile.of(time).judge(time, configuration.timeouts())));
        others.waiting(defined).ifPresent(findings::add);
        return farthest.map(Profile::of);
    }

    private static List<Finding> machine(Optional<RunningMember> running) {
        String process = running.map(member -> Long.toString(member.pid())).orElse("self");
        List<Finding> findings = new ArrayList<>();
        findings.add(new ClockCheck(SystemProgram::output).finding());
        findings.addAll(MachineChecks.of(new ProcessLimits(Path.of("/"), process)));
        running.flatMap(member -> compiler(member.pid())).ifPresent(findings::add);
        return findings;
    }

    private static Optional<Finding> compiler(long pid) {
        return CompilerChoice.in(OwnProgram.argumentsOf(pid)).map(CompilerChoice::finding);
    }

    private static void add(List<Finding> findings, String check, CommandException failed) {
        failed.failures().stream().limit(MOST_ERRORS).forEach(failure -> findings.add(Finding.fail(check, failure)));
    }
}
