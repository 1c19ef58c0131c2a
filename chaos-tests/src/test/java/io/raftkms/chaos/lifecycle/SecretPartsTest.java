package io.raftkms.chaos.lifecycle;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class SecretPartsTest {
    private final byte[] secret = random(1);
    private final SecretParts search = new SecretParts();

    SecretPartsTest() {
        search.add("key", secret);
    }

    @Test
    void findsEveryPartOfEightBytes() {
        for (int at = 0; at + 8 <= secret.length; at++) {
            byte[] part = Arrays.copyOfRange(secret, at, at + 8);
            String unsigned = IntStream.range(0, part.length)
                    .mapToObj(index -> String.valueOf(Byte.toUnsignedInt(part[index])))
                    .collect(Collectors.joining(",\n  "));

            assertThat(search.in(part)).containsExactly("key as bytes");
            assertThat(in(HexFormat.of().formatHex(part))).containsExactly("key in hex");
            assertThat(in(HexFormat.of().withUpperCase().formatHex(part))).containsExactly("key in hex");
            assertThat(in(HexFormat.ofDelimiter(":").formatHex(part))).containsExactly("key in hex");
            assertThat(in(Base64.getEncoder().encodeToString(part))).containsExactly("key in base64");
            assertThat(in(Base64.getUrlEncoder().encodeToString(part))).containsExactly("key in base64");
            assertThat(in(Arrays.toString(part))).containsExactly("key as a list of numbers");
            assertThat(in(unsigned)).containsExactly("key as a list of numbers");
        }
    }

    @Test
    void findsBase64AtEachAlignment() {
        for (String before : Set.of("", "a", "ab")) {
            byte[] content = (before + new String(secret, ISO_8859_1) + "after").getBytes(ISO_8859_1);

            assertThat(search.in(Base64.getEncoder().encode(content))).containsExactly("key in base64");
        }
    }

    @Test
    void findsANumberAndTheEncodedTextOfAKeyFile() {
        byte[] file = Base64.getEncoder().encode(secret);

        assertThat(in(new BigInteger(1, secret).toString())).containsExactly("key as a number");
        assertThat(search.in(Base64.getEncoder().encode(file))).containsExactly("key in base64 of base64");
        assertThat(in(HexFormat.of().formatHex(file))).containsExactly("key in hex of base64");
        assertThat(in(Arrays.toString(file))).containsExactly("key as a list of numbers");
    }

    @Test
    void ignoresAnotherSecret() {
        byte[] other = random(2);

        assertThat(in(HexFormat.of().formatHex(other)
                        + Base64.getEncoder().encodeToString(other)
                        + Arrays.toString(other)))
                .isEmpty();
    }

    private Set<String> in(String text) {
        return search.in(("token '" + text + "'").getBytes(ISO_8859_1));
    }

    private static byte[] random(long seed) {
        byte[] bytes = new byte[32];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }
}
