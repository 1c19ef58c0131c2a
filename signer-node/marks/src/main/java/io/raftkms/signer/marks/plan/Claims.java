package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.marks.export.SealedFile;
import java.util.Optional;

/**
 * Turns a claim into the ledger's command: the first table of {@link Planner}. A claim that the member's home rules out
 * fails with {@link CommandException}.
 */
public final class Claims {
    private Claims() {}

    static Command firstMark(KeyId key, Enrolment enrolment, Facts facts) {
        if (facts.ledger().key(key).isEmpty()) {
            facts.home().get().requireInit(key, enrolment);
        }
        return new Command.Enrol(key, enrolment);
    }

    static Command fromFile(Intent intent, ChosenFile chosen, boolean mayRaise, Facts facts) {
        KeyId key = intent.key();
        Optional<KeyState> state = facts.ledger().key(key);
        if (state.isEmpty()) {
            facts.home().get().requireFile(key, chosen.enrolment().mark());
            return new Command.Enrol(key, chosen.enrolment());
        }
        if (state.get().sealed()) {
            if (chosen.isEmpty() && state.get().mark().height() == 0) {
                // The key was sealed before the chain's first block, and no floor can be at height 0.
                if (!intent.has(Statement.NEVER_USED_ELSEWHERE)) {
                    throw atTheSeal(intent, chosen, state.get());
                }
                return new Command.Unseal(key, floor(RecoveryRule.LOWEST), true);
            }
            // An export can be read as a position above the seal, at which nobody has signed.
            boolean unused =
                    SealedFile.of(state.get()).isUnusedExport(chosen.file().content());
            // A recovered seal has no sign bytes that those of the file could contradict.
            HeightRoundStep seal = state.get().mark();
            boolean atBareSeal = chosen.enrolment().mark().equals(seal)
                    && state.get().recent().at(seal).isEmpty();
            if ((unused || chosen.enrolment().mark().equals(seal)) && !intent.has(Statement.NEVER_USED_ELSEWHERE)) {
                throw atTheSeal(intent, chosen, state.get());
            }
            return new Command.Unseal(
                    key,
                    unused || atBareSeal ? floor(state.get().mark()) : chosen.floor(),
                    intent.has(Statement.NEVER_USED_ELSEWHERE));
        }
        if (state.get().lacksStateFile()) {
            return new Command.Raise(key, chosen.floor(), false, true);
        }
        return mayRaise ? new Command.Raise(key, chosen.floor()) : new Command.Enrol(key, chosen.enrolment());
    }

    /** The file may be this cluster's own export. Only the operator knows whether another signer has had the key. */
    private static CommandException atTheSeal(Intent intent, ChosenFile chosen, KeyState sealed) {
        String path = chosen.file().path();
        return new CommandException(
                MessageCode.IMPORT_REFUSED,
                "the key is sealed at " + sealed.mark()
                        + ": another signer may be using it. The position in the file must be above the seal",
                Advice.of(
                        "If another signer has used the key, give that signer's newest state file. If none has, run on"
                                + " the leader: ",
                        Remedy.run("state import")
                                .chain(intent.chainId())
                                .with("--public-key", sealed.key().publicKey().hex(), "--never-used-elsewhere")
                                .withIf(intent.has(Statement.OLD_SIGNER_STOPPED), "--old-signer-stopped")
                                .withIf(intent.has(Statement.CHAIN_WAITS), "--chain-waits")
                                .with(path.isEmpty() ? Placeholder.STATE_FILE : path)
                                .onLeader()
                                .asOptional()));
    }

    static Command chainHeight(KeyId key, long height, Facts facts) {
        Enrolment.Floor floor = floor(HeightRoundStep.endOf(Math.max(0, height)));
        LedgerState ledger = facts.ledger();
        if (ledger.key(key).isEmpty()) {
            facts.home().get().requireInit(key, floor);
        }
        return ledger.key(key).filter(KeyState::sealed).isPresent()
                ? new Command.Unseal(key, floor, false, true)
                : new Command.Enrol(key, floor, false, true);
    }

    public static Enrolment.Floor floor(HeightRoundStep at) {
        try {
            return new Enrolment.Floor(at, Optional.empty());
        } catch (IllegalArgumentException e) {
            throw new CommandException(MessageCode.USAGE, e.getMessage());
        }
    }
}
