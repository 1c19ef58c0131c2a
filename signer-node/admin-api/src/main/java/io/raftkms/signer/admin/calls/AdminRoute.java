package io.raftkms.signer.admin.calls;

import io.raftkms.signer.admin.api.AddMemberRequest;
import io.raftkms.signer.admin.api.AdminRequest;
import io.raftkms.signer.admin.api.AdmitReport;
import io.raftkms.signer.admin.api.AdmitRequest;
import io.raftkms.signer.admin.api.AnswersReport;
import io.raftkms.signer.admin.api.CertificateReport;
import io.raftkms.signer.admin.api.ChainSelection;
import io.raftkms.signer.admin.api.ConfirmReport;
import io.raftkms.signer.admin.api.ConfirmRequest;
import io.raftkms.signer.admin.api.DefineChainReport;
import io.raftkms.signer.admin.api.DefineChainRequest;
import io.raftkms.signer.admin.api.DefineChainsRequest;
import io.raftkms.signer.admin.api.DefinitionsReport;
import io.raftkms.signer.admin.api.DrainReport;
import io.raftkms.signer.admin.api.EnrolRequest;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.ExitReport;
import io.raftkms.signer.admin.api.ExitRequest;
import io.raftkms.signer.admin.api.ExportReport;
import io.raftkms.signer.admin.api.ExportRequest;
import io.raftkms.signer.admin.api.FileChainsReport;
import io.raftkms.signer.admin.api.FreeReport;
import io.raftkms.signer.admin.api.FreeRequest;
import io.raftkms.signer.admin.api.GroupReport;
import io.raftkms.signer.admin.api.HorcruxReport;
import io.raftkms.signer.admin.api.HorcruxRequest;
import io.raftkms.signer.admin.api.ImportRequest;
import io.raftkms.signer.admin.api.KeyDeletionReport;
import io.raftkms.signer.admin.api.KeyDeletionRequest;
import io.raftkms.signer.admin.api.KeyEncryptionReport;
import io.raftkms.signer.admin.api.KeyHoldersReport;
import io.raftkms.signer.admin.api.KeyHoldersRequest;
import io.raftkms.signer.admin.api.KeyPushReport;
import io.raftkms.signer.admin.api.KeyPushRequest;
import io.raftkms.signer.admin.api.LeaderReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.LiveReport;
import io.raftkms.signer.admin.api.LowerRequest;
import io.raftkms.signer.admin.api.LoweringRequest;
import io.raftkms.signer.admin.api.MarkReport;
import io.raftkms.signer.admin.api.MissedReport;
import io.raftkms.signer.admin.api.MissedRequest;
import io.raftkms.signer.admin.api.NotifyTestReport;
import io.raftkms.signer.admin.api.PauseReport;
import io.raftkms.signer.admin.api.PauseRequest;
import io.raftkms.signer.admin.api.PhaseTotals;
import io.raftkms.signer.admin.api.PlanReport;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.ProcessReport;
import io.raftkms.signer.admin.api.RaiseRequest;
import io.raftkms.signer.admin.api.RecoverReport;
import io.raftkms.signer.admin.api.RecoverRequest;
import io.raftkms.signer.admin.api.RelayReadReport;
import io.raftkms.signer.admin.api.RelayReadRequest;
import io.raftkms.signer.admin.api.RelaysReport;
import io.raftkms.signer.admin.api.ReloadReport;
import io.raftkms.signer.admin.api.RemoveMemberRequest;
import io.raftkms.signer.admin.api.RenameReport;
import io.raftkms.signer.admin.api.RenameRequest;
import io.raftkms.signer.admin.api.ReshareRequest;
import io.raftkms.signer.admin.api.ResumeRequest;
import io.raftkms.signer.admin.api.ReturnReport;
import io.raftkms.signer.admin.api.ReturnRequest;
import io.raftkms.signer.admin.api.RevokeReport;
import io.raftkms.signer.admin.api.RevokeRequest;
import io.raftkms.signer.admin.api.SealReport;
import io.raftkms.signer.admin.api.SealRequest;
import io.raftkms.signer.admin.api.SharesReport;
import io.raftkms.signer.admin.api.SharesRequest;
import io.raftkms.signer.admin.api.ShownPosition;
import io.raftkms.signer.admin.api.SiteRequest;
import io.raftkms.signer.admin.api.StepDownReport;
import io.raftkms.signer.admin.api.SubmitRequest;
import io.raftkms.signer.admin.api.TransferReport;
import io.raftkms.signer.admin.api.TransferRequest;
import io.raftkms.signer.admin.api.UpgradeReport;
import io.raftkms.signer.admin.api.UpgradeRequest;
import io.raftkms.signer.admin.api.WeekReport;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.MembersReport;
import java.time.Duration;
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

    /** Bringing a new member up to date takes a second, or as long as a snapshot needs over a slow connection. */
    public static final Duration GROUP_CHANGE_LIMIT = Duration.ofSeconds(45);

    public static final AdminRoute<Void, ClusterReport> STATUS =
            report("/api/status", ClusterReport.class, Served.SOCKET_AND_HTTP);

    /** Changes nothing. The member asks every other member. */
    public static final AdminRoute<ChainSelection, MembersReport> MEMBERS =
            command("/v1/members", ChainSelection.class, MembersReport.class, ForwardedBy.NOBODY);

    /** For the web UI. */
    public static final AdminRoute<Void, LiveReport> LIVE =
            report("/api/live", LiveReport.class, Served.SOCKET_AND_HTTP);

    /** The first answer after a member's start can take some seconds. */
    public static final AdminRoute<Void, WeekReport> WEEK =
            report("/api/missed", WeekReport.class, Served.SOCKET_AND_HTTP);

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

    /** Changes nothing. The answer says whether the intent can be submitted. */
    public static final AdminRoute<PlanRequest, PlanReport> PLAN =
            command("/v1/marks/plan", PlanRequest.class, PlanReport.class, ForwardedBy.NOBODY);

    /** An intent that lifts a seal is taken only over the leader's own socket. */
    public static final AdminRoute<SubmitRequest, EnrolmentReport> SUBMIT =
            keyCommand("/v1/marks/submit", SubmitRequest.class, EnrolmentReport.class, ForwardedBy.VOTERS_WITH_KEYS);

    /** As {@link #SUBMIT}, for an intent that only raises a mark. */
    public static final AdminRoute<SubmitRequest, EnrolmentReport> SUBMIT_RAISE =
            command("/v1/marks/raise", SubmitRequest.class, EnrolmentReport.class, ForwardedBy.ANY_MEMBER);

    /** No mark of the key starts below this position from now on. */
    public static final AdminRoute<ShownPosition.OfKey, ShownPosition.OfKey> SHOW_POSITION =
            command("/v1/state/shown", ShownPosition.OfKey.class, ShownPosition.OfKey.class, ForwardedBy.NOBODY);

    /** A majority remembers what this member's host has shown of Horcrux. */
    public static final AdminRoute<HorcruxRequest, HorcruxReport> HORCRUX =
            command("/v1/state/horcrux", HorcruxRequest.class, HorcruxReport.class, ForwardedBy.NOBODY);

    /** Only for members of 0.4.0. */
    public static final AdminRoute<EnrolRequest, EnrolmentReport> INIT =
            keyCommand("/v1/state/init", EnrolRequest.class, EnrolmentReport.class, ForwardedBy.VOTERS_WITH_KEYS);

    /** Only for members of 0.4.0. */
    public static final AdminRoute<ImportRequest, EnrolmentReport> IMPORT =
            keyCommand("/v1/state/import", ImportRequest.class, EnrolmentReport.class, ForwardedBy.VOTERS_WITH_KEYS);

    public static final AdminRoute<ConfirmRequest, ConfirmReport> CONFIRM =
            keyCommand("/v1/state/confirm", ConfirmRequest.class, ConfirmReport.class, ForwardedBy.VOTERS_WITH_KEYS);

    /** Only for members of 0.4.0. */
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

    /** Seals a key, and gives the state for its next signer. */
    public static final AdminRoute<ExitRequest, ExitReport> EXIT =
            keyCommand("/v1/state/exit", ExitRequest.class, ExitReport.class, ForwardedBy.MEMBERS_WITH_KEYS);

    /** Changes nothing. */
    public static final AdminRoute<RenameRequest, RenameReport> PLAN_RENAME =
            command("/v1/plan/rename", RenameRequest.class, RenameReport.class, ForwardedBy.NOBODY);

    /** Brings back the chains of a recovery without a margin. */
    public static final AdminRoute<ReturnRequest, ReturnReport> RETURN_CHAINS =
            keyCommand("/v1/state/return", ReturnRequest.class, ReturnReport.class, ForwardedBy.VOTERS_WITH_KEYS);
    /** Seals a key without exporting its state. */
    public static final AdminRoute<SealRequest, SealReport> SEAL =
            keyCommand("/v1/state/seal", SealRequest.class, SealReport.class, ForwardedBy.MEMBERS_WITH_KEYS);
    /** Enrols keys as sealed, because they were sealed in a lost cluster, or have been given up since. */
    public static final AdminRoute<RecoverRequest, RecoverReport> INHERIT_SEALS = keyCommand(
            "/v1/state/inherit-seals", RecoverRequest.class, RecoverReport.class, ForwardedBy.VOTERS_WITH_KEYS);

    public static final AdminRoute<FreeRequest, FreeReport> FREE =
            keyCommand("/v1/state/free", FreeRequest.class, FreeReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<PauseRequest, PauseReport> PAUSE =
            command("/v1/pause", PauseRequest.class, PauseReport.class, ForwardedBy.ANY_MEMBER);

    public static final AdminRoute<ResumeRequest, PauseReport> RESUME =
            keyCommand("/v1/resume", ResumeRequest.class, PauseReport.class, ForwardedBy.VOTERS_WITH_KEYS);

    public static final AdminRoute<TransferRequest, TransferReport> TRANSFER =
            command("/v1/transfer", TransferRequest.class, TransferReport.class, ForwardedBy.ANY_MEMBER);

    /** Ends leadership without naming a successor, for drills. */
    public static final AdminRoute<AdminRequest, StepDownReport> STEP_DOWN =
            command("/v1/step-down", AdminRequest.class, StepDownReport.class, ForwardedBy.ANY_MEMBER);

    /** Keeps the asked member from leading during planned work. */
    public static final AdminRoute<AdminRequest, DrainReport> DRAIN =
            command("/v1/drain", AdminRequest.class, DrainReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<AdminRequest, DrainReport> UNDRAIN =
            command("/v1/undrain", AdminRequest.class, DrainReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<AddMemberRequest, GroupReport> ADD_MEMBER =
            command("/v1/group/add", AddMemberRequest.class, GroupReport.class, ForwardedBy.MEMBERS_WITH_KEYS);

    public static final AdminRoute<RemoveMemberRequest, GroupReport> REMOVE_MEMBER =
            command("/v1/group/remove", RemoveMemberRequest.class, GroupReport.class, ForwardedBy.ANY_MEMBER);

    /** Asks whether the keys could do without a member, and changes nothing. */
    public static final AdminRoute<RemoveMemberRequest, GroupReport> CHECK_REMOVAL =
            command("/v1/group/check-removal", RemoveMemberRequest.class, GroupReport.class, ForwardedBy.ANY_MEMBER);

    public static final AdminRoute<UpgradeRequest, UpgradeReport> FINALIZE_UPGRADE =
            command("/v1/group/finalize-upgrade", UpgradeRequest.class, UpgradeReport.class, ForwardedBy.ANY_MEMBER);

    public static final AdminRoute<Void, DefinitionsReport> DEFINITIONS =
            report("/v1/definitions", DefinitionsReport.class, Served.SOCKET);

    /** The member asks every other voter with keys for this report. */
    public static final AdminRoute<Void, FileChainsReport> FILE_CHAINS =
            report("/v1/chains/in-files", FileChainsReport.class, Served.SOCKET);

    /** Changes nothing. The member asks the others for the blocks that its own record lacks. */
    public static final AdminRoute<MissedRequest, MissedReport> MISSED =
            command("/v1/chains/missed", MissedRequest.class, MissedReport.class, ForwardedBy.NOBODY);

    /** The asked member signs the definition, and sends it to the leader itself. */
    public static final AdminRoute<DefineChainRequest, DefineChainReport> DEFINE_CHAIN =
            command("/v1/chains/define", DefineChainRequest.class, DefineChainReport.class, ForwardedBy.NOBODY);

    /** As {@link #DEFINE_CHAIN}, for several chains. The member checks all changes before it makes the first. */
    public static final AdminRoute<DefineChainsRequest, DefineChainReport> DEFINE_CHAINS =
            command("/v1/chains/define-many", DefineChainsRequest.class, DefineChainReport.class, ForwardedBy.NOBODY);

    /** Changes nothing. */
    public static final AdminRoute<KeyHoldersRequest, KeyHoldersReport> KEY_HOLDERS =
            command("/v1/keys/holders", KeyHoldersRequest.class, KeyHoldersReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<KeyPushRequest, KeyPushReport> PUSH_KEYS =
            command("/v1/keys/push", KeyPushRequest.class, KeyPushReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<KeyDeletionRequest, KeyDeletionReport> DELETE_KEY =
            command("/v1/keys/delete", KeyDeletionRequest.class, KeyDeletionReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<AdminRequest, KeyEncryptionReport> ENCRYPT_KEYS =
            command("/v1/keys/encrypt", AdminRequest.class, KeyEncryptionReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<SharesRequest, SharesReport> REFRESH_SHARES =
            command("/v1/shares/refresh", SharesRequest.class, SharesReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<SharesRequest, SharesReport> REPAIR_SHARE =
            command("/v1/shares/repair", SharesRequest.class, SharesReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<ReshareRequest, SharesReport> RESHARE =
            command("/v1/shares/reshare", ReshareRequest.class, SharesReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<LoweringRequest, SharesReport> ACCEPT_LOWERING =
            command("/v1/shares/accept-lowering", LoweringRequest.class, SharesReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<Void, RelaysReport> RELAYS = report("/v1/relays", RelaysReport.class, Served.SOCKET);

    public static final AdminRoute<AdmitRequest, AdmitReport> ADMIT_RELAY =
            command("/v1/relays/admit", AdmitRequest.class, AdmitReport.class, ForwardedBy.NOBODY);

    /** Changes nothing. */
    public static final AdminRoute<RelayReadRequest, RelayReadReport> RELAY_READ =
            command("/v1/relays/read", RelayReadRequest.class, RelayReadReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<RevokeRequest, RevokeReport> REVOKE_RELAY =
            command("/v1/relays/revoke", RevokeRequest.class, RevokeReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<SiteRequest, MemberFacts.Drill> DRILL_SITE =
            command("/v1/drill/site", SiteRequest.class, MemberFacts.Drill.class, ForwardedBy.NOBODY);

    /** Changes nothing. The member asks every other member. */
    public static final AdminRoute<AdminRequest, NotifyTestReport> NOTIFY_TEST =
            command("/v1/notify/test", AdminRequest.class, NotifyTestReport.class, ForwardedBy.NOBODY);

    public static final AdminRoute<AdminRequest, ReloadReport> RELOAD =
            command("/v1/reload", AdminRequest.class, ReloadReport.class, ForwardedBy.NOBODY);

    public static final List<AdminRoute<?, ?>> ALL = List.of(
            STATUS,
            MEMBERS,
            LIVE,
            WEEK,
            STATE,
            PHASES,
            ANSWERS,
            CERTIFICATES,
            PROCESS,
            DRILL_LEADER,
            PLAN,
            SUBMIT,
            SUBMIT_RAISE,
            SHOW_POSITION,
            HORCRUX,
            INIT,
            IMPORT,
            CONFIRM,
            RAISE,
            LOWER,
            CHECK_LOWER,
            EXPORT,
            CHECK_EXPORT,
            RECOVER,
            RETURN_CHAINS,
            SEAL,
            INHERIT_SEALS,
            FREE,
            EXIT,
            PLAN_RENAME,
            PAUSE,
            RESUME,
            TRANSFER,
            STEP_DOWN,
            DRAIN,
            UNDRAIN,
            ADD_MEMBER,
            REMOVE_MEMBER,
            CHECK_REMOVAL,
            FINALIZE_UPGRADE,
            DEFINITIONS,
            FILE_CHAINS,
            MISSED,
            DEFINE_CHAIN,
            DEFINE_CHAINS,
            KEY_HOLDERS,
            PUSH_KEYS,
            DELETE_KEY,
            ENCRYPT_KEYS,
            REFRESH_SHARES,
            REPAIR_SHARE,
            RESHARE,
            ACCEPT_LOWERING,
            RELAYS,
            ADMIT_RELAY,
            RELAY_READ,
            REVOKE_RELAY,
            DRILL_SITE,
            NOTIFY_TEST,
            RELOAD);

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
