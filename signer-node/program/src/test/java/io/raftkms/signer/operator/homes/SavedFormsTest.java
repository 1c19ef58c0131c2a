package io.raftkms.signer.operator.homes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.consensus.tls.TlsDoor;
import io.raftkms.protocol.files.EncryptedKeyFile;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.ImportedKey;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.protocol.files.PrivValidatorKeyFile;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.SoftsignFormat;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.RecoveryFile;
import io.raftkms.signer.config.ChainsFile;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.config.TmkmsFile;
import io.raftkms.signer.home.audit.AuditAnchor;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.marks.export.Bundle;
import io.raftkms.signer.marks.export.SignedBundle;
import io.raftkms.signer.operator.keys.HorcruxConfiguration;
import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.program.PipedInput;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SecretFormat;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each kind of file means the same in each form in which Windows, editors, terminals and mail programs hand it on. */
class SavedFormsTest {
    private static final String CORPUS = "/io/raftkms/signer/fuzz/DecodersFuzzTestInputs/";

    /** Every kind of file survives these. */
    private static final List<Form> ENCODED = List.of(
            form("CRLF", SavedFormsTest::crlf),
            form("CR", text -> text.replace('\n', '\r')),
            form("no last line end", String::stripTrailing),
            form("byte order mark", text -> "\uFEFF" + text),
            form("byte order mark and CRLF", text -> "\uFEFF" + crlf(text)),
            new Form("UTF-16LE", text -> "\uFEFF" + crlf(text), UTF_16LE),
            new Form("UTF-16BE", text -> "\uFEFF" + crlf(text), UTF_16BE));

    private static final List<Form> UNMARKED = List.of(
            new Form("UTF-16LE without a mark", text -> text, UTF_16LE),
            new Form("UTF-16BE without a mark", text -> text, UTF_16BE));

    /** Blanks count only in a passphrase. */
    private static final List<Form> SPACED = with(
            ENCODED,
            form("trailing blanks", eachLine("%s  \t")),
            form("indented", eachLine("    %s")),
            form("blank lines", eachLine("\n%s\n")));

    private static final List<Form> LISTED = with(SPACED, form("no-break spaces", text -> text.replace(' ', '\u00A0')));

    private static final List<Form> MAILED = with(
            SPACED,
            form("quoted", eachLine("> %s")),
            form("indented by no-break spaces", eachLine("\u00A0\u00A0%s")),
            form("one line", text -> text.replace('\n', ' ')));

    private static final List<Form> PASTED = with(
            SPACED,
            form("indented by no-break spaces", eachLine("\u00A0\u00A0%s")),
            form("prompt above", text -> "ops@admin:~$ cat the-file\n" + text + "ops@admin:~$ "),
            form("fenced", text -> "```\n" + text + "```\n"));

    /** PEM that is no longer PEM. */
    private static final List<Form> MANGLED = with(
            UNMARKED,
            new Form("comment in Latin-1", text -> "# J\u00fcrgen\n" + text, ISO_8859_1),
            form("quoted", eachLine("> %s")),
            form("one line", text -> text.replace('\n', ' ')),
            form("escaped", text -> text.replace("\n", "\\n")),
            form("long dashes", text -> text.replace("--", "\u2014")));

    @TempDir
    private static Path directory;

    private static String twoAuthorities;

    private record Form(String name, UnaryOperator<String> change, Charset encoding) {
        byte[] of(String text) {
            return change.apply(text).getBytes(encoding);
        }
    }

    private interface Reader {
        Object read(Path file) throws Exception;
    }

    private record Kind(String name, String file, String text, List<Form> forms, Reader reader) {
        @Override
        public String toString() {
            return name;
        }
    }

    @BeforeAll
    static void createACluster() throws IOException {
        run("cluster init --chain-id c --member a=kms-a.example --member b=kms-b.example --member c=kms-c.example"
                + " --validator tcp://10.0.0.9:26658 --out out");
        run("cluster cert new-ca --ca out/ca --out ca2");
        twoAuthorities = text("ca2/ca.pem");
    }

