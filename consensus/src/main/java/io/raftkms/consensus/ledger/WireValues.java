package io.raftkms.consensus.ledger;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.wire.EnrolmentRecord;
import io.raftkms.consensus.ledger.wire.FloorRecord;
import io.raftkms.consensus.ledger.wire.GuessRecord;
import io.raftkms.consensus.ledger.wire.KeyRecord;
import io.raftkms.consensus.ledger.wire.NewChainRecord;
import io.raftkms.consensus.ledger.wire.PauseRecord;
import io.raftkms.consensus.ledger.wire.PositionRecord;
import io.raftkms.consensus.ledger.wire.ReservationRecord;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Converts the values that occur in both entries and snapshots to protobuf records and back. Decoding throws
 * {@link IllegalArgumentException} for invalid values. The codecs detect extra content in a record by encoding the
 * result again and comparing the bytes.
 */
final class WireValues {
    private static final int ED25519 = 1;
    private static final int SECP256K1 = 2;
    private static final int BLS12_381 = 3;
    private static final int ML_DSA_65 = 4;
    private static final int SECP256K1_ETH = 5;
    private static final int SECP256K1_ETH_UNCOMPRESSED = 6;

    private WireValues() {}

    static KeyRecord toRecord(KeyId key) {
        int type = switch (key.publicKey().type()) {
            case ED25519 -> ED25519;
            case SECP256K1 -> SECP256K1;
            case BLS12_381 -> BLS12_381;
            case ML_DSA_65 -> ML_DSA_65;
            case SECP256K1_ETH -> SECP256K1_ETH;
            case SECP256K1_ETH_UNCOMPRESSED -> SECP256K1_ETH_UNCOMPRESSED;
        };
        return KeyRecord.newBuilder()
                .setChainId(key.chainId())
                .setKeyType(type)
                .setPublicKey(key.publicKey().bytes())
                .build();
    }

    static KeyId keyId(KeyRecord wire) {
        KeyType type = switch (wire.getKeyType()) {
            case ED25519 -> KeyType.ED25519;
            case SECP256K1 -> KeyType.SECP256K1;
            case BLS12_381 -> KeyType.BLS12_381;
            case ML_DSA_65 -> KeyType.ML_DSA_65;
            case SECP256K1_ETH -> KeyType.SECP256K1_ETH;
            case SECP256K1_ETH_UNCOMPRESSED -> KeyType.SECP256K1_ETH_UNCOMPRESSED;
            default ->
                throw new IllegalArgumentException("unknown key type " + Integer.toUnsignedString(wire.getKeyType()));
        };
        return new KeyId(wire.getChainId(), new ConsensusPublicKey(type, wire.getPublicKey()));
    }

    static PositionRecord toRecord(HeightRoundStep position) {
        return PositionRecord.newBuilder()
                .setHeight(position.height())
                .setRound(position.round())
                .setStep(position.step().number())
                .build();
    }

    /**
     * Heights and rounds beyond the signed range become negative here, and the constructor of {@link HeightRoundStep}
     * rejects them.
     */
    static HeightRoundStep position(PositionRecord wire) {
        return new HeightRoundStep(wire.getHeight(), wire.getRound(), Step.ofNumber(wire.getStep()));
    }

    static ReservationRecord toRecord(Reservation reservation) {
        return ReservationRecord.newBuilder()
                .setAt(toRecord(reservation.at()))
                .setSignBytes(reservation.signBytes())
                .build();
    }

    static Reservation reservation(ReservationRecord wire) {
        return new Reservation(position(wire.getAt()), wire.getSignBytes());
    }

    static GuessRecord toRecord(Guess guess) {
        return GuessRecord.newBuilder()
                .setAt(toRecord(guess.at()))
                .setMember(guess.member())
                .setRun(guess.run())
                .setNumber(guess.number())
                .build();
    }

    static Guess guess(GuessRecord wire) {
        return new Guess(position(wire.getAt()), wire.getMember(), wire.getRun(), wire.getNumber());
    }

    static EnrolmentRecord toRecord(Enrolment enrolment) {
        EnrolmentRecord.Builder wire = EnrolmentRecord.newBuilder();
        switch (enrolment) {
            case Enrolment.NewChain(long initialHeight) ->
                wire.setNewChain(NewChainRecord.newBuilder().setInitialHeight(initialHeight));
            case Enrolment.Floor floor -> wire.setFloor(toRecord(floor));
        }
        return wire.build();
    }

    static FloorRecord toRecord(Enrolment.Floor floor) {
        FloorRecord.Builder wire = FloorRecord.newBuilder().setAt(toRecord(floor.at()));
        floor.signBytes().ifPresent(wire::setSignBytes);
        return wire.build();
    }

    static Enrolment.Floor floor(FloorRecord wire) {
        Optional<ByteString> signBytes = wire.hasSignBytes() ? Optional.of(wire.getSignBytes()) : Optional.empty();
        return new Enrolment.Floor(position(wire.getAt()), signBytes);
    }

    static PauseRecord toRecord(Pause pause) {
        PauseRecord.Builder wire =
                PauseRecord.newBuilder().setCopiedKey(pause.copiedKey()).setRecovery(pause.recovery());
        pause.fromHeight().ifPresent(wire::setFromHeight);
        return wire.build();
    }

    static Pause pause(PauseRecord wire) {
        OptionalLong from = wire.hasFromHeight() ? OptionalLong.of(wire.getFromHeight()) : OptionalLong.empty();
        return new Pause(from, wire.getCopiedKey(), wire.getRecovery());
    }

    static Enrolment enrolment(EnrolmentRecord wire) {
        return switch (wire.getStartCase()) {
            case NEW_CHAIN -> new Enrolment.NewChain(wire.getNewChain().getInitialHeight());
            case FLOOR -> floor(wire.getFloor());
            case START_NOT_SET -> throw new IllegalArgumentException("the enrollment has no starting position");
        };
    }
}
