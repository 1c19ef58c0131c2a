package io.raftkms.chaos.simulation;

import com.google.protobuf.ByteString;
import io.raftkms.chaos.chain.Answer;
import io.raftkms.chaos.chain.FileSigner;
import io.raftkms.chaos.chain.Memo;
import io.raftkms.chaos.chain.Message;
import io.raftkms.chaos.chain.Request;
import io.raftkms.chaos.chain.SignatureBook;
import io.raftkms.chaos.judge.Canonical.Block;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.ChainKey;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.marks.origin.HomeOrigin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** The keys, homes and the server that all histories of a run share. */
final class Fixtures implements AutoCloseable {
    static final String CHAIN = "test-1";

    /** The answer of the signer with a state file, and that file afterward. */
    record FileAnswer(Answer answer, ByteString file) {}

    private record FileRequest(ByteString file, Request request) {}

    final KeyId key;
    final KeyId wrongKey;
    final byte[] wrongFile;
    final byte[] emptyFile;
    final FirstMarks recoveredHome;
    final IndependentNode independentNode;

    private final Path directory;
    private final byte[] secret = secret("validator");
    private final FileSigner fileSigner;
    private final SignatureBook book = new SignatureBook();
    private final Memo<ByteString, byte[]> signatures = new Memo<>(this::computeSignature);
    private final Memo<FileRequest, FileAnswer> fileAnswers = new Memo<>(this::runFileSigner);

    Fixtures(Path directory) throws IOException {
        this.directory = directory;
        key = writeKey("validator");
        wrongKey = writeKey("stranger");
        recoveredHome = home(HomeOrigin.RECOVER, "recovered");
        FileSigner stranger = newSigner("stranger");
        Message vote = new Message(CHAIN, new Position(5010, 0, Position.PREVOTE), Block.NIL, Instant.EPOCH);
        stranger.answer(new Request.Sign(vote, wrongKey.publicKey().hex()));
        wrongFile = Files.readAllBytes(stranger.stateFile());
        fileSigner = newSigner("validator");
        emptyFile = Files.readAllBytes(fileSigner.stateFile());
        independentNode = new IndependentNode();
    }

    @Override
    public void close() {
        independentNode.close();
    }

    /** A signer of the key with this name that has signed nothing. */
    private FileSigner newSigner(String name) throws IOException {
        Path state = directory.resolve(name + "-state.json");
        return new FileSigner(name, directory.resolve(name + ".json"), state);
    }

    SignatureBook newBook() {
        return book.forNextHistory();
    }

    /** @throws UncheckedIOException if a real node would not start with this state file */
    FileAnswer askFileSigner(byte[] file, Request request) {
        return fileAnswers.get(new FileRequest(ByteString.copyFrom(file), request));
    }

    private FileAnswer runFileSigner(FileRequest asked) {
        try {
            Files.write(fileSigner.stateFile(), asked.file().toByteArray());
            fileSigner.load();
            Answer answer = fileSigner.answer(asked.request());
            return new FileAnswer(answer, ByteString.copyFrom(Files.readAllBytes(fileSigner.stateFile())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    byte[] sign(ByteString bytes) {
        return signatures.get(bytes).clone();
    }

    private byte[] computeSignature(ByteString bytes) {
        byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
        Ed25519.sign(
                secret,
                0,
                key.publicKey().bytes().toByteArray(),
                0,
                bytes.toByteArray(),
                0,
                bytes.size(),
                signature,
                0);
        return signature;
    }

    private static byte[] secret(String name) {
        return Arrays.copyOf(name.getBytes(StandardCharsets.UTF_8), Ed25519.SECRET_KEY_SIZE);
    }

    private KeyId writeKey(String name) throws IOException {
        byte[] publicKey = new byte[Ed25519.PUBLIC_KEY_SIZE];
        Ed25519.generatePublicKey(secret(name), 0, publicKey, 0);
        Files.writeString(
                directory.resolve(name + ".json"),
                "{\"priv_key\":{\"value\":\"" + Base64.getEncoder().encodeToString(secret(name)) + "\"}}");
        return new KeyId(CHAIN, ConsensusPublicKey.ofBytes(ByteString.copyFrom(publicKey)));
    }

    private FirstMarks home(String madeBy, String cluster) throws IOException {
        Path home = Files.createDirectories(directory.resolve(cluster));
        List<ChainKey> keys = List.of(new ChainKey(CHAIN, key.publicKey().hex()));
        Files.writeString(
                home.resolve(HomeOrigin.FILE),
                HomeOrigin.of(madeBy, cluster, keys).text());
        return FirstMarks.of(home);
    }
}