    static Stream<Kind> kinds() throws Exception {
        String request = run("cluster cert request --print -c out/a/raftkms.toml");
        SecretSeed seed = SecretSeed.copyOf(new byte[SecretSeed.BYTES]);
        Passphrase passphrase = Passphrase.ofFile("secret".getBytes(UTF_8));
        String encrypted = new String(
                EncryptedKeyFile.of(seed, passphrase, new SecureRandom()).encode(), UTF_8);
        String invitation = InvitationText.of(new Invitation(
                "cluster",
                "d#6a6f696e00000001",
                "10.0.0.14",
                1,
                2,
                null,
                3,
                null,
                false,
                List.of("10.0.0.11:2"),
                Map.of(),
                Map.of()));
        String revoked = "0a:bc # stolen\n# a comment\n12\n";
        String hosts = "cluster x\nmember a kms-a.example\n";
        return Stream.of(
                new Kind("a member's CAs", "ca.pem", twoAuthorities, PASTED, PemFiles::certificates),
                new Kind("a command's CAs", "ca.pem", twoAuthorities, PASTED, AuthorityDirectory::certificates),
                new Kind("rpc_ca", "ca.pem", twoAuthorities, PASTED, ExtraAuthorities::read),
                new Kind("request", "member.csr", request, PASTED, CertificateRequest::read),
                new Kind("TLS key", "member.key", text("out/a/tls/member.key"), PASTED, PemFiles::privateKey),
                new Kind("CA key", "ca.key", text("out/ca/ca.key"), PASTED, AuthorityDirectory::key),
                new Kind("encrypted key", "key", encrypted, PASTED, secret(EncryptedKeyFile::parse)),
                new Kind(
                        "invitation",
                        "invitation",
                        invitation,
                        PASTED,
                        file -> AdminJson.text(
                                InvitationText.read(new ByteArrayInputStream(Files.readAllBytes(file)), "it")
                                        .forMember())),
                new Kind(
                        "bundle",
                        "bundle.json",
                        resource(CORPUS + "bundle/ec"),
                        with(
                                MAILED,
                                form("wrapped", text -> text.replaceAll("(.{60})", "$1\n")),
                                form(
                                        "formatted",
                                        text -> text.replace(",\"", ",\n  \"").replace("\":", "\": "))),
                        file -> bundle(Files.readAllBytes(file))),
                new Kind(
                        "recovery file",
                        "recovery.json",
                        resource(CORPUS + "recoveryFile/one"),
                        SPACED,
                        file -> AdminJson.text(RecoveryFile.read(file))),
                new Kind(
                        "state file",
                        "state.json",
                        "{\n\"height\": \"7\",\n\"round\": 0,\n\"step\": 3\n}\n",
                        SPACED,
                        file -> StateFile.parse(Files.readAllBytes(file))),
                new Kind(
                        "JSON key",
                        "key.json",
                        new String(new PrivValidatorKeyFile(seed).encode(), UTF_8),
                        SPACED,
                        secret(content -> ImportedKey.parse(content, false).publicKey())),
                new Kind(
                        "softsign key",
                        "key",
                        Base64.getEncoder().encodeToString(seed.copy()) + "\n",
                        SPACED,
                        secret(content -> SoftsignKey.parse(SoftsignFormat.BASE64, content)
                                .publicKey())),
                new Kind(
                        "share file",
                        "share",
                        resource(CORPUS + "shareFile/share"),
                        SPACED,
                        secret(content -> HexFormat.of()
                                .formatHex(ShareFile.parse(content).encode()))),
                new Kind(
                        "passphrase",
                        "passphrase",
                        " p\u00e4ss word \uD83D\uDD11 .\n",
                        with(ENCODED, UNMARKED.toArray(Form[]::new)),
                        file -> HexFormat.of()
                                .formatHex(SecretFile.ofThisProcess()
                                        .readUnchecked(file, FileKind.PASSPHRASE, Passphrase::ofFile)
                                        .copy())),
                new Kind(
                        "raftkms.toml",
                        "raftkms.toml",
                        text("out/a/raftkms.toml"),
                        SPACED,
                        file -> ((ConfigurationReading.Valid) ConfigurationFile.read(file))
                                .configuration()
                                .cluster()),
                new Kind(
                        "exported chains",
                        "chains.toml",
                        chains(1),
                        SPACED,
                        file -> ChainsFile.read(file).stream()
                                .map(chain -> chain.id() + chain.validators())
                                .toList()),
                new Kind(
                        "tmkms.toml",
                        "tmkms.toml",
                        """
                        [[chain]]
                        id = "c-1"
                        key_format = { type = "hex" }
                        state_file = "state.json"
                        [[validator]]
                        chain_id = "c-1"
                        addr = "tcp://10.0.0.9:26658"
                        """,
                        SPACED,
                        file -> TmkmsFile.read(file).chain("c-1").nodes()),
                new Kind(
                        "audit anchor",
                        "anchor",
                        "7:" + "0".repeat(64) + "\n",
                        SPACED,
                        file -> AuditAnchor.read(file).orElseThrow()),
                new Kind(
                        "Horcrux",
                        "config.yaml",
                        "signMode: threshold\nthresholdMode:\n  threshold: 2\n",
                        SPACED,
                        file -> new HorcruxConfiguration(file.getParent())
                                .threshold()
                                .orElseThrow()),
                new Kind("revoked serials", "revoked.txt", revoked, LISTED, TlsDoor::serials),
                new Kind(
                        "revoked serials for a new member",
                        "revoked.txt",
                        revoked,
                        LISTED,
                        file -> RevokedList.revoked(file)
                                .orElseThrow()
                                .lines()
                                .filter(line -> !line.isEmpty())
                                .toList()),
                new Kind(
                        "hosts",
                        "hosts.txt",
                        hosts,
                        LISTED,
                        file -> KnownAddresses.read(file.resolveSibling("ca"), "x")
                                .get(0)));
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void fileMeansTheSameInEveryForm(Kind kind, @TempDir Path place) throws Exception {
        Path file = place.resolve(kind.file());
        Object expected = kind.reader().read(Files.writeString(file, kind.text()));

        for (Form form : kind.forms()) {
            Files.write(file, form.of(kind.text()));
            Object[] read = new Object[1];
            assertThatCode(() -> read[0] = kind.reader().read(file))
                    .as(form.name())
                    .doesNotThrowAnyException();
            assertThat(read[0]).as(form.name()).isEqualTo(expected);
        }
    }

    static Stream<Kind> pemKinds() throws Exception {
        return kinds().filter(kind -> kind.forms().equals(PASTED));
    }

    @ParameterizedTest
    @MethodSource("pemKinds")
    void mangledPemIsRefusedWithItsCauseAndWithoutItsText(Kind kind, @TempDir Path place) throws Exception {
        Path file = place.resolve(kind.file());
        String body = kind.text()
                .lines()
                .filter(line -> line.length() == 64)
                .findFirst()
                .orElseThrow();
        for (Form form : MANGLED) {
            Files.write(file, form.of(kind.text()));

            assertThatThrownBy(() -> kind.reader().read(file), form.name())
                    .hasMessageFindingMatch(form.encoding().equals(UTF_8) ? "END line" : "byte order mark")
                    .satisfies(refusal ->
                            assertThat(Throwables.getStackTrace(refusal)).doesNotContain(body.substring(0, 12)));
        }
    }

    @Test
    void unreadableListOfRevokedCertificatesIsNeverEmpty(@TempDir Path place) throws IOException {
        Path file = place.resolve("revoked.txt");
        for (Form form : with(
                UNMARKED,
                new Form("Latin-1", text -> text, ISO_8859_1),
                form("zeros after a power failure", text -> "\0".repeat(text.length())))) {
            Files.write(file, form.of("# J\u00fcrgen's\n0a:bc\n"));

            assertThatThrownBy(() -> TlsDoor.serials(file), form.name())
                    .isInstanceOfSatisfying(
                            MemberFaultException.class,
                            refusal -> assertThat(refusal.fault()).isEqualTo(MessageCode.TLS_INVALID))
                    .hasMessageContaining("byte order mark");
            assertThatThrownBy(() -> RevokedList.revoked(file), form.name()).hasMessageContaining("byte order mark");
        }
    }

    @Test
    void listThatANewMemberWouldRefuseIsNotPassedOn(@TempDir Path place) throws IOException {
        Path file = Files.writeString(place.resolve("revoked.txt"), "12\na 5f3a9c\n");

        assertThatThrownBy(() -> RevokedList.revoked(place.resolve("ca.pem")))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining(file + ", line 2");
    }

    @Test
    void memberTrustsTheNewAuthorityBehindAByteOrderMark() throws Exception {
        PipedInput.with(
                new ByteArrayInputStream(("\uFEFF" + twoAuthorities).getBytes(UTF_8)),
                () -> CommandRun.line(directory, "cluster cert trust -c out/b/raftkms.toml"));

        assertThat(PemFiles.certificates(directory.resolve("out/b/tls/ca.pem")))
                .hasSize(2)
                .isEqualTo(PemFiles.certificates(directory.resolve("ca2/ca.pem")));
    }

    @Test
    void joinedFilesNeverLoseACertificate(@TempDir Path place) throws Exception {
        String old = text("out/ca/ca.pem");
        List<X509Certificate> all = PemFiles.certificatesIn((twoAuthorities + old).getBytes(UTF_8));
        for (Form form : ENCODED) {
            for (List<byte[]> parts : List.of(
                    List.of(form.of(twoAuthorities), old.getBytes(UTF_8)),
                    List.of(twoAuthorities.getBytes(UTF_8), form.of(old)))) {
                Path file = Files.write(place.resolve("ca.pem"), parts.get(0));
                Files.write(file, parts.get(1), StandardOpenOption.APPEND);

                boolean isPem = form.encoding().equals(UTF_8) && !form.name().equals("no last line end");
                try {
                    assertThat(PemFiles.certificates(file)).as(form.name()).isEqualTo(all);
                    assertThat(PemText.of(file).certificates()).as(form.name()).isEqualTo(all);
                } catch (MemberFaultException refused) {
                    assertThat(isPem).as("%s: %s", form.name(), refused).isFalse();
                    assertThatThrownBy(() -> PemText.of(file).certificates())
                            .isInstanceOf(UnusableMaterialException.class);
                }
            }
        }
    }

    @Test
    void textDoesNotHideABinaryCertificateBeforeIt() throws Exception {
        byte[] binary =
                PemFiles.certificatesIn(twoAuthorities.getBytes(UTF_8)).get(0).getEncoded();
        byte[] joined = (new String(binary, ISO_8859_1) + "\n" + text("out/ca/ca.pem")).getBytes(ISO_8859_1);

        assertThatIllegalArgumentException().isThrownBy(() -> PemFiles.certificatesIn(joined));
        assertDamaged(pem("CERTIFICATE", joined));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void hostScriptFindsTheAuthorityInEveryForm(@TempDir Path home) throws Exception {
        String fingerprint = CertificateFacts.of(
                        PemFiles.certificatesIn(twoAuthorities.getBytes(UTF_8)).get(0))
                .fingerprint();
        for (Form form : SPACED) {
            Files.write(Files.createDirectories(home.resolve("tls")).resolve("ca.pem"), form.of(twoAuthorities));
            Process check = new ProcessBuilder(
                            "bash",
                            "-c",
                            "export LC_ALL=C && . out/on-host.sh && require_authority \"$0\" \"$1\"",
                            home.toString(),
                            fingerprint)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .start();
            String output = new String(check.getInputStream().readAllBytes(), UTF_8);

            assertThat(check.waitFor()).as("%s: %s", form.name(), output).isZero();
        }
    }

    @Test
    void noCertificateIsSkippedWhicheverLineIsLost() {
        List<String> lines = twoAuthorities.lines().toList();
        for (String lost : lines) {
            assertDamaged(twoAuthorities.replaceFirst(Pattern.quote(lost + "\n"), ""));
        }
        assertDamaged(twoAuthorities.substring(0, twoAuthorities.lastIndexOf("-----END")));
        assertDamaged(twoAuthorities.replaceFirst("-----BEGIN", "BEGIN"));
        assertDamaged(twoAuthorities.replace("-----", "\u2013"));
        assertDamaged("# " + twoAuthorities);
    }

    @Test
    void certificateThatIsCommentedOutStaysOut() throws IOException {
        String old = text("out/ca/ca.pem");

        assertThat(PemFiles.certificatesIn((eachLine("# %s").apply(twoAuthorities) + old).getBytes(UTF_8)))
                .isEqualTo(PemFiles.certificatesIn(old.getBytes(UTF_8)));
    }

    @Test
    void readsBinaryCertificatesAndPkcs7() throws Exception {
        List<X509Certificate> both = PemFiles.certificatesIn(twoAuthorities.getBytes(UTF_8));
        byte[] pkcs7 =
                CertificateFactory.getInstance("X.509").generateCertPath(both).getEncoded("PKCS7");
        byte[] one = both.get(0).getEncoded();

        assertThat(PemFiles.certificatesIn(one)).containsExactly(both.get(0));
        assertThat(PemFiles.certificatesIn(pem("PKCS7", pkcs7).getBytes(UTF_8))).hasSameElementsAs(both);
        assertDamaged(pem("CERTIFICATE", Arrays.copyOf(one, one.length + 48)));
    }

    @Test
    void nestedAsn1IsRefusedBeforeItIsParsed() throws IOException {
        byte[] nested = HexFormat.of().parseHex("3080".repeat(40_000) + "0000".repeat(40_000));

        for (byte[] content : List.of(nested, pem("CERTIFICATE", nested).getBytes(UTF_8))) {
            Files.write(directory.resolve("nested.pem"), content);
            CommandRun run = CommandRun.line(directory, "cluster cert install nested.pem -c out/a/raftkms.toml");
            assertThat(run.exitCode()).as(run.err()).isEqualTo(13);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> PemFiles.certificatesIn(content))
                    .withMessageContaining("a damaged certificate");
        }
        assertThatThrownBy(() -> CertificateRequest.read(new PemText("it", pem("CERTIFICATE REQUEST", nested))))
                .isInstanceOf(UnusableMaterialException.class)
                .hasMessageContaining("damaged");
    }

    @Test
    void changedBundleIsRefusedInEveryForm() throws Exception {
        String bundle = resource(CORPUS + "bundle/ec");
        for (String changed : List.of(
                bundle.replaceFirst("\"chain_id\":\"", "$0x"),
                bundle.replaceFirst("\"chain_id\":\"", "$0 "),
                bundle + bundle,
                bundle.substring(0, bundle.indexOf('\n')))) {
            for (Form form : MAILED) {
                assertThatIllegalArgumentException().as(form.name()).isThrownBy(() -> bundle(form.of(changed)));
            }
        }
    }

    @Test
    void wideDocumentsAreRefusedBeforeTheyFillTheHeap(@TempDir Path place) throws IOException {
        Path toml = Files.writeString(place.resolve("raftkms.toml"), "a = [" + "1,".repeat(500_000) + "]");
        Files.writeString(place.resolve("config.yaml"), "a: [" + "1,".repeat(500_000) + "]");

        assertThat(((ConfigurationReading.Invalid) ConfigurationFile.read(toml)).problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.fault()).isEqualTo(MessageCode.CONFIGURATION_SYNTAX));
        assertThatThrownBy(() -> new HorcruxConfiguration(place))
                .isInstanceOfSatisfying(
                        CommandException.class,
                        refusal -> assertThat(refusal.failures().get(0).code())
                                .isEqualTo(MessageCode.CONFIGURATION_BAD_VALUE));
    }

