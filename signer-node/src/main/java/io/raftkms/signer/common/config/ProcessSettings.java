package io.raftkms.signer.common.config;

import io.raftkms.signer.common.message.MessageCode;
import io.raftkms.signer.common.config.Section.Key;
import io.raftkms.signer.common.config.Section.Table;
import io.raftkms.signer.common.config.SocketAddressText.SocketPath;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * What the process does on its host: {@code [tls]}, {@code [http]}, {@code [admin]}, {@code [log]}, {@code [audit]} and
 * {@code [disk]}.
 */
public final class ProcessSettings {
    private static final long MIB = 1 << 20;

    private ProcessSettings() {}

    /** Absolute paths of PEM files: the cluster's CA, this member's certificate, its key. */
    public record TlsSettings(Path ca, Path certificate, Path key) {
        static final Key<Path> CA = Key.optional(
                "ca",
                ValueTypes.path(),
                Path.of("tls/ca.pem"),
                "The cluster's CA certificate, PEM. Other members must have a certificate from this CA.");
        static final Key<Path> CERTIFICATE = Key.optional(
                "certificate",
                ValueTypes.path(),
                Path.of("tls/member.pem"),
                "This member's certificate, PEM. Its common name is `name#nonce`.");
        static final Key<Path> KEY = Key.optional(
                "key",
                ValueTypes.path(),
                Path.of("tls/member.key"),
                "The certificate's key, PKCS#8 PEM; no access for others.");

        static final Table TABLE = new Table(
                "[tls]",
                "Mutual TLS 1.3 between members. `cluster init` writes all three files; the CA's own key is never stored on"
                        + " a member.",
                List.of(CA, CERTIFICATE, KEY));

        static Optional<TlsSettings> read(Section section) {
            return section.ifSound(
                    () -> new TlsSettings(section.value(CA), section.value(CERTIFICATE), section.value(KEY)));
        }
    }

    /** Where the read side listens. */
    public record HttpSettings(SocketAddressText listen) {
        static final SocketAddressText DEFAULT_LISTEN = new SocketAddressText("127.0.0.1", 26680);

        static final Key<SocketAddressText> LISTEN = Key.optional(
                "listen",
                ValueTypes.hostAndPort("`host:port`; port 0 takes any free one", "127.0.0.1:26680"),
                DEFAULT_LISTEN,
                "Address of the cluster's page, `/healthz`, `/readyz`, `/metrics` and `/api/status`. It needs no login and"
                        + " changes nothing; keep it on loopback or behind a firewall. If the default port is taken, the"
                        + " member takes a free one and logs it.");

        static final Table TABLE = new Table("[http]", "Health, metrics and status over HTTP.", List.of(LISTEN));

        static Optional<HttpSettings> read(Section section) {
            section.read(LISTEN)
                    .filter(address -> !address.loopback())
                    .ifPresent(address -> section.notice(
                            LISTEN,
                            "[http] listens on " + address + ": anyone who can reach it can read status and"
                                    + " metrics; restrict access with a firewall"));
            return section.ifSound(() -> new HttpSettings(section.value(LISTEN)));
        }

        /**
         * Whether somebody chose the address. The default one is also in the files that {@code init} writes, so several
         * members on one host have it without anybody's wish.
         */
        public boolean isChosen() {
            return !listen.equals(DEFAULT_LISTEN);
        }
    }

    /**
     * Settings of the write side.
     *
     * @param socket path of the unix socket, absolute
     */
    public record AdminSettings(Path socket) {
        static final Key<Path> SOCKET = Key.optional(
                "socket",
                ValueTypes.file(),
                Path.of("data/admin.sock"),
                "Unix socket for `state`, `cluster` and other commands; created with mode 0600. The whole path has at most "
                        + SocketPath.MAX_BYTES + " bytes.");

        static final Table TABLE =
                new Table("[admin]", "Accepts commands from this machine over a unix socket.", List.of(SOCKET));

        static Optional<AdminSettings> read(Section section) {
            section.read(SOCKET)
                    .filter(socket -> !SocketPath.fits(socket))
                    .ifPresent(socket -> section.problem(
                            SOCKET,
                            MessageCode.SOCKET_PATH_TOO_LONG,
                            SocketPath.tooLong(socket)
                                    + "; choose a shorter one, as in [admin] socket = \"/run/raftkms/admin.sock\""));
            return section.ifSound(() -> new AdminSettings(section.value(SOCKET)));
        }
    }

    /** What is logged, and how. */
    public record LogSettings(Format format, Level level) {
        static final Key<Format> FORMAT = Key.optional(
                "format",
                ValueTypes.oneOf(Format.class),
                Format.TEXT,
                "One line per event, for people or for programs.");

        static final Key<Level> LEVEL = Key.optional(
                "level",
                ValueTypes.oneOf(Level.class),
                Level.INFO,
                "The lowest severity that is logged. Every signature is an `info` line.");

