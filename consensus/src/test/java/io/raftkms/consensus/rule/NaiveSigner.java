package io.raftkms.consensus.rule;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A second, independent model of the rule, for one key. It works on contents instead of bytes, searches unsorted lists,
 * and shares no logic with the rule. A position is a {@link #number}. An operation returns whether it was accepted.
 */
public final class NaiveSigner {
    private static final int KEPT = 32;
    private static final int OPEN_GUESSES = 4;
    private static final int STEPS = 4;
    private static final int PER_HEIGHT = 1_000 * STEPS;
    private static final long NOT_PAUSED = Long.MAX_VALUE;

    /** The outcome and, for a signature, the request whose content is signed. */
    public record Verdict(String outcome, Ask signed) {}

    /** @param signed what another signer signed at the position; null if that is unknown */
    public record Floor(long at, Ask signed) {}

    /**
     * The log entry of an operation. The model has its own version numbers, because their meaning must never change.
     *
     * @param since the entry's index; 0 if the ledger is older than version 4
     */
    public record Origin(int version, long since) {
        public boolean rejects(Ask ask) {
            return ask != null && ask.undated() && version < 4;
        }
    }

    /** The values that the model and the real state must agree on. */
    public record Summary(
            long mark,
            boolean sealed,
            int kept,
            int guesses,
            MarkTrust trust,
            Long awaited,
            boolean copied,
            boolean recovering) {
        public static Summary of(KeyState key) {
            return new Summary(
                    number(key.mark()),
                    key.sealed(),
                    key.reservations().size(),
                    key.guesses().size(),
                    key.doubt().map(Doubt::trust).orElse(null),
                    key.awaitsConfirmation().orElse(null),
                    key.pausedForSecondSigner(),
                    key.pausedForRecovery());
        }
    }

    private record Precommit(long height, long connection) {}

    private final List<Ask> kept = new ArrayList<>();
    private final List<Long> everSigned = new ArrayList<>();
    /** Positions up to which another signer may have signed. */
    private final List<Long> floors = new ArrayList<>();

    private final Map<Guess, Ask> guesses = new HashMap<>();
    private final List<Precommit> evidence = new ArrayList<>();
    private final long firstMark;
    private final boolean newChain;
    private long mark;
    private boolean sealed;
    private long sealedAt = -1;
    private long loweredTo = -1;
    private long pausedFrom = NOT_PAUSED;
    private boolean copied;
    private boolean recovering;
    /** Null if the mark is confirmed. */
    private MarkTrust trust;
    /** The index that a confirmation must quote; null if there is nothing to confirm. */
    private Long awaited;

    private long doubtedHeight;
    private long votedHeight;

    /** A key with a confirmed mark, on a new chain that begins at height 1. */
    public NaiveSigner() {
        this(new Floor(endOf(0), null), true);
    }

    public NaiveSigner(Floor first, boolean newChain) {
        this.firstMark = first.at();
        this.newChain = newChain;
        moveTo(first);
    }

    public Verdict ask(Ask ask, long connection, Origin origin) {
        Verdict early = withoutReservation(ask, origin);
        if (early != null) {
            if (early.equals(refusal("HEIGHT_REGRESSION")) && trust == MarkTrust.NEXT_BLOCK && origin.version() >= 5) {
                trust = MarkTrust.NEXT_VOTE;
            }
            return early;
        }
        if (trust != MarkTrust.WITHOUT_FILE && completesEvidence(ask, connection)) {
            if (height(mark) < ask.height() - 1) {
                moveTo(new Floor(endOf(ask.height() - 1), null));
            }
            trust = null;
        } else if (trust != null) {
            hear(ask, connection);
            if (!allowedUnconfirmed(ask)) {
                return refusal("UNCONFIRMED");
            }
            if (ask.step() != Step.PROPOSAL && ask.block() != Ask.NIL) {
                votedHeight = ask.height();
            }
        } else if (tooFar(ask)) {
            if (origin.since() > 0) {
                awaited = Objects.requireNonNullElse(awaited, origin.since());
                hear(ask, connection);
            }
            return refusal("BEYOND_JUMP_LIMIT");
        }
        keep(ask);
        setMark(number(ask));
        return new Verdict("RESERVE", keptAt(mark));
    }

    /** Null if the request is for a free position, or matches an open guess. */
    private Verdict withoutReservation(Ask ask, Origin origin) {
        if (sealed) {
            return refusal("SEALED");
        }
        if (ask.height() >= pausedFrom) {
            return refusal("PAUSED");
        }
        if (origin.rejects(ask)) {
            return refusal("MALFORMED");
        }
        Ask old = keptAt(number(ask));
        if (old != null) {
            boolean same = ask.step() == Step.PROPOSAL
                    ? old.equals(ask)
                    : old.block() == ask.block() && old.undated() == ask.undated();
            if (guesses.containsValue(old)) {
                return same ? null : refusal("GUESSED");
            }
            return same ? new Verdict("REUSE", old) : refusal("CONFLICT");
        }
        long reached = highest(guesses.values());
        if (number(ask) > reached) {
            return null;
        }
        if (ask.height() < height(reached)) {
            return refusal("HEIGHT_REGRESSION");
        }
        return refusal(number(ask) / STEPS < reached / STEPS ? "ROUND_REGRESSION" : "STEP_REGRESSION");
    }

    private boolean allowedUnconfirmed(Ask ask) {
        boolean next = ask.height() <= height(mark) + 1;
        boolean live = ask.step() == Step.PROPOSAL || ask.block() != Ask.NIL || ask.height() == votedHeight;
        return switch (trust) {
            case NONE, WITHOUT_FILE -> false;
            case NEXT_BLOCK -> next && live;
            case NEXT_VOTE -> next && live && (ask.step() != Step.PROPOSAL || votedHeight != 0);
            case WAITING_CHAIN -> next && (live || ask.height() <= Math.max(doubtedHeight, votedHeight) + 1);
        };
    }

    private boolean tooFar(Ask ask) {
        return ask.height() > height(mark) + (newChain && mark == firstMark && kept.isEmpty() ? 101 : 100_000);
    }

    private void hear(Ask ask, long connection) {
        boolean repeated = !evidence.isEmpty() && evidence.get(0).height() == ask.height();
        if (ask.step() == Step.PRECOMMIT && ask.block() != Ask.NIL && !repeated) {
            evidence.add(0, new Precommit(ask.height(), connection));
        }
    }

    private boolean completesEvidence(Ask ask, long connection) {
        return connection != 0
                && ask.step() == Step.PREVOTE
                && ask.block() != Ask.NIL
                && evidence.size() >= 2
                && evidence.get(0).equals(new Precommit(ask.height() - 1, connection))
                && evidence.get(1).equals(new Precommit(ask.height() - 2, connection));
    }

    public boolean guess(Guess guess, Ask ask, Origin origin) {
        if (trust != null
                || guesses.size() == OPEN_GUESSES
                || keptAt(number(ask)) != null
                || tooFar(ask)
                || withoutReservation(ask, origin) != null
                || kept.stream().anyMatch(old -> number(old) > mark && !guesses.containsValue(old))) {
            return false;
        }
        guesses.put(guess, ask);
        keep(ask);
        return true;
    }

    public boolean withdraw(Guess guess) {
        Ask guessed = guesses.remove(guess);
        if (guessed == null) {
            return false;
        }
        kept.remove(guessed);
        everSigned.removeIf(at -> at == number(guessed));
        return true;
    }

    /** @param fromHeight 0 for every height */
    public void pause(long fromHeight, boolean copiedKey) {
        pausedFrom = Math.min(pausedFrom, fromHeight);
        copied |= copiedKey;
        recovering = false;
    }

    public void pauseForRecovery(Origin origin) {
        recovering = origin.version() >= 5;
    }

    public void resume(Origin origin) {
        if (copied) {
            distrust(MarkTrust.NONE, origin.since());
        } else if (pausedFrom != NOT_PAUSED && origin.since() > 0) {
            evidence.clear();
            awaited = trust == null ? null : origin.since();
        }
        pausedFrom = NOT_PAUSED;
        copied = false;
        recovering = false;
    }

    /** Makes the mark unconfirmed, if the version of the entry has unconfirmed marks. */
    public void distrust(MarkTrust level, Origin origin) {
        if (origin.version() >= 3) {
            distrust(level, origin.since());
        }
    }

    private void distrust(MarkTrust level, long since) {
        trust = trust == MarkTrust.WITHOUT_FILE ? trust : level;
        awaited = since;
        doubtedHeight = height(mark);
        votedHeight = 0;
        evidence.clear();
    }

    /** Makes the mark unconfirmed if the key has signed nothing here. */
    public void distrustFirstMark(Origin origin) {
        if (mark == firstMark && kept.stream().allMatch(ask -> number(ask) == mark)) {
            distrust(newChain ? MarkTrust.WAITING_CHAIN : MarkTrust.NEXT_BLOCK, origin);
        }
    }

    public boolean confirm(long since, long height) {
        if (sealed || height >= pausedFrom || awaited == null || awaited != since) {
            return false;
        }
        if (endOf(height) > mark) {
            moveTo(new Floor(endOf(height), null));
        }
        trust = null;
        awaited = null;
        evidence.clear();
        return true;
    }

    public boolean raise(Floor floor, boolean chainWaits, boolean lateFile, Origin origin) {
        if (sealed || origin.rejects(floor.signed()) || (trust == MarkTrust.WITHOUT_FILE && chainWaits)) {
            return false;
        }
        if (trust == MarkTrust.WITHOUT_FILE && lateFile) {
            return importLateFile(floor, origin);
        }
        if (floor.at() == mark && agreesWith(floor)) {
            if (chainWaits && trust != null) {
                distrust(MarkTrust.WAITING_CHAIN, origin);
            }
            return true;
        }
        boolean reserved = floor.signed() != null && keptAt(floor.at()) != null;
        if (floor.at() <= mark || (reserved && !agreesWith(floor))) {
            return false;
        }
        boolean positionOnly = reserved && origin.version() < 4;
        moveTo(positionOnly ? new Floor(floor.at(), null) : floor);
        distrust(chainWaits && !positionOnly ? MarkTrust.WAITING_CHAIN : MarkTrust.NONE, origin);
        return true;
    }

    private boolean importLateFile(Floor floor, Origin origin) {
        boolean unprovenProposal = floor.at() % STEPS == Step.PROPOSAL.number() && floor.signed() == null;
        boolean ownExport = sealedAt >= 0 && (floor.at() <= sealedAt || unprovenProposal);
        if (ownExport || height(floor.at()) < height(mark) - 10) {
            return false;
        }
        if (floor.at() > mark) {
            moveTo(floor);
        } else if (floor.at() == mark && floor.signed() != null && kept.isEmpty() && origin.version() >= 5) {
            keep(floor.signed());
        }
        trust = null;
        distrust(MarkTrust.NONE, origin);
        return true;
    }

    public boolean lower(long target, boolean forget, Origin origin) {
        if (sealed || pausedFrom != 0 || target > mark || (target < sealedAt && (!forget || origin.version() < 5))) {
            return false;
        }
        if (target == mark) {
            return target == loweredTo;
        }
        if (!forget && !everythingAboveIsKept(target)) {
            return false;
        }
        if (forget) {
            kept.retainAll(guesses.values());
            everSigned.removeIf(at -> keptAt(at) == null);
            floors.clear();
            floors.add(target);
        }
        guesses.clear();
        loweredTo = target;
        setMark(target);
        if (target < sealedAt) {
            sealedAt = target;
            trust = null;
            distrust(MarkTrust.WAITING_CHAIN, origin);
        } else if (trust != null) {
            distrust(trust == MarkTrust.NEXT_VOTE ? MarkTrust.NEXT_BLOCK : trust, awaited);
        }
        return true;
    }

    private boolean everythingAboveIsKept(long target) {
        return kept.stream().anyMatch(ask -> number(ask) <= target)
                && everSigned.stream().allMatch(at -> at <= target || keptAt(at) != null)
                && floors.stream().allMatch(at -> at <= target);
    }

    /** Seals the key at the highest known position. */
    public void seal() {
        setMark(highestKnown());
        sealedAt = mark;
        sealed = true;
    }

    public boolean unseal(Floor floor, boolean neverUsed, boolean withoutFile, Origin origin) {
        if (!sealed || origin.rejects(floor.signed())) {
            return false;
        }
        if (withoutFile || floor.at() > mark) {
            kept.clear();
            moveTo(new Floor(Math.max(mark, floor.at()), floor.signed()));
            if (trust == MarkTrust.WITHOUT_FILE) {
                trust = null;
                distrust(MarkTrust.NONE, origin.since());
            }
        } else if (!neverUsed || floor.at() < mark || !agreesWith(floor)) {
            return false;
        }
        sealed = false;
        distrust(withoutFile ? MarkTrust.WITHOUT_FILE : MarkTrust.NONE, origin);
        return true;
    }

    /** The key that replaces this key in a rotation. */
    public NaiveSigner successor(boolean usedElsewhere, Origin origin) {
        NaiveSigner next = height(mark) == 0 ? new NaiveSigner() : new NaiveSigner(new Floor(mark, null), false);
        next.pause(pausedFrom, copied);
        next.recovering = recovering;
        if (trust != null || usedElsewhere) {
            next.distrust(trust == MarkTrust.WITHOUT_FILE ? trust : MarkTrust.NONE, origin);
        }
        return next;
    }

    public Summary summary() {
        return new Summary(
                mark,
                sealed,
                kept.size(),
                guesses.size(),
                trust,
                awaited,
                copied && !sealed,
                recovering && sealedAt < 0);
    }

    public long highestKnown() {
        return highest(kept);
    }

    private long highest(Collection<Ask> asks) {
        long highest = mark;
        for (Ask ask : asks) {
            highest = Math.max(highest, number(ask));
        }
        return highest;
    }

    private boolean agreesWith(Floor floor) {
        return floor.signed() == null || floor.signed().equals(keptAt(floor.at()));
    }

    private void moveTo(Floor floor) {
        kept.removeIf(ask -> number(ask) <= floor.at() && guesses.containsValue(ask));
        floors.add(floor.at());
        setMark(floor.at());
        if (floor.signed() != null) {
            keep(floor.signed());
        }
    }

    private void setMark(long to) {
        mark = to;
        guesses.values().removeIf(ask -> number(ask) <= to);
        if (trust == null) {
            awaited = null;
            evidence.clear();
        }
    }

    private void keep(Ask ask) {
        if (keptAt(number(ask)) != null) {
            return;
        }
        if (kept.size() == KEPT) {
            kept.remove(kept.stream()
                    .filter(old -> number(old) <= mark)
                    .min(Comparator.comparing(Ask::position))
                    .orElseThrow());
        }
        kept.add(ask);
        everSigned.add(number(ask));
    }

    private Ask keptAt(long at) {
        for (Ask ask : kept) {
            if (number(ask) == at) {
                return ask;
            }
        }
        return null;
    }

    private static Verdict refusal(String reason) {
        return new Verdict(reason, null);
    }

    private static long height(long position) {
        return position / PER_HEIGHT;
    }

    private static long endOf(long height) {
        return number(HeightRoundStep.endOf(height));
    }

    /** The inverse of {@link #number}. */
    public static HeightRoundStep position(long number) {
        long height = height(number);
        return number == endOf(height)
                ? HeightRoundStep.endOf(height)
                : new HeightRoundStep(
                        height, (int) (number % PER_HEIGHT / STEPS), Step.values()[(int) (number % STEPS)]);
    }

    /** Gives each position a number. The positions in the random tests are far too low for an overflow. */
    public static long number(HeightRoundStep at) {
        return number(at.height(), at.round(), at.step());
    }

    private static long number(Ask ask) {
        return number(ask.height(), ask.round(), ask.step());
    }

    private static long number(long height, long round, Step step) {
        return height * PER_HEIGHT + Math.min(round, 900) * STEPS + step.number();
    }
}
