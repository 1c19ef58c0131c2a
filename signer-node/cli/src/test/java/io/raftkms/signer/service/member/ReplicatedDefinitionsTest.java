package io.raftkms.signer.service.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.Definition;
import io.raftkms.signer.service.api.ChainDefinition;
import io.raftkms.signer.service.definitions.Definitions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real members replicate, verify and keep definitions. The leader stands in for a witness that forges log entries. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class ReplicatedDefinitionsTest {
    @TempDir
    private Path directory;

    @Test
    void everyMemberGetsAChangeAndKeepsItAgainstAReplayAndAForgery() throws Exception {
        try (TestMembers members = new TestMembers(directory, 3, List.of())) {
            members.start(members.names());
            members.finalizeUpgrade();
            List<String> followers = new ArrayList<>(members.names());
            followers.remove(members.leader());
            Definitions asked = members.member(followers.get(0)).definitions();
            ChainDefinition first = new ChainDefinition(
                    "c-2",
                    members.key().publicKey().hex(),
                    null,
                    List.of(),
                    List.of(),
                    List.of(),
                    null,
                    false,
                    false,
                    false,
                    false,
                    false, null);
            ChainDefinition second = first.withRemoved(true);

            assertThat(asked.changeChain("c-2", none -> first)).isTrue();
            assertThat(asked.changeChain("c-2", same -> first)).isFalse();
            ByteString older = inLedger(members).signed();
            members.stop(followers.get(1));
            assertThat(asked.changeChain("c-2", present -> second)).isTrue();
            members.start(List.of(followers.get(1)));
            awaitOnAll(members, one -> assertThat(one.accepted().chain("c-2")).contains(second));

            forge(members, older);
            awaitOnAll(
                    members,
                    one -> assertThat(one.warnings())
                            .singleElement()
                            .asString()
                            .contains("RK-2521", "this member has not accepted the definition", "is not above"));
            forge(members, ByteString.copyFromUtf8(older.toStringUtf8().replaceFirst("\"number\":", "\"number\":9")));
            awaitOnAll(
                    members,
                    one -> assertThat(one.warnings()).singleElement().asString().contains("no valid signature"));
            members.stop(followers.get(1));
            members.start(List.of(followers.get(1)));
            awaitOnAll(members, one -> assertThat(one.accepted().chain("c-2")).contains(second));

            assertThat(asked.changeChain("c-2", Optional::orElseThrow)).isFalse();
            awaitOnAll(members, one -> assertThat(one.warnings()).isEmpty());
        }
    }

    private static Definition inLedger(TestMembers members) {
        return members.member(members.leader()).member().ledger().definitions().get("chain.c-2");
    }

    private static void forge(TestMembers members, ByteString bytes) throws Exception {
        members.commit(new Command.Define("chain.c-2", inLedger(members).index(), bytes));
    }

    private static void awaitOnAll(TestMembers members, Consumer<Definitions> check) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> members.names()
                        .forEach(name -> check.accept(members.member(name).definitions())));
    }
}
