package io.raftkms.consensus.hello;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.hello.HelloMessages.DurableState;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.consensus.storage.PeersStore;
import io.raftkms.consensus.storage.RunRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Members of two clusters that have certificates for each other's cluster. Between real members TLS refuses such a
 * connection first, so the check in the hello is a second safeguard.
 */
class ForeignHelloTest {
    private static final MemberId A = new MemberId("a", "000000000000000a");
    private static final MemberId B = new MemberId("b", "000000000000000b");

    @TempDir
    Path home;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<String> ends = new ArrayList<>();

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void memberOfAnotherClusterIsToldWhichOneThisIs() throws Exception {
        PeersStore own = peers(A);
        PeersStore others = peers(B);
        OwnFacts foreign = facts("cluster-2", B, others);
        PeerEvidence evidence = new PeerEvidence(others, System::nanoTime);
        HelloAnswers answers = new HelloAnswers(
                foreign,
                others,
                evidence,
                member -> new MembershipRole.Found(MembershipRole.UNKNOWN, false),
                (to, request) -> CompletableFuture.failedFuture(new IllegalStateException("not called")),
                new MissedGroup(B, foreign::logEnd, evidence, group -> {}));

        try (HelloExchange exchange = new HelloExchange(
                facts("cluster-1", A, own),
                own,
                new PeerEvidence(own, System::nanoTime),
                new MissedGroup(A, Optional::empty, evidence, group -> {}),
                GroupConfiguration.configured(Stream.of(A, B)
                        .map(id -> new MemberSettings.Member(id, id.name(), 26670, 26671))
                        .toList()),
                Set.of(),
                Set.of(A, B),
                (to, request) -> answers.answer(A, request),
                new Ends(),
                timer,
                System::nanoTime,
                Duration.ZERO)) {
            exchange.start();
        }

        assertThat(ends)
                .singleElement()
                .asString()
                .startsWith(MessageCode.HELLO_NOT_A_MEMBER + " ")
                .contains("Member b", "cluster-2", "raftkms.toml");
    }

    private final class Ends implements HelloOutcome {
        @Override
        public void accepted() {
            ends.add("accepted");
        }

        @Override
        public void refused(MessageCode fault, String text) {
            ends.add(fault + " " + text);
        }
    }

    private PeersStore peers(MemberId member) throws Exception {
        DataDirectory directory = new DataDirectory(Files.createDirectories(home.resolve(member.name())));
        return PeersStore.open(directory, run(member), (fault, detail, cause) -> {
            throw new AssertionError(fault + ": " + detail, cause);
        });
    }

    private static OwnFacts facts(String clusterId, MemberId member, PeersStore peers) {
        return new OwnFacts(new Identity(clusterId, member), run(member), peers, DurableState.NOTHING);
    }

    private static RunRecord run(MemberId member) {
        return new RunRecord(member, 1, member.nonce().substring(14).repeat(16), false, Optional.empty(), 0);
    }
}
