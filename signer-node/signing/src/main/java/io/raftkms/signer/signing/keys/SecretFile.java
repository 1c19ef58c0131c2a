package io.raftkms.signer.signing.keys;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.consensus.storage.FileOwner;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.protocol.files.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Files that contain secrets: checks who has access, reads only up to a limit, and creates files without overwriting.
 */
public final class SecretFile {
    private static final int OTHERS = 0007;
    private static final int GROUP = 0070;
    private static final int PERMISSION_BITS = 07777;
    /**
     * The parent directory of the credentials of all services. Commands that run outside a service find its credentials
     * here.
     */
    private static final Path ALL_CREDENTIALS = Path.of("/run/credentials");

    private final ProcessGroups groups;
    private final Optional<Path> credentials;

    /** Returns an instance that uses the groups and credentials of this process. */
    public static SecretFile ofThisProcess() {
        return new SecretFile(ProcessGroups.ofThisProcess());
    }

    /**
     * Uses the credentials that systemd gave this process.
     *
     * @param groups the groups of this process
     */
    public SecretFile(ProcessGroups groups) {
        this(groups, Optional.ofNullable(System.getenv("CREDENTIALS_DIRECTORY")).map(Path::of));
    }

    SecretFile(ProcessGroups groups, Optional<Path> credentials) {
        this.groups = groups;
        this.credentials = credentials;
    }

    /** The systemd credential of this name, if this process has one. */
    public Optional<Path> credential(String name) {
        return credentials.map(directory -> directory.resolve(name)).filter(Files::exists);
    }

    /** Reads a file to which only this process may have access. */
    public <T> T read(Path file, FileKind kind, SecretFormat<T> format) throws KeyFaultException {
        requirePrivate(file);
        return readUnchecked(file, kind, format);
    }

    /**
     * Reads the password, token or PIN of a device, which the caller destroys.
     *
     * @throws KeyUnusableException if it cannot be read, or if others can read it
     */
    public Passphrase readForDevice(Path file) throws KeyUnusableException {
        return readForDevice(file, FileKind.PASSPHRASE, Passphrase::ofFile);
    }

    /** Like {@link #readForDevice(Path)}, but for a multi-line secret, which the caller must wipe. */
    public byte[] readForDevice(Path file, FileKind kind) throws KeyUnusableException {
        return readForDevice(file, kind, byte[]::clone);
    }

    private <T> T readForDevice(Path file, FileKind kind, SecretFormat<T> format) throws KeyUnusableException {
        try {
            return read(file, kind, format);
        } catch (KeyFaultException e) {
            throw new KeyUnusableException(e.getMessage(), e);
        }
    }

    /** Checks that only this process has access to a file, if the file exists. For files that other code reads. */
    public void requirePrivate(Path file) throws KeyFaultException {
        Optional<String> exposure = Files.isRegularFile(file) ? accessProblem(file) : Optional.empty();
        if (exposure.isPresent()) {
            throw new KeyFaultException(MessageCode.KEY_PERMISSIONS, exposure.get());
        }
    }

    /**
     * Like {@link #read}, but does not check the permissions. Used for a file that is about to be replaced by a private
     * file.
     */
    public <T> T readUnchecked(Path file, FileKind kind, SecretFormat<T> format) throws KeyFaultException {
        return parsedText(file, kind, content(file, kind), format);
    }

    /**
     * Reads a secret from a stream, such as standard input.
     *
     * @param name the name of the stream in messages
     */
    public static <T> T read(InputStream in, Path name, FileKind kind, SecretFormat<T> format)
            throws KeyFaultException {
        try {
            return parsedText(name, kind, content(Channels.newChannel(in), name, kind), format);
        } catch (IOException e) {
            throw unreadable(name, e);
        }
    }

    private static <T> T parsedText(Path file, FileKind kind, byte[] content, SecretFormat<T> format)
            throws KeyFaultException {
        byte[] plain = kind == FileKind.PASSPHRASE ? Passphrase.plain(content) : SavedText.plain(content);
        Arrays.fill(content, (byte) 0);
        return parsed(file, plain, format);
    }

    /** Like {@link #read}, but keeps every byte, including those that editors do not display. */
    <T> T readEveryByte(Path file, FileKind kind, SecretFormat<T> format) throws KeyFaultException {
        requirePrivate(file);
        return parsed(file, content(file, kind), format);
    }

