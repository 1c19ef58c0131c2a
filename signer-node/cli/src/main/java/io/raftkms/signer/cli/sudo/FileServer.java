package io.raftkms.signer.cli.sudo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.raftkms.signer.cli.sudo.FileMessage.Verb;
import io.raftkms.signer.signing.keys.ProcessGroups;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The process that stays root and opens the caller's files for a command. Opening them in advance is not enough: a
 * takeover reads a state file again to see whether the old signer still writes it, and a key backup must be fsynced and
 * renamed in the middle of a rotation.
 *
 * <p>The server trusts only its own command line. It declines a path without a {@link Grant}, and a path that leads
 * through a link of the home's owner or through a directory that the owner can change. It exits with the command.
 */
public final class FileServer {
    /** The first argument of the program that selects this process. It is not a command. */
    public static final String ARGUMENT = "--serve-files-of-caller";

    private static final int STICKY = 01000;
    private static final int GROUP_WRITES = 0020;
    private static final int OTHERS_WRITE = 0002;

    private final int owner;
    private final Set<Integer> ownerGroups;
    private final Caller caller;
    private final List<Grant> grants;
    private final Map<Long, FileChannel> open = new HashMap<>();
    private long lastHandle;

    FileServer(int owner, Set<Integer> ownerGroups, Caller caller, List<Grant> grants) {
        this.owner = owner;
        this.ownerGroups = ownerGroups;
        this.caller = caller;
        this.grants = grants;
    }

