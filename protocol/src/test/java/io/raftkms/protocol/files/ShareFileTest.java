package io.raftkms.protocol.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ShareFileTest {
    private final SecureRandom random = new SecureRandom();
    private final KeyShare share = Shares.split(new byte[32], 2, 3, random).get(1);

    private static Passphrase typed(String text) {
        return Passphrase.ofTyped(text.toCharArray()).orElseThrow();
    }

    private String text(Optional<ShareLock> lock) {
        return new String(
                ShareFile.of(share.publicKey(), 2, List.of(share), lock, random).encode(), StandardCharsets.UTF_8);
    }

    private static ShareFile parse(String text) throws FileFormatException {
        return ShareFile.parse(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void opensOnlyWithItsPassphrase() throws FileFormatException {
        ShareFile file = parse(text(Optional.of(ShareLock.random(typed("right"), random))));
        ByteString salt = file.salt().orElseThrow();

        assertThat(file.shares(Optional.of(new ShareLock(typed("right"), salt))))
                .singleElement()
                .satisfies(read -> assertThat(read.value()).isEqualTo(share.value()));
        assertThatThrownBy(() -> file.shares(Optional.of(new ShareLock(typed("wrong"), salt))))
                .isInstanceOfSatisfying(
                        FileFormatException.class,
                        e -> assertThat(e.problem()).isEqualTo(FileProblem.WRONG_PASSPHRASE));
    }

    @ParameterizedTest
    @CsvSource({
        "'\"index\": 2','\"index\": 3'",
        "'\"threshold\": 2','\"threshold\": 3'",
        "'\"secret\": \"A','\"secret\": \"B'"
    })
    void noticesEveryChange(String from, String to) throws FileFormatException {
        ShareFile changed = parse(text(Optional.empty()).replace(from, to));

        assertThatThrownBy(() -> changed.shares(Optional.empty())).hasMessageContaining("modified");
    }

    @ParameterizedTest
    @ValueSource(strings = {"version-1.json", "version-1-encrypted.json"})
    void opensAStoredFile(String name) throws FileFormatException, IOException {
        ShareFile file;
        try (InputStream in = getClass().getResourceAsStream("/shares/" + name)) {
            file = ShareFile.parse(in.readAllBytes());
        }

        assertThat(file.shares(file.salt().map(salt -> new ShareLock(typed("open sesame"), salt))))
                .singleElement()
                .satisfies(read -> {
                    assertThat(read.publicKey().hex())
                            .isEqualTo("4d5ca883dd54046b4c0cc09a3c1e81fdf19518ffe85cb774d52ec8564594b201");
                    assertThat(List.of(read.threshold(), read.index(), (int) read.generation()))
                            .containsExactly(2, 1, 1);
                    assertThat(read.value())
                            .asBase64Encoded()
                            .isEqualTo("qX5ie5zi3Z8/Km0iXeP9BL7YIMT5ldDiOz3EvCDB7Qk=");
                });
    }

    @Test
    void hasVersion2OnlyWhileItsGenerationsHaveDifferentThresholds() throws FileFormatException {
        KeyShare next = KeyShare.of(share.publicKey(), 3, share.index(), 2, share.value());

        ShareFile both =
                ShareFile.parse(ShareFile.of(share.publicKey(), 3, List.of(next, share), Optional.empty(), random)
                        .encode());

        assertThat(both.version()).isEqualTo(2);
        assertThat(both.shares(Optional.empty()))
                .extracting(KeyShare::threshold)
                .containsExactly(3, 2);
        assertThat(ShareFile.of(share.publicKey(), 3, List.of(next), Optional.empty(), random)
                        .version())
                .isEqualTo(1);
    }

    @Test
    void mayHaveNoShare() throws FileFormatException {
        ShareFile empty = ShareFile.parse(ShareFile.of(share.publicKey(), 2, List.of(), Optional.empty(), random)
                .encode());

        assertThat(empty.index()).isZero();
        assertThat(empty.shares(Optional.empty())).isEmpty();
    }

    @Test
    void refusesANewerVersion() {
        assertThatThrownBy(() -> parse(text(Optional.empty()).replace("\"version\": 1", "\"version\": 3")))
                .hasMessageContaining("a newer raftkms");
    }
}
