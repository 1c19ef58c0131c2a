package io.raftkms.protocol.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** The shards that Horcrux 3.3.2 made of a throw-away key, and the only key file that they give. */
class HorcruxShardFileTest {
    private final JsonNode vectors = Vectors.json("horcrux-shards.json");

    @Test
    void shardsAreSharesOfTheKey() throws Exception {
        KeyShare first = HorcruxShardFile.parse(bytes(shard(0)), 2);
        KeyShare third = HorcruxShardFile.parse(bytes(shard(2)), 2);

        assertThat(third.index()).isEqualTo(3);
        assertThat(third.publicKey()).isEqualTo(publicKey());
        assertThat(Shares.combine(List.of(first, third))).isPresent();
    }

    @Test
    void shardIsWrittenAsHorcruxWroteIt() throws Exception {
        byte[] written = HorcruxShardFile.encode(HorcruxShardFile.parse(bytes(shard(1)), 2));

        assertThat(new ObjectMapper().readTree(written)).isEqualTo(shard(1));
    }

    @Test
    void publicKeyInAminoIsRead() throws Exception {
        byte[] amino =
                ByteString.fromHex("1624de6420").concat(publicKey().bytes()).toByteArray();

        KeyShare share =
                HorcruxShardFile.parse(bytes(shard(0).put("pubKey", amino).put("rsaKey", "AAAA")), 2);

        assertThat(share.publicKey()).isEqualTo(publicKey());
    }

    @ParameterizedTest
    @CsvSource({
        "privateShard,c2VjcmV0,6 bytes",
        "privateShard,secret!,not base64",
        "privateShard,//////////////////////////////////////////8=,invalid key share",
        "pubKey,c2VjcmV0,Ed25519 public key",
        "id,secret,integer"
    })
    void damageIsNamedWithoutQuotingTheFile(String field, String value, String words) throws Exception {
        byte[] content = bytes(shard(0).put(field, value));

        assertThatExceptionOfType(FileFormatException.class)
                .isThrownBy(() -> HorcruxShardFile.parse(content, 2))
                .withMessageContainingAll(field, words)
                .withMessageNotContaining(value);
    }

    /** tmkms clamps the number that it reads, so only the clamped hash of the seed gives the same key there. */
    @Test
    void expandedKeyBeginsWithTheClampedHashOfTheSeed() throws Exception {
        for (int i = 0; i < 32; i++) {
            byte[] seed = new byte[32];
            seed[0] = (byte) i;
            byte[] clamped = Arrays.copyOf(MessageDigest.getInstance("SHA-512").digest(seed), 32);
            clamped[0] &= (byte) 0xf8;
            clamped[31] = (byte) ((clamped[31] & 0x3f) | 0x40);
            byte[] scalar = Shares.combine(Shares.split(seed, 2, 2, new SecureRandom()))
                    .orElseThrow()
                    .scalar();

            assertThat(Base64.getDecoder().decode(ExpandedKey.encode(scalar).orElseThrow()))
                    .hasSize(64)
                    .startsWith(clamped);
        }
    }

    @Test
    void scalarThatNoSeedGivesHasNoExpandedKey() {
        byte[] scalar = new byte[32];
        scalar[0] = 8;

        assertThat(ExpandedKey.encode(scalar)).isEmpty();
    }

    private ConsensusPublicKey publicKey() throws Exception {
        return PrivValidatorKeyFile.parse(bytes(vectors.get("priv_validator_key")))
                .publicKey();
    }

    private ObjectNode shard(int position) {
        return (ObjectNode) vectors.get("shards").get(position).deepCopy();
    }

    private static byte[] bytes(JsonNode json) throws Exception {
        return Vectors.JSON.writeValueAsBytes(json);
    }
}
