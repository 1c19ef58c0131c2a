package io.raftkms.signer.cli.sudo;

import static java.lang.foreign.MemoryLayout.PathElement.groupElement;
import static java.lang.foreign.MemoryLayout.structLayout;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.home.CFunction;
import io.raftkms.signer.home.CFunctionException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A user of this host that the process can become. The C library applies each change to all threads.
 */
public final class Account {
    static final int ROOT = 0;

    private static final int NO_GROUP = 65534;
    private static final Pattern EFFECTIVE_ROOT = Pattern.compile("(?m)^Uid:\\s+\\d+\\s+0\\s");

    private final int uid;
    private final int gid;
    private final Optional<String> name;
    private final String directory;

    /** @param owned a file of the user; its group is used if the user database lacks the user, as in containers */
    Account(Inode owned) {
        uid = owned.uid();
        MemorySegment entry;
        try {
            entry = Libc.GETPWUID.pointer(uid);
        } catch (LinkageError e) {
            throw refused(e.toString());
        }
        if (entry.equals(MemorySegment.NULL)) {
            gid = owned.gid() == ROOT ? NO_GROUP : owned.gid();
            name = Optional.empty();
            directory = "/";
        } else {
            MemorySegment passwd = entry.reinterpret(Libc.PASSWD.byteSize());
            gid = passwd.get(JAVA_INT, Libc.PASSWD.byteOffset(groupElement("pw_gid")));
            name = Optional.of(text(passwd, "pw_name"));
            directory = text(passwd, "pw_dir");
        }
    }

    private static String text(MemorySegment passwd, String field) {
        return passwd.get(ADDRESS, Libc.PASSWD.byteOffset(groupElement(field)))
                .reinterpret(Long.MAX_VALUE)
                .getString(0);
    }

    /**
     * Becomes the owner of a home for good. Does nothing unless root runs this process and another user owns the home.
     *
     * @param home absolute
     * @throws CommandException if the system refuses the change
     */
    public static void becomeOwnerOf(Path home) {
        if (isRoot()) {
            new Homes(Caller.of(System.getenv()), Optional.empty())
                    .ownerOf(home)
                    .map(Account::new)
                    .ifPresent(owner -> {
                        owner.joinGroups();
                        owner.become(System.getenv());
                    });
        }
    }

    static boolean isRoot() {
        try {
            return EFFECTIVE_ROOT
                    .matcher(Files.readString(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1))
                    .find();
        } catch (IOException notLinux) {
            return false;
        }
    }

    int uid() {
        return uid;
    }

    /** Replaces root's groups with those of this user. The process is still root afterwards. */
    void joinGroups() {
        if (name.isPresent()) {
            try (Arena arena = Arena.ofConfined()) {
                call(Libc.INITGROUPS, arena.allocateFrom(name.get()), gid);
            }
        } else {
            call(Libc.SETGROUPS, 0L, MemorySegment.NULL);
        }
        call(Libc.SETRESGID, gid, gid, gid);
        CoreDumps.disable();
    }

    /**
     * Sets the real, effective and saved user, so there is no way back.
     *
     * @param variables the environment variables of this process
     */
    void become(Map<String, String> variables) {
        call(Libc.SETRESUID, uid, uid, uid);
        if (regainsRoot()) {
            throw refused("the process keeps root's capabilities");
        }
        CoreDumps.disable();
        System.setProperty("user.name", name.orElse("?"));
        System.setProperty("user.home", directory);
        if (name.isPresent()) {
            awsFiles(directory, variables)
                    .forEach((key, file) -> System.setProperty(key, System.getProperty(key, file)));
        }
    }

    /**
     * The system properties that lead the AWS SDK to a user's files, unless a variable names others. The SDK prefers HOME to
     * {@code user.home}. HOME is still root's, and Java cannot change it.
     */
    static Map<String, String> awsFiles(String directory, Map<String, String> variables) {
        Map<String, String> properties = new HashMap<>();
        if (!variables.containsKey("AWS_CONFIG_FILE")) {
            properties.put("aws.configFile", directory + "/.aws/config");
        }
        if (!variables.containsKey("AWS_SHARED_CREDENTIALS_FILE")) {
            properties.put("aws.sharedCredentialsFile", directory + "/.aws/credentials");
        }
        return properties;
    }

    private static boolean regainsRoot() {
        try {
            Libc.SETUID.call(ROOT);
            return true;
        } catch (CFunctionException _) {
            return false;
        }
    }

    private void call(CFunction function, Object... arguments) {
        try {
            function.call(arguments);
        } catch (CFunctionException e) {
            throw refused(e.getMessage());
        }
    }

    private CommandException refused(String why) {
        String user = Integer.toUnsignedString(uid);
        return new CommandException(
                MessageCode.CONFIGURATION_UNREADABLE,
                "the home belongs to user " + user + ", and root cannot become that user: " + why,
                "Run the command as the owner of the home, with `sudo -u '#" + user + "'`.");
    }

    /** A class of its own, so that a command that keeps its user does not set up these layouts. */
    private static final class Libc {
        /** {@code struct passwd}. */
        static final StructLayout PASSWD = structLayout(
                ADDRESS.withName("pw_name"),
                ADDRESS.withName("pw_passwd"),
                JAVA_INT.withName("pw_uid"),
                JAVA_INT.withName("pw_gid"),
                ADDRESS.withName("pw_gecos"),
                ADDRESS.withName("pw_dir"),
                ADDRESS.withName("pw_shell"));

        static final CFunction GETPWUID = CFunction.of("getpwuid", ADDRESS, JAVA_INT);
        static final CFunction INITGROUPS = CFunction.of("initgroups", JAVA_INT, ADDRESS, JAVA_INT);
        static final CFunction SETGROUPS = CFunction.of("setgroups", JAVA_INT, JAVA_LONG, ADDRESS);
        static final CFunction SETRESGID = CFunction.of("setresgid", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT);
        static final CFunction SETRESUID = CFunction.of("setresuid", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT);
        static final CFunction SETUID = CFunction.of("setuid", JAVA_INT, JAVA_INT);
    }
}
