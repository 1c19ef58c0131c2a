package io.raftkms.signer.daemon.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.ServedCall;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.FailureReport;
import io.raftkms.signer.admin.api.ImportRequest;
import io.raftkms.signer.admin.api.PauseRequest;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.ResumeRequest;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.api.SubmitRequest;
import io.raftkms.signer.admin.calls.AdminReply;
import io.raftkms.signer.admin.calls.AdminTransport;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.calls.PeerCalls.ForwardedCommand;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader gets commands that operators gave to other members. */
class ForwardedCommandsTest {
    private static final KeyId KEY = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private static final SubmitRequest NEW_CHAIN = TestPlans.newChain(1);
    private static final PauseRequest PAUSE = new PauseRequest("chain-1", null, 7L);

    private final Vertx vertx = AdminTransport.vertx();
    private final FakeMember member = new FakeMember();
    private final LedgerCommands ledger = TestLedger.commands(member, () -> List.of(KEY));
    private final List<String> audit = new ArrayList<>();
    private ForwardedCommands forwarded;
    private TestPlans plans;

    @BeforeEach
    void lead(@TempDir Path directory) {
        Router router = Router.router(vertx);
        ledger.addTo(router);
        plans = TestPlans.of(member, ledger, directory);
        plans.commands().addTo(router);
        forwarded = new ForwardedCommands(member, router, (from, path) -> audit.add(from.name() + " " + path));
        member.lead(1);
        member.commitAtOnce();
    }

