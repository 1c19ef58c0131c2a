package io.raftkms.signer.cli.sudo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.signer.cli.sudo.FileMessage.Verb;
import io.raftkms.signer.operator.homes.NewFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.Pipe;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The server and its client in one process, and the choice of the owner. Only root can give files to other users. */
class CallerFilesTest {
    private static final int OWNER = 60_001;
    private static final int OTHER = 60_004;
    private static final Caller CALLER = new Caller(60_002, 60_003);

    @TempDir
    private Path directory;

    private OutputStream requests;
    private FutureTask<Void> server;

    @BeforeEach
    void needsRoot() {
        assumeTrue(Account.isRoot());
    }

    @AfterEach
    void serverEndsWithTheCommand() throws Exception {
        if (server != null) {
            requests.close();
            server.get();
        }
    }

    @Test
    void seesAStateFileThatTheOldSignerReplaces() throws IOException {
        Path state = Files.writeString(directory.resolve("state.json"), "1");
        Path given = serve(Grant.Kind.READ, state).view(state);
        assertThat(Files.readString(given)).isEqualTo("1");

        Files.move(Files.writeString(directory.resolve("new"), "2"), state, StandardCopyOption.ATOMIC_MOVE);

        assertThat(Files.readString(given)).isEqualTo("2");
        assertThat(Files.isSameFile(given, state)).isTrue();
        assertThatThrownBy(() -> Files.size(given.resolveSibling("other"))).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void outputBelongsToTheCallerAndIsNotOverwritten() throws IOException {
        Path backup = directory.resolve("backup.json");
        Path given = serve(Grant.Kind.WRITE, backup).view(backup);
        Path unfinished = given.resolveSibling("backup.json.1.unfinished");

        DurableFiles.replace(unfinished, new byte[] {7});
        Files.move(unfinished, given);

        assertThat(backup).hasBinaryContent(new byte[] {7});
        Inode written = Inode.of(backup);
        assertThat(new Caller(written.uid(), written.gid())).isEqualTo(CALLER);
        assertThat(written.mode() & 0777).isEqualTo(0600);
        assertThatThrownBy(() -> DurableFiles.create(given, new byte[1]))
                .isInstanceOf(FileAlreadyExistsException.class);
    }

    @Test
    void keyInTheDirectoryOfAnotherUserBelongsToTheCaller() throws IOException {
        Path shared = own(Files.createDirectory(directory.resolve("shared")), OTHER);
        Path backup = shared.resolve("new/backup.json");
        Path given = serve(Grant.Kind.WRITE_KEY, backup).view(backup);
        Path unfinished = given.resolveSibling("backup.json.1.unfinished");

        Files.createDirectory(given.getParent());
        assertThat(Inode.of(backup.getParent()).uid()).isEqualTo(CALLER.uid());
        own(backup.getParent(), OTHER);
        DurableFiles.replace(unfinished, new byte[] {7});

        assertThat(Inode.of(backup.resolveSibling("backup.json.1.unfinished")).uid())
                .isEqualTo(CALLER.uid());
    }

    @Test
    void stateFileBelongsToTheOwnerOfItsDirectory() throws IOException {
        Path state =
                own(Files.createDirectory(directory.resolve("node")), OTHER).resolve("state.json");

        DurableFiles.create(serve(Grant.Kind.WRITE, state).view(state), new byte[] {7});

        assertThat(Inode.of(state).uid()).isEqualTo(OTHER);
    }

    @Test
    void warnsOnlyOfTheDirectoryOfAThirdUser() throws IOException {
        Path shared = own(Files.createDirectory(directory.resolve("shared")), OTHER);
        Path ofCaller = own(Files.createDirectory(directory.resolve("caller")), CALLER.uid());
        KeyWarnings warnings = new KeyWarnings(CALLER);

        assertThat(List.of(
                        shared, shared.resolve("new/key"), link("link", shared).resolve("key")))
                .allSatisfy(key -> assertThat(warnings.foreignDirectory(key)).isPresent());
        assertThat(warnings.foreignDirectory(Files.createDirectory(shared.resolve("empty"))))
                .isPresent();
        assertThat(warnings.foreignDirectory(
                        own(link("of-other", ofCaller), OTHER).resolve("key")))
                .isPresent();
        assertThat(warnings.foreignDirectory(shared.resolve("empty/key"))).isPresent();
        assertThat(warnings.foreignDirectory(ofCaller.resolve("key"))).isEmpty();
        assertThat(warnings.foreignDirectory(directory.resolve("key"))).isEmpty();
    }

    @Test
    void createsListsAndLocksInAnOutputDirectory() throws IOException {
        Path out = directory.resolve("new/home");
        Path given = serve(Grant.Kind.WRITE, out).view(out);

        NewFiles.createDirectory(given.resolve("tls"));
        NewFiles.writeReadable(given.resolve("tls/ca.pem"), "ca");

        try (Stream<Path> files = Files.walk(given)) {
            assertThat(files.map(file -> given.relativize(file).toString())).containsExactly("", "tls", "tls/ca.pem");
        }
        assertThat(Inode.of(out.resolve("tls/ca.pem")).uid()).isEqualTo(CALLER.uid());
        Path lock = given.resolve("lock");
        try (FileChannel first = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileChannel second = FileChannel.open(lock, StandardOpenOption.WRITE)) {
            FileLock held = first.lock();
            assertThat(second.tryLock()).isNull();
            held.release();
            assertThat(second.lock().isValid()).isTrue();
        }
    }

    @Test
    void rotationContinuesOnlyWithTheCallersOwnUnfinishedKey() throws IOException {
        Path backup =
                own(Files.createDirectory(directory.resolve("shared")), OTHER).resolve("key.json");
        Path unfinished = backup.resolveSibling("key.json.c-1.unfinished");
        Path given = serve(Grant.Kind.WRITE_KEY, backup).view(unfinished);

        DurableFiles.replace(given, new byte[] {7});
        assertThat(Files.readAllBytes(given)).containsExactly(7);

        own(unfinished, OTHER);
        assertThatThrownBy(() -> Files.readAllBytes(given)).hasMessageContaining("" + OTHER);
    }

    @Test
    void declinesWhatTheCallerDidNotName() throws IOException {
        Path key = Files.writeString(directory.resolve("key"), "key");
        Path other = Files.writeString(directory.resolve("other"), "other");
        CallerFiles files = serve(Grant.Kind.READ, key);

        assertThat(open(files, key, 0)).isPresent();
        assertThat(open(files, key, FileMessage.WRITES)).isEmpty();
        assertThat(open(files, other, 0)).isEmpty();
        assertThat(open(files, key.resolve("../other"), 0)).isEmpty();
        assertThat(files.ask(FileMessage.of(Verb.DELETE, key.toString(), 0))).isEmpty();
    }

    @Test
    void declinesPathsThatTheOwnerControls() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "text");
        Path home = own(Files.createDirectory(directory.resolve("home")), OWNER);
        Path shared = Files.createDirectory(directory.resolve("shared"));
        Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rwxrwxrwx"));
        CallerFiles files = serve(Grant.Kind.READ_ANY, directory);

