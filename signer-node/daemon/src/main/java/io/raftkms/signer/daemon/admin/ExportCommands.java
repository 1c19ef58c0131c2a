package io.raftkms.signer.daemon.admin;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.ImportedState;
import io.raftkms.protocol.files.StateFile.PrivValidatorStateFile;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.ChainKey;
import io.raftkms.signer.admin.api.ExitRequest;
import io.raftkms.signer.admin.api.ExportReport;
import io.raftkms.signer.admin.api.ExportRequest;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.SealReport;
import io.raftkms.signer.admin.api.SealRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.marks.exit.ExitRule;
import io.raftkms.signer.marks.export.Bundle;
import io.raftkms.signer.marks.export.ExportFormat;
import io.raftkms.signer.marks.export.SealedFile;
import io.raftkms.signer.marks.origin.HomeOrigin;
import io.raftkms.signer.marks.plan.Plan;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Exports, on the leader: {@link AdminRoute#EXPORT} of {@link ExportRequest} to {@link ExportReport}. A file that
 * another signer can read is only ever made from a sealed key. The seal is committed first; repeating the call gives
 * the file again.
 *
 * <p>{@link ExitRule} decides about such a file. A bundle holds the whole state, so its mark may be unconfirmed.
 */
public final class ExportCommands implements RouteGroup {

    private final ClusterMember member;
    private final LedgerCommands ledger;
    private final String clusterId;
    private final MarkSigner keys;
    private final BundleSigner bundles;
    private final Supplier<CompletableFuture<Void>> beforeSeal;
    private final Function<KeyId, ExitRule.Home> homes;
    private final Clock clock;

    public ExportCommands(
            ClusterMember member,
            LedgerCommands ledger,
            String clusterId,
            MarkSigner keys,
            BundleSigner bundles,
            Supplier<CompletableFuture<Void>> beforeSeal,
            Function<KeyId, ExitRule.Home> homes,
            Clock clock) {
        this.member = member;
        this.ledger = ledger;
        this.clusterId = clusterId;
        this.keys = keys;
        this.bundles = bundles;
        this.beforeSeal = beforeSeal;
        this.homes = homes;
        this.clock = clock;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.SEAL, this::seal);
        AdminRoutes.post(router, AdminRoute.CHECK_EXPORT, this::check);
        AdminRoutes.post(router, AdminRoute.EXPORT, this::export);
    }

    /** Seals a key without an export, whatever its mark is. Does nothing if the key is not enrolled. */
    public CompletableFuture<SealReport> seal(SealRequest request) {
        if (request.chainId() == null || request.publicKey() == null) {
            throw new CommandException(MessageCode.USAGE, "the chain or the key is missing");
        }
        KeyId key = Arguments.usage(() -> new KeyId(request.chainId(), ConsensusPublicKey.ofHex(request.publicKey())));
        ledger.requireLeader();
        requireNotOutdated(key);
        return beforeSeal
                .get()
                .thenCompose(_ -> ledger.submit(new Command.Seal(key)))
                .thenApply(answer -> answer instanceof Answer.Sealed sealed
                        ? new SealReport(
                                LedgerReport.Mark.of(sealed.at()),
                                member.ledger()
                                        .key(key)
                                        .filter(ExitRule::isTransferable)
                                        .isPresent())
                        : new SealReport(null, false));
    }

    /** Fails if {@link #export} would refuse the key's mark as unconfirmed; changes nothing, and works on any member. */
    public CompletableFuture<ExportRequest> check(ExportRequest request) {
        KeyId key = ledger.configuredOrEnrolled(request.chainId(), request.publicKey());
        requireNotOutdated(key);
        requireTransferable(key, format(request), request);
        return CompletableFuture.completedFuture(request);
    }

    private static ExportFormat format(ExportRequest request) {
        return ExportFormat.named(String.valueOf(request.format()))
                .orElseThrow(() ->
                        new CommandException(MessageCode.USAGE, "--format must be one of " + ExportFormat.names()));
    }

    /** Fails with {@link CommandException}. */
    public CompletableFuture<ExportReport> export(ExportRequest request) {
        KeyId key = ledger.configuredOrEnrolled(request.chainId(), request.publicKey());
        ExportFormat format = format(request);
        if (format.readByOtherSigners() && !request.last()) {
            throw new CommandException(
                    MessageCode.EXPORT_NOT_FINAL, "the key of chain " + key.chainId() + " can still sign here");
        }
        ledger.requireLeader();
        requireNotOutdated(key);
        if (!request.last()) {
            return CompletableFuture.completedFuture(bundle(key, false));
        }
        requireTransferable(key, format, request);
        return requireKey(key, format)
                .thenCompose(_ -> beforeSeal.get())
                .thenCompose(_ -> ledger.submit(new Command.Seal(key)))
                .thenCompose(answer -> {
                    if (answer instanceof Answer.Refused refused) {
                        throw new CommandException(MessageCode.EXPORT_REFUSED, refused.reason());
                    }
                    requireTransferable(key, format, request);
                    return sealed(key, format, ((Answer.Sealed) answer).already());
                });
    }

    /** Reads where a home has got a key from. A home that cannot tell counts as recovered, which is trusted least. */
    public static ExitRule.Home home(Path directory, KeyId key, boolean copied, boolean restored) {
        ChainKey listed = new ChainKey(key.chainId(), key.publicKey().hex());
        try {
            String madeBy = HomeOrigin.in(directory)
                    .filter(origin -> origin.keys().contains(listed))
                    .map(HomeOrigin::madeBy)
                    .orElse("");
            return new ExitRule.Home(
                    copied, restored, madeBy.equals(HomeOrigin.RECOVER), madeBy.equals(HomeOrigin.GROW));
        } catch (IOException _) {
            return new ExitRule.Home(copied, restored, true, false);
        }
    }

    ExitRule.Home home(KeyId key) {
        return homes.apply(key);
    }

    private void requireNotOutdated(KeyId key) {
        if (home(key).copied()) {
            throw ExitRule.copied(key).toException();
        }
    }

    private void requireTransferable(KeyId key, ExportFormat format, ExportRequest request) {
        member.ledger().key(key).filter(_ -> format.readByOtherSigners()).ifPresent(state -> {
            if (rule(state, request.acceptUnconfirmed()).plan() instanceof Plan.Refuse refused) {
                throw refused.toException();
            }
        });
    }

    private ExitRule rule(KeyState state, boolean acceptUnconfirmed) {
        return new ExitRule(state, home(state.key()), ExitRequest.FILE, List.of(), acceptUnconfirmed);
    }

    /**
     * Makes sure that the key signs, before it is sealed. Otherwise it would be sealed here, and no file with its last
     * signature could be made for another signer.
     */
    CompletableFuture<ByteString> requireKey(KeyId key, ExportFormat format) {
        Optional<Reservation> last =
                member.ledger().key(key).flatMap(state -> state.recent().at(state.mark()));
        return format.isNodeFile() && last.isPresent()
                ? sign(
                        key,
                        last.get(),
                        member.ledger().key(key).orElseThrow().sealed() ? "the key is sealed" : "nothing was sealed")
                : CompletableFuture.completedFuture(ByteString.EMPTY);
    }

    private CompletableFuture<ExportReport> sealed(KeyId key, ExportFormat format, boolean already) {
        return switch (format) {
            case BUNDLE -> CompletableFuture.completedFuture(bundle(key, already));
            case TMKMS -> {
                SealedFile file = sealedFile(key);
                yield CompletableFuture.completedFuture(report(key, format, file, already, file.tmkms()));
            }
            case FILEPV, AMINO -> forNode(key, format, sealedFile(key), already);
        };
    }

    private SealedFile sealedFile(KeyId key) {
        return member.ledger()
                .key(key)
                .filter(KeyState::sealed)
                .map(SealedFile::of)
                .orElseThrow(() ->
                        new CommandException(MessageCode.EXPORT_REFUSED, "the key was unsealed during the export"));
    }

    private CompletableFuture<ExportReport> forNode(KeyId key, ExportFormat format, SealedFile file, boolean already) {
        if (file.signBytes().isEmpty()) {
            return CompletableFuture.completedFuture(
                    report(key, format, file, already, file.nodeFile(format, Optional.empty())));
        }
        Reservation last = new Reservation(file.at(), file.signBytes().get());
        return sign(key, last, "the key is now sealed; run the same command later to get the file")
                .thenApply(signature -> report(key, format, file, already, proven(key, format, file, signature)));
    }

    /** Reads the file back as the next signer would, before it leaves. */
    private static byte[] proven(KeyId key, ExportFormat format, SealedFile file, ByteString signature) {
        byte[] content = file.nodeFile(format, Optional.of(signature));
        try {
            ImportedState read =
                    ImportedState.of(PrivValidatorStateFile.parse(content), key.chainId(), key.publicKey());
            if (read.equals(
                    new ImportedState.Reusable(file.at(), file.signBytes().orElseThrow()))) {
                return content;
            }
            throw new IllegalStateException("the export would be read as " + read);
        } catch (FileFormatException e) {
            throw new IllegalStateException("the export could not be read", e);
        }
    }

    private CompletableFuture<ByteString> sign(KeyId key, Reservation reservation, String then) {
        return keys.sign(key, reservation).handle((signature, failure) -> {
            if (failure != null) {
                Throwable cause = failure.getCause() == null ? failure : failure.getCause();
                throw new CommandException(
                        MessageCode.EXPORT_NO_SIGNATURE,
                        "the key of chain " + key.chainId() + " did not sign (" + cause.getMessage() + "); " + then,
                        "Make the key usable on the leader and repeat the command, or add --format tmkms, which needs no signature.");
            }
            return signature;
        });
    }

    private ExportReport report(KeyId key, ExportFormat format, SealedFile file, boolean already, byte[] content) {
        List<String> notes = rule(member.ledger().key(key).orElseThrow(), true).warnings(already);
        String note = notes.isEmpty() ? null : String.join("; ", notes);
        return new ExportReport(
                key.chainId(),
                key.publicKey().hex(),
                format.toString(),
                LedgerReport.Mark.of(file.at()),
                true,
                already,
                note,
                content);
    }

    private ExportReport bundle(KeyId key, boolean already) {
        // Read the index before the ledger: then the ledger holds at least all entries up to it.
        long index = member.status().appliedIndex();
        Bundle bundle = Bundle.of(clusterId, member.self().toString(), clock.instant(), index, member.ledger());
        Optional<KeyState> state = bundle.state().key(key);
        byte[] content;
        try {
            content = bundles.signed(bundle);
        } catch (GeneralSecurityException e) {
            throw new CommandException(
                    MessageCode.EXPORT_NOT_SIGNED, "cannot sign with this member's TLS key: " + e.getMessage(), e);
        }
        return new ExportReport(
                key.chainId(),
                key.publicKey().hex(),
                ExportFormat.BUNDLE.toString(),
                state.map(one -> LedgerReport.Mark.of(one.mark())).orElse(null),
                state.filter(KeyState::sealed).isPresent(),
                already,
                "a bundle proves what was signed and can be used for a recovery. Other signers cannot read a bundle",
                content);
    }
}
