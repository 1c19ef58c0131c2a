package io.raftkms.signer.operator.doctor;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.report.ChainState;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.NotReady;
import io.raftkms.signer.admin.report.ProblemReport;
import io.raftkms.signer.admin.report.SigningVerdict;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.config.ConfigurationReading.Notice;
import io.raftkms.signer.config.DiskSettings;
import io.raftkms.signer.config.KeySettings;
import io.raftkms.signer.devices.KeyStores;
import io.raftkms.signer.home.keys.KeyInventory;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.operator.config.ConfiguredFiles;
import io.raftkms.signer.operator.host.FsyncProbe;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.keys.ConsensusKey;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Checks the key files, certificates and identity that a start needs: each must exist, be private, whole and right. */
final class FileChecks {
    private static final String KEYS = "keys";
    private static final String CERTIFICATES = "certificates";
    private static final String IDENTITY = "identity";
    /** From then on a member warns, too. */
    private static final long DAYS_TO_RENEW = 30;

    private final Configuration configuration;
    private final Clock clock;

    FileChecks(Configuration configuration, Clock clock) {
        this.configuration = configuration;
        this.clock = clock;
    }

    List<Finding> findings() {
        List<Finding> findings = new ArrayList<>(probableMistakes());
        ConfiguredFiles configured = new ConfiguredFiles(configuration, clock);
        ConfiguredFiles.Findings files = configured.check();
        configured.storedKeyFaults().forEach(fault -> findings.add(Finding.fail(KEYS, fault)));
        long keys = configuration.keys().size()
                + KeyInventory.read(configuration, SecretFile.ofThisProcess()).files().stream()
                        .filter(file -> !file.isConfigured())
                        .count();
        files.faults().forEach(fault -> findings.add(Finding.fail(subject(fault), fault)));
        files.warnings().forEach(warning -> findings.add(Finding.warn(KEYS, warning.cause(), warning.next())));
        if (findings.stream().noneMatch(finding -> finding.check().equals(KEYS))) {
            findings.add(Finding.pass(
                    KEYS,
                    configuration.isWitness() && keys == 0
                            ? "none: this member is a witness"
                            : keys + " consensus and "
                                    + configuration.identityFiles().size()
                                    + " connection keys: intact, and readable only by this user"));
        }
        files.shares().forEach(text -> findings.add(Finding.pass("threshold", text)));
        try {
            if (isWithout(findings, IDENTITY)) {
                findings.add(identity());
            }
            if (isWithout(findings, CERTIFICATES) && isWithout(findings, IDENTITY)) {
                findings.add(certificate());
            }
        } catch (MemberFaultException e) {
            Failure failure = Failure.of(e.fault(), e.getMessage());
            findings.add(Finding.fail(subject(failure), failure));
        }
        return findings;
    }

    private List<Finding> probableMistakes() {
        Path file = configuration.file();
        List<Notice> notices =
                ConfigurationFile.read(file) instanceof ConfigurationReading.Valid valid ? valid.notices() : List.of();
        return notices.stream()
                .filter(Notice::probableMistake)
                .map(notice -> Finding.warn(
                        "configuration",
                        notice.text(),
                        "edit line " + notice.spot().line() + " of " + file))
                .toList();
    }

    private static String subject(Failure failure) {
        return switch (failure.code().exitCode()) {
            case KEY, FILE -> KEYS;
            case TLS -> CERTIFICATES;
            case OK,
                    UNEXPECTED,
                    USAGE,
                    JVM_OUT_OF_MEMORY,
                    CONFIGURATION,
                    ENVIRONMENT,
                    WRONG_PLACE,
                    STATE,
                    FOREIGN,
                    REFUSED,
                    DISK,
                    UNSAFE,
                    FOUND,
                    DEGRADED,
                    FAIL_STOP,
                    OUT_OF_MEMORY,
                    NO_LEADER,
                    DISK_FULL -> IDENTITY;
        };
    }