    /** Starts the server. Call it after {@link Account#joinGroups}, because the server inherits the owner's groups. */
    static Process start(int owner, List<Grant> grants) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-Xlog:disable",
                "--enable-native-access=ALL-UNNAMED",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+DisableAttachMechanism",
                "-XX:-UsePerfData",
                "-XX:+SuppressFatalErrorMessage",
                "-cp",
                System.getProperty("java.class.path"),
                "io.raftkms.signer.Main"));
        command.addAll(List.of(ARGUMENT, Integer.toString(owner)));
        grants.forEach(grant ->
                command.addAll(List.of(grant.kind().name(), grant.path().toString())));
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Serves on standard input and output, with the arguments that {@link #start} gave. */
    public static void run(List<String> arguments) throws IOException {
        List<Grant> grants = new ArrayList<>();
        for (int i = 2; i < arguments.size(); i += 2) {
            grants.add(new Grant(Grant.Kind.valueOf(arguments.get(i)), Path.of(arguments.get(i + 1))));
        }
        FileServer server = new FileServer(
                Integer.parseInt(arguments.get(1)),
                ProcessGroups.ofThisProcess().ids(),
                Caller.of(System.getenv()),
                grants);
        // Standard output carries the answers, so nothing else may print to it.
        System.setOut(System.err);
        // Ctrl-C reaches both processes, and an interrupted command may still write its report.
        CompletableFuture<Void> served = new CompletableFuture<>();
        Runtime.getRuntime().addShutdownHook(new Thread(served::join, "serve-to-the-end"));
        try {
            server.serve(new FileInputStream(FileDescriptor.in), new FileOutputStream(FileDescriptor.out));
        } finally {
            served.complete(null);
        }
    }

    /** Answers requests until the command closes its end. */
    void serve(InputStream requests, OutputStream answers) throws IOException {
        DataInputStream in = new DataInputStream(requests);
        DataOutputStream out = new DataOutputStream(answers);
        while (true) {
            FileMessage request;
            try {
                request = FileMessage.receive(in);
            } catch (EOFException _) {
                return;
            }
            FileMessage answer = answer(request);
            answer.send(out);
            Arrays.fill(request.bytes(), (byte) 0);
            Arrays.fill(answer.bytes(), (byte) 0);
        }
    }

    private FileMessage answer(FileMessage request) {
        try {
            return request.handle() == 0 ? onPath(request) : onOpenFile(request);
        } catch (Declined _) {
            return FileMessage.of(Verb.DECLINED, "", 0);
        } catch (NoSuchFileException _) {
            return FileMessage.of(Verb.MISSING, "", 0);
        } catch (FileAlreadyExistsException _) {
            return FileMessage.of(Verb.EXISTS, "", 0);
        } catch (DirectoryNotEmptyException _) {
            return FileMessage.of(Verb.NOT_EMPTY, "", 0);
        } catch (NotDirectoryException _) {
            return FileMessage.of(Verb.NOT_A_DIRECTORY, "", 0);
        } catch (AccessDeniedException _) {
            return FileMessage.of(Verb.FAILED, "Permission denied", 0);
        } catch (FileSystemException e) {
            return FileMessage.of(Verb.FAILED, String.valueOf(e.getReason()), 0);
        } catch (IOException | UncheckedIOException | IllegalArgumentException | IllegalStateException e) {
            return FileMessage.of(Verb.FAILED, String.valueOf(e.getMessage()), 0);
        }
    }

    private FileMessage onPath(FileMessage request) throws IOException {
        Path path = absolute(request.text());
        boolean follow = !request.has(FileMessage.NO_FOLLOW);
        switch (request.verb()) {
            case STAT -> {
                return done(Inode.of(resolve(path, follow, true)).bytes());
            }
            case REAL_PATH -> {
                return FileMessage.of(
                        Verb.DONE,
                        resolve(path, follow, true).toRealPath(NOFOLLOW_LINKS).toString(),
                        0);
            }
            case ACCESS -> {
                Path real = resolve(path, true, true);
                Inode.of(real);
                if (request.has(FileMessage.WRITES) && !Files.isWritable(real)) {
                    throw new AccessDeniedException(path.toString());
                }
            }
            case LIST -> {
                try (Stream<Path> entries = Files.list(directory(resolve(path, true, mayRead(path))))) {
                    return done(entries.map(entry -> entry.getFileName() + "/")
                            .collect(Collectors.joining())
                            .getBytes(UTF_8));
                }
            }
            case CREATE_DIRECTORY ->
                give(
                        path,
                        Files.createDirectory(resolve(path, false, mayWrite(path) || isOnTheWay(path)), mode(request)));
            case DELETE -> Files.delete(resolve(path, false, mayWrite(path)));
            case MOVE -> {
                Path target = absolute(new String(request.bytes(), UTF_8));
                Path from = resolve(path, false, mayWrite(path));
                Path to = resolve(target, false, mayWrite(target));
                if (request.has(FileMessage.REPLACES)) {
                    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
                } else {
                    Files.move(from, to);
                }
            }
            case OPEN -> {
                open.put(
                        ++lastHandle,
                        request.has(FileMessage.WRITES) ? forWriting(path, request) : forReading(path, follow));
                return done(lastHandle);
            }
            case READ,
                    WRITE,
                    POSITION,
                    SEEK,
                    SIZE,
                    FORCE,
                    TRY_LOCK,
                    CLOSE,
                    DONE,
                    DECLINED,
                    MISSING,
                    EXISTS,
                    NOT_EMPTY,
                    NOT_A_DIRECTORY,
                    FAILED -> throw new IOException("unknown request");
        }
        return done(0);
    }

    private FileMessage onOpenFile(FileMessage request) throws IOException {
        FileChannel file = open.get(request.handle());
        if (file == null) {
            throw new IOException("the file is closed");
        }
        switch (request.verb()) {
            case READ -> {
                byte[] buffer = new byte[Math.clamp(request.number(), 0, FileMessage.MAX_BYTES)];
                int read = file.read(ByteBuffer.wrap(buffer));
                byte[] content = Arrays.copyOf(buffer, Math.max(read, 0));
                Arrays.fill(buffer, (byte) 0);
                return new FileMessage(Verb.DONE, "", read, 0, content);
            }
            case WRITE -> {
                return done(file.write(ByteBuffer.wrap(request.bytes())));
            }
            case POSITION -> {
                return done(file.position());
            }
            case SIZE -> {
                return done(file.size());
            }
            case TRY_LOCK -> {
                try {
                    return done(file.tryLock() == null ? 0 : 1);
                } catch (OverlappingFileLockException _) {
                    return done(0);
                }
            }
            case SEEK -> file.position(request.number());
            case FORCE -> file.force(true);
            case CLOSE -> open.remove(request.handle()).close();
            case STAT,
                    REAL_PATH,
                    ACCESS,
                    LIST,
                    CREATE_DIRECTORY,
                    DELETE,
                    MOVE,
                    OPEN,
                    DONE,
                    DECLINED,
                    MISSING,
                    EXISTS,
                    NOT_EMPTY,
                    NOT_A_DIRECTORY,
                    FAILED -> throw new IOException("unknown request");
        }
        return done(0);
    }

    private FileChannel forReading(Path path, boolean follow) throws IOException {
        Path real = resolve(path, follow, mayRead(path) || isOnTheWay(path));
        if (grants.stream().anyMatch(grant -> grant.isUnfinishedKey(path))) {
            requireOwn(resolve(path, false, true));
        }
        return FileChannel.open(mayRead(path) ? real : directory(real), StandardOpenOption.READ, NOFOLLOW_LINKS);
    }

    /** A rotation continues with the key of an interrupted run. Whoever else has written that file knows the key. */
    private void requireOwn(Path file) throws IOException {
        int uid = Inode.of(file).uid();
        if (uid != Account.ROOT && uid != caller.uid() && uid != owner) {
            throw new IOException("it belongs to user " + Integer.toUnsignedString(uid)
                    + ", who may know the key in it. Use a directory of your own for the backup");
        }
    }

    private FileChannel forWriting(Path path, FileMessage request) throws IOException {
        Path real = resolve(path, false, mayWrite(path));
        Set<OpenOption> options = new HashSet<>(Set.of(StandardOpenOption.WRITE, NOFOLLOW_LINKS));
        if (request.has(FileMessage.APPENDS)) {
            options.add(StandardOpenOption.APPEND);
        }
        if (request.has(FileMessage.TRUNCATES)) {
            options.add(StandardOpenOption.TRUNCATE_EXISTING);
        }
        boolean isNew = request.has(FileMessage.CREATES_NEW)
                || (request.has(FileMessage.CREATES) && Inode.find(real).isEmpty());
        if (!isNew) {
            return FileChannel.open(real, options);
        }
        options.add(StandardOpenOption.CREATE_NEW);
        FileChannel created = FileChannel.open(real, options, mode(request));
        give(path, real);
        return created;
    }

    /**
     * A key belongs to the caller. Any other file in the directory of another user, such as a state file in a node's home,
     * is meant for that user.
     *
     * @param named the path in the request, which leads to {@code created}
     */
    private void give(Path named, Path created) throws IOException {
        Inode directory = Inode.of(created.getParent());
        boolean forCaller =
                directory.uid() == Account.ROOT || grants.stream().anyMatch(grant -> grant.keepsForCaller(named));
        Caller receiver = forCaller ? caller : new Caller(directory.uid(), directory.gid());
        try {
            Files.setAttribute(created, "unix:gid", receiver.gid(), NOFOLLOW_LINKS);
            Files.setAttribute(created, "unix:uid", receiver.uid(), NOFOLLOW_LINKS);
        } catch (FileSystemException _) {
            // A file system without owners, such as FAT on a backup stick, still keeps the file.
        }
    }

    private Path resolve(Path path, boolean followLast, boolean granted) throws IOException {
        if (!granted) {
            throw new Declined();
        }
        PathWalk walk = PathWalk.of(path, followLast, (_, inode) -> isControlled(inode, owner, ownerGroups));
        if (walk.stopped()) {
            throw new Declined();
        }
        return walk.path();
    }

    /** Whether this user decides where a path leads after this link or directory. */
    static boolean isControlled(Inode inode, int user, Set<Integer> groups) {
        if (!inode.isDirectory()) {
            return inode.isSymbolicLink() && inode.uid() == user;
        }
        boolean writable = inode.has(OTHERS_WRITE) || (inode.has(GROUP_WRITES) && groups.contains(inode.gid()));
        return inode.uid() == user || (writable && !inode.has(STICKY));
    }

    private boolean mayRead(Path path) {
        return grants.stream().anyMatch(grant -> grant.allowsReading(path));
    }

    private boolean mayWrite(Path path) {
        return grants.stream().anyMatch(grant -> grant.allowsWriting(path));
    }

    private boolean isOnTheWay(Path path) {
        return grants.stream().anyMatch(grant -> grant.leadsThrough(path));
    }

    private static Path directory(Path real) throws IOException {
        if (!Inode.of(real).isDirectory()) {
            throw new NotDirectoryException(real.toString());
        }
        return real;
    }

    private static Path absolute(String text) {
        return Path.of("/").resolve(text).normalize();
    }

    private static FileAttribute<Set<PosixFilePermission>> mode(FileMessage request) {
        return PosixFilePermissions.asFileAttribute(CallerFiles.permissions((int) request.number()));
    }

    private static FileMessage done(long result) {
        return new FileMessage(Verb.DONE, "", result, 0, new byte[0]);
    }

    private static FileMessage done(byte[] result) {
        return new FileMessage(Verb.DONE, "", 0, 0, result);
    }

    private static final class Declined extends IOException {
        private static final long serialVersionUID = 1;
    }
}
