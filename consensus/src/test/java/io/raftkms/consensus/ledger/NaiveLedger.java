package io.raftkms.consensus.ledger;

import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Asks;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.consensus.rule.NaiveSigner;
import io.raftkms.consensus.rule.NaiveSigner.Origin;
import io.raftkms.consensus.rule.NaiveSigner.Verdict;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A second, independent model of the ledger: a version, the definitions, and a {@link NaiveSigner} for each key. */
final class NaiveLedger {
    private final EncodedAsks asks;
    private final Map<KeyId, NaiveSigner> signers = new HashMap<>();
    private final Map<KeyId, Enrolment> enrolments = new HashMap<>();
    private final Map<String, Definition> definitions = new HashMap<>();
    private int version = 1;

    NaiveLedger(EncodedAsks asks) {
        this.asks = asks;
    }

    /** Applies an entry to the model, and requires the same answer and state as the real ledger has. */
    void follow(Entry entry, long index, Transition real) {
        Origin origin = new Origin(entry.version(), since(index));
        if (entry.command() instanceof Command.Reserve reserve) {
            NaiveSigner signer = signers.get(reserve.key());
            Verdict verdict = signer == null
                    ? new Verdict("NOT_ENROLLED", null)
                    : signer.ask(asks.content(reserve.reservation().signBytes()), reserve.connection(), origin);
            Decision decision = ((Answer.Decided) real.answer()).decision();
            requireEqual("decision", verdict.outcome(), Asks.outcome(decision));
            requireEqual(
                    "signed bytes",
                    Optional.ofNullable(verdict.signed())
                            .map(ask -> asks.encode(reserve.key(), ask).signBytes()),
                    Asks.released(decision));
        } else {
            requireEqual("accepted", apply(entry.command(), origin, index), CheckedLog.accepted(real.answer()));
        }
        requireEqual("version", version, real.next().version());
        requireEqual("definitions", definitions, real.next().definitions());
        requireEqual("number of keys", signers.size(), real.next().keys().size());
        for (KeyState key : real.next().keys()) {
            requireEqual(key.key(), signers.get(key.key()).summary(), NaiveSigner.Summary.of(key));
        }
    }

    private boolean apply(Command command, Origin origin, long index) {
        if (command instanceof Command.Enrol enrol) {
            return enrol(enrol, origin);
        }
        if (command instanceof Command.OnKey onKey) {
            return signers.containsKey(onKey.key()) && applyTo(signers.get(onKey.key()), onKey, origin);
        }
        if (command instanceof Command.OnKeys onKeys) {
            boolean accepted = false;
            for (Map.Entry<KeyId, NaiveSigner> signer : signers.entrySet()) {
                accepted |= onKeys.keys().includes(signer.getKey()) && applyTo(signer.getValue(), command, origin);
            }
            return accepted;
        }
        if (command instanceof Command.Define define) {
            return define(define, index);
        }
        if (command instanceof Command.FinalizeUpgrade upgrade) {
            boolean hadUnconfirmedMarks = version >= 3;
            version = Math.max(version, upgrade.version());
            if (!hadUnconfirmedMarks) {
                signers.values().forEach(signer -> signer.distrustFirstMark(new Origin(version, since(index))));
            }
            return version == upgrade.version();
        }
        if (command instanceof Command.Noop) {
            return true;
        }
        throw new AssertionError("NaiveLedger has no model of " + command);
    }

