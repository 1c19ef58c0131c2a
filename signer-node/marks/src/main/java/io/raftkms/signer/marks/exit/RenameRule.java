package io.raftkms.signer.marks.exit;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.RenameReport;
import io.raftkms.signer.admin.api.RenameRequest;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Decides whether a chain may move to a new id. A rename first reserves that id with a definition without nodes, so
/// that a repeated command can tell its own seal from one that gave the key to another signer.
///
/// The first row that matches:
///
/// | # | condition                               | plan                                                             |
/// |---|-----------------------------------------|------------------------------------------------------------------|
/// | 1 | renamed and enrolled                    | done, unless the initial height differs: then raise an unused    |
/// |   |                                         | mark, or refuse                                                  |
/// | 2 | the new id has a mark, unless it is     | refuse                                                           |
/// |   | that of this key, and sealed            |                                                                  |
/// | 3 | not begun, and the new id is in use, or | refuse                                                           |
/// |   | the old chain is removed or sealed      |                                                                  |
/// | 4 | the key is sealed under the new id      | done, and it stays sealed; refuse if the chain is said to be new |
/// | 5 | the old chain was only prepared, or the | done: no enrolment                                               |
/// |   | key may have signed under the new id    |                                                                  |
/// | 6 | the old key is paused                   | refuse: the new key would not be                                 |
/// | 7 | otherwise                               | enrol                                                            |
///
/// @param present the definition of the new id
/// @param inFile whether the member's file has a chain with the new id and another key
/// @param keys all enrolled keys
public record RenameRule(
        RenameRequest request,
        ChainDefinition old,
        Optional<ChainDefinition> present,
        boolean inFile,
        Collection<KeyState> keys) {
    /** What happens to the key under the new id, once the old chain is removed. The gate judges that change later. */
    enum Change {
        NONE,
        ENROL,
        RAISE
    }

    /** @throws CommandException if the rename is refused */
    Change change() {
        String newId = request.newId();
        Optional<KeyState> enrolled = key(wanted()).filter(key -> isMoved() && !key.sealed());
        if (enrolled.isPresent()) {
            return correction(enrolled.get());
        }
        for (KeyState key : keys) {
            if (key.key().chainId().equals(newId) && !isReturn()) {
                throw refuse(
                        newId + " already has a mark, at " + key.mark().asMark() + "; nothing was changed",
                        addInstead());
            }
        }
        if (!isMoved() && !isReserved()) {
            if (inFile || present.filter(chain -> !chain.removed()).isPresent()) {
                throw refuse(
                        "chain " + newId + " already exists",
                        Advice.of("Remove that chain first, or choose another id."));
            }
            if (old.removed()) {
                throw refuse(old.id() + " was removed", addInstead());
            }
            if (key(old).filter(KeyState::sealed).isPresent()) {
                throw refuse(
                        "the key of " + old.id() + " is sealed, so another signer may have it",
                        Advice.of("Remove " + old.id() + ". ", addInstead()));
            }
        }
        if (isReturn()) {
            if (request.initialHeight() == null) {
                return Change.NONE;
            }
            throw refuse(
                    newId + " already has a mark, at "
                            + key(wanted()).orElseThrow().mark().asMark()
                            + ", and its key is sealed; nothing was changed",
                    Advice.of(
                            "To return to " + newId + ", run: ",
                            Remedy.run("chain rename").with(old.id(), newId, "--has-signed")));
        }
        // The old signer of a chain that was only prepared may still run, and may follow the chain to its new id.
        if (key(old).isEmpty() || request.initialHeight() == null) {
            return Change.NONE;
        }
        if (key(old).filter(key -> !key.sealed())
                .flatMap(KeyState::pause)
                .filter(pause -> pause.fromHeight().isEmpty())
                .isPresent()) {
            throw refuse(
                    old.id() + " is paused, and renaming it to " + newId + " would end the pause",
                    Advice.of(
                            "Resume signing first, or take " + newId + " over after this command: ",
                            Remedy.run("chain rename").with(old.id(), newId, "--has-signed")));
        }
        return Change.ENROL;
    }

    /** @throws CommandException if the rename is refused */
    public RenameReport report() {
        Change change = change();
        Optional<KeyState> enrolled = key(wanted());
        return new RenameReport(
                old,
                present.orElse(null),
                isMoved() || isReserved()
                        ? null
                        : new ChainDraft(wanted())
                                .validators(List.of())
                                .relays(List.of())
                                .definition(),
                wanted(),
                enrolled.filter(key -> !key.sealed())
                        .map(key -> LedgerReport.Mark.of(key.mark()))
                        .orElse(null),
                enrolled.isEmpty() && key(old).isPresent(),
                change == Change.RAISE);
    }

    private Change correction(KeyState key) {
        if (request.initialHeight() == null || !(key.enrolment() instanceof Enrolment.NewChain)) {
            return Change.NONE;
        }
        HeightRoundStep first = HeightRoundStep.endOf(request.initialHeight() - 1);
        int order = first.compareTo(key.mark());
        boolean unused = key.untouched()
                || (key.reservations().isEmpty()
                        && key.doubt()
                                .filter(doubt -> doubt.trust() == MarkTrust.WAITING_CHAIN)
                                .isPresent());
        if (order == 0 || (order < 0 && !unused)) {
            return Change.NONE;
        }
        String id = request.newId();
        if (order < 0) {
            throw refuse(
                    id + " is already enrolled above " + key.mark().asMark()
                            + ", and only the leader's terminal can lower a mark",
                    Advice.of(
                            "If the chain starts at height " + request.initialHeight() + ", run on the leader: ",
                            Remedy.run("pause").chain(id),
                            " && ",
                            Remedy.run("state lower")
                                    .chain(id)
                                    .with("--height", first.height(), "--forget-recent")
                                    .onLeader(),
                            " && ",
                            Remedy.run("resume").chain(id)));
        }
        if (unused && key.doubt().stream().allMatch(doubt -> doubt.trust().allowsSigning())) {
            return Change.RAISE;
        }
        throw refuse(
                id + " is already in use at " + key.mark().asMark() + ", below the given initial height",
                Advice.of("Check initial_height in the genesis file."));
    }

    /** Whether the key was sealed under the new id, as after a rename that is called off, and no key signs there. */
    private boolean isReturn() {
        return key(wanted()).isPresent()
                && keys.stream()
                        .filter(key -> key.key().chainId().equals(request.newId()))
                        .allMatch(KeyState::sealed);
    }

    /** Settings that were changed after the move are kept. */
    private ChainDefinition wanted() {
        return isMoved() ? present.orElseThrow() : old.withId(request.newId()).withRemoved(false);
    }

    private boolean isMoved() {
        return old.removed()
                && successor()
                        .filter(chain ->
                                hasNodes(chain) || (!hasNodes(old) && key(chain).isPresent()))
                        .isPresent();
    }

    /** The settings do not count, because those of the old chain can change during a rename. */
    private boolean isReserved() {
        return successor().filter(chain -> !hasNodes(chain)).isPresent();
    }

    private Optional<ChainDefinition> successor() {
        return present.filter(chain -> !chain.removed()
                && chain.publicKey().equals(old.publicKey())
                && Objects.equals(chain.threshold(), old.threshold()));
    }

    private static boolean hasNodes(ChainDefinition chain) {
        return !chain.validators().isEmpty() || !chain.relays().isEmpty();
    }

    private Optional<KeyState> key(ChainDefinition chain) {
        KeyId id = chain.key();
        return keys.stream().filter(key -> key.key().equals(id)).findFirst();
    }

    private Advice addInstead() {
        return Advice.of(
                "To sign on " + request.newId() + ", add that chain, and then run: ",
                Remedy.run("chain take-over").with(request.newId()).asOptional());
    }

    private static CommandException refuse(String why, Advice advice) {
        return new CommandException(MessageCode.DEFINITION_REFUSED, why, advice);
    }
}
