package io.raftkms.signer.daemon.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.FailureReport;
import io.raftkms.signer.admin.api.LowerRequest;
import io.raftkms.signer.admin.api.Observation;
import io.raftkms.signer.admin.api.PauseRequest;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.SubmitRequest;
import io.raftkms.signer.admin.api.TransferReport;
import io.raftkms.signer.admin.api.TransferRequest;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.AdminReply;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.calls.PeerCalls.ForwardedCommand;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator gives a command to a member that does not lead. */
@Timeout(60)
class CommandForwardingTest {
    private static final PauseRequest PAUSE = new PauseRequest("chain-1", null, 7L);

    @TempDir
    private Path directory;

    private AdminFixture admin;
    private AdminServer server;
    private AdminClient client;

    @BeforeEach
    void open() {
        admin = new AdminFixture(directory);
        server = admin.forwarding();
        server.listenSocket(admin.socket);
        client = admin.client();
        admin.member.follow(FakeMember.B, 1);
    }

    @AfterEach
    void close() throws Exception {
        client.close();
        server.close();
        admin.close();
    }

    @Test
    void answerOfTheLeaderComesBack() {
        answer(AdminReply.OK, new TransferReport("c", 5));

        TransferReport report = client.post("/v1/transfer", new TransferRequest("c"), TransferReport.class);

        assertThat(report).isEqualTo(new TransferReport("c", 5));
        ForwardedCommand asked =
                AdminJson.read(PeerCalls.COMMAND.marker().bodyOf(onlyCall().request()), ForwardedCommand.class);
        assertThat(asked.path()).isEqualTo("/v1/transfer");
        assertThat(AdminJson.read(asked.body(), TransferRequest.class)).isEqualTo(new TransferRequest("c"));
    }

    @Test
    void refusalKeepsItsCodeAndText() {
        answer(
                AdminReply.CONFLICT,
                FailureReport.of(new CommandException(MessageCode.PAUSE_REFUSED, "no key is enrolled")));

        Failure refusal = refused("/v1/pause", PAUSE);

        assertThat(refusal.code()).isEqualTo(MessageCode.PAUSE_REFUSED);
        assertThat(refusal.detail()).isEqualTo("no key is enrolled");
    }

    /** The fixture's member b answers every status call with its facts, as version 0.3.1 does while it starts. */
    @Test
    void leaderThatDoesNotTakeTheCommandIsNamed() {
        Failure refusal = refused("/v1/pause", PAUSE);

        assertThat(refusal.code()).isEqualTo(MessageCode.NOT_THE_LEADER);
        assertThat(refusal.detail()).isEqualTo("b");
        assertThat(admin.member.submitted).isEmpty();
    }

    @Test
    void commandWithoutAReadableAnswerIsNotRepeated() {
        admin.member.answerStatus(FakeMember.B, new byte[] {'?'});

        Failure unknown = refused("/v1/pause", PAUSE);

        assertThat(unknown.code()).isEqualTo(MessageCode.OUTCOME_UNKNOWN);
        assertThat(unknown.detail()).contains("the leader, b,", "did not answer");
        assertThat(onlyCall().to()).isEqualTo(FakeMember.B);
    }

    @Test
    void markIsLoweredOnlyOnTheLeadersHost() {
        answer(AdminReply.OK, "must not be asked");

        Failure refusal =
                refused("/v1/state/lower", new LowerRequest("chain-1", null, 5L, null, null, false, "new chain"));

        assertThat(refusal.code()).isEqualTo(MessageCode.NOT_THE_LEADER);
        assertThat(admin.member.statusCalls).isEmpty();
    }

    @Test
    void leaderAsksNobody() {
        admin.member.lead(2);

        PlanRequest intent = TestPlans.newChain(1).intent();
        Observation seen = admin.plans.plan(intent).cleared();
        admin.member.statusCalls.clear();

        client.call(AdminRoute.SUBMIT, new SubmitRequest(intent, seen));

        assertThat(admin.member.submitted).hasSize(1);
        assertThat(admin.member.statusCalls)
                .as("asked only for the version of their program")
                .allMatch(call -> call.request().length == 0);
    }

    private void answer(int status, Object body) {
        admin.member.answerStatus(FakeMember.B, AdminJson.bytes(new AdminReply(status, AdminJson.bytes(body))));
    }

    private FakeMember.Call onlyCall() {
        List<FakeMember.Call> calls = admin.member.statusCalls;
        assertThat(calls).hasSize(1);
        return calls.get(0);
    }

    private Failure refused(String path, Object request) {
        CommandException refusal =
                catchThrowableOfType(CommandException.class, () -> client.post(path, request, Object.class));
        assertThat(refusal).as(path).isNotNull();
        return refusal.failures().get(0);
    }
}