    private static boolean isWithout(List<Finding> findings, String check) {
        return findings.stream()
                .noneMatch(finding ->
                        finding.level() == FindingLevel.FAIL && finding.check().equals(check));
    }

    private Finding identity() throws MemberFaultException {
        DataDirectory data = new DataDirectory(configuration.dataDirectory());
        Identity identity = Identity.read(data);
        if (configuration.cluster().isPresent()) {
            ClusterSettings cluster = configuration.cluster().get();
            identity.require(data, cluster.id(), cluster.self().id());
        }
        return Finding.pass(IDENTITY, "member " + identity.member() + " of cluster " + identity.clusterId());
    }

    /** Names and key were checked before; here it is about the time that is left. */
    private Finding certificate() throws MemberFaultException {
        CertificateFacts own = CertificateFacts.of(
                PemFiles.certificates(configuration.tls().certificate()).getFirst());
        CertificateFacts authority = PemFiles.certificates(configuration.tls().ca()).stream()
                .map(CertificateFacts::of)
                .max(Comparator.comparing(CertificateFacts::until))
                .orElseThrow();
        CertificateFacts first = Stream.of(own, authority)
                .min(Comparator.comparing(CertificateFacts::until))
                .orElseThrow();
        long days = Duration.between(clock.instant(), first.until()).toDays();
        String text = "names and key match; valid until " + first.until() + " (" + days + " days left)";
        if (days > DAYS_TO_RENEW) {
            return Finding.pass(CERTIFICATES, text);
        }
        return Finding.warn(
                CERTIFICATES,
                text,
                first.equals(own)
                        ? Remedy.run("cluster cert request")
                                .at(configuration.file())
                                .toString()
                        : "run " + Remedy.named("cluster cert new-ca") + " on the machine that holds the CA key");
    }

    /**
     * Checks who owns and who may read a data directory. A command that was once run as root leaves files that the member
     * cannot write, and the member then ends in the middle of its work.
     */
    static final class DataDirectoryCheck {
        private static final String CHECK = "data directory";
        private static final Set<PosixFilePermission> OWNERS = EnumSet.of(
                PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE, PosixFilePermission.OWNER_EXECUTE);

        private DataDirectoryCheck() {}

        static Finding of(Path data) {
            try {
                return finding(data, Files.getOwner(data));
            } catch (IOException | UnsupportedOperationException e) {
                String why =
                        e instanceof IOException io ? Text.reason(io) : "its file system does not support file owners";
                return Finding.fail(
                        CHECK, data + " cannot be examined: " + why, "run this command as the member's user");
            }
        }

        private static Finding finding(Path data, UserPrincipal owner) throws IOException {
            if (!Files.isWritable(data)) {
                return Finding.fail(
                        CHECK,
                        data + " belongs to " + owner.getName() + ", and the current user cannot write to it",
                        "run this command as the member's user, with sudo -u " + Text.shellWord(owner.getName()));
            }
            Search search = new Search(owner);
            Files.walkFileTree(data, search);
            if (search.foreign != null) {
                return Finding.fail(
                        CHECK,
                        search.foreign + " does not belong to " + owner.getName() + ", the owner of " + data,
                        "chown -R " + Text.shellWord(owner.getName()) + " " + Text.shellWord(data));
            }
            return OWNERS.containsAll(Files.getPosixFilePermissions(data))
                    ? Finding.pass(CHECK, data + " is accessible only to " + owner.getName())
                    : Finding.warn(CHECK, data + " is accessible to other users", "chmod 700 " + Text.shellWord(data));
        }

        /** Looks for the first file of another owner. */
        private static final class Search extends SimpleFileVisitor<Path> {
            private final UserPrincipal owner;
            private Path foreign;

            Search(UserPrincipal owner) {
                this.owner = owner;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                try {
                    if (!Files.getOwner(file).equals(owner)) {
                        foreign = file;
                        return FileVisitResult.TERMINATE;
                    }
                } catch (IOException _) {
                    // A running member replaces its files all the time.
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException gone) {
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path directory, IOException gone) {
                return FileVisitResult.CONTINUE;
            }
        }
    }

