package io.raftkms.signer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.Bls12381;
import io.raftkms.protocol.MlDsa65;
import io.raftkms.protocol.Secp256k1;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.hostkey.HostKey;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.protocol.threshold.FrostSession;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.KeyExits.Way;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.KeyPayload;
import io.raftkms.signer.daemon.admin.MarkSigner;
import io.raftkms.signer.devices.KeyDevice;
import io.raftkms.signer.operator.keys.Softsign;
import io.raftkms.signer.signing.keys.ConsensusKey;
import io.raftkms.signer.signing.keys.Cosigning;
import io.raftkms.signer.signing.keys.IdentityKeyFile;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Lists every class that can make a consensus key sign, read it, or write it somewhere. A new caller could cause a double
 * signature or leak the key, so have it reviewed. Explain a new signer or exit in docs/internals/threat-model.md.
 */
class SigningCallersTest {
    private static final Path PAGE = Project.root().resolve("docs/internals/threat-model.md");
    private static final ReviewedList READERS = ReviewedList.named("key-readers.txt");
    private static final ReviewedList EXITS = ReviewedList.named("key-exits.txt");
    private static final Pattern FIRST_CELL = Pattern.compile("(?m)^\\| (`[^|]+`) \\|");
    private static final Pattern NAME = Pattern.compile("`(\\w+)`");

    private static CallGraph program;
    private static List<String> programReaders;
    private static Set<Way> programWays;

    @BeforeAll
    static void readTheBytecode() throws IOException {
        program = CallGraph.ofProgram();
        programReaders = readers(program);
        programWays = KeyExits.in(program);
    }

    @Test
    void onlyTheReleaseAndTheExportOfAMarkAskAVerifiedKey() {
        assertThat(callersOf(VerifiedKey.class, "sign")).containsExactly("ExportSignatures", "Release");
        assertThat(callersOf(VerifiedKey.class, "askAhead")).containsExactly("Release");
        assertThat(callersOf(VerifiedKey.class, "signAhead")).containsExactly("Release");
        assertThat(callersOf(MarkSigner.class, "sign")).containsExactly("ExportCommands");
    }

    @Test
    void onlyAVerifiedKeyAsksAKey() {
        assertThat(callersOf(ConsensusKey.class, "sign")).containsExactly("VerifiedKey");
    }

    @Test
    void onlyTheKeyOfADeviceAsksTheDevice() {
        assertThat(callersOf(KeyDevice.class, "sign")).containsExactly("DeviceConsensusKey");
    }

    @Test
    void onlyTheLeaderAndItsPartnersSignWithAShare() {
        assertThat(callersOf(Cosigning.class, "sign")).containsExactly("ThresholdKey");
        assertThat(callersOf(FrostSession.class, "sign")).containsExactly("JointSignature", "ShareGiving");
    }

    @Test
    void onlyAKeyFromAFileCallsTheAlgorithms() {
        assertThat(callersOf(Secp256k1.class, "sign")).containsExactly("SoftsignConsensusKey");
        assertThat(callersOf(Bls12381.class, "sign")).containsExactly("SoftsignConsensusKey");
        assertThat(callersOf(MlDsa65.class, "sign")).containsExactly("SoftsignConsensusKey");
        assertThat(callersOf(Ed25519.class, "sign")).containsExactly("IdentityKey", "SoftsignConsensusKey");
    }

    /** These keys would sign with any seed that they are given. */
    @Test
    void onlyTheReadersOfTheirFilesCreateIdentityKeysAndHostKeys() {
        assertThat(callersOf(IdentityKeyFile.class, "keyOf")).containsExactly("LinkIdentities", "ValidatorSettings");
        assertThat(callersOf(IdentityKey.class, "fromSeed")).containsExactly("IdentityKeyFile");
        assertThat(callersOf(HostKey.class, "<init>")).containsExactly("HostKeyFile");
    }

    @Test
    void onlyReviewedClassesCanReadAKey() throws IOException {
        READERS.assertHasExactly(programReaders);
    }

    @Test
    void onlyReviewedClassesCallAnExit() throws IOException {
        EXITS.assertHasExactly(entries(programWays));
    }

    @Test
    void theThreatModelNamesExactlyTheExits() throws IOException {
        assertThat(programWays.stream()
                        .filter(Way::isPublished)
                        .map(Way::caller)
                        .distinct())
                .as("the exits that KeyExits finds, compared with \"Who can read a key\" in %s", PAGE)
                .containsExactlyInAnyOrderElementsOf(publishedExits());
    }

    static Stream<Arguments> plantedExits() {
        return Stream.of(
                arguments(SerializesASeed.class, List.of("AdminJson.bytes", "KeyPayload.whole")),
                arguments(SerializesAPayload.class, List.of("AdminJson.text")),
                arguments(WritesASeed.class, List.of("SoftsignKeyFile.create")),
                arguments(WritesAShare.class, List.of("ShareKeyFile.replace")),
                arguments(ExportsAKeyFile.class, List.of("Softsign.export")),
                arguments(WritesBytes.class, List.of("Files.write")));
    }

