package io.raftkms.signer.cli.sudo;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkms.signer.cli.sudo.FileMessage.Verb;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringTokenizer;
import java.util.stream.Stream;

/**
 * The caller's files as a file system, so that commands use them like any other path. Each operation goes to the
 * {@link FileServer}. If the server declines it, this process does it with its own rights.
 */
final class CallerFiles extends FileSystemProvider {
    /** From the highest bit of a mode to the lowest. */
    private static final List<PosixFilePermission> MODE_BITS = List.of(PosixFilePermission.values());

    private final DataInputStream answers;
    private final DataOutputStream requests;
    private final FileSystem fileSystem = new CallerFileSystem(this);

    CallerFiles(InputStream answers, OutputStream requests) {
        this.answers = new DataInputStream(answers);
        this.requests = new DataOutputStream(requests);
    }

    /** The same path, opened with the caller's rights. */
    Path view(Path plain) {
        return new CallerPath(this, plain);
    }

    FileSystem fileSystem() {
        return fileSystem;
    }

    /** Empty if the server declines. */
    synchronized Optional<FileMessage> ask(FileMessage request) throws IOException {
        FileMessage answer;
        try {
            request.send(requests);
            answer = FileMessage.receive(answers);
        } catch (EOFException e) {
            throw new IOException("the process that opens your files as root has exited", e);
        }
        String file = request.text();
        return switch (answer.verb()) {
            case DONE -> Optional.of(answer);
            case DECLINED -> Optional.empty();
            case MISSING -> throw new NoSuchFileException(file);
            case EXISTS -> throw new FileAlreadyExistsException(file);
            case NOT_EMPTY -> throw new DirectoryNotEmptyException(file);
            case NOT_A_DIRECTORY -> throw new NotDirectoryException(file);
            case STAT,
                    REAL_PATH,
                    ACCESS,
                    LIST,
                    CREATE_DIRECTORY,
                    DELETE,
                    MOVE,
                    OPEN,
                    READ,
                    WRITE,
                    POSITION,
                    SEEK,
                    SIZE,
                    FORCE,
                    TRY_LOCK,
                    CLOSE,
                    FAILED -> throw new FileSystemException(file, null, answer.text());
        };
    }

    private Optional<FileMessage> ask(Verb verb, Path path, int number) throws IOException {
        return ask(FileMessage.of(verb, path.toAbsolutePath().toString(), number));
    }

    Path realPath(Path path, LinkOption... options) throws IOException {
        Optional<FileMessage> real = ask(Verb.REAL_PATH, path, following(options));
        return view(real.isPresent() ? Path.of(real.get().text()) : plain(path).toRealPath(options));
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        int flags = mode(0666, attributes)
                | (options.contains(StandardOpenOption.WRITE) ? FileMessage.WRITES : 0)
                | (options.contains(StandardOpenOption.APPEND) ? FileMessage.WRITES | FileMessage.APPENDS : 0)
                | (options.contains(StandardOpenOption.CREATE) ? FileMessage.CREATES : 0)
                | (options.contains(StandardOpenOption.CREATE_NEW) ? FileMessage.CREATES_NEW : 0)
                | (options.contains(StandardOpenOption.TRUNCATE_EXISTING) ? FileMessage.TRUNCATES : 0)
                | (options.contains(LinkOption.NOFOLLOW_LINKS) ? FileMessage.NO_FOLLOW : 0);
        Optional<FileMessage> opened = ask(Verb.OPEN, path, flags);
        return opened.isPresent()
                ? new CallerChannel(this, path, opened.get().handle())
                : FileChannel.open(plain(path), options, attributes);
    }