        assertThat(open(files, link("of-root", file), 0)).isPresent();
        assertThat(open(files, own(link("of-owner", file), OWNER), 0)).isEmpty();
        assertThat(open(files, link("home/link", file), 0)).isEmpty();
        assertThat(open(files, link("shared/link", file), 0)).isEmpty();
        assertThat(open(files, link("to-home", home).resolve("link"), 0)).isEmpty();
    }

    @Test
    void linkInAHomeDoesNotHideItsOwner() throws IOException {
        Path home = own(Files.createDirectory(directory.resolve("home")), OWNER);
        Path ofRoot = Files.writeString(directory.resolve("raftkms.toml"), "");
        Homes homes = new Homes(CALLER, Optional.empty());

        assertThat(homes.ownerOf(ofRoot)).isEmpty();
        assertThat(List.of(
                        home,
                        home.resolve("missing/raftkms.toml"),
                        link("home/raftkms.toml", ofRoot),
                        own(link("of-caller", home), CALLER.uid()).resolve("raftkms.toml")))
                .allSatisfy(
                        path -> assertThat(homes.ownerOf(path).map(Inode::uid)).contains(OWNER));
        assertThat(homes.ownerAround(home.resolve("secrets/new.key")).map(Inode::uid))
                .contains(OWNER);
    }

    @Test
    void copiesThatTheirOwnerCannotReachAreReadByRoot() throws IOException {
        Path copy = own(Files.createDirectory(directory.resolve("copy")), OWNER);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));

        assertThat(new Homes(CALLER, Optional.empty()).commonOwner(List.of(copy)))
                .isEmpty();
    }

    private Path link(String name, Path target) throws IOException {
        return Files.createSymbolicLink(directory.resolve(name), target);
    }

    private static Path own(Path file, int uid) throws IOException {
        return Files.setAttribute(file, "unix:uid", uid, LinkOption.NOFOLLOW_LINKS);
    }

    private static Optional<FileMessage> open(CallerFiles files, Path file, int flags) throws IOException {
        return files.ask(FileMessage.of(Verb.OPEN, file.toString(), flags));
    }

    private CallerFiles serve(Grant.Kind kind, Path path) throws IOException {
        Pipe asked = Pipe.open();
        Pipe answered = Pipe.open();
        requests = Channels.newOutputStream(asked.sink());
        server = new FutureTask<>(() -> {
            try (OutputStream answers = Channels.newOutputStream(answered.sink())) {
                new FileServer(OWNER, Set.of(OWNER), CALLER, List.of(new Grant(kind, path)))
                        .serve(Channels.newInputStream(asked.source()), answers);
            }
            return null;
        });
        new Thread(server, "file-server").start();
        return new CallerFiles(Channels.newInputStream(answered.source()), requests);
    }
}
