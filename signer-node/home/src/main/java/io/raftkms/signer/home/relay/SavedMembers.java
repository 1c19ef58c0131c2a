package io.raftkms.signer.home.relay;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.signer.admin.api.AdminJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members that the relay has learnt of, in {@code members.json} of its home. The file can be lost, or the home
 * read-only: the next start then begins with the members in relay.toml.
 *
 * @param writing writes the file, so that no request waits for the disk
 */
@NullMarked
public record SavedMembers(Path file, Executor writing) {
    private static final Logger LOG = LoggerFactory.getLogger(SavedMembers.class);

    /** The content of the file. */
    record Content(List<String> members) {}

    public Optional<List<SocketAddressText>> read() {
        try {
            return Optional.of(parse(Files.readAllBytes(file)));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("using the members in relay.toml, because {} cannot be used: {}", file, PlainCause.of(e));
            return Optional.empty();
        }
    }

    /** @throws IllegalArgumentException if the bytes are no list of members */
    static List<SocketAddressText> parse(byte[] bytes) {
        Content content = AdminJson.read(bytes, Content.class);
        if (content == null || content.members() == null || content.members().isEmpty()) {
            throw new IllegalArgumentException("it lists no members");
        }
        return content.members().stream()
                .map(text -> SocketAddressText.parse(String.valueOf(text))
                        .orElseThrow(
                                () -> new IllegalArgumentException("a member address is not in the form host:port")))
                .toList();
    }

    public void write(List<SocketAddressText> members) {
        Content content =
                new Content(members.stream().map(SocketAddressText::toString).toList());
        writing.execute(() -> {
            try {
                DurableFiles.replace(file, AdminJson.bytes(content));
            } catch (IOException e) {
                LOG.warn("cannot write {}; list the members in relay.toml instead: {}", file, PlainCause.of(e));
            }
        });
    }
}
