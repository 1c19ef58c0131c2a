package io.raftkms.signer.daemon.admin;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.ServedCall;
import io.raftkms.signer.admin.api.RevokeReport;
import io.raftkms.signer.admin.api.RevokeRequest;
import io.raftkms.signer.daemon.calls.PeerCalls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The list of revoked relays on one member, and how it reaches the others. */
class RevokedRelaysTest {
    private static final byte[] STORED = "stored".getBytes(StandardCharsets.US_ASCII);

    @TempDir
    private Path data;

    private final FakeMember member = new FakeMember();

    @BeforeEach
    void othersAnswer() {
        member.answerStatus(FakeMember.B, STORED);
        member.answerStatus(FakeMember.C, STORED);
    }

    @Test
    void nameStaysRevokedAfterARestart() {
        started().revoke(new RevokeRequest("stolen")).join();

        assertThat(started().whyBarred("stolen")).contains("relay stolen is revoked");
        assertThat(started().whyBarred("other")).isEmpty();
    }

    @Test
    void memberCountsOnlyOnceItHasStoredTheName() {
        RevokedRelays revoked = started();
        // As an older release does, which takes every question for one about its facts.
        member.answerStatus(FakeMember.C, "{}".getBytes(StandardCharsets.US_ASCII));

        RevokeReport first = revoked.revoke(new RevokeRequest("stolen")).join();
        member.answerStatus(FakeMember.C, STORED);
        RevokeReport again = revoked.revoke(new RevokeRequest("stolen")).join();

        assertThat(first).isEqualTo(new RevokeReport("stolen", List.of("a", "b"), List.of("c")));
        assertThat(again.missing()).isEmpty();
    }

    @Test
    void addsTheListOfAnotherMemberToItsOwn() throws IOException {
        Files.writeString(data.resolve("revoked-relays"), "own\r\n");
        RevokedRelays revoked = started();

        byte[] reply = ServedCall.answer(
                        member,
                        PeerCalls.REVOKED_RELAYS,
                        revoked,
                        FakeMember.B,
                        "revoked-relays\ntheirs".getBytes(StandardCharsets.US_ASCII))
                .join();

        assertThat(reply).isEqualTo(STORED);
        assertThat(data.resolve("revoked-relays")).hasContent("own\ntheirs\n");
    }

    @Test
    void listThatCannotBeWrittenIsNotConfirmedAndIsLoggedOnce() throws IOException {
        RevokedRelays revoked = started();
        Path obstacle = Files.createDirectories(data.resolve("revoked-relays/obstacle"));
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(RevokedRelays.class);
        lines.start();
        logger.addAppender(lines);
        try {
            assertThat(revoked.answer(FakeMember.B, Set.of("stolen"))).isCompletedWithValue(false);
            assertThat(revoked.answer(FakeMember.C, Set.of("stolen"))).isCompletedWithValue(false);
            assertThat(lines.list).extracting(ILoggingEvent::getLevel).containsExactly(Level.ERROR);
        } finally {
            logger.detachAppender(lines);
        }

        Files.delete(obstacle);
        Files.delete(obstacle.getParent());
        assertThat(revoked.answer(FakeMember.B, Set.of("stolen"))).isCompletedWithValue(true);
    }

    @Test
    void damagedListBarsEveryRelayAndIsKept() throws IOException {
        Files.writeString(data.resolve("revoked-relays"), "sto\0\0\0");
        RevokedRelays revoked = started();

        assertThat(revoked.whyBarred("any").orElseThrow()).contains("serves no relay", "revoked-relays");
        assertThat(revoked.revoke(new RevokeRequest("other"))).isCompletedExceptionally();
        assertThat(data.resolve("revoked-relays")).hasContent("sto\0\0\0");
    }

    private RevokedRelays started() {
        return new RevokedRelays(member, new DataDirectory(data), Runnable::run);
    }
}
