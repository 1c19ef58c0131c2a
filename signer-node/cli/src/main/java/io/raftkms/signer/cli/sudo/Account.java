package io.raftkms.signer.cli.sudo;

import com.sun.jna.Library;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Pointer;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import java.io.IOException;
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
    private static final int RTLD_NOW = 2;
    private static final Pattern EFFECTIVE_ROOT = Pattern.compile("(?m)^Uid:\\s+\\d+\\s+0\\s");

    /** Offsets in {@code struct passwd} on 64-bit Linux. */
    private static final int PW_NAME = 0;

    private static final int PW_GID = 20;
    private static final int PW_DIR = 32;

    private final NativeLibrary libc;
    private final int uid;
    private final int gid;
    private final Optional<String> name;
    private final String directory;

    /** @param owned a file of the user; its group is used if the user database lacks the user, as in containers */
    Account(Inode owned) {
        uid = owned.uid();
        try {
            libc = libc();
        } catch (LinkageError e) {
            throw refused("a helper library cannot be loaded from ~/.cache or the temporary directory (" + e + ")");
        }
        long address = libc.getFunction("getpwuid").invokeLong(new Object[] {uid});
        if (address == 0) {
            gid = owned.gid() == ROOT ? NO_GROUP : owned.gid();
            name = Optional.empty();
            directory = "/";
        } else {
            Pointer entry = new Pointer(address);
            gid = entry.getInt(PW_GID);
            name = Optional.of(new Pointer(entry.getLong(PW_NAME)).getString(0));
            directory = new Pointer(entry.getLong(PW_DIR)).getString(0);
        }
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

    /** @throws LinkageError if JNA's helper library or the C library cannot be loaded */
    static NativeLibrary libc() {
        // Without this property, JNA starts ldconfig to learn directories that the dynamic linker searches anyway.
        System.getProperties().putIfAbsent("jna.platform.library.path", "");
        String shipped = System.getProperty("jna.boot.library.path");
        if (shipped != null && Files.exists(Path.of(shipped, "libjnidispatch.so"))) {
            // Otherwise JNA creates a directory in the user's home, although it has nothing to unpack.
            System.getProperties().putIfAbsent("jna.nounpack", "true");
        }
        return NativeLibrary.getInstance("libc.so.6", Map.of(Library.OPTION_OPEN_FLAGS, RTLD_NOW));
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
            byte[] text = (name.get() + "\0").getBytes(StandardCharsets.UTF_8);
            try (Memory user = new Memory(text.length)) {
                user.write(0, text, 0, text.length);
                call("initgroups", user, gid);
            }
        } else {
            call("setgroups", 0L, 0L);
        }
        call("setresgid", gid, gid, gid);
        CoreDumps.disable();
    }

    /**
     * Sets the real, effective and saved user, so there is no way back.
     *
     * @param variables the environment variables of this process
     */
    void become(Map<String, String> variables) {
        call("setresuid", uid, uid, uid);
        if (libc.getFunction("setuid").invokeInt(new Object[] {ROOT}) == 0) {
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

    private void call(String function, Object... arguments) {
        if (libc.getFunction(function).invokeInt(arguments) != 0) {
            throw refused(function + " failed with error " + Native.getLastError());
        }
    }

    private CommandException refused(String why) {
        String user = Integer.toUnsignedString(uid);
        return new CommandException(
                MessageCode.CONFIGURATION_UNREADABLE,
                "the home belongs to user " + user + ", and root cannot become that user: " + why,
                "Run the command as the owner of the home, with `sudo -u '#" + user + "'`.");
    }
}
