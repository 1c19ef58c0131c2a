package io.raftkms.consensus.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RevokedCertificatesTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "f3a9c\n",
                "0F3A9C",
                "0f:3a:9c",
                "00:0F:3A:9C",
                "  f3a9c\t# a, stolen # 12",
                "f3a9c#12",
                "\uFEFF# 12\r\n\r\nf3a9c\u00A0\r\nf3a9c\r\n"
            })
    void readsOneSerialNumberInEveryForm(String text) throws Exception {
        assertThat(read(text)).containsExactly("f3a9c");
    }

    @Test
    void readsTheShortestAndTheLongestSerialNumbers() throws Exception {
        assertThat(read("1\n" + "e".repeat(40) + "\n" + "ff:".repeat(19) + "ff\n"))
                .containsExactly("1", "e".repeat(40), "f".repeat(40));
    }

    @Test
    void revokesNothingWithoutAFileOrWithOnlyComments() throws Exception {
        assertThat(RevokedCertificates.readNextTo(directory.resolve("ca.pem")).serials())
                .isEmpty();
        assertThat(read("\n#\n  # 5f3a9c\n")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a 5f3a9c",
                "a: 5f3a9c",
                "a:5f3a9c",
                "a:5f:3a:9c",
                "5f 3a 9c",
                "5f\u00A03a\u00A09c",
                "5f3a9c stolen",
                "5f3a9c 71d24b",
                "5f3a9c,71d24b",
                "5f3a9c:71d24b",
                "5f:3a:",
                ":",
                "0x5f3a9c",
                "-5f3a9c",
                "serial=5F3A9C",
                "12345678901234567890123456789012345678901"
            })
    void refusesAnyOtherLineAndNamesFileLineAndFormat(String line) {
        assertThatThrownBy(() -> read("# lost\r\n\r\n12\r\n" + line + "\r\n"))
                .isInstanceOfSatisfying(
                        MemberFaultException.class, e -> assertThat(e.fault()).isEqualTo(MessageCode.TLS_INVALID))
                .hasMessageContainingAll(
                        directory.resolve("revoked.txt") + ", line 4", "one hexadecimal serial number", "#");
    }

    private List<String> read(String text) throws IOException, MemberFaultException {
        Files.writeString(directory.resolve("revoked.txt"), text);
        return RevokedCertificates.readNextTo(directory.resolve("ca.pem")).hexSerialNumbers();
    }
}