    /** Checks the disk of a data directory: free space, kind of file system, and how long an fsync takes. */
    static final class DiskChecks {
        private static final String SPACE = "disk space";
        private static final String FSYNC = "disk fsync";
        private static final long MEBIBYTE = 1024L * 1024;
        private static final double NANOS_PER_MILLI = 1e6;

        /** Every signature waits for an fsync on a majority of the members. */
        private static final Duration SLOW_MEDIAN = Duration.ofMillis(10);
        /** A third of the shortest election timeout. */
        private static final Duration SLOW_P99 = Duration.ofMillis(50);

        private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");
        private static final Set<String> OVER_THE_NETWORK =
                Set.of("nfs", "nfs4", "cifs", "smb3", "smbfs", "ceph", "fuse.sshfs", "fuse.glusterfs", "fuse.s3fs");

        private DiskChecks() {}

        static List<Finding> of(Path data, DiskSettings limits) {
            return List.of(space(data.toFile().getUsableSpace(), limits), fsync(data));
        }

        static Finding space(long free, DiskSettings limits) {
            String text = free / MEBIBYTE + " MiB are free for data/";
            if (free < limits.floorFree()) {
                String floor = limits.floorFree() / MEBIBYTE + " MiB";
                return Finding.fail(
                        SPACE,
                        text + "; the member gives up leadership when the free space is below " + floor,
                        "free up disk space");
            }
            return free < limits.warnFree()
                    ? Finding.warn(SPACE, text, "free up disk space before the member has to give up leadership")
                    : Finding.pass(SPACE, text);
        }

        private static Finding fsync(Path data) {
            try {
                return judge(FsyncProbe.measure(data));
            } catch (IOException e) {
                String detail = "a file in " + data + " could not be written: " + Text.reason(e);
                return Finding.fail(FSYNC, Failure.of(MessageCode.FILE_NOT_WRITTEN, detail));
            }
        }

        static Finding judge(FsyncProbe disk) {
            String type = disk.fileSystem();
            String text = String.format(
                    Locale.ROOT, "%s, p50 %.2f ms, p99 %.2f ms", type, millis(disk.median()), millis(disk.p99()));
            if (IN_MEMORY.contains(type)) {
                return Finding.fail(
                        FSYNC,
                        text + "; a reboot erases this file system, and the member must then be replaced",
                        "put data/ on a disk");
            }
            if (OVER_THE_NETWORK.contains(type)) {
                return Finding.fail(
                        FSYNC, text + "; a network file system can lose fsynced data", "put data/ on a local disk");
            }
            boolean slow =
                    disk.median().compareTo(SLOW_MEDIAN) > 0 || disk.p99().compareTo(SLOW_P99) > 0;
            return slow
                    ? Finding.warn(
                            FSYNC,
                            text + "; this disk is slow, and every signature waits for an fsync",
                            "put data/ on a faster, dedicated disk")
                    : Finding.pass(FSYNC, text);
        }

        private static double millis(Duration duration) {
            return duration.toNanos() / NANOS_PER_MILLI;
        }
    }

    /** Compares the keys in the files of a configuration with those that the cluster has enrolled. */
    static final class EnrolmentChecks {
        private static final String CHECK = "enrolment";

        private final Configuration configuration;

        EnrolmentChecks(Configuration configuration) {
            this.configuration = configuration;
        }

