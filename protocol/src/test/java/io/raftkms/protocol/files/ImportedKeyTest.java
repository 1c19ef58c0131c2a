package io.raftkms.protocol.files;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.charset.Charset;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One key in every form in which operators keep it, and files that they confuse with it. */
class ImportedKeyTest {
    private static final byte[] FILE = Vectors.read("statefiles/empty/priv_validator_key.json");
    private static final String VALUE = Vectors.json(FILE).at("/priv_key/value").stringValue(null);
    private static final byte[] BOTH = Base64.getDecoder().decode(VALUE);
    private static final String HEX = HexFormat.of().formatHex(BOTH);
    private static final byte[] SEED = HexFormat.of().parseHex(HEX.substring(0, 64));
    private static final String SEED_TEXT = Base64.getEncoder().encodeToString(SEED);

    static Stream<String> certainForms() {
        return Stream.of(
                new String(FILE, UTF_8),
                SEED_TEXT,
                VALUE,
                '"' + VALUE + '"',
                VALUE.substring(0, 64) + "\n" + VALUE.substring(64) + "\n",
                HEX,
                HEX.toUpperCase(Locale.ROOT) + "\r\n");
    }

    @ParameterizedTest
    @MethodSource("certainForms")
    void acceptsEveryFormThatIsCertainlyAPrivateKey(String text) throws Exception {
        assertThat(ImportedKey.parse(text.getBytes(UTF_8), false).copy()).isEqualTo(SEED);
    }

    static Stream<byte[]> savedByEditors() {
        return certainForms()
                .flatMap(text -> Stream.of(
                        ("\uFEFF" + text).getBytes(UTF_8),
                        ("\uFEFF" + text).getBytes(UTF_16LE),
                        ("\uFEFF" + text).getBytes(UTF_16BE),
                        ("\n" + text.replace("\n", "\r\n") + " \t\r\n").getBytes(UTF_8)));
    }

    @ParameterizedTest
    @MethodSource("savedByEditors")
    void acceptsFilesSavedByEditorsOfOtherSystems(byte[] content) throws Exception {
        assertThat(ImportedKey.parse(content, false).copy()).isEqualTo(SEED);
    }

    @Test
    void namesUtf16WithoutAMarkAsTheCause() {
        for (Charset charset : List.of(UTF_16LE, UTF_16BE)) {
            assertThat(refusal(SEED_TEXT.getBytes(charset)))
                    .hasMessageContaining("UTF-16 without a byte order mark")
                    .hasMessageNotContaining(SEED_TEXT);
        }
    }

    /** A member reads its own key file with the same tolerance, but accepts only one form. */
    @Test
    void softsignKeyFileMayComeFromAnyEditor() throws Exception {
        for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            byte[] content = ("\uFEFF\"" + SEED_TEXT + "\"\r\n").getBytes(charset);

            assertThat(SoftsignKey.parse(SoftsignFormat.BASE64, content).copy()).isEqualTo(SEED);
            assertThat(IdentityKeyText.parse(content).copy()).isEqualTo(SEED);
        }
    }

    @Test
    void acceptsHexadecimalDigitsOnlyIfConfirmedAsAPrivateKey() throws Exception {
        byte[] text = HEX.substring(0, 64).getBytes(UTF_8);

        FileFormatException e = refusal(text);

        assertThat(e.acceptingCommand()).contains("softsign import -f hex");
        assertThat(e).hasMessageContainingAll("hexadecimal", "32 bytes", "public key");
        assertThat(ImportedKey.parse(text, true).copy()).isEqualTo(SEED);
    }

    @Test
    void refusesASeedWithAnotherPublicKey() {
        String other = HEX.substring(0, 127) + (HEX.endsWith("0") ? "1" : "0");

        assertThat(refusal(other.getBytes(UTF_8)).problem()).isEqualTo(FileProblem.UNSUPPORTED_KEY);
        assertThat(catchThrowableOfType(
                        FileFormatException.class, () -> ImportedKey.parse(other.getBytes(UTF_8), true)))
                .hasMessageContainingAll("hexadecimal", "64 bytes");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-----BEGIN TENDERMINT PRIVATE KEY-----\\nAAAA|PEM text",
                "0xaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa|Ethereum keys",
                "abandon abandon abandon abandon abandon abandon\\nabandon abandon abandon abandon abandon about|mnemonic",
                "cosmosvalconspub1zcjduepqf6kaq98x2kz4njrt5w24quz468e24pqevd0tk6ghzh2mhur0lexqvhgp4g|a public key in bech32",
                "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA|43 characters",
                "zzzzzzzz|base64 of 6 bytes",
                "286B1F1DFDCDA19199D82B3FF82A99CCA39DAF7F|20 bytes",
                "\\u0001\\u0002|binary data",
                "key: none|not base64",
                "# mine\\n{\"priv_key\": 1}|not JSON (line 1, column 1)",
                "{\"priv_key\":{\"type\":\"tendermint/PrivKeyEd25519\",\"value\":\"AAAA\"}}|a node_key.json",
                "{\"height\":\"1\",\"round\":0,\"step\":3}|state file",
                "{\"@type\":\"/cosmos.crypto.ed25519.PubKey\",\"key\":\"AAAA\"}|a public key",
            })
    void namesWhatIsTakenForAKey(String text, String says) {
        String content = text.replace("\\n", "\n").replace("\\u0001\\u0002", "\u0001\u0002");

        assertThat(refusal(content.getBytes(UTF_8))).hasMessageContaining(says);
    }

    /**
     * The error names the command that accepts the file, if there is one. It never does so for the identity of a
     * connection, which is validator's key.
     */
    @Test
    void keyFileOfAnotherFormNamesTheCommandThatTakesIt() {
        for (String text : List.of(new String(FILE, UTF_8), VALUE, HEX)) {
            byte[] content = text.getBytes(UTF_8);

            FileFormatException e = catchThrowableOfType(
                    FileFormatException.class, () -> SoftsignKey.parse(SoftsignFormat.BASE64, content));
            FileFormatException identity =
                    catchThrowableOfType(FileFormatException.class, () -> IdentityKeyText.parse(content));

            assertThat(e.acceptingCommand()).contains("softsign import");
            assertThat(identity.acceptingCommand()).isEmpty();
            assertThat(identity).hasMessageContaining("validator's key").hasMessageNotContaining("import");
        }
    }

    @Test
    void softsignKeyFileReadAsJsonNamesTheFormatThatReadsIt() {
        FileFormatException e = catchThrowableOfType(
                FileFormatException.class, () -> SoftsignKey.parse(SoftsignFormat.JSON, SEED_TEXT.getBytes(UTF_8)));

        assertThat(e).hasMessageContaining("key_format = \"base64\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s!", "0x%s", "%s%s", "-----BEGIN %s", "%s pub1", "{%s"})
    void noErrorRepeatsASecret(String around) {
        for (String secret : List.of(VALUE, HEX, SEED_TEXT, HEX.substring(0, 64))) {
            String text = around.replace("%s", secret);

            assertThat(refusal(text.getBytes(UTF_8)).toString()).doesNotContain(secret.substring(0, 12));
        }
    }

    private static FileFormatException refusal(byte[] content) {
        return catchThrowableOfType(FileFormatException.class, () -> ImportedKey.parse(content, false));
    }
}
