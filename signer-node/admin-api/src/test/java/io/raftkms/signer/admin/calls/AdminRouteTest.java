package io.raftkms.signer.admin.calls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Pins the table of routes. Scripts and members of released versions depend on the paths, and safety on the rights. */
class AdminRouteTest {
    @Test
    void routesKeepTheirPathsTypesAndRights() {
        assertThat(AdminRoute.ALL.stream().map(AdminRouteTest::row).collect(Collectors.joining()))
                .isEqualTo("""
                GET /api/status Void ClusterReport SOCKET_AND_HTTP NOBODY
                POST /v1/members ChainSelection MembersReport SOCKET NOBODY
                GET /api/live Void LiveReport SOCKET_AND_HTTP NOBODY
                GET /api/missed Void WeekReport SOCKET_AND_HTTP NOBODY
                GET /v1/state Void LedgerReport SOCKET NOBODY
                GET /v1/phases Void PhaseTotals SOCKET NOBODY
                GET /v1/answers Void AnswersReport SOCKET NOBODY
                GET /v1/certificates Void CertificateReport SOCKET NOBODY
                GET /v1/process Void ProcessReport SOCKET NOBODY
                GET /v1/drill/leader Void LeaderReport SOCKET NOBODY
                POST /v1/marks/plan PlanRequest PlanReport SOCKET NOBODY
                POST /v1/marks/submit SubmitRequest EnrolmentReport SOCKET VOTERS_WITH_KEYS needs a key
                POST /v1/marks/raise SubmitRequest EnrolmentReport SOCKET ANY_MEMBER
                POST /v1/state/shown OfKey OfKey SOCKET NOBODY
                POST /v1/state/horcrux HorcruxRequest HorcruxReport SOCKET NOBODY
                POST /v1/state/init EnrolRequest EnrolmentReport SOCKET VOTERS_WITH_KEYS needs a key
                POST /v1/state/import ImportRequest EnrolmentReport SOCKET VOTERS_WITH_KEYS needs a key
                POST /v1/state/confirm ConfirmRequest ConfirmReport SOCKET VOTERS_WITH_KEYS needs a key
                POST /v1/state/raise RaiseRequest MarkReport SOCKET ANY_MEMBER
                POST /v1/state/lower LowerRequest MarkReport SOCKET NOBODY needs a key
                POST /v1/state/lower/check LowerRequest MarkReport SOCKET NOBODY needs a key
                POST /v1/state/export ExportRequest ExportReport SOCKET MEMBERS_WITH_KEYS needs a key
                POST /v1/state/export/check ExportRequest ExportRequest SOCKET NOBODY needs a key
                POST /v1/state/recover RecoverRequest RecoverReport SOCKET NOBODY needs a key
                POST /v1/state/return ReturnRequest ReturnReport SOCKET VOTERS_WITH_KEYS needs a key
                POST /v1/state/seal SealRequest SealReport SOCKET MEMBERS_WITH_KEYS needs a key
                POST /v1/state/inherit-seals RecoverRequest RecoverReport SOCKET VOTERS_WITH_KEYS needs a key
                POST /v1/state/free FreeRequest FreeReport SOCKET NOBODY needs a key
                POST /v1/state/exit ExitRequest ExitReport SOCKET MEMBERS_WITH_KEYS needs a key
                POST /v1/plan/rename RenameRequest RenameReport SOCKET NOBODY
                POST /v1/pause PauseRequest PauseReport SOCKET ANY_MEMBER
                POST /v1/resume ResumeRequest PauseReport SOCKET VOTERS_WITH_KEYS needs a key
                POST /v1/transfer TransferRequest TransferReport SOCKET ANY_MEMBER
                POST /v1/step-down AdminRequest StepDownReport SOCKET ANY_MEMBER
                POST /v1/drain AdminRequest DrainReport SOCKET NOBODY
                POST /v1/undrain AdminRequest DrainReport SOCKET NOBODY
                POST /v1/group/add AddMemberRequest GroupReport SOCKET MEMBERS_WITH_KEYS
                POST /v1/group/remove RemoveMemberRequest GroupReport SOCKET ANY_MEMBER
                POST /v1/group/check-removal RemoveMemberRequest GroupReport SOCKET ANY_MEMBER
                POST /v1/group/finalize-upgrade UpgradeRequest UpgradeReport SOCKET ANY_MEMBER
                GET /v1/definitions Void DefinitionsReport SOCKET NOBODY
                GET /v1/chains/in-files Void FileChainsReport SOCKET NOBODY
                POST /v1/chains/missed MissedRequest MissedReport SOCKET NOBODY
                POST /v1/chains/define DefineChainRequest DefineChainReport SOCKET NOBODY
                POST /v1/chains/define-many DefineChainsRequest DefineChainReport SOCKET NOBODY
                POST /v1/keys/holders KeyHoldersRequest KeyHoldersReport SOCKET NOBODY
                POST /v1/keys/push KeyPushRequest KeyPushReport SOCKET NOBODY
                POST /v1/keys/delete KeyDeletionRequest KeyDeletionReport SOCKET NOBODY
                POST /v1/keys/encrypt AdminRequest KeyEncryptionReport SOCKET NOBODY
                POST /v1/shares/refresh SharesRequest SharesReport SOCKET NOBODY
                POST /v1/shares/repair SharesRequest SharesReport SOCKET NOBODY
                POST /v1/shares/reshare ReshareRequest SharesReport SOCKET NOBODY
                POST /v1/shares/accept-lowering LoweringRequest SharesReport SOCKET NOBODY
                GET /v1/relays Void RelaysReport SOCKET NOBODY
                POST /v1/relays/admit AdmitRequest AdmitReport SOCKET NOBODY
                POST /v1/relays/read RelayReadRequest RelayReadReport SOCKET NOBODY
                POST /v1/relays/revoke RevokeRequest RevokeReport SOCKET NOBODY
                POST /v1/drill/site SiteRequest Drill SOCKET NOBODY
                POST /v1/notify/test AdminRequest NotifyTestReport SOCKET NOBODY
                POST /v1/reload AdminRequest ReloadReport SOCKET NOBODY
                """);
    }

    @Test
    void everyConstantIsInTheList() {
        assertThat(AdminRoute.class.getFields())
                .filteredOn(field -> field.getType() == AdminRoute.class)
                .hasSameSizeAs(AdminRoute.ALL);
    }

    private static String row(AdminRoute<?, ?> route) {
        return "%s %s %s %s %s %s%s\n"
                .formatted(
                        route.method(),
                        route.path(),
                        route.request().getSimpleName(),
                        route.reply().getSimpleName(),
                        route.served(),
                        route.forwardedBy(),
                        route.needsKey() ? " needs a key" : "");
    }
}