        /** One finding for each key on each of its chains, one on whether the cluster signs, and its other problems. */
        List<Finding> against(ClusterReport status, Set<String> defined) {
            List<Finding> findings = new ArrayList<>();
            findings.add(signing(status));
            String named = status.ready() ? status.verdict().cause() : status.cause();
            for (ProblemReport problem : status.assessment().problems()) {
                if (!problem.cause().equals(named)) {
                    findings.add(
                            Finding.warn("cluster", problem.title(), next(status, problem.cause(), problem.next())));
                }
            }
            // The problems cover the other keys of defined chains. For those, a sealed key can be as intended.
            status.keys().stream()
                    .filter(key ->
                            defined.contains(key.chainId()) && key.state().equals("enrolled"))
                    .forEach(key -> findings.add(pass(key)));
            FirstMarks marks = FirstMarks.of(configuration.home());
            keys().filter(key -> !defined.contains(key.chainId()))
                    .map(key -> compare(key, status, marks))
                    .forEach(findings::add);
            return findings;
        }

        /** The status may advise the command that is running now. */
        private static String next(ClusterReport status, String cause, String advice) {
            boolean advisesThisRun = status.assessment().problems().stream()
                    .filter(problem ->
                            problem.cause().equals(cause) && problem.remedies().size() == 1)
                    .map(problem -> problem.remedies().getFirst())
                    .anyMatch(step -> step.command().equals(List.of("doctor"))
                            && (step.name() == null || step.name().equals(status.self())));
            return advisesThisRun ? "see the other findings of this run, and read the member's log" : advice;
        }

        private static Finding signing(ClusterReport status) {
            if (status.health().healthy() && status.chains().isEmpty()) {
                return Finding.warn("cluster", "the cluster is healthy, but has no chain", NotReady.ADD_A_CHAIN);
            }
            if (!status.ready()) {
                return Finding.fail(
                        "cluster",
                        "the cluster cannot sign: " + status.cause(),
                        next(status, status.cause(), status.next()));
            }
            SigningVerdict verdict = status.verdict();
            String runs = "member " + status.self() + " is running, and the cluster is ready to sign";
            return verdict.signing()
                    ? Finding.pass("cluster", runs)
                    : Finding.warn(
                            "cluster",
                            runs + ", but " + verdict.cause(),
                            next(status, verdict.cause(), verdict.next()));
        }

        private Finding compare(KeyId own, ClusterReport status, FirstMarks marks) {
            Optional<KeyReport> enrolled = status.assessment().enrolled(own);
            // The file may have changed since the member read it, so the status cannot know this.
            if (enrolled.isEmpty()
                    && status.keys().stream().anyMatch(key -> key.chainId().equals(own.chainId()) && !key.sealed())) {
                String detail = "the file holds key "
                        + ConsensusPublicKey.brief(own.publicKey().hex()) + " for chain " + own.chainId()
                        + ", but a different key is enrolled";
                return Finding.fail(CHECK, Failure.of(MessageCode.KEY_NOT_ENROLLED, detail));
            }
            Optional<Problem> stopped = status.assessment().ofKey(own, Optional.empty(), marks::advice);
            return stopped.map(EnrolmentChecks::finding).orElseGet(() -> pass(enrolled.orElseThrow()));
        }

        private static Finding pass(KeyReport key) {
            return Finding.pass(
                    CHECK,
                    "key " + key.address() + " is " + key.state() + " on chain " + key.chainId() + ", last position "
                            + Text.mark(key.mark()));
        }

        private static Finding finding(Problem why) {
            return why.code() == ChainState.MOVED_OUT
                    ? Finding.fail(CHECK, why.cause(), why.next())
                    : Finding.warn(CHECK, why.cause(), why.next());
        }

        /** Keys that cannot be used are left out; {@link FileChecks} reports them. */
        private Stream<KeyId> keys() {
            KeyStores store = KeyStores.forCommands(SecretFile.ofThisProcess(), configuration.dataDirectory());
            return configuration.keys().stream().flatMap(key -> keys(key, store));
        }

        private static Stream<KeyId> keys(KeySettings settings, KeyStores store) {
            try (ConsensusKey key = store.open(settings)) {
                return settings.chainIds().stream().map(chain -> new KeyId(chain, key.publicKey())).toList().stream();
            } catch (KeyFaultException _) {
                return Stream.empty();
            }
        }
    }
}
