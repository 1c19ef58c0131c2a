package io.raftkms.signer.admin.calls;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.FailureReport;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The whole answer to an admin call.
 *
 * @param status of HTTP
 * @param body JSON: the report of the route or, if the call failed, a {@link FailureReport}
 */
public record AdminReply(int status, byte[] body) {
    public static final int OK = 200;
    public static final int BAD_BODY = 400;
    public static final int CONFLICT = 409;
    public static final int DEFECT = 500;

    private static final Logger LOG = LoggerFactory.getLogger(AdminReply.class);

    /** From a member that did not take a forwarded command; an answer without a status counts as the same. */
    public static final AdminReply NOT_TAKEN = new AdminReply(0, new byte[0]);

    public static AdminReply failed(int status, MessageCode code, String detail) {
        return new AdminReply(status, AdminJson.bytes(FailureReport.of(new CommandException(code, detail))));
    }

    /** For a call that no route has taken, such as one with too large a body. */
    public static AdminReply refused(int status) {
        MessageCode code = status == DEFECT ? MessageCode.UNEXPECTED : MessageCode.USAGE;
        return failed(status, code, "the call was refused with status " + status);
    }

    /** Completes with the result, or with the failure if there is one; never fails itself. */
    public static CompletableFuture<AdminReply> of(String path, CompletableFuture<?> result) {
        return result.handle((value, failure) -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause instanceof CommandException expected) {
                return new AdminReply(CONFLICT, AdminJson.bytes(FailureReport.of(expected)));
            }
            if (cause != null) {
                LOG.error("admin call {} failed", path, cause);
                return failed(DEFECT, MessageCode.UNEXPECTED, String.valueOf(cause.getMessage()));
            }
            return new AdminReply(OK, AdminJson.bytes(value));
        });
    }
}
