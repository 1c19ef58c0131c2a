package io.raftkms.signer.daemon.calls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.CommandCodec;
import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.consensus.peer.UnknownCallException;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.ServedCall;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.BlockPage;
import io.raftkms.signer.admin.api.ChainSelection;
import io.raftkms.signer.admin.api.HeightRange;
import io.raftkms.signer.admin.api.JournalPage;
import io.raftkms.signer.admin.api.NotifyState;
import io.raftkms.signer.admin.api.Observations;
import io.raftkms.signer.admin.api.ShownPosition;
import io.raftkms.signer.admin.api.Stretch;
import io.raftkms.signer.admin.calls.AdminReply;
import io.raftkms.signer.admin.calls.Nothing;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.daemon.admin.GuessReturnsTest;
import io.raftkms.signer.daemon.calls.PeerCalls.DrillReply;
import io.raftkms.signer.daemon.calls.PeerCalls.DrillStep;
import io.raftkms.signer.daemon.calls.PeerCalls.ForwardedCommand;
import io.raftkms.signer.daemon.calls.PeerCalls.NewestMembership;
import io.raftkms.signer.signing.peer.Marker;
import io.raftkms.signer.signing.peer.PeerCall;
import io.raftkms.signer.signing.peer.PeerDispatcher;
import io.raftkms.signer.signing.peer.PeerService;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Call;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Pins the bytes and the rights of the calls between members. Members of released versions depend on both. */
class PeerCallsTest {
    private static final BlockPage PAGE = new BlockPage("c-1", 1, ".", 2, List.of());
    private static final MemberId VOTER = FakeMember.B;
    private static final MemberId LISTENER = FakeMember.C;
    private static final MemberId WITNESS = FakeMember.WITNESS;
    /** The peer port admits it, but it is not in the log. */
    private static final MemberId CONFIGURED = new MemberId("d", "0d0d0d0d0d0d0d0d");

    private static final List<MemberId> EVERYONE = List.of(VOTER, LISTENER, WITNESS, CONFIGURED);
    private static final DrillStep STEP = new DrillStep("1", "fra", List.of("c"), 30, true);
    private static final Call SHARE_CALL =
            Call.newBuilder().setPublicKey(ByteString.copyFromUtf8("key")).build();
    private static final Command.Return RETURN =
            new Command.Return(GuessReturnsTest.KEY, GuessReturnsTest.guessOf(VOTER));

    private static final Command.Define DEFINE = new Command.Define("chain.c", 0, ByteString.copyFromUtf8("x"));

    private static final Command.Rotate ROTATE =
            new Command.Rotate(GuessReturnsTest.KEY, ConsensusPublicKey.ofHex("ab".repeat(32)), false);

    private final FakeMember member = new FakeMember();

    PeerCallsTest() {
        member.listens(LISTENER);
        member.joins(WITNESS);
        member.lead(1);
    }

