package io.raftkms.consensus.ledger;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkms.consensus.ledger.wire.DefinitionRecord;
import io.raftkms.consensus.ledger.wire.DoubtRecord;
import io.raftkms.consensus.ledger.wire.JumpRecord;
import io.raftkms.consensus.ledger.wire.KeyStateRecord;
import io.raftkms.consensus.ledger.wire.LedgerRecord;
import io.raftkms.consensus.ledger.wire.LoweringRecord;
import io.raftkms.consensus.ledger.wire.SealStateRecord;
import io.raftkms.consensus.rule.Doubt;
import io.raftkms.consensus.rule.Jump;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Lowering;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.consensus.rule.NodeEvidence;
import io.raftkms.consensus.rule.RecentReservations;
import io.raftkms.consensus.rule.Seal;
import java.util.Arrays;
import java.util.Optional;

/**
 * The canonical encoding of a ledger state, used for its hash and in snapshots. Equal states give equal bytes, because
 * protobuf writes fields in ascending order and there are no maps and no unknown fields.
 */
final class StateCodec {
    private StateCodec() {}

    static byte[] encode(LedgerState state) {
        LedgerRecord.Builder wire = LedgerRecord.newBuilder().setVersion(state.version());
        for (KeyState key : state.keys()) {
            wire.addKeys(toRecord(key));
        }
        for (Definition one : state.definitions().values()) {
            wire.addDefinitions(DefinitionRecord.newBuilder()
                    .setName(one.name())
                    .setIndex(one.index())
                    .setSigned(one.signed()));
        }
        return wire.build().toByteArray();
    }

    /** @throws IllegalArgumentException if the bytes are not the result of {@link #encode} for any state */
    static LedgerState decode(byte[] bytes) {
        LedgerState state;
        try {
            LedgerRecord wire = LedgerRecord.parseFrom(bytes);
            state = LedgerState.of(
                            wire.getVersion(),
                            wire.getKeysList().stream()
                                    .map(StateCodec::keyState)
                                    .toList())
                    .withDefinitions(wire.getDefinitionsList().stream()
                            .map(one -> new Definition(one.getName(), one.getIndex(), one.getSigned()))
                            .toList());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("not a ledger: " + e.getMessage(), e);
        }
        if (!Arrays.equals(encode(state), bytes)) {
            throw new IllegalArgumentException("the state contains unknown fields or is not canonically encoded");
        }
        return state;
    }

    /**
     * True if the ledger has a version that this program does not know: an operator finalized an upgrade to a newer
     * release.
     */
    static boolean ofUnknownVersion(byte[] bytes) {
        try {
            int version = LedgerRecord.parseFrom(bytes).getVersion();
            if (version > 0) {
                Entry.requireKnown(version);
            }
            return false;
        } catch (InvalidProtocolBufferException _) {
            return false;
        } catch (IllegalArgumentException _) {
            return true;
        }
    }

    private static KeyStateRecord toRecord(KeyState state) {
        KeyStateRecord.Builder wire = KeyStateRecord.newBuilder()
                .setKey(WireValues.toRecord(state.key()))
                .setEnrolment(WireValues.toRecord(state.enrolment()))
                .setMark(WireValues.toRecord(state.mark()))
                .setHorizon(WireValues.toRecord(state.horizon()));
        state.reservations().forEach(reservation -> wire.addReservations(WireValues.toRecord(reservation)));
        state.seal().ifPresent(seal -> wire.setSeal(toRecord(seal)));
        state.pause().ifPresent(pause -> wire.setPause(WireValues.toRecord(pause)));
        state.lowering().ifPresent(lowering -> wire.setLowering(toRecord(lowering)));
        state.doubt().ifPresent(doubt -> wire.setDoubt(toRecord(doubt)));
        state.jump().ifPresent(jump -> wire.setJump(toRecord(jump)));
        state.guesses().forEach(guess -> wire.addGuesses(WireValues.toRecord(guess)));
        return wire.build();
    }

    private static SealStateRecord toRecord(Seal seal) {
        return SealStateRecord.newBuilder()
                .setAt(WireValues.toRecord(seal.at()))
                .setLifted(seal.lifted())
                .build();
    }

    private static LoweringRecord toRecord(Lowering lowering) {
        return LoweringRecord.newBuilder()
                .setIndex(lowering.index())
                .setFrom(WireValues.toRecord(lowering.from()))
                .setTo(WireValues.toRecord(lowering.to()))
                .setForgotRecent(lowering.forgotRecent())
                .setReason(lowering.reason())
                .build();
    }

    private static KeyState keyState(KeyStateRecord wire) {
        return new KeyState(
                WireValues.keyId(wire.getKey()),
                WireValues.enrolment(wire.getEnrolment()),
                WireValues.position(wire.getMark()),
                new RecentReservations(wire.getReservationsList().stream()
                        .map(WireValues::reservation)
                        .toList()),
                WireValues.position(wire.getHorizon()),
                wire.hasSeal() ? Optional.of(seal(wire.getSeal())) : Optional.empty(),
                wire.hasPause() ? Optional.of(WireValues.pause(wire.getPause())) : Optional.empty(),
                wire.hasLowering() ? Optional.of(lowering(wire.getLowering())) : Optional.empty(),
                wire.hasDoubt() ? Optional.of(doubt(wire.getDoubt())) : Optional.empty(),
                wire.hasJump() ? Optional.of(jump(wire.getJump())) : Optional.empty(),
                wire.getGuessesList().stream().map(WireValues::guess).toList());
    }

    private static DoubtRecord toRecord(Doubt doubt) {
        return DoubtRecord.newBuilder()
                .setTrust(doubt.trust().number())
                .setFirstHeight(doubt.firstHeight())
                .setVotedHeight(doubt.votedHeight())
                .setSeenHeight(doubt.seen().height())
                .setSeenConnection(doubt.seen().connection())
                .setSeenInRow(doubt.seen().inRow())
                .setSince(doubt.since())
                .build();
    }

    private static Doubt doubt(DoubtRecord wire) {
        return new Doubt(
                MarkTrust.ofNumber(wire.getTrust()),
                wire.getSince(),
                wire.getFirstHeight(),
                wire.getVotedHeight(),
                new NodeEvidence(wire.getSeenHeight(), wire.getSeenConnection(), wire.getSeenInRow()));
    }

    private static JumpRecord toRecord(Jump jump) {
        return JumpRecord.newBuilder()
                .setSince(jump.since())
                .setHeight(jump.height())
                .setSeenHeight(jump.seen().height())
                .setSeenConnection(jump.seen().connection())
                .setSeenInRow(jump.seen().inRow())
                .build();
    }

    private static Jump jump(JumpRecord wire) {
        return new Jump(
                wire.getSince(),
                wire.getHeight(),
                new NodeEvidence(wire.getSeenHeight(), wire.getSeenConnection(), wire.getSeenInRow()));
    }

    private static Seal seal(SealStateRecord wire) {
        return new Seal(WireValues.position(wire.getAt()), wire.getLifted());
    }

    private static Lowering lowering(LoweringRecord wire) {
        return new Lowering(
                wire.getIndex(),
                WireValues.position(wire.getFrom()),
                WireValues.position(wire.getTo()),
                wire.getForgotRecent(),
                wire.getReason());
    }
}