    @Override
    public SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path directory, DirectoryStream.Filter<? super Path> filter)
            throws IOException {
        List<Path> entries = new ArrayList<>();
        for (String name : names(directory)) {
            if (filter.accept(directory.resolve(name))) {
                entries.add(directory.resolve(name));
            }
        }
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return entries.iterator();
            }

            @Override
            public void close() {}
        };
    }

    private List<String> names(Path directory) throws IOException {
        Optional<FileMessage> listed = ask(Verb.LIST, directory, 0);
        if (listed.isEmpty()) {
            try (Stream<Path> entries = Files.list(plain(directory))) {
                return entries.map(entry -> entry.getFileName().toString()).toList();
            }
        }
        List<String> names = new ArrayList<>();
        StringTokenizer tokens = new StringTokenizer(new String(listed.get().bytes(), UTF_8), "/");
        while (tokens.hasMoreTokens()) {
            names.add(tokens.nextToken());
        }
        return names;
    }

    @Override
    public void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
        if (ask(Verb.CREATE_DIRECTORY, directory, mode(0777, attributes)).isEmpty()) {
            Files.createDirectory(plain(directory), attributes);
        }
    }

    @Override
    public void delete(Path path) throws IOException {
        if (ask(Verb.DELETE, path, 0).isEmpty()) {
            Files.delete(plain(path));
        }
    }

    @Override
    public void move(Path source, Path target, CopyOption... options) throws IOException {
        FileMessage request = new FileMessage(
                Verb.MOVE,
                source.toAbsolutePath().toString(),
                0,
                options.length == 0 ? 0 : FileMessage.REPLACES,
                target.toAbsolutePath().toString().getBytes(UTF_8));
        if (ask(request).isEmpty()) {
            Files.move(plain(source), plain(target), options);
        }
    }

    @Override
    public void copy(Path source, Path target, CopyOption... options) throws IOException {
        try (InputStream in = Files.newInputStream(source)) {
            Files.copy(in, target, options);
        }
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        int writes = List.of(modes).contains(AccessMode.WRITE) ? FileMessage.WRITES : 0;
        if (ask(Verb.ACCESS, path, writes).isEmpty()) {
            plain(path).getFileSystem().provider().checkAccess(plain(path), modes);
        }
    }

    @Override
    public boolean isSameFile(Path path, Path other) throws IOException {
        return plain(path).equals(plain(other))
                || inode(path).fileKey().equals(inode(other).fileKey());
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
            throws IOException {
        return type == BasicFileAttributes.class
                ? type.cast(inode(path, options))
                : Files.readAttributes(plain(path), type, options);
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String attributes, LinkOption... options) throws IOException {
        if (!attributes.matches("unix:(,?(mode|uid|gid|dev|ino))+")) {
            return Files.readAttributes(plain(path), attributes, options);
        }
        Inode inode = inode(path, options);
        return Map.of(
                "mode",
                inode.mode(),
                "uid",
                inode.uid(),
                "gid",
                inode.gid(),
                "dev",
                inode.device(),
                "ino",
                inode.number());
    }

    private Inode inode(Path path, LinkOption... options) throws IOException {
        Optional<FileMessage> found = ask(Verb.STAT, path, following(options));
        if (found.isPresent()) {
            return Inode.from(ByteBuffer.wrap(found.get().bytes()));
        }
        return Inode.of(options.length == 0 ? plain(path).toRealPath() : plain(path));
    }

    @Override
    public <V extends FileAttributeView> V getFileAttributeView(Path path, Class<V> type, LinkOption... options) {
        return Files.getFileAttributeView(plain(path), type, options);
    }

    /** Ignores a change of the owner, which only the server chooses. A command that is still root could give a key away. */
    @Override
    public void setAttribute(Path path, String attribute, Object value, LinkOption... options) throws IOException {
        if (!attribute.matches("unix:(uid|gid)")) {
            Files.setAttribute(plain(path), attribute, value, options);
        }
    }

    @Override
    public boolean isHidden(Path path) throws IOException {
        return Files.isHidden(plain(path));
    }

    @Override
    public FileStore getFileStore(Path path) throws IOException {
        return Files.getFileStore(plain(path));
    }

    @Override
    public String getScheme() {
        return "caller";
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> settings) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        return fileSystem;
    }

    @Override
    public Path getPath(URI uri) {
        return view(Path.of(uri.getPath()));
    }

    static Set<PosixFilePermission> permissions(int mode) {
        Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
        MODE_BITS.stream().filter(permission -> (mode & bit(permission)) != 0).forEach(permissions::add);
        return permissions;
    }

    private static int mode(int otherwise, FileAttribute<?>... attributes) {
        return attributes.length > 0 && attributes[0].value() instanceof Set<?> permissions
                ? MODE_BITS.stream()
                        .filter(permissions::contains)
                        .mapToInt(CallerFiles::bit)
                        .sum()
                : otherwise;
    }

    private static int bit(PosixFilePermission permission) {
        return 0400 >> MODE_BITS.indexOf(permission);
    }

    private static int following(LinkOption... options) {
        return options.length == 0 ? 0 : FileMessage.NO_FOLLOW;
    }

    private static Path plain(Path path) {
        return CallerPath.plain(path);
    }
}
