package io.raftkms.signer.marks.origin;

import io.raftkms.signer.admin.api.ChainKey;
import io.raftkms.signer.io.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;

/**
 * Says in a home that its cluster takes over keys from another one, whose marks are in a file that was made with the
 * home. Older programs ignore the file.
 *
 * @param format version of the file, 1
 * @param note for whoever opens the file
 * @param madeBy {@link #RECOVER} or {@link #GROW}
 * @param clusterId the cluster that the home belongs to
 * @param keys the keys that the other cluster had
 */
public record HomeOrigin(int format, String note, String madeBy, String clusterId, List<ChainKey> keys) {
    public static final String FILE = "origin.json";
    /** Made by {@code raftkms cluster recover}: {@code state recover} hands the keys over. */
    public static final String RECOVER = "cluster recover";
    /** Made from a single member, by a command of releases up to 0.3.1. */
    public static final String GROW = "cluster grow";

    private static final int FORMAT = 1;

    public HomeOrigin {
        keys = List.copyOf(keys);
    }

    public static HomeOrigin of(String madeBy, String clusterId, List<ChainKey> keys) {
        return new HomeOrigin(
                FORMAT,
                "These keys signed in another cluster. This one takes them over only with the marks from there.",
                madeBy,
                clusterId,
                keys);
    }

    /** The file's content. */
    public String text() {
        return text(this);
    }

    static String text(Object content) {
        return Json.LENIENT.writerWithDefaultPrettyPrinter().writeValueAsString(content) + "\n";
    }

    /**
     * Reads the file of a home; empty if it has none.
     *
     * @throws IOException also if the file is damaged
     */
    public static Optional<HomeOrigin> in(Path home) throws IOException {
        return read(home.resolve(FILE), HomeOrigin.class);
    }

    static <T> Optional<T> read(Path file, Class<T> type) throws IOException {
        try {
            return Optional.of(Json.LENIENT.readValue(Files.readAllBytes(file), type));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (JacksonException | IllegalArgumentException _) {
            throw new IOException("it is damaged");
        }
    }
}