        static final Table TABLE = new Table("[log]", "Log lines go to standard error.", List.of(FORMAT, LEVEL));

        static Optional<LogSettings> read(Section section) {
            return section.ifSound(() -> new LogSettings(section.value(FORMAT), section.value(LEVEL)));
        }

        /** Form of a line. */
        public enum Format {
            TEXT,
            JSON;

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }

        /** Least severe level that is logged. */
        public enum Level {
            ERROR,
            WARN,
            INFO,
            DEBUG,
            TRACE;

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }
    }

    /**
     * What the audit keeps, and for how long.
     *
     * @param directory holds the files of the chain
     * @param anchor the file that holds the head of the chain, outside of the directory
     * @param maxFileBytes once a file has this size, the next one begins
     * @param maxFiles once there are more files, the oldest is removed
     * @param maxAge older files are removed; empty to keep them for ever
     */
    public record AuditSettings(
            boolean enabled, Path directory, Path anchor, long maxFileBytes, int maxFiles, Optional<Duration> maxAge) {
        private static final int MAX_FILE_MIB = 1024;
        private static final int MAX_FILES = 10_000;
        private static final int MAX_DAYS = 3650;

        static final Key<Boolean> ENABLED = Key.optional(
                "enabled",
                ValueTypes.bool(),
                true,
                "Whether decisions, released signatures and refusals are recorded in `data/audit/`. Signing never waits for"
                        + " it.");
        static final Key<Path> ANCHOR = Key.optional(
                "anchor",
                ValueTypes.file(),
                Path.of("data/audit.anchor"),
                "File with the head of the hash chain, replaced every second; its directory must exist. Put it on another"
                        + " disk or share: it then reveals a chain that was cut off at its end.");
        static final Key<Integer> FILE_MIB = Key.optional(
                "max_file_mib",
                ValueTypes.integer(1, MAX_FILE_MIB),
                64,
                "When a file reaches this size, a new one is started.");
        static final Key<Integer> FILES = Key.optional(
                "max_files",
                ValueTypes.integer(2, MAX_FILES),
                32,
                "Number of files to keep; beyond it, the oldest is removed.");
        static final Key<Integer> MAX_AGE_DAYS = Key.optional(
                "max_age_days",
                ValueTypes.integer(0, MAX_DAYS),
                0,
                "Files not written to for this many days are removed; 0 keeps them regardless of age.");

        static final Table TABLE = new Table(
                "[audit]",
                "Records what was decided, released and refused in a hash chain; docs/audit.md explains how to read and"
                        + " check it.",
                List.of(ENABLED, ANCHOR, FILE_MIB, FILES, MAX_AGE_DAYS));

        static Optional<AuditSettings> read(Section section) {
            return section.ifSound(() -> new AuditSettings(
                    section.value(ENABLED),
                    section.reading().home().resolve("data").resolve("audit"),
                    section.value(ANCHOR),
                    section.value(FILE_MIB) * MIB,
                    section.value(FILES),
                    Optional.of(section.value(MAX_AGE_DAYS))
                            .filter(days -> days > 0)
                            .map(Duration::ofDays)));
        }
    }

    /**
     * Limits for the free space on the disk of the data directory.
     *
     * @param warnFree the member warns if fewer bytes are free
     * @param floorFree the member gives up leadership and does not stand for election if fewer bytes are free; at most
     *     {@code warnFree}
     */
    public record DiskSettings(long warnFree, long floorFree) {
        /** A terabyte. */
        private static final int MOST = 1024 * 1024;

        static final Key<Integer> WARN = Key.optional(
                "warn_free_mb",
                ValueTypes.integer(0, MOST),
                1024,
                "Free space for `data/`, in MiB, below which the member warns: in the log, `cluster status` and"
                        + " `/metrics`.");

        static final Key<Integer> FLOOR = Key.optional(
                "floor_free_mb",
                ValueTypes.integer(0, MOST),
                128,
                "Free space, in MiB, below which the member hands over leadership and does not stand for election, before a"
                        + " full disk stops it; it keeps voting and replicating. The same happens when no more files can be"
                        + " created.");

        static final Table TABLE = new Table(
                "[disk]",
                "The free space for `data/` is checked every 10 seconds; a failed write stops the member at once.",
                List.of(WARN, FLOOR));

        static Optional<DiskSettings> read(Section section) {
            Optional<Integer> warn = section.read(WARN);
            Optional<Integer> floor = section.read(FLOOR);
            if (warn.isPresent() && floor.isPresent() && floor.get() > warn.get()) {
                section.problem(
                        FLOOR,
                        MessageCode.CONFIGURATION_CONFLICT,
                        "floor_free_mb = " + floor.get() + " is above warn_free_mb = " + warn.get()
                                + ": the warning would come after the floor");
            }
            return section.ifSound(() -> new DiskSettings(section.value(WARN) * MIB, section.value(FLOOR) * MIB));
        }
    }
}