    private static <T> T parsed(Path file, byte[] content, SecretFormat<T> format) throws KeyFaultException {
        try {
            return format.parse(content);
        } catch (FileFormatException e) {
            throw KeyFaultException.of(file, e);
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }

    /**
     * Returns a message that states who else can access the file and how to fix that, or empty if the file is private.
     * Group access is accepted if this process is in the file's group. Symbolic links are followed, because only the
     * file that contains the secret matters.
     */
    public Optional<String> accessProblem(Path file) throws KeyFaultException {
        requireRegular(file);
        int mode;
        int group;
        try {
            if (isCredential(file.toRealPath())) {
                return Optional.empty();
            }
            Map<String, Object> attributes = Files.readAttributes(file, "unix:mode,gid");
            mode = (Integer) attributes.get("mode") & PERMISSION_BITS;
            group = (Integer) attributes.get("gid");
        } catch (IOException e) {
            throw unreadable(file, e);
        } catch (UnsupportedOperationException _) {
            return Optional.of(file + " is on a file system without Unix permissions; move it to a file system that"
                    + " supports them");
        }
        String octal = String.format(Locale.ROOT, "%s has mode %04o", file, mode);
        if ((mode & OTHERS) != 0) {
            return Optional.of(octal + ", which gives access to every user on this host; run: chmod 600 " + file);
        }
        if ((mode & GROUP) != 0 && !groups.contains(group)) {
            return Optional.of(octal + ", which gives access to group " + group
                    + ", and this process is not in that group; run: chmod 600 " + file);
        }
        return Optional.empty();
    }

    /**
     * systemd restricts a credential to its service. It may use an ACL for this, which looks like group access in the
     * file mode.
     */
    private boolean isCredential(Path real) throws IOException {
        return real.startsWith(ALL_CREDENTIALS)
                || credentials.isPresent()
                        && Files.exists(credentials.get())
                        && real.startsWith(credentials.get().toRealPath());
    }

    /**
     * Writes a new file with mode 0600; the file and its directory entry are durable afterward.
     *
     * @param content still belongs to the caller, who must wipe it
     */
    public void create(Path file, byte[] content) throws KeyFaultException {
        Path target = file.toAbsolutePath();
        try (FileChannel channel = FileChannel.open(
                target,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            FileOwner.copyFromDirectory(target);
            writeWhole(channel, target, content);
        } catch (FileAlreadyExistsException _) {
            throw new KeyFaultException(
                    MessageCode.FILE_EXISTS, file + " already exists, and raftkms never overwrites a key");
        } catch (IOException | UnsupportedOperationException e) {
            throw notWritten(file, e);
        }
        try {
            DurableFiles.forceDirectory(target.getParent());
        } catch (IOException e) {
            throw notWritten(file, e);
        }
    }

    /** Removes the file after a failed write: a partly written key would later look like a damaged one. */
    private static void writeWhole(FileChannel channel, Path target, byte[] content) throws IOException {
        try {
            ByteBuffer buffer = ByteBuffer.wrap(content);
            while (buffer.hasRemaining()) {
                channel.write(buffer);
            }
            channel.force(true);
        } catch (IOException e) {
            Files.deleteIfExists(target);
            throw e;
        }
    }

    private static byte[] content(Path file, FileKind kind) throws KeyFaultException {
        requireRegular(file);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            return content(channel, file, kind);
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    private static byte[] content(ReadableByteChannel channel, Path file, FileKind kind)
            throws IOException, KeyFaultException {
        // One byte more than the limit is enough to see that the file is too large.
        byte[] buffer = new byte[kind.maxBytes() + 1];
        try {
            ByteBuffer target = ByteBuffer.wrap(buffer);
            int read = 0;
            while (read >= 0 && target.hasRemaining()) {
                read = channel.read(target);
            }
            if (!target.hasRemaining()) {
                throw new KeyFaultException(
                        MessageCode.KEY_DAMAGED,
                        file + " is larger than " + kind.maxBytes() + " bytes, which is the limit for any " + kind);
            }
            return Arrays.copyOf(buffer, target.position());
        } finally {
            Arrays.fill(buffer, (byte) 0);
        }
    }

    private static void requireRegular(Path file) throws KeyFaultException {
        if (Files.notExists(file)) {
            throw new KeyFaultException(MessageCode.KEY_MISSING, file + " does not exist");
        }
        if (Files.isDirectory(file)) {
            throw new KeyFaultException(MessageCode.FILE_UNREADABLE, file + " is a directory, not a file");
        }
        if (!Files.isRegularFile(file)) {
            throw new KeyFaultException(MessageCode.FILE_UNREADABLE, file + " is not a readable regular file");
        }
    }

    private static KeyFaultException unreadable(Path file, IOException e) {
        if (e instanceof NoSuchFileException) {
            return new KeyFaultException(MessageCode.KEY_MISSING, file + " does not exist");
        }
        return new KeyFaultException(MessageCode.FILE_UNREADABLE, file + " cannot be read: " + reason(e));
    }

    private static KeyFaultException notWritten(Path file, Exception e) {
        return new KeyFaultException(MessageCode.FILE_NOT_WRITTEN, file + " cannot be written: " + reason(e));
    }

    private static String reason(Exception e) {
        if (e instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (e instanceof NoSuchFileException) {
            return "its directory does not exist";
        }
        return e.getMessage();
    }
}
