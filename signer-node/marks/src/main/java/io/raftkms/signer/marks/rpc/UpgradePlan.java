package io.raftkms.signer.marks.rpc;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.privval.Fields;
import io.raftkms.protocol.privval.UndecodableMessageException;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The upgrade that the Cosmos SDK's x/upgrade has scheduled.
 *
 * @param name chosen by the chain's governance, so it can be any text
 * @param height the block at which a node without the new binary stops
 */
@NullMarked
public record UpgradePlan(String name, long height) {
    private static final RpcQuestion CURRENT = new RpcQuestion(RpcMethod.UPGRADE_PLAN, 0, 0);

    /**
     * The field numbers are those of {@code cosmos/upgrade/v1beta1/upgrade.proto}.
     *
     * @param newest the height of the newest block that was seen
     * @return empty if the chain has no x/upgrade, or no plan
     */
    public static Optional<UpgradePlan> read(ChainRpc rpc, long newest) throws IOException, InterruptedException {
        Optional<StateValue> answer = rpc.stateValue(CURRENT, newest);
        if (answer.isEmpty()) {
            return Optional.empty();
        }
        try {
            ByteString plan = Fields.bytes(answer.get().bytes(), 1);
            long height = Fields.number(plan, 3);
            return height > 0 && height <= SlashingRecord.MOST
                    ? Optional.of(new UpgradePlan(Fields.bytes(plan, 1).toStringUtf8(), height))
                    : Optional.empty();
        } catch (UndecodableMessageException _) {
            return Optional.empty();
        }
    }
}
