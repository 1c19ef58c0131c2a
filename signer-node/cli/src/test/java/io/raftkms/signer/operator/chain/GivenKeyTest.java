package io.raftkms.signer.operator.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.ExpandedKey;
import io.raftkms.protocol.files.KeyFiles;
import io.raftkms.protocol.files.PrivValidatorKeyFile;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.cli.chain.OldHomes;
import java.io.ByteArrayInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GivenKeyTest {
    private final SecureRandom random = new SecureRandom();
    private final SecretSeed seed = SecretSeed.random(random);

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16"})
    void readsAKeyFromStandardInputAsWindowsSavesIt(String encoding) {
        String json = new String(new PrivValidatorKeyFile(seed).encode(), StandardCharsets.UTF_8);

        GivenKey key = piped(json.replace("\n", "\r\n").getBytes(Charset.forName(encoding)), null);
        key.close();

        assertThat(key.publicKey()).isEqualTo(seed.publicKey());
        assertThat(key.piped()).isTrue();
        assertThat(key.seed().orElseThrow().isDestroyed()).isTrue();
    }

    @Test
    void namesWhatIsWrongWithTheInput() {
        byte[] secp = SoftsignKey.encode(SecretSeed.random(KeyType.SECP256K1, random));

        assertThatThrownBy(() -> piped(new byte[0], null)).hasMessageContainingAll("standard input", "empty");
        assertThatThrownBy(() -> piped(new byte[100_000], null)).hasMessageContaining("16384 bytes");
        assertThatThrownBy(() -> piped(secp, 2)).hasMessageContaining("only Ed25519");
    }

    @Test
    void aSplitIsTheSameOnlyForTheSameMembersThresholdAndId() {
        List<KeyShare> shares = RepeatableSplit.of(seed, 2, List.of("a#1", "b#2", "c#3"), "1");

        assertThat(Shares.combine(shares.subList(1, 3)).orElseThrow().seed().orElseThrow())
                .isEqualTo(seed.copy());
        assertThat(shares.stream().map(KeyShare::publicShare)).doesNotHaveDuplicates();
        assertThat(RepeatableSplit.of(seed, 2, List.of("a#1", "b#2", "c#3"), "2")
                        .get(0)
                        .value())
                .isNotEqualTo(shares.get(0).value());
        assertThat(first(2, "c#3"))
                .isEqualTo(shares.get(0).value())
                .isNotEqualTo(first(2, "d#4"))
                .isNotEqualTo(first(3, "c#3"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void expandedKeyBecomesRepeatableSharesOfTheSameKey(boolean exported) throws Exception {
        byte[] file = OldHomes.expanded(seed, exported).getBytes(StandardCharsets.UTF_16);
        List<String> holders = List.of("a#1", "b#2", "c#3");
        GivenKey key = piped(file, 2);
        List<KeyShare> shares = key.split(holders, "1");

        assertThat(key.publicKey()).isEqualTo(seed.publicKey());
        assertThat(Shares.combine(shares.subList(1, 3)).orElseThrow().seed()).isEmpty();
        assertThat(Shares.combine(shares.subList(0, 1))).isEmpty();
        assertThat(shares.get(0).value())
                .isEqualTo(key.split(holders, "1").get(0).value())
                .isNotEqualTo(key.split(holders, "2").get(0).value());
        assertThat(KeyFiles.holds(file, seed.publicKey())).isTrue();
        assertThatThrownBy(() -> piped(file, null)).hasMessageStartingWith(MessageCode.KEY_TYPE_UNSUPPORTED.toString());
        key.close();
        assertThatThrownBy(() -> key.split(holders, "1")).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void doubtfulExpandedKeyIsRefused() throws Exception {
        byte[] unclamped = Base64.getDecoder().decode(OldHomes.expanded(seed, false));
        unclamped[0] |= 1;
        byte[] wrongPublicKey = Base64.getDecoder().decode(OldHomes.expanded(seed, true));
        wrongPublicKey[95] ^= 1;
        byte[] ofGo = HexFormat.of()
                .parseHex(
                        HexFormat.of().formatHex(seed.copy()) + seed.publicKey().hex());
        Base64.Encoder base64 = Base64.getEncoder();

        assertThat(ExpandedKey.parse(base64.encode(unclamped), true).map(ExpandedKey::publicKey))
                .contains(seed.publicKey());
        assertThat(ExpandedKey.parse(base64.encode(unclamped), false)).isEmpty();
        assertThat(ExpandedKey.parse(base64.encode(wrongPublicKey), true)).isEmpty();
        assertThat(ExpandedKey.parse(base64.encode(ofGo), true)).isEmpty();
    }

    private byte[] first(int threshold, String third) {
        return RepeatableSplit.of(seed, threshold, List.of("a#1", "b#2", third), "1")
                .get(0)
                .value();
    }

    private static GivenKey piped(byte[] input, Integer threshold) {
        return GivenKey.ofStandardInput(new ByteArrayInputStream(input), threshold);
    }
}
