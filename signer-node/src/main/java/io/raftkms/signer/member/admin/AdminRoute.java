package io.raftkms.signer.member.admin;

import io.raftkms.signer.member.admin.AdminApi.AddMemberRequest;
import io.raftkms.signer.member.admin.AdminApi.AnswersReport;
import io.raftkms.signer.member.admin.AdminApi.CertificateReport;
import io.raftkms.signer.member.admin.AdminApi.ConfirmReport;
import io.raftkms.signer.member.admin.AdminApi.ConfirmRequest;
import io.raftkms.signer.member.admin.AdminApi.DrainReport;
import io.raftkms.signer.member.admin.AdminApi.EnrolRequest;
import io.raftkms.signer.member.admin.AdminApi.EnrolmentReport;
import io.raftkms.signer.member.admin.AdminApi.ExportReport;
import io.raftkms.signer.member.admin.AdminApi.ExportRequest;
import io.raftkms.signer.member.admin.AdminApi.FreeReport;
import io.raftkms.signer.member.admin.AdminApi.FreeRequest;
import io.raftkms.signer.member.admin.AdminApi.GroupReport;
import io.raftkms.signer.member.admin.AdminApi.ImportRequest;
import io.raftkms.signer.member.admin.AdminApi.LeaderReport;
import io.raftkms.signer.member.admin.AdminApi.LedgerReport;
import io.raftkms.signer.member.admin.AdminApi.LiveReport;
import io.raftkms.signer.member.admin.AdminApi.LowerRequest;
import io.raftkms.signer.member.admin.AdminApi.LoweringRequest;
import io.raftkms.signer.member.admin.AdminApi.MarkReport;
import io.raftkms.signer.member.admin.AdminApi.PauseReport;
import io.raftkms.signer.member.admin.AdminApi.PauseRequest;
import io.raftkms.signer.member.admin.AdminApi.ProcessReport;
import io.raftkms.signer.member.admin.AdminApi.RaiseRequest;
import io.raftkms.signer.member.admin.AdminApi.RecoverReport;
import io.raftkms.signer.member.admin.AdminApi.RecoverRequest;
import io.raftkms.signer.member.admin.AdminApi.ReloadReport;
import io.raftkms.signer.member.admin.AdminApi.RemoveMemberRequest;
import io.raftkms.signer.member.admin.AdminApi.Request;
import io.raftkms.signer.member.admin.AdminApi.ResumeRequest;
import io.raftkms.signer.member.admin.AdminApi.RevokeReport;
import io.raftkms.signer.member.admin.AdminApi.RevokeRequest;
import io.raftkms.signer.member.admin.AdminApi.SharesReport;
import io.raftkms.signer.member.admin.AdminApi.SharesRequest;
import io.raftkms.signer.member.admin.AdminApi.SiteRequest;
import io.raftkms.signer.member.admin.AdminApi.StepDownReport;
import io.raftkms.signer.member.admin.AdminApi.TransferReport;
import io.raftkms.signer.member.admin.AdminApi.TransferRequest;
import io.raftkms.signer.member.admin.AdminApi.UpgradeReport;
import io.raftkms.signer.member.admin.AdminApi.UpgradeRequest;
import io.raftkms.signer.member.admin.ClusterReport.MemberFacts;
import io.raftkms.signer.member.metrics.SignerMetrics.PhaseTotals;
import java.util.List;
import java.util.Optional;

/**
 * The table of a member's JSON routes, for the client, the server and the rights. The constants are its rows:
 *
 * <ul>
 *   <li>A {@code report} is a GET, which also takes HEAD. It changes nothing.
 *   <li>A {@code command} is a POST, and is served only on the socket.
 *   <li>A {@code keyCommand} is a command that needs a member with keys: a witness that leads refuses it.
 * </ul>
 *
 * <p>To add a route, give it a constant and a place in {@link #ALL}, and serve it with {@code AdminRoutes.get} or {@code
 * AdminRoutes.post}. The routes for probes, Prometheus and browsers have no client here; {@code AdminRoutes} lists them.
 *
 * @param request the type of the body; {@code Void} for a GET
 * @param reply the type of the answer with status 200
 * @param needsKey whether a witness that leads refuses the command
 */
