package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.lifecycle.SecretSearch;
import io.raftkms.signer.admin.calls.AdminRoute;
import java.io.Closeable;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Searches every file below a history's directory for its keys, shares and passphrases. That directory has the homes,
 * the members' logs, the output of all commands, the bundles, the temporary directory, and the answers of the routes.
 *
 * <p>A member's key file may hold its own key, and a share file the shares of its own index. An encrypted file may hold
 * no secret. The operator's own files are not searched.
 */
@NullMarked
final class Leaks implements Shell.Observer {
    /** The directory for what the operator writes, or tells a command to write. */
    static final String OWN = "own";

    /** What the steps of a history write: keys, their backups, a passphrase, and the keys that {@link GivenKeys} checks. */
    private static final Pattern OPERATORS = Pattern.compile(
            OWN
                    + "/.*|\\w+/\\d+-key\\.json|\\d+-(backups/[\\w-]+\\.json|keys\\.pass|combined\\.json|exported\\.json|plain)");

    private static final Pattern STORED = Pattern.compile(".*/(pushed-keys|secrets)/[0-9A-F]{40}\\.(key|share)");

    /** The routes that {@link AdminRoute} does not list, without the constant files of the web UI. */
    private static final List<String> PAGES =
            List.of("/", "/metrics", "/healthz", "/healthz/cluster", "/healthz/member", "/readyz");

    private final Path directory;
    private final Path answers;
    private final SecretSearch search = new SecretSearch();
    private final Set<String> known = new HashSet<>();
    private final Set<String> found = new TreeSet<>();

    Leaks(Path directory) {
        this.directory = directory;
        answers = directory.resolve("answers.txt");
    }

    void addPassphrase(String passphrase) {
        search.forText("passphrase", passphrase);
    }

    /** Records the replies that a command gets. Afterward, learns the shares, because the next command may replace them. */
    @Override
    public Closeable watch(Optional<Member> member) throws IOException {
        Optional<Path> socket = member.filter(Member::isAlive)
                .map(alive -> alive.data().resolve("admin.sock"))
                .filter(Files::exists);
        if (socket.isEmpty()) {
            return this::learn;
        }
        OutputStream replies = new FileOutputStream(answers.toFile(), true);
        Closeable tap = SocketTap.recording(socket.get(), replies);
        return () -> {
            tap.close();
            replies.close();
            learn();
        };
    }

    private void learn() throws IOException {
        for (Path file : files()) {
            String name = file.getFileName().toString();
            if (name.matches("\\d+-key\\.json") && known.add(file.toString())) {
                search.forKey("key " + ConsensusKey.read(file).address() + " ", file);
            } else if (name.matches("[0-9A-F]{40}\\.share|share-\\d\\.json")) {
                learnShares(file);
            }
        }
    }

    private void learnShares(Path file) throws IOException {
        // A member can replace its file at any moment.
        Path copy = directory.resolve(OWN).resolve("copy-of-share");
        try {
            Files.write(copy, Files.readAllBytes(file));
        } catch (NoSuchFileException deletedMeanwhile) {
            return;
        }
        JsonNode json = new ObjectMapper().readTree(copy.toFile());
        if (json.has("secret") && !json.has("salt") && known.add(json.toString())) {
            search.forShare(shareName(json), copy);
        }
    }

    private static String shareName(JsonNode file) {
        return "share " + file.path("index") + " of " + file.path("public_key").asString();
    }

    /** Keeps a member's answers to every GET. */
    void readRoutes(Member member) throws IOException, InterruptedException {
        List<String> routes = new ArrayList<>(PAGES);
        routes.addAll(routes("GET"));
        for (String route : routes) {
            keep(route, member.answersTo(route));
        }
    }

    /** Keeps a member's answers to an empty request on every POST route. Some of these requests change the cluster. */
    void postToRoutes(Member member) throws IOException {
        for (String route : routes("POST")) {
            keep(route, member.answerOnSocket("POST " + route, "{}"));
        }
    }

    private static List<String> routes(String method) {
        return AdminRoute.ALL.stream()
                .filter(route -> route.method().name().equals(method))
                .map(AdminRoute::path)
                .toList();
    }

    private void keep(String route, String answer) throws IOException {
        Files.writeString(
                answers, "\n==== " + route + "\n" + answer, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Searches all files, and returns the leaks of this search and of all earlier ones. */
    Set<String> search() throws IOException {
        learn();
        for (Path file : files()) {
            String name = directory.relativize(file).toString();
            if (OPERATORS.matcher(name).matches() || isBeingRenamed(file)) {
                continue;
            }
            try {
                for (String secret : search.in(file)) {
                    if (!isMeantFor(file, secret)) {
                        found.add(name + ": " + secret);
                    }
                }
            } catch (NoSuchFileException deletedMeanwhile) {
                continue;
            }
        }
        return new TreeSet<>(found);
    }

    /** A member writes a key file under another name first. Such a file is a leak only if it stays. */
    private static boolean isBeingRenamed(Path file) {
        return Objects.requireNonNull(file.getParent()).endsWith("pushed-keys")
                && file.getFileName().toString().startsWith(".new-")
                && Patience.within(Patience.SHORT, () -> !Files.exists(file));
    }

    private static boolean isMeantFor(Path file, String secret) throws IOException {
        if (!STORED.matcher(file.toString()).matches()) {
            return false;
        }
        String name = file.getFileName().toString();
        if (name.endsWith(".key")) {
            return secret.equals("key " + name.replace(".key", "") + " seed in base64")
                    && !Files.readString(file).contains("ENCRYPTED");
        }
        JsonNode json = new ObjectMapper().readTree(Files.readAllBytes(file));
        return secret.equals(shareName(json) + " in base64") && !json.has("salt");
    }

    /** All regular files. The members create and delete files meanwhile. */
    List<Path> files() throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile()) {
                    files.add(file);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }
        });
        return files;
    }
}
