package io.raftkms.signer.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.protocol.files.PrivValidatorKeyFile;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.keys.Softsign;
import io.raftkms.signer.program.Program;
import io.raftkms.signer.signing.keys.KeyFaultException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The commands as an operator runs them. */
class SoftsignCommandTest {
    /** From the public protocol vectors: seed, public key and address belong together. */
    private static final ByteString SEED =
            ByteString.fromHex("9d834d3fcac4ee25536b70e15376febb697861ab573405d8b89290417fd16070");

    private static final String SEED_TEXT = Base64.getEncoder().encodeToString(SEED.toByteArray());
    private static final String PUBLIC_TEXT = "VWpDbxIY0wlC7+eYQg9R3JtqMRuSnFeCV0V9BcX88jA=";
    private static final String ADDRESS = "DC52D5CF8DFD1793D71038B342A29B01AD8A5D63";

    @TempDir
    private Path dir;

    private record Result(int exitCode, String out, String err, Optional<MessageCode> fault) {}

    @Test
    void keygenMakesAPrivateKeyThatShowReads() throws Exception {
        Path file = dir.resolve("consensus.key");

        Result made = run("keygen", file.toString());
        Result shown = run("show", file.toString());

        assertThat(made.exitCode).isZero();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(made.out).contains("wrote a new key to " + file).endsWith(shown.out);
        assertThat(made.out + made.err + shown.out + shown.err).doesNotContain(Files.readString(file));
    }