public record AdminRoute<Q, R>(
        Method method,
        String path,
        Class<Q> request,
        Class<R> reply,
        Served served,
        ForwardedBy forwardedBy,
        boolean needsKey) {
    public static final AdminRoute<Void, ClusterReport> STATUS =
            report("/api/status", ClusterReport.class, Served.SOCKET_AND_HTTP);

    /** For the web UI. */
    public static final AdminRoute<Void, LiveReport> LIVE =
            report("/api/live", LiveReport.class, Served.SOCKET_AND_HTTP);

    public static final AdminRoute<Void, LedgerReport> STATE = report("/v1/state", LedgerReport.class, Served.SOCKET);

    public static final AdminRoute<Void, PhaseTotals> PHASES = report("/v1/phases", PhaseTotals.class, Served.SOCKET);

    public static final AdminRoute<Void, AnswersReport> ANSWERS =
            report("/v1/answers", AnswersReport.class, Served.SOCKET);

    /** The member makes a handshake with every other member for this report. */
    public static final AdminRoute<Void, CertificateReport> CERTIFICATES =
            report("/v1/certificates", CertificateReport.class, Served.SOCKET);

    public static final AdminRoute<Void, ProcessReport> PROCESS =
            report("/v1/process", ProcessReport.class, Served.SOCKET);

    /** Unlike the status, it waits for no other member. */
    public static final AdminRoute<Void, LeaderReport> DRILL_LEADER =
            report("/v1/drill/leader", LeaderReport.class, Served.SOCKET);

    public static final AdminRoute<EnrolRequest, EnrolmentReport> INIT =
            keyCommand("/v1/state/init", EnrolRequest.class, EnrolmentReport.class, ForwardedBy.VOTERS_WITH_KEYS);

    /** An import for a sealed key is taken only over the leader's own socket. */
    public static final AdminRoute<ImportRequest, EnrolmentReport> IMPORT =
            keyCommand("/v1/state/import", ImportRequest.class, EnrolmentReport.class, ForwardedBy.VOTERS_WITH_KEYS);

    public static final AdminRoute<ConfirmRequest, ConfirmReport> CONFIRM =
            keyCommand("/v1/state/confirm", ConfirmRequest.class, ConfirmReport.class, ForwardedBy.VOTERS_WITH_KEYS);

    public static final AdminRoute<RaiseRequest, MarkReport> RAISE =
            command("/v1/state/raise", RaiseRequest.class, MarkReport.class, ForwardedBy.ANY_MEMBER);

    public static final AdminRoute<LowerRequest, MarkReport> LOWER =
            keyCommand("/v1/state/lower", LowerRequest.class, MarkReport.class, ForwardedBy.NOBODY);

    /** Changes nothing. */
    public static final AdminRoute<LowerRequest, MarkReport> CHECK_LOWER =
            keyCommand("/v1/state/lower/check", LowerRequest.class, MarkReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<ExportRequest, ExportReport> EXPORT =
            keyCommand("/v1/state/export", ExportRequest.class, ExportReport.class, ForwardedBy.MEMBERS_WITH_KEYS);

    /** Changes nothing. */
    public static final AdminRoute<ExportRequest, ExportRequest> CHECK_EXPORT =
            keyCommand("/v1/state/export/check", ExportRequest.class, ExportRequest.class, ForwardedBy.NOBODY);

    public static final AdminRoute<RecoverRequest, RecoverReport> RECOVER =
            keyCommand("/v1/state/recover", RecoverRequest.class, RecoverReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<FreeRequest, FreeReport> FREE =
            keyCommand("/v1/state/free", FreeRequest.class, FreeReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<PauseRequest, PauseReport> PAUSE =
            command("/v1/pause", PauseRequest.class, PauseReport.class, ForwardedBy.ANY_MEMBER);

    public static final AdminRoute<ResumeRequest, PauseReport> RESUME =
            keyCommand("/v1/resume", ResumeRequest.class, PauseReport.class, ForwardedBy.VOTERS_WITH_KEYS);

    public static final AdminRoute<TransferRequest, TransferReport> TRANSFER =
            command("/v1/transfer", TransferRequest.class, TransferReport.class, ForwardedBy.ANY_MEMBER);

    /** Ends leadership without naming a successor, for drills. */
    public static final AdminRoute<Request, StepDownReport> STEP_DOWN =
            command("/v1/step-down", Request.class, StepDownReport.class, ForwardedBy.ANY_MEMBER);

    /** Keeps the asked member from leading during planned work. */
    public static final AdminRoute<Request, DrainReport> DRAIN =
            command("/v1/drain", Request.class, DrainReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<Request, DrainReport> UNDRAIN =
            command("/v1/undrain", Request.class, DrainReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<AddMemberRequest, GroupReport> ADD_MEMBER =
            command("/v1/group/add", AddMemberRequest.class, GroupReport.class, ForwardedBy.MEMBERS_WITH_KEYS);

    public static final AdminRoute<RemoveMemberRequest, GroupReport> REMOVE_MEMBER =
            command("/v1/group/remove", RemoveMemberRequest.class, GroupReport.class, ForwardedBy.ANY_MEMBER);

    public static final AdminRoute<UpgradeRequest, UpgradeReport> FINALIZE_UPGRADE =
            command("/v1/group/finalize-upgrade", UpgradeRequest.class, UpgradeReport.class, ForwardedBy.ANY_MEMBER);

    public static final AdminRoute<SharesRequest, SharesReport> REFRESH_SHARES =
            command("/v1/shares/refresh", SharesRequest.class, SharesReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<SharesRequest, SharesReport> REPAIR_SHARE =
            command("/v1/shares/repair", SharesRequest.class, SharesReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<LoweringRequest, SharesReport> ACCEPT_LOWERING =
            command("/v1/shares/accept-lowering", LoweringRequest.class, SharesReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<RevokeRequest, RevokeReport> REVOKE_RELAY =
            command("/v1/relays/revoke", RevokeRequest.class, RevokeReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<SiteRequest, MemberFacts.Drill> DRILL_SITE =
            command("/v1/drill/site", SiteRequest.class, MemberFacts.Drill.class, ForwardedBy.NOBODY);

    public static final AdminRoute<Request, ReloadReport> RELOAD =
            command("/v1/reload", Request.class, ReloadReport.class, ForwardedBy.NOBODY);

    public static final List<AdminRoute<?, ?>> ALL = List.of(
            STATUS,
            LIVE,
            STATE,
            PHASES,
            ANSWERS,
            CERTIFICATES,
            PROCESS,
            DRILL_LEADER,
            INIT,
            IMPORT,
            CONFIRM,
            RAISE,
            LOWER,
            CHECK_LOWER,
            EXPORT,
            CHECK_EXPORT,
            RECOVER,
            FREE,
            PAUSE,
            RESUME,
            TRANSFER,
            STEP_DOWN,
            DRAIN,
            UNDRAIN,
            ADD_MEMBER,
            REMOVE_MEMBER,
            FINALIZE_UPGRADE,
            REFRESH_SHARES,
            REPAIR_SHARE,
            ACCEPT_LOWERING,
            REVOKE_RELAY,
            DRILL_SITE,
            RELOAD);

    /** The HTTP method. */
    public enum Method {
        GET,
        POST
    }

    /** Where a route can be reached. */
    public enum Served {
        /** Only on the unix socket, which only its owner may open. */
        SOCKET,
        /** Also on the HTTP port, which has no authentication. For reports that tell no secret. */
        SOCKET_AND_HTTP
    }

    /** Which other members may pass a command on to the leader. A witness is known by the id in its certificate. */
    public enum ForwardedBy {
        /**
         * The command is for the asked member itself, or it lowers a mark or opens a seal. A stolen certificate must not be
         * enough for that, so it needs the leader's own socket.
         */
        NOBODY,
        /** Voters that are no witnesses. For commands that let a key sign. */
        VOTERS_WITH_KEYS,
        /**
         * Voters and listeners that are no witnesses. An export contains a signature, and a new member could be a witness's
         * second identity.
         */
        MEMBERS_WITH_KEYS,
        /** Voters and listeners, including witnesses. */
        ANY_MEMBER
    }

    /** The route with exactly this path. */
    public static Optional<AdminRoute<?, ?>> at(String path) {
        return ALL.stream().filter(route -> route.path.equals(path)).findFirst();
    }

    private static <R> AdminRoute<Void, R> report(String path, Class<R> reply, Served served) {
        return new AdminRoute<>(Method.GET, path, Void.class, reply, served, ForwardedBy.NOBODY, false);
    }

    private static <Q, R> AdminRoute<Q, R> command(String path, Class<Q> request, Class<R> reply, ForwardedBy by) {
        return new AdminRoute<>(Method.POST, path, request, reply, Served.SOCKET, by, false);
    }

    private static <Q, R> AdminRoute<Q, R> keyCommand(String path, Class<Q> request, Class<R> reply, ForwardedBy by) {
        return new AdminRoute<>(Method.POST, path, request, reply, Served.SOCKET, by, true);
    }
}
