package io.raftkms.signer.operator.growth;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.Sha256;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ExportReport;
import io.raftkms.signer.admin.api.ExportRequest;
import io.raftkms.signer.admin.api.GrowthReport;
import io.raftkms.signer.admin.api.GrowthRequest;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Seals the keys of a cluster of one and records where they were sealed: the only step of a growth that cannot be
 * undone. The member decides which keys are moved.
 */
public final class GrowthSeal {
    private static final String AGAIN = "run the same command again";

    private final MemberConnection connection;
    private final Handover handover;

    public GrowthSeal(MemberConnection connection, Handover handover) {
        this.connection = connection;
        this.handover = handover;
    }

    /**
     * Returns the keys that will be moved.
     *
     * @throws CommandException naming the first key that cannot be moved; nothing has changed then
     */
    public GrowthReport plan(Growth growth, boolean neverUsedElsewhere) {
        Set<Growth.Key> begun = connection.ledger().keys().stream()
                .filter(handover::intendedToSeal)
                .map(key -> new Growth.Key(key.chainId(), key.publicKey()))
                .collect(Collectors.toSet());
        List<GrowthRequest.Key> keys = growth.keys().stream()
                .map(key -> new GrowthRequest.Key(key.chainId(), key.publicKey(), begun.contains(key)))
                .toList();
        return connection.call(AdminRoute.PLAN_GROWTH, new GrowthRequest(keys, neverUsedElsewhere));
    }

    /** The plan has accepted the mark of a sealed key, which cannot change any more. */
    private static ExportRequest export(KeyReport key) {
        return new ExportRequest(
                key.chainId(), key.publicKey(), "filepv", true, key.state().equals(KeyReport.SEALED));
    }

    /**
     * Checks that no key was unsealed since the handover. Such a key signs here again, above the position that was
     * handed over.
     *
     * @throws CommandException {@code GROWTH_OTHER_DIRECTORY} if a key is no longer sealed where it was handed over
     */
    public void requireStillSealed(HandoverKeys handedOver) {
        List<KeyReport> now = connection.ledger().keys();
        for (Handover.Key key : handedOver.keys()) {
            if (now.stream().noneMatch(one -> isSealedAt(one, key))) {
                throw new CommandException(
                        MessageCode.GROWTH_OTHER_DIRECTORY,
                        "the key of chain " + key.chainId() + " was unsealed after it was handed over at "
                                + Text.mark(key.mark()) + ": do not use the files from that handover");
            }
        }
    }

    private static boolean isSealedAt(KeyReport now, Handover.Key handedOver) {
        boolean sameMark = handedOver.mark().height() == 0
                ? now.mark().height() == 0
                : now.mark().equals(handedOver.mark());
        return now.chainId().equals(handedOver.chainId())
                && now.publicKey().equals(handedOver.publicKey())
                && now.state().equals("sealed")
                && sameMark;
    }

    /**
     * Seals the keys one after the other. Repeating what an earlier run did has the same effect.
     *
     * @param chains the definitions that the new cluster gets
     */
    public HandoverKeys run(Growth growth, boolean neverUsedElsewhere, List<ChainDefinition> chains) {
        // Planned again, because a key may have been sealed or paused while the command waited for the answer.
        GrowthReport plan = plan(growth, neverUsedElsewhere);
        List<Handover.Key> done = new ArrayList<>();
        try {
            for (KeyReport key : plan.moved()) {
                handover.recordIntentToSeal(key);
                ExportReport sealed = connection.call(AdminRoute.EXPORT, export(key));
                done.add(new Handover.Key(
                        key.chainId(),
                        key.publicKey(),
                        sealed.mark(),
                        handover.write(key, sealed.content()).toString(),
                        Sha256.hex(sealed.content())));
            }
            // A node's request can lower the trust in a mark until the seal. No file can be imported before the finish.
            plan(growth, neverUsedElsewhere);
            return handover.finish(growth.clusterId(), done, chains, plan.sealed());
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN,
                    "the sealed state could not be written: " + Text.reason(e)
                            + ". Nothing is lost. Fix the cause, then "
                            + AGAIN,
                    e);
        }
    }
}
