package io.raftkms.chaos.chain;

import io.raftkms.chaos.judge.Canonical;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.PrivvalMessage.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * CometBFT's {@code FilePV}, with a real {@code priv_validator_state.json}. It signs above its last position. At that
 * position, it repeats its signature if the request differs only in time. It refuses everything else.
 */
public final class FileSigner {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HexFormat HEX = HexFormat.of();

    /** Both texts are hex, and empty if the file does not have them. */
    private record State(Position at, String signBytes, String signature) {}

    private final String name;
    private final Path stateFile;
    private final byte[] seed;
    private final byte[] publicKey = new byte[Ed25519.PUBLIC_KEY_SIZE];
    private State state = new State(new Position(0, 0, 0), "", "");

    /**
     * Reads the key and the state.
     *
     * @param name the signer's name in the {@link SignatureBook}
     * @param keyFile a {@code priv_validator_key.json}
     * @param stateFile is created at height 0 if it is missing
     */
    public FileSigner(String name, Path keyFile, Path stateFile) throws IOException {
        this.name = name;
        this.stateFile = stateFile;
        String pair =
                JSON.readTree(keyFile.toFile()).requiredAt("/priv_key/value").asString();
        seed = Arrays.copyOf(Base64.getDecoder().decode(pair), Ed25519.SECRET_KEY_SIZE);
        Ed25519.generatePublicKey(seed, 0, publicKey, 0);
        if (Files.exists(stateFile)) {
            load();
        } else {
            Files.createDirectories(stateFile.toAbsolutePath().getParent());
            save(state);
        }
    }

    public String name() {
        return name;
    }

    public Path stateFile() {
        return stateFile;
    }

    /**
     * Reads the state file, as a node does when it starts.
     *
     * @throws IOException if a real node would not start with the file
     */
    public synchronized void load() throws IOException {
        JsonNode file = JSON.readTree(stateFile.toFile());
        if (!file.path("height").isString()
                || !file.path("round").isInt()
                || !file.path("step").isInt()) {
            throw new IOException(stateFile + " is not a state file of CometBFT");
        }
        state = new State(
                new Position(
                        Long.parseLong(file.path("height").asString()),
                        file.path("round").asInt(),
                        file.path("step").asInt()),
                file.path("signbytes").asString(""),
                HEX.formatHex(Base64.getDecoder().decode(file.path("signature").asString(""))));
    }

    /** Answers a node. A new signature is in the state file before it is returned. */
    public synchronized Answer answer(Request request) {
        if (!(request instanceof Request.Sign sign)) {
            return new Answer.PublicKey(HEX.formatHex(publicKey));
        }
        int order = sign.message().at().compareTo(state.at());
        if (order < 0) {
            return new Answer.Failed("regression below " + state.at());
        }
        try {
            return order == 0 ? repeat(sign.message()) : sign(sign.message());
        } catch (IOException | JacksonException | Canonical.MalformedException e) {
            return new Answer.Failed("cannot use " + stateFile + ": " + e);
        }
    }

    private Answer sign(Message message) throws IOException {
        byte[] bytes = message.signBytes();
        byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
        Ed25519.sign(seed, 0, publicKey, 0, bytes, 0, bytes.length, signature, 0);
        save(new State(message.at(), HEX.formatHex(bytes), HEX.formatHex(signature)));
        return new Answer.Signed(name, message.time(), state.signature());
    }

    private Answer repeat(Message message) throws Canonical.MalformedException {
        if (state.signBytes().isEmpty() || state.signature().isEmpty()) {
            return new Answer.Failed("no sign bytes or no signature found");
        }
        byte[] before = HEX.parseHex(state.signBytes());
        Canonical signed = Canonical.decode(message.isProposal() ? Kind.PROPOSAL : Kind.VOTE, before);
        Instant time = Message.instant(
                signed instanceof Canonical.Vote vote ? vote.timestamp() : ((Canonical.Proposal) signed).timestamp());
        return Arrays.equals(message.withTime(time).signBytes(), before)
                ? new Answer.Signed(name, time, state.signature())
                : new Answer.Failed("conflicting data");
    }

    private void save(State next) throws IOException {
        ObjectNode file = JSON.createObjectNode()
                .put("height", String.valueOf(next.at().height()))
                .put("round", next.at().round())
                .put("step", next.at().step());
        if (!next.signature().isEmpty()) {
            file.put("signature", HEX.parseHex(next.signature()))
                    .put("signbytes", next.signBytes().toUpperCase(Locale.ROOT));
        }
        Path temporary = Files.createTempFile(stateFile.toAbsolutePath().getParent(), "write-file-atomic-", "");
        Files.writeString(temporary, file.toPrettyString());
        Files.move(temporary, stateFile, StandardCopyOption.ATOMIC_MOVE);
        state = next;
    }
}
