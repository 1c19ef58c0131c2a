package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.consensus.cluster.GroupChange;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.Definition;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.daemon.definitions.Definitions;
import io.raftkms.signer.home.definitions.DefinitionStatement;
import io.raftkms.signer.home.definitions.SignedDefinition;
import io.raftkms.signer.program.Program;
import io.raftkms.signer.program.TestEnvironment;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real members replicate, verify and keep definitions. The leader stands in for a witness that forges log entries. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("slow")
class ReplicatedDefinitionsTest {
    private static final ChainDefinition.NextKey NEXT = new ChainDefinition.NextKey(
            SecretSeed.random(new SecureRandom()).publicKey().hex(), null);

    @TempDir
    private Path directory;

    @Test
    void everyMemberGetsAChangeAndKeepsItAgainstAReplayAndAForgery() throws Exception {
        try (TestMembers members = new TestMembers(directory, 3, List.of())) {
            members.start(members.names());
            members.awaitEqualLedgers();
            List<String> followers = new ArrayList<>(members.names());
            followers.remove(members.leader());
            Definitions asked = members.member(followers.get(0)).definitions();
            ChainDefinition first =
                    new ChainDraft("c-2", members.key().publicKey().hex(), null).definition();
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
                    one -> assertThat(one.warnings()).singleElement().asString().contains("signature is invalid"));
            members.stop(followers.get(1));
            members.start(List.of(followers.get(1)));
            awaitOnAll(members, one -> assertThat(one.accepted().chain("c-2")).contains(second));

            assertThat(asked.changeChain("c-2", Optional::orElseThrow)).isFalse();
            awaitOnAll(members, one -> assertThat(one.warnings()).isEmpty());
        }
    }

    @Test
    void manyChainsChangeTogetherAndAreSignedAgainWhenTheirSignerIsRemoved() throws Exception {
        try (TestMembers members = new TestMembers(directory, 3, List.of())) {
            members.start(members.names());
            members.awaitEqualLedgers();
            List<String> others = new ArrayList<>(members.names());
            others.remove(members.leader());
            String signer = others.get(0);
            Definitions asked = members.member(signer).definitions();
            Map<String, Function<Optional<ChainDefinition>, ChainDefinition>> changes = new HashMap<>();
            for (String id : List.of("c-1", "c-2", "c-3")) {
                ChainDraft draft = new ChainDraft(id, members.key().publicKey().hex(), null).maxHeight(7L);
                changes.put(
                        id, none -> draft.next(id.equals("c-2") ? NEXT : null).definition());
            }

            // A file that cannot be written holds up neither the other chains nor, once it can be, its own.
            Path inTheWay = Files.createDirectories(
                    members.configuration(signer).dataDirectory().resolve("definitions/chain.c-1/in-the-way"));
            assertThatThrownBy(() -> asked.changeChains(changes))
                    .hasMessageContaining("writing it to data/definitions");
            soon().untilAsserted(() -> assertThat(asked.accepted().chains()).containsOnlyKeys("c-2", "c-3"));
            Files.delete(inTheWay);
            Files.delete(inTheWay.getParent());
            awaitOnAll(members, one -> assertThat(one.accepted().chains()).hasSize(3));
            awaitOnAll(members, one -> assertThat(one.warnings()).isEmpty());

            Path file = directory.resolve("chains.toml");
            Files.writeString(file, run(members, signer, "chain export").replace("\"7\"", "\"8\""));
            assertThat(run(members, signer, "chain apply --yes " + file)).contains("Changed 3 chains.");
            Map<String, ChainDefinition> applied = asked.accepted().chains();
            assertThat(applied.values()).allMatch(chain -> chain.maxHeight() == 8);
            assertThat(applied.get("c-2").next()).isEqualTo(NEXT);
            members.awaitEqualLedgers();
            List<DefinitionStatement> first = statements(members);

            join(members, "d"); // A cluster keeps at least three voters.
            members.stop(signer);
            MemberId removed =
                    members.configuration(signer).cluster().orElseThrow().self().id();
            assertThat(first).allMatch(one -> one.member().equals(removed.toString()));
            changeGroup(
                    members,
                    new GroupChange.Remove(removed),
                    group -> group.find(removed).isEmpty());
            soon().untilAsserted(() -> assertThat(statements(members))
                    .noneMatch(one -> one.member().equals(removed.toString())));
            assertThat(statements(members))
                    .usingRecursiveFieldByFieldElementComparatorIgnoringFields("member", "madeAt")
                    .isEqualTo(first);

            join(members, "e");
            soon().untilAsserted(() -> {
                assertThat(members.member("e").definitions().accepted().chains())
                        .isEqualTo(applied);
                assertThat(members.member("e").definitions().warnings()).isEmpty();
            });
        }
    }

    private void join(TestMembers members, String name) throws Exception {
        List<Integer> ports = FreePorts.take(3);
        Path homes = directory.resolve("cluster");
        MemberSettings.Member via =
                members.configuration(members.leader()).cluster().orElseThrow().self();
        Path invitation = Files.writeString(
                directory.resolve("invitation"),
                run("cluster invite %s=127.0.0.1:%d,%d,http=%d --ca %s --via 127.0.0.1:%d"
                        .formatted(
                                name, ports.get(0), ports.get(1), ports.get(2), homes.resolve("ca"), via.peerPort())));
        run("join " + invitation + " --home " + homes.resolve(name));
        members.start(List.of(name));
        MemberSettings.Member joiner =
                members.member(name).member().group().named(name).orElseThrow();
        changeGroup(
                members,
                new GroupChange.Add(joiner, answer -> Optional.empty()),
                group -> group.isVoterWithKeys(joiner.id()));
    }

    /** Repeats the change until it is committed: on a busy machine, leadership can move meanwhile. */
    private static void changeGroup(TestMembers members, GroupChange change, Predicate<GroupConfiguration> done) {
        soon().untilAsserted(() -> {
            ClusterMember leader = members.member(members.leader()).member();
            if (!done.test(leader.group())) {
                Throwable refusal =
                        catchThrowable(() -> leader.changeGroup(change, leader.group(), Duration.ofSeconds(10))
                                .get());
                assertThat(refusal).as("%s on %s", change, leader.self()).isNull();
            }
            assertThat(leader.group()).matches(GroupConfiguration::settled).matches(done);
        });
    }

    private static List<DefinitionStatement> statements(TestMembers members) {
        return members.member(members.leader()).member().ledger().definitions().values().stream()
                .map(entry -> SignedDefinition.read(entry.signed()).statement())
                .toList();
    }

    private String run(TestMembers members, String on, String line) {
        return run(line + " -c " + members.configuration(on).file());
    }

    private String run(String line) {
        String[] words = line.split(" ");
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = Program.commandLine(
                        TestEnvironment.of(Clock.systemUTC(), new SecureRandom(), Map.of(), directory), words)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(words);
        assertThat(exitCode).as("%s%n%s%s", line, out, err).isZero();
        return out.toString();
    }

    private static ConditionFactory soon() {
        return Awaitility.await().atMost(Duration.ofSeconds(30));
    }

    private static Definition inLedger(TestMembers members) {
        return members.member(members.leader()).member().ledger().definitions().get("chain.c-2");
    }

    private static void forge(TestMembers members, ByteString bytes) throws Exception {
        members.commit(new Command.Define("chain.c-2", inLedger(members).index(), bytes));
    }

    private static void awaitOnAll(TestMembers members, Consumer<Definitions> check) {
        soon().untilAsserted(() -> members.names()
                .forEach(name -> check.accept(members.member(name).definitions())));
    }
}
