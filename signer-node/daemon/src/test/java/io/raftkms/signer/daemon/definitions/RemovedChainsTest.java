package io.raftkms.signer.daemon.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.Sha256;
import io.raftkms.protocol.files.SecretSeed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemovedChainsTest {
    /** Each letter is a key. The removed definition has the key a. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "left by an adoption, a, a, '', false",
        "left by a rotation, b, ab, '', false",
        "never taken over, a, '', '', false",
        "not sealed yet, a, '', a, false",
        "a new key, b, a, '', true",
        "a second validator, ab, a, '', true",
        "on a witness, '', a, b, true",
        "the second has left again, a, b, a, true"
    })
    void yieldsOnlyToAKeyThatIsNotRetired(String name, String inFile, String sealed, String signing, boolean yields) {
        Map<KeyId, Boolean> ledger = new HashMap<>();
        keys(sealed).forEach(key -> ledger.put(key, true));
        keys(signing).forEach(key -> ledger.put(key, false));

        assertThat(RemovedChains.yieldsToFile(keys("a").get(0), keys(inFile), ledger))
                .as(name)
                .isEqualTo(yields);
    }

    private static List<KeyId> keys(String letters) {
        return letters.chars()
                .mapToObj(letter -> new KeyId(
                        "c-1",
                        SecretSeed.copyOf(Sha256.of(new byte[] {(byte) letter})).publicKey()))
                .toList();
    }
}
