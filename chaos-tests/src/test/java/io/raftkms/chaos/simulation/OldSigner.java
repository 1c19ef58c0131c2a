package io.raftkms.chaos.simulation;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.files.StateFile.PrivValidatorStateFile;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.HorcruxCosigners;
import io.raftkms.signer.admin.api.SignerFile;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The signer from which a key moves. Every kind signs as {@link World.Signer#FILE} does, but stops and stores in its own way. */
@NullMarked
final class OldSigner {
    private static final int COSIGNERS = 3;
    private static final int THRESHOLD = 2;

    /** In signatures. */
    private static final int MAX_LAG = 8;

    enum Kind {
        /** Stops together with its RPC. Its file has the last signature. */
        NODE,
        /** Its file has no signature, so nothing shows to which key or chain it belongs. */
        TMKMS,
        /** Signs as long as two of three cosigners run. Each has two files, and only two cosigners have seen a vote. */
        HORCRUX
    }

    final Kind kind;

    private final World world;
    private int stoppedCosigners;
    private boolean signs = true;

    OldSigner(Kind kind, World world) {
        this.kind = kind;
        this.world = world;
    }

    boolean signs() {
        return signs;
    }

    /** The operator believes that the signer is stopped afterward. With Horcrux, that may be one more cosigner only. */
    void stop(Random random) {
        if (kind == Kind.HORCRUX) {
            stoppedCosigners = Math.min(COSIGNERS, stoppedCosigners + (random.nextInt(4) > 0 ? 1 : COSIGNERS));
            world.note(stoppedCosigners + " cosigners are stopped");
        }
        signs = kind == Kind.HORCRUX && COSIGNERS - stoppedCosigners >= THRESHOLD;
        world.oldSignerKeepsNode = signs;
        if (kind == Kind.NODE) {
            world.stopFileSigner();
        } else if (!signs && world.signer == World.Signer.FILE) {
            world.signer = World.Signer.STOPPED;
        }
    }

    /** After the key has left the cluster. */
    void start() {
        stoppedCosigners = 0;
        signs = true;
        world.startNodes(World.Signer.FILE, false);
    }

    Optional<HorcruxCosigners> cosigners() {
        List<String> left = IntStream.range(0, stoppedCosigners)
                .mapToObj(cosigner -> "member-" + cosigner)
                .toList();
        return Optional.of(new HorcruxCosigners(left, COSIGNERS - THRESHOLD + 1))
                .filter(_ -> kind == Kind.HORCRUX);
    }

    /**
     * What the operator copies. Of Horcrux, these are the files of the stopped cosigners.
     *
     * @param age in signatures; 0 for the present files
     */
    List<SignerFile> files(int age, Random random) {
        return switch (kind) {
            case NODE -> List.of(new SignerFile("priv_validator_state.json", copy(age)));
            case TMKMS -> List.of(tmkmsFile(World.positionOf(copy(age))));
            case HORCRUX -> horcruxFiles(age, random);
        };
    }

    /** A file that the same kind of signer has written for another chain, which is at this height. */
    List<SignerFile> filesOfOtherChain(long height) {
        HeightRoundStep at = new HeightRoundStep(height, 0, Step.PRECOMMIT);
        return List.of(
                switch (kind) {
                    case NODE -> new SignerFile("priv_validator_state.json", world.fixtures.wrongFile);
                    case TMKMS -> tmkmsFile(at);
                    // `horcrux state set` writes no signature.
                    case HORCRUX ->
                        horcruxFile("other-1_share_sign_state.json", new PrivValidatorStateFile(at, Optional.empty()));
                });
    }

    private byte[] copy(int age) {
        return world.files.get(Math.max(0, world.files.size() - 1 - age));
    }

    private static SignerFile tmkmsFile(HeightRoundStep at) {
        return new SignerFile("consensus.json", new StateFile.TmkmsStateFile(at, BlockId.NIL).encode());
    }

    /** Only the cosigner that has combined the shares has the whole signature. */
    private List<SignerFile> horcruxFiles(int age, Random random) {
        int absent = random.nextInt(COSIGNERS);
        int combining = (absent + 1) % COSIGNERS;
        List<SignerFile> files = new ArrayList<>();
        for (int cosigner = 0; cosigner < stoppedCosigners; cosigner++) {
            String prefix = cosigner + "/" + Fixtures.CHAIN;
            int lagged = age + 1 + random.nextInt(MAX_LAG);
            files.add(horcruxFile(prefix + "_priv_validator_state.json", state(cosigner == combining ? age : lagged)));
            files.add(
                    horcruxFile(prefix + "_share_sign_state.json", asShare(state(cosigner == absent ? lagged : age))));
        }
        return files;
    }

    private StateFile state(int age) {
        return new SignerFile("", copy(age)).parse();
    }

    /** A share of a signature verifies under no key. */
    private static StateFile asShare(StateFile whole) {
        return new PrivValidatorStateFile(
                whole.at(),
                whole.last()
                        .map(last -> new PrivValidatorStateFile.Signed(
                                last.signBytes(),
                                ByteString.copyFrom(new byte[last.signature().size()]))));
    }

    private static SignerFile horcruxFile(String path, StateFile state) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("height", String.valueOf(state.at().height()))
                .put("round", String.valueOf(state.at().round()))
                .put("step", state.at().step().number())
                .putNull("nonce_public");
        state.last()
                .ifPresent(last -> json.put(
                                "signature",
                                Base64.getEncoder()
                                        .encodeToString(last.signature().toByteArray()))
                        .put(
                                "signbytes",
                                HexFormat.of().formatHex(last.signBytes().toByteArray())));
        return new SignerFile(path, json.toString().getBytes(StandardCharsets.UTF_8));
    }
}
