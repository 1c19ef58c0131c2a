package io.raftkms.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.files.ConsensusAddress;
import java.math.BigInteger;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The key and the vote are those of a throw-away node of 0xPolygon/cometbft v0.3.8-polygon. */
class Secp256k1EthTest {
    private static final byte[] SECRET = Base64.getDecoder().decode("YgSoFX27sr5YZburEdqSOVbFXEGRZrH4a6nYxNP1Ixg=");
    private static final ByteString VOTE = ByteString.fromHex(
            "6B080211020000000000000022480A20A6C0D8794A81D0FF3482357E7524F2C7D3521EF890CDE5175509A9779C3878EB12240801"
                    + "12208F72DEFE237FD2758197098185D1EDE8EA62E70F14B925642153A2BF7EAC18302A0C089EEBBED90610D2D6F699"
                    + "013206666F726B2D31");
    private static final byte[] SIGNATURE = Base64.getDecoder()
            .decode("eXMXKAYVbb/w6lGRfD2pCW1y1+0qsP3tkcHyWoTHC/hGJCho5fpticOpMVmIM1iqn29SFqySfMX+7y+QPTyD1wE=");

    @ParameterizedTest
    @EnumSource(names = {"SECP256K1_ETH", "SECP256K1_ETH_UNCOMPRESSED"})
    void hasTheSignatureAndTheAddressOfTheNode(KeyType type) {
        assertThat(Secp256k1.sign(key(type), SECRET, VOTE.toByteArray())).isEqualTo(SIGNATURE);
        assertThat(ConsensusAddress.of(key(type)).hex()).isEqualTo("B2227FCDAEBF123A1AD8250B8F05709A73E71C29");
        assertThat(verifies(type, SIGNATURE)).isTrue();
        assertThat(SignatureVerifier.of(key(type)).verifies(VOTE.substring(1), ByteString.copyFrom(SIGNATURE)))
                .isFalse();
    }

    @Test
    void onlyNodesWithCompressedKeysCheckTheRecoveryByte() {
        byte[] other = SIGNATURE.clone();
        other[Secp256k1.SIGNATURE_BYTES] ^= 1;

        assertThat(verifies(KeyType.SECP256K1_ETH, other)).isFalse();
        assertThat(verifies(KeyType.SECP256K1_ETH_UNCOMPRESSED, other)).isTrue();
    }

    @Test
    void oneSecretIsAnotherKeyInPlainSecp256k1() {
        ConsensusPublicKey plain = key(KeyType.SECP256K1);
        ConsensusPublicKey eth = key(KeyType.SECP256K1_ETH);

        assertThat(eth.bytes()).isEqualTo(plain.bytes());
        assertThat(eth.hex()).isEqualTo("secp256k1eth:" + plain.hex());
        assertThat(ConsensusAddress.of(eth)).isNotEqualTo(ConsensusAddress.of(plain));
        assertThat(verifies(KeyType.SECP256K1, SIGNATURE)).isFalse();
        assertThat(verifies(eth.type(), Secp256k1.sign(plain, SECRET, VOTE.toByteArray())))
                .isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"SECP256K1", "SECP256K1_ETH", "SECP256K1_ETH_UNCOMPRESSED"})
    void eitherSOfADeviceGivesTheSameSignature(KeyType type) {
        ConsensusPublicKey key = key(type);
        Set<Byte> lastBytes = new HashSet<>();
        for (byte message = 0; message < 8; message++) {
            byte[] signature = Secp256k1.sign(key, SECRET, new byte[] {message});
            byte[] digest = Secp256k1.digest(type, new byte[] {message});
            BigInteger r = new BigInteger(1, signature, 0, 32);
            BigInteger s = new BigInteger(1, signature, 32, 32);
            BigInteger order = Secp256k1.GROUP.getN();

            assertThat(Secp256k1.signature(key, digest, r, s)).contains(signature);
            assertThat(Secp256k1.signature(key, digest, r, order.subtract(s))).contains(signature);
            for (BigInteger wrong : List.of(BigInteger.ZERO, r, s.negate(), order, order.add(s))) {
                assertThat(Secp256k1.signature(key, digest, r, wrong)).isEmpty();
            }
            lastBytes.add(signature[signature.length - 1]);
        }
        assertThat(lastBytes).hasSizeGreaterThan(1);
    }

    private static boolean verifies(KeyType type, byte[] signature) {
        return SignatureVerifier.of(key(type)).verifies(VOTE, ByteString.copyFrom(signature));
    }

    private static ConsensusPublicKey key(KeyType type) {
        return Secp256k1.publicKey(type, SECRET).orElseThrow();
    }
}
