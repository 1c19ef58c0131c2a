package io.raftkms.signer.marks.rpc;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.privval.Fields;
import io.raftkms.protocol.privval.UndecodableMessageException;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What the Cosmos SDK's x/slashing has recorded about a validator, with the chain's limit. The rules are those of its
 * {@code HandleValidatorSignature}.
 *
 * @param height the block after which the record was read
 * @param window over how many blocks the chain counts misses
 * @param allowed one more miss in the window jails the validator
 * @param startHeight the block at which the validator last entered the set
 * @param counted how many blocks the chain has counted since the validator was first bonded, or last jailed
 * @param jailedUntil the end of its last jail; the epoch if it was never jailed
 * @param jailed the flag in x/staking, which stays until the unjail transaction; empty if it was not read
 * @param consumer whether a provider chain is known to choose the validators, so that x/staking says nothing
 */
@NullMarked
public record SlashingRecord(
        long height,
        long window,
        long allowed,
        long missed,
        long startHeight,
        long counted,
        Instant jailedUntil,
        boolean tombstoned,
        Optional<Boolean> jailed,
        boolean consumer) {
    private static final RpcQuestion PARAMS = new RpcQuestion(RpcMethod.SLASHING_PARAMS, 0, 0);

    private static final RpcQuestion CONSUMER_PORT = new RpcQuestion(RpcMethod.CONSUMER_PORT, 0, 0);

    /** A {@code LegacyDec} is written as an integer with this many decimal places. */
    private static final int DECIMALS = 18;

    /** Far above any real count or height, and low enough for sums and products with a block time. */
    static final long MOST = 1L << 40;

    /**
     * @param address upper-case hex
     * @param newest the height of the newest block that was seen
     * @param outside whether the validator is outside the set. Then, and if it was ever jailed, x/staking is asked too
     * @return empty if the chain has no x/slashing, or no record of the validator
     */
    public static Optional<SlashingRecord> read(ChainRpc rpc, String address, long newest, boolean outside)
            throws IOException, InterruptedException {
        Optional<StateValue> params = rpc.stateValue(PARAMS, newest);
        Optional<StateValue> info = params.isEmpty()
                ? Optional.empty()
                : rpc.stateValue(new RpcQuestion(RpcMethod.SIGNING_INFO, 0, 0, address), newest);
        if (info.isEmpty()) {
            return Optional.empty();
        }
        try {
            SlashingRecord record = of(Fields.bytes(params.orElseThrow().bytes(), 1), info.get());
            if (!outside && !record.wasJailed()) {
                return Optional.of(record);
            }
            boolean consumer = isConsumer(rpc, newest);
            return Optional.of(record.with(consumer ? Optional.empty() : isJailed(rpc, address, newest), consumer));
        } catch (UndecodableMessageException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** The field numbers are those of {@code cosmos/slashing/v1beta1/slashing.proto}. */
    private static SlashingRecord of(ByteString params, StateValue info) throws UndecodableMessageException {
        long window = count(params, 1);
        long least = Long.parseLong(Fields.bytes(params, 2).toStringUtf8());
        long mustSign = BigDecimal.valueOf(least, DECIMALS)
                .multiply(BigDecimal.valueOf(window))
                .setScale(0, RoundingMode.HALF_EVEN)
                .longValue();
        if (window == 0 || mustSign < 0 || mustSign > window) {
            throw new IllegalArgumentException("the parameters are invalid");
        }
        // A chain can write Go's zero time, which is before the epoch.
        long untilSeconds = Math.clamp(Fields.number(Fields.bytes(info.bytes(), 4), 1), 0, MOST);
        return new SlashingRecord(
                info.height(),
                window,
                window - mustSign,
                count(info.bytes(), 6),
                count(info.bytes(), 2),
                count(info.bytes(), 3),
                Instant.ofEpochSecond(untilSeconds),
                Fields.number(info.bytes(), 5) != 0,
                Optional.empty(),
                false);
    }

    private SlashingRecord with(Optional<Boolean> flag, boolean ofConsumer) {
        return new SlashingRecord(
                height, window, allowed, missed, startHeight, counted, jailedUntil, tombstoned, flag, ofConsumer);
    }

    /** A relay of 0.4.0 cannot forward this question, which must not hide a jailing. */
    private static boolean isConsumer(ChainRpc rpc, long newest) throws InterruptedException {
        try {
            return rpc.stateValue(CONSUMER_PORT, newest).isPresent();
        } catch (IOException _) {
            return false;
        }
    }

    private static long count(ByteString message, int field) throws UndecodableMessageException {
        long count = Fields.number(message, field);
        if (count < 0 || count > MOST) {
            throw new IllegalArgumentException("field " + field + " is out of range");
        }
        return count;
    }

    /** Empty on a chain without x/staking, such as a consumer chain. */
    private static Optional<Boolean> isJailed(ChainRpc rpc, String address, long newest)
            throws IOException, InterruptedException, UndecodableMessageException {
        Optional<StateValue> operator = rpc.stateValue(new RpcQuestion(RpcMethod.OPERATOR, 0, 0, address), newest);
        if (operator.isEmpty()) {
            return Optional.empty();
        }
        String hex =
                HexFormat.of().withUpperCase().formatHex(operator.get().bytes().toByteArray());
        Optional<StateValue> validator = rpc.stateValue(new RpcQuestion(RpcMethod.STAKING_RECORD, 0, 0, hex), newest);
        return validator.isEmpty()
                ? Optional.empty()
                : Optional.of(Fields.number(validator.get().bytes(), 3) != 0);
    }

    /**
     * The block that jails the validator if it misses every block from now on. Old misses that leave the window
     * meanwhile make it later. The chain spares a validator during its first window.
     *
     * @return empty if the chain allows a validator to miss every block
     */
    public Optional<Long> jailBlock() {
        return Optional.of(Math.max(jailBlockByCount(), endOfFirstWindow())).filter(_ -> allowed < window);
    }

    /** Whether the end of the first window, and not the count, decides the {@link #jailBlock}. */
    public boolean isSpared() {
        return endOfFirstWindow() > jailBlockByCount();
    }

    /**
     * Whether the validator is jailed at the end of its first window even if it signs. No miss leaves the window before
     * that, unless the chain has kept older misses, as it does for a validator that returns without having been jailed.
     */
    public boolean isJailCertain() {
        return isSpared() && missed > allowed && counted <= height - startHeight;
    }

    public boolean wasJailed() {
        return jailedUntil.isAfter(Instant.EPOCH);
    }

    private long jailBlockByCount() {
        return height + Math.max(1, allowed + 1 - missed);
    }

    private long endOfFirstWindow() {
        return startHeight + window + 1;
    }
}
