package io.raftkms.consensus.ledger;

import io.raftkms.consensus.ledger.wire.ConfirmRecord;
import io.raftkms.consensus.ledger.wire.DefineRecord;
import io.raftkms.consensus.ledger.wire.DistrustRecord;
import io.raftkms.consensus.ledger.wire.EnrolRecord;
import io.raftkms.consensus.ledger.wire.EntryRecord;
import io.raftkms.consensus.ledger.wire.EveryKeyRecord;
import io.raftkms.consensus.ledger.wire.FinalizeUpgradeRecord;
import io.raftkms.consensus.ledger.wire.LowerRecord;
import io.raftkms.consensus.ledger.wire.MakeGuessRecord;
import io.raftkms.consensus.ledger.wire.NoopRecord;
import io.raftkms.consensus.ledger.wire.PauseKeysRecord;
import io.raftkms.consensus.ledger.wire.RaiseRecord;
import io.raftkms.consensus.ledger.wire.ReserveRecord;
import io.raftkms.consensus.ledger.wire.ResumeKeysRecord;
import io.raftkms.consensus.ledger.wire.ReturnGuessRecord;
import io.raftkms.consensus.ledger.wire.RotateRecord;
import io.raftkms.consensus.ledger.wire.SealRecord;
import io.raftkms.consensus.ledger.wire.SelectionRecord;
import io.raftkms.consensus.ledger.wire.UnsealRecord;
import io.raftkms.consensus.rule.KeyId;

/** Converts commands to protobuf records and back; throws the same exceptions as {@link WireValues}. */
final class CommandRecords {
    private CommandRecords() {}

    static void put(Command command, EntryRecord.Builder wire) {
        switch (command) {
            case Command.Reserve reserve ->
                wire.setReserve(ReserveRecord.newBuilder()
                        .setKey(WireValues.toRecord(reserve.key()))
                        .setReservation(WireValues.toRecord(reserve.reservation()))
                        .setConnection(reserve.connection()));
            case Command.Guess guess ->
                wire.setGuess(MakeGuessRecord.newBuilder()
                        .setKey(WireValues.toRecord(guess.key()))
                        .setGuess(WireValues.toRecord(guess.guess()))
                        .setSignBytes(guess.signBytes()));
            case Command.Return ended ->
                wire.setReturn(ReturnGuessRecord.newBuilder()
                        .setKey(WireValues.toRecord(ended.key()))
                        .setGuess(WireValues.toRecord(ended.guess())));
            case Command.Enrol enrol ->
                wire.setEnrol(EnrolRecord.newBuilder()
                        .setKey(WireValues.toRecord(enrol.key()))
                        .setEnrolment(WireValues.toRecord(enrol.enrolment()))
                        .setPaused(enrol.paused())
                        .setWithoutFile(enrol.withoutFile()));
            case Command.Pause pause ->
                wire.setPause(PauseKeysRecord.newBuilder()
                        .setKeys(toRecord(pause.keys()))
                        .setPause(WireValues.toRecord(pause.pause())));
            case Command.Resume resume ->
                wire.setResume(ResumeKeysRecord.newBuilder().setKeys(toRecord(resume.keys())));
            case Command.FinalizeUpgrade upgrade ->
                wire.setFinalizeUpgrade(FinalizeUpgradeRecord.newBuilder().setVersion(upgrade.version()));
            case Command.Define define ->
                wire.setDefine(DefineRecord.newBuilder()
                        .setName(define.name())
                        .setReplaces(define.replaces())
                        .setSigned(define.signed()));
            case Command.Rotate rotate ->
                wire.setRotate(RotateRecord.newBuilder()
                        .setKey(WireValues.toRecord(rotate.key()))
                        .setSuccessor(WireValues.toRecord(rotate.successorId()))
                        .setUsedElsewhere(rotate.usedElsewhere()));
            case Command.Noop _ -> wire.setNoop(NoopRecord.getDefaultInstance());
            case Command.Raise raise ->
                wire.setRaise(RaiseRecord.newBuilder()
                        .setKey(WireValues.toRecord(raise.key()))
                        .setFloor(WireValues.toRecord(raise.floor()))
                        .setChainWaits(raise.chainWaits())
                        .setLateFile(raise.lateFile()));
            case Command.Lower lower ->
                wire.setLower(LowerRecord.newBuilder()
                        .setKey(WireValues.toRecord(lower.key()))
                        .setTo(WireValues.toRecord(lower.to()))
                        .setForgetRecent(lower.forgetRecent())
                        .setReason(lower.reason()));
            case Command.Seal seal -> wire.setSeal(SealRecord.newBuilder().setKey(WireValues.toRecord(seal.key())));
            case Command.Unseal unseal ->
                wire.setUnseal(UnsealRecord.newBuilder()
                        .setKey(WireValues.toRecord(unseal.key()))
                        .setFloor(WireValues.toRecord(unseal.floor()))
                        .setNeverUsedElsewhere(unseal.neverUsedElsewhere())
                        .setWithoutFile(unseal.withoutFile()));
            case Command.Confirm confirm ->
                wire.setConfirm(ConfirmRecord.newBuilder()
                        .setKey(WireValues.toRecord(confirm.key()))
                        .setSince(confirm.since())
                        .setHeight(confirm.height()));
            case Command.Distrust distrust ->
                wire.setDistrust(DistrustRecord.newBuilder().setKey(WireValues.toRecord(distrust.key())));
        }
    }