    @Test
    void requestsKeepTheirBytes() {
        assertThat(sent(PeerCalls.FACTS, Nothing.NOTHING)).isEmpty();
        assertThat(sent(PeerCalls.SELECTED_FACTS, new ChainSelection(Set.of("x"))))
                .isEqualTo("facts-of {\n  \"chains\" : [ \"x\" ]\n}");
        assertThat(sent(PeerCalls.ANSWERS, Nothing.NOTHING)).isEqualTo("answers");
        assertThat(sent(PeerCalls.MINUTES, Nothing.NOTHING)).isEqualTo("minutes");
        assertThat(sent(PeerCalls.SURVEYED_FACTS, Nothing.NOTHING)).isEqualTo("surveyed-facts");
        assertThat(sent(PeerCalls.MEMBERS, Nothing.NOTHING)).isEqualTo("members");
        assertThat(sent(PeerCalls.FILE_CHAINS, Nothing.NOTHING)).isEqualTo("file-chains");
        assertThat(sent(PeerCalls.NOTIFY_TEST, Nothing.NOTHING)).isEqualTo("notify-test");
        assertThat(sent(PeerCalls.INCIDENTS, NotifyState.NONE))
                .isEqualToIgnoringWhitespace("incidents {\"targets\":{},\"incidents\":[]}");
        assertThat(sent(PeerCalls.READ_INDEX, Nothing.NOTHING)).isEqualTo("read-index");
        assertThat(sent(PeerCalls.REVOKED_RELAYS, Set.of("x", "y")))
                .isIn("revoked-relays\nx\ny", "revoked-relays\ny\nx");
        assertThat(sent(PeerCalls.RETURN_GUESS, RETURN)).isEqualTo("return " + text(CommandCodec.encode(RETURN)));
        assertThat(sent(PeerCalls.DRILL, STEP))
                .isEqualTo("drill {\n  \"drill\" : \"1\",\n  \"site\" : \"fra\",\n  \"members\" : [ \"c\" ],\n"
                        + "  \"seconds\" : 30,\n  \"begin\" : true\n}");
        assertThat(sent(PeerCalls.SHARES, SHARE_CALL)).isEqualTo("threshold\n" + text(SHARE_CALL.toByteArray()));
        assertThat(sent(PeerCalls.HELD_KEYS, new PeerCalls.AskedKeys(List.of(), List.of())))
                .isEqualTo("held-keys {\n  \"public_keys\" : [ ]\n}");
        assertThat(sent(PeerCalls.GIVE_KEYS, new PeerCalls.GivenKeys(List.of())))
                .isEqualTo("give-keys {\n  \"gifts\" : [ ]\n}");
        assertThat(sent(PeerCalls.SEALING_KEY, Nothing.NOTHING)).isEqualTo("sealing-key");
        assertThat(sent(PeerCalls.SEALED_KEYS, ByteString.copyFromUtf8("x"))).isEqualTo("sealed-keys x");
        assertThat(sent(PeerCalls.COMMAND, command("/v1/pause")))
                .isEqualTo("command {\n  \"path\" : \"/v1/pause\",\n  \"body\" : \"e30=\"\n}");
        assertThat(sent(PeerCalls.DEFINE, DEFINE)).isEqualTo("define " + text(CommandCodec.encode(DEFINE)));
        assertThat(sent(PeerCalls.ROTATE, ROTATE)).isEqualTo("rotate " + text(CommandCodec.encode(ROTATE)));
        assertThat(sent(PeerCalls.JOURNAL, new JournalPage(1, 2, 3, Map.of(), List.of(), Set.of("c-1"))))
                .isEqualToIgnoringWhitespace(
                        "journal {\"run\":1,\"now_ms\":2,\"next\":3,\"requests\":{},\"delays\":[],\"admitted\":[\"c-1\"]}");
        assertThat(sent(PeerCalls.OBSERVATIONS, new Observations.Question("c-1", 7, 8L)))
                .isEqualToIgnoringWhitespace("observations {\"chain_id\":\"c-1\",\"from_height\":7,\"known_ms\":8}");
        assertThat(sent(
                        PeerCalls.STRETCHES,
                        new PeerCalls.AskedStretches(Map.of("c-1", List.of(new Stretch.Gap(1, 2, 3, 4))))))
                .isEqualToIgnoringWhitespace(
                        "block-sums {\"gaps\":{\"c-1\":[{\"from\":1,\"to\":2,\"after_ms\":3,\"until_ms\":4}]}}");
        assertThat(sent(PeerCalls.PAGES, new PeerCalls.AskedPages("c-1", List.of(new HeightRange(1, 2)), 3, true)))
                .isEqualToIgnoringWhitespace(
                        "block-pages {\"chain_id\":\"c-1\",\"heights\":[{\"from\":1,\"to\":2}],\"blocks\":3,\"details\":true}");
        assertThat(sent(PeerCalls.STORE_PAGE, PAGE))
                .isEqualToIgnoringWhitespace(
                        "store-page {\"chain_id\":\"c-1\",\"from\":1,\"marks\":\".\",\"time_ms\":2,\"misses\":[]}");
        assertThat(sent(PeerCalls.DRAFT_PAGE, PAGE))
                .isEqualToIgnoringWhitespace(
                        "draft-page {\"chain_id\":\"c-1\",\"from\":1,\"marks\":\".\",\"time_ms\":2,\"misses\":[]}");
        assertThat(sent(PeerCalls.SHOWN_POSITION, new ShownPosition.OfKey("c-1", "ab", null, null)))
                .isEqualToIgnoringWhitespace(
                        "shown {\"chain_id\":\"c-1\",\"public_key\":\"ab\",\"highest\":null,\"origin\":null}");
        assertThat(member.statusCalls).hasSameSizeAs(PeerCalls.ALL);
    }

