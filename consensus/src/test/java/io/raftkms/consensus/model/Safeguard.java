package io.raftkms.consensus.model;

/**
 * The safeguards behind the promises. Each can be removed from the model, but not from the product; the comments name
 * the classes that implement it.
 */
enum Safeguard {
    /** Raft: a member votes only for a candidate whose log is not behind its own. Ratis. */
    LOG_COMPARED_IN_VOTE,
    /** A vote is durable before it is sent. DurableVoteRpc, VoteDirectoryFsync. */
    VOTE_FORCED,
    /** A follower fsyncs entries before it acknowledges them. Ratis, SettingAssertions, FsyncedReplies. */
    FORCED_BEFORE_ACKNOWLEDGED,
    /** A leader counts itself only for entries that are durable on its own disk. Ratis, SettingAssertions. */
    LEADER_FORCED_BEFORE_COUNTED,
    /** Raft: a leader commits only entries of its own term by counting acknowledgements. Ratis. */
    OWN_TERM_COUNTED,
    /** The term check and the insertion of an append are one atomic step. OneAtATimeInterceptor. */
    ONE_AT_A_TIME,
    /** A start makes durable what a killed process left in the page cache. RaftFiles. */
    REWRITTEN_AT_START,
    /** A snapshot contains the mark. SnapshotCodec. */
    SNAPSHOT_KEEPS_MARK,
    /** A snapshot contains the reservations. SnapshotCodec. */
    SNAPSHOT_KEEPS_RESERVATIONS,
    /** The watermark is compared with loaded snapshots and applied entries. Watermark, StoredMarks. */
    WATERMARK_COMPARED,
    /**
     * A start is refused if the log ends before an entry that the member's own files record as applied.
     * LogScan.requireReached.
     */
    OWN_FILES_COMPARED,
    /** Nothing is signed before its reservation is applied. LeaderSigning. */
    SIGNED_AFTER_COMMIT,
    /** The rule decides when the entry is applied. LedgerApply. */
    DECIDED_AT_APPLY,
    /** The reserved bytes are signed, not the request's. Release. */
    RESERVED_BYTES_SIGNED,
    /** The signed bytes are at the requested position. Release. */
    POSITION_COMPARED,
    /** Only the run that made a guess signs it without a log entry of its own. Guesses. */
    ONLY_OWN_GUESS_SIGNED,
    /** A run signs nothing from a guess that it returns. Guesses. */
    RETURNED_GUESS_NOT_SIGNED,
    /** A run returns no guess that it has signed. Guesses. */
    SIGNED_GUESS_NOT_RETURNED,
    /** Each start of a member draws a new run. Guesses. */
    FRESH_RUNS,
    /** Each submission has a new call id. InProcessSubmission. */
    FRESH_CALL_IDS,
    /** A leader answers only after it has applied an entry of its own term. LeaderSigning, Ratis. */
    READY_BEFORE_ANSWERING,
    /** A peer refuses a member whose log ends before an entry that the peer has recorded for it. HelloRule. */
    HELLO_REFUSES_OLD_LOG,
    /** A peer refuses a member whose vote file is older than the peer has recorded. HelloRule. */
    HELLO_REFUSES_OLD_VOTE,
    /** A peer refuses a data directory that it did not count. HelloRule. */
    HELLO_REFUSES_NEW_DISK,
    /** One refusal outweighs all acceptances, even if it comes later. HelloExchange. */
    REFUSAL_OUTWEIGHS,
    /**
     * A member forms only when all others report the same count, asked after its own count became durable.
     * FormationStep.
     */
    COUNT_CONFIRMED,

    // Resharing.
    /** A dealer gives parts only for the whole plan that it has prepared. Resharing. */
    WHOLE_PLAN_COMPARED,
    /** A member stores a generation only if its number is above the member's newest. Resharing. */
    NUMBER_RISES,
    /** A newcomer keeps the shares that it has, like every other receiver. Resharing. */
    NEWCOMER_STORES_BESIDE,
    /** A clean-up notes the member's own shares before it asks the others. Resharing. */
    NOTED_BEFORE_ASKING,
    /** A clean-up deletes nothing if the member's own shares have changed since. Resharing. */
    OWN_SHARES_UNCHANGED,
    /** Settling needs one member more than the threshold. ShareCleanUp. */
    SPARE_COUNTED,
    /** Settling uses the threshold of the new generation. ShareCleanUp. */
    THRESHOLD_OF_GENERATION,
    /** Settling counts only shares that fit, not equal numbers. ShareCleanUp. */
    ONLY_FITTING_COUNTED,
    /** Settling counts only members that have no newer generation. ShareCleanUp. */
    ONLY_NEWEST_COUNTED,
    /** A member drops the generations of failed attempts. ShareCleanUp. */
    FAILED_ATTEMPTS_DROPPED,
    /** Dropping a generation needs an answer from each of its receivers. ShareCleanUp. */
    EVERY_RECEIVER_ANSWERS,
    /** A member does not drop its newest generation. ShareCleanUp. */
    OWN_NEWEST_KEPT,
    /** A member does not drop its oldest generation. ShareCleanUp. */
    OWN_OLDEST_KEPT,
    /** A member does not drop another receiver's newest generation. ShareCleanUp. */
    OTHERS_NEWEST_KEPT,
    /** A member does not drop another receiver's oldest generation. ShareCleanUp. */
    OTHERS_OLDEST_KEPT,

    // Signature shares.
    /** The leader adds its own share only after the entry is committed and applied. JointSignature. */
    OWN_SHARE_AFTER_COMMIT,
    /** The leader adds its own share to a guess only when the node asks for that vote. JointSignature. */
    OWN_SHARE_AFTER_REQUEST,
    /** With a low threshold, an early share does not bind the partner. ShareRule. */
    NOT_RECORDED_IF_LOW,
    /** With a high threshold, a partner gives no share for an uncommitted entry or a guess. ShareRule. */
    NO_EARLY_SHARE_IF_HIGH,
    /** Only proven shares make a threshold low; the number of voters does not. ProvenHolders. */
    PROVEN_HOLDERS_COUNTED,
    /** A partner refuses an applied reservation that contradicts its record. GivenShares. */
    RECORD_OUTWEIGHS_LEDGER,
    /** A newcomer takes over the records of the holders. GivenShares. */
    RECORDS_TAKEN_OVER
}
