package io.raftkms.signer.io;

import io.raftkms.consensus.storage.SavedFile;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.protocol.files.SavedText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.security.KeyStoreException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trusts the CAs of the host on which the program runs. Java's default would not do: in a native program, it is a copy of
 * the build machine's store.
 *
 * <p>The store is one bundle and some directories of PEM files. {@code SSL_CERT_FILE} replaces the bundle and {@code
 * SSL_CERT_DIR} the directories, as in OpenSSL. Nothing is read before the first handshake, and the store is read again at a
 * handshake after any of its files has changed. Thread-safe.
 */
final class HostTrust extends X509ExtendedTrustManager {
    /** Debian and Alpine; RHEL before version 10; RHEL; SUSE; Alpine's base system and the BSDs. */
    private static final List<String> BUNDLES = List.of(
            "etc/ssl/certs/ca-certificates.crt",
            "etc/pki/tls/certs/ca-bundle.crt",
            "etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
            "etc/ssl/ca-bundle.pem",
            "etc/ssl/cert.pem");

    private static final String DIRECTORY = "etc/ssl/certs";

    /** The usual bundles have about 200 KB. */
    private static final int MOST_BYTES = 8 * 1024 * 1024;

    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*+-----END CERTIFICATE-----");

    private final Supplier<List<Path>> locations;
    private final boolean withJavaStore;
    private final ExtraAuthorities extra;

    private Set<StoreFile> loaded = Set.of();
    private X509ExtendedTrustManager trust;

    private record StoreFile(Path path, Object inode, FileTime modified, long bytes) {}

    /**
     * @param locations the store's files and directories
     * @param withJavaStore whether the CAs of the Java runtime count too
     */
    HostTrust(Supplier<List<Path>> locations, boolean withJavaStore) {
        this(locations, withJavaStore, ExtraAuthorities.NONE);
    }

    private HostTrust(Supplier<List<Path>> locations, boolean withJavaStore, ExtraAuthorities extra) {
        this.extra = extra;
        this.locations = locations;
        this.withJavaStore = withJavaStore;
    }

    /** A JVM's own store belongs to the host. A store that the operator names to Java is the only one, as usual in Java. */
    static HostTrust ofProcess() {
        String named = System.getProperty("javax.net.ssl.trustStore");
        boolean onJvm = System.getProperty("org.graalvm.nativeimage.imagecode") == null;
        return named == null
                ? new HostTrust(() -> places(Path.of("/"), System.getenv()), onJvm)
                // Java falls back to its own store if the named one is missing.
                : new HostTrust(() -> List.of(Path.of(named)), onJvm || Files.isReadable(Path.of(named)));
    }

    /** Trusts these CAs too, even if the host has none. */
    HostTrust and(ExtraAuthorities more) {
        return more.equals(ExtraAuthorities.NONE) ? this : new HostTrust(locations, withJavaStore, extra.and(more));
    }

    private synchronized X509ExtendedTrustManager current() throws CertificateException {
        List<Path> places = locations.get();
        Set<StoreFile> files = places.stream()
                .flatMap(HostTrust::entries)
                .flatMap(HostTrust::readable)
                .collect(Collectors.toSet());
        if (trust == null || !files.equals(loaded)) {
            Set<X509Certificate> authorities = new HashSet<>(javaAuthorities());
            authorities.addAll(extra.certificates());
            // Most certificates are in the bundle, and twice in the directory.
            files.stream()
                    .flatMap(HostTrust::blocks)
                    .distinct()
                    .flatMap(HostTrust::parsed)
                    .forEach(authorities::add);
            if (authorities.isEmpty()) {
                throw new NoTrustStoreException(places);
            }
            trust = ClientTls.trusting(authorities);
            loaded = files;
        }
        return trust;
    }

    /** @param root of the file system */
    static List<Path> places(Path root, Map<String, String> environment) {
        Path bundle = variable(environment, "SSL_CERT_FILE")
                .map(Path::of)
                .or(() -> BUNDLES.stream()
                        .map(root::resolve)
                        .filter(Files::isReadable)
                        .findFirst())
                .orElseGet(() -> root.resolve(BUNDLES.get(0)));
        Stream<Path> directories = variable(environment, "SSL_CERT_DIR")
                .map(list -> Stream.of(list.split(":", -1))
                        .filter(name -> !name.isEmpty())
                        .map(Path::of))
                .orElseGet(() -> Stream.of(root.resolve(DIRECTORY)));
        return Stream.concat(Stream.of(bundle), directories).distinct().toList();
    }

    private static Optional<String> variable(Map<String, String> environment, String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
    }

    private List<X509Certificate> javaAuthorities() {
        try {
            return withJavaStore ? List.of(ClientTls.pkix(null).getAcceptedIssuers()) : List.of();
        } catch (KeyStoreException damaged) {
            return List.of();
        }
    }

    private static Stream<Path> entries(Path place) {
        try (Stream<Path> entries = Files.isDirectory(place) ? Files.list(place) : Stream.of(place)) {
            return entries.toList().stream();
        } catch (IOException | UncheckedIOException unreadable) {
            return Stream.empty();
        }
    }

    private static Stream<StoreFile> readable(Path path) {
        try {
            BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
            return file.isRegularFile() && file.size() <= MOST_BYTES && Files.isReadable(path)
                    ? Stream.of(new StoreFile(path, file.fileKey(), file.lastModifiedTime(), file.size()))
                    : Stream.empty();
        } catch (IOException missing) {
            return Stream.empty();
        }
    }

    private static Stream<String> blocks(StoreFile file) {
        try {
            String pem = SavedText.lenientText(SavedFile.bytes(file.path(), MOST_BYTES));
            return CERTIFICATE.matcher(pem).results().map(MatchResult::group);
        } catch (IOException removed) {
            return Stream.empty();
        }
    }

    /** A certificate that Java cannot read must not make the others unusable. */
    private static Stream<X509Certificate> parsed(String pem) {
        try {
            return PemFiles.certificatesIn(pem.getBytes(StandardCharsets.UTF_8)).stream();
        } catch (IllegalArgumentException damaged) {
            return Stream.empty();
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        current().checkServerTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        current().checkServerTrusted(chain, type, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        current().checkServerTrusted(chain, type, engine);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw new CertificateException("the host's CAs are used only to verify servers");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        try {
            return current().getAcceptedIssuers();
        } catch (CertificateException none) {
            return new X509Certificate[0];
        }
    }
}