    private boolean applyTo(NaiveSigner signer, Command command, Origin origin) {
        if (command instanceof Command.Guess guess) {
            return signer.guess(guess.guess(), asks.content(guess.signBytes()), origin);
        }
        if (command instanceof Command.Return returned) {
            return signer.withdraw(returned.guess());
        }
        if (command instanceof Command.Raise raise) {
            return signer.raise(floor(raise.floor()), raise.chainWaits(), raise.lateFile(), origin);
        }
        if (command instanceof Command.Lower lower) {
            return signer.lower(NaiveSigner.number(lower.to()), lower.forgetRecent(), origin);
        }
        if (command instanceof Command.Confirm confirm) {
            return signer.confirm(confirm.since(), confirm.height());
        }
        if (command instanceof Command.Unseal unseal) {
            NaiveSigner.Floor floor = floor(unseal.floor());
            return twinAllows(
                            unseal.key(), Math.max(floor.at(), signer.summary().mark()), null)
                    && signer.unseal(floor, unseal.neverUsedElsewhere(), unseal.withoutFile(), origin);
        }
        if (command instanceof Command.Rotate rotate) {
            return rotate(signer, rotate, origin);
        }
        switch (command) {
            case Command.Seal _ -> signer.seal();
            case Command.Distrust _ -> signer.distrust(MarkTrust.NONE, origin);
            case Command.Pause pause ->
                signer.pause(pause.pause().fromHeight().orElse(0), pause.pause().copiedKey());
            case Command.Resume _ -> signer.resume(origin);
            default -> throw new AssertionError("NaiveLedger has no model of " + command);
        }
        return true;
    }

    private boolean enrol(Command.Enrol enrol, Origin origin) {
        KeyId key = enrol.key();
        if (signers.containsKey(key)) {
            return !signers.get(key).summary().sealed() && enrol.enrolment().equals(enrolments.get(key));
        }
        NaiveSigner.Floor floor = floor(enrol.enrolment());
        if (origin.rejects(floor.signed()) || !twinAllows(key, floor.at(), null)) {
            return false;
        }
        NaiveSigner signer = new NaiveSigner(floor, enrol.enrolment() instanceof Enrolment.NewChain);
        signer.distrustFirstMark(origin);
        if (enrol.paused()) {
            signer.pause(0, false);
            signer.distrust(MarkTrust.NONE, origin);
        }
        if (enrol.withoutFile()) {
            signer.distrust(MarkTrust.WITHOUT_FILE, origin);
        }
        if (enrol.paused() && enrol.withoutFile()) {
            signer.pauseForRecovery(origin);
        }
        signers.put(key, signer);
        enrolments.put(key, enrol.enrolment());
        return true;
    }

    private boolean rotate(NaiveSigner old, Command.Rotate rotate, Origin origin) {
        KeyId key = rotate.successorId();
        if (!signers.containsKey(key)) {
            NaiveSigner next = old.successor(rotate.usedElsewhere(), origin);
            if (old.summary().sealed() || !twinAllows(key, next.summary().mark(), old)) {
                return false;
            }
            HeightRoundStep first = NaiveSigner.position(next.summary().mark());
            signers.put(key, next);
            enrolments.put(
                    key,
                    first.height() == 0 ? new Enrolment.NewChain(1) : new Enrolment.Floor(first, Optional.empty()));
        } else if (signers.get(key).summary().sealed()) {
            return false;
        }
        old.seal();
        return true;
    }

    /** @param beingSealed a key that the same command seals, or null */
    private boolean twinAllows(KeyId key, long mark, NaiveSigner beingSealed) {
        return TestKeys.twinOf(key)
                .map(signers::get)
                .map(twin -> (twin.summary().sealed() || twin.equals(beingSealed)) && twin.highestKnown() <= mark)
                .orElse(true);
    }

    private boolean define(Command.Define define, long index) {
        Definition old = definitions.get(define.name());
        if (old != null && old.signed().equals(define.signed())) {
            return true;
        }
        if (define.replaces() != (old == null ? 0 : old.index())) {
            return false;
        }
        definitions.put(define.name(), new Definition(define.name(), index, define.signed()));
        return true;
    }

    private long since(long index) {
        return version >= 4 ? index : 0;
    }

    private NaiveSigner.Floor floor(Enrolment enrolment) {
        Ask signed = enrolment instanceof Enrolment.Floor floor
                ? floor.signBytes().map(asks::content).orElse(null)
                : null;
        return new NaiveSigner.Floor(NaiveSigner.number(enrolment.mark()), signed);
    }

    private static void requireEqual(Object subject, Object model, Object real) {
        if (!model.equals(real)) {
            throw new AssertionError(subject + ": the model has " + model + ", but the ledger has " + real);
        }
    }
}