    @Test
    void chainsOfAFullClusterAreWithinTheLimit(@TempDir Path place) throws IOException {
        assertThat(ChainsFile.read(Files.writeString(place.resolve("chains.toml"), chains(1024))))
                .hasSize(1024);
    }

    /** The script passes to ssh the first host that it has read, and ends when ssh fails. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void scriptsReadTheHostsInEveryForm() throws Exception {
        Path ssh = Files.writeString(directory.resolve("ssh"), "#!/bin/sh\nprintf '<%s>' \"$@\" >../asked\nexit 255\n");
        Files.setPosixFilePermissions(ssh, PosixFilePermissions.fromString("rwx------"));
        String hosts = text("out/hosts.txt");
        for (Form form : LISTED) {
            Files.write(directory.resolve("out/hosts.txt"), form.of(hosts));
            Files.writeString(directory.resolve("asked"), "");
            ProcessBuilder script =
                    new ProcessBuilder(directory.resolve("out/install.sh").toString(), "--check");
            script.environment().put("RAFTKMS_SSH", ssh.toString());
            Process process = script.redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            process.waitFor();

            assertThat(text("asked")).as("%s: %s", form.name(), output).containsPattern("<kms-[abc]\\.example>");
        }
    }

    private static void assertDamaged(String pem) {
        assertThatThrownBy(() -> new PemText("it", pem).certificates())
                .as(pem)
                .isInstanceOf(UnusableMaterialException.class);
    }

    private static Bundle bundle(byte[] file) throws IOException {
        byte[] authority = resource("/io/raftkms/signer/fuzz/bundle-ca.pem").getBytes(UTF_8);
        return SignedBundle.verify(file, PemFiles.certificatesIn(authority).get(0));
    }

    private static String chains(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> """
                        [[chain]]
                        id = "chain-%1$d"
                        public_key = "%1$064x"
                        validators = ["tcp://10.0.0.1:%2$d", "tcp://10.0.0.2:%2$d"]
                        rpc = ["http://10.0.0.1:%2$d", "http://10.0.0.2:%2$d"]
                        max_height = "1000000000"
                        shared_key = false
                        address_prefix = "cosmos"
                        guess_votes = false
                        stop_on_foreign_signature = true

                        """.formatted(i, 20_000 + i))
                .collect(Collectors.joining());
    }

    private static Reader secret(SecretFormat<?> format) {
        return file -> SecretFile.ofThisProcess().readUnchecked(file, FileKind.CONSENSUS_KEY, format);
    }

    private static String pem(String label, byte[] content) {
        return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                .formatted(label, Base64.getMimeEncoder().encodeToString(content));
    }

    private static Form form(String name, UnaryOperator<String> change) {
        return new Form(name, change, UTF_8);
    }

    private static List<Form> with(List<Form> forms, Form... more) {
        return Stream.concat(forms.stream(), Stream.of(more)).toList();
    }

    private static UnaryOperator<String> eachLine(String format) {
        return text -> text.lines().map(line -> format.formatted(line) + "\n").collect(Collectors.joining());
    }

    private static String crlf(String text) {
        return text.replace("\n", "\r\n");
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = SavedFormsTest.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    private static String text(String file) throws IOException {
        return Files.readString(directory.resolve(file));
    }

    private static String run(String line) {
        CommandRun run = CommandRun.line(directory, line);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }
}
