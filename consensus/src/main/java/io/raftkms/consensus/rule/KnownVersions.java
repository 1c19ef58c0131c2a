package io.raftkms.consensus.rule;

import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.signbytes.CanonicalMessage;

/// The versions of log entries that this build can read and decide. Tests simulate a different build by replacing only
/// this class. The versions must therefore not be constants, because the compiler would inline constants into other
/// classes.
///
/// | version | [DoubleSignRule]                         | kinds of commands             | types of keys             |
/// |---------|------------------------------------------|-------------------------------|---------------------------|
/// | 1       | no unconfirmed marks                     | all that are not listed below | Ed25519, secp256k1        |
/// | 2       | as version 1                             | as version 1                  | also BLS12-381, ML-DSA-65 |
/// | 3       | marks from an operator or a file are     | also guess, return            | as version 2              |
/// |         | unconfirmed ([Doubt]); open [Guess]es    |                               |                           |
/// | 4       | the chain can confirm a [Jump];          | also confirm, distrust,       | also both forms of        |
/// |         | [MarkTrust#WITHOUT_FILE]; the sign bytes | define, rotate                | secp256k1eth              |
/// |         | of forks; a raise to a reserved position |                               |                           |
/// |         | is decided like any other raise          |                               |                           |
/// | 5       | a lowering that forgets the reservations | as version 4                  | as version 4              |
/// |         | passes a lifted [Seal];                  |                               |                           |
/// |         | [Pause#RECOVERY]; [MarkTrust#NEXT_VOTE]  |                               |                           |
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
