package io.raftkms.signer.marks.confirm;

import io.raftkms.consensus.chain.RpcEvidence;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.rule.DoubleSignRule;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.Jump;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Seal;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.marks.confirm.SecondSignerRule.Facts;
import io.raftkms.signer.marks.confirm.SecondSignerRule.Watch;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Decides whether one read of a chain confirms a key's mark or jump. A pure function.
///
/// The first row that matches decides:
///
/// | # | condition                                                 | outcome                                    |
/// |---|-----------------------------------------------------------|--------------------------------------------|
/// | 1 | the key is sealed                                         | wait                                       |
/// | 2 | [SecondSignerRule] finds a second signer                  | alarm, pause                               |
/// | 3 | it finds a vote above the mark                            | raise the mark, which begins a new attempt |
/// | 4 | a foreign vote may have been made during the attempt      | wait                                       |
/// | 5 | the attempt began before the mark last became unconfirmed | wait                                       |
/// | 6 | the node asks for a jump far above the newest block       | wait                                       |
/// | 7 | the block does not                                        | wait                                       |
/// |   | [complete the evidence][RpcEvidence#isCompletedBy]        |                                            |
/// | 8 | the key is paused at that block                           | wait                                       |
/// | 9 | otherwise                                                 | confirm                                    |
///
/// A vote without a time was made between its block and the newest block. The alarm takes the earlier time, and the
/// wait takes the later time.
public final class ConfirmationRule {
    /** No node that follows a chain is this many blocks ahead of another one. */
    private static final long FAR_ABOVE = DoubleSignRule.JUMP_LIMIT / 10;

    /** A node whose newest block is older may be stuck, and says nothing about where the chain is. */
    private static final Duration RECENT = Duration.ofHours(1);

    private ConfirmationRule() {}

    /**
     * One leader's attempt to confirm one mark. A pause, a seal or a new leader discards it.
     *
     * @param since {@link KeyState#awaitsConfirmation}, taken from the ledger before the chain was read
     * @param seal a key that comes back has lost its reservations, so its own earlier votes look foreign
     * @param first the evidence of the first attempt. A signer that keeps running causes a new attempt at every block, so
     *     the alarm cannot use the present evidence
     */
    public record Attempt(long since, Optional<Seal> seal, RpcEvidence evidence, RpcEvidence first) {
        /**
         * Returns the attempt to which a read belongs.
         *
         * @param began a moment after {@code since} was taken, and before the read
         * @param newest the height that the read returned
         */
        public static Attempt after(
                Optional<Attempt> last, long since, Optional<Seal> seal, Instant began, long newest) {
            RpcEvidence anew = new RpcEvidence(began, newest);
            Optional<Attempt> kept = last.filter(attempt -> attempt.seal.equals(seal));
            return kept.filter(attempt -> attempt.since == since)
                    .orElseGet(() -> new Attempt(
                            since, seal, anew, kept.map(Attempt::first).orElse(anew)));
        }
    }

    /** The newest block of a node that follows the chain, with the time in its header. */
    public record NewestBlock(long height, Instant time) {
        /** Whether no node of this chain can be at the asked height. */
        public boolean rulesOut(long asked, Instant now) {
            return time.plus(RECENT).isAfter(now) && asked - height > FAR_ABOVE;
        }
    }

    /** Another signer runs. */
    public record Alarm(SeenVote vote, Command command) implements ConfirmationOutcome {}

    /** The mark is below a vote. */
    public record Raise(SeenVote vote, Command command) implements ConfirmationOutcome {}

    /** The chain has passed every height at which another signer could have signed. */
    public record Confirm(Command command) implements ConfirmationOutcome {}

    /** @param height of the foreign vote, the jump or the awaited block; otherwise of the newest block */
    public record Wait(ConfirmationWait reason, long height) implements ConfirmationOutcome {}

    /**
     * @param key as {@link Authorship#of} needs it
     * @param votes the key's votes in the two complete commits below the block, the newest first
     */
    public static ConfirmationOutcome decide(
            KeyState key, Attempt attempt, NewestBlock block, List<SeenVote> votes, Instant now) {
        if (key.sealed()) {
            return new Wait(ConfirmationWait.OUTDATED_READ, block.height());
        }
        Facts facts = Facts.beforeSigning(key.reached(), Optional.of(new Watch(attempt.first())));
        for (SeenVote vote : votes) {
            switch (SecondSignerRule.judge(vote, Authorship.of(vote, key), facts)) {
                case SECOND_SIGNER -> {
                    return new Alarm(
                            vote,
                            new Command.Pause(new KeySelection.One(key.key()), new Pause(OptionalLong.empty(), true)));
                }
                case ABOVE_MARK -> {
                    HeightRoundStep end = HeightRoundStep.endOf(vote.at().height());
                    return new Raise(vote, new Command.Raise(key.key(), new Enrolment.Floor(end, Optional.empty())));
                }
                case NOTHING, UNPROVEN -> {}
            }
        }
        for (SeenVote vote : votes) {
            Instant notAfter = vote.dated() ? vote.notBefore() : block.time();
            if (Authorship.of(vote, key) == Authorship.FOREIGN
                    && notAfter.isAfter(attempt.evidence().began())) {
                return new Wait(ConfirmationWait.RECENT_FOREIGN_VOTE, vote.at().height());
            }
        }
        return withoutOtherSigner(key, attempt, block, now);
    }

    private static ConfirmationOutcome withoutOtherSigner(
            KeyState key, Attempt attempt, NewestBlock block, Instant now) {
        if (!key.awaitsConfirmation().equals(Optional.of(attempt.since()))) {
            return new Wait(ConfirmationWait.OUTDATED_READ, block.height());
        }
        Optional<Long> farAbove = key.jump().map(Jump::height).filter(asked -> block.rulesOut(asked, now));
        if (farAbove.isPresent()) {
            return new Wait(ConfirmationWait.JUMP_ABOVE_CHAIN, farAbove.get());
        }
        RpcEvidence evidence = attempt.evidence();
        if (!evidence.isHighEnough(block.height())) {
            return new Wait(ConfirmationWait.TOO_FEW_BLOCKS, evidence.firstHeight() + 2);
        }
        if (!evidence.isCompletedBy(block.height(), block.time())) {
            return new Wait(ConfirmationWait.OLD_BLOCK, block.height());
        }
        if (key.pause().filter(pause -> pause.covers(block.height())).isPresent()) {
            return new Wait(ConfirmationWait.PAUSED, block.height());
        }
        return new Confirm(new Command.Confirm(key.key(), attempt.since(), block.height()));
    }
}
