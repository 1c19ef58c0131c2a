package io.raftkms.signer.operator.state;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ExitReport;
import io.raftkms.signer.admin.api.ExitRequest;
import io.raftkms.signer.admin.api.ExportReport;
import io.raftkms.signer.admin.api.ExportRequest;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.marks.export.ExportFormat;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.connection.TmkmsStateFiles;
import io.raftkms.signer.operator.text.Text;
import java.security.SecureRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Writes a bundle, or seals a key and writes its state for the next signer.
 *
 * @param command the running command, for the advice to run it on the leader
 * @param confirm fails unless the operator agrees to the seal
 */
@NullMarked
public record StateExport(
        MemberConnection connection,
        ExportFile file,
        TmkmsStateFiles tmkms,
        SecureRandom random,
        Remedy command,
        Runnable confirm,
        Consumer<String> say) {
    /** The report, without the file's content. File and key are null for a chain that was never taken over. */
    public record Written(
            @Nullable String file,
            String format,
            String chainId,
            @Nullable String publicKey,
            LedgerReport.@Nullable Mark mark,
            boolean sealed,
            boolean already,
            @Nullable String note) {}

    /** @param exit the dry run for a state file. It is called again after the question, and reads the other signers' files each time */
    public Written run(ExportRequest request, Supplier<ExitRequest> exit) {
        if (!file.format().readByOtherSigners()) {
            return export(request);
        }
        ExitReport planned;
        try {
            planned = connection.onLeader(AdminRoute.EXIT, exit.get(), command);
        } catch (CommandException refused) {
            if (refused.failures().getFirst().code() != MessageCode.EXPORT_REFUSED || !isStillWithTmkms(exit.get())) {
                throw refused;
            }
            // A copy of the state of tmkms could replace a newer one, and a file from earlier must not pass for the
            // result.
            file.check(false);
            return new Written(null, request.format(), request.chainId(), null, null, false, false, null);
        }
        file.check(planned.already());
        if (planned.already()) {
            say.accept("warning: the key is already sealed, at " + Text.mark(planned.mark())
                    + ". Never give its exported state to more than one signer");
        }
        confirm.run();
        ExitReport left = connection.onLeader(AdminRoute.EXIT, exit.get().forReal(), command);
        if (file.format() == ExportFormat.TMKMS && !request.acceptUnconfirmed()) {
            requireNotBelowTmkms(request.chainId(), left);
        }
        file.write(left, random);
        String note = left.warnings().isEmpty() ? null : String.join("; ", left.warnings());
        return new Written(
                path(),
                request.format(),
                request.chainId(),
                left.publicKey(),
                left.state(),
                true,
                left.already(),
                note);
    }

    /** A home that has lost its data has no key in its ledger either, but remembers that it has signed. */
    private boolean isStillWithTmkms(ExitRequest exit) {
        return file.format() == ExportFormat.TMKMS
                && exit.files().isEmpty()
                && !connection.ledger().hasKeyOn(exit.chainId())
                && FirstMarks.of(connection.configuration().home()).acceptsStateFilesOf(exit.chainId());
    }

    /** The export replaces the state file of tmkms, which is higher if tmkms has signed since an earlier export. */
    private void requireNotBelowTmkms(String chainId, ExitReport left) {
        tmkms.above(chainId, left.content()).ifPresent(newer -> {
            throw new CommandException(
                    MessageCode.EXPORT_REFUSED,
                    newer + " is above the state of this cluster; the key is sealed, and no file was written",
                    Advice.of(
                            "Keep that file for tmkms. If you need an export, stop tmkms, and include its file: ",
                            command.with("--state", newer)
                                    .at(connection.configuration().file())
                                    .asOptional()));
        });
    }

    private Written export(ExportRequest request) {
        file.check(false);
        connection.awaitLeader();
        if (request.last()) {
            confirm.run();
        }
        ExportReport done = connection.onLeader(AdminRoute.EXPORT, request, command);
        file.write(done, random);
        return new Written(
                path(),
                done.format(),
                done.chainId(),
                done.publicKey(),
                done.mark(),
                done.sealed(),
                done.already(),
                done.note());
    }

    private String path() {
        return file.path().toString();
    }
}
