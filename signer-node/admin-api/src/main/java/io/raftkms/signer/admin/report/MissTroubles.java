package io.raftkms.signer.admin.report;

import static io.raftkms.signer.admin.report.ChainJudge.MISSED_IN_A_ROW;

import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.ChainObservation.KeyObservation;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.MissCause;
import io.raftkms.signer.admin.api.MissReason;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Why commits lack the validator's vote, in a row or scattered. The counts show that they do; only a measured {@link Miss} blames a part. */
@NullMarked
record MissTroubles(ClusterReport report, ChainEvidence chain) {
    /** Chains jail by the ratio of missed blocks, the Cosmos SDK by default at a half. RaftkmsMissingBlocks has the same limit. */
    private static final int MISSED_PERCENT = 20;

    /** Fewer commits give no ratio, and this many votes in a row show that the losses have ended. */
    private static final int TELLING_BLOCKS = 20;

    /** A restart or two of the node leave gaps that need no action once they are over. */
    private static final int RECURRING_GAPS = 3;

    /** A recent signature proves little while the chain makes blocks without the validator. */
    Optional<ChainTrouble> find() {
        return chain.signs() ? trouble() : Optional.empty();
    }

    /** A node that waits for its signer falls behind, and then looks stuck or idle. Only a wait in the present run explains that. */
    Optional<ChainTrouble> ofSigner() {
        return within(key -> Math.min(key.faultsInARow(), TELLING_BLOCKS))
                .filter(miss -> blamesSigner() && reason(miss) != MissReason.CATCHING_UP)
                .filter(_ -> chain.isAnswered() && chain.nodes().syncingAt() == null)
                .flatMap(_ -> trouble());
    }

    boolean blamesSigner() {
        return measured()
                .map(miss -> MissCause.ofWord(miss.cause()))
                .filter(cause -> cause == MissCause.RELAY || cause == MissCause.CLUSTER)
                .isPresent();
    }

    /** A typical miss, while blocks are missed. Empty if it belongs to an earlier outage. */
    Optional<Miss> measured() {
        return within(this::span);
    }

    private Optional<Miss> within(ToLongFunction<KeyObservation> newestBlocks) {
        long newest = chain.observed().map(ChainObservation::height).orElse(0L);
        long blocks =
                chain.observedKeys().stream().mapToLong(newestBlocks).max().orElse(0);
        // The commit of the newest block may not have been read yet.
        return Optional.ofNullable(report.ofLeader().missed().get(chain.id()))
                .filter(miss -> chain.haltedAt().isEmpty() && blocks > 0 && newest - miss.to() <= blocks + 1);
    }

    /** Whether the problem is about past blocks, while the node asks and the newest blocks have its votes. */
    boolean votesAgain(Problem why) {
        return (why.code() == ProblemKind.MISSED_BLOCKS || why.code() == ProblemKind.LOST_PROPOSALS)
                && (chain.keepsPace() || chain.isIdle())
                && chain.observedKeys().stream().allMatch(key -> key.presentInARow() >= MISSED_IN_A_ROW);
    }

    /** Over how many of the newest blocks the present losses extend. */
    private long span(KeyObservation key) {
        return missesOften(key) ? key.blocksSeen() : key.missedInARow();
    }

    /** Whether so many blocks are missing that the chain is marked, even if it signs again. */
    static boolean isHigh(ChainObservation.Tally blocks) {
        return blocks.checked() >= TELLING_BLOCKS && 100 * blocks.missed() >= MISSED_PERCENT * blocks.checked();
    }

    static boolean hasTellingBlocks(KeyObservation key) {
        return key.blocksSeen() >= TELLING_BLOCKS;
    }

    private boolean missesOften(KeyObservation key) {
        return hasTellingBlocks(key)
                && (100 * key.missed() >= MISSED_PERCENT * key.blocksSeen() || headsForJail(key))
                && key.gaps() >= RECURRING_GAPS
                && key.presentInARow() < TELLING_BLOCKS;
    }

    /** A chain with a strict window jails at a lower ratio. */
    private boolean headsForJail(KeyObservation key) {
        return chain.jail(key)
                .filter(jail -> jail.near() && key.missed() * jail.window() >= jail.allowed() * key.blocksSeen())
                .isPresent();
    }

    private Optional<ChainTrouble> trouble() {
        return chain.observedKeys().stream()
                .filter(key -> missesOften(key) || key.faultsInARow() >= MISSED_IN_A_ROW)
                .findFirst()
                .map(this::trouble);
    }

    private ChainTrouble trouble(KeyObservation key) {
        boolean often = missesOften(key);
        boolean signed =
                often ? 2 * key.signedButMissing() >= key.missed() : key.signedButMissingInARow() >= MISSED_IN_A_ROW;
        String validator = "the validator of " + chain.id();
        String cause = validator + " missed " + (often ? key.missed() + " of " : "") + "the last " + span(key)
                + " blocks" + (chain.jail(key).isEmpty() ? ", and can be jailed" : "")
                + measured().map(miss -> ": " + miss.explanation()).orElse("");
        String advice = measured()
                .map(this::advice)
                .orElse(signed ? NetworkTroubles.IF_FORK : "if the node has just come back, wait for three blocks");
        Remedy list = Remedy.run("chain missed").with(chain.id()).asOptional();
        Problem why = ProblemKind.MISSED_BLOCKS.because(
                validator + " is missing blocks", cause, advice + ". To see the cause of each miss, run: ", list);
        return signed ? ChainTrouble.uncounted(why) : ChainTrouble.waiting(why);
    }

    /** The latest reason that this release knows. Catching up only follows from another reason. */
    private static MissReason reason(Miss miss) {
        return miss.reasons().stream()
                .flatMap(word -> Stream.of(MissReason.values())
                        .filter(known -> known.word().equals(word)))
                .reduce((earlier, later) -> later == MissReason.CATCHING_UP ? earlier : later)
                .orElse(MissReason.NOT_OBSERVED);
    }

    private String advice(Miss miss) {
        String doctor = "`" + Remedy.named("doctor") + "`";
        return switch (reason(miss)) {
            case NODE_DOWN, SIGNATURE_UNUSED -> "read the node's log to see why it stopped, and keep it running";
            case SYNCING -> "if the node keeps falling behind or restarting, check its peers, load and log";
            case DID_NOT_ASK, ASKED_LATE -> "read the node's log, and check its peers, clock and load";
            case RELAY_SILENT -> "read the relay's log, and run " + doctor + " on its host";
            case DELAYED -> "check the network between the node's host and the members for delay and packet loss";
            case NO_LEADER, MEMBER_SILENT, SLOW -> "read the members' logs, and run " + doctor + " on each member";
            case SLOW_REPLICATION -> "measure the members' network and disks with " + doctor + " on each member";
            case SLOW_DISK -> "measure that disk with " + doctor + ", and move other load off it or use a faster one";
            case SLOW_KEY -> "check the key's device or the holders of its shares, and the connections to them";
            case REFUSED -> "if the refusals have ended, wait for three blocks. Otherwise read the leader's log";
            case SIGNED_IN_TIME -> "check the node's peers, clock and load; " + NetworkTroubles.IF_FORK;
            case OTHERS_MISSED, LEFT_OUT, TAKEOVER -> "there is nothing to repair at this validator";
            case CATCHING_UP -> "wait until the node has caught up. If this recurs, fix what the node waited for";
            case NODE_UNREACHABLE, NODE_OR_NETWORK -> "check both the node's log and its network to the members";
            case NOT_OBSERVED, NOT_READ -> "check that all members and relays run, and have the same release";
        };
    }
}