    static Command command(EntryRecord wire) throws UnknownEntryException {
        return switch (wire.getCommandCase()) {
            case NOOP -> new Command.Noop();
            case RESERVE ->
                new Command.Reserve(
                        WireValues.keyId(wire.getReserve().getKey()),
                        WireValues.reservation(wire.getReserve().getReservation()),
                        wire.getReserve().getConnection());
            case GUESS ->
                new Command.Guess(
                        WireValues.keyId(wire.getGuess().getKey()),
                        WireValues.guess(wire.getGuess().getGuess()),
                        wire.getGuess().getSignBytes());
            case RETURN ->
                new Command.Return(
                        WireValues.keyId(wire.getReturn().getKey()),
                        WireValues.guess(wire.getReturn().getGuess()));
            case ENROL ->
                new Command.Enrol(
                        WireValues.keyId(wire.getEnrol().getKey()),
                        WireValues.enrolment(wire.getEnrol().getEnrolment()),
                        wire.getEnrol().getPaused(),
                        wire.getEnrol().getWithoutFile());
            case RAISE ->
                new Command.Raise(
                        WireValues.keyId(wire.getRaise().getKey()),
                        WireValues.floor(wire.getRaise().getFloor()),
                        wire.getRaise().getChainWaits(),
                        wire.getRaise().getLateFile());
            case LOWER -> lower(wire.getLower());
            case SEAL -> new Command.Seal(WireValues.keyId(wire.getSeal().getKey()));
            case UNSEAL ->
                new Command.Unseal(
                        WireValues.keyId(wire.getUnseal().getKey()),
                        WireValues.floor(wire.getUnseal().getFloor()),
                        wire.getUnseal().getNeverUsedElsewhere(),
                        wire.getUnseal().getWithoutFile());
            case CONFIRM ->
                new Command.Confirm(
                        WireValues.keyId(wire.getConfirm().getKey()),
                        wire.getConfirm().getSince(),
                        wire.getConfirm().getHeight());
            case DISTRUST ->
                new Command.Distrust(WireValues.keyId(wire.getDistrust().getKey()));
            case DEFINE ->
                new Command.Define(
                        wire.getDefine().getName(),
                        wire.getDefine().getReplaces(),
                        wire.getDefine().getSigned());
            case ROTATE ->
                new Command.Rotate(
                        WireValues.keyId(wire.getRotate().getKey()),
                        // If the successor names a different chain, re-encoding yields different bytes, so CommandCodec
                        // rejects the entry.
                        WireValues.keyId(wire.getRotate().getSuccessor()).publicKey(),
                        wire.getRotate().getUsedElsewhere());
            case PAUSE ->
                new Command.Pause(
                        selection(wire.getPause().getKeys()),
                        WireValues.pause(wire.getPause().getPause()));
            case RESUME -> new Command.Resume(selection(wire.getResume().getKeys()));
            case FINALIZE_UPGRADE ->
                new Command.FinalizeUpgrade(wire.getFinalizeUpgrade().getVersion());
            case COMMAND_NOT_SET ->
                throw new UnknownEntryException("entry of version " + wire.getVersion()
                        + " contains no command that this version of raftkms supports");
        };
    }

    private static Command lower(LowerRecord wire) {
        return new Command.Lower(
                WireValues.keyId(wire.getKey()),
                WireValues.position(wire.getTo()),
                wire.getForgetRecent(),
                wire.getReason());
    }

    private static SelectionRecord toRecord(KeySelection keys) {
        SelectionRecord.Builder wire = SelectionRecord.newBuilder();
        switch (keys) {
            case KeySelection.One(KeyId key) -> wire.setKey(WireValues.toRecord(key));
            case KeySelection.Chain(String chainId) -> wire.setChainId(chainId);
            case KeySelection.Every _ -> wire.setEvery(EveryKeyRecord.getDefaultInstance());
        }
        return wire.build();
    }

    private static KeySelection selection(SelectionRecord wire) {
        return switch (wire.getKeysCase()) {
            case KEY -> new KeySelection.One(WireValues.keyId(wire.getKey()));
            case CHAIN_ID -> new KeySelection.Chain(wire.getChainId());
            case EVERY -> new KeySelection.Every();
            case KEYS_NOT_SET -> throw new IllegalArgumentException("the key selection is missing");
        };
    }
}
