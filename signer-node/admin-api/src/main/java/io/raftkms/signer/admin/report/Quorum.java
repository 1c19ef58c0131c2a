package io.raftkms.signer.admin.report;

/**
 * What a threshold key tolerates while all members run: failures, and an intruder.
 *
 * @param threshold how many shares sign together
 * @param holders members that have a share
 * @param voters members with a Raft vote, witnesses included
 */
public record Quorum(int threshold, int holders, int voters) {
    /** How many members may fail, whichever they are: the rest must be a majority, and have enough shares. */
    public int mayFail() {
        return Math.min(holders - threshold, (voters - 1) / 2);
    }

    /** Whether any two sets of signers have an honest member in common, if one holder is an intruder. */
    public boolean stopsLeadingIntruder() {
        return threshold >= thresholdAgainstIntruder(holders);
    }

    /** The lowest threshold above (N + 1) / 2. */
    public static int thresholdAgainstIntruder(int holders) {
        return (holders + 1) / 2 + 1;
    }

    /** Both guarantees, in full sentences. */
    public String sentences() {
        int spare = mayFail();
        return "Any " + threshold + " of " + holders + " shares can sign, and "
                + (spare <= 0 ? "no member" : spare == 1 ? "1 member" : spare + " members") + " may fail. "
                + (holders == threshold ? "If one share is lost, the others cannot repair it. " : "")
                + (stopsLeadingIntruder()
                        ? "An attacker who controls one member can neither steal the key nor double-sign."
                        : "An attacker who controls one member cannot steal the key, but can double-sign if that"
                                + " member is the leader.");
    }

    /** The short form: {@code any 2 of 3 sign, 1 may fail}. */
    @Override
    public String toString() {
        return "any " + threshold + " of " + holders + " sign, " + (mayFail() == 0 ? "none" : mayFail()) + " may fail";
    }
}
