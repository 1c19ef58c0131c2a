package io.raftkms.signer.cli.growth;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.Sha256;
import io.raftkms.signer.cli.connection.MemberConnection;
import io.raftkms.signer.cli.console.Text;
import io.raftkms.signer.service.api.ChainDefinition;
import io.raftkms.signer.service.api.ExportReport;
import io.raftkms.signer.service.api.ExportRequest;
import io.raftkms.signer.service.api.KeyReport;
import io.raftkms.signer.service.api.RecoverRequest;
import io.raftkms.signer.service.calls.AdminRoute;
import io.raftkms.signer.service.report.ClusterReport;
import io.raftkms.signer.service.report.MemberFacts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Seals the keys of a cluster of one and records where they were sealed: the only step of a growth that cannot be
 * undone. A key is moved only if this growth seals it, or has sealed it in an earlier run that was interrupted.
 *
 * <table>
 * <caption>What happens to each key in the old ledger</caption>
 * <tr><td>enrolled, and in the new homes<td>moved
 * <tr><td>enrolled, and not in the new homes<td>refused
 * <tr><td>paused<td>refused: in the new cluster it would not be paused
 * <tr><td>with a mark that an export refuses as unconfirmed<td>refused: the new cluster would trust it
 * <tr><td>sealed, and not in the new homes<td>not moved; if its chain is defined, the new cluster gets the seal
 * <tr><td>sealed, and this growth intended to seal it, or the operator confirms that no other signer has it<td>moved
 * <tr><td>sealed otherwise<td>refused: another signer may have it
 * </table>
 */
final class GrowthSeal {
    private static final String AGAIN = "run the same command again";

    private final MemberConnection connection;
    private final Handover handover;

    GrowthSeal(MemberConnection connection, Handover handover) {
        this.connection = connection;
        this.handover = handover;
    }

    /**
     * Returns the keys that will be moved.
     *
     * @throws CommandException naming the first key that cannot be moved; nothing has changed then
     */
    List<KeyReport> keysToMove(Growth growth, ClusterReport old, boolean neverUsedElsewhere) {
        List<KeyReport> moved = new ArrayList<>();
        for (KeyReport key : connection.ledger().keys()) {
            boolean inHomes = growth.keys().contains(new Growth.Key(key.chainId(), key.publicKey()));
            if (key.state().equals("sealed") && !inHomes) {
                continue;
            }
            require(key, inHomes, neverUsedElsewhere);
            requireUsable(key, old.members().get(0).facts());
            requireConfirmed(key);
            moved.add(key);
        }
        if (moved.isEmpty()) {
            throw refused("no key is enrolled, so there is nothing to move; create a new cluster with `raftkms cluster"
                    + " init` instead");
        }
        return moved;
    }

    private void require(KeyReport key, boolean inHomes, boolean neverUsedElsewhere) {
        if (!inHomes) {
            throw refused("the key of chain " + key.chainId()
                    + " is enrolled, but is missing from the new home directories. Add the key to raftkms.toml,"
                    + " and reload the member. Then run the command with a different --out");
        }
        if (key.state().equals("paused")) {
            throw refused("the key of chain " + key.chainId()
                    + " is paused, but would not stay paused in the new cluster: run raftkms resume first");
        }
        if (key.state().equals("sealed") && !handover.intendedToSeal(key) && !neverUsedElsewhere) {
            throw new CommandException(
                    MessageCode.GROWTH_SEALED_BEFORE,
                    "the key " + key.address() + " of chain " + key.chainId() + " was sealed before this command");
        }
    }

    /** Before the first key is sealed, so that no growth stops halfway. */
    private void requireConfirmed(KeyReport key) {
        if (key.unconfirmed() != null) {
            connection.call(AdminRoute.CHECK_EXPORT, export(key));
        }
    }

    private static ExportRequest export(KeyReport key) {
        return new ExportRequest(key.chainId(), key.publicKey(), "filepv", true);
    }

    private static void requireUsable(KeyReport key, MemberFacts facts) {
        if (!facts.keys().contains(new MemberFacts.Key(key.chainId(), key.publicKey(), true))) {
            throw refused("the key of chain " + key.chainId() + " cannot sign now");
        }
    }

    /**
     * Checks that no key was unsealed since the handover. Such a key signs here again, above the position that was
     * handed over.
     *
     * @throws CommandException {@code GROWTH_OTHER_DIRECTORY} if a key is no longer sealed where it was handed over
     */
    void requireStillSealed(HandoverKeys handedOver) {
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
     * @param clusterId the new cluster
     * @param chains the definitions that the new cluster gets
     */
    HandoverKeys run(String clusterId, List<KeyReport> keys, List<ChainDefinition> chains) {
        List<Handover.Key> done = new ArrayList<>();
        try {
            for (KeyReport key : keys) {
                handover.recordIntentToSeal(key);
                ExportReport sealed = connection.onLeader(AdminRoute.EXPORT, export(key), file -> AGAIN);
                done.add(new Handover.Key(
                        key.chainId(),
                        key.publicKey(),
                        sealed.mark(),
                        handover.write(key, sealed.content()).toString(),
                        Sha256.hex(sealed.content())));
            }
            return handover.finish(clusterId, done, chains, staySealed(done, chains));
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN,
                    "the sealed state could not be written: " + Text.reason(e)
                            + ". Nothing is lost. Fix the cause, then "
                            + AGAIN,
                    e);
        }
    }

    /** Without its seal, a removed chain could be added to the new cluster as if its key had never signed. */
    private List<RecoverRequest.Key> staySealed(List<Handover.Key> moved, List<ChainDefinition> chains) {
        return connection.ledger().keys().stream()
                .filter(key -> key.state().equals(KeyReport.SEALED))
                .filter(key -> chains.stream().anyMatch(chain -> chain.id().equals(key.chainId())))
                .filter(key -> moved.stream()
                        .noneMatch(one -> one.chainId().equals(key.chainId())
                                && one.publicKey().equals(key.publicKey())))
                .map(key -> new RecoverRequest.Key(
                        key.chainId(),
                        key.keyType(),
                        key.publicKey(),
                        Math.max(1, key.mark().height()),
                        true,
                        null,
                        key.withoutStateFile() != null))
                .toList();
    }

    private static CommandException refused(String why) {
        return new CommandException(MessageCode.GROWTH_REFUSED, why);
    }
}
