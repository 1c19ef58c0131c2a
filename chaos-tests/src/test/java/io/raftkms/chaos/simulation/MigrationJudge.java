package io.raftkms.chaos.simulation;

import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.marks.plan.Intent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The two promises of a {@link Migration}: no double signature, and no mark far above the chain. Each may be broken only
 * after the override for that very danger, or as a {@link Risk}. The judge reads the world, and never the gate's findings.
 */
@NullMarked
final class MigrationJudge {
    /** How far an explorer and a node can be apart, and over how many blocks a chain's usual pace is measured. */
    private static final long NEAR = 10;

    private static final Duration QUICK_ROLLBACK = Duration.ofMinutes(5);

    private static final HeightRoundStep ANY_POSITION = HeightRoundStep.endOf(Long.MAX_VALUE - 1);

    /** The overrides after which a promise was broken. */
    final Set<Statement> costlyOverrides = EnumSet.noneOf(Statement.class);

    private final World world;
    private final OldSigner oldSigner;
    private final List<Excuse> excuses = new ArrayList<>();

    /** The block to which the chain was last rolled back. */
    private long kept;

    /** The key's highest signature before that rollback. */
    private HeightRoundStep discarded = HeightRoundStep.ZERO;

    /** The key's last vote in the blocks that this rollback has kept. */
    private long lastKeptVote;

    /** The newest blocks at the times when the chain stood still. */
    private final NavigableSet<Long> standstills = new TreeSet<>();

    /** Whether that rollback was quick, and followed another standstill. */
    private boolean looksUsual;

    private boolean excused;

    /**
     * What could be known when a command began.
     *
     * @param rpcHeight empty if no RPC could be read
     * @param shownVote the key's highest vote that RPC showed
     * @param hadRequest whether the cluster had refused a node's request, and so knew its height
     */
    record Sight(
            Optional<KeyState> key,
            Optional<Long> rpcHeight,
            HeightRoundStep shownVote,
            boolean inactive,
            boolean hadRequest) {}

    /** @param count records that the excuse was needed */
    private record Excuse(HeightRoundStep upTo, Runnable count) {}

    MigrationJudge(World world, OldSigner oldSigner) {
        this.world = world;
        this.oldSigner = oldSigner;
    }

    /** Whether a promise was broken with an excuse. The history then has nothing more to show. */
    boolean hasExcused() {
        return excused;
    }

    Sight sight() {
        HeightRoundStep committed = world.rpc.isCurrent() && world.chain.lastVotedHeight() > 0
                ? new HeightRoundStep(world.chain.lastVotedHeight(), 0, Step.PRECOMMIT)
                : HeightRoundStep.ZERO;
        return new Sight(
                world.leader.state(),
                Optional.of(world.rpc.height()).filter(_ -> world.rpc.answers()),
                world.openSignatures()
                        .filter(world.rpc::shows)
                        .map(World::position)
                        .findFirst()
                        .orElse(committed),
                !world.chain.isInNewestSet(),
                !world.nodes.refusedHeights().isEmpty());
    }

    void afterStandstill() {
        standstills.add(world.chain.height());
    }

    void afterRollback(Duration standstill) {
        kept = world.chain.height();
        lastKeptVote = world.chain.lastVotedHeight();
        discarded = world.highestSigned();
        looksUsual = standstill.compareTo(QUICK_ROLLBACK) <= 0
                && !standstills.subSet(lastKeptVote - NEAR - 1, lastKeptVote).isEmpty();
        afterStandstill();
        if (world.leader.is(key -> !key.sealed() && key.doubt().isPresent())) {
            accept(Risk.ROLLBACK_BEFORE_CONFIRMATION, discarded);
        }
    }

    /** An excuse ends when the mark has passed its danger. */
    void forgetPassedExcuses() {
        if (!oldSigner.signs() && world.isAboveAllSignatures(world.leader.mark())) {
            excuses.clear();
        }
    }

    void onDoubleSigning(HeightRoundStep at, Violation violation) {
        excuses.stream()
                .filter(excuse -> at.compareTo(excuse.upTo()) <= 0)
                .findFirst()
                .orElseThrow(() -> violation)
                .count()
                .run();
        excused = true;
    }