    @Test
    void repliesKeepTheirBytes() {
        assertThat(reply(PeerCalls.MEMBERS, VOTER, "members", new NewestMembership(7, List.of("a"))))
                .isEqualTo("{\n  \"entry\" : 7,\n  \"members\" : [ \"a\" ]\n}");
        assertThat(reply(PeerCalls.REVOKED_RELAYS, VOTER, "revoked-relays\n", true))
                .isEqualTo("stored");
        assertThat(reply(PeerCalls.REVOKED_RELAYS, VOTER, "revoked-relays\nx", false))
                .isEmpty();
        assertThat(reply(PeerCalls.RETURN_GUESS, VOTER, sent(PeerCalls.RETURN_GUESS, RETURN), Nothing.NOTHING))
                .isEmpty();
        assertThat(reply(PeerCalls.DRILL, VOTER, "drill {}", new DrillReply(true, null)))
                .isEqualTo("{\n  \"agreed\" : true,\n  \"refusal\" : null\n}");
        assertThat(reply(PeerCalls.SHARES, VOTER, "threshold\n", Reply.getDefaultInstance()))
                .isEqualTo("threshold\n");
        assertThat(reply(
                        PeerCalls.COMMAND,
                        VOTER,
                        sent(PeerCalls.COMMAND, command("/v1/pause")),
                        new AdminReply(200, bytes("{}"))))
                .isEqualTo("{\n  \"status\" : 200,\n  \"body\" : \"e30=\"\n}");
    }

    @Test
    void onlyCallersWithTheRightReachTheService() {
        assertThat(admitted(PeerCalls.ANSWERS, Nothing.NOTHING)).isEqualTo(EVERYONE);
        assertThat(admitted(PeerCalls.SELECTED_FACTS, new ChainSelection(Set.of())))
                .isEqualTo(EVERYONE);
        assertThat(admitted(PeerCalls.MINUTES, Nothing.NOTHING)).isEqualTo(EVERYONE);
        assertThat(admitted(PeerCalls.SURVEYED_FACTS, Nothing.NOTHING)).isEqualTo(EVERYONE);
        assertThat(admitted(PeerCalls.MEMBERS, Nothing.NOTHING)).isEqualTo(EVERYONE);
        assertThat(admitted(PeerCalls.FILE_CHAINS, Nothing.NOTHING)).isEqualTo(EVERYONE);
        assertThat(admitted(PeerCalls.READ_INDEX, Nothing.NOTHING)).isEqualTo(EVERYONE);
        assertThat(admitted(PeerCalls.REVOKED_RELAYS, Set.of("x"))).isEqualTo(EVERYONE);
        assertThat(admitted(PeerCalls.RETURN_GUESS, RETURN)).containsExactly(VOTER);
        assertThat(admitted(PeerCalls.DEFINE, DEFINE)).containsExactly(VOTER);
        assertThat(admitted(PeerCalls.STORE_PAGE, PAGE)).containsExactly(VOTER);
        assertThat(admitted(PeerCalls.DRAFT_PAGE, PAGE)).containsExactly(VOTER);
        assertThat(admitted(PeerCalls.ROTATE, ROTATE)).containsExactly(VOTER);
        assertThat(admitted(PeerCalls.DRILL, STEP)).containsExactly(VOTER);
        assertThat(admitted(PeerCalls.SHARES, SHARE_CALL)).containsExactly(VOTER);
        assertThat(admitted(PeerCalls.HELD_KEYS, new PeerCalls.AskedKeys(List.of(), List.of())))
                .containsExactly(VOTER);
        assertThat(admitted(PeerCalls.GIVE_KEYS, new PeerCalls.GivenKeys(List.of())))
                .containsExactly(VOTER);
        assertThat(admitted(PeerCalls.COMMAND, command("/v1/pause"))).containsExactly(VOTER, LISTENER, WITNESS);
        assertThat(admitted(PeerCalls.COMMAND, command("/v1/state/export"))).containsExactly(VOTER, LISTENER);
        assertThat(admitted(PeerCalls.SEALING_KEY, Nothing.NOTHING)).isEqualTo(EVERYONE);
        assertThat(admitted(PeerCalls.SEALED_KEYS, ByteString.copyFromUtf8("x")))
                .containsExactly(VOTER);
        assertThat(admitted(PeerCalls.COMMAND, command("/v1/resume"))).containsExactly(VOTER);
        assertThat(admitted(PeerCalls.COMMAND, command("/v1/state/lower"))).isEmpty();
        member.follow(VOTER, 2);
        assertThat(admitted(PeerCalls.COMMAND, command("/v1/pause"))).isEmpty();
    }