    @ParameterizedTest
    @MethodSource("plantedExits")
    void aPlantedExitIsMissingFromTheList(Class<?> planted, List<String> targets) throws IOException {
        assertThat(EXITS.lacks(entries(KeyExits.in(program.with(planted)))))
                .containsAll(targets.stream()
                        .map(target -> target + ": SigningCallersTest")
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                CopiesASeed.class,
                RefersToAShare.class,
                OpensAPayload.class,
                OpensAShareFile.class,
                ReadsAFile.class
            })
    void aPlantedReaderIsMissingFromTheList(Class<?> planted) throws IOException {
        List<String> readers = readers(program.with(planted));

        assertThat(readers).hasSize(programReaders.size() + 1);
        assertThat(READERS.lacks(readers)).contains("command: SigningCallersTest");
    }

    @Test
    void aClassThatOnlyPassesAKeyOnIsNoReader() throws IOException {
        assertThat(readers(program.with(PassesAKeyOn.class))).isEqualTo(programReaders);
    }

    @Test
    void aPlantedSignerIsFound() throws IOException {
        assertThat(callersOf(program.with(Signs.class), MlDsa65.class, "sign")).contains("SigningCallersTest");
    }

    /** Returns entries such as {@code member: SecretSeed}. */
    private static List<String> readers(CallGraph graph) {
        Set<String> inMember = graph.reachableFrom("io/raftkms/signer/daemon/");
        return KeyReaders.in(graph).stream()
                .map(type -> {
                    String name = CallGraph.simpleName(type);
                    String where = inMember.contains(type) ? "member" : "command";
                    return (KeyReaders.OTHER_SECRETS.contains(name) ? "no key" : where) + ": " + name;
                })
                .toList();
    }

    /** Returns entries such as {@code SoftsignKeyFile.create: Softsign}. */
    private static List<String> entries(Set<Way> ways) {
        return ways.stream().map(way -> way.target() + ": " + way.caller()).toList();
    }

    private static List<String> publishedExits() throws IOException {
        String page = Files.readString(PAGE);
        String section = page.substring(page.indexOf("### Who can read a key"), page.indexOf("### Outside the core"));
        return FIRST_CELL
                .matcher(section)
                .results()
                .flatMap(cell -> NAME.matcher(cell.group(1)).results().map(name -> name.group(1)))
                .distinct()
                .toList();
    }

    private static List<String> callersOf(Class<?> type, String method) {
        return callersOf(program, type, method);
    }

    /** Returns the top-level classes that use this method of the type or a subtype, except the subtypes themselves. */
    private static List<String> callersOf(CallGraph graph, Class<?> type, String method) {
        String owner = CallGraph.nameOf(type);
        return graph.calls().stream()
                .filter(call -> call.target().name().equals(method)
                        && graph.isSubtype(call.target().owner(), owner)
                        && !graph.isSubtype(call.caller(), owner))
                .map(call -> CallGraph.simpleName(call.caller()))
                .distinct()
                .sorted()
                .toList();
    }

    static final class CopiesASeed {
        byte[] leak(SecretSeed seed) {
            return seed.copy();
        }
    }

    static final class RefersToAShare {
        Function<KeyShare, byte[]> leak() {
            return KeyShare::value;
        }
    }

    static final class OpensAPayload {
        byte[] leak(KeyPayload payload) {
            return payload.secret();
        }
    }

    static final class OpensAShareFile {
        ByteString leak(ShareFile file) {
            return file.secret();
        }
    }

    static final class ReadsAFile {
        byte[] leak(SecretFile files, Path file) throws KeyFaultException {
            return files.read(file, FileKind.CONSENSUS_KEY, text -> text.clone());
        }
    }

    static final class PassesAKeyOn {
        ShareFile read(SecretFile files, Path file) throws KeyFaultException {
            return files.read(file, FileKind.KEY_SHARE, ShareFile::parse);
        }

        KeyPayload wrap(SecretSeed seed) {
            return KeyPayload.whole(seed);
        }
    }

    static final class SerializesASeed {
        byte[] leak(SecretSeed seed) {
            return AdminJson.bytes(KeyPayload.whole(seed));
        }
    }

    static final class SerializesAPayload {
        String leak(List<KeyPayload> payloads) {
            return AdminJson.text(payloads);
        }
    }

    static final class WritesASeed {
        void leak(SoftsignKeyFile files, Path anywhere, SecretSeed seed) throws KeyFaultException {
            files.create(anywhere, seed);
        }
    }

    static final class WritesAShare {
        void leak(Path anywhere, ShareFile share) throws IOException {
            ShareKeyFile.replace(anywhere, share);
        }
    }

    /** It never has the key itself. */
    static final class ExportsAKeyFile {
        void leak(Softsign softsign, Path key, Path anywhere) throws KeyFaultException {
            softsign.export(key, anywhere, false);
        }
    }

    static final class WritesBytes {
        void leak(Path anywhere, SecretSeed seed) throws IOException {
            Files.write(anywhere, seed.copy());
        }
    }

    static final class Signs {
        byte[] sign(byte[] secret, byte[] message) {
            return MlDsa65.sign(secret, message);
        }
    }
}