    /** The file names the type, as the plain one cannot. */
    @ParameterizedTest
    @CsvSource({
        "secp256k1,secp256k1,tendermint/PrivKeySecp256k1",
        "bls12_381,bls12_381,cometbft/PrivKeyBls12_381",
        "ml_dsa_65,mldsa65,cometbft/PrivKeyMlDsa65"
    })
    void keyOfAnotherTypeIsMadeAndImportedAsAPrivValidatorKey(String type, String cosmos, String comet)
            throws Exception {
        Path file = dir.resolve("new.json");
        Path copy = dir.resolve("copy.json");

        Result made = run("keygen", "--algorithm", type, file.toString());
        Result shown = run("show", file.toString());
        Result imported = run("import", file.toString(), copy.toString());

        assertThat(made.out).contains("key_format = \"json\"").endsWith(shown.out);
        assertThat(shown.out).startsWith("type        " + type).contains("/cosmos.crypto." + cosmos + ".PubKey");
        assertThat(imported.out).contains("key_format = \"json\"").endsWith(shown.out);
        assertThat(file).content().contains(comet);
        assertThat(copy).hasSameBinaryContentAs(file);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(copy)))
                .isEqualTo("rw-------");
    }

    @Test
    void secp256k1KeyIsEncryptedAndComesBackUnchanged() throws Exception {
        Path file = dir.resolve("new.json");
        Path out = dir.resolve("encrypted.key");
        run("keygen", "--algorithm", "secp256k1", file.toString());

        Result result =
                run("encrypt", file.toString(), out.toString(), "--passphrase-file=" + passphraseFile("open sesame\n"));

        Path back = dir.resolve("back.json");
        run("decrypt", out.toString(), back.toString(), "--passphrase-file=" + passphraseFile("open sesame\n"));

        assertThat(result.fault).isEmpty();
        assertThat(out).content().contains("ENCRYPTED PRIVATE KEY");
        assertThat(back).hasSameBinaryContentAs(file);
    }

    @Test
    void twoNewKeysDiffer() throws Exception {
        run("keygen", "-t", "consensus", dir.resolve("a").toString());
        run("keygen", dir.resolve("b").toString());

        assertThat(Files.readString(dir.resolve("a"))).isNotEqualTo(Files.readString(dir.resolve("b")));
    }

    @Test
    void keygenNeverOverwrites() throws Exception {
        Path file = Files.writeString(dir.resolve("old"), "old");

        assertThat(run("keygen", file.toString()).fault).contains(MessageCode.FILE_EXISTS);
        assertThat(file).hasContent("old");
    }

    @Test
    void keygenRefusesAccountKeysByName() {
        Path file = dir.resolve("account.key");

        assertThat(run("keygen", "-t", "account", file.toString()).fault).contains(MessageCode.KEY_TYPE_UNSUPPORTED);
        assertThat(file).doesNotExist();
    }

    @Test
    void importTakesTheSeedOutOfAKeyFile() throws Exception {
        Path in = keyFile("rw-------");
        Path out = dir.resolve("out.key");

        Result result = run("import", in.toString(), out.toString());

        assertThat(result.exitCode).isZero();
        assertThat(result.err).isEmpty();
        assertThat(out).hasContent(SEED_TEXT);
        assertThat(result.out)
                .contains(PUBLIC_TEXT)
                .contains(ADDRESS)
                .doesNotContain(SEED_TEXT)
                .doesNotContain(SEED_TEXT.substring(0, 40));
    }

    @Test
    void exportMakesTheKeyFileOfANode() throws Exception {
        Path in = keyFile("rw-------");
        Path soft = dir.resolve("soft.key");
        Path out = dir.resolve("for-the-node.json");
        run("import", in.toString(), soft.toString());

        Result result = run("export", soft.toString(), out.toString());
        Result again = run("export", soft.toString(), out.toString());

        assertThat(result.exitCode).isZero();
        assertThat(result.out).contains(ADDRESS, "chain remove").doesNotContain(SEED_TEXT.substring(0, 40));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(out)))
                .isEqualTo("rw-------");
        try (SecretSeed seed =
                PrivValidatorKeyFile.parse(Files.readAllBytes(out)).secret()) {
            assertThat(seed.copy()).isEqualTo(SEED.toByteArray());
        }
        assertThat(again.fault).contains(MessageCode.FILE_EXISTS);
    }

    @Test
    void importWarnsOfAnInputThatOthersCouldRead() throws Exception {
        Result result = run(
                "import",
                "-f",
                "json",
                keyFile("rw-r--r--").toString(),
                dir.resolve("out").toString());

        assertThat(result.exitCode).isZero();
        assertThat(result.err).startsWith("warning: ").contains("0644").contains("chmod 600");
    }

    @Test
    void importNeverOverwritesAndNamesWhatIsWrong() throws Exception {
        Path in = keyFile("rw-------");
        Path old = Files.writeString(dir.resolve("old"), "old");
        Path damaged = Files.writeString(dir.resolve("damaged"), "{");

        assertThat(run("import", in.toString(), old.toString()).fault).contains(MessageCode.FILE_EXISTS);
        assertThat(run("import", damaged.toString(), dir.resolve("out").toString()).fault)
                .contains(MessageCode.KEY_DAMAGED);
        assertThat(run(
                                "import",
                                dir.resolve("none").toString(),
                                dir.resolve("out").toString())
                        .fault)
                .contains(MessageCode.KEY_MISSING);
        assertThat(old).hasContent("old");
        assertThat(dir.resolve("out")).doesNotExist();
    }

    @Test
    void showPrintsEveryFormOfThePublicKey() throws Exception {
        Result result = run(
                "show", "-f", "json", "--prefix", "osmo", keyFile("rw-------").toString());

        assertThat(result.out)
                .contains(PUBLIC_TEXT)
                .contains("556A436F1218D30942EFE798420F51DC9B6A311B929C578257457D05C5FCF230")
                .contains("{\"@type\":\"/cosmos.crypto.ed25519.PubKey\",\"key\":\"" + PUBLIC_TEXT + "\"}")
                .contains(ADDRESS)
                .contains("osmovalcons1");
    }

    /** A prefix as chains define it, and as it appears in their configurations. */
    @ParameterizedTest
    @CsvSource({
        "did:com:, did:com:valcons1",
        "addr_safro, addr_safrovalcons1",
        "addr_safrovalconspub, addr_safrovalcons1",
        "OSMO, osmovalcons1",
        "osmovalcons, osmovalcons1",
    })
    void showPrintsTheAddressOfEveryChain(String prefix, String address) throws Exception {
        Result result = run("show", "--prefix", prefix, keyFile("rw-------").toString());

        assertThat(result.out).contains(" " + address);
    }

    @Test
    void importTakesHexOnlyWithTheOptionForIt() throws Exception {
        Path in = Files.writeString(dir.resolve("hex"), HexFormat.of().formatHex(SEED.toByteArray()) + "\n");
        Path out = dir.resolve("out.key");

        assertThat(run("import", in.toString(), out.toString()).fault).contains(MessageCode.KEY_DAMAGED);
        assertThat(out).doesNotExist();
        assertThat(run("import", "-f", "hex", in.toString(), out.toString()).out)
                .contains(ADDRESS);
        assertThat(out).hasContent(SEED_TEXT);
    }

    @Test
    void encryptedKeyIsTheSameKeyAfterItIsDecrypted() throws Exception {
        Path in = keyFile("rw-------");
        Path encrypted = dir.resolve("encrypted.key");
        Path out = dir.resolve("out.key");
        String option = "--passphrase-file=" + passphraseFile("open sesame\n");

        Result locked = run("encrypt", in.toString(), encrypted.toString(), option);
        Result opened = run("decrypt", encrypted.toString(), out.toString(), option);

        assertThat(locked.exitCode).isZero();
        assertThat(encrypted).content().contains(PUBLIC_TEXT, "BEGIN ENCRYPTED").doesNotContain(SEED_TEXT);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(encrypted)))
                .isEqualTo("rw-------");
        assertThat(out).hasContent(SEED_TEXT);
        assertThat(locked.out + locked.err + opened.out + opened.err)
                .contains(ADDRESS)
                .doesNotContain(SEED_TEXT, "open sesame");
    }

    @Test
    void encryptAndDecryptNeverOverwriteAndNameWhatIsWrong() throws Exception {
        String in = keyFile("rw-------").toString();
        String old = Files.writeString(dir.resolve("old"), "old").toString();
        String none = dir.resolve("none").toString();
        String passphrase = passphraseFile("open sesame").toString();

        assertThat(run("encrypt", in, old, "--passphrase-file", passphrase).fault)
                .contains(MessageCode.FILE_EXISTS);
        assertThat(run("encrypt", in, none, "--passphrase-file", none).fault)
                .contains(MessageCode.KEY_PASSPHRASE_MISSING);
        assertThat(run("decrypt", in, none, "--passphrase-file", passphrase).fault)
                .contains(MessageCode.KEY_DAMAGED);
        assertThat(Path.of(old)).hasContent("old");
        assertThat(Path.of(none)).doesNotExist();
    }

    @Test
    void newPassphraseIsTypedTwice() throws Exception {
        String in = keyFile("rw-------").toString();
        Path out = dir.resolve("out.key");

        assertThat(encrypt(List.of("open sesame", "open sesam"), in, out)).isEqualTo(12);
        assertThat(encrypt(List.of("open sesame", ""), in, out)).isEqualTo(12);
        assertThat(out).doesNotExist();
        assertThat(encrypt(List.of("open sesame", "open sesame"), in, out)).isZero();
        assertThat(run(
                                "decrypt",
                                out.toString(),
                                dir.resolve("plain").toString(),
                                "--passphrase-file",
                                passphraseFile("open sesame").toString())
                        .exitCode)
                .isZero();
    }

    private static int encrypt(List<String> answers, String in, Path out) {
        Iterator<String> typed = answers.iterator();
        try {
            new Softsign(new SecureRandom(), IllegalArgumentException::new)
                    .encrypt(
                            Path.of(in),
                            out,
                            Optional.empty(),
                            question -> Passphrase.ofTyped(typed.next().toCharArray()));
            return 0;
        } catch (KeyFaultException e) {
            return e.fault().exitCode().code();
        }
    }

    private Path passphraseFile(String text) throws Exception {
        return Files.setPosixFilePermissions(
                Files.writeString(dir.resolve("passphrase"), text), PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void showPrintsJson() throws Exception {
        Path file = keyFile("rw-------");

        Result result = run("show", "-f", "json", "--json", file.toString());

        JsonNode json = new ObjectMapper().readTree(result.out);
        assertThat(json.get("file").stringValue(null)).isEqualTo(file.toString());
        assertThat(json.get("type").stringValue(null)).isEqualTo("ed25519");
        assertThat(json.get("public_key").stringValue(null)).isEqualTo(PUBLIC_TEXT);
        assertThat(json.get("public_key_hex").stringValue(null)).startsWith("556A436F");
        assertThat(json.get("address").stringValue(null)).isEqualTo(ADDRESS);
        assertThat(json.get("consensus_address").stringValue(null)).startsWith("cosmosvalcons1");
    }

    @Test
    void showRefusesAFileThatOthersCanRead() throws Exception {
        assertThat(run("show", "-f", "json", keyFile("rw-r--r--").toString()).fault)
                .contains(MessageCode.KEY_PERMISSIONS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "keygen",
                "keygen -t vote FILE",
                "keygen --prefix Upper FILE",
                "keygen FILE --prefix aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa",
                "import FILE",
                "import -f base64 FILE OUT",
                "show -f yaml FILE",
                "destroy FILE",
            })
    void wrongArgumentsAreUsageErrorsAndLeaveNothingBehind(String line) throws Exception {
        String[] arguments =
                line.replace("FILE", dir.resolve("file").toString()).trim().split(" ");

        Result result = run(line.isEmpty() ? new String[0] : arguments);

        assertThat(result.exitCode).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(result.fault).isEmpty();
        try (var left = Files.list(dir)) {
            assertThat(left).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"keygen --help", "import -h", "encrypt -h", "decrypt -h", "show --help", "--help"})
    void helpIsThere(String line) {
        StringWriter out = new StringWriter();
        CommandLine root = Program.commandLine(Environment.ofProcess());
        root.setOut(new PrintWriter(out));

        int exitCode = root.execute(("softsign " + line).split(" "));

        assertThat(exitCode).isZero();
        assertThat(out.toString()).startsWith("Usage: raftkms softsign");
    }

    private Path keyFile(String mode) throws Exception {
        SecretSeed seed = SecretSeed.copyOf(SEED.toByteArray());
        Path file = dir.resolve("priv_validator_key.json");
        Files.writeString(
                file,
                new String(
                        new PrivValidatorKeyFile(seed.ed25519PublicKey(), seed).encode(), StandardCharsets.US_ASCII));
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    }

    private static Result run(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        MessageCode[] fault = new MessageCode[1];
        CommandLine commands = Program.commandLine(Environment.ofProcess(), "softsign")
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .setExecutionExceptionHandler((e, command, parsed) -> {
                    fault[0] = ((KeyFaultException) e).fault();
                    return 12;
                });
        int exitCode = commands.execute(
                Stream.concat(Stream.of("softsign"), Stream.of(arguments)).toArray(String[]::new));
        return new Result(exitCode, out.toString(), err.toString(), Optional.ofNullable(fault[0]));
    }
}