    @Test
    void memberNeedsTheRightForItsOwnCallsToo() {
        member.listens(FakeMember.SELF);

        DrillReply reply = PeerCalls.DRILL
                .askSelf(member, STEP, (caller, step) -> CompletableFuture.completedFuture(new DrillReply(true, null)))
                .join();

        assertThat(reply.agreed()).isFalse();
    }

    @Test
    void refusedCallersAndUnreadableRequestsKeepTheirReplies() {
        String notTaken = "{\n  \"status\" : 0,\n  \"body\" : \"\"\n}";
        assertThat(refusal(PeerCalls.COMMAND, CONFIGURED, sent(PeerCalls.COMMAND, command("/v1/pause"))))
                .isEqualTo(notTaken);
        assertThat(refusal(PeerCalls.COMMAND, VOTER, "command null")).isEqualTo(notTaken);
        assertThat(refusal(PeerCalls.DRILL, WITNESS, "drill {}"))
                .isEqualTo(drillRefusal("w cannot start a drill, because it is not a voter with keys"));
        assertThat(refusal(PeerCalls.DRILL, VOTER, "drill {")).isEqualTo(drillRefusal("it cannot read the request"));
        assertThat(refusal(PeerCalls.SHARES, LISTENER, "threshold\n"))
                .isEqualTo(shareRefusal("it does not recognize c as a signing member"));
        assertThat(refusal(PeerCalls.SHARES, VOTER, "threshold\n\n"))
                .isEqualTo(shareRefusal("it cannot decode the request"));
        assertThat(refusal(PeerCalls.REVOKED_RELAYS, VOTER, "revoked-relays\nNo Name"))
                .isEmpty();
        assertThat(refusal(PeerCalls.RETURN_GUESS, VOTER, "return nonsense")).isEmpty();
    }

    @Test
    void everyMemberGetsFactsButAnErrorForARequestThatIsNotServed() {
        MemberFacts facts = new MemberFactsBuilder("1.0").build();
        PeerDispatcher dispatcher = new PeerDispatcher(member);
        dispatcher.serve(PeerCalls.FACTS, (caller, nothing) -> CompletableFuture.completedFuture(facts));
        dispatcher.serve(PeerCalls.MEMBERS, neverRuns());
        dispatcher.serve(PeerCalls.DRILL, neverRuns());

        for (MemberId caller : EVERYONE) {
            assertThat(dispatcher.answer(caller, bytes("")).join()).isEqualTo(AdminJson.bytes(facts));
            for (String request : List.of("of a later release", "command {}", "members ", "drill ")) {
                assertThatThrownBy(dispatcher.answer(caller, bytes(request))::join)
                        .hasCauseInstanceOf(UnknownCallException.class);
            }
        }
    }

    @Test
    void memberBelowTheFloorDoesNotAnswerWithFacts() {
        member.answerStatus(VOTER, AdminJson.bytes(new MemberFactsBuilder("0.3.0").build()));
        assertThatThrownBy(ask(PeerCalls.FACTS, Nothing.NOTHING)::join).hasRootCauseMessage(UpgradeFloor.refusal("it"));

        member.answerStatus(VOTER, AdminJson.bytes(new MemberFactsBuilder("0.3.1-SNAPSHOT").build()));
        assertThat(ask(PeerCalls.FACTS, Nothing.NOTHING).join().version()).isEqualTo("0.3.1-SNAPSHOT");
    }

