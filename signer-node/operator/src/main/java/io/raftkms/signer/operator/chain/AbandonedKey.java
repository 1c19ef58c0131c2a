package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.ExitReport;
import io.raftkms.signer.admin.api.KeyFloor;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.RecoverReport;
import io.raftkms.signer.admin.api.RecoverRequest;
import io.raftkms.signer.admin.api.RecoveryFile;
import io.raftkms.signer.admin.api.RecoveryRecord;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.reason.PositionText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A key of a lost cluster that the operator gives up before it is enrolled or defined here. The members wait for such a
 * key until the ledger has it, so it is enrolled as sealed. That needs neither the private key nor RPC.
 *
 * @param clusterId of the new cluster
 */
record AbandonedKey(String clusterId, KeyFloor old) {
    /**
     * Empty if the removal of a definition or the seal of an enrolled key does the job.
     *
     * @param selected the public key in hex, if the operator has chosen one
     */
    static Optional<AbandonedKey> find(ChainClient cluster, String chainId, Optional<String> selected) {
        MemberConnection connection = cluster.connection();
        Path home = connection.configuration().home();
        if (FirstMarks.of(home).recovered().stream()
                        .noneMatch(key -> key.chainId().equals(chainId))
                || cluster.definitions().chain(chainId).isPresent()) {
            return Optional.empty();
        }
        List<KeyReport> enrolled = KeyHolders.onChain(connection, chainId);
        if (selected.isEmpty() && !enrolled.stream().allMatch(KeyHolders::isSealed)) {
            return Optional.empty();
        }
        Path file = RecoveryFile.inOrBeside(home);
        RecoveryRecord record;
        try {
            record = RecoveryFile.read(file);
        } catch (IOException e) {
            if (!enrolled.isEmpty()) {
                return Optional.empty();
            }
            throw Text.notRead(file, e);
        }
        List<KeyFloor> awaited = record.keys().stream()
                .filter(key -> key.chainId().equals(chainId) && !key.sealed())
                .filter(key -> selected.map(key.publicKey()::equals).orElse(true))
                .filter(key ->
                        enrolled.stream().noneMatch(one -> one.publicKey().equals(key.publicKey())))
                .toList();
        if (awaited.size() > 1) {
            throw new CommandException(
                    MessageCode.USAGE,
                    "chain " + chainId + " has several keys; select one with --public-key: "
                            + awaited.stream().map(KeyFloor::publicKey).collect(Collectors.joining(", ")));
        }
        return awaited.stream().findFirst().map(key -> new AbandonedKey(record.newClusterId(), key));
    }

    String publicKey() {
        return old.publicKey();
    }

    /** The key's mark, without a state: the lost cluster may have signed above it. */
    ExitReport planned() {
        HeightRoundStep floor = PositionText.read(enrolment().floorWithin())
                .orElseGet(() -> HeightRoundStep.endOf(enrolment().floorHeight()));
        return new ExitReport(old.publicKey(), LedgerReport.Mark.of(floor), false, null, null, null, List.of());
    }

    /** Fails with {@link CommandException}. */
    void seal(ChainClient cluster) {
        RecoverReport reply = cluster.connection()
                .call(AdminRoute.INHERIT_SEALS, new RecoverRequest(clusterId, List.of(enrolment())));
        String leftOut = reply.keys().getFirst().leftOut();
        if (leftOut != null) {
            throw new CommandException(MessageCode.EXPORT_REFUSED, leftOut);
        }
    }

    /** With the floor that {@code state recover} would enrol, so that it still accepts the key. */
    private RecoverRequest.Key enrolment() {
        return new RecoverRequest.Key(
                old.chainId(),
                old.keyType(),
                old.publicKey(),
                Math.max(1, old.floorHeight()),
                true,
                old.floorHeight() < 1 ? null : old.floorWithin(),
                true);
    }
}
