package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.connection.MemberConnection;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Walks over the components of {@link ChainDefinition}. Each is copied by hand in several classes, and a forgotten line would
 * silently reset the setting. A new component fails here until {@link #otherValue} has a value for it, and every copy carries it.
 */
@Timeout(120)
@Tag("slow")
@NullMarked
class ChainSettingsSurviveTest {
    private static final RecordComponent[] COMPONENTS = ChainDefinition.class.getRecordComponents();

    private static StatusScene scene;
    private static MemberConnection member;
    private static Path directory;

    @BeforeAll
    static void startAMember(@TempDir Path temporary) throws Exception {
        directory = temporary;
        scene = new StatusScene(directory, 1, "").start();
        member = new MemberConnection(scene.configuration("a"), Poller.SYSTEM, new PrintWriter(System.err));
    }

    @AfterAll
    static void stopTheMember() throws Exception {
        member.close();
        scene.close();
    }

    static Stream<Named<RecordComponent>> components() {
        return Arrays.stream(COMPONENTS).map(component -> Named.of(component.getName(), component));
    }

    @ParameterizedTest
    @MethodSource("components")
    void settingSurvivesADraftAChangeOfAnotherSettingAndAnExport(RecordComponent component) throws Exception {
        ChainDefinition plain = new ChainDraft("of-" + component.getName(), newKey(), null).definition();
        ChainDefinition chain = with(plain, component, otherValue(component));
        assertThat(chain).as("the value differs from the default").isNotEqualTo(plain);

        assertThat(new ChainDraft(chain).definition()).as("a draft").isEqualTo(chain);

        ChainClient cluster = new ChainClient(member, false);
        ChainDefinition added = new ChainDraft(chain)
                .removed(false)
                .next(null)
                .cancelled(List.of())
                .definition();
        cluster.define(null, added);
        Files.writeString(directory.resolve("chains.toml"), works("chain export"));
        cluster.define(added, chain);
        if (!chain.removed()) {
            Files.writeString(directory.resolve("chains.toml"), works("chain export"));
        }

        boolean changesLimit = !component.getName().equals("maxHeight");
        String set = "chain set " + chain.id() + (changesLimit ? " --max-height 9" : " --guess-votes");
        ChainDraft changed =
                changesLimit ? new ChainDraft(chain).maxHeight(9L) : new ChainDraft(chain).guessVotes(true);
        StatusScene.Run run = scene.run(set + " -c " + scene.file("a"));
        assertThat(run.exitCode() == 0).as(run.err()).isEqualTo(!chain.removed());
        assertThat(stored(chain)).as("chain set").isEqualTo(chain.removed() ? chain : changed.definition());

        works("chain apply chains.toml --yes");
        assertThat(stored(chain)).as("chain export and chain apply").isEqualTo(chain);
    }

    private static Object otherValue(RecordComponent component) throws IOException {
        if (component.getType() == boolean.class || component.getType() == Boolean.class) {
            return true;
        }
        return switch (component.getName()) {
            case "id" -> "another-id";
            case "publicKey" -> newKey();
            case "threshold" -> 2;
            case "validators" -> List.of("tcp://127.0.0.1:1");
            case "relays" -> List.of(new ChainDefinition.RelayNode("host", 27_101, 36_657));
            case "rpc" -> List.of("http://127.0.0.1:1");
            case "maxHeight" -> 7L;
            case "next" -> new ChainDefinition.NextKey(newKey(), 2);
            case "cancelled" -> List.of(new ChainDefinition.NextKey(newKey(), 2));
            case "network" -> "sei";
            case "addressPrefix" -> "junovalcons";
            case "rpcCa" -> Files.readString(scene.configuration("a").home().resolve("tls/ca.pem"));
            default -> throw new AssertionError("add a value for the new component " + component.getName());
        };
    }

    private static ChainDefinition with(ChainDefinition chain, RecordComponent changed, Object value)
            throws ReflectiveOperationException {
        Object[] values = new Object[COMPONENTS.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = COMPONENTS[i].equals(changed)
                    ? value
                    : COMPONENTS[i].getAccessor().invoke(chain);
        }
        Class<?>[] types =
                Arrays.stream(COMPONENTS).map(RecordComponent::getType).toArray(Class<?>[]::new);
        return ChainDefinition.class.getDeclaredConstructor(types).newInstance(values);
    }

    private static ChainDefinition stored(ChainDefinition chain) {
        return new ChainClient(member, false).definitions().chain(chain.id()).orElseThrow();
    }

    private static String works(String line) {
        return scene.works(line + " -c " + scene.file("a"));
    }

    private static String newKey() {
        try (SecretSeed seed = SecretSeed.random(new SecureRandom())) {
            return seed.publicKey().hex();
        }
    }
}
