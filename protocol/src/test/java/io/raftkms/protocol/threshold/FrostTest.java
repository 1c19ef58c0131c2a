package io.raftkms.protocol.threshold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import cafe.cryptography.curve25519.Scalar;
import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.SignatureVerifier;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class FrostTest {
    private static final ByteString MESSAGE = ByteString.copyFromUtf8("a vote");

    private final SecureRandom random = new SecureRandom();
    private final List<KeyShare> shares = Shares.split(new byte[32], 2, 3, random);
    private final ConsensusPublicKey key = shares.get(0).publicKey();

    static JsonNode vectors(String name) throws IOException {
        try (InputStream in = FrostTest.class.getResourceAsStream("/vectors/" + name)) {
            return new ObjectMapper().readTree(in);
        }
    }

    /** Signs with these shares, and says whether the signature verifies. */
    static boolean signs(List<KeyShare> signers) {
        SecureRandom random = new SecureRandom();
        ConsensusPublicKey key = signers.get(0).publicKey();
        List<FrostNonces> nonces = signers.stream()
                .map(share -> FrostNonces.draw(share, random, 0, ByteString.EMPTY))
                .toList();
        FrostSession session = new FrostSession(
                key, nonces.stream().map(FrostNonces::commitment).toList(), MESSAGE);
        List<ByteString> parts = IntStream.range(0, signers.size())
                .mapToObj(i -> session.sign(nonces.get(i), signers.get(i)))
                .toList();
        return SignatureVerifier.of(key).verifies(MESSAGE, session.aggregate(parts));
    }

    private static ByteString hex(JsonNode text) {
        return ByteString.copyFrom(HexFormat.of().parseHex(text.asString()));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void givesEveryValueOfTheVectors(int number) throws IOException {
        JsonNode vector = vectors("frost-ed25519.json").get("cases").get(number);
        ConsensusPublicKey group =
                ConsensusPublicKey.ofHex(vector.get("public_key").asString());
        List<Scalar> coefficients = new ArrayList<>(
                List.of(Scalars.of(hex(vector.get("secret_scalar")).toByteArray())));
        vector.get("coefficients").forEach(one -> coefficients.add(Scalars.of(hex(one).toByteArray())));
        Map<KeyShare, FrostNonces> signers = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> signer : vector.get("signers").properties()) {
            int index = Integer.parseInt(signer.getKey());
            KeyShare share =
                    new KeyShare(group, coefficients.size(), index, 1, List.of(Shares.valueAt(coefficients, index)));
            assertThat(share.value())
                    .isEqualTo(hex(vector.get("shares").get(signer.getKey())).toByteArray());
            assertThat(share.publicShare())
                    .isEqualTo(hex(vector.get("public_shares").get(signer.getKey())));
            JsonNode values = signer.getValue();
            FrostNonces nonces = new FrostNonces(
                    share,
                    hex(values.get("hiding_randomness")).toByteArray(),
                    hex(values.get("binding_randomness")).toByteArray());
            assertThat(nonces.commitment().bytes())
                    .isEqualTo(hex(values.get("hiding_commitment")).concat(hex(values.get("binding_commitment"))));
            signers.put(share, nonces);
        }
        List<FrostCommitment> received = signers.values().stream()
                .map(one -> FrostCommitment.of(
                        one.commitment().index(), one.commitment().bytes()))
                .toList();
        FrostSession session = new FrostSession(group, received, hex(vector.get("message")));

        List<ByteString> parts = new ArrayList<>();
        signers.forEach((share, nonces) -> {
            ByteString part = session.sign(nonces, share);
            assertThat(part)
                    .isEqualTo(hex(vector.get("signers").get("" + share.index()).get("signature_share")));
            assertThat(session.verifies(share.index(), part, share.publicShare()))
                    .isTrue();
            parts.add(part);
        });

        assertThat(session.aggregate(parts)).isEqualTo(hex(vector.get("signature")));
    }

    @Test
    void refusesThePointsAndScalarsOfTheVectors() throws IOException {
        JsonNode vectors = vectors("frost-ed25519.json");
        ByteString good = shares.get(0).publicShare();

        assertThat(vectors.get("refused_points")).hasSize(13).allSatisfy(point -> {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> FrostCommitment.of(1, hex(point).concat(good)));
            assertThatIllegalArgumentException().isThrownBy(() -> FrostCommitment.of(1, good.concat(hex(point))));
        });
        assertThat(vectors.get("refused_scalars"))
                .hasSize(3)
                .allSatisfy(scalar -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> KeyShare.of(key, 2, 1, 1, hex(scalar).toByteArray())));
    }

    @Test
    void spendsNoncesAlsoWhenItRefuses() {
        FrostNonces own = FrostNonces.draw(shares.get(0), random, 0, ByteString.EMPTY);
        FrostCommitment other =
                FrostNonces.draw(shares.get(1), random, 0, ByteString.EMPTY).commitment();
        FrostCommitment forged =
                FrostNonces.draw(shares.get(0), random, 0, ByteString.EMPTY).commitment();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new FrostSession(key, List.of(forged, other), MESSAGE).sign(own, shares.get(0)));
        assertThatIllegalStateException()
                .isThrownBy(() ->
                        new FrostSession(key, List.of(own.commitment(), other), MESSAGE).sign(own, shares.get(0)));
    }

    @Test
    void refusesTooFewSignersAndOneSignerTwice() {
        FrostNonces own = FrostNonces.draw(shares.get(0), random, 0, ByteString.EMPTY);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new FrostSession(key, List.of(own.commitment(), own.commitment()), MESSAGE));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new FrostSession(key, List.of(own.commitment()), MESSAGE).sign(own, shares.get(0)));
    }

    @Test
    void showsWhoseSignatureShareIsWrong() {
        FrostNonces first = FrostNonces.draw(shares.get(0), random, 0, ByteString.EMPTY);
        FrostNonces second = FrostNonces.draw(shares.get(1), random, 0, ByteString.EMPTY);
        FrostSession session = new FrostSession(key, List.of(first.commitment(), second.commitment()), MESSAGE);
        ByteString part = session.sign(first, shares.get(0));

        assertThat(session.verifies(1, part, shares.get(0).publicShare())).isTrue();
        assertThat(session.verifies(2, part, shares.get(1).publicShare())).isFalse();
        assertThat(session.verifies(1, ByteString.EMPTY, shares.get(0).publicShare()))
                .isFalse();
    }

    @Test
    void repeatedRandomBytesGiveOtherNoncesAtAnotherTimeOrForAnotherCaller() {
        KeyShare share = Shares.split(new byte[32], 2, 3, random).get(0);
        SecureRandom stuck = new SecureRandom() {
            private static final long serialVersionUID = 1L;

            @Override
            public void nextBytes(byte[] bytes) {
                Arrays.fill(bytes, (byte) 7);
            }
        };
        ByteString first =
                FrostNonces.draw(share, stuck, 1, ByteString.EMPTY).commitment().bytes();

        assertThat(FrostNonces.draw(share, stuck, 1, ByteString.EMPTY)
                        .commitment()
                        .bytes())
                .isEqualTo(first);
        assertThat(FrostNonces.draw(share, stuck, 2, ByteString.EMPTY)
                        .commitment()
                        .bytes())
                .isNotEqualTo(first);
        assertThat(FrostNonces.draw(share, stuck, 1, first).commitment().bytes())
                .isNotEqualTo(first);
    }

    @Test
    void proofOfPossessionHoldsForOneShareAndOneHolder() {
        List<KeyShare> split = Shares.split(new byte[32], 2, 3, random);
        ByteString publicShare = split.get(0).publicShare();
        ByteString proof = PossessionProof.of(split.get(0), "a");

        assertThat(PossessionProof.verifies(proof, publicShare, "a")).isTrue();
        assertThat(PossessionProof.verifies(proof, publicShare, "b")).isFalse();
        assertThat(PossessionProof.verifies(proof, split.get(1).publicShare(), "a"))
                .isFalse();
        assertThat(PossessionProof.verifies(ByteString.EMPTY, publicShare, "a")).isFalse();
        assertThat(PossessionProof.verifies(ByteString.copyFrom(new byte[64]), publicShare, "a"))
                .isFalse();
        assertThat(PossessionProof.of(split.get(0), "b").substring(0, 32))
                .as("its nonce")
                .isNotEqualTo(proof.substring(0, 32));
    }
}
