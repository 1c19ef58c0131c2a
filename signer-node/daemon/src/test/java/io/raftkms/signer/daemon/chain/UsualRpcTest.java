package io.raftkms.signer.daemon.chain;

import static io.raftkms.signer.daemon.chain.WatchedChain.CHAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.ChainSettings.CommitSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.marks.rpc.RelayedRpc;
import io.raftkms.signer.signing.link.LinkMode;
import io.raftkms.signer.signing.link.LinkSettings;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A fake node on loopback stands for the usual port. No test calls any other address. */
@NullMarked
class UsualRpcTest {
    private static final KeyId KEY = new KeyId(CHAIN, new RecordedKey(1).publicKey());

    @AutoClose
    private final FakeNode node = new FakeNode(CHAIN, "AB".repeat(20));

    private final AtomicLong nanos = new AtomicLong();
    private final UsualRpc usual = new UsualRpc(OptionalInt.of(node.uri().getPort()), nanos::get, Runnable::run);
    private final List<ChainSettings> chains = new ArrayList<>();
    private final List<LinkSettings> links = new ArrayList<>();
    private Optional<ChainDefinition> defined = Optional.empty();
    private final ChainReaders readers =
            new ChainReaders(() -> chains, id -> defined, RelayedRpc.NONE, usual::answering);

    UsualRpcTest() throws IOException {}

    @ParameterizedTest
    @CsvSource({", true", "false, false"})
    void chainIsReadWhereItsNodeAnswers(@Nullable Boolean namedStop, boolean stops) {
        add(CHAIN, Optional.empty(), Optional.ofNullable(namedStop));
        assertWithoutRpc();

        check();

        assertThat(readers.all(any -> true)).singleElement().satisfies(sources -> {
            assertThat(sources.addresses())
                    .containsExactly(URI.create("http://127.0.0.1:" + node.uri().getPort()));
            assertThat(sources.stopOnForeignSignature()).isEqualTo(stops);
        });
        assertThat(readers.probe(KEY, RpcAddresses.NONE, WatchedChain.CLOCK).hasRpc())
                .isTrue();
    }

    @Test
    void chainHasNoRpcWhileThePortFailsOrServesAnotherChain() {
        add(CHAIN);
        node.network("other-1");
        check();
        assertWithoutRpc();

        node.network(CHAIN);
        check();
        assertThat(usual.answering(CHAIN)).hasSize(1);

        node.fail();
        check();
        assertWithoutRpc();

        node.recover();
        check();
        assertThat(usual.answering(CHAIN)).hasSize(1);

        node.network("other-1");
        check();
        assertWithoutRpc();
        assertThat(usual.answering("other-1")).isEmpty();
    }

    @Test
    void oneLostReadKeepsTheAddress() {
        add(CHAIN);
        check();

        node.answersOnce("/status", 500, "");
        check();

        assertThat(usual.answering(CHAIN)).hasSize(1);
    }

    @Test
    void portServesOnlyItsOwnChainAmongThoseOfAHost() {
        add("first-1");
        add(CHAIN);

        check();

        assertThat(readers.all(any -> true))
                .extracting(sources -> sources.chainId())
                .containsExactly(CHAIN);
    }

    @Test
    void chainThatNamesRpcIsNotTried() {
        URI named = URI.create("http://127.0.0.1:1");
        add(CHAIN, Optional.of(TestParts.commits(named, true)), Optional.empty());
        check();
        assertThat(readers.sources(CHAIN).addresses()).containsExactly(named);

        chains.clear();
        add(CHAIN);
        defined = Optional.of(new ChainDraft(CHAIN, KEY.publicKey().hex(), null)
                .relays(List.of(new RelayNode("host", 1)))
                .definition());
        check();
        assertThat(readers.sources(CHAIN).usesRelays()).isTrue();

        assertThat(node.calls).hasValue(0);
    }

    @Test
    void givenAddressReplacesTheFoundOne() {
        add(CHAIN);
        check();

        RpcAddresses given = RpcAddresses.of(URI.create("http://127.0.0.1:1"));

        assertThat(readers.sourcesBeside(CHAIN, given).isEmpty()).isTrue();
    }

    @Test
    void hostIsForgottenWithItsLink() {
        add(CHAIN);
        check();

        links.clear();
        check();

        assertWithoutRpc();
    }

    @Test
    void hostIsNotAskedBeforeTheIntervalEnds() {
        add(CHAIN);
        check();
        long calls = node.calls.get();

        usual.check(links, readers.withoutNamedRpc());

        assertThat(node.calls).hasValue(calls);
    }

    @ParameterizedTest
    @CsvSource({
        ", tcp://node.example:26658, http://node.example:26657",
        ", tcp://[2001:db8::1]:26658, http://[2001:db8::1]:26657",
        ", tcp://my_node:26658, http://my_node:26657",
        ", tcp://0.0.0.0:26658, http://127.0.0.1:26657",
        ", unix:///run/node.sock, http://127.0.0.1:26657",
        "36657, tcp://127.0.0.1:26658, http://127.0.0.1:36657",
        "65536, tcp://127.0.0.1:26658, http://127.0.0.1:26657",
        "off, tcp://127.0.0.1:26658,"
    })
    void addressIsThePortOnTheNodesHost(@Nullable String variable, String link, @Nullable URI expected) {
        UsualRpc idle = new UsualRpc(UsualRpc.port(variable), nanos::get, task -> {});

        assertThat(idle.addressBeside(ValidatorAddress.parse(link, Path.of("/")).orElseThrow()))
                .isEqualTo(Optional.ofNullable(expected));
    }

    private void assertWithoutRpc() {
        assertThat(readers.all(any -> true)).isEmpty();
        assertThat(readers.probe(KEY, RpcAddresses.NONE, WatchedChain.CLOCK).hasRpc())
                .isFalse();
    }

    private void check() {
        nanos.addAndGet(UsualRpc.INTERVAL.toNanos());
        usual.check(links, readers.withoutNamedRpc());
    }

    private void add(String id) {
        add(id, Optional.empty(), Optional.empty());
    }

    private void add(String id, Optional<CommitSettings> commits, Optional<Boolean> namedStop) {
        chains.add(new ChainSettings(
                id,
                new KeyFormat.Hex(),
                false,
                commits,
                Optional.empty(),
                false,
                Optional.empty(),
                namedStop,
                Optional.empty()));
        links.add(new LinkSettings(
                id,
                new ValidatorAddress.Unix(Path.of(id + ".sock")),
                id,
                OptionalLong.empty(),
                Optional.empty(),
                LinkMode.ALL,
                Network.stock()));
    }
}
