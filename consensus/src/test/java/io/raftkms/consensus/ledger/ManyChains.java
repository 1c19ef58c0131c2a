package io.raftkms.consensus.ledger;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The load of the tests that watch a member grow: chains that take turns to reserve a prevote.
 *
 * @param count the number of chains
 */
public record ManyChains(int count) {
    private static final ConsensusPublicKey KEY =
            new ConsensusPublicKey(KeyType.ED25519, ByteString.copyFrom(new byte[32]));
    private static final double MEGABYTE = 1024.0 * 1024;

    public List<Command> enrolments() {
        return IntStream.range(0, count)
                .<Command>mapToObj(chain -> new Command.Enrol(key(chain), new Enrolment.NewChain(1)))
                .toList();
    }

    /** @param number of the reservation among those of all chains, from 0 */
    public Command reservation(long number) {
        KeyId key = key(number % count);
        return new Command.Reserve(key, Ask.prevote(1 + number / count, 0, 'A').on(key.chainId()));
    }

    private static KeyId key(long chain) {
        return new KeyId("growth-" + chain, KEY);
    }

    /** The heap of this JVM that is in use after a full collection. */
    public static double liveMegabytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / MEGABYTE;
    }
}
