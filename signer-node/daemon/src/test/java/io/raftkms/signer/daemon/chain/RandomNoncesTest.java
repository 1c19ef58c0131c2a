package io.raftkms.signer.daemon.chain;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.Secp256k1;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.daemon.chain.WatchedKey.CommitResult;
import io.raftkms.signer.marks.rpc.Commit;
import io.raftkms.signer.marks.rpc.Precommit;
import java.math.BigInteger;
import java.time.Clock;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A device gives another ECDSA signature each time, so the commit watch must judge a vote by its sign bytes alone. */
class RandomNoncesTest {
    private static final String CHAIN = "chain-1";
    private static final byte[] SECRET = HexFormat.of().parseHex("17".repeat(32));
    private static final Instant TIME = Instant.parse("2026-01-01T00:00:00Z");

    @ParameterizedTest
    @EnumSource(names = "SECP256K1.*", mode = EnumSource.Mode.MATCH_ALL)
    void anySignatureOfTheOwnVoteIsOursAndOneOfAnotherVoteIsForeign(KeyType type) {
        KeyId key = new KeyId(CHAIN, Secp256k1.publicKey(type, SECRET).orElseThrow());
        WatchedKey watched = new WatchedKey(key, Clock.systemUTC());
        KeyState state = KeyState.enrolled(key, new Enrolment.NewChain(1));
        long last = 4; // the first height at which a vote could raise the alarm
        for (long height = 1; height <= last; height++) {
            CanonicalVote vote = vote(height, TIME);
            state = state.reserved(new Reservation(vote.at().orElseThrow(), vote.signBytes()));
            watched.remember(state);
            assertThat(watched.compare(height, commit(watched, height, TIME)).result())
                    .isEqualTo(CommitResult.IN_TIME);
        }

        Commit one = commit(watched, last, TIME);
        Commit again = commit(watched, last, TIME);
        assertThat(again).isNotEqualTo(one);
        assertThat(watched.compare(last, one).result()).isEqualTo(CommitResult.IN_TIME);
        assertThat(watched.compare(last, again).result()).isEqualTo(CommitResult.IN_TIME);
        assertThat(watched.compare(last, commit(watched, last, TIME.plusSeconds(1)))
                        .result())
                .isEqualTo(CommitResult.FOREIGN);
    }

    private static CanonicalVote vote(long height, Instant time) {
        return new CanonicalVote(Step.PRECOMMIT.messageType(), height, 0, BlockId.NIL, time, CHAIN);
    }

    private static Commit commit(WatchedKey watched, long height, Instant time) {
        ByteString signature =
                sign(watched.key().publicKey(), vote(height, time).signBytes());
        Precommit precommit = new Precommit(height, 0, BlockId.NIL, Optional.of(time), time, signature, false);
        return new Commit(
                height, 0, BlockId.NIL, time, Map.of(watched.address(), Optional.of(precommit)), true, 1, "", "");
    }

    private static ByteString sign(ConsensusPublicKey key, ByteString bytes) {
        ECDomainParameters group = new ECDomainParameters(CustomNamedCurves.getByName("secp256k1"));
        ECDSASigner signer = new ECDSASigner();
        signer.init(true, new ECPrivateKeyParameters(new BigInteger(1, SECRET), group));
        byte[] digest = Secp256k1.digest(key.type(), bytes.toByteArray());
        BigInteger[] numbers = signer.generateSignature(digest);
        return ByteString.copyFrom(
                Secp256k1.signature(key, digest, numbers[0], numbers[1]).orElseThrow());
    }
}