    @Test
    void factsOfAStartingMemberOfVersion031AreNoConsent() {
        member.answerStatus(VOTER, AdminJson.bytes(new MemberFactsBuilder("1.0").build()));

        assertThat(ask(PeerCalls.MEMBERS, Nothing.NOTHING).join().members()).isNull();
        assertThat(ask(PeerCalls.REVOKED_RELAYS, Set.of("x")).join()).isFalse();
        assertThat(ask(PeerCalls.DRILL, STEP).join()).isEqualTo(new DrillReply(false, null));
        assertThat(ask(PeerCalls.SHARES, SHARE_CALL).join()).isEqualTo(Reply.getDefaultInstance());
        assertThat(ask(PeerCalls.COMMAND, command("/v1/pause")).join().status()).isZero();
    }

    @Test
    void markersCannotBeConfused() {
        for (PeerCall<?, ?> one : PeerCalls.ALL) {
            assertThat(PeerCalls.ALL)
                    .filteredOn(other -> other.marker().overlaps(one.marker()))
                    .containsExactly(one);
        }
    }

    @Test
    void dispatcherRejectsAMarkerThatCouldBeConfused() {
        PeerDispatcher dispatcher = new PeerDispatcher(member);
        PeerCall<DrillStep, DrillReply> drill = PeerCalls.DRILL;
        dispatcher.serve(drill, neverRuns());

        for (Marker marker :
                List.of(Marker.alone("drill x"), Marker.beforeBody("dr"), Marker.beforeOptionalBody("drill "))) {
            PeerCall<DrillStep, DrillReply> other =
                    new PeerCall<>("other", marker, drill.request(), drill.reply(), drill.right(), drill.unreadable());
            assertThatIllegalArgumentException().isThrownBy(() -> dispatcher.serve(other, neverRuns()));
        }
    }

    private <Q, R> CompletableFuture<R> ask(PeerCall<Q, R> call, Q request) {
        return call.ask(member, VOTER, request, Duration.ofSeconds(1));
    }

    private <Q> String sent(PeerCall<Q, ?> call, Q request) {
        assertThat(ask(call, request)).isNotDone();
        return text(member.statusCalls.get(member.statusCalls.size() - 1).request());
    }

    private <Q, R> String reply(PeerCall<Q, R> call, MemberId caller, String request, R answer) {
        PeerService<Q, R> service = (from, asked) -> CompletableFuture.completedFuture(answer);
        return text(
                ServedCall.answer(member, call, service, caller, bytes(request)).join());
    }

    private <Q, R> String refusal(PeerCall<Q, R> call, MemberId caller, String request) {
        return text(ServedCall.answer(member, call, neverRuns(), caller, bytes(request))
                .join());
    }

    private <Q, R> List<MemberId> admitted(PeerCall<Q, R> call, Q request) {
        List<MemberId> reached = new ArrayList<>();
        PeerService<Q, R> service = (caller, asked) -> {
            reached.add(caller);
            return new CompletableFuture<>();
        };
        for (MemberId caller : EVERYONE) {
            assertThat(ServedCall.answer(member, call, service, caller, bytes(sent(call, request))))
                    .isNotCompletedExceptionally();
        }
        return reached;
    }

    private static <Q, R> PeerService<Q, R> neverRuns() {
        return (caller, request) -> {
            throw new AssertionError("the service ran for " + caller);
        };
    }

    private static ForwardedCommand command(String path) {
        return new ForwardedCommand(path, bytes("{}"));
    }

    private static String drillRefusal(String why) {
        return "{\n  \"agreed\" : false,\n  \"refusal\" : \"" + why + "\"\n}";
    }

    private static String shareRefusal(String why) {
        return "threshold\n" + text(Reply.newBuilder().setRefusal(why).build().toByteArray());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, ISO_8859_1);
    }
}
