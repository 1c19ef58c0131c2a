package io.raftkms.consensus.rule;

import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.signbytes.CanonicalMessage;

/**
 * The versions of log entries that this build can read and decide. Tests simulate a different build by replacing only
 * this class. The versions must therefore not be constants, because the compiler would inline constants into other
 * classes.
 *
 * <table>
 *   <caption>Versions</caption>
 *   <tr><th>version<th>{@link DoubleSignRule}<th>kinds of commands<th>types of keys
 *   <tr><td>1<td>no unconfirmed marks<td>all that are not listed below<td>Ed25519, secp256k1
 *   <tr><td>2<td>as version 1<td>as version 1<td>also BLS12-381, ML-DSA-65
 *   <tr><td>3<td>marks from an operator or a file are unconfirmed ({@link Doubt}); open {@link Guess}es<td>also
 *       guess, return<td>as version 2
 *   <tr><td>4<td>the chain can confirm a {@link Jump}; {@link MarkTrust#WITHOUT_FILE}; the sign bytes of forks;
 *       a raise to a reserved position is decided like any other raise
 *       <td>also confirm, distrust, define, rotate<td>also both forms of secp256k1eth
 *   <tr><td>5<td>a lowering that forgets the reservations passes a lifted {@link Seal}; {@link Pause#RECOVERY};
 *       {@link MarkTrust#NEXT_VOTE}<td>as version 4<td>as version 4
 * </table>
 */
public final class KnownVersions {
    private KnownVersions() {}

    /** The newest known version. All versions from 1 up to it are known, and must stay known. */
    public static int newest() {
        return 5;
    }

    /** The version to which a leader migrates an earlier ledger before it accepts commands. */
    public static int oldestWritten() {
        return 5;
    }

    /** The first version whose entries and ledgers can hold keys of this type. */
    public static int firstWith(KeyType type) {
        return switch (type) {
            case ED25519, SECP256K1 -> 1;
            case BLS12_381, ML_DSA_65 -> 2;
            case SECP256K1_ETH, SECP256K1_ETH_UNCOMPRESSED -> 4;
        };
    }

    /** The first version that accepts sign bytes that are not {@link CanonicalMessage#isStock stock}. */
    public static int firstWithSignBytesOfForks() {
        return 4;
    }

    /** The first version in which a mark from an operator or a file starts out unconfirmed; see {@link Doubt}. */
    public static int firstWithUnconfirmedMarks() {
        return 3;
    }

    /** The first version with {@link Guess}es. */
    public static int firstWithGuesses() {
        return 3;
    }

    /** The first version with {@link Jump}s, and with commands that confirm a mark or make it unconfirmed. */
    public static int firstWithConfirmations() {
        return 4;
    }

    /** The first version that supports definitions of chains and relays, and key rotation. */
    public static int firstWithDefinitions() {
        return 4;
    }

    /** The first version in which a mark can be lowered below a lifted {@link Seal}. */
    public static int firstWithLoweringPastSeals() {
        return 5;
    }

    /** The first version with {@link Pause#RECOVERY}. */
    public static int firstWithRecoveryPauses() {
        return 5;
    }

    /** The first version that recognizes a lagging node while a mark is unconfirmed; see {@link MarkTrust#NEXT_VOTE}. */
    public static int firstWithLaggingNodes() {
        return 5;
    }

    /** True if this build can read entries of this version and decides them like every other member. */
    public static boolean includes(int version) {
        return version >= 1 && version <= newest();
    }
}