    /** Judges the ledger after one entry of a command. */
    void afterEntry(Intent intent, Sight sight) {
        requireMarkNearChain(intent, sight);
        boolean enters = sight.key().filter(key -> !key.sealed()).isEmpty();
        if (enters && oldSigner.signs()) {
            acceptIfChosen(intent, Statement.IGNORE_HORCRUX, ANY_POSITION);
        }
        HeightRoundStep mark = world.leader.mark();
        HeightRoundStep last = world.highestSigned();
        if (intent.claim() instanceof Claim.FromFiles given) {
            boolean outdated =
                    given.files().stream().allMatch(file -> file.parse().at().compareTo(last) < 0);
            if (outdated && sight.shownVote().compareTo(mark) <= 0) {
                accept(Risk.IMPORTED_MARK_TOO_LOW, last);
            }
        } else if (enters && mark.compareTo(discarded) < 0) {
            acceptIfChosen(intent, Statement.NOT_ROLLED_BACK, discarded);
            whyRollbackIsHidden(sight).ifPresent(risk -> accept(risk, discarded));
        }
        if (intent.has(Statement.CHAIN_WAITS)) {
            acceptIfChosen(intent, Statement.IGNORE_RPC, last);
            acceptIfChosen(intent, Statement.NEVER_SIGNED, last);
            if (last.step() == Step.PROPOSAL && last.compareTo(discarded) > 0) {
                accept(Risk.UNSEEN_PROPOSAL, last);
            }
        }
    }

    private Optional<Risk> whyRollbackIsHidden(Sight sight) {
        if (sight.rpcHeight().isEmpty()) {
            return Optional.of(Risk.ROLLBACK_WITHOUT_RPC);
        }
        if (sight.rpcHeight().get() - kept < 2) {
            return Optional.of(Risk.RECENT_ROLLBACK);
        }
        if (world.shown()
                .filter(file -> file.at().height() >= lastKeptVote && file.at().compareTo(discarded) < 0)
                .isPresent()) {
            return Optional.of(Risk.ROLLBACK_WITH_OUTDATED_FILE);
        }
        if (looksUsual && sight.rpcHeight().get() - lastKeptVote <= NEAR) {
            return Optional.of(Risk.QUICK_ROLLBACK_AFTER_STANDSTILL);
        }
        return Optional.of(Risk.ROLLBACK_WHILE_JAILED).filter(_ -> sight.inactive());
    }

    /** A mark at the key's last signature is needed, however far a rollback has left the chain behind. */
    private void requireMarkNearChain(Intent intent, Sight sight) {
        long justified = Collections.max(List.of(
                world.chain.openHeight(),
                world.highestSigned().height(),
                sight.key().map(key -> key.mark().height()).orElse(0L)));
        if (world.leader.mark().height() - justified <= NEAR) {
            return;
        }
        Optional<Statement> override = Stream.of(Statement.ACCEPT_HALT, Statement.IGNORE_RPC)
                .filter(intent::has)
                .findFirst();
        if (override.isPresent()) {
            costlyOverrides.add(override.get());
        } else {
            Violation.require(
                    sight.rpcHeight().isEmpty() && !sight.hadRequest() && !ledgerShowsHeight(intent, sight),
                    "no mark is far above the chain without an override");
            world.risks.add(Risk.HIGH_MARK_WITHOUT_RPC);
        }
        excused = true;
    }

    /** Another signer may have gone on for any time since the mark of a key that does not sign here. */
    private static boolean ledgerShowsHeight(Intent intent, Sight sight) {
        return sight.key()
                .filter(key -> !key.sealed())
                .filter(key -> !(intent.claim() instanceof Claim.FromFiles)
                        || (!key.paused() && key.doubt().isEmpty()))
                .isPresent();
    }

    private void accept(Risk risk, HeightRoundStep upTo) {
        excuses.add(new Excuse(upTo, () -> world.risks.add(risk)));
    }

    private void acceptIfChosen(Intent intent, Statement override, HeightRoundStep upTo) {
        if (intent.has(override)) {
            excuses.add(new Excuse(upTo, () -> costlyOverrides.add(override)));
        }
    }
}
