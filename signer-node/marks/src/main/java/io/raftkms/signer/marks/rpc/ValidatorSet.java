package io.raftkms.signer.marks.rpc;

import java.util.Collection;
import java.util.Map;

/**
 * The active validators of a chain at one height.
 *
 * @param powers voting power by address, upper-case hex
 */
public record ValidatorSet(long height, Map<String, Long> powers) {
    public ValidatorSet {
        powers = Map.copyOf(powers);
    }

    /** False for a validator that is jailed or inactive. */
    public boolean contains(String address) {
        return powers.containsKey(address);
    }

    /** The voting power of these validators together; an address outside the set adds nothing. */
    public long power(Collection<String> addresses) {
        return addresses.stream()
                .distinct()
                .mapToLong(address -> powers.getOrDefault(address, 0L))
                .sum();
    }

    public long totalPower() {
        return power(powers.keySet());
    }

    /** The part of the voting power that these validators have together, from 0 to 1. */
    public double share(Collection<String> addresses) {
        return (double) power(addresses) / totalPower();
    }

    /** Whether these validators have a third of the voting power or more, so that no round ends without their votes. */
    public boolean needs(Collection<String> addresses) {
        return share(addresses) >= 1.0 / 3;
    }

    /** Whether these validators have more than two thirds of the voting power, so that they need no other vote. */
    public boolean decides(Collection<String> addresses) {
        // CometBFT limits the total power to an eighth of the range, so neither product overflows.
        return 3 * power(addresses) > 2 * totalPower();
    }
}