    @AfterEach
    void close() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS);
    }

    @Test
    void commandIsCarriedOutAndTheAuditNamesTheMemberItCameFrom() {
        AdminReply reply = ask(FakeMember.B, "/v1/marks/submit", NEW_CHAIN);

        assertThat(reply.status()).isEqualTo(200);
        assertThat(AdminJson.read(reply.body(), EnrolmentReport.class).done()).isTrue();
        assertThat(member.lastSubmitted().command()).isEqualTo(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        assertThat(audit).containsExactly("b /v1/marks/submit");
    }

    @Test
    void refusalIsThatOfTheLeadersOwnSocket() {
        AdminReply reply = ask(FakeMember.B, "/v1/marks/submit", SubmitRequest.newChain("chain-9", null, 1));

        assertThat(reply.status()).isEqualTo(409);
        FailureReport.One refusal =
                AdminJson.read(reply.body(), FailureReport.class).failures().get(0);
        assertThat(refusal.code()).isEqualTo(MessageCode.CHAIN_NOT_CONFIGURED.code());
        assertThat(refusal.detail()).isEqualTo("member a has no key for chain chain-9");
    }

    @Test
    void bodyThatDoesNotFitIsRefusedAsOnTheSocket() {
        assertThat(ask(FakeMember.B, "/v1/pause", List.of(1)).status()).isEqualTo(400);
        assertThat(ask(FakeMember.B, "/v1/pause", "x".repeat((int) AdminRoutes.MAX_BODY))
                        .status())
                .isEqualTo(413);
        assertThat(member.submitted).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/v1/marks/plan", "/v1/state/lower", "/v1/state/recover", "/v1/reload", "/v1/drain", "/nothing"})
    void whatLowersAMarkOrIsForOneMemberIsNotTaken(String path) {
        assertNotTaken(ask(FakeMember.B, path, PAUSE));
    }

    @Test
    void sealedKeyIsOpenedOnlyOverTheLeadersOwnSocket() {
        member.commit(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        member.commit(new Command.Seal(KEY));
        byte[] file = TestPlans.stateFile(20);
        SubmitRequest unplanned = TestPlans.importing(file, false);
        // The leader's own plan clears the intent, so only the way of the call can refuse it.
        SubmitRequest planned = new SubmitRequest(
                unplanned.intent(), plans.plan(unplanned.intent()).cleared());

        List<AdminReply> replies = List.of(
                ask(FakeMember.B, "/v1/marks/submit", unplanned),
                ask(FakeMember.B, "/v1/marks/submit", planned),
                ask(FakeMember.B, "/v1/state/import", new ImportRequest("chain-1", null, file, false, false, false)),
                ask(FakeMember.B, "/v1/state/import", ImportRequest.withoutFile("chain-1", null, 20, false)));

        assertThat(replies)
                .allSatisfy(reply -> assertThat(AdminJson.read(reply.body(), FailureReport.class)
                                .failures())
                        .containsExactly(
                                new FailureReport.One(MessageCode.NOT_THE_LEADER.code(), "a", null, List.of())));
        assertThat(member.submitted).isEmpty();
        assertThat(plans.submit(planned).action()).isEqualTo(EnrolmentReport.UNSEAL);
    }

    @Test
    void listenerMayStopKeysButNotLetThemSign() {
        member.commit(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        member.listens(FakeMember.C);

        assertThat(ask(FakeMember.C, "/v1/pause", PAUSE).status()).isEqualTo(200);
        member.submitted.clear();
        assertNotTaken(ask(FakeMember.C, "/v1/resume", new ResumeRequest("chain-1", null)));
        assertNotTaken(ask(FakeMember.C, "/v1/marks/submit", NEW_CHAIN));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/marks/submit",
                "/v1/state/init",
                "/v1/state/import",
                "/v1/resume",
                "/v1/state/export",
                "/v1/group/add"
            })
    void witnessMayNotLetAKeySignNorGetASignatureNorAddAMember(String path) {
        member.joins(FakeMember.WITNESS);

        AdminReply reply = ask(FakeMember.WITNESS, path, NEW_CHAIN);

        assertThat(AdminJson.read(reply.body(), FailureReport.class).failures())
                .extracting(FailureReport.One::code)
                .containsExactly(MessageCode.WITNESS_REFUSED.code());
        assertThat(member.submitted).isEmpty();
    }

    @Test
    void witnessMayPause() {
        member.commit(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        member.joins(FakeMember.WITNESS);

        assertThat(ask(FakeMember.WITNESS, "/v1/pause", PAUSE).status()).isEqualTo(200);
    }

    @Test
    void witnessMayRaiseAMarkOnlyByTheRouteForRaises() {
        member.commit(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        member.joins(FakeMember.WITNESS);
        member.answerStatus(FakeMember.WITNESS, new byte[] {'?'});

        assertThat(code(ask(FakeMember.WITNESS, "/v1/marks/submit", TestPlans.raise(5))))
                .isEqualTo(MessageCode.WITNESS_REFUSED.code());
        assertThat(member.submitted).isEmpty();

        assertThat(ask(FakeMember.WITNESS, "/v1/marks/raise", TestPlans.raise(5))
                        .status())
                .isEqualTo(200);
        assertThat(member.ledger().key(KEY).orElseThrow().mark()).isEqualTo(HeightRoundStep.endOf(5));
    }

    @Test
    void routeForRaisesTakesNoOtherClaim() {
        member.joins(FakeMember.WITNESS);
        List<SubmitRequest> others = List.of(
                NEW_CHAIN,
                TestPlans.init(HeightRoundStep.endOf(5)),
                TestPlans.importing(TestPlans.stateFile(5), true),
                SubmitRequest.of(
                        "chain-1", null, new Claim.ChainHeight(Optional.of(5L)), Statement.OLD_SIGNER_STOPPED));

        assertThat(others)
                .extracting(request -> code(ask(FakeMember.WITNESS, "/v1/marks/raise", request)))
                .containsOnly(MessageCode.USAGE.code());
        assertThat(member.submitted).isEmpty();
    }

    @Test
    void witnessCannotMakeTheLeaderReadANode() {
        member.commit(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        member.joins(FakeMember.WITNESS);
        RpcAddresses node = RpcAddresses.parse(List.of("http://127.0.0.1:1"), null);
        PlanRequest raise =
                PlanRequest.of("chain-1", null, TestPlans.raise(5).intent().wanted(), node);

        assertThat(code(ask(FakeMember.WITNESS, "/v1/marks/raise", new SubmitRequest(raise, null))))
                .isEqualTo(MessageCode.USAGE.code());
    }

    @Test
    void strangersCommandNothing() {
        assertNotTaken(ask(new MemberId("d", "0d0d0d0d0d0d0d0d"), "/v1/pause", PAUSE));
    }

    @Test
    void memberThatDoesNotLeadPassesNothingOn() {
        member.follow(FakeMember.C, 2);

        assertNotTaken(ask(FakeMember.B, "/v1/pause", PAUSE));
        assertThat(member.statusCalls).isEmpty();
    }

    @Test
    void unreadableCommandIsNotTaken() {
        byte[] nonsense = "command {".getBytes(StandardCharsets.US_ASCII);
        assertNotTaken(reply(FakeMember.B, nonsense));
    }

    private static String code(AdminReply reply) {
        return AdminJson.read(reply.body(), FailureReport.class)
                .failures()
                .getFirst()
                .code();
    }

    private void assertNotTaken(AdminReply reply) {
        assertThat(reply.status()).isZero();
        assertThat(member.submitted).isEmpty();
    }

    private AdminReply ask(MemberId from, String path, Object body) {
        return reply(
                from,
                ("command " + AdminJson.text(new ForwardedCommand(path, AdminJson.bytes(body))))
                        .getBytes(StandardCharsets.UTF_8));
    }

    private AdminReply reply(MemberId from, byte[] request) {
        return AdminJson.read(
                ServedCall.answer(member, PeerCalls.COMMAND, forwarded, from, request)
                        .join(),
                AdminReply.class);
    }
}
